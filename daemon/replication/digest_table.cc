#include "daemon/replication/digest_table.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "daemon/replication/range_reader.h"
#include "net/ring/stable_hash.h"
#include "storage/base/uint128.h"
#include "storage/base/word_head.h"

namespace trifecta::replication {
namespace {

// Entries read at a time while a partition is counted.
constexpr size_t kFillEntries = 1'000;

}  // namespace

// In the manner of wyhash: multiply to 128 bits and fold, 8 bytes a step.
uint64_t EntryHash(const Entry& entry) {
  constexpr uint64_t kFirst = 0xa0761d6478bd642f, kSecond = 0xe7037ed1a0b428db;
  const auto fold = [](uint64_t a, uint64_t b) {
    const Uint128 product = static_cast<Uint128>(a) * b;
    return static_cast<uint64_t>(product) ^ static_cast<uint64_t>(product >> 64);
  };
  const auto with_bytes = [fold](uint64_t hash, std::string_view bytes) {
    const char* at = bytes.data();
    size_t left = bytes.size();
    hash ^= left;
    uint64_t chunk;
    for (; left > 8; left -= 8, at += 8) {
      std::memcpy(&chunk, at, 8);
      hash = fold(chunk ^ kSecond, hash ^ kFirst);
    }
    return fold(LoadAtMost8(at, left) ^ kSecond, hash ^ kFirst);
  };
  uint64_t hash = with_bytes(kFirst, entry.word);
  if (!entry.value.empty()) hash = with_bytes(hash, entry.value.bytes());
  hash = fold(entry.version.time ^ kSecond, hash ^ kFirst);
  const uint64_t rest =
      uint64_t{entry.blocked} << 17 | uint64_t{entry.version.node} << 1 | (entry.tombstone ? 1 : 0);
  if (entry.weight != 0 || entry.weight_version != (entry.tombstone ? entry.version : Version())) {
    hash = fold(entry.weight ^ kSecond, hash ^ kFirst);
    hash = fold(entry.weight_version.time ^ kSecond, hash ^ entry.weight_version.node);
  }
  if (!entry.stamp.empty()) hash = fold(entry.stamp.order() ^ kSecond, hash ^ kFirst);
  if (entry.is_partial) hash = fold(entry.erased_time ^ kSecond, hash ^ kFirst ^ entry.erased_node);
  return net::StableMix(hash ^ net::StableMix(rest ^ kSecond));
}

void DigestTable::Counted::Add(const Entry& entry, uint64_t horizon) {
  if (IsForgotten(entry, horizon)) return;
  AddEntry(entry, horizon, &digest);
  bytes += entry.word.size() + entry.value.size() + kEntryBytes;
}

void DigestTable::Counted::Remove(const Entry& entry, uint64_t horizon) {
  if (IsForgotten(entry, horizon)) return;
  --digest.entries;
  if (!entry.tombstone) --digest.live;
  digest.sum -= EntryHash(entry);
  bytes -= entry.word.size() + entry.value.size() + kEntryBytes;
}

size_t DigestTable::IndexOf(std::string_view word) const {
  if (last_ < partitions_.size() && word >= partitions_[last_].begin &&
      (last_ + 1 == partitions_.size() || word < partitions_[last_ + 1].begin)) {
    return last_;
  }
  const auto behind =
      std::upper_bound(partitions_.begin() + 1, partitions_.end(), word,
                       [](std::string_view one, const Counted& two) { return one < two.begin; });
  return last_ = static_cast<size_t>(behind - partitions_.begin()) - 1;
}

WordRange DigestTable::RangeAt(size_t index) const {
  const bool is_last = index + 1 == partitions_.size();
  return {partitions_[index].begin, is_last ? std::string() : partitions_[index + 1].begin};
}

void DigestTable::SetRing(const net::Ring& ring) {
  const MutexLock lock(&mutex_);
  const bool forgets = std::exchange(horizon_, ring.horizon) != ring.horizon;
  // With a tombstone that may be forgotten now it is counted anew.
  const auto stays = [&](const Counted& one) {
    return !forgets || (one.count == Count::kDone && one.digest.live == one.digest.entries);
  };
  keeps_journals_ = journal_bytes_max_ > 0 && ring.members.size() > 1;
  journal_bytes_ = 0;
  std::vector<Counted> partitions;
  std::vector<Numbered> by_number(ring.partitions.size());
  for (const uint32_t number : ring.order) {
    by_number[number] = {partitions.size(), ring.partitions[number].changed};
    const WordRange range = ring.RangeOf(number);
    const size_t before = IndexOf(range.low);
    Counted& counted = partitions.emplace_back();
    counted.begin = range.low;
    if (RangeAt(before) != range || !stays(partitions_[before])) continue;
    Journal journal = std::exchange(partitions_[before].journal, {});
    counted = partitions_[before];
    if (keeps_journals_) counted.journal = std::move(journal);
    journal_bytes_ += counted.journal.bytes();
  }
  partitions_ = std::move(partitions);
  by_number_ = std::move(by_number);
  SetReady();
}

void DigestTable::OnApplied(std::span<const storage::AppliedEntry> entries) {
  constexpr size_t kEntriesPerLock = 256;  // so that no round waits for a whole bulk write
  for (size_t i = 0; i < entries.size();) {
    const MutexLock lock(&mutex_);
    for (const size_t end = std::min(entries.size(), i + kEntriesPerLock); i < end; ++i)
      Apply(entries[i]);
    TrimJournals();
  }
}

void DigestTable::Apply(const storage::AppliedEntry& applied) {
  Counted& partition = partitions_[IndexOf(applied.entry.word)];
  const uint64_t sum = partition.digest.sum;
  if (partition.count == Count::kNone) return;
  if (partition.count == Count::kRunning && applied.entry.word > counted_to_) {
    racing_[std::string(applied.entry.word)] = static_cast<const WordState&>(applied.entry);
    return;
  }
  if (applied.before.known) partition.Remove({applied.entry.word, applied.before}, horizon_);
  partition.Add(applied.entry, horizon_);
  if (!keeps_journals_ || partition.count != Count::kDone) return;
  journal_bytes_ -= partition.journal.bytes();
  partition.journal.Add({applied.entry.word, sum, ++position_});
  journal_bytes_ += partition.journal.bytes();
}

void DigestTable::TrimJournals() {
  const auto size_of = [](const Counted& one) { return one.journal.bytes(); };
  while (journal_bytes_ > journal_bytes_max_) {
    Journal& largest = std::ranges::max_element(partitions_, {}, size_of)->journal;
    journal_bytes_ -= largest.bytes();
    largest.Trim();
    journal_bytes_ += largest.bytes();
  }
}

void DigestTable::SetReady() {
  const bool all = std::all_of(partitions_.begin(), partitions_.end(),
                               [](const Counted& one) { return one.count == Count::kDone; });
  ready_.store(all, std::memory_order_release);
}

std::optional<WordRange> DigestTable::BeginNext() {
  for (size_t i = 0; i < partitions_.size(); ++i) {
    if (partitions_[i].count == Count::kDone) continue;
    partitions_[i].count = Count::kRunning;
    partitions_[i].bytes = 0;
    partitions_[i].digest = {};  // what a count that stopped early has left
    counted_to_.clear();
    return RangeAt(i);
  }
  return std::nullopt;
}

Status DigestTable::Fill(const storage::Store& store, const std::atomic<bool>& stop) {
  const MutexLock filling(&fill_mutex_);
  while (!stop) {
    std::optional<WordRange> next;
    {
      const MutexLock lock(&mutex_);
      next = BeginNext();
    }
    if (!next) break;
    TRIFECTA_RETURN_IF_ERROR(CountPartition(store, *next, stop));
  }
  return Status::Ok();
}

Status DigestTable::CountPartition(const storage::Store& store, const WordRange& partition,
                                   const std::atomic<bool>& stop) {
  MutexLock lock(&mutex_);
  const uint64_t horizon = horizon_;  // another one ends the count
  lock.Unlock();
  storage::Page page;
  WordRange rest = partition;
  Status status;
  for (bool more = true; more && !stop;) {
    // Beside writes, which must not wait for a cold disk.
    bool is_last = false;
    status = ReadRange(store, rest, kFillEntries, &page, &is_last);
    if (!status.ok()) break;
    Counted sums;
    for (size_t i = 0; i < page.size(); ++i) sums.Add(page.entry(i), horizon);
    forgotten_ += page.size() - sums.digest.entries;
    store.BetweenWrites([&] { more = TakePage(partition, page, is_last, sums); });
    if (!page.empty()) rest.low = Behind(page.word(page.size() - 1));
  }
  lock.Lock();
  Count& count = partitions_[IndexOf(partition.low)].count;
  if (count == Count::kRunning) count = Count::kNone;
  racing_.clear();
  return status;
}

bool DigestTable::TakePage(const WordRange& partition, const storage::Page& page, bool is_last,
                           Counted sums) {
  const MutexLock lock(&mutex_);
  const size_t index = IndexOf(partition.low);
  Counted& counted = partitions_[index];
  // A later ring has divided it, or it was forgotten: then it is counted anew.
  if (counted.count != Count::kRunning || RangeAt(index) != partition) return false;
  if (!page.empty()) counted_to_ = page.word(page.size() - 1);
  size_t at = 0;
  for (const auto& [word, state] : racing_) {
    if (!is_last && word > counted_to_) break;
    while (at < page.size() && page.word(at) < word) ++at;
    if (at < page.size() && page.word(at) == word) sums.Remove(page.entry(at), horizon_);
    sums.Add({word, state}, horizon_);
  }
  racing_.clear();
  counted.digest.entries += sums.digest.entries;
  counted.digest.live += sums.digest.live;
  counted.digest.sum += sums.digest.sum;
  counted.bytes += sums.bytes;
  if (!is_last) return true;
  counted.count = Count::kDone;
  SetReady();
  return false;
}

const DigestTable::Counted* DigestTable::Find(const WordRange& partition) const {
  const size_t index = IndexOf(partition.low);
  const Counted& counted = partitions_[index];
  return counted.count == Count::kDone && RangeAt(index) == partition ? &counted : nullptr;
}

std::optional<Digest> DigestTable::Of(const WordRange& partition) const {
  const MutexLock lock(&mutex_);
  const Counted* const counted = Find(partition);
  return counted == nullptr ? std::nullopt : std::optional(counted->digest);
}

void DigestTable::Read(const net::Ring& ring, std::span<const uint32_t> partitions,
                       const std::function<void(Histories, uint64_t)>& read) const {
  std::vector<const PartitionHistory*> histories(partitions.size());
  const MutexLock lock(&mutex_);
  for (size_t i = 0; i < partitions.size() && horizon_ == ring.horizon; ++i) {
    if (partitions[i] >= by_number_.size()) continue;
    const auto [index, changed] = by_number_[partitions[i]];
    if (changed == ring.partitions[partitions[i]].changed &&
        partitions_[index].count == Count::kDone)
      histories[i] = &partitions_[index];
  }
  read(histories, position_);
}

std::optional<uint64_t> DigestTable::BytesOf(const WordRange& partition) const {
  const MutexLock lock(&mutex_);
  const Counted* const counted = Find(partition);
  return counted == nullptr ? std::nullopt : std::optional(counted->bytes);
}

size_t DigestTable::filled() const {
  const MutexLock lock(&mutex_);
  return static_cast<size_t>(std::count_if(partitions_.begin(), partitions_.end(),
                                           [](const Counted& one) { return one.digest.live > 0; }));
}

void DigestTable::Forget(const WordRange& range) {
  const MutexLock lock(&mutex_);
  for (size_t i = IndexOf(range.low); i < partitions_.size(); ++i) {
    if (!range.end.empty() && partitions_[i].begin >= range.end) break;
    partitions_[i].count = Count::kNone;
    journal_bytes_ -= std::exchange(partitions_[i].journal, {}).bytes();
  }
  SetReady();
}

}  // namespace trifecta::replication
