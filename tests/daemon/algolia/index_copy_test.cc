// Copies and moves of Algolia's indexes. tests/faults/index_move_test.cc kills real nodes.
#include <atomic>
#include <string>

#include "daemon/catalog/unpublished.h"
#include "daemon/collections/catalog_keeper.h"
#include "daemon/collections/copy_progress.h"
#include "tests/daemon/api/index_fixture.h"
#include "tests/support/fake_client.h"

namespace trifecta::test {
namespace {

struct SourceChange {
  const char *method, *path, *body;
};
constexpr SourceChange kSourceChanges[] = {
    {"PUT", "/1/indexes/tmp/0999", R"({"name":"late"})"},
    {"DELETE", "/1/indexes/tmp/1007", ""},
    {"POST", "/1/indexes/tmp/1007/partial", R"({"name":"late"})"},
    {"PUT", "/1/indexes/tmp/settings", R"({"userData":"late"})"},
    {"POST", "/1/indexes/tmp/synonyms/batch",
     R"([{"objectID":"s","type":"synonym","synonyms":["new","late"]}])"},
    {"POST", "/1/indexes/tmp/clear", ""},
    {"POST", "/api/v1/collections/tmp/items", R"({"id":"0999","text":"late"})"},
    {"PUT", "/api/v1/collections/tmp/items/1007", R"({"blocked":true})"},
    {"PUT", "/api/v1/collections/tmp/items/1007?consistency=one", R"({"blocked":true})"},
    {"POST", "/api/v1/collections/tmp/bulk?consistency=one",
     R"([{"id":"0999","text":"late"},{"id":"1007","text":"new","blocked":true}])"},
    {"DELETE", "/api/v1/collections/tmp/items/1007", ""}};

struct MoveApi : IndexApi {
  MoveApi() {
    context.batch_words = 10;
    SaveNumbered(3, "old");
    Set(R"("attributesForFaceting":["group"],"unretrievableAttributes":["n"])", "tmp");
    SaveNumbered(40, "new", "tmp");
  }

  void AcceptLoss(std::string_view collection) { Admin("PATCH", collection, R"({"max_loss":1})"); }

  net::Response Operate(std::string_view operation, std::string_view source = "tmp",
                        std::string_view destination = "Team-A", std::string_view more = "") {
    return Send("POST", StrCat(source, "/operation"),
                StrCat(R"({"operation":")", operation, R"(","destination":")", destination, '"',
                       more, '}'));
  }
  uint64_t Hits(std::string_view query, std::string_view index = "Team-A") {
    return Query(StrCat(R"("query":")", query, '"'), index)["nbHits"].number();
  }
  // Moves, but the store fails from its write number `step` on. Returns how many it was asked for.
  int MoveUntil(int step) {
    std::atomic<int> writes = 0;
    store.BeforeWrite([&] {
      if (++writes == step) store.FailWrites({StatusCode::kUnavailable, "killed"});
    });
    status = Operate("move").status;
    store.BeforeWrite(nullptr);
    store.FailWrites({});
    return writes;
  }
  bool IsSealed() { return replication::StoredRecord(store, "tmp")->is_sealed(); }
  void MoveUntilSealed() {
    store.BeforeWrite([&] {
      if (IsSealed()) store.FailWrites({StatusCode::kUnavailable, "killed"});
    });
    REQUIRE(Operate("move").status == 503);
    store.BeforeWrite(nullptr);
    store.FailWrites({});
  }
  net::Response Change(const SourceChange& change) {
    return Call(change.method, change.path, change.body,
                {{"authorization", "Bearer full"}, {"content-type", "application/json"}});
  }
  void CheckMoved(uint64_t count = 40) {
    CHECK(Hits("new") == count);
    CHECK(Hits("old") == 0);
    CHECK(Ids(R"("filters":"group:0")") == "1000 1001 1002 1003 1004");
    CHECK(Query("")["hits"].array().at(0)["n"].is_null());
    CHECK(Native("team-a/derivation").starts_with(R"({"done":true,"stale":0,"failed":0)"));
    CHECK_FALSE(Exists("tmp"));
  }

  int status = 0;
};

TEST_CASE_METHOD(MoveApi,
                 "a move that fails at any write leaves both indexes whole, and a retry finishes") {
  Must("POST", "tmp/synonyms/batch",
       R"([{"objectID":"s","type":"synonym","synonyms":["new","neu"]}])");
  const int step = GENERATE(range(1, 31));
  MoveUntil(step);
  CAPTURE(step, status);
  const bool is_published = Hits("new") > 0;
  CHECK(Hits(is_published ? "new" : "old") == (is_published ? 40 : 3));
  CHECK((Fields().find("hidden") != std::string::npos) == is_published);
  if (!is_published) CHECK(Hits("new", "tmp") == 40);
  if (step == 30) CHECK(status == 200);  // so the steps cover all writes
  CHECK(Operate("move").status == 200);
  CheckMoved();
  CHECK(Hits("neu") == 40);
}

TEST_CASE_METHOD(MoveApi, "retries of a move that each get only a little time add up") {
  int attempts = 0;
  while (status != 200 && ++attempts < 10) MoveUntil(6);
  CHECK(attempts > 2);
  CHECK(status == 200);
  CheckMoved();
}

TEST_CASE_METHOD(MoveApi, "a move takes what its source has got since an attempt that failed") {
  MoveUntil(GENERATE(range(1, 14)));
  if (!Exists("tmp") || IsSealed()) return;
  const std::string_view id = GENERATE("1007", "1015", "1039");
  Must("DELETE", StrCat("tmp/", id));
  CHECK(Operate("move").status == 200);
  CheckMoved(39);
  CHECK(Send("GET", StrCat("Team-A/", id)).status == 404);
}

// The count of items that may expire is not checked.
TEST_CASE_METHOD(MoveApi, "a move leaves out a deleted record that a failed attempt has stored") {
  Admin("POST", "tmp/items", R"({"id":"0999","text":"offer","ttl":3600})");
  MoveUntil(GENERATE(range(3, 10)));
  const std::string_view id = GENERATE("1007", "1015", "1025", "1035");
  Must("DELETE", StrCat("tmp/", id));
  CHECK(Operate("move").status == 200);
  CHECK(Send("GET", StrCat("Team-A/", id)).status == 404);
}

TEST_CASE_METHOD(MoveApi, "a move takes a record that its source gets behind the copy's back") {
  storage::Page page;
  REQUIRE(
      store.Search({.prefix = std::string(kCollectionsLead), .limit = 1'000, .values = true}, &page)
          .ok());
  size_t first = 0;
  while (page.word(first).find("tmp") == std::string::npos || !page.word(first).ends_with("1000"))
    REQUIRE(++first < page.size());
  std::string word(page.word(first));
  const Entry late(word.replace(word.size() - 4, 4, "0999"), page.state(first));
  std::atomic<int> writes = 0;
  store.BeforeWrite([&] {
    if (++writes == 5) static_cast<void>(store.Write({&late, 1}, {}));
  });
  CHECK(Operate("move").status == 200);
  store.BeforeWrite(nullptr);
  CHECK(Send("GET", "Team-A/0999").status == 200);
}

TEST_CASE_METHOD(MoveApi, "a sealed source refuses every change, until a retry has moved it") {
  MoveUntilSealed();
  for (const SourceChange& change : kSourceChanges) {
    CAPTURE(change.method, change.path);
    const net::Response response = Change(change);
    CHECK(response.status == 409);
    CHECK_THAT(response.body, Catch::Contains("repeat it or drop the collection"));
  }
  CHECK(Hits("new", "tmp") == 40);
  CHECK(Operate("move").status == 200);
  CheckMoved();
  SaveNumbered(1, "next", "tmp");
}

TEST_CASE_METHOD(MoveApi, "a move takes an update that has kept its record's version") {
  Must("POST", "tmp/1000/partial", R"({"stock":1})");
  MoveUntil(GENERATE(range(1, 12)));
  if (Send("POST", "tmp/1000/partial", R"({"stock":2})").status != 200) return;
  CHECK(Operate("move").status == 200);
  CHECK(Json(Send("GET", "Team-A/1000"))["stock"].number() == 2);
}

TEST_CASE_METHOD(MoveApi, "the seal of a move that has failed is named, and lifts in a minute") {
  MoveUntilSealed();
  CHECK(Admin("GET", "tmp")["moving_to"].string() == "team-a");
  replication::Millis now = 0;
  daemon::CatalogKeeper keeper(&store, coordinator.get(), &coordinator->collections(),
                               [&now] { return now; });
  for (; IsSealed(); now = keeper.Step()) {
    REQUIRE(now < 45'000);
    if (now > 0) CHECK(keeper.sealed() == std::vector<std::string>{"tmp"});
  }
  CHECK(now > 3 * daemon::kSealRenewal);
  Must("PUT", "tmp/0999", R"({"name":"new"})");
  CHECK(Operate("move").status == 200);
  CHECK(Hits("new") == 41);
}

TEST_CASE_METHOD(MoveApi, "a move whose seal was lifted does not drop its source") {
  daemon::Collections& collections = coordinator->collections();
  Result<daemon::HeldSeal> seal = collections.Seal("tmp", 0, "team-a", {});
  REQUIRE(collections.Unseal(*seal, {}).ok());
  if (GENERATE(false, true)) REQUIRE(collections.Seal("tmp", 0, "team-a", {}).ok());
  CHECK(collections.Retire(*seal, {}).code() == StatusCode::kConflict);
  seal->renewed_at = 0;
  CHECK(collections.KeepSeal(&*seal, {}).code() == StatusCode::kConflict);
  CHECK(Hits("new", "tmp") == 40);
}

TEST_CASE_METHOD(MoveApi,
                 "a move that is refused lifts its seal, so crossing moves can be repeated") {
  AcceptLoss("tmp");
  REQUIRE(coordinator->collections().Seal("tmp", 0, "team-a", {}).ok());
  REQUIRE(coordinator->collections().Seal("team-a", 0, "tmp", {}).ok());
  CHECK(Operate("move").status == 409);
  CHECK_FALSE(IsSealed());
  CHECK(Operate("move", "Team-A", "tmp").status == 200);
  CHECK(Hits("old", "tmp") == 3);
}

TEST_CASE_METHOD(MoveApi, "settings that change during a move do not show what the source hides") {
  MoveUntil(GENERATE(range(1, 20)));
  Set(R"("attributesForFaceting":["name"])");
  CHECK(Query("")["hits"].array().at(0)["n"].is_null() == (Hits("new") > 0));
  CHECK(Operate("move").status == 200);
  CHECK(Query("")["hits"].array().at(0)["n"].is_null());
}

TEST_CASE_METHOD(MoveApi, "a copy and a move take the blocks of their source along") {
  Admin("PUT", "tmp/items/1030", R"({"blocked":true})");
  REQUIRE(Operate(GENERATE("copy", "move")).status == 200);
  SaveNumbered(40, "new");
  CHECK(Hits("new") == 39);
  Admin("PUT", "team-a/items/1030", R"({"blocked":false})");
  CHECK(Hits("new") == 40);
}

TEST_CASE_METHOD(MoveApi, "a copy that starts over abandons the generation of its last attempt") {
  MoveUntil(5);
  const Generation first = coordinator->collections().ReadCopy("team-a", {})->generation;
  Must("DELETE", "tmp/1000");
  MoveUntil(8);
  CHECK(replication::Unpublished::Of(*replication::StoredRecord(store, "team-a"))
            .abandoned.contains(first));
}

TEST_CASE_METHOD(MoveApi, "a drop ends the seal of a move that has failed") {
  MoveUntilSealed();
  Must("DELETE", "tmp");
  SaveNumbered(5, "next", "tmp");
  CHECK(Operate("move").status == 200);
  CHECK(Hits("") == 5);
}

TEST_CASE_METHOD(MoveApi, "a change of the source that a move overtakes is not acknowledged") {
  const SourceChange change = kSourceChanges[GENERATE(range(size_t{0}, std::size(kSourceChanges)))];
  CAPTURE(change.method, change.path);
  replication::NamedRecord sealed{"tmp", *replication::StoredRecord(store, "tmp")};
  sealed.record.SetAt(replication::Option::kSeal, 1, "", 1);
  std::vector<std::string> keys;
  const std::vector<Entry> seal = replication::EncodeRecords({&sealed, 1}, &keys);
  std::atomic<int> writes = 0;
  store.BeforeWrite([&] {
    if (++writes != 1) return;
    static_cast<void>(store.Write(seal, {}));
    static_cast<void>(coordinator->collections().Establish("tmp", {}, {}));  // ends its lease
  });
  const net::Response response = Change(change);
  store.BeforeWrite(nullptr);
  // The first write of these two only prepares the change, which then meets the seal.
  const bool is_refused = std::string_view(change.path).ends_with("/synonyms/batch") ||
                          std::string_view(change.path).ends_with("/clear");
  CHECK(response.status == (is_refused ? 409 : 503));
  CHECK_THAT(response.body,
             Catch::Contains(is_refused ? "takes no writes" : "was being moved during this write"));
}

TEST_CASE_METHOD(MoveApi, "a clear that a seal refuses is not completed by a later block") {
  replication::NamedRecord sealed{"tmp", *replication::StoredRecord(store, "tmp")};
  const auto write_seal = [&](uint64_t seal, Generation revision) {
    sealed.record.SetAt(replication::Option::kSeal, seal, "", revision);
    std::vector<std::string> keys;
    static_cast<void>(store.Write(replication::EncodeRecords({&sealed, 1}, &keys), {}));
    static_cast<void>(coordinator->collections().Establish("tmp", {}, {}));  // ends its lease
  };
  const auto before = Hits("", "tmp");
  std::atomic<int> writes = 0;
  store.BeforeWrite([&] {
    if (++writes == 1) write_seal(1, 1);
  });
  REQUIRE(Send("POST", "tmp/clear", "{}").status == 409);
  store.BeforeWrite(nullptr);
  write_seal(0, 2);
  REQUIRE_FALSE(IsSealed());
  Admin("POST", "tmp/items", R"({"id":"absent","blocked":true})");
  CHECK(Hits("", "tmp") == before);
  CHECK(Send("POST", "tmp/clear", "{}").status == 200);
  CHECK(Hits("", "tmp") == 0);
}

TEST_CASE_METHOD(MoveApi,
                 "a move leaves alone a source that is dropped and filled during its copy") {
  const int step = GENERATE(range(1, 8));
  std::atomic<int> writes = 0;
  store.BeforeWrite([&] {
    if (++writes != step) return;
    Send("DELETE", "tmp");
    Send("PUT", "tmp/1", R"({"name":"next"})");
  });
  CHECK(Operate("move").status == 404);
  store.BeforeWrite(nullptr);
  CHECK(Hits("old") == 3);
  CHECK(Hits("next", "tmp") == 1);
  CHECK_FALSE(IsSealed());
}

TEST_CASE_METHOD(MoveApi, "a move never publishes what the next reindex has begun to save") {
  // A sealed source is copied under its seal, which is then lifted as after a pause of the node.
  const bool was_sealed = GENERATE(false, true);
  const Result<daemon::HeldSeal> seal =
      was_sealed ? coordinator->collections().Seal("tmp", 0, "team-a", {}) : daemon::HeldSeal();
  const int step = GENERATE(range(1, 7));
  std::atomic<int> writes = 0;
  store.BeforeWrite([&] {
    if (++writes != step) return;
    if (was_sealed) (void)coordinator->collections().Unseal(*seal, {});
    Send("POST", "tmp/clear");
    Send("PUT", "tmp/1", R"({"name":"next"})");
  });
  CAPTURE(was_sealed, step);
  CHECK(Operate("move").status == 409);
  store.BeforeWrite(nullptr);
  CHECK(Hits("next") == 0);
  CHECK((Hits("old") == 3 || Hits("new") == 40));
  CHECK(Hits("next", "tmp") == 1);
  CHECK_FALSE(IsSealed());
}

TEST_CASE_METHOD(MoveApi, "a move finishes if its client leaves after the seal") {
  FakeClient client;
  client_link = &client;
  store.BeforeWrite([&] { client.has_gone = client.has_gone || IsSealed(); });
  CHECK(Operate("move").status == 200);
  client_link = nullptr;
  store.BeforeWrite(nullptr);
  CHECK(client.has_gone);
  CheckMoved();
}

TEST_CASE_METHOD(MoveApi, "a repeated move changes nothing, unless its source was filled again") {
  AcceptLoss("team-a");
  REQUIRE(Operate("move").status == 200);
  Save({R"({"objectID":"later","name":"later"})"});
  CHECK(Operate("move").status == 200);
  CHECK(Hits("later") == 1);
  CHECK(Operate("move", "never").status == 404);
  CHECK(Operate("move", "team-a").status == 400);
  SaveNumbered(5, "new", "tmp");
  CHECK(Operate("move").status == 200);
  CheckMoved(5);
  CHECK(Hits("later") == 0);
}

TEST_CASE_METHOD(MoveApi, "an impatient client can move a source that changes between attempts") {
  for (const int expected : {504, 200}) {
    FakeClient client;
    client_link = &client;
    std::atomic<int> writes = 0;
    store.BeforeWrite([&] { client.has_gone = ++writes >= 5; });
    CHECK(Operate("move").status == expected);
    client_link = nullptr;
    store.BeforeWrite(nullptr);
    if (expected != 200) Must("DELETE", "tmp/1039");
  }
  CheckMoved(39);
}

TEST_CASE_METHOD(MoveApi, "a move whose client has left publishes nothing") {
  FakeClient client;
  client_link = &client;
  store.BeforeWrite([&client] { client.has_gone = true; });
  CHECK(Operate("move").status == 504);
  client_link = nullptr;
  store.BeforeWrite(nullptr);
  CHECK(Hits("old") == 3);
}

TEST_CASE_METHOD(MoveApi,
                 "the destination keeps what its owner has written, its blocks and its pins") {
  Admin(
      "PATCH", "team-a",
      R"({"language":"de","fields":{"id":"objectID","text":"name","value":"*","hidden":["cost"]}})");
  Admin("PUT", "team-a/items/1030", R"({"blocked":true})");
  Admin("PUT", "team-a/pins", R"({"pins":[{"query":"new","ids":["1020"]}]})");
  REQUIRE(Operate("move").status == 200);
  CheckMoved(39);
  CHECK(Fields() ==
        R"({"exact":["group"],"hidden":["cost","n"],"id":"objectID",)"
        R"("numbers":["group"],"rederive":true,"tags":["group"],"text":"name","value":"*"})");
  CHECK(Ids(R"("query":"new")").starts_with("1020 "));
  CHECK(Admin("GET", "team-a")["language"].string() == "de");
}

TEST_CASE_METHOD(MoveApi, "a move that would combine an order with clicks is refused") {
  Admin("PATCH", "team-a", R"({"clicks":true})");
  Set(R"x("customRanking":["desc(n)"])x", "tmp");
  CHECK_THAT(Operate("move").body, Catch::Contains("set clicks to false"));
  CHECK(Hits("old") + Hits("new", "tmp") == 43);
}

TEST_CASE_METHOD(MoveApi, "a copy keeps its source, and with a scope the destination's records") {
  const char* const scope = R"(,"scope":["settings","synonyms","rules"])";
  CHECK(Operate("copy", "tmp", "Team-A", scope).status == 200);
  CHECK(Must("GET", "Team-A/settings") == Must("GET", "tmp/settings"));
  CHECK(Hits("old") == 3);
  CHECK(Operate("copy", "never", "fresh").status == 404);
  CHECK(Operate("copy", "never", "fresh", scope).status == 200);
  CHECK(Exists("fresh"));
  CHECK(Operate("move", "tmp", "fresh", scope).status == 400);
  for (int round = 0; round < 2; ++round) {
    CHECK(Operate("copy", "tmp", "fresh").status == 200);
    CHECK(Hits("", "fresh") + Hits("", "tmp") == 80);
    Must("DELETE", "fresh/1000");
  }
}

TEST_CASE_METHOD(MoveApi, "a copy only reads its source, and a move also writes it") {
  token.Set(daemon::TokenLists{
      {"full"}, {}, {}, {}, *daemon::ParseScopedTokens("t read tmp\nt write team-*")});
  credential = "t";
  CHECK(Operate("move").status == 403);
  CHECK(Operate("copy", "team-a", "tmp").status == 403);
  CHECK(Operate("copy").status == 200);
}

TEST_CASE_METHOD(MoveApi, "a temporary name leaves a few hundred bytes in the catalog") {
  AcceptLoss("team-a");
  const auto catalog_bytes = [this] {
    storage::Page page;
    REQUIRE(
        store.Search({.prefix = std::string(kCatalogLead), .limit = 10'000, .values = true}, &page)
            .ok());
    size_t bytes = 0;
    for (size_t i = 0; i < page.size(); ++i)
      bytes += page.word(i).size() + page.state(i).value.size();
    return bytes;
  };
  size_t before = 0;
  for (size_t night = 0; night <= 10; ++night) {
    const std::string name = StrCat("Team-A_tmp_", 100'000 + night);
    Set(StrCat(R"("userData":")", std::string(3'000, 'x'), '"'), name);
    REQUIRE(Operate("move", name).status == 200);
    if (night == 1) before = catalog_bytes();
  }
  CHECK(catalog_bytes() - before < size_t{9} * 450);
}

TEST_CASE("The progress of a copy has its documented bytes, and merges to the furthest") {
  daemon::CopyProgress copy{2, 3, 4, true, 5, 6, 7, "tmp", {{"algolia", R"({"name":"A"})"}}};
  CHECK(daemon::CopyProgress::Key("shop") == "\x02!shop/m");
  const WordState state = copy.Encode();
  CHECK(state.value.bytes() ==
        "---------1---------2---------3---------0---------4---------5"
        R"(---------6tmp{"algolia":{"name":"A"}})");
  CHECK(*daemon::CopyProgress::Decode(Lookup(state)) == copy);
  copy.items = 100;
  copy.checksum = 0;
  CHECK(Merged(state, copy.Encode()) == copy.Encode());
  CHECK_FALSE(
      daemon::CopyProgress::Decode(Lookup(WordState::Added({1, 0}, kNoWeight, Value("x")))).ok());
}

}  // namespace
}  // namespace trifecta::test
