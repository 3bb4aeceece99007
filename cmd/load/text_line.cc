#include "cmd/load/text_line.h"

#include <algorithm>
#include <cmath>

#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::cmd {

bool IsCount(std::string_view text) {
  if (text.empty() || text.front() < '0' || text.front() > '9') return false;
  const auto value = ParseDecimal<double>(text);
  return value && *value == std::floor(*value);
}

bool IsEmptyWithCount(std::string_view text, bool count_behind) {
  const auto is_blank = [](char c) { return c == ' ' || c == '\t'; };
  // "1984" alone may be a word that lacks its count.
  if (text.empty() || !is_blank(count_behind ? text.front() : text.back())) return false;
  if (count_behind) return IsCount(text.substr(1));
  text.remove_suffix(1);
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  return IsCount(text);
}

std::pair<std::string_view, std::string_view> SplitTextLine(std::string_view text,
                                                            LoadFormat format, bool count_behind) {
  std::string_view word = text, number;
  if (format == LoadFormat::kCounts && !count_behind) {
    // As uniq -c prints it: blanks, the number, one blank; what follows is the word.
    text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
    const size_t end = std::min(text.size(), text.find_first_of(" \t"));
    number = text.substr(0, end);
    word = text.substr(std::min(text.size(), end + 1));
  } else if (format == LoadFormat::kCounts) {
    const size_t end = text.find_last_of(" \t");
    word = text.substr(0, end);
    number = end == std::string_view::npos ? "" : text.substr(end + 1);
  } else if (const size_t tab = text.find('\t'); tab != std::string_view::npos) {
    word = text.substr(0, tab);
    number = text.substr(tab + 1);
  }
  return {word, number};
}

Result<TextLine> ParseTextLine(std::string_view text, LoadFormat format, bool count_behind,
                               WeightColumn* weights) {
  const auto [word, number] = SplitTextLine(text, format, count_behind);
  TRIFECTA_RETURN_IF_ERROR(ValidateWord(word));
  // Databases print a number that is not there as nothing.
  if (format != LoadFormat::kCounts && number.empty()) return TextLine{word};
  const Result<uint64_t> weight = weights->Parse(number);
  if (!weight.ok()) return weight.status();
  return TextLine{word, *weight};
}

}  // namespace trifecta::cmd
