#include "storage/search/index_scan.h"

#include <algorithm>
#include <string>

#include "storage/match/deadline.h"

namespace trifecta::storage {
namespace {

constexpr uint32_t kCandidatesMin = 16;

}  // namespace

IndexScan::IndexScan(const ItemMatcher* matcher)
    : matcher_(*matcher), drives_(DrivingTerms(matcher->query().terms(), &QueryTerm::text)) {
  const std::vector<QueryTerm>& terms = matcher->query().terms();
  for (size_t term = 0; term < terms.size(); ++term) {
    if (!drives_[term]) continue;
    for (const Pattern& pattern : matcher->PatternsOf(term))
      automata_.emplace_back(terms[term].text, &pattern);
  }
  lists_.reserve(kListsPerPrefixMax);
  candidates_.reserve(4 * kCandidatesMin);
}

bool IndexScan::FindLists(TokenTrie* trie) {
  for (const TagFilter& filter : matcher_.query().filters()) {
    const size_t first = lists_.size();
    for (const std::string& tag : filter) trie->AppendToken({kTagTokenMark, tag}, &lists_);
    if (lists_.size() == first) return false;
    required_.push_back(ListUnion::From(first, &lists_));
  }
  const std::vector<QueryTerm>& terms = matcher_.query().terms();
  auto automaton = automata_.begin();
  for (size_t term = 0; term < terms.size(); ++term) {
    if (!drives_[term]) continue;
    size_t first = lists_.size();
    trie->AppendPrefix({kTermMark, terms[term].text}, &lists_);
    for (size_t errors = 0; errors < matcher_.PatternsOf(term).size(); ++errors) {
      errors_min_ += lists_.size() == first ? 1 : 0;
      stricter_.push_back(ListUnion::From(first, &lists_));
      first = lists_.size();
      trie->AppendMatches(kTermMark, &*automaton++, &lists_);
    }
    if (lists_.size() == first) return false;
    required_.push_back(ListUnion::From(first, &lists_));
  }
  return true;
}

bool IndexScan::Open(const SegmentPart& part) {
  lists_.clear();
  required_.clear();
  stricter_.clear();
  errors_min_ = next_ = 0;
  batches_ = {part.rows, kCandidatesMin};
  TokenTrie trie(&part);
  const bool may_match = FindLists(&trie);
  steps_ += Deadline::kEntrySteps * trie.visits();
  if (!may_match) return false;
  std::ranges::sort(required_, {}, &ListUnion::count);
  for (PostingCursor& list : lists_) list.Start();
  return true;
}

void IndexScan::Propose() {
  const uint32_t end = batches_.NextEnd(next_, candidates());
  if (required_.empty()) {
    for (candidates_.clear(); next_ < end; ++next_) candidates_.push_back(next_);
    return;
  }
  const std::span<PostingCursor> lists = required_.front().In(&lists_);
  next_ = ReadUnion(lists, next_, end, &candidates_, &found_);
  steps_ += lists.size() + candidates_.size();
}

std::span<const IndexScan::Match> IndexScan::NextBatch() {
  Propose();
  for (size_t i = 1; i < required_.size(); ++i) {
    steps_ += ProbeUnion(required_[i].In(&lists_), candidates_, &found_);
    candidates_.swap(found_);
  }
  matches_.resize(candidates_.size());
  for (size_t at = 0; at < matches_.size(); ++at) matches_[at] = {candidates_[at], 0};
  for (const ListUnion& clause : stricter_) {
    steps_ += ProbeUnion(clause.In(&lists_), candidates_, &found_);
    auto next = found_.begin();
    for (Match& match : matches_) {
      if (next != found_.end() && *next == match.rank) {
        ++next;
      } else {
        ++match.errors;
      }
    }
  }
  steps_ += matches_.size();
  return matches_;
}

}  // namespace trifecta::storage
