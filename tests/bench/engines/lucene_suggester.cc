#include "tests/bench/engines/lucene_suggester.h"

#include <cstdio>
#include <fstream>

#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

constexpr char kJars[] =
    "/usr/share/java/lucene-core-4.10.4.jar:/usr/share/java/lucene-suggest-4.10.4.jar"
    ":/usr/share/java/lucene-analyzers-common-4.10.4.jar:/usr/share/java/lucene-misc-4.10.4.jar";

void ReadLine(const char* line, std::map<std::string, LuceneFigures>* run) {
  char group[64];
  double mean_ns = 0;
  unsigned long weights = 0;
  if (std::sscanf(line, "%63[^\t]\t%lf\t%lu", group, &mean_ns, &weights) != 3) {
    Die("lucene said: " + std::string(line));
  }
  (*run)[group] = {mean_ns, weights};
}

}  // namespace

std::map<std::string, LuceneFigures> MeasureLucene(const std::string& folder,
                                                   const std::string& phrases,
                                                   const std::map<std::string, PackedWords>& groups,
                                                   size_t rounds) {
  const std::string queries = folder + "/queries.tsv";
  std::ofstream file(queries);
  for (const auto& [name, group] : groups) {
    for (size_t i = 0; i < group.size(); ++i) file << name << '\t' << group[i] << '\n';
  }
  file.close();
  const std::string command = "java -Xmx6g -cp " + std::string(kJars) +
                              " " TRIFECTA_SOURCE "/tests/bench/engines/LuceneSuggester.java '" +
                              phrases + "' '" + queries + "' " + std::to_string(rounds) + " '" +
                              folder + "/index'";
  std::map<std::string, LuceneFigures> run;
  FILE* output = popen(command.c_str(), "r");
  char line[256];
  while (output != nullptr && std::fgets(line, sizeof line, output) != nullptr) {
    ReadLine(line, &run);
  }
  if (output == nullptr || pclose(output) != 0 || run.size() != groups.size()) {
    Die("Lucene failed; it needs Debian's default-jdk-headless and liblucene4.10-java");
  }
  return run;
}

}  // namespace trifecta::bench
