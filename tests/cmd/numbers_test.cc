// Numbers in loads, dumps, updates and searches of the CLI.
#include <string>
#include <utility>
#include <vector>

#include "tests/cmd/live_node.h"
#include "tests/support/catch.h"

namespace trifecta::cmd {
namespace {

struct NumbersNode : LiveNode {
  NumbersNode() {
    REQUIRE(In("shop", {"load", "--id-field=sku", "--number-field=price", "--number-field=stock"},
               "sku;name;Price;stock\r\n1;Rain boot;12,5;3\r\n2;Snow boot;9;0\r\n3;Clog;;7\r\n")
                .status == 0);
  }
  ToolResult In(const std::string& collection, std::vector<std::string> arguments,
                std::string input = "") {
    arguments.insert(arguments.begin(), {"-C", collection});
    return Run(std::move(arguments), {.input = std::move(input)});
  }
  std::string Sorted(const std::string& names, const std::string& collection = "shop") {
    return In(collection, {"search", "", "--sort", names}).output;
  }
};

TEST_CASE_METHOD(NumbersNode,
                 "search prints a range of the loaded numbers, sorted and with statistics") {
  CHECK(Sorted("-price") == "Rain boot\nSnow boot\nClog\n");
  CHECK(In("shop", {"search", "boot", "--range", "price=..20", "--sort=price", "--stats", "price"})
            .output == "Snow boot\nRain boot\n\nprice\tmin=9 max=12.5 sum=21.5 count=2\n");
  CHECK(Mentions(In("shop", {"search", "", "--stats=stock", "--json"}).output,
                 R"("stats":{"stock":{"min":0,)"));
  CHECK(Mentions(In("shop", {"search", "", "--sort=sku"}).error, "'sku' is not a number"));
}

TEST_CASE_METHOD(NumbersNode, "add and update take numbers, and an update keeps the others") {
  CHECK(In("shop", {"add", "Mule", "--number=price=1", "--number=stock=2020-01-01"}).status == 0);
  CHECK(In("shop", {"update", "1", "--number=price=0.5"}).status == 0);
  CHECK(In("shop", {"load", "--update"}, "sku;price\n2;99\n").status == 0);
  CHECK(Sorted("price") == "Rain boot\nMule\nSnow boot\nClog\n");
  CHECK(Sorted("stock") == "Snow boot\nRain boot\nClog\nMule\n");
  CHECK(Mentions(In("shop", {"add", "Mule", "--number=price=low"}).error, "is not NAME=VALUE"));
  CHECK(In("shop", {"update", "1", "--number=price="}).status == 0);
  CHECK(In("shop", {"search", "", "--range=price=..50"}).output == "Mule\n");
}

TEST_CASE_METHOD(NumbersNode, "a dump keeps the numbers, with or without records") {
  const std::string dump = In("shop", GENERATE(std::vector<std::string>{"dump"},
                                               std::vector<std::string>{"dump", "--records"}))
                               .output;
  CHECK(In("copy", {"load"}, dump).status == 0);
  CHECK(In("copy", {"dump"}).output == In("shop", {"dump"}).output);
  CHECK(Sorted("price", "copy") == "Snow boot\nRain boot\nClog\n");
}

TEST_CASE_METHOD(NumbersNode,
                 "a column becomes a number without the file, also beside a patched one") {
  CHECK(In("shop", {"update", "3", "--number=price=1"}).status == 0);
  Ok({"collection", "fields", "shop", "--add", "numbers=sku"});
  CHECK(Sorted("-sku") == "Clog\nSnow boot\nRain boot\n");
  CHECK(Sorted("price") == "Clog\nSnow boot\nRain boot\n");
}

}  // namespace
}  // namespace trifecta::cmd
