// Ends what requests have left behind in the catalog. It stores the changes that a failed node has
// decided, lifts the seals that no move renews, clears the setting `withheld` once no item needs
// it, and upgrades the records and surveys the items of earlier releases. Each replica of the
// catalog runs one; any number of them may do the same at once.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "daemon/collections/collections.h"
#include "storage/base/mutex.h"
#include "storage/record/stale_survey.h"

namespace trifecta::daemon {

// One caller at a time, apart from `sealed`.
class CatalogKeeper {
 public:
  // The pointers must outlive this object. `now` is monotonic.
  CatalogKeeper(const storage::Store* store, KeySpace* keys, Collections* collections,
                std::function<replication::Millis()> now)
      : store_(store), keys_(keys), collections_(collections), now_(std::move(now)) {}

  // Does what is due, and returns when to call it again.
  replication::Millis Step();

  // The collections that were sealed at the last look into this node's store.
  std::vector<std::string> sealed() const;

 private:
  // An option that has stayed the same, and when to act on it.
  struct Watch {
    OptionState state;
    replication::Millis due = 0;
    replication::Millis patience = 0;
    std::string after{};  // the key up to which it has read the items
    std::shared_ptr<StaleSurvey> survey{};
  };
  using Watches = std::map<std::string, Watch>;

  Status Survey();
  // Moves the collection's watch from `former` to `next`, or begins one if `state` is new.
  void Observe(const std::string& name, const OptionState& state, replication::Millis delay,
               Watches* former, Watches* next);
  void Upgrade(const std::string& name);
  void LiftSeal(const std::string& name, const Watch& watch);
  // These two look at one page of items, and return whether the next page follows at once.
  bool CheckWithheld(const std::string& name, Watch* watch);
  bool CheckStaleItems(const std::string& name, Watch* watch);
  // The page of `plan` that follows the watch's last one, which it then becomes.
  Result<SearchResult> NextPage(storage::SearchPlan plan, Watch* watch);

  const storage::Store* const store_;
  KeySpace* const keys_;
  Collections* const collections_;
  const std::function<replication::Millis()> now_;
  replication::Millis survey_at_ = 0;
  Watches seals_, withheld_, checked_;
  mutable Mutex mutex_;
  std::vector<std::string> sealed_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
