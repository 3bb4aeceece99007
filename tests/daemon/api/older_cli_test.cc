// Exports for the CLIs of earlier releases. tests/releases/older_cli.py runs the real ones.
#include <algorithm>
#include <string>
#include <string_view>

#include "tests/daemon/api/shop_fixture.h"

namespace trifecta::test {
namespace {

struct OlderCliApi : ShopApi {
  net::Response Export(const char* agent, std::string_view query) {
    Headers headers = AsBearer("full");
    headers.emplace_back("user-agent", agent);
    return Call("GET", StrCat("/api/v1/collections/c/export?", query), "", headers);
  }
  void Load(std::string_view records) {
    Headers headers = AsBearer("full");
    headers.emplace_back("content-type", "application/json");
    REQUIRE(Call("POST", "/api/v1/collections/c/bulk?records=true", records, headers).status ==
            200);
  }
  net::Response Dump(const char* agent) { return Export(agent, "weights=true"); }
  net::Response BackUp(const char* agent, std::string_view more = "") {
    const net::Response blocks = Export(agent, "weights=true&blocked=true");
    const auto header = std::ranges::find_if(
        blocks.headers, [](const auto& one) { return one.first == "Trifecta-Generation"; });
    REQUIRE(header != blocks.headers.end());
    return Export(agent, StrCat("weights=true&generation=", header->second, more));
  }
  static bool AsksForUpgrade(const net::Response& response) {
    return response.status == 400 && response.body.find("upgrade the CLI") != std::string::npos;
  }
};

TEST_CASE_METHOD(OlderCliApi, "an older CLI gets no backup without a setting, but gets a dump") {
  Admin("PUT", "c", R"({"type":"items"})");
  CHECK(AsksForUpgrade(BackUp("trifecta/0.4.0")));
  CHECK(Dump("trifecta/0.4.0").status == 200);
  for (const char* agent : {"trifecta/0.5.0", "trifecta/0.10.0", "trifecta/0.", "curl/0.4.0", ""})
    CHECK(BackUp(agent).status == 200);
  Admin("PATCH", "c", R"({"records":false,"tolerance":"wide"})");
  CHECK(BackUp("trifecta/0.2.0").status == 200);
}

TEST_CASE_METHOD(OlderCliApi, "an older CLI gets no backup without synonyms, their ids or pins") {
  Admin("PUT", "c", R"({"type":"items","records":false,"tolerance":"wide"})");
  Admin("PUT", "c/synonyms", R"({"synonyms":[["sofa","couch"]]})");
  CHECK(AsksForUpgrade(BackUp("trifecta/0.2.0")));
  CHECK(BackUp("trifecta/0.3.0").status == 200);
  Admin("PUT", "c/pins", R"({"pins":[{"query":"gift","ids":["1"]}]})");
  CHECK(AsksForUpgrade(BackUp("trifecta/0.3.0")));
  CHECK(BackUp("trifecta/0.4.0").status == 200);
  Admin("PUT", "c/synonyms", R"({"synonyms":[["sofa","couch"]],"ids":["s"]})");
  CHECK(AsksForUpgrade(BackUp("trifecta/0.4.0")));
}

TEST_CASE_METHOD(OlderCliApi, "an older CLI gets no backup without a record, even if it resumes") {
  Admin("PUT", "c", R"({"type":"items","tolerance":"wide","fields":{"id":"id","text":"n"}})");
  Load(R"([{"id":"b","n":"Doughnut","note":"late payer"}])");
  Admin("PATCH", "c", R"({"records":false})");
  CHECK(AsksForUpgrade(BackUp("trifecta/0.4.0")));
  CHECK(AsksForUpgrade(BackUp("trifecta/0.4.0", "&after=a")));
  CHECK(Dump("trifecta/0.4.0").status == 200);
  Admin("POST", "c/items", R"({"id":"b","blocked":true})");
  CHECK(AsksForUpgrade(BackUp("trifecta/0.4.0")));
  CHECK(BackUp("trifecta/0.4.0", "&blocked=true").status == 200);  // as `load --sync` asks
}

TEST_CASE_METHOD(OlderCliApi, "an older CLI is asked to upgrade instead of sent a later member") {
  Admin("PUT", "c", R"({"type":"items","fields":{"id":"id","text":"n","search":["supplier"]}})");
  Load(R"([{"id":"1","n":"Drill","supplier":"Acme"}])");
  CHECK(AsksForUpgrade(Dump("trifecta/0.4.0")));
  for (const char* agent : {"trifecta/0.5.0", "curl/7.88.1"})
    CHECK(Streamed(Dump(agent)).find(R"("origin":)") != std::string::npos);
}

TEST_CASE_METHOD(OlderCliApi, "what the node withholds does not stop the backups of 0.5.0") {
  Admin("PUT", "c", R"({"type":"items","fields":{"text":"n","value":"cost"}})");
  REQUIRE_FALSE(
      Admin("PATCH", "c", R"({"fields":{"text":"n","hidden":["cost"]}})")["withheld"].is_null());
  CHECK(BackUp("trifecta/0.5.0").status == 200);
}

}  // namespace
}  // namespace trifecta::test
