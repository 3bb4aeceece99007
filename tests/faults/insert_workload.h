// Clients that race to insert the same words with If-None-Match, each with a value of its own. At
// most one may win, and its value must last.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <set>
#include <string>

#include "tests/faults/collection_client.h"

namespace trifecta::faults {

class InsertWorkload : public CollectionWorkload {
 public:
  // Nothing else may write to the collection.
  InsertWorkload(std::string collection, Violations* violations)
      : collection_(std::move(collection)), violations_(violations) {}

  size_t threads() const override { return 3; }
  void Step(size_t thread, CollectionClient* client) override;
  bool Finish(CollectionClient* client) override;
  void Verify(size_t node, CollectionClient* client) override;
  std::string Summary() const override;

 private:
  struct Race {
    std::string winner;             // its value
    std::set<std::string> unknown;  // the values that may have been stored
    bool exists = false;            // a response said so
  };

  void Insert(uint64_t race, CollectionClient* client);

  const std::string collection_;
  Violations* const violations_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::mutex mutex_;  // guards the rest while the threads run
  std::map<std::string, Race> races_;
  size_t won_ = 0, lost_ = 0;
};

}  // namespace trifecta::faults
