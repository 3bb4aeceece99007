#include "tests/bench/engines/lucene_suggester.h"

#include <cstdio>
#include <fstream>

#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

constexpr char kJars[] =
    "/usr/share/java/lucene-core-4.10.4.jar:/usr/share/java/lucene-suggest-4.10.4.jar"
    ":/usr/share/java/lucene-analyzers-common-4.10.4.jar:/usr/share/java/lucene-misc-4.10.4.jar";

void ReadLine(const char* line, LuceneRun* run) {
  char group[64];
  LuceneFigures figures;
  unsigned errors = 0;
  double bytes = 0;
  unsigned long weights = 0;
  if (std::sscanf(line, "bytes %u\t%lf", &errors, &bytes) == 2) {
    run->bytes[errors] = bytes;
  } else if (std::sscanf(line, "%63[^\t]\t%lf\t%lf\t%lf\t%lu", group, &figures.mean_ns,
                         &figures.p50_ns, &figures.p99_ns, &weights) == 5) {
    figures.weights = weights;
    run->groups[group] = figures;
  } else {
    Die("lucene said: " + std::string(line));
  }
}

}  // namespace

LuceneRun MeasureLucene(const std::string& folder, const std::string& phrases,
                        const std::map<std::string, LuceneQueries>& groups, size_t rounds,
                        bool infix) {
  const std::string queries = folder + "/queries.tsv";
  std::ofstream file(queries);
  for (const auto& [name, group] : groups) {
    for (size_t i = 0; i < group.typed.size(); ++i) {
      file << name << '\t' << group.errors << '\t' << group.typed[i] << '\n';
    }
  }
  file.close();
  const std::string command = "java -Xmx6g -cp " + std::string(kJars) +
                              " " TRIFECTA_SOURCE "/tests/bench/engines/LuceneSuggester.java '" +
                              phrases + "' '" + queries + "' " + std::to_string(rounds) +
                              (infix ? " '" + folder + "/index'" : "");
  LuceneRun run;
  FILE* output = popen(command.c_str(), "r");
  char line[256];
  while (output != nullptr && std::fgets(line, sizeof line, output) != nullptr) {
    ReadLine(line, &run);
  }
  if (output == nullptr || pclose(output) != 0 || run.groups.size() != groups.size()) {
    Die("Lucene failed; it needs Debian's default-jdk-headless and liblucene4.10-java");
  }
  return run;
}

}  // namespace trifecta::bench
