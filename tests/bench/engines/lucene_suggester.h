// Lucene's suggesters in a process of their own: LuceneSuggester.java beside this file, which the
// launcher of the JDK compiles when it runs.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "tests/bench/common/word_list.h"

namespace trifecta::bench {

// What a suggester is asked: texts with that many errors in them.
struct LuceneQueries {
  unsigned errors = 0;
  PackedWords typed;
};

struct LuceneFigures {
  double mean_ns = 0, p50_ns = 0, p99_ns = 0;
  // The sum over all answers to the first kLuceneChecked queries.
  uint64_t weights = 0;
};
inline constexpr size_t kLuceneChecked = 100;

struct LuceneRun {
  std::map<std::string, LuceneFigures> groups;
  // In memory, by the number of errors that the suggester allows.
  std::map<unsigned, double> bytes;
};

// Builds the suggesters that the groups need from the phrases of a file ("phrase TAB weight"
// lines), and asks them. `folder` is for the queries on their way. Dies where Java or Lucene is
// missing. `infix`: use AnalyzingInfixSuggester, which finds any term and allows no errors.
LuceneRun MeasureLucene(const std::string& folder, const std::string& phrases,
                        const std::map<std::string, LuceneQueries>& groups, size_t rounds,
                        bool infix = false);

}  // namespace trifecta::bench
