// Lucene's infix suggester in a process of its own: LuceneSuggester.java beside this file, which
// the launcher of the JDK compiles when it runs.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "tests/bench/common/word_list.h"

namespace trifecta::bench {

struct LuceneFigures {
  double mean_ns = 0;
  // The sum over all answers to the first kLuceneChecked queries.
  uint64_t weights = 0;
};
inline constexpr size_t kLuceneChecked = 100;

// Builds the suggester from the phrases of a file ("phrase TAB weight" lines), and searches for
// each group's queries. `folder` is for the queries and the index. Dies if Java or Lucene is
// missing.
std::map<std::string, LuceneFigures> MeasureLucene(const std::string& folder,
                                                   const std::string& phrases,
                                                   const std::map<std::string, PackedWords>& groups,
                                                   size_t rounds);

}  // namespace trifecta::bench
