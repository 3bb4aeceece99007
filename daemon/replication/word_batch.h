// The words of one write, each once, with their weights, in memory of the batch's own: the
// operation outlives the request that brought them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/mutation.h"

namespace trifecta::replication {

class WordBatch {
 public:
  // Puts, deletes and blocks, which set the flag alone. They share one version, so those of one key
  // are combined: the last one decides, and keeps an earlier weight unless it gives one.
  explicit WordBatch(Mutations mutations);

  size_t size() const { return writes_.size(); }
  // In the order in which they were given first; valid as long as the batch.
  std::string_view word(uint32_t i) const {
    const uint32_t begin = i == 0 ? 0 : writes_[i - 1].end;
    return std::string_view(bytes_).substr(begin, writes_[i].end - begin);
  }
  const Value& value(uint32_t i) const { return writes_[i].value; }
  // What the batch stores for a word.
  WordState StateOf(uint32_t i, Version version) const {
    const Write& write = writes_[i];
    if (write.kind == MutationKind::kPut)
      return WordState::Added(version, write.weight, write.value);
    return write.kind == MutationKind::kBlock ? WordState::Blocked(version)
                                              : WordState(version, true);
  }
  // For each mutation, whether its word was live before it. `was_live(i)` tells that of word `i`
  // before the batch.
  std::vector<bool> Existed(const auto& was_live) const {
    std::vector<bool> existed(follows_.size());
    for (uint32_t i = 0, next = 0; i < follows_.size(); ++i) {
      existed[i] = follows_[i] ? follows_[i] == MutationKind::kPut : was_live(next++);
    }
    return existed;
  }

 private:
  struct Write {
    MutationKind kind;
    uint32_t end;  // of its word in bytes_
    uint64_t weight;
    Value value;
  };

  std::string bytes_;
  std::vector<Write> writes_;
  std::vector<std::optional<MutationKind>> follows_;  // per mutation: the previous one of its key
};

}  // namespace trifecta::replication
