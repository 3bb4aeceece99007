// A Meilisearch server on 127.0.0.1, without analytics, with one index of items ranked by weight.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/json/json.h"
#include "tests/bench/common/flags.h"
#include "tests/support/process.h"

namespace trifecta::bench {

// The absolute path of --meilisearch, or of the program that ./dev installs. If the latter is
// absent, prints a notice and returns "".
std::string FindMeilisearch(const Flags& flags);

// Any failure ends the benchmark.
class Meilisearch {
 public:
  static constexpr std::string_view kSearchRoute = "/indexes/items/search";

  // Returns when the index is configured. One that is already in the directory keeps its documents
  // and settings. `program` is an absolute path.
  Meilisearch(const std::string& program, const std::string& directory);

  // Both return when the change is searchable.
  void Configure(std::string_view settings) const;
  void Load(std::string_view ndjson, size_t count) const;

  // "Meilisearch VERSION"
  const std::string& title() const { return title_; }
  uint16_t port() const { return port_; }
  pid_t pid() const { return process_.pid(); }
  uint64_t Count() const;
  // Of the index alone, without the task queue.
  double DiskBytes() const;
  // Waits until the requests of closed connections have been worked off.
  void WaitUntilIdle() const;

 private:
  JsonValue Call(const std::string& method, const std::string& target, std::string_view body = {},
                 const char* type = "application/json") const;
  void AwaitTask(const JsonValue& enqueued) const;

  const std::string directory_;
  const uint16_t port_;
  test::Process process_;
  std::string title_;
};

}  // namespace trifecta::bench
