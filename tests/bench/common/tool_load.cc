#include "tests/bench/common/tool_load.h"

#include <chrono>
#include <fstream>
#include <string_view>

#include "tests/bench/common/die.h"
#include "tests/support/process.h"

namespace trifecta::bench {
namespace {

constexpr std::chrono::minutes kLoadPatience{10};

}  // namespace

std::string WordsFile(const WordList& list, const WorkFolder& folder) {
  const std::string path = folder.path() + "/words.txt";
  std::ofstream file(path);
  for (const std::string_view word : list.words()) file << word << '\n';
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

std::string PhrasesFile(const PhraseList& list, const WorkFolder& folder) {
  std::string path = folder.path() + "/phrases.tsv";
  std::ofstream file(path);
  for (size_t i = 0; i < list.size(); ++i) {
    file << list.phrases()[i] << '\t' << list.weight(i) << '\n';
  }
  if (!file.flush()) Die("cannot write " + path);
  return path;
}

void LoadByTool(const std::string& address, const std::string& file) {
  test::ProcessOptions load;
  load.command = {std::string(TRIFECTA_BIN) + "/trifecta",
                  "--config",
                  "/dev/null",
                  "--node",
                  address,
                  "load",
                  "--progress",
                  "none",
                  file};
  const test::ProcessResult result = test::Run(load, kLoadPatience);
  if (result.status != 0) Die("trifecta load failed: " + result.error);
}

}  // namespace trifecta::bench
