#include "storage/scan/index_scan.h"

#include <algorithm>
#include <cassert>
#include <string>

#include "storage/match/deadline.h"

namespace trifecta::storage {
namespace {

constexpr uint32_t kCandidatesMin = 16;

}  // namespace

IndexScan::IndexScan(const ItemMatcher* matcher, Deadline* deadline)
    : matcher_(*matcher), cover_(&matcher->query().clauses(), &steps_, deadline) {
  const std::vector<QueryTerm>& typed = matcher->query().terms();
  terms_.reserve(typed.size());
  for (size_t i = 0; i < typed.size(); ++i) {
    const auto same = std::ranges::find(terms_, matcher->query().OriginalOf(i), &Term::index);
    ++(same == terms_.end() ? terms_.emplace_back(Term{i, 0}) : *same).repeats;
  }
  lists_.reserve(kListsPerPrefixMax);
}

bool IndexScan::FindConditions(TokenTrie* trie) {
  conditions_.clear();
  errors_min_ = 0;
  const auto add = [this](unsigned errors) {
    if (lists_.empty()) return false;
    conditions_.push_back({Feature::AnyOf(&lists_), errors});
    return true;
  };
  for (Term& term : terms_) {
    const std::string& text = matcher_.query().terms()[term.index].text;
    trie->AppendPrefix({kTermMark, text}, &lists_);
    const std::span<const Pattern> patterns = matcher_.PatternsOf(term.index);
    for (size_t i = 0; i < patterns.size(); ++i) {
      if (!add(term.repeats)) errors_min_ += term.repeats;
      if (i == term.automata.size()) term.automata.emplace_back(text, &patterns[i]);
      trie->AppendMatches(&term.automata[i], &lists_);
    }
    if (!add(kRequired) || errors_min_ > kQueryErrorsMax) return false;
  }
  return true;
}

bool IndexScan::Open(const SegmentPart& part, const Feature* only) {
  if (std::exchange(part_, part) != part) {
    TokenTrie trie(&part);
    may_match_ = cover_.Open(part) && FindConditions(&trie);
    steps_ += Deadline::kEntrySteps * trie.visits();
  }
  if (!may_match_) return false;
  required_.clear();
  required_.reserve(conditions_.size() + 1);
  optional_.clear();
  cover_.Restart();
  for (const FeaturePtr& feature : cover_.required())
    required_.emplace_back(feature.get(), &steps_);
  if (only != nullptr) required_.emplace_back(only, &steps_);
  for (const auto& [feature, errors] : conditions_) {
    const FeatureReader reader(feature.get(), &steps_);
    errors == kRequired ? required_.push_back(reader)
                        : void(optional_.emplace_back(reader, errors));
  }
  std::ranges::sort(required_, {}, &FeatureReader::count);
  next_ = 0;
  batches_ = {part.rows, kCandidatesMin};
  return true;
}

std::span<const IndexScan::Match> IndexScan::NextBatch() {
  assert(may_match_ && next_ < part_.rows);
  const uint32_t end = batches_.NextEnd(next_, candidates());
  if (required_.empty()) {
    for (std::vector<uint32_t>* const ranks = candidates_.Refill(); next_ < end; ++next_)
      ranks->push_back(next_);
  } else {
    next_ = required_[0].Read(next_, end, &candidates_);
  }
  for (size_t i = 1; i < required_.size(); ++i) required_[i].Filter(&candidates_, &lanes_);
  cover_.Filter(&candidates_);
  if (candidates_.empty()) return {};
  assert(candidates_.ranks().back() < part_.rows);
  matches_.resize(candidates_.ranks().size());
  for (size_t lane = 0; lane < matches_.size(); ++lane)
    matches_[lane] = {candidates_.ranks()[lane], errors_min_};
  for (size_t lane = 0; lane < std::min<size_t>(matches_.size(), kCandidatesMin); ++lane)
    part_.Prefetch(matches_[lane].rank);
  for (auto& [reader, errors] : optional_) {
    reader.Probe(&candidates_, &lanes_);
    for (size_t lane = 0; lane < matches_.size(); ++lane)
      matches_[lane].errors +=
          (lanes_[lane / kLaneCount] >> lane % kLaneCount & 1) == 0 ? errors : 0;
  }
  steps_ += matches_.size();
  return matches_;
}

}  // namespace trifecta::storage
