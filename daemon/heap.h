// Has the C library give memory back to the system that the process has freed. By itself it keeps
// most of it for good: one block in use behind it is enough.
#pragma once

#include <chrono>
#include <cstddef>

namespace trifecta::daemon {

// Blocks of 1 MiB or more go back as they are freed, from now on.
void ReturnLargeBlocks();

// Has all threads share this many arenas, unless it is 0 or MALLOC_ARENA_MAX is set. Before threads
// start.
void LimitHeapArenas(unsigned arenas);

// Gives back what smaller blocks have left behind, once that is worth the work. One thread.
class HeapTrimmer {
 public:
  // `kept_bytes` may be resident and free: what is given back has to be asked for again, page by
  // page.
  explicit HeapTrimmer(size_t kept_bytes = size_t{64} << 20) : kept_bytes_(kept_bytes) {}

  // Called every now and then; looks once in 10 s. True where something was given back.
  bool Tick(std::chrono::steady_clock::time_point now);

 private:
  const size_t kept_bytes_;
  std::chrono::steady_clock::time_point look_at_{};
};

}  // namespace trifecta::daemon
