#include "net/http/worker_lane.h"

#include <pthread.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "net/http/server_connection.h"

namespace trifecta::net {
namespace {

// Leaves the core's other thread more room while this one spins.
void Pause() {
#if defined(__x86_64__)
  __builtin_ia32_pause();
#endif
}

}  // namespace

WorkerLane::WorkerLane(std::string name, size_t workers, size_t queue,
                       std::chrono::microseconds look, Work work, std::chrono::milliseconds linger)
    : name_(std::move(name)),
      capacity_(workers + queue),
      for_others_(queue / 2),
      look_(look),
      linger_(linger),
      work_(std::move(work)),
      workers_(workers) {
  idle_.reserve(workers);
}

WorkerLane::~WorkerLane() { Stop(); }

void WorkerLane::Start() {
  MutexLock lock(&mutex_);
  for (Worker& worker : workers_) vacant_.push_back(&worker);
  if (!vacant_.empty()) StartThread();
}

void WorkerLane::StartThread() {
  Worker* const worker = vacant_.back();
  if (worker->thread.joinable()) worker->thread.join();  // it has left the lane already
  worker->thread = std::thread([this, worker] { Run(worker); });
  vacant_.pop_back();
  ++threads_;
  worker->woken = waking_ = true;
}

bool WorkerLane::Push(ServerConnection* connection, bool gives_way) {
  Worker* wanted = nullptr;
  {
    MutexLock lock(&mutex_);
    if (IsFull(gives_way)) return false;
    if (const auto since = std::exchange(idle_since_, {}); since != decltype(since)())
      looks_.Note(std::chrono::steady_clock::now() - since);
    ++load_;
    (gives_way ? giving_way_ : queue_).push_back(connection);
    has_work_.store(true, std::memory_order_relaxed);
    if (!looking_) wanted = ChooseIdle();
  }
  Wake(wanted);
  return true;
}

bool WorkerLane::PushInTurn(ServerConnection* connection, bool gives_way) {
  {
    MutexLock lock(&mutex_);
    const auto same = std::ranges::count(queue_, connection->address(), &ServerConnection::address);
    gives_way |= static_cast<size_t>(same) >= kTurnsOfClient;
  }
  return Push(connection, gives_way);
}

bool WorkerLane::Enter() {
  MutexLock lock(&mutex_);
  if (IsFull()) return false;
  ++load_;
  return true;
}

bool WorkerLane::Full() {
  MutexLock lock(&mutex_);
  return IsFull();
}

bool WorkerLane::IsFull(bool gives_way) {
  if (load_ < capacity_ - (gives_way ? for_others_ : 0)) return false;
  turned_away_ = std::chrono::steady_clock::now();
  return true;
}

bool WorkerLane::TakeTurnedAway() {
  constexpr std::chrono::seconds kJustNow{1};  // a client tries again after about as long
  MutexLock lock(&mutex_);
  const auto when = std::exchange(turned_away_, {});
  return when + kJustNow > std::chrono::steady_clock::now();
}

WorkerLane::Load WorkerLane::load() {
  MutexLock lock(&mutex_);
  return {queued(), load_ - queued(), workers_.size(), threads_};
}

void WorkerLane::Done() {
  MutexLock lock(&mutex_);
  --load_;
}

void WorkerLane::Stop() {
  {
    MutexLock lock(&mutex_);
    stopping_ = true;
    for (Worker& worker : workers_) worker.wanted.NotifyOne();
  }
  for (Worker& worker : workers_) {
    if (worker.thread.joinable()) worker.thread.join();
  }
}

WorkerLane::Worker* WorkerLane::ChooseIdle() {
  if (waking_) return nullptr;
  if (idle_.empty()) {
    try {
      if (!vacant_.empty() && !stopping_) StartThread();
    } catch (const std::exception&) {
      // The system refuses another thread, so the request waits for an existing one.
    }
    return nullptr;
  }
  waking_ = true;
  Worker* const worker = idle_.back();
  idle_.pop_back();
  worker->woken = true;
  return worker;
}

void WorkerLane::Wake(Worker* worker) {
  if (worker != nullptr) worker->wanted.NotifyOne();
}

void WorkerLane::Run(Worker* self) {
  pthread_setname_np(pthread_self(), name_.substr(0, 15).c_str());
  while (ServerConnection* connection = Take(self)) work_(this, connection);
}

void WorkerLane::LookForWork() {
  const auto until = idle_since_ + look_;
  looking_ = true;
  mutex_.Unlock();
  while (!has_work_.load(std::memory_order_relaxed) && std::chrono::steady_clock::now() < until) {
    Pause();
  }
  mutex_.Lock();
  looking_ = false;
}

// The first thread to fall idle has no deadline: so one always remains, and a lone client's
// requests set no timer.
bool WorkerLane::Sleep(Worker* self) {
  const bool spare = !idle_.empty();
  idle_.push_back(self);
  if (spare) {
    const auto until = std::chrono::steady_clock::now() + linger_;
    while (!self->woken && !stopping_ && self->wanted.WaitUntil(&mutex_, until)) {
    }
  } else {
    while (!self->woken && !stopping_) self->wanted.Wait(&mutex_);
  }
  if (std::exchange(self->woken, false)) {
    waking_ = false;
    return true;
  }
  std::erase(idle_, self);
  if (stopping_) return true;
  vacant_.push_back(self);
  --threads_;
  return false;
}

// The next request; nothing when the thread is spare, or the lane stops and its queue is empty.
ServerConnection* WorkerLane::Take(Worker* self) {
  Worker* next = nullptr;
  ServerConnection* const connection = TakeFirst(self, &next);
  Wake(next);
  return connection;
}

ServerConnection* WorkerLane::TakeFirst(Worker* self, Worker** next) {
  MutexLock lock(&mutex_);
  if (std::exchange(self->woken, false)) waking_ = false;  // it has just been started
  bool may_look = look_.count() > 0;
  while (queued() == 0) {
    if (stopping_) return nullptr;
    if (std::exchange(may_look, false) && load_ == 0 && !looking_) {
      idle_since_ = std::chrono::steady_clock::now();
      if (looks_.pays()) LookForWork();
      continue;
    }
    if (!Sleep(self)) return nullptr;
  }
  // Without a turn now and then, they would wait for ever where the others keep the lane busy.
  constexpr unsigned kOthersFirst = 8;
  const bool gives_way =
      queue_.empty() || (!giving_way_.empty() && ++passed_by_ % kOthersFirst == 0);
  std::deque<ServerConnection*>* const queue = gives_way ? &giving_way_ : &queue_;
  ServerConnection* const connection = queue->front();
  queue->pop_front();
  has_work_.store(queued() > 0, std::memory_order_relaxed);
  if (queued() > 0) *next = ChooseIdle();
  return connection;
}

}  // namespace trifecta::net
