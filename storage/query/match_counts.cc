#include "storage/query/match_counts.h"

#include <algorithm>
#include <bit>
#include <functional>
#include <numeric>
#include <utility>

#include "storage/base/coding.h"

namespace trifecta::storage {
namespace {

void SumUpEqualTags(std::vector<TagCount>* tags) {
  // They come as a few sorted runs, which suit a merge sort.
  if (!std::ranges::is_sorted(*tags, {}, &TagCount::tag))
    std::ranges::stable_sort(*tags, {}, &TagCount::tag);
  for (size_t i = 1; i < tags->size(); ++i) {
    TagCount &before = (*tags)[i - 1], &own = (*tags)[i];
    if (own.tag == before.tag) own.count += std::exchange(before.count, 0);
  }
  std::erase_if(*tags, [](const TagCount& one) { return one.count == 0; });
}

// Gives the rarest tags beyond the limits a count of 0. Returns whether all fit.
bool FitTags(std::vector<TagCount*> tags) {
  constexpr size_t kNumberBytes = 4;
  const auto add = [](size_t sum, const TagCount* one) {
    return sum + one->tag.size() + kNumberBytes;
  };
  if (tags.size() <= CountRequest::kValuesMax &&
      std::accumulate(tags.begin(), tags.end(), size_t{0}, add) <= MatchCounts::kBytesMax)
    return true;
  std::ranges::stable_sort(tags, std::greater(), &TagCount::count);
  for (size_t i = 0, bytes = 0; i < tags.size(); ++i) {
    bytes = add(bytes, tags[i]);
    if (i >= CountRequest::kValuesMax || bytes > MatchCounts::kBytesMax) tags[i]->count = 0;
  }
  return false;
}

}  // namespace

void CountRequest::Encode(std::string* to) const {
  PutVarint(to, prefixes.size());
  for (const std::string& prefix : prefixes) PutBytes(to, prefix);
  PutVarint(to, matches_max);
  PutVarint(to, values_max);
  PutVarint(to, cost ? *cost + 1 : 0);
  PutFixed(to, static_cast<uint8_t>(
                   (value_text ? kHasValueText : 0) | (has_numbers() ? kHasNumbers : 0) |
                   (grouping ? kHasGrouping : 0) | (lists_groups ? kListsGroups : 0)));
  if (value_text) PutBytes(to, *value_text);
  if (grouping) {
    PutVarint(to, grouping->source);
    PutBytes(to, grouping->name);
    PutVarint(to, grouping->per_group);
  }
  if (!has_numbers()) return;
  PutVarint(to, stats.size());
  for (const std::string& name : stats) PutBytes(to, name);
  PutVarint(to, sort.names.size());
  for (const auto& [name, descends] : sort.names) {
    PutBytes(to, name);
    PutFixed(to, static_cast<uint8_t>(descends));
  }
  if (sort.empty()) return;
  PutVarint(to, sort.limit);
  PutBytes(to, sort.after ? sort.after->tie.key : "");
  if (!sort.after) return;
  PutVarint(to, sort.after->tie.score);
  PutVarint(to, sort.after->tie.length);
  for (size_t i = 0; i < sort.names.size(); ++i) PutFixed(to, sort.after->numbers[i]);
}

void CountRequest::EncodeRanges(std::string* to) const {
  for (const auto& [low, end] : ranges) {
    PutBytes(to, low);
    PutBytes(to, end);
  }
}

uint64_t GroupCounts::kept() const {
  return std::accumulate(listed.begin(), listed.end(), unlisted,
                         [](uint64_t sum, const Group& one) { return sum + one.kept; });
}

void GroupCounts::Unite(const Grouping& grouping) {
  std::ranges::sort(listed, {}, &Group::hash);
  for (size_t i = 1; i < listed.size(); ++i) {
    Group &before = listed[i - 1], &own = listed[i];
    if (own.hash != before.hash) continue;
    own.kept = static_cast<uint32_t>(
        std::min<uint64_t>(uint64_t{own.kept} + std::exchange(before.kept, 0), grouping.per_group));
  }
  std::erase_if(listed, [](const Group& one) { return one.kept == 0; });
}

void MatchCounts::AddNumbers(const CountRequest& request, std::string_view field) {
  if (field.empty()) return;
  stats.resize(request.stats.size());
  for (size_t i = 0; i < stats.size(); ++i) stats[i].Add(FindNumber(field, request.stats[i]).span);
}

void MatchCounts::Add(const MatchCounts& other) {
  if (other.cost < cost) {
    *this = other;
  } else if (other.cost == cost) {
    total += other.total;
    Limit(other.exact);
    tags.insert(tags.end(), other.tags.begin(), other.tags.end());
    stats.resize(std::max(stats.size(), other.stats.size()));
    for (size_t i = 0; i < other.stats.size(); ++i) stats[i].Add(other.stats[i]);
    for (size_t i = 0; i < other.sorted.size(); ++i) sorted.AddFrom(other.sorted, i);
    if (!other.groups) return;
    if (!groups) groups.emplace();
    groups->unlisted += other.groups->unlisted;
    groups->listed.insert(groups->listed.end(), other.groups->listed.begin(),
                          other.groups->listed.end());
    groups->is_exact &= other.groups->is_exact;
  }
}

void MatchCounts::Trim(size_t values_max) {
  SumUpEqualTags(&tags);
  std::vector<TagCount*> all, kept;
  all.reserve(tags.size());
  for (TagCount& one : tags) all.push_back(&one);
  std::stable_partition(all.begin(), all.end(),
                        [](const TagCount* one) { return one->prefix().empty(); });
  const auto is_commoner = [](const TagCount* a, const TagCount* b) {
    return a->count != b->count ? a->count > b->count : a < b;
  };
  for (auto first = all.begin(); first != all.end();) {
    const auto end =
        std::ranges::upper_bound(first, all.end(), (*first)->prefix(), {}, &TagCount::prefix);
    const auto cut = first + std::min(end - first, static_cast<ptrdiff_t>(values_max));
    // A caller that asks for the most wants them all.
    if (cut != end && values_max >= CountRequest::kValuesMax) Limit(kAllButTags);
    std::nth_element(first, cut, end, is_commoner);
    std::sort(first, cut, is_commoner);
    kept.insert(kept.end(), first, cut);
    first = end;
  }
  if (!FitTags(kept)) Limit(kAllButTags);
  std::vector<TagCount> trimmed;
  trimmed.reserve(kept.size());
  for (TagCount* one : kept) {
    if (one->count > 0) trimmed.push_back(std::move(*one));
  }
  tags = std::move(trimmed);
}

size_t MatchCounts::TrimSteps() const {
  constexpr size_t kTrimmedTagSteps = 15, kComparisonSteps = 6;
  const bool is_sorted = std::ranges::is_sorted(tags, {}, &TagCount::tag);
  const size_t comparisons = is_sorted ? 1 : std::bit_width(tags.size());
  return tags.size() * (kTrimmedTagSteps + kComparisonSteps * comparisons);
}

std::span<const TagCount> MatchCounts::WithPrefix(std::string_view prefix) const {
  return {std::ranges::lower_bound(tags, prefix, {}, &TagCount::prefix),
          std::ranges::upper_bound(tags, prefix, {}, &TagCount::prefix)};
}

size_t MatchCounts::bytes() const {
  size_t sum = sizeof(MatchCounts) + stats.size() * sizeof(NumberStats);
  for (size_t i = 0; i < sorted.size(); ++i)
    sum += sizeof(WordState) + sorted.word(i).size() + sorted.state(i).value.size();
  for (const TagCount& one : tags) sum += sizeof(TagCount) + one.tag.size();
  return sum + (groups ? groups->listed.size() * sizeof(GroupCounts::Group) : 0);
}

}  // namespace trifecta::storage
