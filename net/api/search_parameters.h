// The parameters of a search that only named collections have: its clauses, counts, sort and
// offset. The node's parser, OpenAPI, and the CLI's options all follow this table.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "net/limits.h"

namespace trifecta::net {

// The greatest `limit` of a search, and that of a search with `after`.
inline constexpr size_t kSearchLimitMax = 1'000, kLaterPageLimitMax = 100'000;

struct ContextParameter {
  enum Kind {
    kPlain,
    kTag,    // its value is a tag, or TAG:FACTOR
    kCount,  // it describes all pages, so only the first one needs it
    kStart,  // a cursor takes its place on later pages
  };

  std::string_view name, flag;
  std::string_view placeholder;  // empty for true or false
  Kind kind;
  size_t most;                   // occurrences in a request
  std::string_view help;         // of the flag
  std::string_view description;  // in OpenAPI
  std::string_view schema{};     // likewise; empty if the above tell it
};

inline constexpr ContextParameter kContextParameters[] = {
    {"near", "--near", "LAT,LON", ContextParameter::kPlain, 1,
     "favor the items near this place, and print their distance",
     "With relevance: favor the items near this latitude and longitude.",
     R"({"type":"string","example":"48.14,11.58"})"},
    {"within", "--within", "METERS", ContextParameter::kPlain, 1, "only items this close to --near",
     "Only items within so many meters of near.", R"({"type":"number","minimum":0})"},
    {"boost", "--boost", "TAG:FACTOR", ContextParameter::kTag, 32,
     "multiply the score of items with this tag; may be repeated",
     "With relevance: TAG:FACTOR multiplies the score of items with that tag."},
    {"and_tag", "--and-tag", "TAG", ContextParameter::kTag, kFilterValuesMax,
     "only items with this tag, even beside another of its name",
     "Only items with this tag, even beside another of its name."},
    {"not_tag", "--not-tag", "TAG", ContextParameter::kTag, kFilterValuesMax,
     "leave out the items with this tag; may be repeated", "Leave out the items with this tag."},
    {"id", "--id", "ID", ContextParameter::kPlain, kFilterValuesMax,
     "only the item with this id; may be repeated", "Only the items with these ids."},
    {"not_id", "--not-id", "ID", ContextParameter::kPlain, kFilterValuesMax,
     "leave out the item with this id; may be repeated", "Leave out the item with this id."},
    {"facet", "--facet", "NAME", ContextParameter::kCount, 16,
     "count the matches by the values of this tag; may be repeated",
     "Count the matches by the values of the tags with this name."},
    {"total", "--total", "", ContextParameter::kCount, 1, "count the matches",
     "Count the matches."},
    {"range", "--range", "NAME=LOW..HIGH", ContextParameter::kPlain, kFilterValuesMax,
     "only items whose number lies in this range; may be repeated",
     "NAME=LOW..HIGH: only items whose number lies in this range."},
    {"sort", "--sort", "NAMES", ContextParameter::kPlain, 1,
     "order by up to three numbers, such as --sort=-released,price",
     "Order the counted matches by up to three numbers; a minus descends.",
     R"({"type":"string","example":"-released,price"})"},
    {"stats", "--stats", "NAME", ContextParameter::kCount, 16,
     "print the least, greatest and sum of this number; may be repeated",
     "The least, the greatest and the sum of this number among the counted matches."},
    {"distinct", "--distinct", "", ContextParameter::kPlain, 1, "only the best item of each text",
     "Keep only the best item of each text, ignoring case."},
    {"distinct_tag", "--distinct-tag", "NAME", ContextParameter::kPlain, 1,
     "only the best item of each value of this tag",
     "Keep only the best item of each value of the tag with this name."},
    {"offset", "--offset", "N", ContextParameter::kStart, 1, "skip the first N results",
     "Skip so many results. With limit, it is at most 1,000.",
     R"({"type":"integer","minimum":0,"maximum":999,"default":0})"},
};

// Null if there is none.
constexpr const ContextParameter* FindContextParameter(std::string_view name) {
  const auto* const found = std::ranges::find(kContextParameters, name, &ContextParameter::name);
  return found == std::end(kContextParameters) ? nullptr : found;
}

inline constexpr std::string_view kRangeName = "range", kSortName = "sort", kStatsName = "stats",
                                  kIdName = "id", kOffsetName = "offset";

}  // namespace trifecta::net
