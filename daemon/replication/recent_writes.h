// What was there before the entries that this node stored lately. An entry may come twice: a reader
// or a repair that has met it elsewhere can be quicker than the write itself, whose client wants to
// know whether the word was there. The write then gets the answer that it would have got first.
//
// So many entries are remembered that a write which is a second late finds its own at 16,000
// changes of known words a second. One that finds nothing hears that this node cannot tell, and
// asks the other owners (WriteOperation::existed). Any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/hash.h"
#include "storage/base/mutex.h"

namespace trifecta::replication {

class RecentWrites {
 public:
  // What a node held of the word before.
  struct Before {
    Version version;  // zero: nothing is remembered
    bool existed = false;
    UpdateStamp stamp{};
  };

  void Note(std::string_view word, Version version, const Before& before) {
    const uint64_t hash = HashBytes(word);
    MutexLock lock(&mutex_);
    if (places_.empty()) places_.resize(kPlaces);
    places_[hash % kPlaces] = {hash, version, before};
  }

  Before Find(std::string_view word, Version version) const {
    const uint64_t hash = HashBytes(word);
    MutexLock lock(&mutex_);
    if (places_.empty()) return {};
    const Place& place = places_[hash % kPlaces];
    return place.hash == hash && place.version == version ? place.before : Before();
  }

 private:
  static constexpr size_t kPlaces = size_t{1} << 14;  // 1 MB, once there is anything to remember

  // The last entry of the words that share it.
  struct Place {
    uint64_t hash = 0;
    Version version;
    Before before;
  };

  mutable Mutex mutex_;
  std::vector<Place> places_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::replication
