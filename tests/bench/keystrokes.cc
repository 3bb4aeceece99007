#include "tests/bench/keystrokes.h"

#include <algorithm>

#include "net/url.h"
#include "storage/base/random.h"
#include "storage/json/json.h"
#include "storage/match/query.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

constexpr size_t kPhrasesPerTypo = 10;
// Mistyped() may change nothing, and never changes a phrase of one or two bytes.
constexpr int kTypoAttempts = 8;
constexpr size_t kResultsPerSearch = 10;
// Fewer queries without a match say too little about typo correction.
constexpr size_t kUnmatchedMin = 20;
constexpr std::string_view kResultsBegin = R"({"results":[)";

size_t CountResults(std::string_view body) {
  size_t count = 0;
  bool in_string = false;
  for (size_t i = kResultsBegin.size(); i < body.size() && (in_string || body[i] != ']'); ++i) {
    if (body[i] == '\\') {
      ++i;
    } else if (body[i] == '"') {
      in_string = !in_string;
      count += in_string ? 1 : 0;
    }
  }
  return count;
}

}  // namespace

Keystrokes::Keystrokes(const PhraseList& list, const PhraseSampler& sampler)
    : list_(list), sampler_(sampler) {}

std::string_view Keystrokes::Next() {
  User& user = users_[keystrokes_++ % users_.size()];
  if (user.typed >= user.phrase.size()) user = {NextPhrase(), 0};
  ++user.typed;
  while (IsWithinCharacter(user.phrase, user.typed)) ++user.typed;
  return std::string_view(user.phrase).substr(0, user.typed);
}

std::string Keystrokes::NextPhrase() {
  const std::string_view phrase = list_.phrases()[sampler_.Draw(&random_)];
  std::string typed(phrase);
  if (++phrases_ % kPhrasesPerTypo != 0) return typed;
  for (int i = 0; i < kTypoAttempts && typed == phrase; ++i) typed = Mistyped(phrase, 1, random_());
  return typed;
}

std::string JsonString(std::string_view phrase) {
  std::string json = "\"";
  for (const char byte : phrase) {
    if (byte == '\\' || byte == '"') json += '\\';
    json += byte;
  }
  return json + '"';
}

namespace {

// Folding can fill a page with heavier phrases that differ from the query in their hyphens.
bool FirstResultMatches(std::string_view body, std::string_view query) {
  const JsonValue json = Must(ParseJson(body));
  const std::string_view first = json["results"].array().front().string();
  return storage::Query(query, true, 0).ClosenessOf(first) != storage::Closeness::kNone;
}

}  // namespace

void CheckResponses(const PhraseList& list, const std::vector<LoadSample>& samples, Expect expect) {
  size_t unmatched = 0, corrected = 0;
  for (const auto& [target, body] : samples) {
    const std::string query =
        Must(net::ParseQuery(std::string_view(target).substr(target.find('?') + 1))).at(0).second;
    const std::vector<size_t> top = list.Top(query, kResultsPerSearch, true);
    std::string expected(kResultsBegin);
    bool overlaps = top.empty();
    for (const size_t i : top) {
      const std::string phrase = JsonString(list.phrases()[i]);
      expected += (i == top.front() ? "" : ",") + phrase;
      overlaps = overlaps || body.find(phrase) != std::string::npos;
    }
    expected += "]}";
    const size_t count = CountResults(body);
    const bool plausible =
        body.starts_with(kResultsBegin) && count >= top.size() && count <= kResultsPerSearch &&
        (overlaps || expect == Expect::kAsMany || FirstResultMatches(body, query));
    if (expect == Expect::kTop ? body != expected : !plausible) {
      std::string message = "wrong response to " + target;
      Die(message.append(": ").append(body).append("; the list has ").append(expected));
    }
    unmatched += top.empty() ? 1 : 0;
    corrected += top.empty() && count > 0 ? 1 : 0;
  }
  if (expect == Expect::kCorrected && unmatched >= kUnmatchedMin && corrected < unmatched / 2) {
    Die("typos are not corrected: only " + std::to_string(corrected) + " of " +
        std::to_string(unmatched) + " mistyped queries had results");
  }
}

std::string ValueOf(std::string_view phrase) {
  Random random(std::hash<std::string_view>()(phrase));
  std::string value = "\"";
  while (value.size() + 1 < kValueBytes) {
    const auto character = static_cast<char>(' ' + random.Below('~' - ' ' + 1));
    if (character != '"' && character != '\\') value += character;
  }
  return value + '"';
}

void CheckValues(const std::vector<LoadSample>& samples) {
  for (const LoadSample& sample : samples) {
    const JsonValue json = Must(ParseJson(sample.body));
    const auto same = [](const JsonValue& word, const JsonValue& value) {
      return ValueOf(word.string()) == JsonString(value.string());
    };
    if (!std::ranges::equal(json["results"].array(), json["values"].array(), same)) {
      Die("wrong values in the response to " + sample.target + ": " + sample.body);
    }
  }
}

}  // namespace trifecta::bench
