// The expansion of a reading is what a segment part holds for it: for "yrok" with a typo, the items
// with York or Yorkshire. Segments never change, so no write invalidates a cached expansion.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "storage/base/mutex.h"
#include "storage/index/feature.h"

namespace trifecta::storage {

struct Expansion {
  // What a feature says of an item.
  enum Role : uint8_t {
    kMatches,
    kMatchesLoosely,
    kWhole,
    kBeginsText,
    kBeginsAlias,
    kEndsName,
    kRoles
  };

  // Most readings have one form, or none. A spelling has a form for each place of a space.
  struct Form {
    std::array<FeaturePtr, kRoles> features{};
    bool is_whole = false;         // every match is, so kWhole is not set
    bool may_be_any_name = false;  // kBeginsAlias and kEndsName do not apply
    std::vector<Heads> words{};

    bool has_rows() const {
      return features[kMatches] != nullptr || features[kMatchesLoosely] != nullptr;
    }
  };

  std::vector<Form> forms;
  std::string branches;  // with typos: TokenTrie::Variants::branches

  size_t bytes() const;
};
using ExpansionPtr = std::shared_ptr<const Expansion>;

// Evicts the least recently used. Thread-safe.
class ExpansionCache {
 public:
  explicit ExpansionCache(size_t bytes) : shard_bytes_(bytes / kShards) {}

  // The kinds of readings are below this. Plus a mark, it is the kind of a union of tokens.
  static constexpr unsigned kTokensKind = 128;
  static void BeginKey(const SegmentPart& part, unsigned kind, std::string* key);

  ExpansionPtr Find(std::string_view key);
  // Also merges a feature that is worth it, for later searches too. Adds its work to `steps`.
  ExpansionPtr Find(std::string_view key, const SegmentPart& part, size_t* steps);
  // Replaces any other expansion of the key. A larger one than entry_bytes_max() is not kept.
  void Keep(std::string_view key, ExpansionPtr expansion);
  size_t entry_bytes_max() const { return shard_bytes_ / 2; }

 private:
  static constexpr size_t kShards = 16;

  struct Cached {
    std::string key;
    ExpansionPtr expansion;
    size_t bytes;
    uint64_t hash;  // of the key
  };
  struct alignas(64) Shard {
    Mutex mutex;
    std::list<Cached> by_use TRIFECTA_GUARDED_BY(mutex);  // the latest first
    // Keys with the same hash evict each other.
    std::unordered_map<uint64_t, std::list<Cached>::iterator> by_hash TRIFECTA_GUARDED_BY(mutex);
    size_t bytes TRIFECTA_GUARDED_BY(mutex) = 0;
  };

  const size_t shard_bytes_;
  std::array<Shard, kShards> shards_;
};

}  // namespace trifecta::storage
