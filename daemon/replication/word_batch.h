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
  // are combined: the last one decides, and keeps the earlier parts that it does not name.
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
    if (write.kind != MutationKind::kPut)
      return write.kind == MutationKind::kBlock ? WordState::Blocked(version)
                                                : WordState(version, true);
    WordState state = WordState::Added(version, write.weight, write.value);
    state.is_partial = write.is_partial;
    return state;
  }
  // Whether some word, or this one, is not meant to lift a block.
  bool spares_blocks() const { return spares_blocks_; }
  bool spares_block(uint32_t i) const { return writes_[i].spares_block; }
  // From now on the batch stores a block for the word, because it has met one.
  void KeepBlock(uint32_t i);
  // For each mutation, whether that has happened to its word; empty if to none.
  std::vector<bool> MetBlocks() const;
  // For each mutation, whether its word was live before it. `was_live(i)` tells that of word `i`
  // before the batch.
  std::vector<bool> Existed(const auto& was_live) const {
    std::vector<bool> existed(sources_.size());
    for (uint32_t i = 0; i < sources_.size(); ++i) {
      const Source& source = sources_[i];
      existed[i] = source.follows ? source.follows == MutationKind::kPut : was_live(source.word);
    }
    return existed;
  }
  // Removes from `words` those of which a client has gone, and flags their mutations in
  // `abandoned`, which may be empty before. Returns whether there were any.
  bool RemoveAbandoned(std::vector<uint32_t>* words, std::vector<bool>* abandoned) const;

 private:
  struct Write {
    MutationKind kind;
    bool spares_block;
    WordParts kept;
    bool is_partial;
    uint32_t end;  // of its word in bytes_
    uint64_t weight;
    Value value;
  };

  // One mutation.
  struct Source {
    uint32_t word = 0;
    std::optional<MutationKind> follows;  // the previous one of its key
    const net::ClientLink* client = nullptr;
  };

  std::string bytes_;
  std::vector<Write> writes_;
  std::vector<Source> sources_;
  bool spares_blocks_ = false, has_met_block_ = false;
};

}  // namespace trifecta::replication
