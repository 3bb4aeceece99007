#include "storage/import/cell_kinds.h"

#include <algorithm>
#include <span>
#include <string>

#include "storage/base/ascii.h"

namespace trifecta {
namespace {

// The cell with 9 for each digit, A for each capital and a for each small letter.
std::string PatternOf(std::string_view cell) {
  std::string pattern(cell);
  for (char& c : pattern) {
    if (c >= '0' && c <= '9') c = '9';
    if (c >= 'A' && c <= 'Z') c = 'A';
    if (c >= 'a' && c <= 'z') c = 'a';
  }
  return pattern;
}

bool IsDatePattern(std::string pattern) {
  constexpr std::string_view kDates[] = {"9999-99",   "9999-99-99", "9999-9-9",   "9999-99-9",
                                         "9999-9-99", "99-99-9999", "9-9-9999",   "99-9-9999",
                                         "9-99-9999", "99-99-99",   "9-9-99",     "99-9-99",
                                         "9-99-99",   "99-Aaa-99",  "99-Aaa-9999"};
  std::ranges::replace_if(
      pattern, [](char c) { return c == '.' || c == '/'; }, '-');
  return std::ranges::count(kDates, pattern) > 0;
}

}  // namespace

bool IsPartCode(std::string_view cell) {
  constexpr size_t kBytesMax = 20, kLettersMax = 6;
  if (cell.empty() || cell.size() > kBytesMax) return false;
  const std::string pattern = PatternOf(cell);
  // A space is a part only of such as "ACCT 351".
  const std::string_view allowed = pattern.find("A 9") < pattern.size() ? "9A -./" : "9Aa-_./";
  if (pattern.find_first_of("9Aa") != 0 || pattern.find_first_not_of(allowed) < pattern.size() ||
      std::ranges::count(pattern, ' ') > 1)
    return false;
  if (pattern.find('9') == std::string::npos)
    return pattern.size() <= kLettersMax && pattern.find_first_not_of("A.") == std::string::npos;
  const bool is_fraction =
      pattern.find_first_not_of("9.") == std::string::npos && std::ranges::count(pattern, '.') == 1;
  return !is_fraction && !IsDatePattern(pattern);
}

bool IsListOfCodes(std::string_view cell) {
  // Digits alone may be a number with groups.
  return cell.find(',') < cell.size() && cell.find_first_not_of("0123456789,.") < cell.size() &&
         SplitAtCommas(cell).size() > 1 && std::ranges::all_of(SplitAtCommas(cell), IsPartCode);
}

bool IsRoundedNumber(std::string_view cell) {
  const size_t mark = cell.find("E+");
  if (mark == std::string_view::npos) return false;
  const std::string digits = PatternOf(cell.substr(0, mark));
  const bool has_fraction = (digits.starts_with("9.9") || digits.starts_with("9,9")) &&
                            digits.find_first_not_of('9', 2) == std::string::npos;
  return (has_fraction || digits == "9") && PatternOf(cell.substr(mark + 2)) == "99";
}

std::string_view UnpublishedStateOf(std::string_view column, std::string_view cell) {
  static constexpr std::string_view kPublic[] = {"published", "is_published", "ispublished",
                                                 "public",    "is_public",    "visible",
                                                 "is_visible"},
                                    kDraft[] = {"draft", "is_draft", "isdraft"},
                                    kNo[] = {"false", "f", "no", "0"},
                                    kYes[] = {"true", "t", "yes", "1"};
  const auto find = [](std::span<const std::string_view> words, std::string_view text) {
    const auto found =
        std::ranges::find_if(words, [text](auto word) { return EqualsIgnoringCase(text, word); });
    return found == words.end() ? std::string_view() : *found;
  };
  if (!find(kDraft, column).empty()) return find(kYes, cell);
  if (!find(kPublic, column).empty() && !find(kNo, cell).empty()) return find(kNo, cell);
  static constexpr std::string_view kStates[] = {"draft",    "archived", "hidden",      "disabled",
                                                 "inactive", "unlisted", "unpublished", "deleted",
                                                 "trash",    "-1",       "'-1"};
  return find(kStates, cell);
}

}  // namespace trifecta
