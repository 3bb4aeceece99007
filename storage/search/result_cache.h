// A cache of the first pages of ranked searches. For a search with folding or typos it also holds
// the beginnings of all matches (PatternMatches), from which the search for the next keystroke
// continues.
//
// Invalidation is by generation counters. A write increments the counter of every prefix of the
// word's skeleton (SkeletonOf). An entry depends on the counter of SkeletonOfMatches, which is such
// a prefix for every word that the query can match, and is valid while that counter is unchanged.
// Counters are chosen by the lead as well, so key spaces share one only by a hash collision.
// The cache is bypassed while a group of writes is being applied, so that no reader sees an older
// state than an earlier reader did.
//
// One writer at a time, any number of readers, no locks. The cache is set-associative, and each
// slot is guarded by a sequence lock.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/page.h"

namespace trifecta::storage {

class ResultCache {
 public:
  struct Key {
    std::string_view query;  // with its lead
    bool fold = false;
    unsigned typos = 0;
    uint64_t freezes = 0;  // View::freezes
  };
  // The state before a search, which decides whether its result may be cached.
  struct Ticket {
    uint64_t groups = 1;  // odd: it may not
  };

  // Fills an empty page with the first `limit` results, if they are cached. Their states have
  // weights only.
  bool Find(const Key& key, size_t limit, Page* page, Ticket* ticket);
  // Appends the beginnings of the longest prefix of the query, or the query itself, that has them
  // cached. False: there is no such prefix.
  bool FindBeginnings(const Key& key, std::vector<std::string>* beginnings) const;
  // Caches the result of a search for `limit` words, and `beginnings` unless null, as far as they
  // fit. All must have the lead of the query. `ticket` is from the Find that preceded the search.
  void Keep(const Key& key, size_t limit, const Ticket& ticket, const Page& page,
            const std::vector<std::string>* beginnings = nullptr);

  // A number that changes with every write that may concern a search for `query`, which has its
  // lead. Nothing while a group is being applied.
  std::optional<uint64_t> ChangesOf(std::string_view query, unsigned typos) const;

  // Called by the writer, in this order: BeginGroup, Touch for all entries written, EndGroup.
  void BeginGroup() { groups_.fetch_add(1); }
  void Touch(std::span<const Entry> entries);
  void EndGroup() { groups_.fetch_add(1, std::memory_order_release); }

 private:
  static constexpr unsigned kSlotBits = 14;
  static constexpr size_t kSlots = size_t{1} << kSlotBits;  // 8 MiB, allocated on first use
  static constexpr size_t kWays = 4;
  static constexpr size_t kRecordBytesMax = 496;  // ten phrases take about 250

  struct alignas(64) Slot {
    std::atomic<uint64_t> version{0};  // odd while the slot is being written
    std::atomic<uint64_t> bytes{0};
    std::array<std::atomic<uint64_t>, kRecordBytesMax / 8> record{};
  };
  // A validated copy of a slot.
  struct Record;

  static size_t CounterOf(uint64_t lead_hash, uint64_t skeleton) {
    return static_cast<size_t>((lead_hash + skeleton) * 0x9e3779b97f4a7c15u >> (64 - kSlotBits));
  }
  size_t SlotWith(uint64_t hash) const;
  size_t Evict(uint64_t hash);
  bool Read(size_t index, const Key& key, Record* record) const;
  bool ReadLongestPrefix(Key key, Record* record) const;

  std::atomic<uint64_t> groups_{0};  // twice the number applied; odd while one is being applied
  std::array<std::atomic<uint64_t>, kSlots> changes_{};
  // Per slot: bits of the key's hash, which detect most misses without reading the slot, and a
  // saturating count of hits.
  std::array<std::atomic<uint16_t>, kSlots> tags_{};
  std::array<std::atomic<uint8_t>, kSlots> hits_{};
  std::once_flag allocated_;
  std::unique_ptr<Slot[]> slots_;  // may be read once a tag is set
};

}  // namespace trifecta::storage
