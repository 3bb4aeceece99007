// What the columns of tables and the members of JSON objects are usually called.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "storage/record/field_path.h"

namespace trifecta {

enum class NameMatch {
  kNone,
  kLastWord,  // "Event count", "product_name", "searchCount"
  kWhole,
};

NameMatch MatchWordName(std::string_view name);
NameMatch MatchWeightName(std::string_view name);
// The same, without measures of the thing itself, such as "pageCount" and "Shipping weight".
NameMatch MatchPopularityName(std::string_view name);
// Further names in the reports of search engines. They do not rank items, which may have a volume.
NameMatch MatchReportedCount(std::string_view name);
// Whether the name is a usual one for numbers that are not counts, such as prices.
bool NamesOtherNumbers(std::string_view name);

// kWhole for the usual names of FindIdName, and kLastWord for "product_id", "geonameid" or "ISBN".
NameMatch MatchIdName(std::string_view name);
// Whether a usual name for words is surely that of the records with the ids `id`, as "Title" and
// "product_name" are, or likely that of something else, as "brand_name" is.
bool NamesOwnText(std::string_view name, std::string_view id);
bool NamesOtherThing(std::string_view name, std::string_view id);

// In lower case, with a space between the words.
std::string WordsOfName(std::string_view name);

// The one that is most usual for an id; empty if there is none.
std::string_view FindIdName(std::span<const std::string> names);

}  // namespace trifecta
