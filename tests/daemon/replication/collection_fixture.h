// Helpers for tests of the catalog, values, blocks and inserts on a MiniCluster.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/catalog/catalog.h"
#include "daemon/replication/range_reader.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/support/catch.h"

namespace trifecta::replication {

using test::Fate;
using test::MiniCluster;
using test::MiniNode;

using NodeSet = std::set<NodeNumber>;

// Runs each operation to its end. `before` is called with the number of each, from 0.
inline RunOperation RunOn(MiniCluster* cluster, NodeNumber coordinator = 1,
                          const std::function<void(int)>& before = {}) {
  return [=, count = 0](const std::shared_ptr<Operation>& operation) mutable {
    if (before) before(count++);
    cluster->Run(operation.get(), coordinator);
    return Status::Ok();
  };
}

inline void Hold(MiniCluster* cluster, const NodeSet& nodes, std::string_view key,
                 const WordState& state) {
  const Entry entry(key, state);
  for (const NodeNumber node : nodes) {
    REQUIRE(cluster->node(node).store->Write({&entry, 1}, {}).ok());
  }
}

inline Status WriteRecordOn(MiniCluster* cluster, NodeNumber node, const std::string& name,
                            const CatalogRecord& record) {
  const NamedRecord named{name, record};
  return WriteRecords({&named, 1}, cluster->now() + 1'000, cluster->node(node).stamper.get(),
                      RunOn(cluster, node));
}

inline CatalogRecord RecordOn(MiniCluster* cluster, NodeNumber node, std::string_view name) {
  const auto records = ReadRecords({&name, 1}, cluster->now() + 1'000, RunOn(cluster, node));
  INFO(records.status().ToString());
  REQUIRE(records.ok());
  return records->front();
}

// Keys that begin with `prefix`, each with a value of its own of the maximum size.
struct LargeEntries {
  LargeEntries(std::string_view prefix, size_t count) {
    for (size_t i = 0; i < count; ++i) keys.push_back(StrCat(prefix, 100'000 + i));
    for (const std::string& key : keys) {
      std::string bytes = key;
      bytes.resize(kValueBytesMax, 'v');
      entries.emplace_back(key, WordState::Added({7, 1}, 1, Value(bytes)));
    }
  }

  void StoreOn(MiniCluster* cluster, const NodeSet& nodes) const {
    for (const NodeNumber node : nodes) REQUIRE(cluster->node(node).store->Write(entries, {}).ok());
  }
  // How many of them the node has, with their values.
  size_t CountOn(const MiniCluster& cluster, NodeNumber node) const {
    size_t count = 0;
    for (const Entry& entry : entries) {
      count += cluster.Held(node, entry.word).value == entry.value ? 1 : 0;
    }
    return count;
  }

  std::vector<std::string> keys;
  std::vector<Entry> entries;
};

// So many values of the maximum size exceed any message.
inline constexpr size_t kMoreThanAMessage = kRequestBytesMax / kValueBytesMax + 100;

// From now on, checks the size of every request.
inline void CheckRequestSizes(MiniCluster* cluster) {
  cluster->fate_of = [](const MiniCluster::Flight& flight) {
    CHECK(flight.call.request.size() <= kRequestBytesMax);
    return Fate::kDeliver;
  };
}

}  // namespace trifecta::replication
