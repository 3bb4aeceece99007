#include "storage/scan/clause_cover.h"

#include <algorithm>
#include <bit>
#include <cassert>

#include "storage/base/tags.h"
#include "storage/base/word.h"
#include "storage/index/cells.h"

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
  std::erase(excluded_, nullptr);
  const bool may_pass = std::ranges::count(required_, nullptr) == 0 && OpenColumns(&trie);
  *steps_ += Deadline::kEntrySteps * trie.visits();
  return may_pass;
}

bool ClauseCover::OpenColumns(TokenTrie* trie) {
  ranges_.clear();
  columns_.clear();
  bool is_in_time = true;
  const auto spend = [&](size_t steps) {
    return is_in_time = deadline_ == nullptr || deadline_->Spend(steps);
  };
  for (const Clause& clause : clauses_.list()) {
    if (!clause.has_ranges()) continue;
    OpenRanges& open = ranges_.emplace_back(OpenRanges{&clause});
    clause.VisitRangesByName([&](std::span<const NumberRange> ranges) {
      const std::string& name = ranges[0].name;
      const NumberColumn& column = columns_.try_emplace(name, part_, name, spend).first->second;
      if (!column.empty()) open.ranges.emplace_back(ranges, &column);
      return !is_in_time;
    });
    if (!is_in_time) return false;
    if (!clause.alternative_tags().empty()) {
      PostingLists lists;
      trie->AppendEach(kTagTokenMark, clause.alternative_tags(), true, &lists);
      open.tagged = Feature::AnyOf(&lists);
    }
    if (open.ranges.empty() && open.tagged == nullptr && clause.kind != Clause::kNoValue)
      return false;
  }
  return true;
}

void ClauseCover::Restart() {
  excluding_.clear();
  for (const FeaturePtr& feature : excluded_) excluding_.emplace_back(feature.get(), steps_);
  for (OpenRanges& open : ranges_) {
    if (open.tagged != nullptr) open.reader.emplace(open.tagged.get(), steps_);
  }
}

void ClauseCover::Mark(Candidates* candidates, size_t steps, const auto& has) {
  const std::span<const uint32_t> ranks = candidates->ranks();
  assert(lanes_.size() == candidates->words());
  *steps_ += steps * ranks.size();
  for (size_t i = 0; i < ranks.size(); ++i)
    lanes_[i / kLaneCount] |= Lanes{has(ranks[i])} << i % kLaneCount;
}

void ClauseCover::DropMarked(Candidates* candidates) {
  if (std::ranges::max(lanes_) == 0) return;
  for (size_t word = 0; word < lanes_.size(); ++word) lanes_[word] ^= candidates->InWord(word);
  candidates->Keep(lanes_);
}

void ClauseCover::FilterByRanges(OpenRanges* open, Candidates* candidates) {
  open->reader ? open->reader->Probe(candidates, &lanes_) : lanes_.assign(candidates->words(), 0);
  const NamedNumber::Unknown unknown = open->clause->unknown_values();
  const size_t steps = open->ranges.size() * std::bit_width(open->clause->ranges.size());
  Mark(candidates, steps, [&](uint32_t rank) {
    return std::ranges::any_of(open->ranges, [&](const auto& one) {
      const NamedNumber values = one.second->ValuesAt(rank);
      *steps_ += values.inner.size() / NumberColumn::kListBytesPerStep;
      return AnyAdmits(one.first, values, unknown);
    });
  });
  open->clause->kind == Clause::kNoValue ? DropMarked(candidates) : candidates->Keep(lanes_);
}

void ClauseCover::Filter(Candidates* candidates) {
  for (FeatureReader& reader : excluding_) {
    if (candidates->empty()) return;
    reader.Probe(candidates, &lanes_);
    DropMarked(candidates);
  }
  for (OpenRanges& open : ranges_) {
    if (!candidates->empty()) FilterByRanges(&open, candidates);
  }
  if (!clauses_.radius() || candidates->empty()) return;
  for (const uint32_t rank : candidates->ranks()) part_.PrefetchPosition(rank);
  lanes_.assign(candidates->words(), 0);
  Mark(candidates, 1,
       [this](uint32_t rank) { return clauses_.NearnessAt(part_.PositionOf(rank)).has_value(); });
  candidates->Keep(lanes_);
}

}  // namespace trifecta::storage
