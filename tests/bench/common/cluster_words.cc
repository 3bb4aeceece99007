#include "tests/bench/common/cluster_words.h"

#include <cstdlib>
#include <string>
#include <string_view>

#include "tests/support/raw_client.h"

namespace trifecta::bench {

ClusterWords AskForWords(uint16_t port) {
  constexpr std::string_view kUp = "\"state\":\"up\"", kWords = "\"words\":";
  const std::string cluster = test::RawClient(port).Get("/api/v1/cluster").body;
  ClusterWords words;
  constexpr std::string_view kPartitions = "\"partitions\":";
  if (const size_t at = cluster.find(kPartitions); at != std::string::npos)
    words.partitions = std::strtod(cluster.c_str() + at + kPartitions.size(), nullptr);
  words.rests = cluster.find("\"operation\":null") != std::string::npos;
  for (size_t at = cluster.find(kUp); at != std::string::npos; at = cluster.find(kUp, at + 1)) {
    const size_t number = cluster.find(kWords, at) + kWords.size();
    words.of_nodes.push_back(std::strtod(cluster.c_str() + number, nullptr));
  }
  return words;
}

}  // namespace trifecta::bench
