// The item index of a store through upgrades, crashes, corruption and merges.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "storage/base/crc32c.h"
#include "storage/base/file_names.h"
#include "storage/index/inversion.h"
#include "storage/index/segment_list.h"
#include "storage/tablet/base_format.h"
#include "tests/storage/item_model.h"
#include "tests/support/await.h"
#include "tests/support/fault_table.h"
#include "tests/support/folder_image.h"
#include "tests/support/sanitizers.h"

namespace trifecta::storage {
namespace {

struct IndexedStore {
  IndexedStore() {
    options.tablet_bytes = 10'000;
    options.log_segment_bytes = 256 << 10;
    options.tolerate_damage = true;
  }
  void Open() {
    store.reset();
    store = test::MustOpen(options);
  }
  void Put(const test::EntryMap& entries) {
    if (store == nullptr) Open();
    REQUIRE((test::WriteAll(store.get(), entries).ok() && store->Checkpoint().ok()));
  }
  test::FolderImage Close() {
    REQUIRE(store->Close().ok());
    store.reset();
    test::FolderImage image = test::ReadFolder(dir.path());
    image.erase(std::string(kLockName));
    return image;
  }
  IndexStats stats() const { return store->Stats().index; }

  const test::TempDir dir;
  StoreOptions options = test::SmallStore(PosixFileSystem(), dir.path());
  std::unique_ptr<Store> store;
};

test::EntryMap RenamedItem(const std::string& id, const std::string& text) {
  return {{ItemLead() + id, ItemState(9, 1, {id, text})}};
}

TEST_CASE_METHOD(IndexedStore,
                 "A checkpoint indexes only what changed, and a restart indexes nothing") {
  Put(NumberedItems(3'000));
  CHECK(stats().segments == 1);
  Put(RenamedItem("2999", "lamp"));
  Open();
  CHECK(std::vector{stats().segments, stats().rows, stats().dead_rows, stats().indexed_tablets} ==
        std::vector<uint64_t>{2, 3'001, 1, 0});
  CHECK(FoundIds(*store, "item") == "2998 2997 2996");
  CHECK(FoundIds(*store, "lam") == "2999");
}

TEST_CASE("A checkpoint keeps those rows of a large run that are still current") {
  ItemModel model(1, 1, 8 << 20);
  Store& store = model.store();
  const auto named = [](size_t begin, size_t end, uint64_t time, const char* name) {
    test::EntryMap entries;
    for (size_t i = begin; i < end; ++i)
      entries[StrCat(ItemLead(), i)] = ItemState(time, i, {StrCat(i), name});
    return entries;
  };
  REQUIRE(test::WriteAll(&store, named(0, 6'000, 1, "item")).ok());
  REQUIRE(store.Checkpoint().ok());
  CHECK(FoundIds(store, "item") == "5999 5998 5997");
  REQUIRE(test::WriteAll(&store, named(1'000, 6'000, 2, "lamp")).ok());
  REQUIRE(test::WriteAll(&store, named(5'999, 6'000, 3, "desk")).ok());
  REQUIRE(test::WriteAll(&store, {{ItemLead() + "5998", WordState({3, 1}, true)}}).ok());
  REQUIRE(store.Checkpoint().ok());
  for (const bool restarts : {false, true}) {
    if (restarts) model.Restart();
    CHECK(FoundIds(model.store(), "item") == "999 998 997");
    CHECK(FoundIds(model.store(), "lamp") == "5997 5996 5995");
    CHECK(FoundIds(model.store(), "desk") == "5999");
  }
  CHECK(model.store().Stats().index.indexed_tablets == 0);
  CHECK(model.Faults().empty());
}

TEST_CASE_METHOD(IndexedStore,
                 "Thousands of collections share one segment, which goes when they are dropped") {
  test::EntryMap entries;
  for (size_t i = 0; i < 2'000; ++i)
    entries[StrCat(ItemLead(i), i)] = ItemState(1, i, {StrCat(i), "lamp"});
  Put(entries);
  CHECK(stats().segments == 1);
  CHECK(FoundIds(*store, "lamp") == "0");
  REQUIRE(store->PurgeRanges({RangeOfPrefix(ItemLead())}).ok());
  CHECK(FoundIds(*store, "lamp").empty());
  REQUIRE(store->PurgeRanges({RangeOfPrefix(kCollectionsLead)}).ok());
  CHECK(test::NameIn(Close(), "index-").empty());
}

TEST_CASE_METHOD(IndexedStore, "Base files with items say so, and have no index of their own") {
  Open();
  Put(NumberedItems(10));
  test::FolderImage image = Close();
  const auto header = LoadFixed<BaseHeader>(image[test::NameIn(image, "base-")].data());
  CHECK(header.has_items == 1);
  CHECK(header.item_index.bytes == 0);
}

TEST_CASE_METHOD(IndexedStore,
                 "Startup indexes just the tablets that another release has changed") {
  Put(NumberedItems(3'000));
  REQUIRE(store->Stats().tablets > 1);
  const test::FolderImage before = Close();
  Put(RenamedItem("2999", "lamp"));
  test::FolderImage image = Close();
  for (const auto& [name, bytes] : before) {
    if (name.starts_with("index")) image[name] = bytes;
  }
  test::WriteFolder(dir.path(), image);
  CHECK(IndexedStoreFaults(dir.path()).empty());
  Open();
  CHECK(stats().indexed_tablets == 1);
  CHECK(FoundIds(*store, "item") == "2998 2997 2996");
  CHECK(FoundIds(*store, "lam") == "2999");
}

TEST_CASE_METHOD(
    IndexedStore,
    "An index that is missing, cut short or of another version is rebuilt at startup") {
  Put(NumberedItems(300));
  test::FolderImage image = Close();
  const std::string segment = test::NameIn(image, "index-");
  std::string& list = image["index"];
  SECTION("no list") { image.erase("index"); }
  SECTION("no segment") { image.erase(segment); }
  SECTION("a short list") { list.pop_back(); }
  SECTION("a short segment") { image[segment].pop_back(); }
  SECTION("another version") {
    StoreFixed(&list[8], kIndexVersion + 1);
    list.resize(list.size() - sizeof(uint32_t));
    PutFixed(&list, Crc32c(list));
  }
  test::WriteFolder(dir.path(), image);
  Open();
  CHECK(stats().indexed_tablets == 1);
  CHECK(FoundIds(*store, "item") == "299 298 297");
  Close();
  CHECK(IndexedStoreFaults(dir.path()).empty());
}

TEST_CASE_METHOD(
    IndexedStore,
    "A corrupt segment is reported by the check, never served, and rebuilt without loss",
    "[faults]") {
  Put(NumberedItems(1'000));
  const std::string expected = FoundIds(*store, "item", 1'000);
  const test::FolderImage whole = Close();
  const std::string name = test::NameIn(whole, "index-");
  size_t refusals = 0;
  for (size_t at = 0; at < whole.at(name).size(); at += test::AllFaults() ? 7 : 3'001) {
    test::FolderImage image = whole;
    image[name][at] ^= 1;
    test::WriteFolder(dir.path(), image);
    CHECK_THAT(IndexedStoreFaults(dir.path()), Catch::Contains(name));
    Open();
    const std::string first = FoundIds(*store, "item", 1'000);
    if (first != expected) {
      CHECK(first == StatusCodeName(StatusCode::kUnavailable));
      ++refusals;
    }
    CHECK(FoundIds(*store, "item", 1'000) == expected);
    CHECK_FALSE(store->Stats().damaged);
    store.reset();
    test::CountFault(test::FaultKind::kCheckFinds);
  }
  CHECK(refusals > 0);
}

TEST_CASE_METHOD(IndexedStore, "A damaged column of numbers is detected, and rebuilt") {
  test::EntryMap entries;
  for (size_t i = 0; i < 2'000; ++i) {
    Item item{StrCat(i), "lamp"};
    item.Set(kNumbersMember, {StrCat("n=", i, ".25")});
    entries[ItemLead() + item.id] = ItemState(1, 0, item);
  }
  Put(entries);
  test::FolderImage image = Close();
  const std::string name = test::NameIn(image, "index-");
  std::string value;
  PutFixed(&value, 1000.25);
  const size_t at = image[name].find(value);
  REQUIRE(at != std::string::npos);
  image[name][at + 6] ^= 1;
  test::WriteFolder(dir.path(), image);
  CHECK_THAT(IndexedStoreFaults(dir.path()), Catch::Contains(name));
  Open();
  const SearchPlan plan{
      .prefix = ItemLead(),
      .query = TermQuery{*ItemQuery::Parse("", {Clause::AnyRange({{"n", 1000, 1001}})})},
      .values = true};
  Page page;
  CHECK(store->Search(plan, &page).code() == StatusCode::kUnavailable);
  REQUIRE(store->Search(plan, &page).ok());
  REQUIRE(page.size() == 1);
  CHECK(TextOf(page.word(0)) == "1000");
}

TEST_CASE_METHOD(IndexedStore,
                 "The check finds a missing row, a surplus one, and one with the wrong terms") {
  Put(NumberedItems(3));
  Close();
  IndexDirectory directory{PosixFileSystem(), dir.path(), 100};
  SegmentList list = *ReadSegmentList(&directory);
  const auto [kills, adds] =
      GENERATE(table<bool, bool>({{true, false}, {false, true}, {true, true}}));
  if (kills) list.set.segments[0].Kill(0);
  const std::string key = ItemLead() + "2";
  const Value body = EncodeItem({"2", "lamp 2"});
  const IndexedItem item{key, body.bytes(), 2};
  if (adds) list.set.segments.emplace_back(*BuildSegment({&item, 1}, &directory));
  REQUIRE(WriteSegmentList(&directory, list).ok());
  CHECK_THAT(IndexedStoreFaults(dir.path()),
             Catch::Contains(adds ? "does not match the items" : "lacks the item"));
}

TEST_CASE_METHOD(
    IndexedStore,
    "Once a corrupt base file is discarded, the index has exactly the salvaged items") {
  Put(NumberedItems(3'000));
  test::FolderImage image = Close();
  std::string& bytes = image[test::NameIn(image, "base-")];
  const SectionExtent values = LoadFixed<BaseHeader>(bytes.data()).entry_values;
  bytes[values.offset + values.bytes / 2] ^= 1;
  const bool is_indexed = GENERATE(true, false);
  if (!is_indexed) image.erase("index");
  test::WriteFolder(dir.path(), image);
  Open();
  CHECK(FoundIds(*store, "item", 3'000) ==
        StatusCodeName(is_indexed ? StatusCode::kDataDamaged : StatusCode::kUnavailable));
  if (GENERATE(false, true)) {
    REQUIRE(test::WriteAll(store.get(), RenamedItem("0", "item again")).ok());
    REQUIRE_FALSE(store->Checkpoint().ok());
  }
  REQUIRE((store->Discard({}).ok() && store->Checkpoint().ok()));
  const uint64_t salvaged = store->Stats().words;
  CHECK(salvaged < 3'000);
  CHECK(stats().rows - stats().dead_rows == salvaged);
  CHECK(std::ranges::count(FoundIds(*store, "item", 3'000), ' ') + uint64_t{1} == salvaged);
}

// Runs checkpoints, merges and a purge once per call that `inject` makes fail.
void SurviveIndexFaults(const std::function<void(test::FaultFileSystem*, uint64_t call)>& inject,
                        test::FaultFileSystem::Operation kind, test::FaultKind row) {
  const uint64_t step = test::AllFaults() ? 1 : 2 * test::kCallStep + 1;
  for (uint64_t call = 1;; call += step) {
    INFO("call " << call);
    test::FaultFileSystem files;
    const auto calls = [&] {
      return kind == test::FaultFileSystem::kOperations ? files.operations()
                                                        : files.operations(kind);
    };
    ItemModel model(2, 90, 400, &files);
    model.Write(100);
    REQUIRE(model.store().Checkpoint().ok());
    model.Write(40);
    const uint64_t before = calls();
    inject(&files, call);
    // The model's queries cannot tell whether tombstones are there.
    (void)model.store().Purge([](const Entry& entry) { return !entry.tombstone; });
    if (calls() - before < call) return;
    for (int query = 0; query < 5; ++query) model.CheckRandomQuery();
    model.Stop();
    files.ForgetFailures();
    files.Crash(call);
    REQUIRE(model.Faults() == "");
    model.Restart();
    for (int query = 0; query < 5; ++query) model.CheckRandomQuery();
    REQUIRE(model.store().Checkpoint().ok());
    REQUIRE(model.Faults() == "");
    test::CountFault(row);
  }
}

TEST_CASE("Item searches stay exact through a power loss in a checkpoint, merge or purge",
          "[faults]") {
  SurviveIndexFaults([](auto* files, uint64_t call) { files->LosePowerAt(call); },
                     test::FaultFileSystem::kOperations, test::FaultKind::kPowerLossTorn);
}

TEST_CASE("Item searches stay exact through a failed call in a checkpoint, merge or purge",
          "[faults]") {
  using enum test::FaultFileSystem::Operation;
  const auto kind = GENERATE(kCreate, kWrite, kSync, kRename, kRemove, kSyncFolder);
  const int error = kind == kCreate || kind == kWrite ? ENOSPC : EIO;
  SurviveIndexFaults([&](auto* files, uint64_t call) { files->FailAt(kind, call, error, true); },
                     kind, test::FaultOf(kind, error));
}

TEST_CASE_METHOD(IndexedStore, "Segments merge in the background beside checkpoints and searches",
                 "[threads]") {
  options.background = true;
  options.tablet_bytes = 1'000;
  Put(NumberedItems(400));
  const std::string expected = FoundIds(*store, "item", 400);
  for (uint64_t time = 2; time < 12; ++time) {
    test::EntryMap entries;
    for (size_t i = time; i < 400; i += 3)
      entries[StrCat(ItemLead(), i)] = ItemState(time, i, {StrCat(i), StrCat("item ", time)});
    Put(entries);
    REQUIRE(FoundIds(*store, "item", 400) == expected);
  }
  REQUIRE(test::Await([&] { return !stats().merge_pending; }, std::chrono::seconds(60)));
  CHECK(stats().segments <= 3);
  Close();
  CHECK(IndexedStoreFaults(dir.path()).empty());
}

constexpr const char* kIndex9Directory = TRIFECTA_SOURCE "/tests/golden/index-9";

// Two segments and collections; dead rows; inline lists, skips, bitmaps, unions, positions and
// numbers.
test::FolderImage WriteIndex9() {
  IndexedStore made;
  test::EntryMap entries = NumberedItems(1'200);
  entries[ItemLead(1) + "x"] =
      ItemState(1, kWeightMax,
                {"x",
                 "Men’s T-Shirt, C++ 東京タワー",
                 {"München: 1.5kg", "jQuery.ajaxSend", "H&M .5 10 000 2×4µF"},
                 {"size=L"}});
  Item located{"y", "Sydney"};
  located.Set(kDetailsMember, {"Harbour AU-2000"});
  located.Set(kLocationMember, {"-33.87,151.21"});
  std::vector<std::string> numbers = {"n0=-1.5", "n0=-0.25", "n9=1", "n9=3"};
  for (size_t i = 0; i < kNumberColumnsMax; ++i) numbers.push_back(StrCat('n', i, '=', i));
  located.Set(kNumbersMember, numbers);
  entries[ItemLead(1) + "y"] = ItemState(1, 0, located);
  Item book{"z", "The Hobbit"};
  SetDetails({{"author", "J.R.R. Tolkien & Théo"},
              {"sku", "HB-007 10 000"},
              {"plot", "A hobbit leaves his comfortable hole to win back a dwarf kingdom's gold"}},
             &book);
  book.Set(kNumbersMember, {"n1=7", "year=1937"});  // one name more than there are columns
  entries[ItemLead(1) + "z"] = ItemState(1, 0, book);
  // A prefix that is common enough for stored unions.
  for (size_t i = 0; i < 1'200; ++i) {
    entries[StrCat(ItemLead(2), i)] =
        ItemState(1, 0, {StrCat(i), StrCat("aa ab ac ad é 00", i % 3)});
  }
  made.Put(entries);
  made.Put(RenamedItem("1199", "lamp"));
  return made.Close();
}

TEST_CASE_METHOD(
    IndexedStore,
    "The files of index version 9 are written byte for byte, and searched as they are") {
  const test::FolderImage golden = test::ReadFolder(kIndex9Directory);
  const test::FolderImage written = WriteIndex9();
  CHECK(written.size() == golden.size());
  // The example's three base files have an earlier format, and the list ends with their checksums.
  const std::string_view list = golden.at("index");
  CHECK(written.at("index").size() == list.size());
  CHECK(written.at("index").starts_with(list.substr(0, list.size() - 3 * 8 - 4)));
  for (const auto& [name, bytes] : written) {
    CAPTURE(name);
    if (name.starts_with("index-")) CHECK((bytes == golden.at(name)));
  }
  test::WriteFolder(dir.path(), golden);
  CHECK(IndexedStoreFaults(dir.path()).empty());
  Open();
  CHECK(FoundIds(*store, "1 ite") == "1198 1197 1196");
  CHECK(stats().indexed_tablets == 0);
}

TEST_CASE_METHOD(IndexedStore, "An index of version 8 is searched as it is") {
  test::WriteFolder(dir.path(), test::ReadFolder(TRIFECTA_SOURCE "/tests/golden/index-8"));
  CHECK(IndexedStoreFaults(dir.path()).empty());
  Open();
  CHECK(FoundIds(*store, "1 ite") == "1198 1197 1196");
  CHECK(stats().indexed_tablets == 0);
}

TEST_CASE_METHOD(IndexedStore, "An index of version 1 to 7 is rebuilt from its base file") {
  const char* const name =
      GENERATE("format-5", "index-2", "index-3", "index-4", "index-5", "index-6", "index-7");
  test::WriteFolder(dir.path(), test::ReadFolder(StrCat(TRIFECTA_SOURCE "/tests/golden/", name)));
  Open();
  CHECK(FoundIds(*store, "1 ite") == "1198 1197 1196");
  CHECK(stats().indexed_tablets ==
        (std::string_view(name) == "index-6" || std::string_view(name) == "index-7" ? 2 : 1));
  Close();
  CHECK(IndexedStoreFaults(dir.path()).empty());
}

TEST_CASE_METHOD(IndexedStore, "A store has indexed the items of its log when it opens",
                 "[threads]") {
  options.memtable_bytes = 16 << 20;
  Open();
  REQUIRE(test::WriteAll(store.get(), NumberedItems(500)).ok());
  const uint64_t with_index = store->Stats().memtable_bytes;
  const test::FolderImage killed = test::ReadFolder(dir.path());
  Close();
  test::WriteFolder(dir.path(), killed);
  options.background = true;
  Open();
  CHECK(store->Stats().memtable_bytes == with_index);
}

}  // namespace
}  // namespace trifecta::storage
