#include "daemon/update/updater.h"

#include <deque>
#include <map>

#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "daemon/update/update_operations.h"
#include "net/ring/search_nodes.h"
#include "storage/base/decay.h"
#include "storage/base/item.h"
#include "storage/base/origin.h"
#include "tests/daemon/replication/collection_fixture.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"
#include "tests/support/fake_client.h"
#include "tests/support/mutations.h"

namespace trifecta::replication {
namespace {

using test::Fate;
constexpr std::string_view kKey = "k";

// Three replicas with an updater each. They cannot forward, so whichever is used takes over.
class Updaters : public test::MiniCluster, trifecta::Clock {
 public:
  Updaters() {
    fate_of = [this](const Flight& flight) {
      const RequestKind kind = *KindOf(flight.call.request);
      if (kind == RequestKind::kUpdate) return Fate::kRefuse;
      return flight.from == flight.call.to ? Fate::kDeliver : node(flight.call.to).fate;
    };
    for (NodeNumber number = 1; number <= size(); ++number) {
      Reboot(number);
      updaters_.emplace_back(UpdateRuntime{
          [this, number] { return ViewOf(number); }, [this] { return now(); }, this,
          node(number).stamper.get(), RunnerOf(number), [](const auto& start) { start([] {}); }});
    }
  }

  void Reboot(NodeNumber number) {
    uint64_t& disk = persisted_[number];
    node(number).promises = std::make_unique<Promises>(disk, [&disk](uint64_t time) {
      disk = time;
      return Status::Ok();
    });
    Restart(number);
  }

  RunOperation RunnerOf(NodeNumber number) {
    return [this, number](const std::shared_ptr<Operation>& operation) {
      const bool writes = dynamic_cast<WriteOperation*>(operation.get()) != nullptr;
      if (writes && before_write) std::exchange(before_write, {})();
      Run(operation.get(), number);
      if (after_read && dynamic_cast<StatesOperation*>(operation.get()) != nullptr) after_read();
      if (writes && after_write) std::exchange(after_write, {})();
      return Status::Ok();
    };
  }

  Result<MutationResult> Try(NodeNumber at, MutationKind kind, uint64_t weight = kNoWeight,
                             std::string_view value = {}) {
    Mutation mutation{.kind = kind, .key = kKey, .value = Value(value)};
    if (weight != kNoWeight) (IsIncrement(kind) ? mutation.amount : mutation.weight) = weight;
    auto results = updaters_[at - 1].Apply({{mutation}, true}, now() + 5'000);
    if (!results.ok()) return results.status();
    return results->front();
  }
  Lookup Do(NodeNumber at, MutationKind kind, uint64_t weight = kNoWeight,
            std::string_view value = {}) {
    const Result<MutationResult> result = Try(at, kind, weight, value);
    INFO(result.status().ToString());
    REQUIRE(result.ok());
    return result->state;
  }
  std::vector<MutationResult> DoAll(const UpdateRequest& request) {
    auto results = updaters_[0].Apply(request, now() + 5'000);
    INFO(results.status().ToString());
    REQUIRE(results.ok());
    return *results;
  }
  void SwitchTo(net::ProtocolVersion protocol) {
    net::Ring ring = *node(1).ring;
    ring.protocol = protocol;
    ++ring.epoch;
    InstallEverywhere(ring);
  }
  UpdateReply Serve(NodeNumber at, std::string_view request) {
    ReplyHead head;
    UpdateReply reply;
    REQUIRE(Decode(updaters_[at - 1].Serve(request, now() + 5'000), &head, &reply).ok());
    return reply;
  }
  uint64_t Click(NodeNumber at) { return Do(at, MutationKind::kIncrement).weight; }

  // Node 1 stores a result alone, and is cut off.
  void Orphan(MutationKind kind, uint64_t weight, std::string_view value = {}) {
    before_write = [this] { Reach({1}); };
    const Status status = Try(1, kind, weight, value).status();
    REQUIRE((!status.ok() && !status.nothing_done()));
    Reach({2, 3});
  }

  void Reach(const std::vector<NodeNumber>& nodes) {
    for (NodeNumber number = 1; number <= size(); ++number) {
      node(number).fate = net::Contains(nodes, number) ? Fate::kDeliver : Fate::kRefuse;
    }
  }

  WriteOperation Set(NodeNumber at, const uint64_t& weight) {
    return {test::PlainWrites({&kKey, 1}, false, weight), Consistency::kQuorum, now() + 5'000,
            node(at).stamper.get()};
  }

  bool IsSettledAt(NodeNumber at) {
    LookupOperation lookup(kKey, Consistency::kQuorum, now() + 5'000);
    Run(&lookup, at);
    REQUIRE(lookup.status().ok());
    return lookup.settled();
  }

  // What repair converges to.
  WordState Repaired() const { return Merged(Held(1, kKey), Merged(Held(2, kKey), Held(3, kKey))); }

  uint64_t wall = node(1).stamper->time >> 16;
  std::function<void()> before_write, after_write;  // each runs once
  std::function<void()> after_read;

 private:
  uint64_t WallMilliseconds() override { return wall; }
  std::chrono::steady_clock::time_point Monotonic() override {
    return std::chrono::steady_clock::time_point(std::chrono::milliseconds(now()));
  }

  std::map<NodeNumber, uint64_t> persisted_;
  std::deque<Updater> updaters_;
};

TEST_CASE_METHOD(Updaters, "any node takes over at once from a leader that refuses connections") {
  CHECK(Click(1) == 1);
  Reach({2, 3});
  const Millis began = now();
  CHECK(Click(3) == 2);
  CHECK(now() == began);
  CHECK(IsSettledAt(2));
}

TEST_CASE_METHOD(Updaters, "a leader that is deposed between its read and its write reads again") {
  const bool restarts = GENERATE(false, true);
  before_write = [&] {
    CHECK(Click(2) == 1);
    for (NodeNumber number = 1; restarts && number <= size(); ++number) Reboot(number);
  };
  CHECK(Click(1) == 2);
  CHECK(Repaired().weight == 2);
}

TEST_CASE_METHOD(Updaters, "a deposed leader's greater sum does not erase an acknowledged one") {
  Do(1, MutationKind::kIncrement, 100);
  wall += 3'600'000;
  Orphan(MutationKind::kIncrement, 50);
  wall = 0;
  CHECK(Click(2) == 101);
  CHECK(Repaired().weight == 101);
}

TEST_CASE_METHOD(Updaters, "a write that reached one replica is completed, and counts once") {
  before_write = [this] { Reach({1}); };
  after_write = [this] { Reach({1, 2, 3}); };
  CHECK(Click(1) == 1);
  CHECK(Held(3, kKey).weight == 1);
}

TEST_CASE_METHOD(Updaters, "a partial write that a successor has built on stays unknown") {
  before_write = [this] { Reach({1}); };
  after_write = [this] {
    CHECK(Click(2) == 2);
    Reach({1, 2, 3});
    for (NodeNumber number = 1; number <= size(); ++number) Reboot(number);
  };
  const Status status = Try(1, MutationKind::kIncrement).status();
  CHECK((!status.ok() && !status.nothing_done()));
  CHECK(Repaired().weight == 2);
}

TEST_CASE_METHOD(Updaters, "a forwarded rewrite that arrives after its repetition is void") {
  Click(2);
  Click(1);
  std::string delayed;
  const auto usual = fate_of;
  fate_of = [&](const Flight& flight) {
    if (flight.from != 2 || flight.call.to != 1) return usual(flight);
    if (IsUpdateRequest(flight.call.request)) delayed = flight.call.request;
    return Fate::kLoseRequest;
  };
  Do(2, MutationKind::kPut, kNoWeight, "old");
  REQUIRE_FALSE(delayed.empty());
  fate_of = usual;
  Do(1, MutationKind::kPut, kNoWeight, "new");
  CHECK(Serve(1, delayed).status.nothing_done());
  CHECK(Repaired().value.bytes() == "new");
}

TEST_CASE_METHOD(Updaters, "a leader applies a forwarded update only while it is valid") {
  Click(1);
  UpdateRequest request{.updates = {{MutationKind::kIncrement, kKey}}, .valid_until = 0};
  const UpdateReply first = Serve(1, Encode(request));
  REQUIRE((first.status.nothing_done() && first.redirect == 1));
  request.valid_until = first.clock + 100;
  AdvanceTo(now() + 99);
  REQUIRE(Serve(1, Encode(request)).status.ok());
  SECTION("not when it arrives later") { AdvanceTo(now() + 1); }
  SECTION("not if its time is of another process") { request.valid_until = first.clock + 60'000; }
  SECTION("not under a ballot that the leader got later") {
    request.suspect = 2;
    before_write = [this] {
      AdvanceTo(now() + 1);
      Do(2, MutationKind::kSettle);
    };
  }
  const UpdateReply late = Serve(1, Encode(request));
  CHECK((late.status.nothing_done() && late.redirect == 1));
  CHECK(Repaired().weight == 2);
}

TEST_CASE_METHOD(Updaters, "a leader names its ballot if a request does not allow it") {
  UpdateRequest request{.updates = {{MutationKind::kIncrement, kKey}}, .ballot_max = 1};
  const UpdateReply refused = Serve(1, Encode(request));
  CHECK((refused.status.nothing_done() && refused.redirect == 1));
  request.ballot_max = refused.ballot;
  CHECK(Serve(1, Encode(request)).results.at(0).state.weight == 1);
  request.ballot_min = request.ballot_max = refused.ballot + 100;
  const UpdateReply later = Serve(1, Encode(request));
  CHECK(later.results.at(0).state.weight == 2);
  CHECK(later.ballot == request.ballot_min);
}

TEST_CASE_METHOD(Updaters, "an insert that repair has spread is settled before a lookup shows it") {
  Orphan(MutationKind::kInsert, 0, "first");
  before_write = [this] {  // node 2 has read "absent"
    Reach({1, 2, 3});
    CHECK_FALSE(IsSettledAt(1));
    CHECK_FALSE(IsSettledAt(1));  // although read repair has made the replicas agree
    CHECK(Do(1, MutationKind::kSettle).value.bytes() == "first");
    CHECK(IsSettledAt(1));
  };
  CHECK(Do(2, MutationKind::kInsert, 0, "second").value.bytes() == "first");
  CHECK(Repaired().value.bytes() == "first");
}

TEST_CASE_METHOD(Updaters, "a plain write that meets an increment of itself is not applied again") {
  WriteOperation write = Set(1, 500);
  Actions actions;
  write.Start(ViewOf(1), now(), &actions);
  const std::vector<Call> calls = std::exchange(actions.calls, {});
  for (const Call& call : calls) {
    const std::string_view request = call.request;
    std::vector<std::string> replies;
    node(call.to).replica->Answer(node(call.to).ring, call.to, {&request, 1}, &replies);
    write.OnReply(call.id, std::string_view(replies[0]), now(), &actions);
    if (call.to == 1) CHECK(Click(1) == 501);
  }
  CHECK((write.answered() && write.status().ok() && actions.calls.empty()));
  CHECK(Repaired().weight == 501);
}

TEST_CASE_METHOD(Updaters, "a plain write reports a block that one of its replicas has missed") {
  const auto [stale, current] = GENERATE(table<NodeNumber, NodeNumber>({{1, 2}, {2, 1}}));
  Do(3, MutationKind::kPut, 7);
  Reach({current, 3});
  Do(3, MutationKind::kBlock);
  Reach({1, 2});
  WriteOperation write = Set(stale, 1);
  Run(&write, stale);
  REQUIRE(write.status().ok());
  CHECK_FALSE(write.existed()[0]);
}

TEST_CASE_METHOD(Updaters, "a rewrite does not undo a concurrent weight, whatever the clocks say") {
  wall += GENERATE(0U, 3'600'000U);
  WriteOperation first = Set(2, 7), second = Set(2, 500);
  Run(&first, 2);
  before_write = [&] {
    node(2).stamper->time = Held(2, kKey).version.time;
    Run(&second, 2);
    REQUIRE(second.status().ok());
  };
  Do(1, MutationKind::kPut, kNoWeight, "body");
  CHECK(Repaired().weight == 500);
}

TEST_CASE_METHOD(Updaters, "an add that failed long ago undoes no block and no rewrite") {
  Click(1);
  Put(3, kKey, *node(3).stamper->Stamp());
  Reach({1, 2});
  wall += 2 * kBallotLag;
  const WordState result =
      Do(1, GENERATE(MutationKind::kBlock, MutationKind::kPut), kNoWeight, "body");
  CHECK(Repaired() == result);
  CHECK(result.presence_stamp() == result.stamp);
}

TEST_CASE_METHOD(Updaters, "a tombstone that only some replicas have purged undoes no insert") {
  net::Ring ring = *node(1).ring;
  ring.horizon = (wall + 3'600'000) << 16;
  InstallEverywhere(ring);
  Put(3, kKey, {ring.horizon, 3}, true);
  Reach({1, 2});
  Do(1, MutationKind::kInsert);
  CHECK_FALSE(Repaired().tombstone);
}

TEST_CASE_METHOD(Updaters, "a blocked entry holds its weight and value, with the last click") {
  Do(1, MutationKind::kPut, 7, "body");
  before_write = [this] { CHECK(Click(2) == 8); };
  Do(1, MutationKind::kBlock);
  CHECK(Do(2, MutationKind::kIncrement).blocked);
  CHECK(Do(2, MutationKind::kInsert).blocked);
  Do(3, MutationKind::kBlock);
  const Lookup lifted = Do(3, MutationKind::kUnblockItem);
  CHECK((lifted.live() && lifted.weight == 8 && lifted.value.bytes() == "body"));
}

TEST_CASE_METHOD(Updaters, "nodes that know no leader all try the same one first") {
  std::map<NodeNumber, NodeNumber> tried;
  fate_of = [&tried, usual = fate_of](const Flight& flight) {
    if (*KindOf(flight.call.request) == RequestKind::kUpdate)
      tried.emplace(flight.from, flight.call.to);
    return usual(flight);
  };
  CHECK(Click(2) == 1);
  CHECK(Click(3) == 2);
  CHECK((tried[2] == 1 && tried[3] == 1));
}

TEST_CASE_METHOD(Updaters, "below the floor an update is refused, and can be repeated later") {
  SwitchTo(net::kProtocolFloor - 1);
  const Status status = Try(2, MutationKind::kIncrement).status();
  CHECK((status.code() == StatusCode::kUnavailable && status.nothing_done()));
  SwitchTo(net::kProtocolFloor);
  CHECK(Click(2) == 1);
}

TEST_CASE_METHOD(Updaters, "a leader that missed a value or a block does not undo it") {
  const WordState newer =
      GENERATE(WordState::Added({6, 1}, 3, Value("Leeds")), WordState::Blocked({6, 1}));
  Hold(this, {1}, kKey, WordState::Added({5, 1}, 50, Value("York")));
  Hold(this, {2, 3}, kKey, newer);
  CHECK(Click(1) == (newer.blocked ? 0 : 4));
  CHECK((Repaired().value == newer.value && Repaired().blocked == newer.blocked));
}

TEST_CASE_METHOD(Updaters,
                 "an increment skips an absent entry if asked, and stops at the maximum") {
  CHECK_FALSE(Do(1, MutationKind::kIncrementExisting).known);
  Do(1, MutationKind::kIncrement, kWeightMax);
  CHECK(Click(2) == kWeightMax);
}

TEST_CASE_METHOD(Updaters, "concurrent clicks all count, and fade from their own time on") {
  constexpr uint32_t kHalfLife = 3'600;
  wall = 1'700'000'000'000;
  const Value body = EncodeItem({"k", "York"}, kHalfLife);
  before_write = [&] { Do(2, MutationKind::kIncrement, 4, body.bytes()); };
  Do(1, MutationKind::kIncrement, 6, body.bytes());
  wall += kHalfLife * 1'000;
  CHECK(Decay(kHalfLife).CountOf(Click(3), wall) == 10 / 2 + 1);
  CHECK(Repaired().value == body);
}

TEST_CASE_METHOD(Updaters, "values that together exceed a message are inserted and incremented") {
  const LargeEntries large("w", kMoreThanAMessage);
  UpdateRequest inserts, clicks;
  for (const Entry& entry : large.entries) {
    inserts.updates.push_back({MutationKind::kInsert, entry.word, 7, entry.value});
    clicks.updates.push_back({MutationKind::kIncrement, entry.word});
  }
  CheckRequestSizes(this);
  CHECK(std::ranges::none_of(DoAll(inserts), &MutationResult::existed));
  DoAll(clicks);
  for (const Entry& entry : large.entries) {
    const Lookup held = Held(3, entry.word);
    REQUIRE((held.weight == 8 && held.value == entry.value));
  }
}

TEST_CASE_METHOD(Updaters, "forwarded increments that take several reads outlast a new ring") {
  const LargeEntries large("w", kMoreThanAMessage);
  UpdateRequest clicks{.valid_until = 0};
  for (const Entry& entry : large.entries) {
    Hold(this, {1, 2, 3}, entry.word, WordState::Added({5, 1}, 7, entry.value));
    clicks.updates.push_back({MutationKind::kIncrement, entry.word});
  }
  clicks.valid_until = Serve(1, Encode(clicks)).clock + 100;
  after_write = [this] {
    AdvanceTo(now() + 100);
    SwitchTo(net::kProtocolVersion);
  };
  REQUIRE(Serve(1, Encode(clicks)).status.ok());
  for (const Entry& entry : large.entries) REQUIRE(Held(3, entry.word).weight == 8);
}

Mutation MergeOf(std::string_view key, std::string_view fields, std::string_view members) {
  const auto patch = std::make_shared<ItemPatch>();
  patch->text = members;
  return {.kind = MutationKind::kMerge,
          .key = key,
          .value = MergeSettings{0, {fields}}.Encode(),
          .patch = patch};
}

TEST_CASE_METHOD(Updaters,
                 "a merge keeps what another leader wrote between its read and its write") {
  before_write = [this] {
    Do(2, MutationKind::kPut, 7, EncodeItem({"k", "Ada", {}, {}, R"({"a":"Ada"})"}).bytes());
  };
  DoAll({{MergeOf(kKey, R"({"text":["a","b"],"value":"*"})", R"({"b":"King"})")}});
  CHECK(Repaired().value == EncodeItem({"k", "Ada King", {}, {}, R"({"a":"Ada","b":"King"})"}));
  CHECK(Repaired().weight == 7);
}

struct SweptUpdaters : Updaters {
  static Value Body(std::string_view title) {
    Item item{"k", "Old name"};
    SetOrigin({.revision = 1}, StrCat(R"({"name":"Old name","title":")", title, "\"}"), &item);
    return EncodeItem(item);
  }
  void Sweep() {
    DoAll({{{.kind = MutationKind::kDerive,
             .key = kKey,
             .value = MergeSettings{0, {R"({"text":"title"})", true, true, 2}}.Encode()}}});
  }
  std::string Text() const {
    const WordState state = Repaired();
    return std::string(ItemView("k", state.value.bytes()).text());
  }
  // Acknowledged by node 3 alone, a minute before the sweep.
  void WriteWhileCutOff(WordState state) {
    state.version = state.weight_version = {(wall + 1'000) << 16, 3};
    Hold(this, {3}, kKey, state);
    wall += 61'000;
    Reach({1, 2});
  }

  SweptUpdaters() {
    wall += 3'600'000;
    Hold(this, {1, 2, 3}, kKey, WordState::Added({wall << 16, 1}, 5, Body("First")));
  }
};

TEST_CASE_METHOD(SweptUpdaters, "a sweep does not undo a write that a cut-off node acknowledged") {
  WriteWhileCutOff(WordState::Added({}, 5, Body("Second")));
  Sweep();
  CHECK(ItemView("k", Held(2, kKey).value.bytes()).text() == "First");
  CHECK(Repaired().value == Body("Second"));
  Reach({1, 3});
  Sweep();
  CHECK(Text() == "Second");
}

TEST_CASE_METHOD(SweptUpdaters, "a sweep does not bring back what a cut-off node deleted") {
  WriteWhileCutOff(WordState({}, true));
  Sweep();
  CHECK_FALSE(Lookup(Repaired()).live());
}

TEST_CASE_METHOD(SweptUpdaters, "a sweep keeps a click that another leader counts meanwhile") {
  before_write = [this] { CHECK(Click(2) == 6); };
  Sweep();
  CHECK(Text() == "First");
  CHECK(Repaired().weight == 6);
}

TEST_CASE_METHOD(SweptUpdaters, "the partial write of a deposed sweep undoes no later click") {
  before_write = [this] { Reach({1}); };
  CHECK_FALSE(Try(1, MutationKind::kDerive, kNoWeight,
                  MergeSettings{0, {R"({"text":"title"})", true, true, 2}}.Encode().bytes())
                  .ok());
  Reach({2, 3});
  CHECK(Click(2) == 6);
  CHECK(Repaired().weight == 6);
}

TEST_CASE_METHOD(Updaters, "short records whose items together exceed a message are merged") {
  const std::string fields =
      StrCat(R"({"text":"a","value":"*","tags":")", std::string(250, 't'), "=b\"}");
  const LargeEntries entries("w", kRequestBytesMax / 4'000);
  UpdateRequest request;
  for (const std::string& key : entries.keys) {
    request.updates.push_back(
        MergeOf(key, fields, R"({"a":"a","b":[1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16]})"));
  }
  CheckRequestSizes(this);
  CHECK(std::ranges::none_of(DoAll(request), &MutationResult::existed));
  for (const std::string& key : entries.keys) REQUIRE(Held(2, key).value.size() > 4'000);
}

TEST_CASE_METHOD(Updaters, "a mixed batch applies the mutations of a key in order") {
  using enum MutationKind;
  const auto results = DoAll({{{kIncrementExisting, kKey},
                               {kPut, kKey, 7},
                               {kIncrement, kKey},
                               {kBlock, kKey},
                               {kIncrement, kKey},
                               {kUnblockWord, kKey},
                               {kDelete, kKey},
                               {kInsert, kKey, 2}}});
  std::vector<uint64_t> weights;
  for (const MutationResult& result : results) weights.push_back(result.state.weight);
  CHECK(weights == std::vector<uint64_t>{0, 7, 8, 0, 0, 8, 0, 2});
  CHECK(Repaired().weight == 2);
}

TEST_CASE_METHOD(Updaters, "a batch stops at its first rejection, even if it takes several reads") {
  const auto members = [](char name, size_t bytes) {
    return StrCat("{\"", name, "\":\"", std::string(bytes, 'x'), "\"}");
  };
  const Value body =
      EncodeItem({"", std::string(1'000, 't'), {}, {}, members('a', kItemValueBytesMax - 50)});
  const size_t count = kStatesValueBytesMax / body.size() + 20;
  const LargeEntries entries("w", count);
  const auto patch = [](std::string_view key, uint64_t weight, const std::string& value) {
    return Mutation{MutationKind::kPatch,
                    key,
                    weight,
                    {},
                    1,
                    ParseItemPatch(StrCat("{\"value\":", value, '}'), key)->patch};
  };
  UpdateRequest request{.stops = true};
  for (const std::string& key : entries.keys) {
    Hold(this, {1, 2, 3}, key, WordState::Added({5, 1}, 1, body));
    request.updates.push_back(patch(key, 2, "{}"));
  }
  request.updates.push_back(patch(entries.keys.back(), 3, members('b', 100)));
  request.updates.push_back(patch(entries.keys.front(), 3, "{}"));
  const std::vector<MutationResult> results = DoAll(request);
  REQUIRE(results.size() == count + 1);
  CHECK(results.back().is_rejected());
  for (const std::string& key : entries.keys) REQUIRE(Held(2, key).weight == 2);
}

TEST_CASE("a search node only forwards updates, even if every replica fails it") {
  const auto view = std::make_shared<ClusterView>();
  view->ring = std::make_shared<const net::Ring>(
      *net::AddSearchNode(net::SampleRing(3), net::SampleMember(4)));
  view->self = view->ring->members.back().number;
  for (const net::Member& member : view->ring->members)
    view->nodes.push_back({member.number, member.id, member.address, member.zone});
  std::map<NodeNumber, int> forwarded;
  const auto refuse = [&](const std::shared_ptr<Operation>& operation) {
    Actions actions;
    operation->Start(view, 1, &actions);
    for (const auto& call : actions.calls) {
      CHECK(*KindOf(call.request) == RequestKind::kUpdate);
      ++forwarded[call.to];
    }
    return actions.calls.empty() ? Status::Ok()
                                 : Status(StatusCode::kUnavailable, "refused").WithNothingDone();
  };
  Updater updater({[&] { return view; }, [] { return Millis{1}; }, SystemClock(), nullptr, refuse,
                   [](const auto& start) { start([] {}); }});
  CHECK(updater.Apply({{{MutationKind::kSettle, kKey}}}, 5'000).status().nothing_done());
  CHECK(forwarded.size() == 3);
  CHECK_FALSE(forwarded.contains(view->self));
}

TEST_CASE_METHOD(Updaters,
                 "A leader drops an update whose client has left, and applies the others") {
  test::FakeClient leaving, waiting;
  after_read = [&] { leaving.has_gone = true; };
  const auto results =
      DoAll({{{.kind = MutationKind::kIncrement, .key = "a", .client = &leaving},
              {.kind = MutationKind::kIncrement, .key = "b", .client = &waiting}}});
  CHECK((results[0].is_abandoned && !results[1].is_abandoned));
  for (const NodeNumber at : {1, 2, 3}) CHECK_FALSE(Held(at, "a").known);
  CHECK(results[1].state.weight == 1);
}

TEST_CASE("A leader remembers which keys it has queued when, and in doubt assumes any") {
  const std::vector<Mutation> lamp = {{.key = "lamp"}}, desk = {{.key = "desk"}};
  const std::vector<Mutation> click = {{.kind = MutationKind::kIncrement, .key = "desk"}};
  RecentUpdates recent;
  recent.Add(lamp, 100);
  recent.Add(click, 100);
  CHECK(recent.MayHaveAnyAfter(99, lamp));
  CHECK_FALSE(recent.MayHaveAnyAfter(100, lamp));
  CHECK_FALSE(recent.MayHaveAnyAfter(99, desk));
  recent.Add(std::vector<Mutation>(100'000, lamp[0]), 200);
  CHECK(recent.MayHaveAnyAfter(199, desk));
  CHECK_FALSE(recent.MayHaveAnyAfter(199, click));
  CHECK_FALSE(recent.MayHaveAnyAfter(200, desk));
}

}  // namespace
}  // namespace trifecta::replication
