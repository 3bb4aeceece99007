#include "daemon/replication/write_groups.h"

#include <numeric>
#include <utility>

#include "daemon/replication/messages.h"

namespace trifecta::replication {

std::vector<Mutation> WriteGroups::WordsOf(std::span<const Entry> entries) {
  std::vector<Mutation> words;
  words.reserve(entries.size());
  for (const Entry& entry : entries) words.push_back({.key = entry.word});
  return words;
}

// A counting sort by partition.
void WriteGroups::AddRound(const ClusterView& view, std::span<const uint32_t> words,
                           unsigned round) {
  const size_t partitions = view.ring->partitions.size();
  std::vector<uint32_t> partition_of(words.size());
  std::vector<uint32_t> begin(partitions + 1, 0);
  for (size_t i = 0; i < words.size(); ++i) {
    partition_of[i] = view.PartitionOfWord(batch_.word(words[i]));
    ++begin[partition_of[i] + 1];
  }
  begin[0] = static_cast<uint32_t>(order_.size());
  std::partial_sum(begin.begin(), begin.end(), begin.begin());
  order_.resize(order_.size() + words.size());
  std::vector<uint32_t> next = begin;
  for (size_t i = 0; i < words.size(); ++i) order_[next[partition_of[i]]++] = words[i];

  for (uint32_t partition = 0; partition < partitions; ++partition) {
    const uint32_t end = begin[partition + 1];
    uint32_t first = begin[partition];
    size_t bytes = 0;
    for (uint32_t i = first; i < end; ++i) {
      const uint32_t word = order_[i];
      bytes += batch_.word(word).size() +
               (is_given() ? states_[word].value.size() : batch_.value(word).size());
      if (bytes < kWriteGroupBytes && i + 1 < end) continue;
      WriteGroup& group = groups_.emplace_back();
      group.partition = partition;
      group.first = std::exchange(first, i + 1);
      group.count = i + 1 - group.first;
      group.bytes = std::exchange(bytes, 0);
      group.round = round;
      group.changed = view.partition(partition).changed;
      group.quorum = WriteQuorum(view, view.partition(partition), consistency_);
    }
  }
}

void WriteGroups::Replace(const ClusterView& view, size_t index) {
  groups_[index].replaced = true;
  const size_t first = groups_.size();
  const std::span<const uint32_t> of_group = words(groups_[index]);
  AddRound(view, std::vector<uint32_t>(of_group.begin(), of_group.end()), groups_[index].round);
  for (size_t i = first; i < groups_.size(); ++i) {
    groups_[i].in_place_of = static_cast<uint32_t>(index);
  }
}

std::vector<std::span<const uint32_t>> WriteGroups::CutIntoCalls(
    std::span<const uint32_t> list) const {
  std::vector<std::span<const uint32_t>> parts;
  size_t first = 0, bytes = 0;
  for (size_t i = 0; i < list.size(); ++i) {
    bytes += groups_[list[i]].bytes;
    if (bytes < kWriteCallBytes && i + 1 < list.size()) continue;
    parts.push_back(list.subspan(first, i + 1 - first));
    first = i + 1;
    bytes = 0;
  }
  return parts;
}

std::string WriteGroups::Encode(std::span<const uint32_t> list, const Version* versions,
                                const Ballot& ballot) const {
  WriteRequest request;
  request.ballot = ballot;
  request.spares_blocks = batch_.spares_blocks() && groups_[list.front()].round == 0;
  size_t count = 0;
  for (const uint32_t index : list) count += groups_[index].count;
  request.entries.reserve(count);
  for (const uint32_t index : list) {
    const WriteGroup& group = groups_[index];
    if (request.fences.empty() || request.fences.back().partition != group.partition) {
      request.fences.push_back({group.partition, group.changed});
    }
    for (const uint32_t word : words(group)) {
      request.entries.emplace_back(batch_.word(word), StateOf(word, versions[group.round]));
    }
  }
  return replication::Encode(request);
}

}  // namespace trifecta::replication
