#include "storage/scan/relevance_scan.h"

#include <algorithm>
#include <array>
#include <bit>

#include "storage/scan/certainty.h"

namespace trifecta::storage {
namespace {

Grade LowestGradeOf(std::span<const RelevanceScan::Target> targets) {
  return std::ranges::min(targets, {}, &RelevanceScan::Target::least).least;
}

}  // namespace

bool RelevanceScan::Open(const SegmentPart& part, std::span<const Target> targets) {
  part_ = part;
  const Grade least = LowestGradeOf(targets);
  if (least == kUnreachable || !cover_.Open(part)) return false;
  graph_.Open(part_, CostMaxOf(least.level));
  return Enter(cover_.whole(), 0, targets);
}

bool RelevanceScan::Enter(const ClauseCover::Zone& zone, uint32_t rank,
                          std::span<const Target> targets) {
  cover_.Enter(zone);
  graph_.Reset();
  doubts_.reset();
  for (const Feature* feature : cover_.required()) graph_.Require(feature);
  for (const Feature* ring : {zone.boost.ring, zone.nearness.ring}) {
    if (ring != nullptr) graph_.Require(ring);
  }
  target_ids_.clear();
  for (const Target& target : targets)
    target_ids_.push_back(target.rows == nullptr ? QueryGraph::kAlways : graph_.Add(target.rows));
  readers_.clear();
  readers_.reserve(graph_.features().size());
  for (const Feature* feature : graph_.features()) readers_.emplace_back(feature, &part_, &steps_);
  by_count_.clear();
  by_count_.reserve(readers_.size());
  for (FeatureId id = 0; id < readers_.size(); ++id) {
    if (graph_.features()[id] != nullptr) by_count_.push_back(id);
  }
  next_ = rank;
  batches_ = {part_.rows, kLaneCount};
  Plan(targets);
  return proposals_ > 0;
}

Lanes RelevanceScan::Reaching(Lanes* has) {
  const Lanes within = bound_.Reaching(has, level_);
  if (within == 0) return 0;
  bound_.FindFactors(has);
  Lanes reaching = 0;
  for (size_t i = 0; i < targets_.size(); ++i)
    reaching |= has[target_ids_[i]] & bound_.AtLeast(targets_[i].least);
  return reaching & within;
}

void RelevanceScan::BeginTable(size_t words, Lanes lanes) {
  has_.assign(words * readers_.size(), lanes);
  for (size_t word = 0; word < words; ++word) {
    Row(word)[QueryGraph::kNever] = 0;
    Row(word)[QueryGraph::kAlways] = kAllLanes;
  }
  steps_ += has_.size() / 8;
}

// Planning asks the bound about imagined items, one in each lane.
void RelevanceScan::Plan(std::span<const Target> targets) {
  targets_.assign(targets.begin(), targets.end());
  level_ = LowestGradeOf(targets).level;
  required_.clear();
  proposing_.clear();
  stages_.clear();
  constexpr Lanes kWithAll = 1, kWithNone = 2;
  BeginTable(1, kWithAll);
  const Lanes reaching = Reaching(has_.data());
  proposes_all_ = (reaching & kWithNone) != 0;
  proposals_ = proposes_all_ ? part_.rows : 0;
  if (reaching != kWithAll) return;
  std::ranges::sort(by_count_, std::greater(),
                    [this](FeatureId id) { return readers_[id].count(); });
  required_.reserve(by_count_.size());
  proposing_.reserve(by_count_.size());
  FindRequired();
  FindProposing();
  for (const FeatureId id : proposing_) proposals_ += readers_[id].count();
  if (!required_.empty() && readers_[required_[0]].count() <= proposals_) {
    proposing_ = {required_[0]};
    proposals_ = readers_[required_[0]].count();
  }
}

// Each imagined item lacks one feature.
void RelevanceScan::FindRequired() {
  for (size_t first = 0; first < by_count_.size(); first += kLaneCount) {
    for (size_t i = 0; i < by_count_.size(); ++i)
      has_[by_count_[i]] = i - first < kLaneCount ? ~(Lanes{1} << (i - first)) : kAllLanes;
    const Lanes failing = ~Reaching(has_.data());
    VisitBits({&failing, 1}, [&](unsigned lane) { required_.push_back(by_count_[first + lane]); });
  }
  std::ranges::reverse(required_);
}

// Collects the commonest features that do not reach the grade together. A match has one of the
// others. Of the next features in turn, lane i has the first i + 1, and lane 32 + i only the last.
void RelevanceScan::FindProposing() {
  constexpr size_t kTried = kLaneCount / 2;
  BeginTable(1, 0);
  for (undecided_ = by_count_; !undecided_.empty();) {
    const size_t count = std::min(kTried, undecided_.size());
    for (size_t i = 0; i < count; ++i)
      has_[undecided_[i]] = (Lanes{UINT32_MAX} >> i << i) | Lanes{1} << (kTried + i);
    const Lanes reaching = Reaching(has_.data());
    const size_t insufficient = std::countr_zero(reaching);
    for (size_t i = 0; i < count; ++i) {
      has_[undecided_[i]] = i < insufficient ? kAllLanes : 0;
      const bool proposes = i == insufficient || (reaching >> (kTried + i) & 1) != 0;
      if (proposes) proposing_.push_back(undecided_[i]);
      if (proposes || i < insufficient) undecided_[i] = QueryGraph::kNever;
    }
    std::erase(undecided_, QueryGraph::kNever);
  }
}

void RelevanceScan::PlanStages() {
  const unsigned cost_max = CostMaxOf(level_);
  staged_.clear();
  size_t end = 0;
  for (const QueryGraph::Edge& edge : graph_.edges()) {
    const FeatureId id = edge.features[Expansion::kMatches];
    if (edge.cost > cost_max || graph_.features()[id] == nullptr) continue;
    if (std::exchange(end, edge.end) != edge.end) stages_.push_back({1, staged_.size(), 0});
    staged_.push_back(id);
    stages_.back().order += readers_[id].count();
    stages_.back().end = staged_.size();
  }
  for (const auto& [grams, thresholds] : graph_.counters()) {
    if (cost_max < kPartialCostMin) break;
    // Few of the rows that a gram proposes have enough of the others.
    const bool proposes = std::ranges::find_first_of(grams, proposing_) != grams.end();
    stages_.push_back({proposes ? 0 : UINT64_MAX, staged_.size(), staged_.size() + grams.size()});
    staged_.insert(staged_.end(), grams.begin(), grams.end());
  }
  std::ranges::sort(stages_, {}, &Stage::order);
}

void RelevanceScan::Propose() {
  const uint32_t begin = next_, end = batches_.NextEnd(begin, proposals_);
  is_probed_.assign(readers_.size(), 0);
  for (const FeatureId id : proposing_) is_probed_[id] = 1;
  proposed_.clear();
  proposed_ends_.clear();
  if (proposing_.size() == 1) {
    next_ = readers_[proposing_[0]].Read(begin, end, &candidates_);
  } else if (std::vector<uint32_t>* const ranks = candidates_.Refill(); proposes_all_) {
    for (; next_ < end; ++next_) ranks->push_back(next_);
  } else {
    next_ = PostingCursor::kEnd;
    proposed_.reserve(2 * kLaneCount);
    proposed_ends_.reserve(proposing_.size());
    for (const FeatureId id : proposing_) {
      next_ = std::min(next_, readers_[id].Read(begin, end, &read_));
      proposed_.insert(proposed_.end(), read_.ranks().begin(), read_.ranks().end());
      proposed_ends_.push_back(static_cast<uint32_t>(proposed_.size()));
    }
    SortRanks(&(*ranks = proposed_), begin, end);
    steps_ += proposed_.size();
  }
  for (const FeatureId id : required_) {
    if (std::exchange(is_probed_[id], 1) == 0) readers_[id].Filter(&candidates_, &lanes_);
  }
  cover_.Exclude(&candidates_);
  if (candidates_.empty()) return;

  BeginTable(candidates_.words(), kAllLanes);
  for (size_t i = 0, first = 0; i < proposed_ends_.size(); first = proposed_ends_[i++]) {
    lanes_.assign(candidates_.words(), 0);
    candidates_.Mark({proposed_.data() + first, proposed_ends_[i] - first}, lanes_.data());
    SetColumn(proposing_[i]);
  }
}

void RelevanceScan::SetColumn(FeatureId feature) {
  for (size_t word = 0; word < lanes_.size(); ++word) Row(word)[feature] = lanes_[word];
}

bool RelevanceScan::Probe(FeatureId feature) {
  if (graph_.features()[feature] != nullptr && std::exchange(is_probed_[feature], 1) == 0) {
    readers_[feature].Probe(&candidates_, &lanes_);
    SetColumn(feature);
  }
  for (size_t word = 0; word < candidates_.words(); ++word) {
    if (Row(word)[feature] != 0) return true;
  }
  return false;
}

void RelevanceScan::DropCostly() {
  lanes_.resize(candidates_.words());
  size_t kept = 0;
  for (size_t word = 0; word < lanes_.size(); ++word) {
    lanes_[word] = bound_.Reaching(Row(word), level_) & candidates_.InWord(word);
    kept += std::popcount(lanes_[word]);
  }
  if (2 * kept > candidates_.ranks().size()) return;  // moving them would cost more than it saves
  candidates_.Keep(lanes_);
  old_has_.swap(has_);
  BeginTable(candidates_.words(), kAllLanes);
  for (FeatureId id = QueryGraph::kFirstFeature; id < readers_.size(); ++id) {
    for (size_t word = 0; is_probed_[id] != 0 && word < candidates_.words(); ++word)
      Row(word)[id] = 0;
  }
  std::array<uint32_t, kLaneCount> moved{};
  uint32_t next = 0;
  for (size_t word = 0; word < lanes_.size(); ++word) {
    if (lanes_[word] == 0) continue;
    VisitBits({&lanes_[word], 1}, [&](unsigned lane) { moved[lane] = next++; });
    for (FeatureId id = QueryGraph::kFirstFeature; id < readers_.size(); ++id) {
      if (is_probed_[id] == 0) continue;
      const Lanes old = old_has_[word * readers_.size() + id] & lanes_[word];
      VisitBits({&old, 1}, [&](unsigned lane) {
        Row(moved[lane] / kLaneCount)[id] |= Lanes{1} << moved[lane] % kLaneCount;
      });
    }
  }
}

void RelevanceScan::AddMatches(size_t word, const Screen& screen) {
  Lanes reaching = Reaching(Row(word)) & candidates_.InWord(word);
  const uint32_t* const ranks = &candidates_.ranks()[word * kLaneCount];
  VisitBits({&reaching, 1}, [&](unsigned lane) {
    if (!cover_.is_plain()) {
      const std::optional<Lift> lift = cover_.LiftOf(word * kLaneCount + lane, ranks[lane]);
      if (!lift || (screen && !screen(bound_.Of(lane), *lift))) {
        reaching ^= Lanes{1} << lane;
        return;
      }
      lifts_[lane] = *lift;
    }
    part_.Prefetch(ranks[lane]);
  });
  VisitBits({&reaching, 1}, [&](unsigned lane) {
    const Grade bound = bound_.Of(lane, part_, ranks[lane]);
    bool has_target = false;
    for (uint32_t i = 0; i < targets_.size(); ++i) {
      if (targets_[i].rows == nullptr ? has_target : (Row(word)[target_ids_[i]] >> lane & 1) == 0)
        continue;
      has_target = true;
      if (bound >= targets_[i].least) matches_.push_back({ranks[lane], i, bound, lifts_[lane]});
    }
  });
}

bool RelevanceScan::NextCandidates() {
  if (proposals_ == 0) {
    next_ = PostingCursor::kEnd;
    return false;
  }
  Propose();
  if (candidates_.empty()) return false;
  Probe(graph_.has_code());
  if (stages_.empty()) PlanStages();
  size_t steps_at_drop = steps_;
  for (const Stage& stage : stages_) {
    for (size_t i = stage.first; i < stage.end; ++i) Probe(staged_[i]);
    // Dropping must not take more work than probing.
    if (&stage != &stages_.back() &&
        (stage.order == 0 || steps_ - steps_at_drop < candidates_.words() * graph_.edges().size()))
      continue;
    DropCostly();
    if (candidates_.empty()) return false;
    steps_at_drop = steps_;
  }
  if (!cover_.is_plain()) cover_.Probe(&candidates_);
  return true;
}

std::span<const RelevanceScan::Match> RelevanceScan::NextBatch(std::span<const Target> targets,
                                                               const Screen& screen) {
  matches_.clear();
  matches_.reserve(kLaneCount);
  if (!std::ranges::equal(targets, targets_)) Plan(targets);
  if (!NextCandidates()) return {};
  const unsigned cost_max = CostMaxOf(level_);
  Probe(graph_.equal());
  for (const FeatureId id : target_ids_) Probe(id);
  for (const QueryGraph::Edge& edge : graph_.edges()) {
    if (!edge.MattersUpTo(cost_max) || !Probe(edge.features[Expansion::kMatches])) continue;
    for (const FeatureId id : edge.features) Probe(id);
  }
  for (size_t word = 0; word < candidates_.words(); ++word) AddMatches(word, screen);
  steps_ += 2 * matches_.size();
  return matches_;
}

RelevanceScan::Doubts& RelevanceScan::FindDoubts() {
  if (doubts_) return *doubts_;
  const FeaturePtr rows = DoubtfulRows(graph_, part_, &steps_);
  Doubts& doubts = doubts_.emplace(Doubts{rows, {rows.get(), &part_, &steps_}, {}});
  if (graph_.has_code() != QueryGraph::kNever) doubts.features.push_back(graph_.has_code());
  for (const QueryGraph::Edge& edge : graph_.edges()) {
    if (!IsCertain(graph_.query(), edge))
      doubts.features.push_back(edge.features[Expansion::kMatches]);
  }
  return doubts;
}

void RelevanceScan::NextUngraded(std::vector<uint32_t>* certain, std::vector<uint32_t>* doubtful) {
  if (!NextCandidates()) return;
  Doubts& doubts = FindDoubts();
  lanes_.assign(candidates_.words(), 0);
  if (doubts.rows != nullptr) doubts.reader.Probe(&candidates_, &lanes_);
  for (size_t word = 0; word < candidates_.words(); ++word) {
    Lanes* const has = Row(word);
    const Lanes reaching = bound_.Reaching(has, level_) & candidates_.InWord(word);
    Lanes unproven = 0;
    for (const FeatureId id : doubts.features) unproven |= std::exchange(has[id], 0);
    if ((unproven & reaching) != 0) unproven = ~bound_.Reaching(has, level_);
    unproven |= lanes_[word];
    VisitBits({&reaching, 1}, [&](unsigned lane) {
      const size_t index = word * kLaneCount + lane;
      const uint32_t rank = candidates_.ranks()[index];
      if (cover_.is_plain() || cover_.LiftOf(index, rank))
        ((unproven >> lane & 1) == 0 ? certain : doubtful)->push_back(rank);
    });
  }
  steps_ += candidates_.ranks().size() / 2;
}

}  // namespace trifecta::storage
