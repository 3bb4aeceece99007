#include "daemon/config/fit.h"

#include <cstdint>
#include <string>
#include <vector>

#include "daemon/config/options.h"
#include "net/limits.h"
#include "net/peer/peer_transport.h"
#include "storage/store.h"
#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

constexpr uint64_t kSmallContainer = uint64_t{256} << 20;

Effective Fitted(const ResourceLimits& limits, const std::vector<Setting>& settings = {}) {
  Effective effective;
  Apply(settings, &effective);
  FitToLimits(limits, 64, &effective);
  return effective;
}

TEST_CASE("with ample memory and no CPU limit every bound has its full size") {
  const Effective effective = Fitted({kAmpleMemoryBytes, {}});
  CHECK(PrintConfig(effective) == PrintConfig({}));
  CHECK(DescribeFit(effective.config).empty());
  const ResourceBudget& budget = effective.config.budget;
  CHECK(budget == BudgetFor({}, 64));
  CHECK(budget.tablet_bytes == storage::StoreOptions().tablet_bytes);
  CHECK(budget.log_segment_bytes == storage::StoreOptions().log_segment_bytes);
  CHECK(budget.cache_bytes == storage::StoreOptions().cache_bytes);
  CHECK(budget.row_cache_bytes_max == storage::StoreOptions().row_cache_bytes_max);
  CHECK(budget.batch_words == net::kBulkBatchWords);
  CHECK(budget.peer_queue_bytes == net::PeerTransportOptions().waiting_bytes);
  CHECK(budget.peer_held_bytes == net::PeerTransportOptions().held_bytes);
}

TEST_CASE("a small container lowers the defaults, and the printed configuration says why") {
  const Effective effective = Fitted({kSmallContainer, 1});
  CHECK(effective.warnings.empty());
  CHECK(DescribeFit(effective.config) ==
        "sized for 256MiB of memory and 1 CPU: memtable_size 16MiB, max_connections 4096, "
        "max_streams 8, workers 16");
  CHECK(PrintConfig(effective).find("workers = 16  # default for 256MiB of memory and 1 CPU\n") !=
        std::string::npos);
}

TEST_CASE("in a small container the cache of terms does not grow with the index") {
  const ResourceBudget budget = BudgetFor({kSmallContainer, 1}, 64);
  CHECK(budget.row_cache_bytes_max == budget.cache_bytes);
}

TEST_CASE("with ample memory the cache of terms may take an eighth of it") {
  CHECK(BudgetFor({uint64_t{32} << 30, 1}, 64).row_cache_bytes_max == uint64_t{4} << 30);
}

TEST_CASE("large requests share an eighth of the memory, however much the node has") {
  const uint64_t mebibytes = GENERATE(256, 1024, 2048, 24 << 10, 1024 << 10);
  CHECK(BudgetFor({mebibytes << 20, 1}, 64).request_bytes == (mebibytes << 20) / 8);
}

TEST_CASE("threads follow the CPU limit, not the machine") {
  const ResourceBudget budget = BudgetFor({{}, 2}, 64);
  CHECK(budget.workers == 32);
  CHECK(budget.merge_threads == 1);
  CHECK(budget.close_threads == 2);
  CHECK(budget.search_threads == 4);
}

TEST_CASE("explicit settings win over the limits, even where they equal the usual default") {
  const Effective effective =
      Fitted({kSmallContainer, 1},
             {{FindKey("workers"), "64", "flag"}, {FindKey("memtable_size"), "128MiB", "flag"}});
  CHECK(effective.config.workers == 64);
  CHECK(effective.config.memtable_size == 128u << 20);
  REQUIRE(effective.warnings.size() == 1);
  CHECK(effective.warnings[0].starts_with("memtable_size of 128MiB is too large for 256MiB"));
}

TEST_CASE("memory_limit replaces the detected memory in both directions") {
  const auto memtable = [](uint64_t detected, const std::string& given) {
    return Fitted({detected, {}}, {{FindKey("memory_limit"), given, "flag"}}).config.memtable_size;
  };
  CHECK(memtable(kSmallContainer, "4GiB") == 128u << 20);
  CHECK(memtable(kAmpleMemoryBytes, "268435456") == 16u << 20);
  CHECK(memtable(kSmallContainer, "auto") == 16u << 20);
}

TEST_CASE("too little memory is warned of, and still leaves room for the largest peer message") {
  const Effective effective = Fitted({1, {}});
  CHECK(effective.warnings.size() == 1);
  CHECK(effective.config.budget.connection_buffer_bytes > 2 * net::kPeerBytesMax);
  CHECK(effective.config.budget.peer_queue_bytes > net::kPeerBytesMax);
}

}  // namespace
}  // namespace trifecta::daemon
