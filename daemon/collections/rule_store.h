// Reads and writes the chunks of one list of rules (daemon/catalog/rule_chunks.h). A revision
// is read and compiled when it is first needed, and then cached.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "daemon/catalog/rule_chunks.h"
#include "daemon/collections/catalog_client.h"
#include "daemon/collections/key_space.h"

namespace trifecta::daemon {

using replication::OptionState;
using replication::RulesPtr;

// Thread-safe. Must not be destroyed while a request is in progress.
class RuleStore {
 public:
  using OnRules = std::function<void(const Result<RulesPtr>& rules)>;

  RuleStore(const net::RuleList& list, CatalogRuntime* runtime, KeySpace* keys,
            CatalogClient* catalog)
      : list_(list), runtime_(runtime), keys_(keys), catalog_(catalog) {}

  // `revision` or a later one if that is cached, and otherwise null.
  RulesPtr Find(const std::string& name, const OptionState& revision);
  // Calls `done` once with `revision` or a later one: before returning if that is cached.
  void Get(const std::string& name, const OptionState& revision, replication::Millis deadline,
           OnRules done);

  // The following methods block.

  Status Write(const std::string& name, const OptionState& revision, std::span<const Value> chunks,
               const CallOptions& options);
  // Deletes the revisions before `current`, which is on a quorum. What a failure leaves behind is
  // invisible, and the next call deletes it.
  void DeleteBefore(const std::string& name, const OptionState& current,
                    const CallOptions& options);

 private:
  struct Cached {
    OptionState revision;
    RulesPtr rules;
    replication::Millis used_at = 0;
  };
  struct Load {
    std::string name;
    OptionState revision;
    replication::Millis deadline = 0;

    auto operator<=>(const Load&) const = default;
  };
  struct Waiter {
    replication::Millis deadline = 0;
    OnRules done;
  };

  RulesPtr FindLocked(const std::string& name, const OptionState& revision)
      TRIFECTA_REQUIRES(mutex_);
  void Run(const Load& load);
  Result<Cached> Read(const Load& load);

  const net::RuleList list_;
  CatalogRuntime* const runtime_;
  KeySpace* const keys_;
  CatalogClient* const catalog_;
  Mutex mutex_;
  std::unordered_map<std::string, Cached> cache_ TRIFECTA_GUARDED_BY(mutex_);
  std::map<Load, std::vector<Waiter>> loads_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
