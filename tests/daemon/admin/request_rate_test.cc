#include "daemon/admin/request_rate.h"

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

TEST_CASE("the rate of requests is that of the last whole window, and ends with them") {
  RequestRate rate;
  constexpr net::Millis kWindow = RequestRate::kWindow;
  rate.Count(500, kWindow);
  rate.Count(500, 2 * kWindow - 1);
  CHECK(rate.PerSecond(2 * kWindow - 1) == 0);
  CHECK(rate.PerSecond(2 * kWindow) == 100);
  rate.Count(50, 2 * kWindow);
  CHECK(rate.PerSecond(3 * kWindow - 1) == 100);
  CHECK(rate.PerSecond(3 * kWindow) == 5);
  CHECK(rate.PerSecond(5 * kWindow) == 0);
}

}  // namespace
}  // namespace trifecta::daemon
