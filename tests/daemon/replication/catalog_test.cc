#include "daemon/catalog/catalog.h"

#include <algorithm>
#include <array>

#include "daemon/catalog/catalog_leases.h"
#include "daemon/catalog/dead_generations.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/write_fixture.h"

namespace trifecta::replication {
namespace {

const CatalogRecord kFirstRecord{0, true, {}};

// Cuts `node` off from the others, in both directions.
void Isolate(MiniCluster* cluster, NodeNumber node) {
  cluster->fate_of = [node](const MiniCluster::Flight& flight) {
    return (flight.from == node) == (flight.call.to == node) ? Fate::kDeliver : Fate::kFail;
  };
}

// One survey of node 1.
Result<std::vector<WordRange>> Survey(MiniCluster* cluster) {
  const auto stored = StoredCollections(*cluster->node(1).store, "", 100);
  REQUIRE(stored.ok());
  return FindDeadRanges(*stored, cluster->now() + 1'000, cluster->node(1).stamper.get(),
                        RunOn(cluster));
}

TEST_CASE(
    "An origin and an option have their documented bytes, and a later origin voids the option") {
  NamedRecord shop{"shop", {3, true, {CollectionType::kItems, 60}, 2, {{{2, 4, 1}}}}};
  std::vector<std::string> keys;
  const std::vector<Entry> entries = EncodeRecords({&shop, 1}, &keys);
  REQUIRE(entries.size() == 2);
  CHECK(entries[0].value.bytes() == "---------21i0000003c+---------1");
  CHECK(entries[1].word == "\002!shop/r");
  CHECK(entries[1].value.bytes() == "---------1---------301");
  CHECK(*DecodeRecord(std::vector{Lookup(entries[0]), Lookup(entries[1])}) == shop.record);
  CHECK(shop.record.Get(kOptionSettings[0]) == "relevance");
  shop.record.origin = 3;
  CHECK(shop.record.Get(kOptionSettings[0]) == "weight");
}

TEST_CASE("Every option is stored under its letter, and one that is out of range is corrupt") {
  for (const net::Setting& setting : kOptionSettings) {
    INFO(setting.name);
    NamedRecord shop{"shop", {3, true, {CollectionType::kItems}}};
    shop.record.Set(setting, setting.example, 1, 1);
    const auto place = static_cast<size_t>(OptionOf(setting));
    const auto reread = [&] {
      std::vector<std::string> keys;
      const std::vector<Entry> entries = EncodeRecords({&shop, 1}, &keys);
      CHECK(entries.at(1).word == std::string("\002!shop/") + setting.letter);
      std::vector<Lookup> states(keys.size());
      states[0] = Lookup(entries[0]);
      states[1 + place] = Lookup(entries[1]);
      return DecodeRecord(states);
    };
    CHECK(reread()->Get(setting) == setting.example);
    shop.record.options[place].value = UINT8_MAX;
    CHECK(reread().status().code() == StatusCode::kDataDamaged);
    shop.record.options[place] = {0, 1, 0, Value(std::string(kSettingBytesMax + 1, 'x'))};
    CHECK(reread().status().code() == StatusCode::kDataDamaged);
  }
}

TEST_CASE("A seal has its documented bytes, and is remembered after the drop that ends it") {
  NamedRecord shop{"shop", {3, true, {CollectionType::kItems}, 2}};
  shop.record.Set(Option::kSeal, 1, 0, 0);
  std::vector<std::string> keys;
  const std::vector<Entry> entries = EncodeRecords({&shop, 1}, &keys);
  CHECK(entries.at(1).word == "\002!shop/z");
  CHECK(entries[1].value.bytes() == "---------1------0---01");
  CHECK(shop.record.is_sealed());
  shop.record.origin = 4;
  CHECK_FALSE(shop.record.is_sealed());
  CHECK(shop.record.WasSealed(2));
  CHECK_FALSE(shop.record.WasSealed(4));
}

TEST_CASE("Catalog records are decoded as encoded, and their entries merge to the greater record") {
  std::vector<CatalogRecord> records;
  for (const Generation generation :
       {Generation{0}, Generation{9}, Generation{64}, kGenerationMax}) {
    for (const bool exists : {false, true}) {
      for (const uint32_t half_life : {0U, 9U, 16U, UINT32_MAX}) {
        records.push_back({generation, exists, {CollectionType::kItems, half_life}});
      }
      records.push_back({generation, exists, {}});
    }
  }
  for (const CatalogRecord& a : records) {
    for (const CatalogRecord& b : records) {
      const auto merged = DecodeRecord(Lookup(Merged(EncodeRecord(a), EncodeRecord(b))));
      REQUIRE(merged.ok());
      REQUIRE(*merged == std::max(a, b));
    }
  }
  CHECK(*DecodeRecord(Lookup()) == CatalogRecord());
}

TEST_CASE("The bytes of a catalog record and of a generation token are fixed") {
  const WordState state = EncodeRecord({0, true, {CollectionType::kItems, 604'800}});
  CHECK(state.value.bytes() == "----------1i00093a80");
  CHECK(state.version == Version{1, 0});
  CHECK(EncodeRecord({1, false, {}}).value.bytes() == "---------00w");
  CHECK(CatalogKey("shop") == "\x02shop");
  CHECK(GenerationToken("shop", 0x1234) == "0000000000012349073df");
}

TEST_CASE("An entry that is not the one encoding of a catalog record is corrupt") {
  const std::string zero = EncodeGeneration(0);
  for (const std::string& bytes : {std::string(), zero, zero + "2w", zero + "1x", zero + "1i1",
                                   zero + "1i00000000", zero + "1i0000000A", zero + "1w "}) {
    CAPTURE(bytes);
    const Lookup state(WordState::Added({1, 0}, kNoWeight, Value(bytes)));
    CHECK(DecodeRecord(state).status().code() == StatusCode::kDataDamaged);
  }
  Lookup later(EncodeRecord(kFirstRecord));
  later.version.time = 2;
  CHECK_FALSE(DecodeRecord(later).ok());
  CHECK_FALSE(DecodeRecord(Lookup(WordState({1, 0}, true))).ok());
}

TEST_CASE("The next generation is greater and has a valid token, whatever the clock says") {
  Generation current = 0;
  for (const uint64_t clock :
       {uint64_t{0}, uint64_t{1} << 40, uint64_t{5}, UINT64_MAX, uint64_t{5}}) {
    for (const uint64_t random : {UINT64_MAX, uint64_t{0}}) {
      const Generation next = NextGeneration(current, clock, random);
      REQUIRE(next > current);
      const auto parsed = ParseGenerationToken("shop", GenerationToken("shop", next));
      REQUIRE(parsed.ok());
      CHECK(*parsed == next);
      current = next;
    }
  }
}

TEST_CASE("A generation token that is mistyped, cut or of another collection is invalid") {
  const std::string token = GenerationToken("shop", NextGeneration(0, uint64_t{1} << 40, 7));
  const auto is_invalid = [](std::string_view name, const std::string& text) {
    return ParseGenerationToken(name, text).status().code() == StatusCode::kInvalidGeneration;
  };
  CHECK(is_invalid("shop2", token));
  CHECK(is_invalid("shop", token + "0"));
  CHECK(is_invalid("shop", GenerationToken("shop", kGenerationMax)));
  for (size_t i = 0; i < token.size(); ++i) {
    std::string mistyped = token;
    mistyped[i] = token[i] == '1' ? '2' : '1';
    CHECK(is_invalid("shop", mistyped));
    CHECK(is_invalid("shop", token.substr(0, i)));
  }
}

TEST_CASE("Nodes that create a collection at once share its generation, and words win over items") {
  MiniCluster cluster;
  CatalogRecord words = RecordOn(&cluster, 1, "shop"), items = RecordOn(&cluster, 2, "shop");
  words.exists = items.exists = true;
  items.settings.type = CollectionType::kItems;
  REQUIRE(WriteRecordOn(&cluster, 1, "shop", words).ok());
  REQUIRE(WriteRecordOn(&cluster, 2, "shop", items).ok());
  CHECK(RecordOn(&cluster, 3, "shop") == kFirstRecord);
  CHECK(RecordOn(&cluster, 3, "sho") == CatalogRecord());
}

TEST_CASE("Two publishes and a drop that race across a partition end in the greatest record") {
  std::array<CatalogRecord, 3> records = {{{7, true, {}}, {8, false, {}}, {9, true, {}}}};
  do {
    MiniCluster cluster;
    Isolate(&cluster, 3);
    CHECK(WriteRecordOn(&cluster, 1, "shop", records[0]).ok());
    CHECK(WriteRecordOn(&cluster, 3, "shop", records[1]).code() == StatusCode::kUnavailable);
    CHECK(WriteRecordOn(&cluster, 2, "shop", records[2]).ok());
    const std::string_view name = "shop";
    CHECK_FALSE(ReadRecords({&name, 1}, cluster.now() + 1'000, RunOn(&cluster, 3)).ok());
    CHECK(RecordOn(&cluster, 1, "shop") == std::max(records[0], records[2]));
    cluster.fate_of = {};
    CHECK(WriteRecordOn(&cluster, 3, "shop", records[1]).ok());
    for (const NodeNumber node : Nodes{1, 2, 3})
      CHECK(RecordOn(&cluster, node, "shop").generation == 9);
  } while (std::ranges::next_permutation(records).found);
}

TEST_CASE("A drop that reached one replica may take effect later, and then stays in effect") {
  MiniCluster cluster;
  const CatalogRecord dropped{8, false, {}};
  Hold(&cluster, {1, 2}, CatalogKey("shop"), EncodeRecord(kFirstRecord));
  Hold(&cluster, {3}, CatalogKey("shop"), EncodeRecord(dropped));
  Isolate(&cluster, 3);
  CHECK(RecordOn(&cluster, 1, "shop") == kFirstRecord);
  Isolate(&cluster, 1);
  CHECK(RecordOn(&cluster, 2, "shop") == dropped);
  Isolate(&cluster, 3);
  CHECK(RecordOn(&cluster, 1, "shop") == dropped);
}

TEST_CASE("A record is on a quorum before it is used, though a replica that was read is full") {
  MiniCluster cluster;
  Hold(&cluster, {1}, CatalogKey("shop"), EncodeRecord(kFirstRecord));
  const NodeNumber full = 2;
  cluster.node(3).round_trip = 50;  // so node 1 reads itself and node 2
  StoreOf(&cluster, full)->TakeDeletionsOnly();
  REQUIRE(RecordOn(&cluster, 1, "shop") == kFirstRecord);
  CHECK(cluster.Held(3, CatalogKey("shop")) == Lookup(EncodeRecord(kFirstRecord)));
  // The other two cannot tell that a quorum has it, and fail rather than return an older record.
  Isolate(&cluster, 1);
  const std::string_view name = "shop";
  CHECK(ReadRecords({&name, 1}, kDeadline, RunOn(&cluster, 2)).status().code() ==
        StatusCode::kUnavailable);
}

TEST_CASE("Records that differ can be read, but allow no write, while most disks are full") {
  MiniCluster cluster;
  Hold(&cluster, {1}, CatalogKey("shop"), EncodeRecord(kFirstRecord));
  for (const NodeNumber node : Nodes{2, 3}) StoreOf(&cluster, node)->TakeDeletionsOnly();
  const CatalogRecord record = RecordOn(&cluster, 1, "shop");
  CHECK(EncodeRecord(record) == EncodeRecord(kFirstRecord));
  CHECK(CheckOnQuorum(record).nothing_done());
  CHECK(CheckOnQuorum(kFirstRecord).ok());
}

TEST_CASE("A lease runs from the start of its read, and ends before a drop is acknowledged") {
  CatalogLeases leases;
  CHECK_FALSE(leases.Find("shop"));
  leases.Note("shop", kFirstRecord, 100);
  CHECK(leases.Find("shop").value_or(LeasedRecord()).until == 100 + kCatalogLease);
  CHECK_FALSE(leases.Find("sho"));
  STATIC_REQUIRE(kCatalogLease < kCatalogLeaseWait);
}

TEST_CASE("A lease is renewed once, shortly before it expires") {
  CatalogLeases leases;
  CHECK_FALSE(leases.BeginRenewal("shop", 0));
  leases.Note("shop", kFirstRecord, 0);
  CHECK_FALSE(leases.BeginRenewal("shop", kCatalogLease / 2));
  CHECK(leases.BeginRenewal("shop", kCatalogLease - 1));
  CHECK_FALSE(leases.BeginRenewal("shop", kCatalogLease - 1));
  leases.Note("shop", kFirstRecord, kCatalogLease);
  CHECK(leases.BeginRenewal("shop", 2 * kCatalogLease - 1));
}

TEST_CASE("An overtaken read neither replaces nor extends a lease, and a drop ends it") {
  CatalogLeases leases;
  leases.Note("shop", {7, true, {}}, 100);
  leases.Note("shop", kFirstRecord, 200);
  const LeasedRecord leased = leases.Find("shop").value_or(LeasedRecord());
  CHECK(leased.record.generation == 7);
  CHECK(leased.until == 100 + kCatalogLease);
  leases.Note("shop", {8, false, {}}, 300);
  leases.Note("unknown", {}, 300);
  CHECK(leases.size() == 0);
}

TEST_CASE("Leases of names that have long been unused are evicted") {
  CatalogLeases leases;
  for (Millis i = 0; i < 5'000; ++i) leases.Note(StrCat("c", i), kFirstRecord, i * 60'000);
  CHECK(leases.size() <= 1'024);
  CHECK(leases.Find("c4990"));
}

TEST_CASE("A survey lists each stored collection once, with its oldest generation") {
  MiniCluster cluster;
  for (const std::string& key :
       {LeadOfWords("shop", 9) + "a", LeadOfBlocks(LeadOfWords("shop", 7)) + "a",
        LeadOfWords("shop-", 3) + "a", LeadOfWords("sho", 0) + "p", CatalogKey("other"),
        LeadOfBlocks("") + "a", std::string("shop")}) {
    cluster.Put(1, key, {5, 1}, key.ends_with('p'));
  }
  std::vector<std::string> listed;
  for (std::string after;;) {
    const auto stored = StoredCollections(*cluster.node(1).store, after, 2);
    REQUIRE(stored.ok());
    if (stored->empty()) break;
    for (const StoredCollection& one : *stored) listed.push_back(StrCat(one.name, " ", one.oldest));
    after = stored->back().name;
  }
  CHECK(listed == std::vector<std::string>{"sho 0", "shop 7", "shop- 3"});
}

TEST_CASE("Only generations below the record are dead, also when a hint brings them back") {
  MiniCluster cluster;
  const std::string old_key = LeadOfWords("shop", 0) + "a";
  const std::vector<std::string> kept = {LeadOfWords("shop", 7) + "a", LeadOfWords("shop", 9) + "a",
                                         LeadOfWords("shop2", 0) + "a", "shop"};
  for (const std::string& key : kept) cluster.Put(1, key, {5, 1});
  REQUIRE(WriteRecordOn(&cluster, 1, "shop", {7, true, {}}).ok());
  for (int pass = 0; pass < 2; ++pass) {
    cluster.Put(1, old_key, {5, 1});
    Hold(&cluster, {1}, CatalogKey("shop"), EncodeRecord(kFirstRecord));
    const auto dead = Survey(&cluster);
    REQUIRE(dead.ok());
    REQUIRE(cluster.node(1).store->PurgeRanges(*dead).ok());
    CHECK_FALSE(cluster.Held(1, old_key).known);
    for (const std::string& key : kept) CHECK(cluster.Held(1, key).live());
    CHECK(Survey(&cluster)->empty());
  }
}

TEST_CASE("Nothing is dead until the record that says so is on a write quorum") {
  MiniCluster cluster;
  cluster.write_quorum = 3;
  cluster.Put(1, LeadOfWords("shop", 0) + "a", {5, 1});
  Hold(&cluster, {1, 2}, CatalogKey("shop"), EncodeRecord({7, false, {}}));
  Isolate(&cluster, 3);
  CHECK_FALSE(Survey(&cluster).ok());
  cluster.fate_of = {};
  CHECK(*Survey(&cluster) == std::vector{GenerationsBelow("shop", 7)});
  CHECK(cluster.Held(3, CatalogKey("shop")).known);
}

TEST_CASE("Dead ranges are remembered for 10 to 20 minutes") {
  DeadRanges dead;
  const auto left = [&dead] {
    storage::Page page;
    for (const Generation generation : {0, 7})
      page.Add({LeadOfWords("shop", generation) + "a", {5, 1}, false});
    dead.RemoveFrom(&page);
    return page.size();
  };
  CHECK(left() == 2);
  dead.Add(std::vector{GenerationsBelow("shop", 7)}, 0);
  CHECK(left() == 1);
  dead.Add({}, 600'000);
  CHECK(left() == 1);
  dead.Add({}, 1'200'000);
  CHECK(left() == 2);
}

}  // namespace
}  // namespace trifecta::replication
