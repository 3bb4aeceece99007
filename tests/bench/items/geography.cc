#include "tests/bench/items/geography.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <utility>

namespace trifecta::bench {
namespace {

constexpr double kEarthRadiusMeters = 6'371'000, kRadiansPerDegree = std::numbers::pi / 180;
constexpr double kHomeOffsetDegrees = 0.03;

std::pair<double, double> DegreesOf(const std::string& location) {
  return {std::stod(location), std::stod(location.substr(location.find(',') + 1))};
}

double CosineBetween(const GlobePoint& a, const GlobePoint& b) {
  return a.x * b.x + a.y * b.y + a.z * b.z;
}

}  // namespace

GlobePoint::GlobePoint(const std::string& location) {
  const auto [lat, lon] = DegreesOf(location);
  x = std::cos(lat * kRadiansPerDegree) * std::cos(lon * kRadiansPerDegree);
  y = std::cos(lat * kRadiansPerDegree) * std::sin(lon * kRadiansPerDegree);
  z = std::sin(lat * kRadiansPerDegree);
}

double GlobePoint::MetersTo(const GlobePoint& other) const {
  return kEarthRadiusMeters * std::acos(std::clamp(CosineBetween(*this, other), -1.0, 1.0));
}

Geography::Geography(const Items& cities, const Items& items) : cities_(cities), items_(items) {
  for (const WeightedItem& item : items) points_.emplace_back(item.location);
  std::vector<uint64_t> populations(cities.size());
  std::ranges::transform(cities, populations.begin(), &WeightedItem::weight);
  by_population_ = std::discrete_distribution<size_t>(populations.begin(), populations.end());
}

Resident Geography::NextResident() {
  const WeightedItem& city = cities_[by_population_(random_)];
  std::uniform_real_distribution offset(-kHomeOffsetDegrees, kHomeOffsetDegrees);
  auto [lat, lon] = DegreesOf(city.location);
  lat += offset(random_);
  lon = std::remainder(lon + offset(random_), 360);
  return {std::to_string(lat) + "," + std::to_string(lon), city.tag};
}

std::optional<size_t> Geography::DrawItem(const Resident& user, const Reach& reach) {
  const GlobePoint home(user.location);
  const double least = std::cos(reach.meters_max / kEarthRadiusMeters);
  const double greatest = std::cos(reach.meters_min / kEarthRadiusMeters);
  std::vector<size_t> found;
  for (size_t i = 0; i < points_.size(); ++i) {
    const double cosine = CosineBetween(home, points_[i]);
    if (cosine >= least && cosine <= greatest && items_[i].weight >= reach.weight_min) {
      found.push_back(i);
    }
  }
  if (found.empty()) return std::nullopt;
  return found[random_() % found.size()];
}

}  // namespace trifecta::bench
