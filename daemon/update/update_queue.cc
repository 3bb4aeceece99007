#include "daemon/update/update_queue.h"

#include <exception>

namespace trifecta::replication {

UpdateReply UpdateQueue::Submit(const UpdateJob& job) {
  Waiter own{job};
  runtime_.wait([&](std::function<void()> wake) {
    const MutexLock lock(&mutex_);
    // Under the lock, so that a valid job is ahead of all that its client sends afterwards.
    const uint64_t now = runtime_.clock->BootMilliseconds();
    if (now >= job.valid_until ||
        recent_.MayHaveAnyAfter(job.repeated_after, job.request->updates)) {
      own.job.reply = RefuseAsLate(runtime_.view()->self);
      own.done = true;
      return wake();
    }
    recent_.Add(job.request->updates, now);
    own.wake = std::move(wake);
    waiting_.push_back(&own);
    if (waiting_.size() == 1) own.wake();
  });
  if (own.done) return std::move(own.job.reply);

  const std::vector<Waiter*> batch = NextBatch();
  Run(batch);
  const MutexLock lock(&mutex_);
  for (Waiter* const waiter : batch) {
    waiting_.pop_front();
    waiter->done = true;
    if (waiter != &own) std::exchange(waiter->wake, {})();  // the waiter may be gone at once
  }
  if (!waiting_.empty()) std::exchange(waiting_.front()->wake, {})();
  return std::move(own.job.reply);
}

void UpdateQueue::Drain() {
  const UpdateRequest none;
  (void)Submit({.request = &none, .deadline = 0});
}

std::vector<UpdateQueue::Waiter*> UpdateQueue::NextBatch() {
  const MutexLock lock(&mutex_);
  std::vector<Waiter*> batch;
  size_t count = 0, bytes = 0;
  for (Waiter* const waiter : waiting_) {
    if (count >= kUpdatesMax || bytes >= kUpdateBytesMax) break;
    batch.push_back(waiter);
    for (const Mutation& update : waiter->job.request->updates) {
      ++count;
      bytes += update.bytes();
    }
  }
  return batch;
}

void UpdateQueue::Run(const std::vector<Waiter*>& batch) {
  try {
    std::vector<UpdateJob*> jobs;
    for (Waiter* const waiter : batch) {
      if (runtime_.now() < waiter->job.deadline) {
        jobs.push_back(&waiter->job);
        continue;
      }
      waiter->job.reply.status =
          Status(StatusCode::kTimeout, "the update timed out in the queue").WithNothingDone();
    }
    if (!jobs.empty()) leader_.Run(jobs);
  } catch (const std::exception& exception) {  // the others must not wait forever
    for (Waiter* const waiter : batch) {
      waiter->job.reply = {Status(StatusCode::kInternal, exception.what())};
    }
  }
}

}  // namespace trifecta::replication
