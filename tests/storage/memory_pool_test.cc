#include "storage/base/memory_pool.h"

#include <future>

#include "tests/support/catch.h"

namespace trifecta {
namespace {

constexpr size_t kMebibyte = size_t{1} << 20;

struct OverdrawnPool {
  OverdrawnPool() { REQUIRE(first.Grow(100 * kMebibyte)); }

  MemoryPool pool{8 * kMebibyte};
  MemoryClaim first{&pool}, second{&pool}, third{&pool};
};

TEST_CASE_METHOD(OverdrawnPool, "one claim at a time may be larger than the memory pool") {
  CHECK(first.Grow(kMebibyte));
  CHECK_FALSE(second.Grow(100 * kMebibyte));
  CHECK(pool.stats().bytes == 101 * kMebibyte);
  first.Shrink(101 * kMebibyte);
  CHECK_FALSE(third.Grow(100 * kMebibyte));  // the first may be between two of its searches
  first.Settle(0);
  third.Settle(0);
  CHECK(third.Grow(100 * kMebibyte));
}

TEST_CASE_METHOD(OverdrawnPool,
                 "large claims leave room for smaller ones, and small ones are free") {
  CHECK(second.Grow(4 * kMebibyte));
  CHECK_FALSE(MemoryClaim(&pool).Grow(3 * kMebibyte));
  CHECK(third.Grow(2 * kMebibyte));
  MemoryPool empty(0);
  MemoryClaim large(&empty), small(&empty);
  CHECK(large.Grow(kMebibyte));
  CHECK(small.Grow(MemoryClaim::kFreeBytes));
  CHECK(empty.stats().bytes == kMebibyte);
  CHECK_FALSE(small.Grow(1));
}

TEST_CASE_METHOD(OverdrawnPool,
                 "a refused claim stays refused until it is settled, and counts once") {
  CHECK_FALSE(second.Grow(5 * kMebibyte));
  CHECK_FALSE(second.Grow(1));
  CHECK(second.is_refused());
  CHECK(pool.stats().refusals == 1);
  second.Settle(0);
  CHECK(second.Grow(kMebibyte));
}

TEST_CASE_METHOD(OverdrawnPool, "a settled claim overdraws only while its rest does not fit") {
  first.Settle(50 * kMebibyte);
  CHECK_FALSE(second.Grow(100 * kMebibyte));
  first.Settle(kMebibyte);
  CHECK(pool.stats().bytes == kMebibyte);
  CHECK(third.Grow(100 * kMebibyte));
}

TEST_CASE_METHOD(OverdrawnPool, "a claim that may wait gets the memory of another", "[threads]") {
  auto waiter = std::async(std::launch::async, [this] {
    return second.Grow(100 * kMebibyte, std::chrono::steady_clock::now() + std::chrono::minutes(1));
  });
  first.Settle(0);
  CHECK(waiter.get());
}

}  // namespace
}  // namespace trifecta
