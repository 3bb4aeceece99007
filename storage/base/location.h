// A place on the earth, as items and searches name it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/base/status.h"

namespace trifecta {

struct Location {
  static constexpr int32_t kDegree = 10'000'000;
  static constexpr size_t kBytes = 8;

  int32_t lat = 0, lon = 0;

  // These fail with kInvalidArgument, and name the coordinate. Degrees are decimal numbers.
  static Result<Location> Parse(std::string_view lat, std::string_view lon);
  static Result<Location> Parse(std::string_view lat_comma_lon);
  // Nothing unless these are the bytes of a valid location.
  static std::optional<Location> Decode(std::string_view bytes);

  std::string Encode() const;
  // Such as "48.14,11.58".
  std::string ToString() const;

  bool operator==(const Location&) const = default;
};

// A coordinate as a JSON number.
std::string FormatDegrees(int32_t coordinate);

}  // namespace trifecta
