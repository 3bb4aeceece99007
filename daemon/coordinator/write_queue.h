// Writes of one word each that arrive together are carried out together: while some are under way,
// the others add up. Where 64 clients add words, three nodes so have a few large writes to do and
// not one for each word, and a word that everybody chooses costs a few increments and not one for
// each click.
//
// Only what fails together goes together: writes of one kind that the same nodes store, and that
// have about as much time left. None waits for a node that does not store its word, nor for longer
// than its client does.
//
// Any thread. Two are kept at most for what goes together: who brings a write while these are at it
// leaves it to them, and goes back to its work. A group that waits for other nodes keeps none, but
// for one of increments; so writes whose nodes are silent hold up no later ones, which may be
// refused at once.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "daemon/coordinator/coordinator.h"
#include "daemon/coordinator/write_pace.h"
#include "net/request_trace.h"
#include "storage/base/mutex.h"

namespace trifecta::daemon {

class WriteQueue {
 public:
  // What goes together.
  struct Key {
    WriteKind kind = WriteKind::kAdd;
    Consistency consistency = Consistency::kQuorum;
    std::vector<net::NodeNumber> owners;  // of the word, ascending
    uint32_t time = 0;                    // the queue's: that until the deadline, see TimeClass
    auto operator<=>(const Key&) const = default;
  };
  struct One {
    std::string word;
    uint64_t weight = kNoWeight;
    CallOptions options;
    OnWritten done;
    std::chrono::steady_clock::time_point added{};  // the queue's
  };

  // Takes the end of a group's writes, with an answer for each where it is ok. Must not throw.
  using OnGroup = std::function<void(const Status& status, const std::vector<Written>& done)>;
  // Carries out writes of words that may come twice. The list and what the options point to live
  // until it calls `done`, which it does once, by any thread, perhaps before it returns. Throws
  // only where it will not.
  using Run = std::function<void(WriteKind kind, const WordList& list, const CallOptions& options,
                                 OnGroup done)>;
  explicit WriteQueue(Run run) : run_(std::move(run)) {}

  // Has `one` carried out. Where its deadline has passed when its turn comes it is refused, and
  // nothing was done. False: it was not taken, since this thread would have to carry it out, and
  // may not wait.
  bool Add(Key key, One one, bool may_wait = true);

  // The same number for times that differ by an eighth at most.
  static uint32_t TimeClass(std::chrono::milliseconds time);

 private:
  using Clock = WritePace::Clock;

  // Two: where one waits for an owner that is away, another one goes on with other words.
  static constexpr size_t kThreadsMax = 2;
  // Lines are kept for the next writes of their kind, since they know the pace of their clients.
  // So many serve a thousand nodes, whose words are in some hundred lists of owners; 200 bytes
  // each.
  static constexpr size_t kIdleLinesMax = 1'000;

  // What waits with one key.
  struct Line {
    std::vector<One> waiting;
    WritePace pace;
    size_t threads = 0;    // in RunAll
    size_t answering = 0;  // of these: they give answers, and take what has come then
    size_t under_way = 0;  // groups
    Condition changed;
  };
  // Writes that are carried out as one.
  struct Group {
    WriteKind kind;
    Line* line;
    std::vector<One> writes;
    std::vector<std::string_view> words;
    std::vector<uint64_t> weights;
    Clock::time_point began;
    std::thread::id thread;  // that begins it, in RunAll
    bool begins = true;      // that thread's own: it is still at that
    net::RequestTrace trace;
  };

  // Until nothing waits in the line. Ends the process where memory is short: some would never be
  // answered.
  void RunAll(WriteKind kind, Line* line) noexcept;
  static void RefuseLate(std::vector<One>* writes);
  void RunGroup(WriteKind kind, Line* line, std::vector<One> writes);
  void EndGroup(const std::shared_ptr<Group>& group, const Status& status,
                const std::vector<Written>& done);
  static void Answer(Group* group, const Status& status, const std::vector<Written>& done);

  const Run run_;
  Mutex mutex_;
  std::map<Key, Line> lines_ TRIFECTA_GUARDED_BY(mutex_);
};

}  // namespace trifecta::daemon
