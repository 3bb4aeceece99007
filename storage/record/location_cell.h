// Locations as tables and other programs' JSON write them.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "storage/base/location.h"
#include "storage/record/record.h"

namespace trifecta {

enum class LocationName {
  kNone,
  kLatitude,
  kLongitude,
  kUsual,     // may have both, as "coordinates" does
  kReserved,  // has both by the rules of GeoJSON, Algolia or Meilisearch
};
// Of a column, or of a path into JSON.
LocationName MatchLocationName(std::string_view field);

// `parts` is one field with both coordinates, or the latitude and the longitude. Returns nothing if
// they are empty, or a shape other than a point. If `is_patch`, one of two may be absent; the other
// is then only checked.
Result<std::optional<Location>> LocationOfFields(std::span<const RecordField> parts, bool is_json,
                                                 bool is_patch, const NoteSink& note,
                                                 bool is_lon_first = false);

}  // namespace trifecta
