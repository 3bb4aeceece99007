// Lets the threads that relay a write preempt those that search.
//
// A write passes through about ten threads of three nodes. While searches keep all cores busy, each
// of them would wait until a searching thread has used up its time slice. Linux 6.12 and later let
// a thread preempt one with a longer slice at once. The slice does not change the share of the CPU.
#pragma once

#include <linux/sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <utility>

namespace trifecta::daemon {

// The kernel's sched_attr, which glibc declares only from 2.41 on.
struct SchedulingAttributes {
  uint32_t size, policy;
  uint64_t flags;
  int32_t nice;
  uint32_t priority;
  uint64_t slice_ns, deadline, period;  // an older kernel reports a slice of 0
};

// Affects the calling thread, but not the threads that it starts. Later calls do nothing.
inline void LengthenTimeSlice() {
  constexpr uint64_t kFactor = 3;
  thread_local bool is_done = false;
  SchedulingAttributes attributes{};
  if (std::exchange(is_done, true) ||
      syscall(SYS_sched_getattr, 0, &attributes, sizeof attributes, 0) != 0)
    return;
  attributes.flags |= SCHED_FLAG_RESET_ON_FORK;
  attributes.slice_ns *= kFactor;
  (void)syscall(SYS_sched_setattr, 0, &attributes, 0);
}

}  // namespace trifecta::daemon
