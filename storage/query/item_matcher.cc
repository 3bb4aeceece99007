#include "storage/query/item_matcher.h"

#include <algorithm>
#include <string>

#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/match/graphemes.h"
#include "storage/relevance/relevance_matcher.h"

namespace trifecta::storage {

ItemMatcher::ItemMatcher(const ItemQuery* query, unsigned typos)
    : query_(query), marked_{typos, false} {
  if (query->relevance() != nullptr)
    relevance_ = std::make_unique<RelevanceMatcher>(query->relevance(), typos);
  if (typos == 0) return;
  for (const QueryTerm& term : query->terms()) {
    std::vector<Pattern>& patterns = patterns_.emplace_back();
    if (const size_t index = patterns_.size() - 1; query->OriginalOf(index) != index) continue;
    for (unsigned errors = 1; errors <= std::min(typos, term.typos_max); ++errors) {
      patterns.emplace_back(term.text, nullptr, Pattern::Extent::kBeginning, errors);
    }
  }
}

ItemMatcher::ItemMatcher(ItemMatcher&&) noexcept = default;
ItemMatcher::~ItemMatcher() = default;

size_t ItemMatcher::TakeSteps() {
  return std::exchange(steps_, 0) + (relevance_ ? relevance_->TakeWork() : 0);
}

unsigned ItemMatcher::ErrorsIn(size_t term, std::string_view word) {
  const std::string& typed = query_->terms()[term].text;
  if (word.front() != typed.front()) return kNoMatch;
  if (word.starts_with(typed)) return 0;
  for (const Pattern& pattern : PatternsOf(term)) {
    steps_ += 2 * typed.size();
    if (pattern.Matches(word)) return pattern.errors();
  }
  return kNoMatch;
}

std::optional<unsigned> ItemMatcher::ErrorsOf(const ItemView& item) {
  return query_->clauses().Judge(item) ? ErrorsOfTerms(item) : std::nullopt;
}

std::optional<unsigned> ItemMatcher::ErrorsOfTerms(const ItemView& item) {
  const size_t count = query_->terms().size();
  least_.assign(count, kNoMatch);
  unsigned sum = static_cast<unsigned>(count) * kNoMatch;
  for (const std::string_view text : item.texts()) {
    if (sum == 0) break;
    terms_.Assign(text);
    steps_ += text.size() + count / 4;
    sum = 0;
    for (size_t term = 0; term < count; ++term) {
      const size_t original = query_->OriginalOf(term);
      if (original == term) {
        steps_ += terms_.size() / 4;
        for (size_t i = 0; i < terms_.size() && least_[term] > 0; ++i)
          least_[term] = std::min(least_[term], ErrorsIn(term, terms_[i]));
      }
      sum += least_[term] = least_[original];
    }
  }
  return sum < kNoMatch ? std::optional(sum) : std::nullopt;
}

SortKey ItemMatcher::KeyOf(std::string_view key, uint64_t weight, std::string_view value) {
  const std::string_view id = TextOf(key);
  if (query_->is_listing()) {
    const bool matches =
        id.starts_with(query_->text()) && IsItemBody(value) && query_->clauses().Judge({id, value});
    return {matches ? 0 : SortKey::kNoMatch, 0, 0, key};
  }
  SortKey row{SortKey::kNoMatch, weight, TextLengthOf(id, value), key};
  if (!IsItemBody(value)) return row;
  const ItemView item(id, value);
  steps_ += query_->clauses().StepsToJudge(item);
  const std::optional<Lift> lift = query_->clauses().Judge(item);
  if (!lift) return row;
  if (query_->clauses().mask() == nullptr) return Rank(item, *lift, row);
  const std::optional<ItemView> masked = Masked(item);
  if (!masked) return row;
  // Any constant would hide the length, but only the greatest stays within the index's bounds.
  if (masked->text() != item.text()) row.length = kItemTextBytesMax;
  return Rank(*masked, *lift, row);
}

std::optional<ItemView> ItemMatcher::Masked(const ItemView& item) {
  using enum ItemMask::Verdict;
  const ItemMask* const mask = query_->clauses().mask();
  const auto verdict = mask == nullptr ? kWhole : mask->Apply(item, &masked_, &steps_);
  if (verdict == kRejected) return std::nullopt;
  return verdict == kWhole ? item : ItemView(item.id(), masked_.bytes());
}

SortKey ItemMatcher::Rank(const ItemView& item, const Lift& lift, SortKey row) {
  if (!relevance_) {
    row.tier = ErrorsOfTerms(item).value_or(SortKey::kNoMatch);
    return row;
  }
  row = relevance_->KeyOf(item, row);
  return query_->clauses().lifts() && row.matches() ? lift.Apply(row, query_->relevance()->decay())
                                                    : row;
}

Grading ItemMatcher::Describe(const SortKey& key, std::vector<MatchMark>* marks) {
  Grading grading = key.ToGrading();
  if (relevance_ && key.matches()) relevance_->Describe(&grading, marks);
  return grading;
}

Explanation ItemMatcher::Explain(const ItemView& item) {
  relevance_->KeyOf(item, {});
  return relevance_->Explain(item);
}

size_t ItemMatcher::MatchedBytes(size_t term, unsigned errors, std::string_view word) const {
  const std::string& typed = query_->terms()[term].text;
  if (errors == 0) return typed.size();
  const Pattern& pattern = PatternsOf(term)[errors - 1];
  Pattern::State state = pattern.Start();
  size_t bytes = 0;
  while (bytes < word.size() && !state.matches) {
    if (!pattern.Step(static_cast<uint8_t>(word[bytes++]), &state)) break;
  }
  // The shortest match treats a wrong last letter as a surplus one.
  const std::string_view as_long = ShardRoot(word, static_cast<unsigned>(CountCharacters(typed)));
  return as_long.empty() ? word.size() : std::max(bytes, as_long.size());
}

unsigned ItemMatcher::FindMatches(std::string_view text, unsigned typos,
                                  std::vector<Extent>* extents) {
  extents->clear();
  if (!query_->terms().empty()) located_terms_.Assign(text);
  steps_ += text.size() + query_->terms().size() / 2;
  least_.assign(query_->terms().size(), kNoMatch);
  unsigned sum = 0;
  marked_all_terms_ = true;
  for (size_t term = 0; term < query_->terms().size(); ++term) {
    unsigned& least = least_[query_->OriginalOf(term)];
    if (query_->OriginalOf(term) != term) {
      sum += least;
      continue;
    }
    steps_ += 1 + located_terms_.size() / 4;
    const size_t first = extents->size();
    for (size_t i = 0; i < located_terms_.size(); ++i) {
      const unsigned errors = ErrorsIn(term, located_terms_[i]);
      if (errors > typos || errors > least) continue;
      if (std::exchange(least, errors) > errors) extents->resize(first);
      extents->push_back(located_terms_.SourceOf(i, MatchedBytes(term, errors, located_terms_[i])));
    }
    sum += least;
    marked_all_terms_ &= least != kNoMatch;
  }
  return sum;
}

std::string_view ItemMatcher::Locate(const ItemView& item) {
  std::string_view text = item.text();
  unsigned least = FindMatches(text, Pattern::kErrorsMax, &extents_);
  for (const std::string_view alias : item.aliases()) {
    if (least == 0) break;
    if (const unsigned errors = FindMatches(alias, Pattern::kErrorsMax, &other_extents_);
        errors < least) {
      least = errors;
      text = alias;
      extents_.swap(other_extents_);
    }
  }
  return text;
}

void ItemMatcher::SetExtents(std::span<const MatchMark> marks, MatchMark::Kind kind) {
  extents_.clear();
  extents_.reserve(marks.size());
  for (const MatchMark& mark : marks) {
    if (mark.kind == kind) extents_.emplace_back(mark.begin, mark.end);
  }
}

std::span<const std::string_view> ItemMatcher::Highlight(const ItemView& item,
                                                         const Grading& grading,
                                                         std::span<const MatchMark> marks) {
  if (!relevance_) return Cut(Locate(item));
  SetExtents(marks, MatchMark::kText);
  return Cut(item.texts()[grading.text]);
}

std::span<const std::string_view> ItemMatcher::HighlightDetails(const ItemView& item,
                                                                std::span<const MatchMark> marks) {
  SetExtents(marks, MatchMark::kDetails);
  if (extents_.empty() || item.details().empty()) return {};
  return Cut(item.details());
}

void ItemMatcher::HighlightEachDetail(const ItemView& item, std::span<const MatchMark> marks,
                                      const DetailVisitor& visit) {
  SetExtents(marks, MatchMark::kDetails);
  if (extents_.empty()) return;
  std::ranges::sort(extents_);
  extents_.swap(other_extents_);
  const char* const joined = item.details().data();
  auto next = other_extents_.begin();
  for (const DetailView& one : DetailsOf(item)) {
    const size_t offset = one.text.data() - joined;
    extents_.clear();
    for (; next != other_extents_.end() && next->first < offset + one.text.size(); ++next)
      extents_.emplace_back(next->first - offset, std::min(next->second - offset, one.text.size()));
    ++steps_;
    if (!extents_.empty()) visit(one.name, Cut(one.text));
  }
}

std::span<const std::string_view> ItemMatcher::Missing(std::span<const MatchMark> marks) {
  pieces_.clear();
  for (const MatchMark& mark : marks) {
    if (mark.kind == MatchMark::kMissing)
      pieces_.push_back(query_->relevance()->terms()[mark.begin].typed);
  }
  return pieces_;
}

void ItemMatcher::MarkLike(const ItemView& hit, const Grading* grading) {
  if (relevance_) marked_names_.assign(hit.texts().begin(), hit.texts().end());
  if (grading != nullptr && (relevance_ || grading->tier == 0)) {
    marked_ = {grading->typos, grading->is_partial};
  } else if (!patterns_.empty()) {
    marked_.typos = ErrorsOf(hit) ? std::ranges::max(least_) : 0;
  }
}

std::span<const std::string_view> ItemMatcher::Mark(std::string_view text) {
  constexpr size_t kPartBytesMax = 16 << 10;  // marks have offsets of 16 bits
  if (text.size() <= kPartBytesMax) {
    MarkPart(text);
    return Cut(text);
  }
  decltype(extents_) all;
  bool has_all_terms = false;
  for (size_t begin = 0; begin < text.size();) {
    std::string_view part = FirstBytesOf(text.substr(begin), kPartBytesMax);
    if (const size_t space = part.rfind(' ');
        begin + part.size() < text.size() && space < part.size() && space > kPartBytesMax / 2)
      part = part.substr(0, space);
    if (part.empty()) break;  // the rest is not UTF-8
    MarkPart(part);
    for (const auto& [first, end] : extents_) all.emplace_back(begin + first, begin + end);
    has_all_terms |= marked_all_terms_;
    begin += part.size();
  }
  extents_.swap(all);
  marked_all_terms_ = has_all_terms;
  return Cut(text);
}

void ItemMatcher::MarkPart(std::string_view text) {
  if (!screen_) screen_.emplace(*query_);
  steps_ += screen_->StepsFor(text);
  if (!marked_.partial && !screen_->Passes(text, marked_.typos)) {
    extents_.clear();
    marked_all_terms_ = relevance_ ? query_->relevance()->terms().empty() : query_->terms().empty();
  } else if (relevance_) {
    // Several columns may have given one name, and a long column only its beginning.
    const auto has_text = [text](std::string_view name) {
      return name.find(text) != std::string_view::npos ||
             (DetailView{{}, name}.is_prose() && text.starts_with(name));
    };
    const bool is_detail = !marked_names_.empty() && std::ranges::none_of(marked_names_, has_text);
    marked_all_terms_ = relevance_->MatchText(text, is_detail, marked_);
    marks_.clear();
    Describe({}, &marks_);
    SetExtents(marks_, is_detail ? MatchMark::kDetails : MatchMark::kText);
  } else {
    FindMatches(text, marked_.typos, &extents_);
  }
}

std::span<const std::string_view> ItemMatcher::Cut(std::string_view text) {
  std::sort(extents_.begin(), extents_.end());
  pieces_.clear();
  pieces_.reserve(2 * extents_.size() + 1);
  steps_ += extents_.size();
  size_t done = 0;
  for (size_t i = 0; i < extents_.size();) {
    auto [begin, end] = extents_[i];
    while (!IsGraphemeBoundary(text, begin)) --begin;
    for (; i < extents_.size() && extents_[i].first <= end; ++i) {
      end = std::max(end, extents_[i].second);
      while (!IsGraphemeBoundary(text, end)) ++end;
    }
    if (begin == done && done > 0) {
      pieces_.back() = {pieces_.back().data(), text.data() + (done = end)};
      continue;
    }
    pieces_.push_back(text.substr(done, begin - done));
    pieces_.push_back(text.substr(begin, end - begin));
    done = end;
  }
  if (done < text.size() || text.empty()) pieces_.push_back(text.substr(done));
  return pieces_;
}

}  // namespace trifecta::storage
