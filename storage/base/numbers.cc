#include "storage/base/numbers.h"

#include <array>
#include <cassert>
#include <charconv>
#include <span>

#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta {
namespace {

// A whole step from the value before takes a few bytes, as in a list of ids.
std::string EncodeInnerValues(std::span<const double> all) {
  std::string bytes;
  for (size_t i = 1; i + 1 < all.size(); ++i) {
    const double step = all[i] - all[i - 1];
    const bool is_whole =
        step < kInexactMagnitude && step == std::floor(step) && all[i - 1] + step == all[i];
    PutVarint(&bytes, is_whole ? static_cast<uint64_t>(step) : 0);
    if (!is_whole) PutFixed(&bytes, all[i] + 0.0);
  }
  return bytes;
}

void AppendNamedNumber(const NamedNumber& one, std::string* field) {
  assert(!one.span.empty() && (one.is_list() || one.inner.empty()));
  const bool has_two = one.span.least < one.span.greatest;
  PutVarint(field, 2 * one.name.size() + (has_two ? 1 : 0) + (one.is_list() ? kNumberListHead : 0));
  // Adding 0 turns -0 into 0, so that equal numbers have equal bytes.
  PutFixed(&field->append(one.name), one.span.least + 0.0);
  if (has_two) PutFixed(field, one.span.greatest + 0.0);
  if (one.is_list()) PutBytes(field, one.inner);
}

void AppendJoinedNumbers(std::span<const NamedNumber> namesakes, std::string* field) {
  std::vector<double> all;
  for (const NamedNumber& one : namesakes) {
    assert(!one.has_only_ends);
    one.VisitValues([&all](double value) {
      all.push_back(value);
      return true;
    });
  }
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  AppendNamedNumber({namesakes[0].name, {all.front(), all.back()}, EncodeInnerValues(all)}, field);
}

}  // namespace

bool NamedNumber::HasInner(double low, double high) const {
  double reached = kInfinity;
  VisitValues([&](double value) { return (reached = value) < low; });
  return reached >= low && reached <= high;
}

std::vector<NamedNumber> NumbersIn(std::string_view field) {
  std::vector<NamedNumber> numbers;
  VisitNumbers(field, [&numbers](const NamedNumber& one) { numbers.push_back(one); });
  return numbers;
}

NamedNumber FindNumber(std::string_view field, std::string_view name) {
  for (Decoder from(field); !from.empty();) {
    const NamedNumber one = TakeNumber(&from);
    if (one.name.empty()) break;
    // Names of one size mostly differ in their last bytes.
    if (one.name.size() == name.size() && one.name.back() == name.back() && one.name == name)
      return one;
  }
  return {};
}

std::string EncodeNumbers(std::vector<NamedNumber> numbers) {
  std::ranges::sort(numbers, {}, &NamedNumber::name);
  constexpr size_t kUsualNumberBytes = 24;
  std::string field;
  field.reserve(numbers.size() * kUsualNumberBytes);
  for (auto first = numbers.begin(), end = first; first != numbers.end(); first = end) {
    while (end != numbers.end() && end->name == first->name) ++end;
    end == first + 1 ? AppendNamedNumber(*first, &field)
                     : AppendJoinedNumbers({first, end}, &field);
  }
  return field;
}

std::string WithoutInnerValues(std::string_view field) {
  std::string early;
  VisitNumbers(field, [&early](const NamedNumber& one) {
    AppendNamedNumber({one.name, one.span, {}, true}, &early);
  });
  return early;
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
