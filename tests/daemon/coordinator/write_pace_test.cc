#include "daemon/coordinator/write_pace.h"

#include "tests/support/catch.h"

namespace trifecta::daemon {
namespace {

using std::chrono::microseconds;
using Time = WritePace::Clock::time_point;

constexpr Time kStart{std::chrono::hours(1)};
constexpr size_t kFew = WritePace::kLargeGroup - 1;

}  // namespace

TEST_CASE("Writes begin at once where none, or few, are under way") {
  WritePace pace;
  CHECK(pace.BeginAt(1) <= kStart);
  pace.Began(kFew, kStart);
  CHECK(pace.BeginAt(1) <= kStart);
  pace.Stored(kFew, 0);
  pace.Ended(kFew, kStart + microseconds(500));
  CHECK(pace.BeginAt(1) <= kStart);
}

TEST_CASE("Beside a large group others begin only when it takes long") {
  WritePace pace;
  pace.Began(64, kStart);
  CHECK(pace.BeginAt(1) == kStart + WritePace::kPatience);
  CHECK(pace.BeginAt(1'000) == kStart + WritePace::kPatience);
  // That they are stored does not end it: their clients have no answer yet.
  pace.Stored(64, 0);
  CHECK(pace.BeginAt(1) == kStart + WritePace::kPatience);
}

TEST_CASE("After a large group its clients have a moment to come back") {
  WritePace pace;
  pace.Began(40, kStart);
  pace.Stored(40, 24);
  const Time end = kStart + std::chrono::seconds(5);  // it has waited for an owner
  pace.Ended(40, end);
  CHECK(pace.expected() == 64);
  CHECK(pace.BeginAt(24) == end + WritePace::kReturnTimeMax);
  CHECK(pace.BeginAt(63) == end + WritePace::kReturnTimeMax);
  CHECK(pace.BeginAt(64) <= kStart);
  // Only once: the next group begins when they do.
  pace.Began(24, end + WritePace::kReturnTimeMax);
  CHECK(pace.expected() == 0);
}

TEST_CASE("Clients have twice the time of their group to come back, and a millisecond at least") {
  const auto [took, given] = GENERATE(table<int, int>({{100, 1'000}, {1'200, 2'400}}));
  WritePace pace;
  pace.Began(64, kStart);
  pace.Stored(64, 0);
  pace.Ended(64, kStart + microseconds(took));
  CHECK(pace.BeginAt(2) == kStart + microseconds(took + given));
}

}  // namespace trifecta::daemon
