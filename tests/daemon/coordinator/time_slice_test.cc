#include "daemon/coordinator/time_slice.h"

#include <sys/resource.h>

#include <future>

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

SchedulingAttributes OwnAttributes() {
  SchedulingAttributes attributes{};
  (void)syscall(SYS_sched_getattr, 0, &attributes, sizeof attributes, 0);
  return attributes;
}

TEST_CASE("A searching thread lengthens only its own time slice, once, and keeps its priority") {
  SchedulingAttributes before{}, after{}, child{};
  std::async(std::launch::async, [&] {
    (void)setpriority(PRIO_PROCESS, static_cast<id_t>(syscall(SYS_gettid)), 19);
    before = OwnAttributes();
    LengthenTimeSlice();
    LengthenTimeSlice();
    after = OwnAttributes();
    child = std::async(std::launch::async, OwnAttributes).get();
  }).get();
  CHECK(after.slice_ns == 3 * before.slice_ns);
  CHECK(after.nice == 19);
  CHECK(child.slice_ns == before.slice_ns);
}

}  // namespace
}  // namespace trifecta::daemon
