// One client takes a collection through writes, blocks, publishes and drops, and repeats each
// change until it is acknowledged. Another searches it. Every result must be the complete contents
// after the last acknowledged change or after a later one.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "tests/faults/collection_client.h"

namespace trifecta::faults {

class GenerationWorkload : public CollectionWorkload {
 public:
  enum class Change { kAdd, kBlock, kPublish, kDrop };

  // Repeats `cycle` in collections whose names start with `prefix`.
  GenerationWorkload(std::string prefix, std::vector<Change> cycle, Violations* violations);

  size_t threads() const override { return 2; }
  void Step(size_t thread, CollectionClient* client) override;
  bool Finish(CollectionClient* client) override;
  void Verify(size_t node, CollectionClient* client) override;
  std::string Summary() const override;

 private:
  using Contents = std::set<std::string>;

  struct History {
    std::vector<Contents> contents = {Contents()};  // after each change that was begun
    size_t acknowledged = 0;                        // the index of the last such change
  };

  std::string Name(size_t collection) const;
  Change change() const { return cycle_[changes_ % cycle_.size()]; }
  Contents WordsOfGeneration() const;
  void Begin();
  void Advance(CollectionClient* client);
  CollectionResponse Attempt(CollectionClient* client);
  CollectionResponse Publish(const std::string& name, CollectionClient* client);
  void CheckSearch(size_t collection, size_t oldest, const CollectionResponse& response);

  const std::string prefix_;
  const std::vector<Change> cycle_;
  Violations* const violations_;

  // Only the writing thread uses these.
  size_t changes_ = 0, publishes_ = 0, drops_ = 0;
  bool pending_ = false;
  bool blocked_ = false;
  // An attempt got no response. It may still be executed and undo a later change, so the next
  // change goes to a new collection.
  bool in_flight_ = false;
  std::string generation_;  // loaded, and to be published

  std::mutex mutex_;  // guards changes of histories_, and its use by the searching thread
  std::vector<History> histories_{1};
};

}  // namespace trifecta::faults
