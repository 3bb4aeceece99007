// Reads the files of the relevance and item benchmarks, whose usage texts give their formats. They
// may be compressed. An invalid line ends the benchmark.
#pragma once

#include <string>
#include <vector>

#include "tests/bench/relevance/judged_queries.h"

namespace trifecta::bench {

Items ReadCatalog(const std::string& path);
std::vector<std::string> ReadPlainQueries(const std::string& path);
JudgedQueries ReadQueries(const std::string& path);
JudgedQueries ReadGradedQueries(const std::string& path);
Misspellings ReadMisspellings(const std::string& path);

}  // namespace trifecta::bench
