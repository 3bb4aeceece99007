#include "daemon/coordinator/write_queue.h"

#include <algorithm>
#include <bit>
#include <exception>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "net/answer_round.h"
#include "storage/base/limits.h"

namespace trifecta::daemon {

uint32_t WriteQueue::TimeClass(std::chrono::milliseconds time) {
  const auto number = static_cast<uint64_t>(std::max<int64_t>(time.count(), 0));
  const int digits = std::bit_width(number);
  if (digits <= 4) return static_cast<uint32_t>(number);
  return static_cast<uint32_t>(digits) << 4 | static_cast<uint32_t>(number >> (digits - 4));
}

bool WriteQueue::Add(Key key, One one, bool may_wait) {
  one.added = Clock::now();
  key.time = TimeClass(
      std::chrono::duration_cast<std::chrono::milliseconds>(one.options.deadline - one.added));
  Line* line = nullptr;
  {
    MutexLock lock(&mutex_);
    if (lines_.size() > kIdleLinesMax) {
      std::erase_if(lines_, [](const auto& other) {
        return other.second.threads == 0 && other.second.under_way == 0;
      });
    }
    line = &lines_[key];
    const bool left_to_others = line->threads == kThreadsMax || line->answering > 0;
    if (!left_to_others && !may_wait) return false;
    line->waiting.push_back(std::move(one));
    if (left_to_others) {
      if (line->waiting.size() == line->pace.expected()) line->changed.NotifyOne();
      return true;
    }
    ++line->threads;
  }
  RunAll(key.kind, line);
  return true;
}

void WriteQueue::RunAll(WriteKind kind, Line* line) noexcept {
  MutexLock lock(&mutex_);
  while (!line->waiting.empty()) {
    const Clock::time_point begin_at = line->pace.BeginAt(line->waiting.size());
    if (Clock::now() < begin_at) {
      line->changed.WaitUntil(&mutex_, begin_at);
      continue;
    }
    std::vector<One> writes;
    if (line->waiting.size() <= kWriteEntriesMax) {
      writes = std::exchange(line->waiting, {});
      line->waiting.reserve(writes.size());  // as many are to be expected
    } else {
      const auto end = line->waiting.begin() + kWriteEntriesMax;
      writes.assign(std::make_move_iterator(line->waiting.begin()), std::make_move_iterator(end));
      line->waiting.erase(line->waiting.begin(), end);
    }
    lock.Unlock();
    RefuseLate(&writes);
    if (!writes.empty()) RunGroup(kind, line, std::move(writes));
    lock.Lock();
  }
  --line->threads;
}

// What nobody waits for any more is not done, nor does it bound what the others have of time.
void WriteQueue::RefuseLate(std::vector<One>* writes) {
  const Clock::time_point now = Clock::now();
  std::erase_if(*writes, [now](const One& one) {
    Status wanted = one.options.CheckTime(now);
    if (wanted.ok()) wanted = one.options.CheckClient(now);
    if (!wanted.ok()) one.done(one.word, wanted, {});
    return !wanted.ok();
  });
}

void WriteQueue::RunGroup(WriteKind kind, Line* line, std::vector<One> writes) {
  const auto group = std::make_shared<Group>();
  group->kind = kind;
  group->line = line;
  group->writes = std::move(writes);
  group->began = Clock::now();
  group->thread = std::this_thread::get_id();
  // All have the same parts of time, and go to other nodes under the id of the first. The earliest
  // deadline counts: the others are not much later.
  CallOptions options = group->writes.front().options;
  if (options.trace != nullptr) group->trace.id = options.trace->id;
  options.trace = &group->trace;
  options.client = nullptr;  // RefuseLate has asked for each
  group->words.reserve(group->writes.size());
  group->weights.reserve(group->writes.size());
  for (const One& one : group->writes) {
    group->words.push_back(one.word);
    group->weights.push_back(one.weight);
    options.deadline = std::min(options.deadline, one.options.deadline);
  }
  {
    MutexLock lock(&mutex_);
    ++line->under_way;
    line->pace.Began(group->writes.size(), group->began);
  }
  try {
    run_(kind, {group->words, group->weights}, options,
         [this, group](const Status& status, const std::vector<Written>& done) {
           EndGroup(group, status, done);
         });
  } catch (const std::exception& exception) {
    EndGroup(group, {StatusCode::kInternal, exception.what()}, {});
  }
  group->begins = false;
}

void WriteQueue::EndGroup(const std::shared_ptr<Group>& group, const Status& status,
                          const std::vector<Written>& done) {
  Line* const line = group->line;
  std::vector<One>& writes = group->writes;
  const size_t count = writes.size();
  // The damage may concern one word alone, and nothing was stored: the halves are tried apart.
  const bool apart = status.code() == StatusCode::kDataDamaged && count > 1;
  // Else another thread has brought the last reply, and has other things to do.
  const bool goes_on = !apart && group->thread == std::this_thread::get_id() && group->begins;
  {
    MutexLock lock(&mutex_);
    line->pace.Stored(count, line->waiting.size());
    line->answering += goes_on;
  }
  if (apart) {
    const auto half = writes.begin() + static_cast<ptrdiff_t>(count / 2);
    std::vector<One> others(std::make_move_iterator(half), std::make_move_iterator(writes.end()));
    writes.erase(half, writes.end());
    RunGroup(group->kind, line, std::move(writes));
    RunGroup(group->kind, line, std::move(others));
  } else {
    // Few clients are answered before the first of them can have asked again.
    std::optional<net::AnswerRound> round;
    if (goes_on && count >= WritePace::kLargeGroup) round.emplace();
    Answer(group.get(), status, done);
  }
  MutexLock lock(&mutex_);
  line->answering -= goes_on;
  --line->under_way;
  line->pace.Ended(count, Clock::now());
  line->changed.NotifyAll();
}

void WriteQueue::Answer(Group* group, const Status& status, const std::vector<Written>& done) {
  for (size_t i = 0; i < group->writes.size(); ++i) {
    const One& one = group->writes[i];
    if (net::RequestTrace* const own = one.options.trace) {
      own->queue += group->began - one.added;
      own->store += group->trace.store;
      own->calls = group->trace.calls;
    }
    one.done(one.word, status, status.ok() ? done[i] : Written());
  }
}

}  // namespace trifecta::daemon
