#include "storage/base/weight.h"

#include <string_view>
#include <utility>

#include "storage/base/entry.h"
#include "tests/support/catch.h"

namespace trifecta {
namespace {

TEST_CASE("A weight is any decimal number whose value is whole") {
  const std::pair<std::string_view, uint64_t> cases[] = {{"120", 120},
                                                         {"120.", 120},
                                                         {"120.000", 120},
                                                         {"1200e-1", 120},
                                                         {"0.012E4", 120},
                                                         {".12e+3", 120},
                                                         {"0.0", 0},
                                                         {"-0", 0},
                                                         {"0e-7", 0},
                                                         {"2.31359e+10", 23'135'900'000},
                                                         {"9.007199254740991e15", kWeightMax}};
  for (const auto& [text, weight] : cases) {
    INFO(text);
    const Result<uint64_t> parsed = ParseWeight(text);
    REQUIRE(parsed.ok());
    CHECK(*parsed == weight);
  }
}

TEST_CASE("A number is no weight for being whole once it is rounded to a double") {
  for (const std::string_view text :
       {"4503599627370496.5", "9007199254740991.4", "45035996273704965e-1", "4.5035996273704965e15",
        "1.0000000000000000001", "0.99999999999999999999", "1e-400", "9007199254740993", "inf",
        "nan", ""}) {
    INFO(text);
    CHECK(ParseWeight(text).status().code() == StatusCode::kInvalidWeight);
  }
}

}  // namespace
}  // namespace trifecta
