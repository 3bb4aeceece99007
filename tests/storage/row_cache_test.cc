// What the cache of rows keeps, and how it follows the size of the index.
#include "storage/scan/row_cache.h"

#include <memory>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::storage {
namespace {

CachedRowsPtr RowsOfSize(size_t bytes) {
  return std::make_shared<CachedRows>(CachedRows{.memory_bytes = bytes});
}

// Offers it far more than it can hold, while one entry stays in use. Returns the bytes it holds.
size_t Overfill(RowCache* cache) {
  constexpr size_t kKeys = 2'000, kEntryBytes = 1'000;
  for (size_t i = 0; i < kKeys; ++i) {
    cache->Keep(StrCat(i), RowsOfSize(kEntryBytes));
    REQUIRE(cache->Find("0") != nullptr);
  }
  size_t held = 0;
  for (size_t i = 0; i < kKeys; ++i) held += cache->Find(StrCat(i)) == nullptr ? 0 : kEntryBytes;
  return held;
}

TEST_CASE("The cache of rows stays within its bytes, and keeps what is in use") {
  constexpr size_t kBytes = 200'000;
  RowCache cache(kBytes);
  const size_t held = Overfill(&cache);
  CHECK((held > kBytes / 2 && held <= kBytes));
  cache.Keep("large", RowsOfSize(cache.entry_bytes_max()));
  CHECK(cache.Find("large") == nullptr);
}

TEST_CASE("Chunks of scratch memory are used again, up to an eighth of the cache") {
  RowCache cache(8 * 2'500 * sizeof(RowBlock));
  std::vector<RowChunk> chunks;
  for (size_t size : {1'000, 1'001, 1'002}) chunks.push_back(cache.TakeChunk(size));
  cache.KeepMemory({}, std::move(chunks));
  CHECK(cache.TakeChunk(100).size == 100);  // those are too large
  CHECK(cache.TakeChunk(900).size == 1'000);
  CHECK(cache.TakeChunk(900).size == 1'001);
  CHECK(cache.TakeChunk(900).size == 900);
}

TEST_CASE("The scratch space of searches is used again, up to an eighth of the cache") {
  RowScratch first, second, third;
  RowCache cache(8 * (2 * first.bytes() + 1'000));
  const RowBlock *const first_chunk = first.chunk.get(), *const second_chunk = second.chunk.get();
  third.bits.resize(1);
  for (RowScratch* scratch : {&first, &second, &third}) cache.KeepMemory(std::move(*scratch), {});
  CHECK(cache.TakeScratch().chunk.get() == second_chunk);
  CHECK(cache.TakeScratch().chunk.get() == first_chunk);
  CHECK(cache.TakeScratch().bits.empty());
}

TEST_CASE("The cache of rows grows with the index up to its limit, and shrinks with it") {
  RowCache cache(100'000, 800'000);
  const std::pair<uint64_t, size_t> bytes_by_rows[] = {
      {0, 100'000}, {1'250, 320'000}, {1'000'000, 800'000}, {250, 100'000}};
  for (const auto& [rows, bytes] : bytes_by_rows) {
    cache.Fit(rows);
    const size_t held = Overfill(&cache);
    CAPTURE(rows, held);
    CHECK((held > bytes / 2 && held <= bytes));
  }
}

TEST_CASE("The rows of large parts get less room in the cache of rows") {
  RowCache cache(100'000, 800'000);
  cache.Fit(2'000, 1'000);
  const size_t held = Overfill(&cache);
  CHECK((held > 176'000 && held <= 352'000));
}

}  // namespace
}  // namespace trifecta::storage
