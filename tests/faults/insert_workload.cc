#include "tests/faults/insert_workload.h"

#include <sstream>
#include <thread>

#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::faults {

void InsertWorkload::Step(size_t /*thread*/, CollectionClient* client) {
  // All threads wake at the start of the same race.
  constexpr std::chrono::milliseconds kRaceInterval{80};
  const auto race = (std::chrono::steady_clock::now() - start_) / kRaceInterval + 1;
  std::this_thread::sleep_until(start_ + race * kRaceInterval);
  Insert(race, client);
  // An earlier race may have been decided before a fault, or on another side of it.
  if (client->random().Below(2) == 0) Insert(client->random().Below(race), client);
}

void InsertWorkload::Insert(uint64_t race, CollectionClient* client) {
  const std::string word = StrCat("trial", race, "-", collection_);
  const std::string value = StrCat(client->random().Next());
  const CollectionResponse response =
      client->Send({"POST", collection_ + "/words",
                    StrCat(R"({"word":")", word, R"(","value":")", value, "\"}"), true});
  const std::lock_guard lock(mutex_);
  Race& known = races_[word];
  if (response.ok()) {
    if (!known.winner.empty()) violations_->Add("a second winner: " + response.description);
    known.winner = value;
    known.exists = true;
    ++won_;
  } else if (response.status == 412 && response.Is("already_exists")) {
    known.exists = true;
    ++lost_;
  } else if (!response.failed()) {
    violations_->Add("unexpected response: " + response.description);
  } else if (response.unknown()) {
    known.unknown.insert(value);
  }
}

bool InsertWorkload::Finish(CollectionClient* client) {
  if (won_ > 0 && lost_ > 0) return true;
  Step(0, client);
  return false;
}

void InsertWorkload::Verify(size_t node, CollectionClient* client) {
  const CollectionResponse response = client->Read(node, collection_ + "/export");
  if (!response.ok()) return violations_->Add("cannot export: " + response.description);
  std::map<std::string, Race> unseen = races_;
  std::istringstream lines(response.body);
  for (std::string line; std::getline(lines, line) && !ParseExportEnd(line);) {
    const auto json = ParseJson(line);
    if (!json.ok()) return violations_->Add("malformed export: " + response.description);
    const auto found = unseen.extract(std::string((*json)["word"].string()));
    if (found.empty()) {
      violations_->Add(StrCat("crossed collections at node ", node, ": ", line));
      continue;
    }
    const Race& race = found.mapped();
    const std::string value((*json)["value"].string());
    if (race.winner.empty() ? !race.unknown.contains(value) : value != race.winner) {
      violations_->Add(StrCat("node ", node, " has ", line, "; the winner is '", race.winner, "'"));
    }
  }
  for (const auto& [word, race] : unseen) {
    if (race.exists) violations_->Add(StrCat("lost an insert: node ", node, " lacks ", word));
  }
}

std::string InsertWorkload::Summary() const {
  return StrCat(won_, " inserts won, ", lost_, " refused");
}

}  // namespace trifecta::faults
