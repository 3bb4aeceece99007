// The names of Algolia's indexes, and the weights of an order.
#include <string>
#include <vector>

#include "net/api/algolia_name.h"
#include "net/api/algolia_setting.h"
#include "net/api/collection_settings.h"
#include "storage/base/random.h"
#include "storage/base/text.h"
#include "storage/record/order_weight.h"
#include "tests/support/catch.h"

namespace trifecta::net {
namespace {

TEST_CASE("An index has the collection of its name, or of its beginning and its hash") {
  CHECK(*CollectionOfIndex("prod_Products.tmp") == "prod_products.tmp");
  CHECK(*CollectionOfIndex("_App\\Models Ä") == "app-models---2746289d3e31fbf7");
  CHECK(*CollectionOfIndex("商品") == "x-58fdb0941f368f2b");
  CHECK(*CollectionOfIndex(std::string(49, 'A')) == std::string(31, 'a') + "-8f9bec6a62dd28eb");
  for (const std::string& bad : {std::string(), std::string("a*"), std::string("a\n"),
                                 std::string("\xff"), std::string(257, 'a')})
    CHECK_FALSE(CollectionOfIndex(bad).ok());
}

uint64_t WeightByOrder(std::vector<std::string> order, std::string_view record) {
  Fields fields;
  fields.order = std::move(order);
  return OrderWeight(MembersOf(record), fields, false);
}

TEST_CASE("The weight of an order sorts like its keys, with what is no number last") {
  const std::vector<std::string_view> rising = {"-1e300",
                                                R"("1850-03-01")",
                                                "-2",
                                                "-0.0001",
                                                "false",
                                                "0.001",
                                                "true",
                                                "1.01",
                                                R"("7")",
                                                "998",
                                                "999",
                                                R"("2020-01-01T10:00:00Z")",
                                                R"("2020-03-01")",
                                                "1.7e12",
                                                "1e300"};
  const auto weight = [](const char* key, std::string_view value) {
    return WeightByOrder({key, "b", "c"}, StrCat(R"({"a":)", value, '}'));
  };
  for (size_t i = 1; i < rising.size(); ++i) {
    CAPTURE(rising[i]);
    CHECK(weight("-a", rising[i - 1]) < weight("-a", rising[i]));
    CHECK(weight("a", rising[i - 1]) > weight("a", rising[i]));
  }
  for (const char* other : {"null", R"("text")", "[1]", "{}", R"("nan")"})
    CHECK(weight("a", other) == uint64_t{1} << 52);
  CHECK(weight("a", "1e300") > uint64_t{1} << 52);
  CHECK(WeightByOrder({"-a"}, R"({"a":1e300})") == (uint64_t{1} << 53) - 1);
  // Stored items have such weights, so they must not change.
  CHECK(WeightByOrder({"-a", "b"}, R"({"a":1,"b":2})") ==
        (uint64_t{1} << 52) + (uint64_t{64 + 13} << 45) + (uint64_t{64 - 14} << 19));
}

TEST_CASE("One key of an order tells all integers below 2^45 apart") {
  Random random(1);
  for (int i = 0; i < 1000; ++i) {
    const uint64_t number = random.Next() >> (19 + i % 45);
    REQUIRE(WeightByOrder({"-a"}, StrCat(R"({"a":)", number, '}')) <
            WeightByOrder({"-a"}, StrCat(R"({"a":)", number + 1, '}')));
  }
}

TEST_CASE("An order excludes a weight, a half-life and clicks") {
  const auto fields = [](std::string_view more) { return StrCat(R"({"text":"t",)", more, '}'); };
  const std::string ordered = fields(R"("order":["-a"])");
  CHECK(CheckFieldsSetting(ordered).ok());
  for (const char* bad : {R"("order":["a"],"weight":"w")", R"("order":["a","b","c","d"])",
                          R"("order":["-"])", R"("order":["-a"],"discard":["a"])"})
    CHECK_FALSE(CheckFieldsSetting(fields(bad)).ok());
  for (const SettingValues& other :
       {SettingValues{{"clicks", "true"}}, SettingValues{{"half_life", "7d"}}}) {
    CHECK_FALSE(WithImpliedSettings({{"fields", ordered}}, other).ok());
    CHECK_FALSE(WithImpliedSettings(other, {{"fields", ordered}}).ok());
  }
}

}  // namespace
}  // namespace trifecta::net
