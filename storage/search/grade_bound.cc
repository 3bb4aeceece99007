#include "storage/search/grade_bound.h"

#include <algorithm>

#include "storage/index/item_tokens.h"
#include "storage/match/deadline.h"

namespace trifecta::storage {
namespace {

// The traits of a way are its factors, and these.
constexpr unsigned kAllMissing = 1U << 16;
constexpr unsigned kBeginsName = 1U << 17;  // with whole matches only

bool Meets(GradeBound::Features features, GradeBound::Features condition) {
  return (condition & ~features) == 0;
}

}  // namespace

GradeBound::GradeBound(const ItemQuery* query, unsigned typos)
    : query_(*query),
      relevance_(*query->relevance()),
      typos_allowed_(typos),
      drives_(DrivingTerms(relevance_.terms(), &QueryWord::letters)) {
  lists_.reserve(kListsPerPrefixMax);
  features_.reserve(kListsPerPrefixMax);
}

bool GradeBound::Open(const SegmentPart& part, Grade least) {
  trie_.emplace(&part);
  lists_.clear();
  features_.clear();
  edges_.clear();
  passes_filters_ = equal_ = kUnknown;
  has_code_ = kNever;
  for (const TagFilter& filter : query_.filters()) {
    for (const std::string& tag : filter) trie_->AppendToken({kTagTokenMark, tag}, &lists_);
    passes_filters_ |= TakeFeature();
  }
  if (!Meets(all(), passes_filters_)) return false;
  const unsigned cost_max = std::max(least.level, LevelOf(0)) - LevelOf(0);
  for (unsigned cost = 0; cost <= std::min(cost_max, kMissingCost); cost += kCostUnit) {
    for (const Reading& reading : relevance_.readings()) {
      if (reading.cost == cost && reading.IsWithin(typos_allowed_)) AddEdges(reading);
    }
    if (cost == 0 && cost_max > 0 && trie_->HasMark(kDetailsTokenMark)) AddDetails(cost_max);
  }
  std::ranges::sort(edges_, {}, &Edge::reading);
  const bool may_match = Of(all()) >= least;
  if (may_match) {
    if (!relevance_.identity().empty())
      trie_->AppendToken({kIdentityTokenMark, IdentityToken(relevance_.identity())}, &lists_);
    equal_ = TakeFeature();
    for (Edge& edge : edges_)
      AddFactors(&edge, std::min<size_t>(relevance_.missing_max(), cost_max / kMissingCost));
  }
  steps_ += Deadline::kEntrySteps * trie_->visits();
  return may_match;
}

bool GradeBound::AppendWord(std::string_view word, bool whole) {
  const size_t before = lists_.size();
  for (const char mark : {kTermMark, kPartTokenMark}) {
    const MarkedToken token{mark, CutAsTerm(word)};
    whole ? trie_->AppendToken(token, &lists_) : trie_->AppendPrefix(token, &lists_);
  }
  return lists_.size() > before;
}

GradeBound::Features GradeBound::TakeFeature() {
  const size_t first = features_.empty() ? 0 : features_.back().end;
  if (first == lists_.size()) return kNever;
  if (features_.size() == kFeaturesMax) {
    lists_.erase(lists_.begin() + first, lists_.end());
    return kUnknown;
  }
  features_.push_back(ListUnion::From(first, &lists_));
  return Features{1} << (features_.size() - 1);
}

std::optional<GradeBound::Typos>& GradeBound::TyposOf(const Reading& reading) {
  typos_.resize(relevance_.readings().size());
  return typos_[&reading - relevance_.readings().data()];
}

void GradeBound::AddEdge(const Reading& reading, Features matches, std::string_view first,
                         std::string_view last) {
  if (Meets(all(), matches))
    edges_.push_back({&reading, first, last, relevance_.IsSignificant(reading), matches});
}

void GradeBound::AddEdges(const Reading& reading) {
  const std::span<const QueryWord> words = relevance_.WordsIn(reading);
  const std::string_view letters = words[0].letters;
  if (std::count(drives_.begin() + reading.first, drives_.begin() + reading.end, true) == 0) {
    if (reading.kind == Reading::kPrefix)
      edges_.push_back({.reading = &reading, .significant = true});
  } else if (reading.kind == Reading::kTypo) {
    std::optional<Typos>& typos = TyposOf(reading);
    if (!typos) typos.emplace(Typos{{letters, &*reading.typos}});
    typos->variants = {};
    for (const char mark : {kTermMark, kPartTokenMark})
      trie_->AppendMatches(mark, &typos->automaton, &lists_, &typos->variants);
    AddEdge(reading, TakeFeature(), letters, letters);
  } else if (reading.kind == Reading::kJoined) {
    for (size_t cut = 1; cut < letters.size(); ++cut) {
      const std::string_view left = letters.substr(0, cut), right = letters.substr(cut);
      if ((right[0] & 0xc0) == 0x80 || !AppendWord(left, true)) continue;
      const Features has_left = TakeFeature();
      if (AppendWord(right, false)) {
        AddEdge(reading, has_left | TakeFeature(), left, right);
      } else if (has_left != kUnknown) {
        lists_.erase(lists_.begin() + features_.back().first, lists_.end());
        features_.pop_back();
      }
    }
  } else {
    Features matches = kUnknown;
    for (const QueryWord& word : words) {
      AppendWord(word.letters, reading.needs_whole_words());
      matches |= TakeFeature();
      const size_t separator = word.spelling.find_first_of("./");
      if (separator == std::string::npos || reading.kind == Reading::kDigits) continue;
      trie_->AppendToken({kNumberTokenMark, word.spelling.substr(separator - 1, 3)}, &lists_);
      matches |= TakeFeature();
    }
    AddEdge(reading, matches, letters, words.back().letters);
  }
}

void GradeBound::AddDetails(unsigned cost_max) {
  const auto find = [this](std::string_view text, bool whole) {
    const MarkedToken token{kDetailsTokenMark, text};
    whole ? trie_->AppendToken(token, &lists_) : trie_->AppendPrefix(token, &lists_);
    return TakeFeature();
  };
  if (relevance_.may_be_code()) has_code_ = find(CodeToken(relevance_.identity()), true);
  if (cost_max < kDetailsCost) return;
  for (const Reading& reading : relevance_.readings()) {
    if (!reading.applies_to_details() || !drives_[reading.first]) continue;
    const std::string_view word = CutAsTerm(relevance_.WordsIn(reading)[0].letters);
    const bool needs_whole = relevance_.NeedsWholeDetails(reading);
    const Features matches = find(word, needs_whole);
    if (matches == kNever) continue;
    edges_.push_back({.reading = &reading,
                      .significant = relevance_.IsSignificant(reading),
                      .matches = matches,
                      .whole = needs_whole ? kUnknown : find(word, true),
                      .in_details = true});
  }
}

void GradeBound::AddFactors(Edge* edge, size_t missing_max) {
  const Reading& reading = *edge->reading;
  if (edge->first_word.empty() || reading.kind == Reading::kSynonym) return;
  // Looks up a word, or its variants with typos.
  const auto find = [&](char mark, std::string_view word) {
    const auto append = [&](std::string_view text) {
      if (mark == kTermMark) return void(AppendWord(text, true));
      const MarkedToken token{mark, CutAsTerm(text)};
      mark == kStartTokenMark ? trie_->AppendPrefix(token, &lists_)
                              : trie_->AppendToken(token, &lists_);
    };
    if (reading.kind == Reading::kTypo) {
      const TokenTrie::Variants& variants = TyposOf(reading)->variants;
      std::ranges::for_each(mark == kStartTokenMark ? variants.prefixes : variants.words, append);
    } else {
      append(word);
    }
    return TakeFeature();
  };
  const bool may_begin = reading.first <= missing_max;
  const bool may_end = reading.end + missing_max >= relevance_.terms().size();
  edge->begins_text = may_begin ? find(kStartTokenMark, edge->first_word) : kNever;
  if (!reading.needs_whole_words()) edge->whole = find(kTermMark, edge->last_word);
  if (edge->whole == kNever) return;
  edge->begins_alias = may_begin ? find(kAliasTokenMark, edge->first_word) : kNever;
  edge->ends_name = may_end ? find(kEndTokenMark, edge->last_word) : kNever;
}

unsigned GradeBound::TraitsAfter(unsigned traits, const Edge& edge, Features features) const {
  traits |= relevance_.FactorFor(*edge.reading);
  if (edge.reading->kind == Reading::kSynonym)
    return traits & (kLongTerm | kPhrase | kWholeWords | kWholeLast);
  if (edge.in_details) traits &= kLongTerm | kNoSynonym | kWholeWords | kWholeLast;
  if ((traits & kAllMissing) != 0) {
    if (Meets(features, edge.begins_text)) traits |= kStart | kBeginsName;
    if (Meets(features, edge.begins_alias)) traits |= kBeginsName;
  }
  traits &= ~(kAllMissing | relevance_.exact_factor());
  if (!Meets(features, edge.whole))
    traits &= ~(kBeginsName | (edge.reading->end == drives_.size() ? kWholeLast : kWholeWords));
  const bool is_name = (traits & kBeginsName) != 0 && Meets(features, edge.ends_name);
  return is_name ? traits | relevance_.exact_factor() : traits;
}

Grade GradeBound::Of(Features features) {
  if (!Meets(features, passes_filters_)) return {};
  steps_ += edges_.size();
  const size_t terms = drives_.size();
  ways_.assign(terms + 1, {UINT16_MAX, UINT16_MAX, 0});
  ways_[0] = {0, 0, kAllMissing | kPhrase | kWholeWords | kWholeLast | kNoSynonym};
  const auto offer = [](const Way& way, Way* to) {
    if (way.cost <= to->cost) to->traits = way.traits | (way.cost == to->cost ? to->traits : 0);
    to->cost = std::min(to->cost, way.cost);
    to->missing = std::min(to->missing, way.missing);
  };
  const size_t missing_max = relevance_.missing_max();
  bool significant = false;
  auto edge = edges_.begin();
  for (size_t term = 0; term < terms; ++term) {
    const auto [cost, missing, traits] = ways_[term];
    if (missing < missing_max) offer({cost + kMissingCost, missing + 1, traits}, &ways_[term + 1]);
    for (; edge != edges_.end() && edge->reading->first == term; ++edge) {
      if (!Meets(features, edge->matches)) continue;
      significant |= edge->significant;
      offer({cost + edge->cost(), missing, TraitsAfter(traits, *edge, features)},
            &ways_[edge->reading->end]);
    }
  }
  const auto [cost, missing, traits] = ways_.back();
  if (cost > 0 && Meets(features, has_code_)) return kCodeGrade;
  if (cost > kCostMax || (missing > 0 && !significant)) return {};
  return Grade::Of(cost, terms == 0 ? traits | kStart | kExact : traits, Meets(features, equal_));
}

}  // namespace trifecta::storage
