// Reads the files of the relevance and item benchmarks, whose usage texts give their formats. They
// may be compressed. An invalid line ends the benchmark.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/bench/relevance/column_queries.h"
#include "tests/bench/relevance/judged_queries.h"

namespace trifecta::bench {

// Names, and as queries their keywords that are no name. Any item with the keyword is acceptable.
struct AnnotatedNames {
  Items items;
  JudgedQueries queries;
};

// By language, from the data set `annotations`.
std::map<std::string, AnnotatedNames> ReadAnnotations(const std::string& path);
Items ReadCatalog(const std::string& path);
ColumnCatalog ReadColumnCatalog(const std::string& path);
std::vector<std::string> ReadPlainQueries(const std::string& path);
JudgedQueries ReadQueries(const std::string& path);
JudgedQueries ReadGradedQueries(const std::string& path);
Misspellings ReadMisspellings(const std::string& path);

}  // namespace trifecta::bench
