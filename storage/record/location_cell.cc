#include "storage/record/location_cell.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"
#include "storage/record/column_names.h"

namespace trifecta {
namespace {

using MaybeLocation = Result<std::optional<Location>>;

bool IsAmong(std::string_view text, std::initializer_list<std::string_view> texts) {
  return std::ranges::find(texts, text) != texts.end();
}

Status NotALocation() {
  return InvalidArgument("expected a latitude and a longitude, such as 48.14,11.58");
}

MaybeLocation SkipShape(const NoteSink& note) {
  note({"only a point is a location; items with another shape get none"});
  return std::optional<Location>();
}

// In lower case, with plain signs and spaces. Empty for a stand-in such as NULL.
std::string PlainDegrees(std::string_view cell) {
  std::string text = LowerCase(cell);
  constexpr std::string_view kReplaced[][2] = {{"\u2212", "-"}, {"\u00a0", " "}, {"\u00b0", ""}};
  for (const auto& [from, to] : kReplaced) {
    for (size_t at = 0; (at = text.find(from, at)) != std::string::npos;)
      text.replace(at, from.size(), to);
  }
  std::string_view plain = WithoutJsonSpace(text);
  if (plain.starts_with('\'')) plain.remove_prefix(1);  // keeps "-1" from being a formula
  return std::string(
      IsAmong(plain, {"null", "\\n", "n/a", "#n/a", "na", "nan", "none", "-"}) ? "" : plain);
}

// "33,9 s" becomes "-33.9". `sides` has the letters of the positive and the negative hemisphere.
std::string DecimalDegrees(std::string text, std::string_view sides) {
  std::ranges::replace(text, ',', '.');
  if (text.empty() || text[0] == '-' || sides.find(text.back()) == std::string_view::npos)
    return text;
  return StrCat(text.back() == sides[1] ? "-" : "", text.substr(0, text.size() - 1));
}

MaybeLocation LocationOfPair(std::string_view lat, std::string_view lon) {
  const std::string north = PlainDegrees(lat), east = PlainDegrees(lon);
  if (north.empty() && east.empty()) return std::optional<Location>();
  const Result<Location> location =
      Location::Parse(DecimalDegrees(north, "ns"), DecimalDegrees(east, "ew"));
  if (!location.ok()) return location.status();
  return std::optional(*location);
}

// Anything but a scalar stays JSON.
std::string CellOfJson(std::string_view json) {
  if (json.starts_with('[')) return std::string(json);
  const auto texts = TextsOfJson(json);
  return texts.ok() ? StrJoin(*texts, "") : std::string(json);
}

// {"lat":48.14,"lng":11.58}, or a GeoJSON geometry.
MaybeLocation LocationOfObject(std::string_view json, const NoteSink& note) {
  const std::vector<MemberText> members = MembersOf(json);
  std::string_view lat, lon, type, coordinates;
  for (const MemberText& member : members) {
    const LocationName name = MatchLocationName(member.name);
    if (name == LocationName::kLatitude) lat = member.value;
    if (name == LocationName::kLongitude) lon = member.value;
    if (member.name == "type") type = member.value;
    if (member.name == "coordinates" || member.name == "geometries") coordinates = member.value;
  }
  if (members.empty() || !lat.empty() || !lon.empty())
    return LocationOfPair(CellOfJson(lat), CellOfJson(lon));
  if (type.empty() || !coordinates.starts_with('[')) return NotALocation();
  const std::vector<std::string_view> numbers = JsonParts(coordinates);
  if (LowerCase(type) != R"("point")" || numbers.empty()) return SkipShape(note);
  if (numbers.size() < 2) return NotALocation();
  return LocationOfPair(CellOfJson(numbers[1]), CellOfJson(numbers[0]));
}

// Programs disagree on the order of two numbers, so the note says how they were read.
MaybeLocation LocationOfArray(std::string_view field, std::string_view json, bool is_lon_first,
                              const NoteSink& note) {
  const std::vector<std::string_view> parts = JsonParts(json);
  if (parts.empty()) return std::optional<Location>();
  if (parts[0].starts_with('{')) {
    if (parts.size() > 1)
      note(Finding::OfRole("an item has one location; further ones are skipped", "location",
                           Finding::kLoss));
    return LocationOfObject(parts[0], note);
  }
  const bool is_geojson = is_lon_first || field.ends_with("coordinates");
  if (parts.size() != 2 && !(is_geojson && parts.size() == 3)) return NotALocation();
  note({StrCat('\'', field, "' is read as ",
               is_geojson ? "[longitude, latitude]" : "[latitude, longitude]")});
  return LocationOfPair(CellOfJson(parts[is_geojson ? 1 : 0]),
                        CellOfJson(parts[is_geojson ? 0 : 1]));
}

// "48.14,11.58", "(48,14; 11,58)", or the well-known text "POINT(11.58 48.14)".
MaybeLocation LocationOfText(std::string_view cell, const NoteSink& note) {
  const std::string plain = PlainDegrees(cell);
  std::string_view text = plain;
  if (text.starts_with("srid=4326;")) text.remove_prefix(text.find(';') + 1);
  if (IsAmong(text, {"", ",", "point empty"})) return std::optional<Location>();
  if (const size_t open = text.find('('); open != std::string_view::npos && text.ends_with(')')) {
    const std::string_view shape = WithoutJsonSpace(text.substr(0, open));
    text = text.substr(open + 1, text.size() - open - 2);
    if (shape.starts_with("multi") ||
        IsAmong(shape, {"polygon", "linestring", "geometrycollection"}))
      return SkipShape(note);
    if (!shape.empty()) {
      const std::vector<std::string> numbers = SplitCell(text, " ");
      if (!IsAmong(shape, {"point", "point z"}) || numbers.size() < 2) return NotALocation();
      return LocationOfPair(numbers[1], numbers[0]);
    }
  }
  // A bare comma comes last, since it may be a decimal one.
  for (const std::string_view separator : {";", ", ", " ,", " ", ","}) {
    const std::vector<std::string> halves = SplitCell(text, separator);
    if (halves.size() == 2) return LocationOfPair(halves[0], halves[1]);
  }
  return NotALocation();
}

}  // namespace

LocationName MatchLocationName(std::string_view field) {
  if (IsAmong(field, {"geometry", "_geoloc", "_geo"})) return LocationName::kReserved;
  const std::string words = WordsOfName(field);
  const std::string_view last = std::string_view(words).substr(words.find_last_of(" .") + 1);
  const bool has_both = words.find("lat") < words.size() &&
                        (words.find("lon") < words.size() || words.find("lng") < words.size());
  if (has_both || IsAmong(last, {"location", "coordinates", "coords", "position", "geo",
                                 "geolocation", "geopoint", "point", "geom", "wkt", "gps"}))
    return LocationName::kUsual;
  if (last == "lat" || last == "latitude" || words.starts_with("latitude"))
    return LocationName::kLatitude;
  if (IsAmong(last, {"lon", "lng", "long", "longitude"}) || words.starts_with("longitude"))
    return LocationName::kLongitude;
  return LocationName::kNone;
}

Result<std::optional<Location>> LocationOfFields(std::span<const RecordField> parts, bool is_json,
                                                 bool is_patch, const NoteSink& note,
                                                 bool is_lon_first) {
  const auto cell_of = [is_json](const RecordField& part) {
    return is_json || part.is_json ? CellOfJson(part.content)
                                   : std::string(WithoutJsonSpace(part.content));
  };
  const std::string first = cell_of(parts[0]);
  if (parts.size() == 1) {
    if (first.find_first_of("{[") != 0 || !CheckJson(first).ok())
      return LocationOfText(first, note);
    return first[0] == '{' ? LocationOfObject(first, note)
                           : LocationOfArray(parts[0].name, first, is_lon_first, note);
  }
  const std::string second = cell_of(parts[1]);
  if (!is_patch || PlainDegrees(first).empty() == PlainDegrees(second).empty())
    return LocationOfPair(first, second);
  const MaybeLocation half =
      LocationOfPair(first.empty() ? "0" : first, second.empty() ? "0" : second);
  if (!half.ok()) return half.status();
  note({"a location is not updated unless the record has both coordinates"});
  return std::optional<Location>();
}

}  // namespace trifecta
