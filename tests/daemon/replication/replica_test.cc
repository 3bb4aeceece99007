#include "daemon/replication/replica.h"

#include <set>

#include "daemon/replication/peer_budget.h"
#include "daemon/replication/round_messages.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "tests/daemon/replication/mini_cluster.h"
#include "tests/net/ring/ring_samples.h"
#include "tests/support/catch.h"
#include "tests/support/fake_store.h"
#include "tests/support/search_options.h"

namespace trifecta::replication {
namespace {

using test::FakeStore;

// Node 1 of as many as hold every partition, and its store.
class Fixture {
 public:
  explicit Fixture(net::Ring ring = net::SampleRing(3)) { Install(ring); }

  void Install(const net::Ring& ring) {
    ring_ = std::make_shared<const net::Ring>(ring);
    digests_.SetRing(ring);
  }
  void Fill() {
    store_.Observe(&digests_);
    const std::atomic<bool> stop = false;
    REQUIRE(digests_.Fill(store_, stop).ok());
  }

  std::vector<std::string> AnswerAll(const std::vector<std::string>& requests, uint16_t self = 1,
                                     const Replica::Admission& admits = {},
                                     Replica::Deadlines deadlines = {}) {
    Replica::Parts parts;
    parts.store = &store_;
    parts.digests = &digests_;
    parts.status = [] {
      StatusReply status;
      status.words = 7;
      return status;
    };
    Replica replica(std::move(parts));
    const std::vector<std::string_view> views(requests.begin(), requests.end());
    std::vector<std::string> replies;
    replica.Answer(ring_, self, views, &replies, admits, deadlines);
    REQUIRE(replies.size() == requests.size());
    return replies;
  }
  template <typename Reply>
  ReplyHead Ask(const std::string& request, Reply* reply, uint16_t self = 1) {
    return Read(AnswerAll({request}, self).front(), reply);
  }
  template <typename Reply>
  static ReplyHead Read(const std::string& bytes, Reply* reply) {
    ReplyHead head;
    REQUIRE(Decode(bytes, &head, reply).ok());
    return head;
  }

  PartitionFence FenceOf(std::string_view word) const {
    const uint32_t partition = ring_->PartitionOf(word);
    return {partition, ring_->partitions[partition].changed};
  }
  std::vector<PartitionFence> AllFences() const {
    std::vector<PartitionFence> fences;
    for (uint32_t i = 0; i < ring_->partitions.size(); ++i) {
      fences.push_back({i, ring_->partitions[i].changed});
    }
    return fences;
  }
  std::string ReadOf(std::string_view word) const {
    return Encode(StatesRequest{{FenceOf(word)}, {word}});
  }
  std::string WriteOf(std::string_view word, Version version, bool tombstone = false) const {
    WriteRequest request;
    request.fences = {FenceOf(word)};
    request.entries = {{word, version, tombstone}};
    return Encode(request);
  }

  net::RingPtr ring_;
  FakeStore store_;
  DigestTable digests_;
};

std::vector<std::string> WordsOf(const storage::Page& page) {
  std::vector<std::string> words;
  for (size_t i = 0; i < page.size(); ++i) words.emplace_back(page.word(i));
  return words;
}

}  // namespace

TEST_CASE("A full disk takes a deletion that has come together with an addition") {
  Fixture node;
  node.store_.TakeDeletionsOnly();
  const std::vector<std::string> replies =
      node.AnswerAll({node.WriteOf("new", {1, 1}), node.WriteOf("old", {2, 1}, true)});
  WriteReply reply;
  CHECK(Fixture::Read(replies[0], &reply).refusal == Refusal::kDiskFull);
  CHECK(Fixture::Read(replies[1], &reply).refusal == Refusal::kNone);
}

TEST_CASE("Writes that came together are stored as one, and each gets the outcomes of its own") {
  Fixture node;
  int writes = 0;
  node.store_.BeforeWrite([&] { ++writes; });
  WriteRequest two;
  two.fences = node.AllFences();
  two.entries = {{"trial", {2, 1}, false}, {"b", {3, 1}, true}};
  const std::vector<std::string> replies =
      node.AnswerAll({node.WriteOf("trial", {1, 1}), node.ReadOf("none"), Encode(two),
                      node.WriteOf("trial", {1, 1})});
  CHECK(writes == 1);
  WriteReply first, second, third;
  CHECK(Fixture::Read(replies[0], &first).refusal == Refusal::kNone);
  CHECK(Fixture::Read(replies[2], &second).refusal == Refusal::kNone);
  CHECK(Fixture::Read(replies[3], &third).refusal == Refusal::kNone);
  REQUIRE(first.outcomes.size() == 1);
  CHECK((first.outcomes[0].applied && !first.outcomes[0].existed));
  REQUIRE(second.outcomes.size() == 2);
  CHECK((second.outcomes[0].existed && second.outcomes[0].before == Version{1, 1}));
  CHECK((second.outcomes[1].applied && second.outcomes[1].newest == Version{3, 1}));
  REQUIRE(third.outcomes.size() == 1);
  CHECK((!third.outcomes[0].applied && third.outcomes[0].newest == Version{2, 1}));
  StatesReply none;
  CHECK(Fixture::Read(replies[1], &none).refusal == Refusal::kNone);
  CHECK_FALSE(none.states.at(0).known);
}

TEST_CASE("What the caller does not admit is left out, and it hears how much was answered") {
  Fixture node;
  const std::vector<std::string> requests = {node.ReadOf("b"), node.WriteOf("trial", {1, 1}),
                                             node.ReadOf("b")};
  std::vector<size_t> bytes;
  const std::vector<std::string> replies = node.AnswerAll(requests, 1, [&](size_t i, size_t made) {
    bytes.push_back(made);
    return i != 1;
  });
  CHECK(replies[1].empty());
  CHECK(replies[0] == replies[2]);
  CHECK(bytes == std::vector<size_t>{0, replies[0].size(), replies[0].size()});
  CHECK_FALSE(node.store_.Get("trial")->known);
}

TEST_CASE("More entries than the store takes at once are stored in two writes") {
  Fixture node;
  int writes = 0;
  node.store_.BeforeWrite([&] { ++writes; });
  std::vector<std::string> words;
  for (size_t i = 0; i < kWriteEntriesMax; ++i) words.push_back(StrCat(i, "word"));
  WriteRequest request;
  request.fences = node.AllFences();
  for (const std::string& word : words) request.entries.push_back({word, {1, 1}, false});
  const std::vector<std::string> replies =
      node.AnswerAll({node.WriteOf("a", {1, 1}), Encode(request), node.WriteOf("b", {1, 1})});
  CHECK(writes == 3);
  WriteReply reply;
  CHECK(Fixture::Read(replies[1], &reply).refusal == Refusal::kNone);
  CHECK(reply.outcomes.size() == kWriteEntriesMax);
  CHECK(Fixture::Read(replies[2], &reply).refusal == Refusal::kNone);
}

TEST_CASE("A request of an older or a later ring is refused, with the replica's epoch") {
  net::Ring ring = net::SampleRing(3);
  Fixture node(ring);
  StatesReply lookup;
  StatesRequest request{{node.FenceOf("trial")}, {"trial"}};
  request.fences[0].changed -= 1;
  ReplyHead head = node.Ask(Encode(request), &lookup);
  CHECK(head.refusal == Refusal::kStale);
  CHECK(head.epoch == ring.epoch);
  CHECK_FALSE(head.text.empty());
  request.fences[0].changed += 2;
  CHECK(node.Ask(Encode(request), &lookup).refusal == Refusal::kBehind);
  request.fences[0].changed -= 1;
  CHECK(node.Ask(Encode(request), &lookup).refusal == Refusal::kNone);
  CHECK(node.Ask(Encode(request), &lookup, 9).refusal == Refusal::kNotOwner);
  // A later ring has more partitions, where one was divided; an older one, where some were merged.
  request.fences[0] = {8, ring.epoch + 1};
  CHECK(node.Ask(Encode(request), &lookup).refusal == Refusal::kBehind);
  request.fences[0] = {8, ring.epoch};
  CHECK(node.Ask(Encode(request), &lookup).refusal == Refusal::kStale);
}

TEST_CASE("One stale fence among many refuses the whole request") {
  Fixture node;
  WriteRequest request;
  request.fences = node.AllFences();
  request.fences.back().changed -= 1;
  request.entries = {{"trial", {1, 1}, false}};
  WriteReply reply;
  CHECK(node.Ask(Encode(request), &reply).refusal == Refusal::kStale);
  CHECK_FALSE(node.store_.Get("trial")->known);
}

TEST_CASE("Words of partitions that the request does not name are refused") {
  Fixture node;
  const std::string other = "aa";
  REQUIRE(node.FenceOf(other).partition != node.FenceOf("trial").partition);
  WriteRequest write;
  write.fences = {node.FenceOf("trial")};
  write.entries = {{"trial", {1, 1}, false}, {other, {1, 1}, false}};
  WriteReply written;
  CHECK(node.Ask(Encode(write), &written).refusal == Refusal::kNotOwner);
  StatesReply lookup;
  CHECK(node.Ask(Encode(StatesRequest{{node.FenceOf("trial")}, {other}}), &lookup).refusal ==
        Refusal::kNotOwner);
  CHECK_FALSE(node.store_.Get("trial")->known);
}

TEST_CASE("A stream is taken only in the session of the operation under way") {
  const net::Ring before = net::SampleRing(3);
  net::Ring ring = *BeginJoin(before, net::SampleMember(4));
  const std::vector<uint32_t> moves = net::MovesAt(ring, net::MoveStep::kPlanned);
  ring = *AdvanceMoves(ring, moves, net::MoveStep::kWriteBothReadOld);
  ring = *AdvanceMoves(ring, moves, net::MoveStep::kStreaming);
  Fixture node(ring);
  const std::string word = net::WordOf(ring, moves.front());
  WriteRequest request;
  request.fences = {node.FenceOf(word)};
  request.entries = {{word, {1, 1}, false}};
  request.session = ring.change->session;
  WriteReply reply;
  CHECK(node.Ask(Encode(request), &reply, 4).refusal == Refusal::kNone);
  request.session += 1;
  CHECK(node.Ask(Encode(request), &reply, 4).refusal == Refusal::kClosed);
  node.Install(before);
  request.fences = {node.FenceOf(word)};
  CHECK(node.Ask(Encode(request), &reply, 1).refusal == Refusal::kClosed);
}

TEST_CASE("A node that is to own a partition, but not yet, takes nothing of it") {
  const net::Ring ring = *BeginJoin(net::SampleRing(3), net::SampleMember(4));
  Fixture node(ring);
  const std::string word = net::WordOf(ring, net::MovesAt(ring, net::MoveStep::kPlanned).front());
  WriteReply reply;
  CHECK(node.Ask(node.WriteOf(word, {1, 1}), &reply, 4).refusal == Refusal::kNotOwner);
  CHECK(node.Ask(node.WriteOf(word, {1, 1}), &reply, 1).refusal == Refusal::kNone);
}

TEST_CASE("What the store refuses is said as what it is") {
  Fixture node;
  WriteReply reply;
  node.store_.FailWrites({StatusCode::kDiskFull, "no room"});
  ReplyHead head = node.Ask(node.WriteOf("a", {1, 1}), &reply);
  CHECK(head.refusal == Refusal::kDiskFull);
  CHECK(head.text == "no room");
  node.store_.FailWrites({StatusCode::kDataDamaged, "page 7"});
  CHECK(node.Ask(node.WriteOf("a", {1, 1}), &reply).refusal == Refusal::kDamaged);
  node.store_.FailWrites({StatusCode::kIoError, "the log"});
  CHECK(node.Ask(node.WriteOf("a", {1, 1}), &reply).refusal == Refusal::kFailed);
  node.store_.FailWrites({StatusCode::kUnavailable, "the memtable is full"});
  CHECK(node.Ask(node.WriteOf("a", {1, 1}), &reply).refusal == Refusal::kUnavailable);
  node.store_.FailReads({StatusCode::kDataDamaged, "page 7"});
  StatesReply lookup;
  CHECK(node.Ask(node.ReadOf("a"), &lookup).refusal == Refusal::kDamaged);
  ScanReply scan;
  CHECK(node.Ask(Encode(ScanRequest{node.AllFences(), storage::SearchOptions{"", "", 10}}), &scan)
            .refusal == Refusal::kDamaged);
  node.ring_ = nullptr;
  CHECK(node.Ask(Encode(StatesRequest{{{0, 1}}, {"a"}}), &lookup).refusal == Refusal::kUnavailable);
}

TEST_CASE(
    "A replica refuses the requests of releases before 0.4.0, and a search before its round") {
  Fixture node;
  const std::string search =
      Encode(SearchRequest{{node.FenceOf("a")}, {"a", storage::PrefixQuery()}});
  SearchReply reply;
  CHECK(node.Ask(search, &reply).refusal == Refusal::kNone);
  CHECK(node.Ask(Encode(FreshSearchRequest{0, search}), &reply).refusal == Refusal::kUnavailable);
  std::string witnessed = search;
  witnessed.at(6) = 1;
  CHECK(node.Ask(witnessed, &reply).text == "malformed replica message: unknown flags");
  for (const char kind : {2, 5, 10, 11, 12, 13, 15})
    CHECK(node.Ask({1, kind}, &reply).text == "unsupported request");
}

TEST_CASE("Each read is stopped at its own deadline") {
  Fixture node;
  const ScanRequest scan{node.AllFences(), storage::SearchOptions{"", "", 10}};
  const SearchRequest search{node.AllFences(), {"", storage::PrefixQuery()}};
  const auto now = std::chrono::steady_clock::now();
  const std::vector deadlines = {now, now, now + std::chrono::hours(1)};
  const auto replies =
      node.AnswerAll({Encode(scan), Encode(search), Encode(scan)}, 1, {}, deadlines);
  ScanReply page;
  SearchReply found;
  CHECK(Fixture::Read(replies[0], &page).refusal == Refusal::kUnavailable);
  CHECK(Fixture::Read(replies[0], &page).text == kReadTimedOut);
  CHECK(Fixture::Read(replies[1], &found).text == kReadTimedOut);
  CHECK(Fixture::Read(replies[2], &page).refusal == Refusal::kNone);
}

TEST_CASE("A search for a peer stops if the node has no memory for it, and gives its memory back") {
  MemoryPool pool(1 << 20);
  MemoryClaim beyond_the_pool(&pool);
  REQUIRE(beyond_the_pool.Grow(2 << 20));
  const size_t bytes = GENERATE(400 << 10, 600 << 10);
  const bool fits = bytes < 512 << 10;
  {
    PeerBudget budget(0, &pool);
    storage::Deadline deadline(budget.Until(storage::Deadline::kNone));
    CHECK(deadline.Hold(bytes) == fits);
    CHECK(budget.Explain(Status::Ok()).code() ==
          (fits ? StatusCode::kOk : StatusCode::kUnavailable));
  }
  CHECK(pool.stats().bytes == 2 << 20);
}

TEST_CASE("A word whose place is damaged refuses only the request that writes it") {
  Fixture node;
  int writes = 0;
  node.store_.BeforeWrite([&] {
    node.store_.FailWrites(++writes <= 2 ? Status(StatusCode::kDataDamaged, "page 7")
                                         : Status::Ok());
  });
  const std::vector<std::string> replies =
      node.AnswerAll({node.WriteOf("a", {1, 1}), node.WriteOf("b", {1, 1})});
  WriteReply reply;
  CHECK(Fixture::Read(replies[0], &reply).refusal == Refusal::kDamaged);
  CHECK(Fixture::Read(replies[1], &reply).refusal == Refusal::kNone);
}

TEST_CASE("Bytes that are no request are answered with a sentence") {
  Fixture node;
  WriteReply reply;
  CHECK(node.Ask("nonsense", &reply).refusal == Refusal::kFailed);
  CHECK(node.Ask("", &reply).refusal == Refusal::kFailed);
  const std::string cut = node.WriteOf("trial", {1, 1});
  CHECK(node.Ask(cut.substr(0, cut.size() - 1), &reply).refusal == Refusal::kFailed);
}

TEST_CASE("A scan gives entries in order, tombstones too, and says whether they are all") {
  Fixture node;
  node.store_.Put({"a", "tree", "trial", "trie", "tu"});
  const Entry gone{"trick", {9, 1}, true};
  REQUIRE(node.store_.Write({&gone, 1}, {}).ok());
  ScanReply reply;
  CHECK(node.Ask(Encode(ScanRequest{node.AllFences(), storage::SearchOptions{"tr", "", 3}}), &reply)
            .refusal == Refusal::kNone);
  CHECK(WordsOf(reply.page) == std::vector<std::string>{"tree", "trial", "trick"});
  CHECK(reply.page.entry(2).tombstone);
  CHECK_FALSE(reply.end);
  node.Ask(Encode(ScanRequest{node.AllFences(), storage::SearchOptions{"tr", "trick", 3}}), &reply);
  CHECK(WordsOf(reply.page) == std::vector<std::string>{"trie"});
  CHECK(reply.end);
  node.Ask(
      Encode(ScanRequest{node.AllFences(),
                         storage::SearchOptions{"t", "trick", 5, storage::Order::kDescending}}),
      &reply);
  CHECK(WordsOf(reply.page) == std::vector<std::string>{"trial", "tree"});
  CHECK(reply.end);
}

TEST_CASE("A scan tells nothing beyond the partitions that the request names, in either order") {
  Fixture node;
  const net::Ring& ring = *node.ring_;
  std::vector<std::string> words;
  for (const uint32_t i : ring.order) {
    for (const char* end : {"1", "2", "3"}) words.push_back(net::WordOf(ring, i) + end);
  }
  for (const std::string& word : words) {
    const Entry entry{word, {1, 1}, false};
    REQUIRE(node.store_.Write({&entry, 1}, {}).ok());
  }
  const auto order = GENERATE(storage::Order::kAscending, storage::Order::kDescending);
  const uint32_t limit = GENERATE(1U, 2U, 100U);
  // The second to the fourth; the third is not named, but lies between.
  ScanRequest request;
  for (const size_t i : {3, 1}) {
    request.fences.push_back({ring.order[i], ring.partitions[ring.order[i]].changed});
  }
  request.plan = storage::SearchOptions{.limit = limit, .order = order};
  std::vector<std::string> expected(words.begin() + 3, words.begin() + 12);
  if (order == storage::Order::kDescending) std::reverse(expected.begin(), expected.end());
  std::vector<std::string> found;
  ScanReply reply;
  do {
    const std::string after = found.empty() ? "" : found.back();
    request.plan.after.key = after;
    REQUIRE(node.Ask(Encode(request), &reply).refusal == Refusal::kNone);
    for (const std::string& word : WordsOf(reply.page)) found.push_back(word);
    REQUIRE(reply.page.size() <= limit);
  } while (!reply.end);
  CHECK(found == expected);
}

TEST_CASE("A page of long words ends before it is too long for a reply") {
  Fixture node;
  for (int i = 0; i < 5'000; ++i) {
    const std::string word = StrCat(10'000 + i, std::string(kWordBytesMax - 5, 'x'));
    const Entry entry{word, {1, 1}, false};
    REQUIRE(node.store_.Write({&entry, 1}, {}).ok());
  }
  size_t words = 0, replies = 0;
  ScanReply reply;
  std::string after;
  do {
    REQUIRE(
        node.Ask(Encode(ScanRequest{node.AllFences(), storage::SearchOptions{"", after, 10'000}}),
                 &reply)
            .refusal == Refusal::kNone);
    words += reply.page.size();
    ++replies;
    after = reply.page.word(reply.page.size() - 1);
  } while (!reply.end);
  CHECK(words == 5'000);
  CHECK(replies == 2);
}

TEST_CASE("Digests are of whole partitions, and count the live words below a prefix") {
  Fixture node;
  node.Fill();
  for (const std::string_view word : {"a", "trail", "tree", "trial", "trip", "u"}) {
    const Entry entry{word, {1, 1}, word == "tree"};
    REQUIRE(node.store_.Write({&entry, 1}, {}).ok());
  }
  const auto ask = [&](std::string_view word, std::string_view prefix) {
    DigestReply reply;
    REQUIRE(node.Ask(Encode(DigestRequest{{node.FenceOf(word)}, prefix}), &reply).refusal ==
            Refusal::kNone);
    REQUIRE(reply.digests.size() == 1);
    return reply.digests[0];
  };
  const Digest whole = ask("trial", "");
  CHECK(whole == node.digests_.Of(node.ring_->RangeOf(node.FenceOf("trial").partition)));
  CHECK(whole.live >= 3);
  for (const auto& [prefix, live] : {std::pair("tri", 2), {"tr", 3}, {"tree", 0}, {"a", 0}}) {
    INFO(prefix);
    CHECK(ask("trial", prefix).live == static_cast<uint64_t>(live));
    CHECK(ask("trial", prefix).sum == whole.sum);
    CHECK(ask("trial", prefix).entries == whole.entries);
  }
}

TEST_CASE("Digests are given once they are made") {
  Fixture node;
  node.store_.Put({"tree", "trial"});
  DigestReply digests;
  const std::string request = Encode(DigestRequest{{node.FenceOf("tree")}, ""});
  CHECK(node.Ask(request, &digests).refusal == Refusal::kUnavailable);
  node.Fill();
  REQUIRE(node.Ask(request, &digests).refusal == Refusal::kNone);
  CHECK(digests.digests[0].entries == 2);
}

TEST_CASE("A node tells how the live words begin that it holds") {
  Fixture node;
  node.store_.Put({"t", "tree", "trial", "tu"});
  ShardsReply shards;
  REQUIRE(node.Ask(EncodeShardsRequest(), &shards).refusal == Refusal::kNone);
  CHECK(shards.roots == std::vector<std::string>{"", "tr", "tu"});
}

TEST_CASE("The status is what the daemon says, also before there is a ring") {
  Fixture node;
  node.ring_ = nullptr;
  StatusReply status;
  CHECK(node.Ask(EncodeStatusRequest(), &status).refusal == Refusal::kNone);
  CHECK(status.words == 7);
}

}  // namespace trifecta::replication
