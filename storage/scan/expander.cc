#include "storage/scan/expander.h"

#include <memory>
#include <utility>

#include "storage/match/deadline.h"
#include "storage/relevance/grams.h"

namespace trifecta::storage {

void Expander::BeginKey(Reading::Kind kind) {
  ExpansionCache::BeginKey(part_, 2 * kind + (query_.options().language.simplifies_han ? 1 : 0),
                           &key_);
}

ExpansionPtr Expander::Find(const auto& fill) {
  constexpr size_t kVisitsWorthKeeping = 16;
  if (ExpansionPtr cached = cache_.Find(key_, part_, &steps_)) return cached;
  const size_t visits_before = finder_.visits();
  auto expansion = std::make_shared<Expansion>();
  if (Expansion::Form form = fill(expansion.get()); form.has_rows())
    expansion->forms.push_back(std::move(form));
  const size_t visits = finder_.visits() - visits_before;
  steps_ += Deadline::kEntrySteps * visits;
  if (visits >= kVisitsWorthKeeping || !expansion->forms.empty()) cache_.Keep(key_, expansion);
  return expansion;
}

ExpansionPtr Expander::Expand(const Reading& reading, bool in_details) {
  BeginKey(reading.kind);
  unsigned rules = reading.rules();
  for (const bool rule :
       {in_details, reading.is_of_one_term(), query_.IsAsTyped(reading), reading.initials.empty()})
    rules = 2 * rules + (rule ? 1 : 0);
  PutVarint(&key_, rules);
  // The letters come last, so that the key of an earlier keystroke is a prefix of this one.
  for (const QueryWord& word : query_.WordsIn(reading))
    key_.append(word.follows_point ? " ." : " ").append(word.spelled());
  return Find([&](Expansion* expansion) -> Expansion::Form {
    if (in_details) return finder_.InDetails(reading);
    if (reading.typos)
      return finder_.OfTypos(reading, FindEarlier(query_.WordsIn(reading)[0].letters).get(),
                             &expansion->branches);
    if (reading.kind != Reading::kSpelling) return finder_.OfWords(reading);
    finder_.AddSpellings(reading, &expansion->forms);
    return {};
  });
}

ExpansionPtr Expander::ExpandGram(const Reading& reading, size_t gram) {
  const std::span<const QueryWord> grams = query_.WordsIn(reading);
  BeginKey(reading.kind);
  key_ += grams[gram].letters;
  return Find(
      [&](Expansion*) { return finder_.OfGram(grams[gram].letters, BeginsPart(grams, gram)); });
}

ExpansionPtr Expander::FindEarlier(std::string_view letters) {
  constexpr size_t kBytesMin = 4;
  for (size_t cut = 1; cut + kBytesMin <= letters.size(); ++cut) {
    if (ExpansionPtr earlier = cache_.Find({key_.data(), key_.size() - cut})) return earlier;
  }
  return nullptr;
}

}  // namespace trifecta::storage
