#include "storage/scan/clause_cover.h"

#include <algorithm>

#include "storage/base/tags.h"
#include "storage/base/word.h"
#include "storage/index/cells.h"
#include "storage/match/deadline.h"

namespace trifecta::storage {
namespace {

// Appends the beginnings of tags that continue `path`, which leads to `spot`, with the `wanted`
// letters in any case. `begun` are the first bytes of the next character.
void AppendSpellings(TokenTrie* trie, const TokenTrie::Spot& spot, const std::string& path,
                     const std::string& begun, std::u32string_view wanted,
                     std::vector<std::string>* tags) {
  if (wanted.empty() && begun.empty()) tags->push_back(path);
  for (const char byte : spot.next_bytes()) {
    const std::string character = begun + byte;
    const bool is_whole = IsValidUtf8(character);
    const std::u32string letters = WithoutCase(is_whole ? character : "");
    TokenTrie::Spot next = spot;
    if (wanted.starts_with(letters) && trie->Follow({&byte, 1}, &next))
      AppendSpellings(trie, next, path + byte, is_whole ? "" : character,
                      wanted.substr(letters.size()), tags);
  }
}

std::vector<std::string> SpellingsOf(std::span<const std::string> tags, TokenTrie* trie) {
  std::vector<std::string> spellings;
  for (const std::string& tag : tags) {
    const std::string name(NameOfTag(tag));
    if (TokenTrie::Spot spot = trie->Start(kTagTokenMark); trie->Follow(name, &spot))
      AppendSpellings(trie, spot, name, "", WithoutCase(tag.substr(name.size())), &spellings);
  }
  return spellings;
}

}  // namespace

void VisitClauseTokens(const Clauses& clauses, TokenTrie* trie,
                       const std::function<void(char mark, std::span<const std::string> tokens,
                                                bool is_required)>& visit) {
  for (const Clause& clause : clauses.list()) {
    if (clause.kind == Clause::kNoTagInAnyCase)
      visit(kTagTokenMark, SpellingsOf(clause.strings, trie), false);
    if (!clause.requires_any() && !clause.excludes_all()) continue;
    visit(clause.has_marks() ? kOriginTokenMark : kTagTokenMark, clause.strings,
          clause.requires_any());
  }
  if (!clauses.radius()) return;
  size_t depth = kCellDepthMax;
  while (depth > 0 && SquaredChordBeyondCells(clauses.center(), depth) <= *clauses.radius())
    --depth;
  visit(kCellTokenMark, CellsAround(clauses.center(), depth), true);
}

bool ClauseCover::Open(const SegmentPart& part) {
  part_ = part;
  required_.clear();
  excluded_.clear();
  TokenTrie trie(&part_);
  VisitClauseTokens(clauses_, &trie,
                    [&](char mark, std::span<const std::string> tokens, bool is_required) {
                      PostingLists lists;
                      trie.AppendEach(mark, tokens, !HasUnions(mark), &lists);
                      (is_required ? required_ : excluded_).push_back(Feature::AnyOf(&lists));
                    });
  *steps_ += Deadline::kEntrySteps * trie.visits();
  std::erase(excluded_, nullptr);
  ranges_.clear();
  for (const Clause& clause : clauses_.list()) {
    if (clause.kind != Clause::kAnyRange) continue;
    std::vector<OpenRange>& any = ranges_.emplace_back();
    for (const NumberRange& range : clause.ranges) {
      NumberColumn column(part_, range.name, steps_);
      if (!column.empty() && range.low <= range.high) any.emplace_back(&range, std::move(column));
    }
    if (any.empty()) return false;
  }
  return std::ranges::count(required_, nullptr) == 0;
}

void ClauseCover::Restart() {
  excluding_.clear();
  for (const FeaturePtr& feature : excluded_) excluding_.emplace_back(feature.get(), steps_);
}

void ClauseCover::Keep(Candidates* candidates, size_t steps, const auto& keep) {
  if (candidates->empty()) return;
  const std::span<const uint32_t> ranks = candidates->ranks();
  *steps_ += steps * ranks.size();
  lanes_.assign(candidates->words(), 0);
  for (size_t i = 0; i < ranks.size(); ++i)
    lanes_[i / kLaneCount] |= Lanes{keep(ranks[i])} << i % kLaneCount;
  candidates->Keep(lanes_);
}

void ClauseCover::Filter(Candidates* candidates) {
  for (FeatureReader& reader : excluding_) {
    if (candidates->empty()) return;
    reader.Probe(candidates, &lanes_);
    if (std::ranges::max(lanes_) == 0) continue;
    for (size_t word = 0; word < lanes_.size(); ++word) lanes_[word] ^= candidates->InWord(word);
    candidates->Keep(lanes_);
  }
  for (const std::vector<OpenRange>& any : ranges_) {
    Keep(candidates, any.size(), [&any](uint32_t rank) {
      return std::ranges::any_of(
          any, [rank](const OpenRange& one) { return one.first->Admits(one.second.At(rank)); });
    });
  }
  if (!clauses_.radius()) return;
  for (const uint32_t rank : candidates->ranks()) part_.PrefetchPosition(rank);
  Keep(candidates, 1,
       [this](uint32_t rank) { return clauses_.NearnessAt(part_.PositionOf(rank)).has_value(); });
}

}  // namespace trifecta::storage
