#include "storage/collect/tag_tally.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "storage/index/rows.h"
#include "storage/index/token_trie.h"

namespace trifecta::storage {
namespace {

constexpr size_t kTalliedRanksPerStep = 4, kTalliedTagSteps = 10;
// A larger table does not fit the CPU's cache.
constexpr size_t kCachedValuesMax = 8'192, kUncachedTagSteps = 30;

// Some rows, to be intersected with many lists.
class TalliedRows {
 public:
  TalliedRows(std::span<const uint32_t> ranks, uint32_t rows)
      : ranks_(ranks), bits_(rows / 64 + 1) {
    for (const uint32_t rank : ranks) bits_[rank / 64] |= uint64_t{1} << rank % 64;
  }

  uint64_t CountIn(PostingCursor list, size_t* steps) const {
    constexpr uint64_t kRanksPerSeek = 12;
    const uint32_t end = ranks_.back() + 1;
    const uint64_t reading = uint64_t{list.count()} * end / list.universe();
    const uint64_t probing = ranks_.size() * (list.is_bitmap() ? 1 : kRanksPerSeek);
    uint64_t count = 0;
    if (list.is_bitmap() && BlocksOf(end) < probing) {
      *steps += BlocksOf(end) / kTalliedRanksPerStep;
      Rows(list.bitmap().data(), end).VisitBlocks([&](RowBlock block) {
        count += std::popcount(block.bits & bits_[block.index]);
      });
      return count;
    }
    *steps += std::min(reading, probing) / kTalliedRanksPerStep;
    list.Start();
    if (reading < probing) {
      list.VisitBelow(end, [&count, bits = bits_.data()](uint32_t rank) {
        count += bits[rank / 64] >> rank % 64 & 1;
      });
    } else if (list.is_bitmap()) {
      for (const uint32_t rank : ranks_) count += list.Contains(rank) ? 1 : 0;
    } else {
      for (const uint32_t rank : ranks_) {
        list.Seek(rank);
        count += list.rank() == rank ? 1 : 0;
      }
    }
    return count;
  }

 private:
  std::span<const uint32_t> ranks_;
  std::vector<uint64_t> bits_;
};

}  // namespace

TagTally::TagTally(const CountRequest* request, Deadline* deadline)
    : request_(*request),
      deadline_(*deadline),
      typed_(TermsOfQuery(request->value_text.value_or(""))) {}

bool TagTally::Completes(std::string_view tag) {
  if (typed_.empty()) return true;
  const std::string_view value = tag.substr(PrefixOfTag(tag).size());
  terms_.Assign(value);
  size_t steps = value.size() / 2;
  const bool has_all = std::ranges::all_of(typed_, [&](const QueryTerm& term) {
    steps += 1 + terms_.size() / 4;
    for (size_t i = 0; i < terms_.size(); ++i) {
      if (terms_[i].starts_with(term.text)) return true;
    }
    return false;
  });
  return deadline_.Spend(steps) && has_all;
}

bool TagTally::VisitLists(const SegmentPart& part, size_t steps_max, const auto& visit) {
  TokenTrie trie(&part);
  size_t spent = 0;
  return std::ranges::all_of(request_.prefixes, [&](const std::string& prefix) {
    return trie.VisitTokens({kTagTokenMark, prefix}, [&](std::string_view tag, PostingCursor list) {
      const size_t steps = Deadline::kEntrySteps + visit(tag, list);
      spent += steps;
      return deadline_.Spend(steps) && spent <= steps_max;
    });
  });
}

FeaturePtr TagTally::TaggedRows(const SegmentPart& part) {
  std::vector<uint64_t> bits(part.rows / 64 + 1);
  VisitLists(part, SIZE_MAX, [&](std::string_view tag, PostingCursor list) -> size_t {
    if (!Completes(tag)) return 0;
    list.Start();
    list.VisitBelow(part.rows, [&](uint32_t rank) { bits[rank / 64] |= uint64_t{1} << rank % 64; });
    return list.count() / 2;
  });
  std::vector<uint32_t> ranks;
  VisitBits(bits, [&](uint32_t rank) { ranks.push_back(rank); });
  return Feature::Of(ranks, part.rows);
}

void TagTally::AddItem(std::string_view id, std::string_view body) {
  if (request_.prefixes.empty()) return;
  const ItemView item(id, body);
  const std::span<const std::string_view> tags = item.tags();
  if (!deadline_.Spend(tags.size() * (1 + request_.prefixes.size() / 4))) return;
  const size_t tag_steps =
      kTalliedTagSteps + (of_items_.size() > kCachedValuesMax ? kUncachedTagSteps : 0);
  ++items_;
  for (const std::string_view tag : tags) {
    const auto begins_tag = [tag](const std::string& prefix) { return tag.starts_with(prefix); };
    if (std::ranges::none_of(request_.prefixes, begins_tag) ||
        !deadline_.Spend(tag_steps + tag.size() / 8) || !Completes(tag))
      continue;
    Tally& tally = of_items_[tag_.assign(tag)];
    if (std::exchange(tally.last_item, items_) != items_ && ++tally.count == 1)
      ChargeNewValue(tag, 0);
  }
  if (of_items_.size() > CountRequest::kValuesMax) FlushItems();
}

bool TagTally::AddRows(const SegmentPart& part, std::span<const uint32_t> ranks, size_t steps_max) {
  // Most rows have one value of each name, and the lists of common values are not read in full.
  if (steps_max < request_.prefixes.size() * ranks.back() / (2 * kTalliedRanksPerStep))
    return false;
  const TalliedRows rows(ranks, part.rows);
  MatchCounts found;
  const bool is_done = VisitLists(part, steps_max, [&](std::string_view tag, PostingCursor list) {
    constexpr uint32_t kLongList = 32;  // it takes longer to read than its tag
    size_t steps = 0;
    const bool is_long = list.count() > kLongList;
    if (is_long && !Completes(tag)) return steps;
    const uint64_t count = rows.CountIn(list, &steps);
    if (count == 0 || (!is_long && !Completes(tag))) return steps;
    found.tags.push_back({std::string(tag), count});
    ChargeNewValue(tag, found.tags.size());
    BoundMemory(&found);
    return steps + kTalliedTagSteps;
  });
  if (!is_done) return false;
  counts_.Add(found);
  BoundMemory(&counts_);
  return true;
}

void TagTally::ChargeNewValue(std::string_view tag, size_t pending) {
  constexpr size_t kNewValueSteps = 70;
  constexpr size_t kValueBytes = 160;  // in the table, and in the lists of a sort
  longest_ = std::max(longest_, tag.size());
  deadline_.Spend(kNewValueSteps + tag.size() / 4);
  deadline_.Hold((of_items_.size() + counts_.tags.size() + pending) * (kValueBytes + longest_));
}

void TagTally::Trim(MatchCounts* counts, size_t values_max) {
  if (deadline_.Spend(counts->TrimSteps())) {
    counts->Trim(values_max);
  } else {
    counts->tags.clear();
  }
}

void TagTally::BoundMemory(MatchCounts* counts) {
  if (counts->tags.size() > 2 * CountRequest::kValuesMax) Trim(counts, CountRequest::kValuesMax);
}

void TagTally::FlushItems() {
  for (const auto& [tag, tally] : of_items_) counts_.tags.push_back({tag, tally.count});
  of_items_.clear();
  BoundMemory(&counts_);
}

MatchCounts TagTally::Take() {
  FlushItems();
  if (!counts_.tags.empty()) Trim(&counts_, request_.values_max);
  return std::move(counts_);
}

}  // namespace trifecta::storage
