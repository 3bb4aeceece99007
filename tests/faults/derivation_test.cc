// Three replicas and a search node change their fields twice, under writes, clicks, patches, blocks
// and kills.
#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>
#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/faults/collection_client.h"
#include "tests/support/catch.h"

namespace trifecta::faults {
namespace {

class ChangingShop {
 public:
  static constexpr size_t kItems = 1'200, kSearchNode = 3;
  // By its number, each item is the business of one client.
  enum Role { kRewritten, kClicked, kPatched, kBlocked, kMerged, kLeftAlone, kRoles };

  ChangingShop() {
    cluster.StartAll();
    cluster.Start(kSearchNode);
    REQUIRE(cluster.AwaitReady(kSearchNode));
    Must(&client, {"PUT", "shop",
                   R"({"type":"items","ranking":"relevance","fields":{"id":"sku","text":"name",)"
                   R"("weight":"sales","tags":["brand","cost"],"value":"*","hidden":["cost"]}})"});
    std::string lines;
    for (size_t i = 0; i < kItems; ++i) lines += Record(i, "Acme") + '\n';
    Must(&client, {"POST", "shop/bulk?records=true", lines});
    key_ = Must(&client, {"POST", "shop/keys", "{}"}).json["key"].string();
  }
  ~ChangingShop() { StopClients(); }

  void StartClients() {
    for (int role = 0; role < kRoles; ++role) {
      clients_.push_back(std::async(std::launch::async, [this, role] {
        CollectionClient own(&cluster, role);
        // The first round is always completed, so that every item has met its client.
        for (size_t i = role; i < kItems || !is_over_; i += kRoles) Act(&own, i % kItems);
      }));
    }
  }
  void StopClients() {
    is_over_ = true;
    clients_.clear();
  }

  void SetFields(std::string_view members) {
    Must(&client,
         {"PATCH", "shop", StrCat(R"({"fields":{"id":"sku","rederive":true,)", members, "}}")});
  }

  void Restart(size_t node) {
    cluster.Kill(node);
    const uint64_t before = searches_;
    Await([&] { return searches_ > before + 20; });
    cluster.Start(node);
    REQUIRE(cluster.AwaitReady(node));
  }

  // Under the last fields of the test.
  void CheckItem(size_t i) {
    const CollectionResponse found = client.Read(kSearchNode, StrCat("shop/items/", i));
    INFO(found.description);
    const size_t role = i % kRoles;
    std::vector<std::string> tags;
    for (const JsonValue& tag : found.json["tags"].array()) tags.emplace_back(tag.string());
    REQUIRE(StrJoin(tags, " ") ==
            StrCat(role == kRewritten || role == kMerged ? "maker=Bolt" : "maker=Acme",
                   role == kPatched ? " team=red" : ""));
    REQUIRE(found.json["text"].string() == (role == kPatched ? "Patched" : StrCat("Title ", i)));
    REQUIRE(found.json["value"].string() == StrCat("Name ", i));
    REQUIRE(found.json["weight"].number() >= 200 + i + counted_[i]);
    REQUIRE(found.json["weight"].number() <= 200 + i + counted_[i] + unsure_[i]);
  }

 private:
  static std::string Record(size_t i, std::string_view brand) {
    return StrCat(R"({"sku":)", i, R"(,"name":"Name )", i, R"(","title":"Title )", i,
                  R"(","brand":")", brand, R"(","sales":90,"views":)", 200 + i,
                  R"(,"cost":"marker"})");
  }

  static FaultClusterOptions Options(const std::string& directory) {
    const std::string secret = directory + "/secret";
    const std::string token(32, 's');
    std::ofstream(secret) << token << '\n';
    std::filesystem::permissions(secret, std::filesystem::perms::owner_read);
    return {.flags = {"--token-file=" + secret, "--search-key-file=" + secret},
            .node_flags = {{kSearchNode, {"--role=search"}}},
            .token = token};
  }

  // Repeats a request that is not served.
  CollectionResponse Must(CollectionClient* own, const CollectionRequest& request) {
    CollectionResponse response;
    Await([&] { return !(response = own->Send(request)).failed(); });
    if (!response.ok()) violations.Add(response.description);
    return response;
  }

  void Act(CollectionClient* own, size_t i) {
    const std::string item = StrCat("shop/items/", i);
    switch (i % kRoles) {
      case kRewritten:
        return void(Must(own, {"POST", "shop/bulk?records=true", Record(i, "Bolt")}));
      case kMerged:
        return void(Must(own, {"POST", "shop/bulk?records=true&op=update",
                               StrCat(R"({"sku":)", i, R"(,"brand":"Bolt"})")}));
      case kPatched:
        return void(Must(own, {"PATCH", item, R"({"text":"Patched","add_tags":["team=red"]})"}));
      case kClicked: {
        const CollectionResponse click =
            own->Send({"POST", "shop/items", StrCat(R"({"id":)", i, R"(,"increment":1})")});
        return void(++(click.ok() ? counted_ : unsure_)[i]);
      }
      case kBlocked:
        Must(own, {"PUT", item, R"({"blocked":true})"});
        return void(Await([&] {
          return !own->Send({"PUT", item, R"({"blocked":false})"}).failed();
        }));
      default:
        const CollectionResponse found =
            own->Send(i / kRoles % (kSearchNode + 1),
                      {"GET", StrCat("shop/search?facet=cost&explain=true&q=",
                                     i / kRoles % 3 == 0 ? "mark" : "name", "&key=", key_)});
        if (found.body.find("marker") != std::string::npos || (!found.ok() && !found.failed()))
          violations.Add(found.description);
        searches_ += found.ok() ? 1 : 0;
    }
  }

  test::TempDir secrets_;

 public:
  FaultCluster cluster{Options(secrets_.path())};
  CollectionClient client{&cluster, 99};
  Violations violations;

 private:
  std::string key_;
  std::vector<uint64_t> counted_ = std::vector<uint64_t>(kItems), unsure_ = counted_;
  std::atomic<uint64_t> searches_ = 0;
  std::atomic<bool> is_over_ = false;
  std::vector<std::future<void>> clients_;
};

TEST_CASE(
    "every item follows fields that change twice under writes and kills, and no key sees a "
    "hidden column",
    "[quick]") {
  ChangingShop shop;
  shop.StartClients();
  shop.SetFields(R"("text":"title","weight":"sales","search":"*","value":"*","tags":["cost"])");
  shop.Restart(1);
  shop.SetFields(R"("text":"title","weight":"views","search":["cost"],"value":"name",)"
                 R"("tags":["maker=brand"])");
  shop.Restart(0);
  shop.StopClients();
  CollectionResponse report;
  Await([&] { return (report = shop.client.Read(2, "shop/derivation")).json["done"].boolean(); });
  CHECK(report.body == R"({"done":true,"stale":0,"failed":0,"no_record":0,"cut":0,"errors":[]})");
  INFO(shop.violations.Text());
  CHECK(shop.violations.Text().empty());
  for (size_t i = 0; i < ChangingShop::kItems; ++i) shop.CheckItem(i);
}

}  // namespace
}  // namespace trifecta::faults
