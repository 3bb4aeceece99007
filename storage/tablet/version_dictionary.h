// The versions that occur often in a base file: entries name them by a code of one to three bytes
// where they would take seven or so themselves. docs/internals/disk-format.md, "Versions".
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "storage/tablet/base_file_builder.h"

namespace trifecta::storage {

// Made once from all entries of a file; some 20 ns an entry.
class VersionDictionary {
 public:
  explicit VersionDictionary(std::span<const Entry> entries);

  static constexpr uint32_t kNoCode = UINT32_MAX;
  // The code of the version of entry i.
  uint32_t CodeOf(size_t i) const { return codes_[i]; }
  // The code of the version of its weight, where HasWeightVersion.
  uint32_t WeightCodeOf(size_t i) const { return weight_codes_[i]; }
  // Whether the version of the entry's weight does not follow from the rest of its state.
  static bool HasWeightVersion(const Entry& entry) {
    const bool given = entry.weight != 0 || entry.tombstone;
    return entry.weight_version != (given ? entry.version : Version());
  }

  std::string Serialize() const;

 private:
  struct Distinct {
    Version version;
    uint32_t count;
  };

  void Distinguish(std::span<const Entry> entries);
  void Add(const Version& version, std::vector<uint32_t>* codes);
  void Rank();
  bool Pays(size_t size) const;
  void Take(size_t size);

  std::vector<Distinct> distinct_;      // in the order of their first entries
  std::vector<uint32_t> ranked_;        // places in distinct_, the most frequent first
  std::vector<uint32_t> ranks_;         // of each of distinct_
  std::vector<uint32_t> codes_;         // of each entry; before Take, its place in distinct_
  std::vector<uint32_t> weight_codes_;  // the same of weights' versions; empty: there are none
  std::vector<uint32_t> table_;         // places in distinct_ by hash, while versions are added
  size_t size_ = 0;
};

}  // namespace trifecta::storage
