#include "storage/base/numbers.h"

#include <array>
#include <cassert>
#include <charconv>

#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta {

std::vector<NamedNumber> NumbersIn(std::string_view field) {
  std::vector<NamedNumber> numbers;
  VisitNumbers(field, [&numbers](const NamedNumber& one) { numbers.push_back(one); });
  return numbers;
}

NumberSpan FindNumber(std::string_view field, std::string_view name) {
  NumberSpan found;
  VisitNumbers(field, [&](const NamedNumber& one) {
    if (one.name == name) found = one.span;
  });
  return found;
}

std::string EncodeNumbers(std::vector<NamedNumber> numbers) {
  std::ranges::sort(numbers, {}, &NamedNumber::name);
  std::string field;
  for (size_t i = 0; i < numbers.size(); ++i) {
    const auto& [name, span] = numbers[i];
    assert(!span.empty());
    if (i + 1 < numbers.size() && numbers[i + 1].name == name) {
      numbers[i + 1].span.Add(span);
      continue;
    }
    const bool has_two = span.least < span.greatest;
    PutVarint(&field, 2 * name.size() + (has_two ? 1 : 0));
    // Adding 0 turns -0 into 0, so that equal numbers have equal bytes.
    PutFixed(&field.append(name), span.least + 0.0);
    if (has_two) PutFixed(&field, span.greatest + 0.0);
  }
  return field;
}

Status ValidateNumberName(std::string_view name) {
  if (!name.empty() && name.size() <= kNumberNameBytesMax && IsValidUtf8(name) &&
      std::ranges::none_of(name, [](uint8_t byte) { return byte < 0x20 || byte == 0x7f; }))
    return Status::Ok();
  return InvalidArgument(StrCat("the name of a number has 1 to ", kNumberNameBytesMax,
                                " bytes of UTF-8, and no control character"));
}

std::string FormatNumber(double number) {
  assert(std::isfinite(number));
  std::array<char, 48> text{};
  const bool is_usual = std::abs(number) >= 1e-6 && std::abs(number) < 1e21;
  return {text.data(),
          std::to_chars(text.begin(), text.end(), number + 0.0,
                        is_usual ? std::chars_format::fixed : std::chars_format::general)
              .ptr};
}

}  // namespace trifecta
