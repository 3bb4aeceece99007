// Mutexes whose use the compiler checks: with Clang's -Wthread-safety (the preset clang), reading a
// member that is TRIFECTA_GUARDED_BY a mutex without holding it is an error.
//
// A mutex may have an invariant: a function that holds whenever nobody has the lock. Builds with
// assertions call it each time the lock is taken and each time it is given back, so that a broken
// rule shows where it was broken (as LogCabin does). Release builds do not.
//
// TRIFECTA_REQUIRES(mutex_) behind a method says that its caller holds the lock;
// TRIFECTA_EXCLUDES(mutex_) that it must not.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>

#if defined(__clang__)
#define TRIFECTA_THREAD_ANNOTATION(x) __attribute__((x))
#else
#define TRIFECTA_THREAD_ANNOTATION(x)
#endif
#define TRIFECTA_GUARDED_BY(x) TRIFECTA_THREAD_ANNOTATION(guarded_by(x))
#define TRIFECTA_REQUIRES(...) TRIFECTA_THREAD_ANNOTATION(requires_capability(__VA_ARGS__))
#define TRIFECTA_EXCLUDES(...) TRIFECTA_THREAD_ANNOTATION(locks_excluded(__VA_ARGS__))
#define TRIFECTA_RETURN_CAPABILITY(x) TRIFECTA_THREAD_ANNOTATION(lock_returned(x))

namespace trifecta {

class TRIFECTA_THREAD_ANNOTATION(capability("mutex")) Mutex {
 public:
  Mutex() = default;
  Mutex(const Mutex&) = delete;
  Mutex& operator=(const Mutex&) = delete;

  void Lock() TRIFECTA_THREAD_ANNOTATION(acquire_capability()) {
    mutex_.lock();
    CheckInvariant();
  }
  void Unlock() TRIFECTA_THREAD_ANNOTATION(release_capability()) {
    CheckInvariant();
    mutex_.unlock();
  }

  // Tells the analysis that the caller holds the lock, where it cannot see that: in a lambda that
  // runs under it.
  void AssertHeld() const TRIFECTA_THREAD_ANNOTATION(assert_capability(this)) {}

  // Set once, before any other thread has the mutex. `check` ends the process where it finds a
  // broken rule (storage/base/check.h); it is called with the lock held.
#ifdef NDEBUG
  void SetInvariant(std::function<void()>) {}

 private:
  void CheckInvariant() const {}
#else
  void SetInvariant(std::function<void()> check) { invariant_ = std::move(check); }

 private:
  void CheckInvariant() const {
    if (invariant_) invariant_();
  }
  std::function<void()> invariant_;
#endif

  friend class Condition;
  std::mutex mutex_;
};

// Holds the lock for the length of a scope.
class TRIFECTA_THREAD_ANNOTATION(scoped_lockable) MutexLock {
 public:
  explicit MutexLock(Mutex* mutex) TRIFECTA_THREAD_ANNOTATION(acquire_capability(mutex))
      : mutex_(mutex) {
    mutex_->Lock();
  }
  ~MutexLock() TRIFECTA_THREAD_ANNOTATION(release_capability()) {
    if (held_) mutex_->Unlock();
  }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

  // Gives the lock back for a while, for work that others must not wait for.
  void Unlock() TRIFECTA_THREAD_ANNOTATION(release_capability()) {
    mutex_->Unlock();
    held_ = false;
  }
  void Lock() TRIFECTA_THREAD_ANNOTATION(acquire_capability()) {
    mutex_->Lock();
    held_ = true;
  }

 private:
  Mutex* const mutex_;
  bool held_ = true;
};

// A condition variable. Every wait gives the mutex back meanwhile and has it again when it returns,
// perhaps without a notification: wait in a loop that looks at the condition itself, so that the
// analysis sees the guarded members read under the lock.
class Condition {
 public:
  void Wait(Mutex* mutex) TRIFECTA_REQUIRES(mutex) {
    Waiting waiting(mutex);
    condition_.wait(waiting.lock);
  }
  // False: the time is over.
  template <typename Clock, typename Duration>
  bool WaitUntil(Mutex* mutex, std::chrono::time_point<Clock, Duration> deadline)
      TRIFECTA_REQUIRES(mutex) {
    Waiting waiting(mutex);
    return condition_.wait_until(waiting.lock, deadline) == std::cv_status::no_timeout;
  }
  template <typename Rep, typename Period>
  bool WaitFor(Mutex* mutex, std::chrono::duration<Rep, Period> time) TRIFECTA_REQUIRES(mutex) {
    return WaitUntil(mutex, std::chrono::steady_clock::now() + time);
  }

  void NotifyOne() { condition_.notify_one(); }
  void NotifyAll() { condition_.notify_all(); }

 private:
  // Lends the locked mutex to the standard library's wait, and takes it back.
  struct Waiting {
    explicit Waiting(Mutex* of) : mutex(of), lock(of->mutex_, std::adopt_lock) {
      mutex->CheckInvariant();
    }
    ~Waiting() {
      mutex->CheckInvariant();
      lock.release();
    }
    Mutex* const mutex;
    std::unique_lock<std::mutex> lock;
  };
  std::condition_variable condition_;
};

}  // namespace trifecta
