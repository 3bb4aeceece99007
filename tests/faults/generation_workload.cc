#include "tests/faults/generation_workload.h"

#include <algorithm>

#include "storage/base/text.h"

namespace trifecta::faults {
namespace {

// Every generation is loaded with this word, so it shows whether a block was kept.
constexpr char kBlockedWord[] = "banned";
constexpr char kSearchAll[] = "/search?q=&limit=1000";

}  // namespace

GenerationWorkload::GenerationWorkload(std::string prefix, std::vector<Change> cycle,
                                       Violations* violations)
    : prefix_(std::move(prefix)), cycle_(std::move(cycle)), violations_(violations) {}

std::string GenerationWorkload::Name(size_t collection) const {
  return StrCat(prefix_, collection);
}

GenerationWorkload::Contents GenerationWorkload::WordsOfGeneration() const {
  Contents words = {kBlockedWord};
  for (char first = 'a'; first <= 'h'; ++first) words.insert(StrCat(first, prefix_, changes_));
  return words;
}

void GenerationWorkload::Step(size_t thread, CollectionClient* client) {
  if (thread == 0) return Advance(client);
  std::unique_lock lock(mutex_);
  const size_t collection = client->random().Below(4) == 0
                                ? client->random().Below(histories_.size())
                                : histories_.size() - 1;
  const size_t oldest = histories_[collection].acknowledged;
  lock.unlock();
  const CollectionResponse response = client->Send({"GET", Name(collection) + kSearchAll});
  if (!response.failed()) CheckSearch(collection, oldest, response);
}

void GenerationWorkload::Begin() {
  const std::lock_guard lock(mutex_);
  if (std::exchange(in_flight_, false)) {
    histories_.emplace_back();
    blocked_ = false;
  }
  Contents next = histories_.back().contents.back();
  switch (change()) {
    case Change::kAdd:
      next.insert(StrCat(prefix_, changes_));
      break;
    case Change::kBlock:
      blocked_ = true;
      break;
    case Change::kPublish:
      next = WordsOfGeneration();
      generation_.clear();
      break;
    case Change::kDrop:
      next.clear();
      blocked_ = false;
      break;
  }
  if (blocked_) next.erase(kBlockedWord);
  histories_.back().contents.push_back(std::move(next));
  pending_ = true;
}

void GenerationWorkload::Advance(CollectionClient* client) {
  if (!pending_) Begin();
  const CollectionResponse response = Attempt(client);
  // A late publish is harmless: its generation is current or stale.
  in_flight_ = in_flight_ || (response.in_flight && change() != Change::kPublish);
  if (!response.ok()) {
    if (!response.failed()) violations_->Add("unexpected response: " + response.description);
    return;
  }
  publishes_ += change() == Change::kPublish ? 1 : 0;
  drops_ += change() == Change::kDrop ? 1 : 0;
  ++changes_;
  pending_ = false;
  const std::lock_guard lock(mutex_);
  ++histories_.back().acknowledged;
}

CollectionResponse GenerationWorkload::Attempt(CollectionClient* client) {
  const std::string name = Name(histories_.size() - 1);
  switch (change()) {
    case Change::kAdd:
      return client->Send({"PUT", StrCat(name, "/words/", prefix_, changes_)});
    case Change::kBlock:
      return client->Send(
          {"POST", name + "/words", StrCat(R"({"word":")", kBlockedWord, R"(","blocked":true})")});
    case Change::kPublish:
      return Publish(name, client);
    case Change::kDrop:
      return client->Send({"DELETE", name});
  }
  return {};
}

CollectionResponse GenerationWorkload::Publish(const std::string& name, CollectionClient* client) {
  const Contents words = WordsOfGeneration();
  if (generation_.empty()) {
    CollectionResponse created = client->Send({"POST", name + "/generations"});
    if (!created.ok()) return created;
    const std::string generation(created.json["generation"].string());
    std::string lines;
    for (const std::string& word : words) lines += StrCat(R"({"word":")", word, "\"}\n");
    CollectionResponse loaded =
        client->Send({"POST", StrCat(name, "/bulk?generation=", generation), lines});
    if (!loaded.ok()) return loaded;  // the next attempt abandons this generation
    generation_ = generation;
  }
  return client->Send(
      {"POST", name + "/publish",
       StrCat(R"({"generation":")", generation_, R"(","expect":)", words.size(), "}")});
}

void GenerationWorkload::CheckSearch(size_t collection, size_t oldest,
                                     const CollectionResponse& response) {
  if (!response.ok() && !response.Is("collection_not_found")) {
    return violations_->Add("unexpected response: " + response.description);
  }
  Contents found;
  for (const JsonValue& word : response.json["results"].array()) found.emplace(word.string());
  const std::lock_guard lock(mutex_);
  const std::vector<Contents>& all = histories_[collection].contents;
  // A search is not a snapshot: it may see a concurrent block, and miss the add before that.
  Contents with_unblocked = found;
  with_unblocked.insert(kBlockedWord);
  for (auto state = all.begin() + oldest; state != all.end(); ++state) {
    if (*state == found) return;
    const auto hides_it_later = [&](const Contents& later) {
      return !later.contains(kBlockedWord) && std::ranges::includes(later, found);
    };
    if (*state == with_unblocked && std::any_of(state + 1, all.end(), hides_it_later)) return;
  }
  std::string expected;
  for (const std::string& word : all[oldest]) expected += " " + word;
  const bool stale = std::ranges::find(all, found) != all.end();
  violations_->Add(StrCat(stale ? "earlier contents came back: " : "wrong contents: ",
                          response.description, "; acknowledged:", expected));
}

bool GenerationWorkload::Finish(CollectionClient* client) {
  const auto finished = [this] { return !pending_ && publishes_ + drops_ > 0; };
  if (!finished()) Advance(client);
  return finished();
}

void GenerationWorkload::Verify(size_t node, CollectionClient* client) {
  for (size_t collection = 0; collection < histories_.size(); ++collection) {
    CheckSearch(collection, histories_[collection].acknowledged,
                client->Read(node, Name(collection) + kSearchAll));
  }
}

std::string GenerationWorkload::Summary() const {
  return StrCat(publishes_, " publishes, ", drops_, " drops");
}

}  // namespace trifecta::faults
