// What protocols 2 to 4 add to the messages between coordinators and replicas.
#include "daemon/replication/digest_table.h"
#include "daemon/replication/messages.h"
#include "daemon/replication/round_messages.h"
#include "daemon/replication/veil_mask.h"
#include "daemon/update/update_messages.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

constexpr Version kGoldenVersion{0x018bcfe568000000, 1};
constexpr PartitionFence kGoldenFence{253, 300};

std::string HexOfMessage(std::string_view bytes) {
  std::string hex;
  for (const char byte : bytes) hex += ToHex(static_cast<uint8_t>(byte), 2);
  return hex;
}

// A reply with its head, which is encoded and decoded like a request.
template <typename Reply>
struct Headed {
  Reply reply;
  ReplyHead head{Refusal::kNone, 300, ""};

  friend std::string Encode(const Headed& from) { return Encode(from.head, from.reply); }
  friend Status Decode(std::string_view bytes, Headed* to) {
    return Decode(bytes, &to->head, &to->reply);
  }
};

// The request has these bytes, is decoded as it was, and is refused if cut off or extended.
template <typename Request>
void CheckGolden(const Request& request, std::string hex, size_t optional_bytes = 0) {
  std::erase(hex, ' ');
  const std::string bytes = Encode(request);
  CHECK(HexOfMessage(bytes) == hex);
  Request decoded;
  REQUIRE(Decode(bytes, &decoded).ok());
  CHECK(Encode(decoded) == bytes);
  for (size_t size = 0; size + optional_bytes < bytes.size(); ++size) {
    CHECK_FALSE(Decode(std::string_view(bytes).substr(0, size), &decoded).ok());
  }
  CHECK_FALSE(Decode(bytes + '\0', &decoded).ok());
}

template <typename Request>
bool IsMalformed(const Request& request) {
  Request decoded;
  return Decode(Encode(request), &decoded).code() == StatusCode::kDataDamaged;
}

TEST_CASE("The bytes of values, blocks and the new flags are fixed") {
  const WordState valued = WordState::Added(kGoldenVersion, 7, Value("[1]"));
  CheckGolden(
      WriteRequest{{kGoldenFence}, 0, {{"a", valued}, {"b", WordState::Blocked(kGoldenVersion)}}},
      "01 01 01 fd01 ac02 00 00 02 8e8001 00000068e5cf8b01 0100 0e 03 5b315d 61 898002 62");
  CheckGolden(ScanRequest{{kGoldenFence}, {.prefix = "\x02s", .values = true}},
              "01 03 01 fd01 ac02 020273 00 0a 04");
  CheckGolden(DigestRequest{{kGoldenFence}, "", true}, "01 04 01 fd01 ac02 00 01", 1);
  CHECK(HexOfMessage(Encode(ReplyHead{Refusal::kNone, 300, ""}, StatesReply{{Lookup(valued)}})) ==
        "0100ac02010186800100000068e5cf8b0101000e035b315d");
}

TEST_CASE("The bytes of searches by replica set and of rounds are fixed") {
  const storage::Cursor bound{"b", 7, 1, 4};
  const std::vector<PartitionFence> fences = {kGoldenFence};
  storage::Page page;
  page.Add({"a", WordState::Weighing(9)});
  const SearchRequest search{fences, {"a", storage::PrefixQuery()}, true, bound};
  const std::string search_hex = "01 0e 01 01 fd01 ac02 02 0162 01 07 04 0161 00 0a 02 00 00 00";
  CheckGolden(search, search_hex);
  CHECK(Encode(FreshSearchRequest{300, Encode(search)}) == "\x01\x13\xac\x02" + Encode(search));
  CheckGolden(Headed<SearchReply>{{page, {{0, 9, 3}}, bound}},
              "01 00 ac02 00 0162 01 07 04 01 00 09 03 01 0c 12 00 61");
  CheckGolden(
      RoundRequest{300, 5, true, {{0, 1, {2}}, {4, 9, {3}, 77}}},
      "01 12 ac02 0500000000000000 01 02 00 01 01 0200000000000000 04 09 4d 0300000000000000");
  CheckGolden(Headed<RoundReply>{{78, {{2, PartitionChanges::kPage, {0, 0, 6}, page}}}},
              "01 00 ac02 4e 01 02 01 00 00 0600000000000000 01 0c 12 00 61");
  CHECK(IsMalformed(SearchRequest{{}, {"a", storage::PrefixQuery()}}));
  CHECK(IsMalformed(SearchRequest{fences, {"a", storage::ByteRange()}}));
  CHECK(IsMalformed(FreshSearchRequest{0, Encode(ScanRequest{fences})}));
  CHECK(IsMalformed(RoundRequest{.runs = {{0, 1, std::vector<uint64_t>(kRunSumsMax + 1)}}}));
  CHECK(IsMalformed(RoundRequest{.runs = {{0, 2, {1}}, {1, 1}}}));
  CHECK(IsMalformed(RoundRequest{.runs = {{net::kPartitionsMax, 1}}}));
  CHECK(IsMalformed(Headed<RoundReply>{{1, {{2}, {2}}}}));
}

TEST_CASE("Updates of one kind keep the bytes of protocol 3, and mixed ones name each kind") {
  using enum MutationKind;
  const Mutation click{.kind = kIncrement, .key = "a", .amount = 4}, put{kPut, "b", 7, Value("1")};
  const Mutation patch{.kind = kPatch, .key = "c", .patch = ParseItemPatch("{}", "c")->patch};
  CheckGolden(UpdateRequest{{click, click}, false, false, 1, 2, 3},
              "01 11 05 00 01 02 03 02 0161 05 00 0161 05 00");
  CheckGolden(UpdateRequest{{click}, false, false, 1, 2, 3, 300, 7},
              "01 11 05 00 01 02 03 01 0161 05 00 ac02 07", 3);
  CheckGolden(UpdateRequest{{patch}, true, true, 1, 2, 3},
              "01 11 08 01 01 02 03 01 0163 00 027b7d");
  CheckGolden(UpdateRequest{{put, {kDelete, "a"}}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 02 01 0162 08 0131 09 0161 00 00");
  CheckGolden(UpdateRequest{{patch, click}, false, true, 1, 2, 3},
              "01 11 41 00 01 02 03 02 08 0163 00 027b7d 05 0161 05 00");
  CHECK(IsMalformed(UpdateRequest{{{kPatch, "a", 1, Value("[")}}}));
  CHECK(IsMalformed(UpdateRequest{{put, {MutationKind{12}, "a"}}}));
}

TEST_CASE("From protocol 5 on, a forwarded update has a bounded lifetime") {
  const Mutation click{.kind = MutationKind::kIncrement, .key = "a", .amount = 4};
  CheckGolden(UpdateRequest{{click}, false, false, 1, 2, 3, 300, 7, 400},
              "01 11 05 00 01 02 03 01 0161 05 00 ac02 07 9003", 5);
  CHECK(IsMalformed(UpdateRequest{{click}, false, false, 1, 2, 3, 300, 7, 20'001}));
}

TEST_CASE("The settings of a merge say whether search gives aliases") {
  const Value bytes =
      MergeSettings{0, {.fields = "{}", .revision = 5, .search_gives_aliases = true}}.Encode();
  CHECK(bytes.bytes().substr(4) == "nar\x05{}");
  CHECK(MergeSettings::Decode(bytes).mapping.search_gives_aliases);
  CHECK_FALSE(
      MergeSettings::Decode(MergeSettings{0, {"{}"}}.Encode()).mapping.search_gives_aliases);
}

TEST_CASE("The settings of a merge say whether an exact tag takes an object") {
  const Value bytes = MergeSettings{0, {.fields = "{}", .gives_leaves = false}}.Encode();
  CHECK(bytes.bytes().substr(4) == "nl{}");
  CHECK_FALSE(MergeSettings::Decode(bytes).mapping.gives_leaves);
  CHECK(MergeSettings::Decode(MergeSettings{0, {"{}"}}.Encode()).mapping.gives_leaves);
}

TEST_CASE("A merge has the form of protocol 6, with its half-life and fields") {
  Mutation merge{MutationKind::kMerge,
                 "c",
                 7,
                 MergeSettings{60, {.fields = R"({"text":"a"})"}}.Encode(),
                 1,
                 ParseItemPatch("{}", "c")->patch};
  const std::string operands = "0163 08 11 3c000000 6e 7b2274657874223a2261227d 027b7d";
  CheckGolden(UpdateRequest{{merge}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 01 0a " + operands);
  merge.kind = MutationKind::kMergeExisting;
  CheckGolden(UpdateRequest{{merge}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 01 0b " + operands);
  merge.value = MergeSettings{60, {"{}"}}.Encode();
  CHECK(IsMalformed(UpdateRequest{{merge}}));
}

TEST_CASE("From protocol 5 on, a merge marks whole strings, and a patch may bring the fields") {
  Mutation update{.kind = MutationKind::kMerge,
                  .key = "c",
                  .value = MergeSettings{60, {R"({"text":"a"})", false}}.Encode(),
                  .patch = ParseItemPatch("{}", "c")->patch};
  const std::string operands = "12 3c000000 77 6e 7b2274657874223a2261227d 027b7d";
  CheckGolden(UpdateRequest{{update}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 01 0a 0163 00 " + operands);
  update.kind = MutationKind::kPatch;
  CheckGolden(UpdateRequest{{update}, false, false, 1, 2, 3},
              "01 11 08 00 01 02 03 01 0163 00 00 " + operands);
  update.value = MergeSettings{60, {"{}"}}.Encode();
  CHECK(IsMalformed(UpdateRequest{{update}}));
}

TEST_CASE("A derive has the fields with their revision, and is malformed without valid ones") {
  Mutation derive{.kind = MutationKind::kDerive,
                  .key = "c",
                  .value = MergeSettings{60, {R"({"text":"a"})", true, true, 9}}.Encode()};
  CheckGolden(UpdateRequest{{derive}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 01 0c 0163 00 14 3c000000 6b 6e 7209 7b2274657874223a2261227d");
  derive.value = MergeSettings{60, {"{}"}}.Encode();
  CHECK(IsMalformed(UpdateRequest{{derive}}));
}

TEST_CASE("An update that spares a block has its own function, as has one that fills a block") {
  Mutation update{.key = "c", .weight = 4, .value = Value("7"), .spares_block = true};
  CheckGolden(UpdateRequest{{update}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 01 21 0163 05 0137");
  update.kind = MutationKind::kRemember;
  CHECK(IsMalformed(UpdateRequest{{update}}));
  update.spares_block = false;
  CheckGolden(UpdateRequest{{update}, false, false, 1, 2, 3},
              "01 11 40 00 01 02 03 01 0d 0163 05 0137");
}

TEST_CASE("The longest key with the largest value passes through requests and replies") {
  const std::string key = LeadOfWords(std::string(kCollectionNameBytesMax, 'n'), kGenerationMax) +
                          std::string(kWordBytesMax, 'w');
  Entry entry(key, WordState::Added(kGoldenVersion, kWeightMax,
                                    Value(std::string(kEntryValueBytesMax, 'v'))));
  entry.weight_version = {1, 1};
  const std::string bytes = Encode(WriteRequest{{kGoldenFence}, 0, {entry}});
  WriteRequest write;
  REQUIRE(Decode(bytes, &write).ok());
  CHECK(write.entries.at(0).word == key);
  CHECK(write.entries.at(0) == entry);

  ScanReply scan, decoded;
  scan.page.Add(entry);
  ReplyHead head;
  REQUIRE(Decode(Encode(head, scan), &head, &decoded).ok());
  CHECK(decoded.page.word(0) == key);
  CHECK(decoded.page.entry(0) == entry);
}

TEST_CASE("Values, blocks and keys that break a rule are refused") {
  const auto writing = [](std::string_view key, const WordState& state) {
    return WriteRequest{{kGoldenFence}, 0, {{key, state}}};
  };
  WordState live(kGoldenVersion, false), deleted(kGoldenVersion, true);
  CHECK(IsMalformed(writing("\x01shop", live)));
  CHECK(IsMalformed(writing(LeadOfWords("shop", 0), live)));
  CHECK(IsMalformed(writing(
      "a", WordState::Added(kGoldenVersion, 1, Value(std::string(kEntryValueBytesMax + 1, 'v'))))));
  live.blocked = true;
  deleted.value = Value("1");
  CHECK(IsMalformed(writing("a", live)));
  CHECK(IsMalformed(writing("a", deleted)));
}

ScanRequest ItemScanRequest() {
  return {{kGoldenFence},
          {.prefix = "\x01s",
           .query = storage::TermQuery{*storage::ItemQuery::Parse(
               "Yo", {storage::Clause::AnyTag({"a", "b"}), storage::Clause::AnyTag({"c"})})},
           .after = {.tier = 2, .length = 300},
           .values = true}};
}

TEST_CASE("The bytes of item searches are fixed") {
  CheckGolden(ItemScanRequest(),
              "01 03 01 fd01 ac02 020173 00 0a 0e 00 00 00 02596f 02 ac02 02 02 0161 0162 01 0163");
}

TEST_CASE("The bytes of a mask are fixed") {
  ScanRequest scan = ItemScanRequest();
  const auto mask = std::make_shared<const VeilMask>(Mapping{"{}"}, "h", true);
  scan.plan.query =
      storage::TermQuery{*storage::ItemQuery::Parse("Yo", {storage::Clause::Mask(mask)})};
  CheckGolden(scan,
              "01 03 01 fd01 ac02 020173 00 0a 8e 00 00 00 02596f 02 ac02 01 0a 00 0a 01 0168 "
              "00000000 6e 7b7d");
}

TEST_CASE("The bytes of a search by relevance are fixed") {
  ScanRequest scan = ItemScanRequest();
  storage::RelevanceOptions options{true, 60, {{0, 1, "Hi"}}};
  scan.plan.query = storage::TermQuery{*storage::ItemQuery::Parse("Yo", {}, options), {2}, 1};
  CheckGolden(
      scan,
      "01 03 01 fd01 ac02 020173 00 0a 1e 00 00 02 02596f 02 ac02 00 29 3c 01 00 01 024869 01");
  // Those of protocol 5 lack the flag 8, and those of protocol 6 the flag 32.
  std::string former = Encode(scan);
  former[former.find("\x29\x3c")] = GENERATE('\x01', '\x09');
  CHECK_FALSE(Decode(former, &scan).ok());
}

TEST_CASE("The bytes of a search for close results are fixed") {
  ScanRequest scan = ItemScanRequest();
  const storage::RelevanceOptions options{.match_all = true,
                                          .strength_min = storage::Strength::kClose};
  scan.plan.query = storage::TermQuery{*storage::ItemQuery::Parse("Yo", {}, options), {2}, 1};
  CheckGolden(scan, "01 03 01 fd01 ac02 020173 00 0a 1e 00 00 02 02596f 02 ac02 00 2d 00 00 01");
}

TEST_CASE("The bytes of a search that is corrected less are fixed") {
  ScanRequest scan = ItemScanRequest();
  storage::RelevanceOptions options{
      .strength_min = storage::Strength::kWeak, .corrects_less = true, .keeps_close_matches = true};
  scan.plan.query = storage::TermQuery{*storage::ItemQuery::Parse("Yo", {}, options), {2}, 1};
  CheckGolden(scan, "01 03 01 fd01 ac02 020173 00 0a 1e 00 00 02 02596f 02 ac02 00 3a 00 00 01");
  options.keeps_close_matches = false;
  scan.plan.query = storage::TermQuery{*storage::ItemQuery::Parse("Yo", {}, options), {2}, 1};
  CheckGolden(scan, "01 03 01 fd01 ac02 020173 00 0a 1e 00 00 02 02596f 02 ac02 00 7a 00 00 01");
}

TEST_CASE("The bytes of a language and of a synonym's cost are fixed") {
  ScanRequest scan = ItemScanRequest();
  storage::RelevanceOptions options{true, 60, {{0, 1, "Hi", 5}}, storage::LanguageOf("ru")};
  scan.plan.query = storage::TermQuery{*storage::ItemQuery::Parse("Yo", {}, options), {2}, 1};
  CheckGolden(scan,
              "01 03 01 fd01 ac02 020173 00 0a 5e 00 00 02 02596f 02 ac02 00 29 3c 01 00 01 024869 "
              "01 027275 05");
}

TEST_CASE("The bytes of budgets are fixed") {
  ScanRequest scan{{kGoldenFence}, {.query = storage::PrefixQuery()}, 300};
  CheckGolden(scan, "01 03 01 fd01 ac02 00 00 0a 02 00 00 00 ac02", 2);
  CHECK(HexOfMessage(Encode(ReplyHead(), ScanReply{.page = {}, .end = true, .spent = 300})) ==
        "0100000100ac02");
  scan.budget = UINT64_MAX;
  CHECK(IsMalformed(scan));
}

TEST_CASE("Item searches that break a rule are refused") {
  ScanRequest scan = ItemScanRequest();
  scan.plan.values = false;
  CHECK(IsMalformed(scan));
  for (const storage::Cursor& cursor :
       {storage::Cursor{.tier = storage::kQueryErrorsMax + 1}, {.length = kItemTextBytesMax + 1}}) {
    scan = ItemScanRequest();
    scan.plan.after = cursor;
    CHECK(IsMalformed(scan));
  }
  // Byte order, invalid UTF-8, and a control character in a tag.
  const std::pair<std::string_view, std::string_view> changes[] = {
      {"\x0e", "\x0c"}, {"Yo", "Y\xff"}, {"c", "\n"}};
  for (const auto& [from, to] : changes) {
    std::string bytes = Encode(ItemScanRequest());
    bytes.replace(bytes.rfind(from), from.size(), to);
    CHECK(Decode(bytes, &scan).code() == StatusCode::kDataDamaged);
  }
}

TEST_CASE("Digests tell values and blocks apart") {
  const Entry one("a", WordState::Added(kGoldenVersion, 7, Value("1")));
  const Entry two("a", WordState::Added(kGoldenVersion, 7, Value("2")));
  CHECK(EntryHash(one) != EntryHash(two));
  CHECK(EntryHash({"a", WordState::Blocked(kGoldenVersion)}) !=
        EntryHash({"a", kGoldenVersion, true}));
}

}  // namespace
}  // namespace trifecta::replication
