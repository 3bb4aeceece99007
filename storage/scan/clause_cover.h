// The clauses of a query as one segment part sees them. It judges rows exactly as Clauses::Judge
// judges their items, except that it does not read ids.
//
// Ranks follow weights, so a scan could not stop early while any later row might get a great lift.
// A ring is a feature that has all rows above some lift: those in the cells around the center, or
// those with the strongest boosts. Once a ring has been scanned, the other rows have a lower bound.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "storage/index/cells.h"
#include "storage/query/clause.h"
#include "storage/scan/expansion_cache.h"

namespace trifecta::storage {

// One thread. Keeps its memory from part to part.
class ClauseCover {
 public:
  // The rows whose lifts are within these bounds.
  struct Zone {
    // The rings of one member of Lift. Ring 0 is the widest, and each holds the next.
    struct Axis {
      const Feature* ring = nullptr;  // which has all rows of the zone; null: none is known
      size_t first = 0, end = 0;      // those that can divide the zone
    };

    Lift least{0, 0}, most;
    Axis boost, nearness;

    bool is_divisible() const { return boost.first < boost.end || nearness.first < nearness.end; }
  };

  // All outlive it. The cache may be null. Its work is added to `steps`.
  ClauseCover(const Clauses* clauses, ExpansionCache* cache, size_t* steps)
      : clauses_(*clauses), cache_(cache), steps_(steps) {}

  // Returns false if it is clear that no row passes.
  bool Open(const SegmentPart& part);
  // A row that passes has all of these. The scan sees to that.
  std::span<const Feature* const> required() const { return required_; }
  // Of all rows.
  const Zone& whole() const { return whole_; }
  // Takes a ring out of a divisible zone: the widest of at most `rows` rows, or else the narrowest.
  // Returns the zone that it took, unless the ring is empty.
  std::optional<Zone> TakeRing(uint64_t rows, Zone* zone);

  // Begins a scan in the order of ranks.
  void Enter(const Zone& zone);
  // Removes the candidates of the next batch that have an excluded tag.
  void Exclude(Candidates* candidates);
  // Whether that and required() say it all, so that the scan may skip the following.
  bool is_plain() const { return !clauses_.lifts() && !clauses_.radius(); }
  // Prepares LiftOf for what is left of the batch, which is not empty.
  void Probe(Candidates* candidates);
  // Of the candidate at this index. Nothing if it is rejected, or outside the zone.
  std::optional<Lift> LiftOf(size_t index, uint32_t rank) const;

 private:
  struct Ring {
    const Feature* rows;  // null: none
    uint64_t outside;     // no other row has a greater boost, or nearness
  };

  // The rows with any of these tags or cells.
  const Feature* Find(char mark, std::span<const std::string> tokens);
  void FindBoosts();
  // Depth 0 has all rows with a location.
  Ring CellsAt(size_t depth);

  const Clauses& clauses_;
  ExpansionCache* const cache_;
  size_t* const steps_;

  SegmentPart part_;
  std::string key_;
  std::vector<FeaturePtr> owned_;
  std::vector<const Feature*> required_, excluded_, boosted_;  // the last by boost
  std::vector<Ring> boost_rings_;
  std::array<std::optional<const Feature*>, kCellDepthMax + 1> cell_rings_;  // by depth, once found
  Zone whole_, zone_;

  std::vector<FeatureReader> excluding_;
  std::vector<std::pair<FeatureReader, uint32_t>> boosting_;  // with the bit of the boost
  std::vector<uint32_t> bits_;                                // by candidate
  std::vector<Lanes> lanes_;
};

}  // namespace trifecta::storage
