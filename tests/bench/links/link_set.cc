#include "tests/bench/links/link_set.h"

#include <algorithm>

#include "tests/bench/common/die.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/tool_load.h"

namespace trifecta::bench {

LinkSet::LinkSet() {
  constexpr size_t kUrls = 1'000'000;
  constexpr size_t kAllPaths = 100'000'000;  // more than Debian has
  const WordList hosts(DataSetFile("hosts"));
  const PackedWords paths = Shuffled(WordList(DataSetFile("paths", kAllPaths)), 1);
  std::string url;
  for (uint64_t i = 0; urls_.size() < kUrls; ++i) {
    url.assign(hosts.words()[Scatter(i) % hosts.size()]).append(paths[i % paths.size()]);
    if (url.size() < 60 || url.size() > 100 || url.find_first_of("\"\\") != std::string::npos)
      continue;
    urls_.Add('"' + url + '"');
    mean_url_bytes_ += static_cast<double>(url.size()) / kUrls;
  }
}

std::string LinkSet::Code(uint64_t number) {
  constexpr uint64_t kMask = (uint64_t{1} << 48) - 1;
  for (int round = 0; round < 3; ++round) {  // each step is a bijection on 48 bits
    number = (number * 0x9e3779b97f4b + 1) & kMask;
    number ^= number >> 24;
  }
  std::string code(12, '0');
  for (char& digit : code) {
    digit = "0123456789abcdef"[number % 16];
    number /= 16;
  }
  return code;
}

uint64_t LinkSet::Load(LoadedCluster* cluster, const std::string& collection, uint64_t first,
                       uint64_t end) const {
  constexpr size_t kChunkBytes = 1 << 20;
  test::ProcessOptions command = LoadCommand(cluster->node(0).address(), "-", cluster->program());
  if (!collection.empty()) command.command.insert(command.command.begin() + 1, {"-C", collection});
  command.keep_input_open = true;
  test::Process load(command);
  uint64_t memory = 0;
  std::string lines;
  for (uint64_t i = first; i < end;) {
    for (lines.clear(); i < end && lines.size() < kChunkBytes; ++i) {
      lines.append(R"({"word":")").append(Code(i)).append(R"(","value":)").append(Url(i)) += "}\n";
    }
    if (!load.WriteInput(lines)) break;
    memory = std::max(memory, AnonymousBytes(cluster->node(0).process().pid()));
  }
  load.CloseInput();
  const test::ProcessResult result = load.Wait(std::chrono::minutes(5));
  if (result.status != 0) Die("trifecta load failed: " + result.error);
  return memory;
}

}  // namespace trifecta::bench
