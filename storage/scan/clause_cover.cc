#include "storage/scan/clause_cover.h"

#include <algorithm>
#include <memory>

#include "storage/index/token_trie.h"
#include "storage/match/deadline.h"

namespace trifecta::storage {

const Feature* ClauseCover::Find(char mark, std::span<const std::string> tokens) {
  ExpansionCache::BeginKey(part_, ExpansionCache::kTokensKind + mark, &key_);
  for (const std::string& token : tokens) PutBytes(&key_, token);
  ExpansionPtr expansion = cache_ == nullptr ? nullptr : cache_->Find(key_, part_, steps_);
  if (expansion != nullptr)
    return owned_.emplace_back(expansion->forms[0].features[Expansion::kMatches]).get();
  TokenTrie trie(&part_);
  PostingLists lists;
  trie.AppendEach(mark, tokens, !HasUnions(mark), &lists);
  *steps_ += Deadline::kEntrySteps * trie.visits();
  const FeaturePtr& feature = owned_.emplace_back(Feature::AnyOf(&lists));
  if (cache_ != nullptr)
    cache_->Keep(key_, std::make_shared<Expansion>(Expansion{{{.features = {feature}}}, {}}));
  return feature.get();
}

bool ClauseCover::Open(const SegmentPart& part) {
  part_ = part;
  owned_.clear();
  required_.clear();
  excluded_.clear();
  cell_rings_ = {};
  for (const Clause& clause : clauses_.list()) {
    const char mark = clause.has_marks() ? kOriginTokenMark : kTagTokenMark;
    if (clause.excludes_all()) excluded_.push_back(Find(mark, clause.strings));
    if (clause.requires_any() && required_.emplace_back(Find(mark, clause.strings)) == nullptr)
      return false;
  }
  std::erase(excluded_, nullptr);
  if (const std::optional<uint64_t> radius = clauses_.radius()) {
    size_t depth = kCellDepthMax;
    while (depth > 0 && SquaredChordBeyondCells(clauses_.center(), depth) <= *radius) --depth;
    if (required_.emplace_back(CellsAt(depth).rows) == nullptr) return false;
  }
  FindBoosts();
  whole_.boost.end = boost_rings_.size();
  const bool is_near = clauses_.is_near() && part.positions != 0;
  whole_.most.nearness = is_near ? NearnessOf(0) : 0;
  whole_.nearness.end = is_near ? cell_rings_.size() : 0;
  return true;
}

void ClauseCover::FindBoosts() {
  constexpr size_t kRingsMax = 4;
  const std::span<const Clauses::Boost> boosts = clauses_.boosts();
  boosted_.clear();
  boost_rings_.clear();
  uint32_t raising = 0;
  for (size_t i = 0; i < boosts.size(); ++i) {
    if (boosted_.emplace_back(Find(kTagTokenMark, {&boosts[i].tag, 1})) != nullptr &&
        boosts[i].factor > 1)
      raising |= 1U << i;
  }
  uint64_t bound = whole_.most.boost = clauses_.BoostOf(raising);
  for (std::vector<std::string> tags; raising != 0;) {
    tags.push_back(boosts[std::countr_zero(raising)].tag);
    raising &= raising - 1;
    const uint64_t outside = clauses_.BoostOf(raising);
    if (raising == 0 || (outside < bound && boost_rings_.size() + 1 < kRingsMax))
      boost_rings_.insert(boost_rings_.begin(), {Find(kTagTokenMark, tags), bound = outside});
  }
}

ClauseCover::Ring ClauseCover::CellsAt(size_t depth) {
  std::optional<const Feature*>& rows = cell_rings_[depth];
  if (part_.positions == 0) return {};
  if (!rows)
    rows = Find(kCellTokenMark,
                depth == 0 ? std::vector<std::string>(1) : CellsAround(clauses_.center(), depth));
  return {*rows, depth == 0 ? 0 : NearnessOf(SquaredChordBeyondCells(clauses_.center(), depth))};
}

std::optional<ClauseCover::Zone> ClauseCover::TakeRing(uint64_t rows, Zone* zone) {
  const bool by_boost = zone->boost.first < zone->boost.end;
  Zone inner = *zone;
  Zone::Axis& axis = by_boost ? inner.boost : inner.nearness;
  Ring ring{};
  do {
    ring = by_boost ? boost_rings_[axis.first] : CellsAt(axis.first);
  } while (++axis.first < axis.end && ring.rows != nullptr && ring.rows->count() > rows);
  axis.ring = ring.rows;
  (by_boost ? inner.least.boost : inner.least.nearness) = ring.outside + 1;
  (by_boost ? zone->most.boost : zone->most.nearness) = ring.outside;
  (by_boost ? zone->boost : zone->nearness).end = axis.first - 1;
  return ring.rows == nullptr ? std::nullopt : std::optional(inner);
}

void ClauseCover::Enter(const Zone& zone) {
  zone_ = zone;
  excluding_.clear();
  boosting_.clear();
  for (const Feature* feature : excluded_) excluding_.emplace_back(feature, &part_, steps_);
  for (size_t i = 0; i < boosted_.size(); ++i) {
    if (boosted_[i] != nullptr)
      boosting_.emplace_back(FeatureReader(boosted_[i], &part_, steps_), 1U << i);
  }
}

void ClauseCover::Exclude(Candidates* candidates) {
  for (FeatureReader& reader : excluding_) {
    if (candidates->empty()) return;
    reader.Probe(candidates, &lanes_);
    if (std::ranges::max(lanes_) == 0) continue;
    for (size_t word = 0; word < lanes_.size(); ++word) lanes_[word] ^= candidates->InWord(word);
    candidates->Keep(lanes_);
  }
}

void ClauseCover::Probe(Candidates* candidates) {
  if (clauses_.center().is_set() && part_.positions != 0) {
    for (const uint32_t rank : candidates->ranks()) part_.PrefetchPosition(rank);
  }
  bits_.assign(candidates->ranks().size(), 0);
  *steps_ += bits_.size();
  for (auto& reader : boosting_) {
    reader.first.Probe(candidates, &lanes_);
    VisitBits(lanes_, [&](uint32_t index) { bits_[index] |= reader.second; });
  }
}

std::optional<Lift> ClauseCover::LiftOf(size_t index, uint32_t rank) const {
  const uint64_t boost = clauses_.BoostOf(bits_[index]);
  if (boost < zone_.least.boost || boost > zone_.most.boost) return std::nullopt;
  const std::optional<uint64_t> nearness =
      clauses_.center().is_set() ? clauses_.NearnessAt(part_.PositionOf(rank)) : 0;
  if (!nearness || *nearness < zone_.least.nearness || *nearness > zone_.most.nearness)
    return std::nullopt;
  return Lift{boost, *nearness};
}

}  // namespace trifecta::storage
