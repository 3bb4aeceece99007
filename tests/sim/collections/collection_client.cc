#include "tests/sim/collections/collection_client.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "daemon/replication/catalog_leases.h"
#include "storage/base/text.h"
#include "tests/sim/collections/sim_collections.h"

namespace trifecta::sim {
namespace {

// Names that begin one another, and words that differ by case, an accent or a typo. Some are also
// words of the default collection, or look like the end of a name or lead.
constexpr std::string_view kNames[] = {"shop", "shop2", "shop-", "sho"};
constexpr std::string_view kWords[] = {"2",     "a",     "ab",    "p", "tri", "trial",
                                       "Trial", "tríal", "trail", "w", "語"};
constexpr std::string_view kPrefixes[] = {"", "", "", "a", "t", "tri", "TRI", "trial", "race", "2"};

constexpr Millis kPatienceMin = 200, kPatienceMax = 3'000;
// A response that is this late is taken for lost.
constexpr Millis kResponseGrace = 500;

}  // namespace

CollectionClient::CollectionClient(SimCluster* cluster, CollectionHistory* history,
                                   const CollectionWorkload& workload, size_t number)
    : cluster_(cluster),
      history_(history),
      workload_(workload),
      random_(cluster->random()->Fork()),
      self_(cluster->AddOutsider(StrCat("collection-client-", number))) {
  for (NodeIndex node = 0; node < cluster->size(); ++node) {
    cluster->network().SetFaults(self_, node, LinkFaults());
    cluster->network().SetFaults(node, self_, LinkFaults());
  }
}

void CollectionClient::Next() {
  cluster_->network().After(self_, 1 + random_.Below(workload_.think_max), [this] {
    if (!is_stopped_) Begin();
  });
}

void CollectionClient::Begin() {
  const auto single = [this](Verb verb) { return [this, verb] { Send(Draw(verb), next_); }; };
  const std::pair<uint64_t, std::function<void()>> choices[] = {
      {workload_.puts, single(Verb::kPut)},
      {workload_.deletes, single(Verb::kDelete)},
      {workload_.blocks, single(Verb::kBlock)},
      {workload_.increments, single(Verb::kIncrement)},
      {workload_.inserts, single(Verb::kInsert)},
      {workload_.lookups, single(Verb::kLookup)},
      {workload_.searches, single(Verb::kSearch)},
      {workload_.counts, single(Verb::kCount)},
      {workload_.drops, single(Verb::kDrop)},
      {workload_.insert_races, [this] { Race(Verb::kInsert, Verb::kInsert); }},
      {workload_.block_races, [this] { Race(Verb::kBlock, Verb::kIncrement); }},
      {workload_.publishes, [this] { Replace(); }}};
  uint64_t sum = 0;
  for (const auto& choice : choices) sum += choice.first;
  uint64_t drawn = random_.Below(sum);
  for (const auto& [frequency, begin] : choices) {
    if (drawn < frequency) return begin();
    drawn -= frequency;
  }
}

CollectionRequest CollectionClient::Draw(Verb verb) {
  CollectionRequest request{.verb = verb};
  request.name = kNames[random_.Below(std::size(kNames))];
  request.words.emplace_back(kWords[random_.Below(std::size(kWords))]);
  if (random_.Below(2) == 0) request.weight = random_.Below(10);
  if (verb == Verb::kSearch || verb == Verb::kCount) DrawSearch(&request);
  return request;
}

void CollectionClient::DrawSearch(CollectionRequest* request) {
  request->words.front() = kPrefixes[random_.Below(std::size(kPrefixes))];
  if (request->verb == Verb::kCount) return;
  if (random_.Below(3) == 0) request->limit = 1 + random_.Below(5);
  if (random_.Below(3) == 0) {
    if (random_.Below(2) == 0) request->order = storage::Order::kDescending;
    return;
  }
  request->order = storage::Order::kRanked;
  request->fold = random_.Below(2) == 0;
  request->typos = static_cast<unsigned>(random_.Below(3));
}

// Nothing else writes the word, so whatever wins has to stay.
void CollectionClient::Race(Verb first, Verb others) {
  CollectionRequest request = Draw(first);
  request.words.front() = StrCat("race", history_->requests.size());
  Send(request, [this](const CollectionRequest& ended) {
    Send({.name = ended.name, .words = ended.words}, next_);
  });
  request.verb = others;
  for (int rival = 0; rival < 2; ++rival) {
    cluster_->network().After(self_, random_.Below(8),
                              [this, request] { Send(request, [](const CollectionRequest&) {}); });
  }
}

// Loads a hidden generation and publishes it.
void CollectionClient::Replace() {
  Send(Draw(Verb::kNewGeneration), [this](const CollectionRequest& made) {
    if (made.outcome != Outcome::kOk) return Next();
    CollectionRequest load{.verb = Verb::kPut, .name = made.name, .words = made.words};
    load.hidden = made.generation;
    for (const std::string_view word : kWords) {
      if (word != load.words.front() && random_.Below(2) == 0) load.words.emplace_back(word);
    }
    Send(std::move(load), [this](const CollectionRequest& loaded) {
      if (loaded.outcome != Outcome::kOk) return Next();
      Send({.verb = Verb::kPublish, .name = loaded.name, .hidden = loaded.hidden}, next_);
    });
  });
}

void CollectionClient::ReadEverything(NodeIndex node, Millis patience) {
  for (const std::string_view name : kNames) {
    for (const Verb verb : {Verb::kSearch, Verb::kCount}) {
      SendTo(node, patience, {.verb = verb, .name = std::string(name), .words = {""}},
             [this](const CollectionRequest& read) {
               if (read.outcome == Outcome::kOk) return;
               cluster_->Report(Rule::kNotServing, StrCat(read.name, ": ", read.failure, "\n"));
             });
    }
  }
}

void CollectionClient::Send(CollectionRequest request, const Then& then) {
  if (is_stopped_) return;
  const NodeIndex node = random_.Below(cluster_->size());
  SendTo(node, kPatienceMin + random_.Below(kPatienceMax - kPatienceMin), std::move(request), then);
}

void CollectionClient::SendTo(NodeIndex node, Millis patience, CollectionRequest draft,
                              const Then& then) {
  CollectionRequest* const request = &history_->requests.emplace_back(std::move(draft));
  request->node = node;
  request->begin = ++history_->events;
  request->began_at = cluster_->now();
  request->deadline = cluster_->now() + patience;
  if (request->verb == Verb::kPut || request->verb == Verb::kInsert) {
    request->value = Value(StrCat("v", request->begin));
  }
  const auto end = [this, request, then](Outcome outcome) {
    if (request->outcome != Outcome::kOpen) return;
    request->outcome = outcome;
    request->end = ++history_->events;
    request->ended_at = cluster_->now();
    then(*request);
  };
  SimNetwork& network = cluster_->network();
  if (!network.running(node)) {
    return network.After(self_, kPatienceMin, [end] { end(Outcome::kFailed); });
  }
  const Millis wait = ReplacesGeneration(request->verb) ? replication::kCatalogLeaseWait : 0;
  network.After(self_, patience + wait + kResponseGrace, [end] { end(Outcome::kUnknown); });
  network.Carry(self_, node, 1, [this, node, request, end] {
    cluster_->node(node).collections().Execute(request, [this, node, end](Outcome outcome) {
      cluster_->network().Carry(node, self_, 1, [end, outcome] { end(outcome); });
    });
  });
}

}  // namespace trifecta::sim
