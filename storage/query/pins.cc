#include "storage/query/pins.h"

#include <algorithm>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/base/word_head.h"
#include "storage/match/fold_table.h"

namespace trifecta::storage {
namespace {

// Keeps one space between words, and none around them.
std::string WithSingleSpaces(std::string_view text) {
  std::string kept;
  for (const char byte : text) {
    if (byte != ' ' || (!kept.empty() && kept.back() != ' ')) kept += byte;
  }
  if (kept.ends_with(' ')) kept.pop_back();
  return kept;
}

std::string FoldedQuery(std::string_view query) { return WithSingleSpaces(Fold(query)); }

// As in a search, spaces, punctuation and the marks that group digits do not count.
std::vector<QueryWord> WordsOfPin(std::string_view query) {
  std::vector<QueryWord> words = WordsOf(query, false, false);
  if (words.empty() && !FoldedQuery(query).empty()) words.push_back({FoldedQuery(query)});
  return words;
}

std::string KeyOfPin(std::span<const QueryWord> words) {
  std::string key;
  for (const QueryWord& word : words) key += word.spelled();
  return key;
}

Status ValidatePin(std::span<const std::string> group) {
  if (group.size() < 2 || group.size() > 1 + kPinIdsMax)
    return InvalidArgument(StrCat("expected a query and 1 to ", kPinIdsMax, " ids"));
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(group[0]).WithContext("query"));
  if (FoldedQuery(group[0]).empty()) return InvalidArgument("the query is empty");
  for (const std::string& id : group.subspan(1))
    TRIFECTA_RETURN_IF_ERROR(ValidateItemId(id).WithContext("ids"));
  return Status::Ok();
}

}  // namespace

Result<std::shared_ptr<const Pins>> Pins::Compile(Groups groups) {
  auto pins = std::make_shared<Pins>();
  size_t bytes = 0;
  for (size_t group = 0; group < groups.size(); ++group) {
    for (const std::string& member : groups[group]) bytes += member.size();
    if (bytes > kRuleBytesMax) {
      return Status(StatusCode::kTooLarge,
                    StrCat("the pins exceed the limit of ", kRuleBytesMax, " bytes; remove some"));
    }
    if (const Status valid = ValidatePin(groups[group]); !valid.ok())
      return Status(StatusCode::kInvalidCollection,
                    StrCat("pin ", group + 1, ": ", valid.message()));
    const std::string key = KeyOfPin(WordsOfPin(groups[group][0]));
    pins->pins_.push_back({WordHead(key), key, group});
  }
  std::ranges::stable_sort(pins->pins_, {}, &Pin::key);
  pins->groups_ = std::move(groups);
  return std::shared_ptr<const Pins>(std::move(pins));
}

std::span<const Pins::Pin> Pins::Beginning(std::string_view prefix) const {
  const auto first =
      std::ranges::partition_point(pins_, [prefix, head = WordHead(prefix)](const Pin& pin) {
        return pin.head != head ? pin.head < head : pin.key < prefix;
      });
  return {first, std::partition_point(first, pins_.end(), [prefix](const Pin& pin) {
            return pin.key.starts_with(prefix);
          })};
}

std::span<const Pins::Pin> Pins::WithForms(const std::string& key,
                                           std::span<const QueryWord> words) const {
  constexpr size_t kInflectedWordsMax = 5;  // the last ones; their forms multiply
  std::span<const Pin> found = Beginning(key);
  if (found.empty() || words.empty())
    return {found.begin(), std::ranges::upper_bound(found, key, {}, &Pin::key)};
  found = WithForms(key + words[0].spelled(), words.subspan(1));
  if (!found.empty() || words.size() > kInflectedWordsMax) return found;
  if (!key.empty() && words.size() > 1 && words[0].letters == "and")  // for a pin's &
    return WithForms(key, words.subspan(1));
  for (const QueryWord& other : AllInflectionsOf(words[0])) {
    if (found.empty()) found = WithForms(key + other.spelled(), words.subspan(1));
  }
  return found;
}

Pins::Found Pins::For(std::string_view query) const {
  constexpr size_t kBeginningCharactersMin = 3;
  const auto ids_of = [this](const Pin& pin) { return std::span(groups_[pin.group]).subspan(1); };
  const std::vector<QueryWord> words = WordsOfPin(query);
  if (const std::span<const Pin> whole = WithForms("", words); !whole.empty()) {
    if (whole.size() == 1) return {ids_of(whole[0])};
    const auto as_typed = std::ranges::find(whole, FoldedQuery(query), [this](const Pin& pin) {
      return FoldedQuery(groups_[pin.group][0]);
    });
    return {ids_of(as_typed != whole.end() ? *as_typed : whole[0])};
  }
  const std::string key = KeyOfPin(words);
  const std::span<const Pin> begun = Beginning(key);
  // Folding drops accents, but also splits Korean syllables.
  if (begun.empty() || query.ends_with(' ') ||
      std::min(CountCharacters(key), CountCharacters(WithSingleSpaces(query))) <
          kBeginningCharactersMin)
    return {};
  return {ids_of(*std::ranges::min_element(begun, {}, &Pin::group)), true};
}

}  // namespace trifecta::storage
