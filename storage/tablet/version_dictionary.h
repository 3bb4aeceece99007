// The versions that occur often in a base file: entries name them by a code of one to three bytes
// where they would take seven or so themselves. docs/internals/disk-format.md, "Versions".
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/base/entry.h"

namespace trifecta::storage {

// Add all entries of a file, then call Finish, then read. Takes 4 bytes per entry, and about 64 per
// distinct version.
class VersionDictionary {
 public:
  // What one code stands for.
  struct Key {
    Version version;
    bool is_partial = false;
    Version erased{};  // zero unless it is partial
    auto operator<=>(const Key&) const = default;
  };

  void Add(const WordState& state) {
    // Neighbours often came by one write.
    const Key key{state.version, state.is_partial, {state.erased_time, state.erased_node}};
    const bool repeats = !places_.empty() && distinct_[places_.back()].key == key;
    const uint32_t place = repeats ? places_.back() : PlaceOf(key);
    ++distinct_[place].count;
    places_.push_back(place);
    if (HasWeightVersion(state)) AddWeightVersion(state.weight_version);
  }
  void Finish();
  void Clear();

  static constexpr uint32_t kNoCode = UINT32_MAX;
  // The version of entry i, and its code.
  const Key& KeyOf(size_t i) const { return distinct_[places_[i]].key; }
  Version VersionOf(size_t i) const { return KeyOf(i).version; }
  uint32_t CodeOf(size_t i) const { return codes_[places_[i]]; }

  // Whether the version of the entry's weight does not follow from the rest of its state.
  static bool HasWeightVersion(const WordState& state) {
    const bool given = state.weight != 0 || state.tombstone;
    return state.weight_version != (given ? state.version : Version());
  }
  bool HasWeightVersion(size_t i) const {
    return i < weight_places_.size() && weight_places_[i] != kNoCode;
  }
  // Only if HasWeightVersion(i).
  Version WeightVersionOf(size_t i) const { return distinct_[weight_places_[i]].key.version; }
  uint32_t WeightCodeOf(size_t i) const { return codes_[weight_places_[i]]; }

  // As in the header of a base file.
  uint64_t min_time() const { return min_time_; }
  uint64_t max_time() const { return max_time_; }
  size_t extra_bytes() const { return extra_bytes_; }

  std::string Serialize() const;

 private:
  struct Distinct {
    Key key;
    uint32_t count;
    uint32_t weight_count;  // of those, as the version of a weight
  };

  uint32_t PlaceOf(const Key& key);
  void AddWeightVersion(const Version& version);
  void Rank();
  bool Pays(size_t size) const;

  std::vector<Distinct> distinct_;       // in the order of their first entries
  std::vector<uint32_t> table_;          // places in distinct_, by hash
  std::vector<uint32_t> places_;         // in distinct_, of each entry
  std::vector<uint32_t> weight_places_;  // up to the last entry that has a weight version
  std::vector<uint32_t> ranked_;         // places in distinct_, the most frequent first
  std::vector<uint32_t> codes_;          // of each of distinct_
  uint64_t min_time_ = UINT64_MAX, max_time_ = 0;
  size_t extra_bytes_ = 0;
};

}  // namespace trifecta::storage
