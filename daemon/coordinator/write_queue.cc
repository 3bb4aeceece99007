#include "daemon/coordinator/write_queue.h"

#include <algorithm>
#include <bit>
#include <iterator>
#include <utility>

#include "storage/base/limits.h"

namespace trifecta::daemon {

uint32_t WriteQueue::TimeClass(std::chrono::milliseconds time) {
  const auto number = static_cast<uint64_t>(std::max<int64_t>(time.count(), 0));
  const int digits = std::bit_width(number);
  if (digits <= 4) return static_cast<uint32_t>(number);
  return static_cast<uint32_t>(digits) << 4 | static_cast<uint32_t>(number >> (digits - 4));
}

void WriteQueue::Add(Key key, One one) noexcept {
  one.added = Clock::now();
  const Clock::duration left = std::max(one.options.deadline, one.added) - one.added;
  key.time = TimeClass(std::chrono::duration_cast<std::chrono::milliseconds>(left));
  Line* line = nullptr;
  {
    MutexLock lock(&mutex_);
    if (lines_.size() > kIdleLinesMax) {
      std::erase_if(lines_, [](const auto& other) {
        return other.second.threads == 0 && other.second.under_way == 0;
      });
    }
    line = &lines_[key];
    line->waiting.push_back(std::move(one));
    if (line->waiting.size() == line->pace.expected()) line->changed.NotifyOne();
    // A thread that is about to look, or that is waiting for more writes, will take this one too.
    if (line->threads == kThreadsMax || line->threads > line->storing) return;
    ++line->threads;
  }
  post_([this, line] { RunAll(line); });
}

void WriteQueue::RunAll(Line* line) noexcept {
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
    ++line->storing;
    lock.Unlock();
    RefuseLate(&writes);
    if (!writes.empty()) RunGroup(line, std::move(writes));
    lock.Lock();
    --line->storing;
  }
  --line->threads;
}

// What nobody waits for any more is not done, nor does it bound what the others have of time.
void WriteQueue::RefuseLate(std::vector<One>* writes) {
  const Clock::time_point now = Clock::now();
  std::erase_if(*writes, [now](const One& one) {
    const Status wanted = one.options.CheckWanted(now);
    if (!wanted.ok()) one.done(wanted, {});
    return !wanted.ok();
  });
}

void WriteQueue::RunGroup(Line* line, std::vector<One> writes) {
  const auto group = std::make_shared<Group>();
  group->line = line;
  group->writes = std::move(writes);
  group->began = Clock::now();
  // All have the same parts of time, and go to other nodes under the id of the first. The earliest
  // deadline counts: the others are not much later.
  CallOptions options = group->writes.front().options;
  if (options.trace != nullptr) group->trace.id = options.trace->id;
  options.trace = &group->trace;
  options.client = nullptr;  // each mutation has its own
  group->mutations.reserve(group->writes.size());
  for (const One& one : group->writes) {
    group->mutations.emplace_back(one.mutation).client = one.options.client;
    options.deadline = std::min(options.deadline, one.options.deadline);
  }
  {
    MutexLock lock(&mutex_);
    ++line->under_way;
    line->pace.Began(group->writes.size(), group->began);
  }
  run_(group->mutations, options, std::bind_front(&WriteQueue::EndGroup, this, group));
}

void WriteQueue::EndGroup(const std::shared_ptr<Group>& group, const Status& status,
                          std::span<const MutationResult> done) {
  Line* const line = group->line;
  std::vector<One>& writes = group->writes;
  const size_t count = writes.size();
  // The damage may concern one word alone, and nothing was stored: the halves are tried apart.
  const bool apart = status.code() == StatusCode::kDataDamaged && count > 1;
  {
    MutexLock lock(&mutex_);
    line->pace.Stored(count, line->waiting.size());
  }
  if (apart) {
    const auto half = writes.begin() + static_cast<ptrdiff_t>(count / 2);
    std::vector<One> others(std::make_move_iterator(half), std::make_move_iterator(writes.end()));
    writes.erase(half, writes.end());
    RunGroup(line, std::move(writes));
    RunGroup(line, std::move(others));
  } else {
    Answer(group.get(), status, done);
  }
  MutexLock lock(&mutex_);
  --line->under_way;
  line->pace.Ended(count, Clock::now());
  line->changed.NotifyAll();
}

void WriteQueue::Answer(Group* group, const Status& status, std::span<const MutationResult> done) {
  for (size_t i = 0; i < group->writes.size(); ++i) {
    const One& one = group->writes[i];
    if (net::RequestTrace* const trace = one.options.trace) {
      trace->queue += group->began - one.added;
      trace->store += group->trace.store;
      trace->calls = group->trace.calls;
    }
    const auto own = status.ok() ? done.subspan(i, 1) : std::span<const MutationResult>();
    one.done(OutcomeFor(status, own), own);
  }
}

}  // namespace trifecta::daemon
