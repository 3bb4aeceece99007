// Writes, deletes, blocks and increments words with values in one collection, and reads them back.
// Words and values name their collection, so a result from another one is recognized.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/faults/collection_client.h"

namespace trifecta::faults {

class ValueWorkload : public CollectionWorkload {
 public:
  // Nothing else may write to the collection.
  // With kItems, each word is the ID of an item.
  enum class Type : uint8_t { kWords, kItems };
  ValueWorkload(std::string collection, Type type, Violations* violations);

  size_t threads() const override { return 1; }
  void Step(size_t thread, CollectionClient* client) override;
  bool Finish(CollectionClient* client) override;
  void Verify(size_t node, CollectionClient* client) override;
  std::string Summary() const override;

 private:
  struct State {
    std::string value;  // empty: the word does not exist. A block remembers it.
    bool blocked = false;
    auto operator<=>(const State&) const = default;
  };

  std::string NewWord();
  void Write(std::string* word, CollectionClient* client);
  void Lookup(const std::string& word, CollectionClient* client);
  void Search(CollectionClient* client);
  void Expect(const std::string& word, const State& seen, const CollectionResponse& response);

  const std::string collection_;
  const bool has_items_;
  const std::string route_, key_member_;
  Violations* const violations_;
  // Each word has one possible state, or two after a write with an unknown outcome. That write may
  // take effect at any time, so the word is not written again.
  std::map<std::string, std::set<State>> states_;
  std::vector<std::string> active_;  // the words that are being written
  size_t attempts_ = 0, values_ = 0, blocks_ = 0;
};

}  // namespace trifecta::faults
