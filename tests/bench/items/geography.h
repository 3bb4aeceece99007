// Places simulated users among items that have locations.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "tests/bench/items/item_set.h"

namespace trifecta::bench {

// A unit vector. It shares no code with the server, so that it can check the server's distances.
struct GlobePoint {
  explicit GlobePoint(const std::string& location);  // "LAT,LON"
  double MetersTo(const GlobePoint& other) const;

  double x, y, z;
};

struct Resident {
  std::string location, tag;
};

// Which items a user may want.
struct Reach {
  double meters_min = 0, meters_max = 20'000'000;
  uint64_t weight_min = 0;
};
inline constexpr Reach kNearby{.meters_max = 50'000};

class Geography {
 public:
  // Both must outlive the object.
  Geography(const Items& cities, const Items& items);

  // A user within a few kilometers of a city that is drawn by population, with that city's tag.
  Resident NextResident();
  // The index of a uniformly drawn item in reach, if there is any.
  std::optional<size_t> DrawItem(const Resident& user, const Reach& reach);

 private:
  const Items& cities_;
  const Items& items_;
  std::vector<GlobePoint> points_;
  std::discrete_distribution<size_t> by_population_;
  std::mt19937_64 random_{5};
};

}  // namespace trifecta::bench
