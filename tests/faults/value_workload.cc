#include "tests/faults/value_workload.h"

#include <algorithm>
#include <sstream>

#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::faults {

ValueWorkload::ValueWorkload(std::string collection, Type type, Violations* violations)
    : collection_(std::move(collection)),
      has_items_(type == Type::kItems),
      route_(collection_ + (has_items_ ? "/items" : "/words")),
      key_member_(has_items_ ? "id" : "word"),
      violations_(violations) {
  constexpr size_t kActiveWords = 6;
  while (active_.size() < kActiveWords) active_.push_back(NewWord());
}

// The words of all collections start alike, so the same searches match them.
std::string ValueWorkload::NewWord() {
  std::string word = StrCat("trial", states_.size(), "-", collection_);
  states_[word] = {State()};
  return word;
}

void ValueWorkload::Step(size_t /*thread*/, CollectionClient* client) {
  Random& random = client->random();
  std::string& word = active_[random.Below(active_.size())];
  const std::string written = word;
  Write(&word, client);
  Lookup(written, client);
  if (random.Below(4) == 0) Search(client);
  // A word that is left alone shows a write that is lost later.
  if (random.Below(4) == 0) word = NewWord();
}

void ValueWorkload::Write(std::string* word, CollectionClient* client) {
  constexpr uint64_t kPaddingMax = 3'000;
  Random& random = client->random();
  const State before = *states_[*word].begin();
  State after = before;
  CollectionRequest request{"POST", route_, StrCat("{\"", key_member_, R"(":")", *word, "\",")};
  const uint64_t choice = random.Below(6);
  const bool increment = choice == 0 && !before.value.empty();
  if (increment) {
    request.body += R"("increment":1})";
  } else if (choice <= 2 && !before.value.empty()) {
    after.blocked = !before.blocked;
    request.body += StrCat(R"("blocked":)", after.blocked ? "true" : "false", "}");
  } else if (choice == 3 && !before.value.empty()) {
    after.value.clear();
    request = {"DELETE", StrCat(route_, "/", *word)};
  } else if (choice == 4 && !before.value.empty() && !has_items_) {
    request.body += R"("weight":7})";
  } else {
    const std::string padding(random.Below(4) == 0 ? random.Below(kPaddingMax) : 0, '.');
    after.value = StrCat(collection_, "#", ++attempts_, padding);
    if (has_items_) request.body += StrCat(R"("text":"edit )", attempts_, " of ", *word, "\",");
    request.body += StrCat(R"("value":")", after.value, "\"}");
  }

  const CollectionResponse response = client->Send(request);
  if (response.ok()) {
    states_[*word] = {after};
    values_ += after.value != before.value && !after.value.empty() ? 1 : 0;
    blocks_ += after.blocked && !before.blocked ? 1 : 0;
    if (increment && response.json["blocked"].boolean() != before.blocked) {
      violations_->Add("an increment misreports a block: " + response.description);
    }
    return;
  }
  if (!response.failed()) violations_->Add("unexpected response: " + response.description);
  if (response.unknown()) {
    states_[*word].insert(after);
    *word = NewWord();
  }
}

void ValueWorkload::Expect(const std::string& word, const State& seen,
                           const CollectionResponse& response) {
  constexpr size_t kShownBytes = 24;
  const auto describe = [](const State& state) {
    return state.blocked         ? " blocked"
           : state.value.empty() ? " absent"
                                 : " " + state.value.substr(0, kShownBytes);
  };
  const auto found = states_.find(word);
  if (found == states_.end()) {
    return violations_->Add(StrCat("crossed collections: ", word, "; ", response.description));
  }
  std::string expected;
  for (const State& state : found->second) {
    // A lookup does not show the value of a blocked word.
    if (state == seen || (state.blocked && seen.blocked && seen.value.empty())) return;
    expected += describe(state);
  }
  violations_->Add(StrCat("lost a write: ", word, " is", describe(seen), ", expected", expected,
                          "; ", response.description));
}

void ValueWorkload::Lookup(const std::string& word, CollectionClient* client) {
  const CollectionResponse response = client->Send({"GET", StrCat(route_, "/", word)});
  if (response.failed()) return;
  const std::string value(response.json["value"].string());
  if (response.ok() ? value.empty() : response.status != 404) {
    return violations_->Add("unexpected response: " + response.description);
  }
  Expect(word, {value, response.json["blocked"].boolean()}, response);
}

void ValueWorkload::Search(CollectionClient* client) {
  constexpr const char* kQueries[] = {"", "t", "TRI&fold=true", "trail&fold=true&typos=auto",
                                      "trial1&typos=2"};
  const CollectionResponse response =
      client->Send({"GET", StrCat(collection_, "/search?values=true&limit=50&q=",
                                  kQueries[client->random().Below(std::size(kQueries))])});
  if (response.failed() || (values_ == 0 && response.Is("collection_not_found"))) return;
  const JsonValue::Array& words = response.json[has_items_ ? "items" : "results"].array();
  const JsonValue::Array& values = response.json["values"].array();
  if (!response.ok() || words.size() != values.size() ||
      std::ranges::any_of(values, &JsonValue::is_null)) {
    return violations_->Add("unexpected response: " + response.description);
  }
  for (size_t i = 0; i < words.size(); ++i) {
    const JsonValue& word = has_items_ ? words[i]["id"] : words[i];
    Expect(std::string(word.string()), {std::string(values[i].string())}, response);
  }
}

bool ValueWorkload::Finish(CollectionClient* client) {
  if (blocks_ == 0) Step(0, client);
  return blocks_ > 0;
}

void ValueWorkload::Verify(size_t node, CollectionClient* client) {
  std::set<std::string> seen;
  CollectionResponse response;
  for (const bool blocked : {false, true}) {
    response = client->Read(node, StrCat(collection_, "/export", blocked ? "?blocked=true" : ""));
    if (!response.ok()) return violations_->Add("cannot export: " + response.description);
    std::istringstream lines(response.body);
    for (std::string line; std::getline(lines, line) && !ParseExportEnd(line);) {
      const auto json = ParseJson(line);
      if (!json.ok()) return violations_->Add("malformed export: " + response.description);
      const std::string word((*json)[key_member_].string());
      Expect(word, {std::string((*json)["value"].string()), blocked}, response);
      seen.insert(word);
    }
  }
  for (const auto& [word, states] : states_) {
    if (!seen.contains(word)) Expect(word, State(), response);
  }
}

std::string ValueWorkload::Summary() const {
  return StrCat(values_, " values, ", blocks_, " blocks");
}

}  // namespace trifecta::faults
