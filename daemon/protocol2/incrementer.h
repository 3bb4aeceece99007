// Adds to the weights of words in this node's store: reads a word, and writes it with a greater
// weight, while no other increment touches it.
//
// An increment leaves presence and versions as it read them (storage/base/entry.h), so every later
// set or delete wins over it, and of two that read the same the greater weight stays. A word that
// is absent is added under a version that is dated back (OnRing), and a blocked one is left out.
// Conditional inserts (inserts.h) are decided here too, under the same locks.
//
// Any thread. Calls that arrive while another one is stored go together: a word that many nodes add
// to at once is read, written and synced once for all of them, and each gets the states that its
// own part has found and left.
//
// Words are locked by stripes from the reading until the store has synced, since long lists go by
// themselves: they would keep single words waiting.
//
// In a cluster an increment would wait for two syncs one after the other, this node's and those of
// the other owners. So it can also be added ahead: the sum stays in memory, where the next
// increments find it, and is stored when the coordinator writes it to all owners at once. Sums in
// memory end with the process, but others may have stored them: a write that comes after that must
// not count (lifetime).
//
// An owner whose disk is full would fail every increment, though the others make a quorum. So it
// passes them on to the next owner, and adds nothing itself until what it has passed on is over: a
// lease (Gray and Cheriton, 1989), which each of these replies renews.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/messages.h"
#include "daemon/replication/stamper.h"
#include "net/ring/ring.h"
#include "storage/base/entry.h"
#include "storage/base/mutex.h"
#include "storage/base/status.h"
#include "storage/store.h"

namespace trifecta::replication {

// From asking an owner that passes words on, the coordinator has this long to have them added and
// stored: two round trips and a sync, also for a batch of a load on a busy machine.
inline constexpr net::Millis kPassTime = 2'000;
// That owner adds again this long after its last such reply. The second more is for messages that
// are late; all of it is less than the 5 s that the tool waits for an answer.
inline constexpr net::Millis kPassedTime = kPassTime + 1'000;

class Incrementer {
 public:
  // Both outlive it.
  Incrementer(storage::Store* store, Stamper* stamper) : store_(store), stamper_(stamper) {}

  // Fills for each word its states before and after; with `existing` an absent word is left out,
  // and both are the same. The words are distinct, at most kWriteEntriesMax. Errors are the store's
  // and the stamper's; then nothing is known of any word, unless nothing_done() says that none was
  // counted.
  Status Apply(std::span<const WordIncrement> words, bool existing, std::vector<Lookup>* before,
               std::vector<Lookup>* after);

  // From now on, words that increments create are dated back by longer than a write can take, but
  // stay above the ring's horizon. A block, delete or add that runs concurrently therefore wins,
  // although the increment did not see it.
  void OnRing(const net::Ring& ring);

  // Answers a coordinator, whose fences are those of `ring`: passes the words on, or does AddAhead
  // or else Apply, and has their errors. `now` is of a steady clock. False: nothing was done, since
  // the next owner may still be adding.
  Result<bool> Answer(const IncrementRequest& request, const net::Ring& ring, net::Millis now,
                      IncrementReply* reply);

  // As Apply without a write to the store, for words that are live there. Gives the lifetime of the
  // sums, which the write must name that stores them here; 0: nothing was done, and Apply has to do
  // it. `horizon`: the ring document's. Errors: nothing was done.
  Result<uint64_t> AddAhead(std::span<const WordIncrement> words, uint64_t horizon,
                            std::vector<Lookup>* before, std::vector<Lookup>* after);
  // These sums are stored. False: this node has forgotten sums of that lifetime, and may have added
  // to older ones since; so the caller must not count on them.
  bool OnStored(uint64_t lifetime, std::span<const Entry> sums);

  // The store has refused such sums: AddAhead does nothing until Apply has stored something, which
  // says what is wrong before anything is counted.
  void OnNotStored();
  // For a stop: from now on another owner has to add. Waits, `most` at most, for the writes of what
  // was added ahead.
  void End(std::chrono::milliseconds most);
  bool ended() const {
    MutexLock lock(&mutex_);
    return ended_;
  }

  // Calls that wait until another one is stored.
  size_t waiting() const {
    MutexLock lock(&mutex_);
    return waiting_.size();
  }

 private:
  // Calls with more words go by themselves.
  static constexpr size_t kSharedWordsMax = 256;

  // A call of Apply, on its caller's stack.
  struct Call {
    std::span<const WordIncrement> words;
    bool existing;
    std::vector<Lookup>*before, *after;
    Status status = Status::Ok();
    bool done = false;  // under mutex_
  };
  using Calls = std::span<Call* const>;

  // Returns when the call is done, with others or by itself. Ends the process where memory is
  // short: some would wait for ever.
  void ApplyShared(Call* own) noexcept;
  // Gives each call its status.
  void ApplyAll(Calls calls);
  // What this node holds of a word, with what was added ahead.
  Result<Lookup> StateOf(std::string_view word) const;
  Status Store(Calls calls);
  // The version of a word that an increment creates at `now` in place of `absent`.
  Version CreatedVersion(Version now, const Lookup& absent) const;
  Status Pass(std::span<const WordIncrement> words, net::Millis now, IncrementReply* reply);
  // Asked under the stripes of a call's words, so that Pass tells all that was added to these.
  bool HasPassed() const;

  // Sums that wait for their write: 100 bytes each. They are mostly gone within a millisecond, but
  // stay where the coordinator has died. If there are more, all are forgotten, and a new lifetime
  // begins.
  static constexpr size_t kAheadMax = 65'536;
  struct Ahead {
    WordState sum;
    uint64_t time;  // when it was added, by the clock that stamps versions
  };

  // With 1,024 of them 64 writers hardly ever meet by chance.
  static constexpr size_t kStripes = 1024;

  storage::Store* const store_;
  Stamper* const stamper_;
  std::array<Mutex, kStripes> stripes_;  // taken in ascending order

  mutable Mutex mutex_;  // taken behind stripes
  Condition changed_;
  std::deque<Call*> waiting_ TRIFECTA_GUARDED_BY(mutex_);
  bool storing_ TRIFECTA_GUARDED_BY(mutex_) = false;  // a thread stores calls that have waited
  // The greatest sums that were added ahead, by word.
  std::map<std::string, Ahead, std::less<>> ahead_ TRIFECTA_GUARDED_BY(mutex_);
  uint64_t lifetime_ TRIFECTA_GUARDED_BY(mutex_) = 0;  // of those; 0: there were none
  uint64_t horizon_ TRIFECTA_GUARDED_BY(mutex_) = 0;   // all of them came after it
  bool refused_ TRIFECTA_GUARDED_BY(mutex_) = false;   // by the store, the last ones
  std::optional<net::Millis> passed_at_ TRIFECTA_GUARDED_BY(mutex_);  // the last time
  bool passed_ TRIFECTA_GUARDED_BY(mutex_) = false;                   // within kPassedTime
  bool ended_ TRIFECTA_GUARDED_BY(mutex_) = false;
  std::atomic<uint64_t> backdate_ = 0, created_after_ = 0;  // times of versions; see OnRing
};

}  // namespace trifecta::replication
