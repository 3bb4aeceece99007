#include "tests/sim/collections/collection_client.h"

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>

#include "daemon/catalog/catalog_leases.h"
#include "storage/base/item.h"
#include "storage/base/text.h"
#include "storage/query/item_matcher.h"
#include "tests/sim/collections/sim_collections.h"

namespace trifecta::sim {
namespace {

// Names that begin one another, and words that differ by case, an accent or a typo. Some are also
// words of the default collection, or look like the end of a name or lead.
constexpr std::string_view kNames[] = {"shop", "shop2", "shop-", "sho"};
constexpr std::string_view kWords[] = {"2",     "a",     "ab",    "p", "tri", "trial",
                                       "Trial", "tríal", "trail", "w", "語"};
constexpr std::string_view kPrefixes[] = {"", "", "", "a", "t", "tri", "TRI", "trial", "race", "2"};

// Few terms, so that edits make items enter and leave results. Some are a typo or two apart.
constexpr std::string_view kTerms[] = {"York", "Yolk", "new", "Leeds", "leads", "St.Lëeds", "東京"};
constexpr std::string_view kTyped[] = {"", "y", "york", "yrok", "ne", "le", "leeds", "leadz", "京"};
constexpr std::string_view kTags[] = {"size=big", "size=small", "size=any", "sale"};

constexpr Millis kPatienceMin = 200, kPatienceMax = 3'000;
// A response that is this late is taken for lost.
constexpr Millis kResponseGrace = 500;
// From leaving one node to writing through the next.
constexpr Millis kFailoverTime = 30;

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
      {workload_.searches, [this] { Search(Draw(Verb::kSearch)); }},
      {workload_.counts, single(Verb::kCount)},
      {workload_.drops, single(Verb::kDrop)},
      {workload_.insert_races, [this] { Race(Verb::kInsert, Verb::kInsert); }},
      {workload_.block_races, [this] { Race(Verb::kBlock, Verb::kIncrement); }},
      {workload_.counter_races, [this] { RaceForCounter(); }},
      {workload_.part_races, [this] { RaceForParts(); }},
      {workload_.publishes, [this] { Replace(); }}};
  uint64_t sum = 0;
  for (const auto& choice : choices) sum += choice.first;
  uint64_t drawn = random_.Below(sum);
  for (const auto& [frequency, begin] : choices) {
    if (drawn < frequency) return begin();
    drawn -= frequency;
  }
}

std::span<const std::string_view> CollectionClient::names() const {
  if (workload_.items) return {&kItemsCollection, 1};
  return kNames;
}

CollectionRequest CollectionClient::Draw(Verb verb) {
  CollectionRequest request{.verb = verb};
  request.name = names()[random_.Below(names().size())];
  request.words.emplace_back(kWords[random_.Below(std::size(kWords))]);
  if (workload_.items) {
    request.weight = random_.Below(4);  // many ties
  } else if (random_.Below(2) == 0) {
    request.weight = random_.Below(10);
  }
  if (verb == Verb::kSearch || verb == Verb::kCount) DrawSearch(&request);
  return request;
}

void CollectionClient::DrawSearch(CollectionRequest* request) {
  request->words.front() = kPrefixes[random_.Below(std::size(kPrefixes))];
  if (request->verb == Verb::kCount) return;
  if (workload_.items) return DrawItemSearch(request);
  if (random_.Below(3) == 0) request->limit = 1 + random_.Below(5);
  if (random_.Below(3) == 0) {
    if (random_.Below(2) == 0) request->order = storage::Order::kDescending;
    return;
  }
  request->order = storage::Order::kRanked;
  request->fold = random_.Below(2) == 0;
  request->typos = static_cast<unsigned>(random_.Below(3));
}

void CollectionClient::DrawItemSearch(CollectionRequest* request) {
  std::string typed(kTyped[random_.Below(std::size(kTyped))]);
  if (random_.Below(3) == 0) StrAppend(&typed, " ", kTyped[random_.Below(std::size(kTyped))]);
  std::vector<std::string> tags;
  while (random_.Below(4) == 0) tags.emplace_back(kTags[random_.Below(std::size(kTags))]);
  std::vector<storage::Clause> filters;
  storage::AppendTagClauses(tags, &filters);
  request->words = {""};
  std::optional<storage::RelevanceOptions> relevance;
  if (random_.Below(2) == 0) relevance.emplace().match_all = random_.Below(4) == 0;
  if (relevance) relevance->strength_min = static_cast<storage::Strength>(random_.Below(3));
  if (relevance && random_.Below(4) == 0)
    relevance->synonyms.push_back({0, 1, std::string(kTerms[random_.Below(std::size(kTerms))])});
  request->items = *storage::ItemQuery::Parse(typed, std::move(filters), std::move(relevance));
  request->order = storage::Order::kRanked;
  request->typos = static_cast<unsigned>(random_.Below(3));
  if (random_.Below(4) != 0) request->limit = 1 + random_.Below(5);
}

Value CollectionClient::DrawItem(const std::string& unique) {
  const auto term = [this] { return std::string(kTerms[random_.Below(std::size(kTerms))]); };
  Item item{.id = {}, .text = term(), .value = unique};
  while (random_.Below(3) == 0) StrAppend(&item.text, " ", term());
  if (random_.Below(4) == 0) item.aliases.push_back(term());
  for (const std::string_view tag : kTags) {
    if (random_.Below(3) == 0) item.tags.emplace_back(tag);
  }
  return EncodeItem(item);
}

void CollectionClient::Search(const CollectionRequest& request) {
  Send(request, [this, request](const CollectionRequest& ended) {
    const storage::Page& page = ended.entries;
    if (!ended.items || ended.outcome != Outcome::kOk || page.size() < ended.limit ||
        random_.Below(4) == 0) {
      return Next();
    }
    const Entry last = page.entry(page.size() - 1);
    CollectionRequest next = request;
    storage::ItemMatcher matcher(ended.items.get(), ended.typos);
    next.after =
        storage::Cursor::At(matcher.KeyOf(TextOf(last.word), last.weight, last.value.bytes()));
    Search(next);
  });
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

void CollectionClient::RaceForCounter() {
  using enum replication::MutationKind;
  // kPut would reset the weight of a blocked entry and undo patches, so each has its own key.
  const std::pair<const char*, replication::MutationKind> keys[] = {
      {"blocked", kBlock}, {"rewritten", kPut}, {"patched", kPatch}};
  const auto [key, own] = keys[random_.Below(std::size(keys))];
  const replication::MutationKind kinds[] = {kIncrement,
                                             kIncrement,
                                             kIncrement,
                                             kSettle,
                                             kInsert,
                                             own,
                                             own == kPatch ? kPatch : kUnblockWord};
  CollectionRequest request{.verb = Verb::kCounter, .name = "counters", .words = {key}};
  if (own != kBlock) request.value = EncodeItem({key, key});
  for (int rival = 0; rival < 3; ++rival) {
    request.update = kinds[random_.Below(std::size(kinds))];
    Send(
        request, rival == 0 ? next_ : [](const CollectionRequest&) {});
  }
}

void CollectionClient::RaceForParts() {
  using enum replication::MutationKind;
  constexpr replication::MutationKind kKinds[] = {kPut,    kPut,    kPut,       kPut,
                                                  kPut,    kPatch,  kIncrement, kDelete,
                                                  kSettle, kSettle, kSettle,    kSettle};
  CollectionRequest request{
      .verb = Verb::kParts, .name = "parts", .words = {random_.Below(2) == 0 ? "link" : "sale"}};
  for (int rival = 0; rival < 3; ++rival) {
    request.update = kKinds[random_.Below(std::size(kKinds))];
    request.named =
        static_cast<WordParts>(random_.Below(2) == 0 ? 0 : 1 + random_.Below(kBothParts));
    request.removed = static_cast<WordParts>(
        random_.Below(4) == 0 ? request.named & (1 + random_.Below(kBothParts)) : 0);
    if (request.update == kDelete) request.named = request.removed = kBothParts;
    if (request.update == kIncrement) request.named &= kExpiryPart;
    if (request.update == kSettle) request.named = 0;
    Send(
        request, rival == 0 ? next_ : [](const CollectionRequest&) {});
  }
}

// Loads a hidden generation and publishes it.
void CollectionClient::Replace() {
  Send(Draw(Verb::kNewGeneration), [this](const CollectionRequest& made) {
    if (made.outcome != Outcome::kOk) return Next();
    CollectionRequest load{.verb = Verb::kPut, .name = made.name, .words = made.words};
    load.hidden = made.generation;
    if (workload_.items) load.weight = made.weight;
    for (const std::string_view word : kWords) {
      if (word != load.words.front() && random_.Below(2) == 0) load.words.emplace_back(word);
    }
    Send(load, [this](const CollectionRequest& loaded) {
      if (loaded.outcome != Outcome::kOk) return Next();
      Send({.verb = Verb::kPublish, .name = loaded.name, .hidden = loaded.hidden}, next_);
    });
  });
}

void CollectionClient::ReadEverything(NodeIndex node, Millis patience) {
  for (const std::string_view name : names()) {
    for (const Verb verb : {Verb::kSearch, Verb::kCount}) {
      SendTo(node, patience, {.verb = verb, .name = std::string(name), .words = {""}},
             [this](const CollectionRequest& read) {
               if (read.outcome == Outcome::kOk) return;
               cluster_->Report(Rule::kNotServing, StrCat(read.name, ": ", read.failure, "\n"));
             });
    }
  }
}

void CollectionClient::Send(const CollectionRequest& request, const Then& then) {
  if (is_stopped_) return;
  const NodeIndex node = random_.Below(cluster_->size());
  CollectionRequest attempt = request;
  if (workload_.impatient > 0 &&
      (request.verb == Verb::kPut || request.update == replication::MutationKind::kPatch) &&
      random_.Below(100) < workload_.impatient) {
    attempt.leaves_after = 1 + random_.Below(kPatienceMin * 5);
  }
  SendTo(node, kPatienceMin + random_.Below(kPatienceMax - kPatienceMin), attempt,
         [this, request, then](const CollectionRequest& ended) {
           if (ended.link.is_closed) {
             return cluster_->network().After(self_, kFailoverTime,
                                              [this, request, then] { Send(request, then); });
           }
           const bool repeats = workload_.repeats && ended.responded &&
                                ended.outcome == Outcome::kUnknown &&
                                (ended.verb == Verb::kPut || ended.patch);
           repeats ? Send(request, then) : then(ended);
         });
}

void CollectionClient::SendTo(NodeIndex node, Millis patience, CollectionRequest draft,
                              const Then& then) {
  CollectionRequest* const request = &history_->requests.emplace_back(std::move(draft));
  request->node = node;
  request->begin = ++history_->events;
  request->began_at = cluster_->now();
  request->deadline = cluster_->now() + patience;
  if (request->verb == Verb::kPut || request->verb == Verb::kInsert) {
    const std::string unique = StrCat("v", request->begin);
    request->value = workload_.items ? DrawItem(unique) : Value(unique);
  } else if (workload_.items && request->verb == Verb::kIncrement && random_.Below(2) == 0) {
    request->value = DrawItem(StrCat("v", request->begin));
  }
  if (request->verb == Verb::kCounter && request->update == replication::MutationKind::kPatch) {
    const std::string text =
        StrCat(R"({"value":{")", request->patched_member(), "\":", request->begin, "}}");
    request->patch = ParseItemPatch(text, request->words.front())->patch;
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
  if (request->leaves_after != 0) {
    network.After(self_, request->leaves_after, [request, end] {
      request->link.is_closed = request->outcome == Outcome::kOpen;
      end(Outcome::kUnknown);
    });
  }
  network.Carry(self_, node, 1, [this, node, request, end] {
    cluster_->node(node).collections().Execute(
        history_, request, [this, node, request, end](Outcome outcome) {
          cluster_->network().Carry(node, self_, 1, [request, end, outcome] {
            request->responded = request->outcome == Outcome::kOpen;
            end(outcome);
          });
        });
  });
}

}  // namespace trifecta::sim
