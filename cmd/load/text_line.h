// A line of text as a word and the number beside it.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "cmd/load/load_job.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// A number whose value is whole, as a count is: "120", "120.0" or "1e+06".
bool IsCount(std::string_view text);

struct TextLine {
  std::string_view word;
  uint64_t weight = kNoWeight;
};

// Whether nothing but a count stands in a line of kCounts: uniq -c prints empty lines so.
bool IsEmptyWithCount(std::string_view text, bool count_behind);

// The word and the number, which may be empty. `format`: kLines or kCounts; `count_behind`: see
// ListKind.
std::pair<std::string_view, std::string_view> SplitTextLine(std::string_view text,
                                                            LoadFormat format, bool count_behind);

// The failure says what is wrong with
// the word (kInvalidWord) or the number (kInvalidWeight).
Result<TextLine> ParseTextLine(std::string_view text, LoadFormat format, bool count_behind,
                               WeightColumn* weights);

}  // namespace trifecta::cmd
