#include "storage/import/word_line.h"

#include <algorithm>
#include <cmath>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta {

bool IsCount(std::string_view text) {
  if (text.empty() || !IsDecimalDigit(text.front())) return false;
  const auto value = ParseDecimal<double>(text);
  return value && *value == std::floor(*value);
}

std::pair<std::string_view, std::string_view> SplitWordLine(std::string_view line,
                                                            const WordLines& shape) {
  const auto clean = [&shape](std::string_view text) { return shape.is_exact ? text : Trim(text); };
  // Columns may be filled up with spaces, as uniq -c does.
  if (shape.number == WordLines::kBefore)
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(' ')));
  if (shape.number == WordLines::kBehind) line = line.substr(0, line.find_last_not_of(' ') + 1);
  const size_t gap = shape.number == WordLines::kAfterTab ? line.find('\t')
                     : shape.number == WordLines::kBefore ? line.find_first_of(" \t")
                                                          : line.find_last_of(" \t");
  if (gap == std::string_view::npos) return {clean(line), ""};
  const std::string_view left = clean(line.substr(0, gap)), right = clean(line.substr(gap + 1));
  return shape.number == WordLines::kBefore ? std::pair(right, left) : std::pair(left, right);
}

bool IsComment(std::string_view line, const WordLines& shape) {
  if (shape.is_exact) return false;
  return (!shape.comment_mark.empty() && line.starts_with(shape.comment_mark)) ||
         (line.starts_with("```") && line.find_first_of(" \t") == std::string_view::npos);
}

}  // namespace trifecta
