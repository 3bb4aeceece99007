#include "storage/due_scan.h"

#include <set>

#include "storage/base/expiry.h"
#include "tests/storage/layers/layered_store.h"

namespace trifecta::storage {
namespace {

std::multiset<std::string> AllDue(const Store& store, uint64_t through, DueScan* scan) {
  std::multiset<std::string> due;
  Page keys;
  do {
    REQUIRE(store.FindDue(through, 37, scan, &keys).ok());
    for (size_t i = 0; i < keys.size(); ++i) {
      due.emplace(keys.word(i));
      if (!IsDue(keys.word(i), keys.state(i), through * 1000)) continue;
      REQUIRE(IsDue(keys.word(i), *store.Get(keys.word(i)), through * 1000));
    }
  } while (scan->left() > 0);
  return due;
}

TEST_CASE("a scan finds every due entry in memtables, deltas and compressed files, and only once") {
  LayeredStore layered(GENERATE(8'000, 1 << 20));
  DueScan scan;
  for (uint64_t now = 100; now < 110; ++now) {
    test::EntryMap changes = layered.Changes(now == 100 ? 4'000 : 300);
    for (auto& [key, state] : changes) {
      if (!state.tombstone && layered.random.Below(2) == 0)
        state.value = WithExpiry(state.value.bytes(), 99 + layered.random.Below(20));
    }
    now % 3 == 1 ? layered.Flush(changes) : layered.Write(changes);
    if (now == 105) layered.Restart();
    const auto found = AllDue(*layered.store, now, &scan);
    test::EntryMap deletes;
    for (const auto& [key, state] : layered.model) {
      if (!IsDue(key, state, now * 1000)) continue;
      REQUIRE(found.contains(key));
      deletes[key] = {{++layered.time, 1}, true};
    }
    REQUIRE_FALSE(deletes.empty());
    CHECK(layered.store->EarliestExpiry() <= now);
    layered.Write(deletes);
    CHECK(AllDue(*layered.store, now, &scan).empty());
  }
  CHECK(layered.Check() == 0);
}

TEST_CASE("a scan skips block lists, counts what is left, and restarts if time goes back") {
  LayeredStore layered(8'000);
  CHECK(layered.store->EarliestExpiry() == UINT64_MAX);
  const auto until = [](uint64_t time) {
    return WordState::Added({1, 1}, 1, WithExpiry({}, time));
  };
  layered.Write(
      {{"a", until(5)}, {"b", until(6)}, {"c", until(7)}, {LeadOfBlocks("") + "d", until(1)}});
  if (GENERATE(false, true)) REQUIRE(layered.store->Checkpoint().ok());
  CHECK(layered.store->EarliestExpiry() == 5);
  DueScan scan;
  CHECK(AllDue(*layered.store, 4, &scan).empty());
  Page keys;
  REQUIRE(layered.store->FindDue(7, 1, &scan, &keys).ok());
  CHECK(scan.left() == 2);
  CHECK(AllDue(*layered.store, 6, &scan) == std::multiset<std::string>{"a", "b"});
}

TEST_CASE("a scan confirms an expiry of a file unless a newer layer has the key") {
  LayeredStore layered(8'000);
  const WordState due = WordState::Added({1, 1}, 1, WithExpiry({}, 5));
  layered.Flush({{"deleted", due}, {"due", due}, {"renewed", due}});
  const test::EntryMap changes = {{"deleted", {{2, 1}, true}},
                                  {"renewed", WordState::Added({2, 1}, 1, WithExpiry({}, 9))}};
  GENERATE(false, true) ? layered.Flush(changes) : layered.Write(changes);
  DueScan scan;
  Page keys;
  REQUIRE(layered.store->FindDue(5, 10, &scan, &keys).ok());
  std::set<std::string> confirmed;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (IsDue(keys.word(i), keys.state(i), 5'000)) confirmed.emplace(keys.word(i));
  }
  CHECK(confirmed == std::set<std::string>{"due"});
}

TEST_CASE("a time needs a zone and a real date, and is rounded up to a second") {
  for (const char* text :
       {"2027-01-31T00:00:00Z", "2027-01-31t00:00:00.000z", "2027-01-30T23:59:59.001Z",
        "2027-01-31T05:30:00+05:30", "2027-01-30 16:00:00-08", "2027-01-31T01:00:00+0100"}) {
    CHECK(ParseUtcTime(text) == 1'801'353'600U);
  }
  for (const char* text : {"", "2027-01-31", "2027-01-31T00:00:00", "2027-02-29T00:00:00Z",
                           "2027-01-31T24:00:00Z", "2027-01-31T00:00:00.Z", "2027-01-31T00:00:00Z ",
                           "1970-01-01T00:00:00Z", "0001-01-01T00:00:00Z"}) {
    CHECK_FALSE(ParseUtcTime(text));
  }
  CHECK(FormatUtcTime(1'801'353'600) == "2027-01-31T00:00:00Z");
  CHECK(FormatUtcTime(kUtcSecondsMax) == "9999-12-31T23:59:59Z");
}

}  // namespace
}  // namespace trifecta::storage
