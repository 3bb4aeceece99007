#include "tests/bench/items/context_searches.h"

#include <algorithm>
#include <cmath>

#include "storage/query/match_counts.h"
#include "tests/bench/items/item_client.h"

namespace trifecta::bench {
namespace {

using Key = const ContextKeystroke&;
using Json = const JsonValue&;

std::string PlainTarget(Key key) { return TrifectaApi("&ranking=relevance").Target(key.text); }
std::string NearTarget(Key key) { return PlainTarget(key) + "&near=" + key.user.location; }
std::string FacetTarget(Key key) { return PlainTarget(key) + "&facet=country"; }

std::string WithinTarget(Key key) {
  return StrCat(NearTarget(key), "&within=", std::lround(kNearby.meters_max));
}

std::string BoostTarget(Key key) {
  return StrCat(PlainTarget(key), "&boost=", net::PercentEncode(key.user.tag), ":10");
}

std::string NotTagTarget(Key key) {
  return StrCat(PlainTarget(key), "&not_tag=", net::PercentEncode(key.user.tag));
}

std::string NotIdTarget(Key key) {
  return StrCat(PlainTarget(key), "&not_id=", StrJoin(key.seen_ids, "&not_id="));
}

// None, one or both letters of the user's country.
std::string TagsTarget(Key key) {
  return StrCat(ItemsRoute(), "/tags?name=country&q=",
                key.user.tag.substr(key.user.tag.find('=') + 1, key.text.size() % 3));
}

std::string GeoSortTarget(Key key) {
  return MeilisearchApi(StrCat("&limit=10&sort=_geoPoint(", key.user.location, "):asc"))
      .Target(key.text);
}

std::string DistributionTarget(Key key) {
  return MeilisearchApi("&limit=10&facets=tags").Target(key.text);
}

bool HasTrueDistance(Key key, Json, Json item) {
  const GlobePoint point(std::to_string(item["location"]["lat"].real()) + "," +
                         std::to_string(item["location"]["lon"].real()));
  const double meters = point.MetersTo(GlobePoint(key.user.location));
  return !item["distance"].is_null() &&
         std::abs(item["distance"].real() - meters) <= 2 + meters / 100;
}

bool IsNearby(Key key, Json response, Json item) {
  return HasTrueDistance(key, response, item) && item["distance"].real() <= kNearby.meters_max;
}

bool IsAbroad(Key key, Json, Json item) {
  const auto& tags = item["tags"].array();
  return tags.size() == 1 && tags[0].string() != key.user.tag;
}

bool IsUnseen(Key key, Json, Json item) {
  return std::ranges::count(key.seen_ids, item["id"].string()) == 0;
}

// Every item has one country, so the counts add up to the tallied matches, unless the list of
// values was cut.
bool HasFacets(Key, Json response, Json) {
  constexpr size_t kValuesMax = 100;
  const auto& counts = response["facets"]["country"].object();
  uint64_t sum = 0;
  for (const auto& [value, count] : counts) sum += count.number();
  const uint64_t tallied =
      std::min<uint64_t>(response["total"].number(), storage::CountRequest::kUsualMatches);
  return sum > 0 && (sum == tallied || counts.size() == kValuesMax);
}

bool HasCount(Key, Json, Json tag) { return tag["count"].number() > 0; }
bool HasGeoDistance(Key, Json, Json hit) { return !hit["_geoDistance"].is_null(); }

bool HasDistribution(Key, Json response, Json) {
  return !response["facetDistribution"]["tags"].object().empty();
}

}  // namespace

std::vector<ContextSearch> OurContextSearches() {
  return {{"plain", "plain", "items", PlainTarget},
          {"near", "`near`", "items", NearTarget, HasTrueDistance, {.max = 2}},
          {"within", "`near` and `within`", "items", WithinTarget, IsNearby},
          {"boost", "`boost`", "items", BoostTarget, nullptr, {.max = 1.5}},
          {"not_tag", "`not_tag`", "items", NotTagTarget, IsAbroad, {.max = 1.5}},
          {"not_id", "`not_id`", "items", NotIdTarget, IsUnseen, {.max = 1.5}},
          {"facet", "`facet`", "items", FacetTarget, HasFacets},
          {"tags", "`/tags`", "tags", TagsTarget, HasCount}};
}

std::vector<ContextSearch> MeilisearchContextSearches(size_t items) {
  const size_t stride = 1 + items / 50'000;  // the cost of its sort grows with the index
  return {{"near", "`_geoPoint` sort", "hits", GeoSortTarget, HasGeoDistance, {.max = 0.1}, stride},
          {"facet", "`facets`", "hits", DistributionTarget, HasDistribution, {.max = 1}, 3}};
}

}  // namespace trifecta::bench
