#include "daemon/coordinator/task_pool.h"

#include <atomic>
#include <latch>
#include <thread>

#include "tests/support/catch.h"

namespace trifecta::daemon {

TEST_CASE("A task that blocks does not delay other tasks while the pool can grow") {
  std::latch all_running(4);
  std::atomic<int> finished = 0;
  {
    TaskPool pool("test", 4);
    for (int i = 0; i < 4; ++i) {
      pool.Post([&] {
        all_running.arrive_and_wait();
        ++finished;
      });
    }
  }
  CHECK(finished == 4);
}

TEST_CASE("A pool at its limit queues tasks, and runs them all before it is destroyed") {
  std::latch posted(1);
  std::thread::id first;
  int on_first_thread = 0;
  {
    TaskPool pool("test", 1);
    pool.Post([&] {
      first = std::this_thread::get_id();
      posted.wait();
    });
    for (int i = 0; i < 100; ++i) {
      pool.Post([&] { on_first_thread += first == std::this_thread::get_id() ? 1 : 0; });
    }
    posted.count_down();
  }
  CHECK(on_first_thread == 100);
}

}  // namespace trifecta::daemon
