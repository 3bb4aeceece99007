#include "daemon/replication/round_server.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

namespace trifecta::replication {
namespace {

// Builds one reply in two steps. Only the first holds up writes.
class RoundAnswer {
 public:
  explicit RoundAnswer(bool pages)
      : pages_(pages),
        depth_max_(pages ? SIZE_MAX : kReplicaChangesMax),
        bytes_max_(pages ? kPageBytes : kReplicaBytes) {}

  void NoteKeys(const RoundRequest& request, DigestTable::Histories histories, uint64_t position) {
    reply_.position = position;
    uint32_t index = 0;
    for (const PartitionRun& run : request.runs) {
      if (run.count > 1) {
        NoteRun(index, run, histories.subspan(index, run.count));
      } else if (const PartitionHistory* const history = histories[index]; history == nullptr) {
        Note(index, nullptr, std::nullopt);
      } else if (run.sums.empty() || run.sums.front() != history->digest.sum) {
        Note(index, history, ChangesSince(*history, run.sums, depth_max_));
      }
      index += run.count;
    }
  }

  Result<RoundReply> ReadEntries(const storage::Store& store) {
    for (size_t i = 0; i < keys_.size(); ++i)
      TRIFECTA_RETURN_IF_ERROR(Read(store, keys_[i], &reply_.changes[i]));
    return std::move(reply_);
  }

 private:
  static constexpr size_t kPageBytes = size_t{1} << 20, kReplicaBytes = size_t{256} << 10;
  static constexpr size_t kKeysMax = 8'192;

  struct Key {
    std::string bytes;  // empty: the reply has no room for this change
    uint64_t sum_before = 0;
  };

  void NoteRun(uint32_t first, const PartitionRun& run, DigestTable::Histories histories) {
    std::vector<size_t> depths(run.count);
    bool is_found = std::ranges::count(histories, nullptr) == 0;
    uint64_t total = 0;
    for (size_t i = 0; is_found && i < run.count; ++i) {
      uint64_t sum = histories[i]->digest.sum;
      histories[i]->journal.Rewind([&](const Journal::Change& change) {
        if (change.position <= run.position) return false;
        sum = change.sum_before;
        return ++depths[i] < depth_max_;
      });
      total += sum;
    }
    is_found = is_found && total == run.sums.front();
    for (uint32_t i = 0; i < run.count; ++i) {
      if (!is_found) {
        Note(first + i, histories[i], std::nullopt);
      } else if (depths[i] > 0) {
        Note(first + i, histories[i], depths[i]);
      }
    }
  }

  void Note(uint32_t index, const PartitionHistory* history, std::optional<size_t> depth) {
    std::vector<Key>& keys = keys_.emplace_back();
    if (history == nullptr) return reply_.changes.push_back({index, PartitionChanges::kUncounted});
    reply_.changes.push_back(
        {index, depth ? PartitionChanges::kAll : PartitionChanges::kUnknown, history->digest});
    size_t left = depth.value_or(0);
    if (left == 0) return;
    const size_t taken = std::min(left, keys_left_);
    keys_left_ -= taken;
    keys.resize(std::min(left, taken + 1));
    history->journal.Rewind([&](const Journal::Change& change) {
      if (--left <= taken) keys[left].sum_before = change.sum_before;
      if (left < taken) keys[left].bytes = change.key;
      return left > 0;
    });
  }

  Status Read(const storage::Store& store, std::span<const Key> keys, PartitionChanges* changes) {
    std::unordered_set<std::string_view> seen;
    for (const Key& key : keys) {
      if (!seen.insert(key.bytes).second) continue;
      const bool is_full = key.bytes.empty() || bytes_ >= bytes_max_;
      if (is_full && pages_) {
        changes->kind = PartitionChanges::kPage;
        changes->digest = {.sum = key.sum_before};
        break;
      }
      const Result<Lookup> found = is_full ? Lookup() : store.Get(key.bytes);
      if (!found.ok()) return found.status();
      if (!found->known) {  // or purged since
        changes->kind = PartitionChanges::kUnknown;
        changes->entries.Clear();
        break;
      }
      bytes_ += key.bytes.size() + found->value.size();
      changes->entries.Add({key.bytes, *found});
    }
    return Status::Ok();
  }

  const bool pages_;
  const size_t depth_max_, bytes_max_;
  size_t keys_left_ = kKeysMax, bytes_ = 0;
  RoundReply reply_;
  std::vector<std::vector<Key>> keys_;  // for each of the reply's changes, oldest first
};

}  // namespace

std::optional<std::vector<uint32_t>> PartitionsOf(const net::Ring& ring,
                                                  const RoundRequest& request) {
  std::vector<uint32_t> partitions;
  for (const PartitionRun& run : request.runs) {
    if (run.first + run.count > ring.order.size()) return std::nullopt;
    const auto first = ring.order.begin() + run.first;
    partitions.insert(partitions.end(), first, first + run.count);
  }
  if (RoundFence(ring, partitions) != request.fence) return std::nullopt;
  return partitions;
}

std::optional<size_t> ChangesSince(const PartitionHistory& history, std::span<const uint64_t> sums,
                                   size_t most) {
  const auto is_named = [sums](uint64_t sum) { return std::ranges::find(sums, sum) != sums.end(); };
  if (is_named(history.digest.sum)) return 0;
  size_t depth = 0;
  bool is_found = false;
  history.journal.Rewind([&](const Journal::Change& change) {
    if (++depth > most || sums.empty()) return false;
    is_found = is_named(change.sum_before);
    return !is_found;
  });
  return is_found ? std::optional(depth) : std::nullopt;
}

Result<RoundReply> ServeRound(const net::Ring& ring, const storage::Store& store,
                              const DigestTable& digests, const RoundRequest& request,
                              std::span<const uint32_t> partitions) {
  RoundAnswer answer(request.pages);
  digests.Read(ring, partitions, [&](DigestTable::Histories histories, uint64_t position) {
    answer.NoteKeys(request, histories, position);
  });
  return answer.ReadEntries(store);
}

}  // namespace trifecta::replication
