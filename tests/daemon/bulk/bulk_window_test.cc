#include "daemon/api/bulk_window.h"

#include <chrono>
#include <future>
#include <vector>

#include "tests/daemon/api/api_fixture.h"
#include "tests/support/await.h"
#include "tests/support/catch.h"
#include "tests/support/process.h"

namespace trifecta::test {
namespace {

using daemon::BulkWindow;

constexpr std::chrono::steady_clock::time_point kWithoutWaiting;
constexpr auto kWithoutDeadline = std::chrono::steady_clock::time_point::max();

bool AwaitWaiting(const BulkWindow& window, size_t batches) {
  return Await([&] { return window.waiting() == batches; }, kPatience);
}

}  // namespace

TEST_CASE("The bulk window admits batches of any size until it is full") {
  BulkWindow window(10);
  const auto small = window.Enter(9, kWithoutWaiting);
  auto large = window.Enter(100, kWithoutWaiting);
  CHECK(small);
  CHECK(large);
  CHECK_FALSE(window.Enter(1, kWithoutWaiting));
  large.reset();
  CHECK(window.Enter(1, kWithoutWaiting));
}

TEST_CASE("Batches enter a full bulk window in order of arrival") {
  BulkWindow window(1);
  auto first = window.Enter(1, kWithoutWaiting);
  std::vector<size_t> order;
  std::vector<std::future<void>> batches;
  for (size_t i = 1; i <= 4; ++i) {
    batches.push_back(std::async(std::launch::async, [&, i] {
      if (const auto slot = window.Enter(1, kWithoutDeadline)) order.push_back(i);
    }));
    CHECK(AwaitWaiting(window, i));
  }
  first.reset();
  batches.clear();
  CHECK(order == std::vector<size_t>{1, 2, 3, 4});
}

TEST_CASE("A bulk load waits for room in the window, but not beyond its own timeout") {
  Api api;
  BulkWindow window(1);
  api.context.bulk_window = &window;
  const auto load = [&api] {
    return api.Call("POST", "/api/v1/bulk", "trial\n", {{"content-type", "text/plain"}}).status;
  };
  auto other = window.Enter(1, kWithoutWaiting);
  api.deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(50);
  CHECK(load() == 504);
  CHECK(api.Words().empty());

  api.deadline = kWithoutDeadline;
  auto status = std::async(std::launch::async, load);
  CHECK(AwaitWaiting(window, 1));
  other.reset();
  CHECK(status.get() == 200);
  CHECK(window.Enter(1, kWithoutWaiting));
}

}  // namespace trifecta::test
