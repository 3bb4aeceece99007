// What a search makes of all its counted matches, besides finding its page: a total, the counts of
// tags (docs/search/facets.md), statistics, and a sorted page (docs/search/numbers.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/grouping.h"
#include "storage/base/word_range.h"
#include "storage/query/number_sort.h"

namespace trifecta::storage {

// "brand=" for brand=Acme, and nothing for a tag without a value.
inline std::string_view PrefixOfTag(std::string_view tag) {
  return tag.substr(0, tag.find('=') + 1);
}

struct CountRequest {
  static constexpr size_t kPrefixesMax = 16, kValuesMax = 100'000, kStatsMax = 256;
  static constexpr size_t kUsualMatches = 10'000, kManyMatches = 2'000'000,
                          kAllMatches = size_t{1} << 40;
  // In the encoding. DO NOT CHANGE.
  enum Parts : uint8_t { kHasValueText = 1, kHasNumbers = 2, kHasGrouping = 4, kListsGroups = 8 };

  // Of the tags to count: distinct results of PrefixOfTag, or only the empty one for all tags.
  std::vector<std::string> prefixes{};
  size_t matches_max = kUsualMatches;  // for each store
  size_t values_max = 100;             // for each name
  // Only the values that this text completes. Matches without one may be missing from the total.
  std::optional<std::string> value_text{};
  // See MatchCounts::cost. By default, that of the best match.
  std::optional<unsigned> cost{};
  // A list of ranges to which the count keeps; empty for all keys. Not encoded.
  std::vector<WordRange> ranges{};
  std::vector<std::string> stats{};  // the names of numbers, each once
  // The plan's own page then only tells the lowest cost.
  NumberSort sort{};
  std::optional<Grouping> grouping{};  // for MatchCounts::groups
  bool lists_groups = false;           // so that further items can be added to them
  bool sorts_ties = false;             // the client can do without the sort. Not encoded.

  bool has_numbers() const { return !stats.empty() || !sort.empty(); }
  bool is_mere_total() const { return prefixes.empty() && !has_numbers() && !grouping; }
  // Whether the tags of one more match are counted after so many. A completion counts all.
  bool Tallies(uint64_t matches) const {
    return !prefixes.empty() && (value_text || matches < kUsualMatches);
  }
  bool Covers(std::string_view key) const { return ranges.empty() || AnyContains(ranges, key); }
  void Encode(std::string* to) const;
  // For the keys of caches.
  void EncodeRanges(std::string* to) const;
};

struct TagCount {
  std::string tag;
  uint64_t count;

  std::string_view prefix() const { return PrefixOfTag(tag); }
  std::string_view value() const { return std::string_view(tag).substr(prefix().size()); }
  bool operator==(const TagCount&) const = default;
};

// How many of some items `distinct` keeps.
struct GroupCounts {
  static constexpr size_t kGroupsMax = 100'000;  // that one store tells apart
  struct Group {
    GroupHash hash;
    uint32_t kept;  // items
  };

  uint64_t kept() const;
  // Unites the groups that Add has listed several times.
  void Unite(const Grouping& grouping);

  uint64_t unlisted = 0;        // kept items that `listed` lacks
  std::vector<Group> listed{};  // with CountRequest::lists_groups
  bool is_exact = true;         // otherwise some items were left out
};

struct MatchCounts {
  static constexpr unsigned kNoMatch = 255;
  // Of the tags after Trim, so that they fit a message beside a page.
  static constexpr size_t kBytesMax = size_t{2} << 20;
  // What is exact. The rest is a lower bound or, like statistics and a sorted page, a sample. In
  // the encoding of a reply. DO NOT CHANGE.
  enum Exact : uint8_t { kNothing, kAll, kAllButTags };

  // The class of the counted matches: see TermQuery::ClassOf.
  unsigned cost = kNoMatch;
  uint64_t total = 0;
  Exact exact = kAll;
  std::vector<TagCount> tags{};
  std::vector<NumberStats> stats{};  // for each of CountRequest::stats, or none if all are empty
  Page sorted{};                     // see CountRequest::sort
  std::optional<GroupCounts> groups{};

  // The total of a response: that of `groups` if there are any.
  uint64_t results() const { return groups ? groups->kept() : total; }
  bool are_results_exact() const { return is_total_exact() && (!groups || groups->is_exact); }
  bool is_exhaustive() const { return exact == kAll; }
  bool is_total_exact() const { return exact != kNothing; }
  // Lowers `exact` to that.
  void Limit(Exact most) {
    if (exact == kAll || most == kNothing) exact = most;
  }
  // Adds an item's field of numbers to the statistics.
  void AddNumbers(const CountRequest& request, std::string_view field);
  // Adds the counts of other items. Only those of the lower cost remain. Trim,
  // NumberSort::Select and GroupCounts::Unite must follow.
  void Add(const MatchCounts& other);
  // Sums up equal tags, and keeps the commonest values of each name. Orders the tags by prefix,
  // falling count and value.
  void Trim(size_t values_max);
  // What that takes, in the steps of Deadline.
  size_t TrimSteps() const;
  // Follows Trim.
  std::span<const TagCount> WithPrefix(std::string_view prefix) const;
  size_t bytes() const;
};

}  // namespace trifecta::storage
