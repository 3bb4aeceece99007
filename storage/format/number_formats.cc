#include "storage/format/number_formats.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <ctime>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

// Excel's own limits are no higher.
constexpr size_t kCellStylesMax = 65'536;
constexpr size_t kFormatCodeBytesMax = 255;

// A code of the same kind as the built-in format. Those from 27 to 58 are East Asian, and later
// ones Thai.
std::string_view BuiltInFormatCode(size_t id) {
  const auto within = [id](size_t first, size_t last) { return id >= first && id <= last; };
  if (id == 22 || id == 77) return "d h";
  if (id == 46 || id == 79) return "[h]";
  if (within(18, 21) || within(32, 33) || within(45, 47) || within(75, 80)) return "h";
  return within(14, 17) || within(27, 36) || within(50, 58) || within(71, 74) || id == 81 ? "d"
                                                                                          : "";
}

std::string FillDigits(std::string pattern, std::string_view digits) {
  const size_t first = pattern.find('\0');
  for (size_t i = pattern.size(); i-- > first;) {
    if (pattern[i] != '\0') continue;
    pattern[i] = digits.empty() ? '0' : digits.back();
    if (!digits.empty()) digits.remove_suffix(1);
  }
  return pattern.insert(first, digits);
}

}  // namespace

// Reads the first section, which is that of positive numbers.
NumberFormats::Format NumberFormats::ParseCode(std::string_view code) {
  Format format;
  std::string symbols;
  for (size_t i = 0; i < code.size() && code[i] != ';'; ++i) {
    const char c = code[i];
    if (c == '"' || c == '[') {
      const size_t end = std::min(code.size(), code.find(c == '"' ? '"' : ']', i + 1));
      const std::string_view inner = code.substr(i + 1, end - i - 1);
      if (c == '"') format.pattern += inner;
      format.is_duration |= c == '[' && inner.find_first_not_of("hmsHMS") == std::string::npos;
      i = end;
    } else if (c == '\\') {
      format.pattern += code.substr(++i, 1);
    } else if (c == '_' || c == '*') {
      ++i;  // padding
    } else {
      format.pattern.push_back(c == '0' ? '\0' : c);
      symbols.push_back(LowerCase(c));
    }
  }
  const auto has = [&](const char* any) { return symbols.find_first_of(any) != std::string::npos; };
  format.has_time = format.is_duration || has("hs");
  format.has_date = has("yd") || (has("m") && !format.has_time);
  if (std::ranges::count(symbols, '0') < 2 || has("#?.,%/e@hmsyd")) format.pattern.clear();
  return format;
}

void NumberFormats::Start(std::string_view element) {
  if (element == "numFmts" || element == "cellXfs") list_ = element;
  const size_t id = ParseDecimal<size_t>(Attribute("numFmtId")).value_or(0);
  if (element == "numFmt" && list_ == "numFmts") {
    formats_[id] = ParseCode(Attribute("formatCode").substr(0, kFormatCodeBytesMax));
  } else if (element == "xf" && list_ == "cellXfs") {
    Format built_in = ParseCode(BuiltInFormatCode(id));
    built_in.may_be_time = id == 34 || id == 35 || id == 52 || id == 53 || id == 55 || id == 56;
    styles_.push_back(&formats_.try_emplace(id, built_in).first->second);
  }
  if (std::max(formats_.size(), styles_.size()) > kCellStylesMax) {
    Fail({StatusCode::kDataDamaged, "the workbook has more than 65,536 styles; save it as CSV"});
  }
}

void NumberFormats::End(std::string_view element) {
  if (element == list_) list_.clear();
}

bool NumberFormats::any() const {
  return std::ranges::any_of(styles_, [](const Format* format) {
    return format->has_date || format->has_time || !format->pattern.empty();
  });
}

std::optional<std::string> NumberFormats::Show(size_t style, std::string_view number) const {
  if (style >= styles_.size()) return std::nullopt;
  const Format& format = *styles_[style];
  if (format.has_date || format.has_time) {
    return ShowDays(format, ParseDecimal<double>(number).value_or(-1));
  }
  if (format.pattern.empty() || !ParseDecimal<uint64_t>(number)) return std::nullopt;
  return FillDigits(format.pattern, number);
}

std::optional<std::string> NumberFormats::ShowDays(const Format& format, double days) const {
  constexpr int64_t kHour = 3600, kDay = 24 * kHour;
  constexpr double kYear10000 = 2'958'466;
  if (std::isnan(days) || days < 0 || days >= kYear10000) return std::nullopt;
  const int64_t seconds = std::llround(days * kDay);
  // Day 60 is 29 February 1900, which did not exist.
  const int64_t unix_epoch = counts_from_1904_ ? 24'107 : days < 60 ? 25'568 : 25'569;
  const time_t time = seconds - unix_epoch * kDay;
  tm parts{};
  std::array<char, 32> buffer{};
  const std::string iso(buffer.data(),
                        strftime(buffer.data(), buffer.size(), "%FT%T", gmtime_r(&time, &parts)));
  if (format.is_duration) return StrCat(seconds / kHour, iso.substr(iso.find(':')));
  if (!format.has_date || (format.may_be_time && days < 1)) return iso.substr(iso.find('T') + 1);
  return format.has_time ? iso : iso.substr(0, iso.find('T'));
}

}  // namespace trifecta
