// The words of one write in groups: those of one partition that go to its owners together, with the
// quorum that they make. A round is a version: the words that were overtaken are grouped anew in
// the second one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "daemon/replication/word_batch.h"
#include "daemon/replication/write_quorum.h"
#include "daemon/topology/cluster_view.h"
#include "storage/base/entry.h"

namespace trifecta::replication {

// Words and values of one group and of one call, in bytes: three calls fit what the transport holds
// for a node while one is under way.
inline constexpr size_t kWriteGroupBytes = size_t{1} << 20;
inline constexpr size_t kWriteCallBytes = size_t{4} << 20;

struct WriteGroup {
  uint32_t partition = 0;
  uint32_t first = 0, count = 0;  // see WriteGroups::words
  size_t bytes = 0;               // of the words and values
  unsigned round = 0;
  net::Epoch changed = 0;  // the fence
  bool waits_for_ring = false;
  // Its words are in other groups now, made by a later ring: replies to this one make no quorum.
  bool replaced = false;
  static constexpr uint32_t kNone = UINT32_MAX;
  uint32_t in_place_of = kNone;  // the group that was replaced by this one
  bool may_be_stored = false;    // by one owner at least, as this group (see MayBeStored)
  WriteQuorum quorum;
};

class WriteGroups {
 public:
  WriteGroups(Mutations mutations, Consistency consistency)
      : batch_(mutations), consistency_(consistency) {}

  // Entries of distinct words, stored as they are.
  WriteGroups(std::span<const Entry> entries, Consistency consistency)
      : batch_(WordsOf(entries)),
        consistency_(consistency),
        states_(entries.begin(), entries.end()) {}

  const WordBatch& batch() const { return batch_; }
  WordBatch& batch() { return batch_; }
  // The states were given: they are stored as they are, without a version of this write's.
  bool is_given() const { return !states_.empty(); }
  Consistency consistency() const { return consistency_; }
  size_t size() const { return groups_.size(); }
  WriteGroup& operator[](size_t index) { return groups_[index]; }
  const WriteGroup& operator[](size_t index) const { return groups_[index]; }
  // The numbers of a group's words in the batch; valid until the next AddRound.
  std::span<const uint32_t> words(const WriteGroup& group) const {
    return std::span(order_).subspan(group.first, group.count);
  }

  // What this write makes of a word.
  WordState StateOf(uint32_t word, Version version) const {
    return is_given() ? states_[word] : batch_.StateOf(word, version);
  }
  // The version under which a word is sent in a round that has `version`.
  Version VersionOf(uint32_t word, Version version) const {
    return is_given() ? states_[word].version : version;
  }

  // Groups of these words, behind those that there are.
  void AddRound(const ClusterView& view, std::span<const uint32_t> words, unsigned round);
  // Makes new groups of the words of one that has to be sent by a later ring document: that may
  // have divided them.
  void Replace(const ClusterView& view, size_t index);

  // Whether an owner may have words of the group, by this ring or one before.
  bool MayBeStored(const WriteGroup& group) const {
    return group.may_be_stored ||
           (group.in_place_of != WriteGroup::kNone && MayBeStored(groups_[group.in_place_of]));
  }

  // Parts of `list`, which names groups, of which each makes a call.
  std::vector<std::span<const uint32_t>> CutIntoCalls(std::span<const uint32_t> list) const;
  // A write request; `versions` by round, the rest as in WriteRequest.
  std::string Encode(std::span<const uint32_t> list, const Version* versions,
                     const Ballot& ballot) const;

 private:
  static std::vector<Mutation> WordsOf(std::span<const Entry> entries);

  WordBatch batch_;
  const Consistency consistency_;
  const std::vector<WordState> states_;  // by word; empty: StateOf makes them
  std::vector<uint32_t> order_;          // words, by group
  std::vector<WriteGroup> groups_;
};

}  // namespace trifecta::replication
