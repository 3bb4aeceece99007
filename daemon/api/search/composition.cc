#include "daemon/api/search/composition.h"

#include <algorithm>
#include <cassert>
#include <unordered_map>
#include <utility>

#include "storage/base/entry.h"
#include "storage/base/text.h"
#include "storage/match/terms.h"

namespace trifecta::daemon {
namespace {

constexpr size_t kTailWordsMax = 3, kItemsPerTail = 64, kItemsMax = 1'000;
// So many similar suggestions follow so many completions.
constexpr size_t kLeadingCompletions = 5, kEarlySimilar = 3;

}  // namespace

Composition::Composition(std::string query, size_t limit, uint64_t min_weight,
                         const storage::BlockedTerms* blocked)
    : query_(std::move(query)),
      phrase_(query_),
      limit_(limit),
      min_weight_(min_weight),
      blocked_(blocked),
      tail_words_(std::min(kTailWordsMax, phrase_.words().size())) {
  if (!phrase_.words().empty()) SkipMerePunctuation();
}

// No index has such a phrase, so its search would read every item.
void Composition::SkipMerePunctuation() {
  if (storage::TermsOfQuery(Next()->text).empty()) kind_ = Suggestion::kSimilar;
}

size_t Composition::HeadWords() const {
  return kind_ == Suggestion::kEnding ? phrase_.words().size() - tail_words_ : 0;
}

std::optional<Composition::Search> Composition::Next() const {
  if (!kind_) return std::nullopt;
  // Spare items make up for those that fold like others.
  const size_t limit =
      std::max({2 * limit_, kind_ == Suggestion::kEnding ? kItemsPerTail : 0, wider_limit_});
  const size_t begin =
      phrase_.words().empty() ? query_.size() : phrase_.words()[HeadWords()].source;
  return Search{*kind_, query_.substr(begin), limit};
}

// Each search must reach the minimum by itself. If their weights added up, the kind of a suggestion
// would tell that a rare query is stored.
void Composition::Take(std::span<const Found> items) {
  assert(kind_);
  const Suggestion::Kind kind = *kind_;
  const bool has_words = !phrase_.words().empty();
  const storage::Phrase::Word tail =
      has_words ? phrase_.words()[HeadWords()] : storage::Phrase::Word();
  const std::string_view sought = std::string_view(phrase_.folded()).substr(tail.folded),
                         head = std::string_view(query_).substr(0, tail.source);
  std::vector<Suggestion> found;
  std::unordered_map<std::string, size_t> places;
  bool has_blocked = false;
  const auto is_blocked = [&](std::string_view one) {
    const bool has_term = blocked_ != nullptr && blocked_->AreIn(one);
    has_blocked |= has_term;
    return has_term;
  };
  // A search for mere punctuation finds every item.
  if (kind == Suggestion::kSimilar && storage::TermsOfQuery(query_).empty()) items = {};
  storage::Phrase text;
  for (const Found& item : items) {
    if (is_blocked(item.text)) continue;
    text.Assign(item.text);
    const storage::Phrase::Word* const begin =
        text.Find(kind == Suggestion::kSimilar ? "" : sought);
    if (begin == nullptr) continue;  // the caller may not see the text that has matched
    std::string folded =
        phrase_.folded().substr(0, tail.folded).append(text.folded(), begin->folded);
    if (folded.ends_with(' ')) folded.pop_back();
    const auto [place, is_new] = places.try_emplace(folded, found.size());
    if (is_new) {
      found.push_back({StrCat(tail.folded == 0 ? "" : head, item.text.substr(begin->source)), kind,
                       std::move(folded)});
    }
    uint64_t& weight = found[place->second].weight;
    weight = std::min(kWeightMax, weight + item.weight);
  }
  if (kind != Suggestion::kSimilar) {
    std::ranges::stable_sort(found, {}, [kind](const Suggestion& one) {
      return std::pair(~one.weight, kind == Suggestion::kEnding ? one.folded.size() : 0);
    });
  }
  std::vector<Suggestion>& list = kind == Suggestion::kSimilar ? similar_ : completions_;
  const size_t before = list.size();
  for (Suggestion& one : found) {
    if (list.size() < limit_ && one.weight >= min_weight_ &&
        std::ranges::count(completions_, one.folded, &Suggestion::folded) == 0 &&
        !is_blocked(one.text))
      list.push_back(std::move(one));
  }
  if (has_blocked && list.size() < limit_ && items.size() == Next()->limit &&
      items.size() < kItemsMax) {
    list.resize(before);
    wider_limit_ = std::min(kItemsMax, 8 * items.size());
    return;
  }

  wider_limit_ = 0;
  if (kind == Suggestion::kEnding) --tail_words_;
  const bool is_full = completions_.size() == limit_;
  if (kind == Suggestion::kSimilar || !has_words || (is_full && limit_ <= kLeadingCompletions)) {
    kind_.reset();
  } else {
    kind_ = is_full || tail_words_ == 0 ? Suggestion::kSimilar : Suggestion::kEnding;
    SkipMerePunctuation();
  }
}

std::vector<Suggestion> Composition::Page() const {
  std::vector<Suggestion> page = completions_;
  const auto early = std::min<ptrdiff_t>(kEarlySimilar, std::ssize(similar_));
  page.insert(page.begin() + std::min<ptrdiff_t>(kLeadingCompletions, std::ssize(page)),
              similar_.begin(), similar_.begin() + early);
  page.insert(page.end(), similar_.begin() + early, similar_.end());
  page.resize(std::min(limit_, page.size()));
  return page;
}

}  // namespace trifecta::daemon
