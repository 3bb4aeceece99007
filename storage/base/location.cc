#include "storage/base/location.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "storage/base/coding.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

constexpr int64_t kLatitudeMax = 90, kLongitudeMax = 180;

Result<int32_t> ParseCoordinate(std::string_view text, std::string_view name, int64_t most) {
  text = text.substr(0, text.find_last_not_of(' ') + 1);
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  const std::optional<double> degrees = ParseDecimal<double>(text);
  if (degrees && std::abs(*degrees) <= static_cast<double>(most))
    return static_cast<int32_t>(std::lround(*degrees * Location::kDegree));
  return InvalidArgument(StrCat("the ", name, " must be a number from -", most, " to ", most));
}

}  // namespace

Result<Location> Location::Parse(std::string_view lat, std::string_view lon) {
  const Result<int32_t> north = ParseCoordinate(lat, "latitude", kLatitudeMax);
  const Result<int32_t> east = ParseCoordinate(lon, "longitude", kLongitudeMax);
  if (north.ok() && east.ok()) return Location{*north, *east};
  return north.ok() ? east.status() : north.status();
}

Result<Location> Location::Parse(std::string_view lat_comma_lon) {
  if (std::ranges::count(lat_comma_lon, ',') != 1)
    return InvalidArgument("expected a latitude and a longitude, such as 48.14,11.58");
  const size_t comma = lat_comma_lon.find(',');
  return Parse(lat_comma_lon.substr(0, comma), lat_comma_lon.substr(comma + 1));
}

std::optional<Location> Location::Decode(std::string_view bytes) {
  if (bytes.size() != kBytes) return std::nullopt;
  Decoder from(bytes);
  const Location location{static_cast<int32_t>(from.Fixed<uint32_t>()),
                          static_cast<int32_t>(from.Fixed<uint32_t>())};
  if (std::abs(int64_t{location.lat}) > kLatitudeMax * kDegree ||
      std::abs(int64_t{location.lon}) > kLongitudeMax * kDegree)
    return std::nullopt;
  return location;
}

std::string Location::Encode() const {
  std::string bytes;
  for (const int32_t coordinate : {lat, lon}) PutFixed(&bytes, static_cast<uint32_t>(coordinate));
  return bytes;
}

std::string Location::ToString() const {
  return StrCat(FormatDegrees(lat), ",", FormatDegrees(lon));
}

std::string FormatDegrees(int32_t coordinate) {
  const int32_t size = std::abs(coordinate);
  std::string fraction = std::to_string(Location::kDegree + size % Location::kDegree);
  fraction[0] = '.';
  fraction.resize(fraction.find_last_not_of(".0") + 1);
  return StrCat(coordinate < 0 ? "-" : "", size / Location::kDegree, fraction);
}

}  // namespace trifecta
