// What replicas say they had of a write's words before it: whether a word was live, and which words
// they hold in a newer version. For each word the newest entry counts that any of them had.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "daemon/replication/messages.h"
#include "storage/base/entry.h"

namespace trifecta::replication {

class WriteFindings {
 public:
  explicit WriteFindings(size_t words) : words_(words) {}

  // An entry of this version is the write's own, and none that was there before.
  void AddOwn(Version version) { own_[1] = std::exchange(own_[0], version); }

  // A replica's outcome of a word that was sent in this version.
  void Note(uint32_t word, Version sent, const EntryOutcome& outcome) {
    Found& found = words_[word];
    if (std::pair(outcome.before, outcome.before_stamp) > std::pair(found.before, found.stamp) &&
        outcome.before != own_[0] && outcome.before != own_[1] && outcome.before != sent) {
      found.before = outcome.before;
      found.stamp = outcome.before_stamp;
      found.live = outcome.existed;
      found.blocked = outcome.met_block;
    }
    knew_before_ |= outcome.before == sent;
    if (outcome.newest > newest_) newest_ = outcome.newest;
    // Where the replica has taken the weight alone, the word is overtaken all the same. The other
    // way round does not occur: no weight is newer than its word.
    if (open_ && (outcome.newest > sent || outcome.met_block)) found.overtaken = true;
  }

  // A replica had an entry of this write before the write itself came, from a reader or a repair:
  // it cannot say what was there before.
  bool knew_before() const { return knew_before_; }
  // The newest version that was named, own ones too.
  Version newest() const { return newest_; }
  // The words of which a replica holds a newer entry than the one that was sent, or a block. What
  // is noted from now on changes nothing in that.
  std::vector<uint32_t> TakeOvertaken() {
    open_ = false;
    std::vector<uint32_t> overtaken;
    for (uint32_t word = 0; word < words_.size(); ++word) {
      if (words_[word].overtaken) overtaken.push_back(word);
    }
    return overtaken;
  }
  bool is_overtaken(uint32_t word) const { return words_[word].overtaken; }
  // Whether the word was live before.
  bool existed(uint32_t word) const { return words_[word].live; }
  bool was_blocked(uint32_t word) const { return words_[word].blocked; }

 private:
  struct Found {
    Version before;
    UpdateStamp stamp;
    bool live = false, blocked = false;
    bool overtaken = false;
  };

  std::vector<Found> words_;
  Version own_[2];
  Version newest_;
  bool open_ = true;
  bool knew_before_ = false;
};

}  // namespace trifecta::replication
