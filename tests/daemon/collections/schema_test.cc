#include "daemon/catalog/schema.h"

#include <string>
#include <vector>

#include "storage/base/text.h"
#include "tests/support/catch.h"

namespace trifecta::replication {
namespace {

CatalogRecord RecordWithSettings(const net::SettingValues& values) {
  CatalogRecord record;
  record.Create({CollectionType::kItems}, 1, 0);
  record.Change(values, record.last_revision() + 1, net::kProtocolVersion);
  return record;
}

const net::SettingValues kHidingSettings = {
    {"fields", R"({"hidden":["cost"],"id":"sku","order":["-sold"],"text":"name"})"}};

}  // namespace

TEST_CASE("A schema has the settings of its record, and outlives it") {
  net::SettingValues values = kHidingSettings;
  values.insert({{"ranking", "relevance"}, {"language", "de"}, {"key_reach", "7"}});
  const Schema schema(RecordWithSettings(values));
  CHECK(schema.rules->hidden == std::vector<std::string>{"cost"});
  CHECK(schema.mapping.fields == values["fields"]);
  CHECK(schema.ranking == storage::Ranking::kRelevance);
  CHECK(schema.language == "de");
  CHECK(schema.key_reach == 7);
  CHECK(schema.veil_of_keys.hides_weights());
  CHECK_FALSE(schema.veil_of_tokens.hides_weights());
  CHECK_FALSE(schema.is_index());
}

TEST_CASE("Settings are parsed again only after they have changed") {
  SchemaCache cache;
  CatalogRecord record = RecordWithSettings(kHidingSettings);
  const SchemaPtr first = cache.Get("a", record);
  CHECK(cache.Get("b", RecordWithSettings({})) != first);
  ++record.generation;
  CHECK(cache.Get("a", record) == first);
  record.Change({{"fields", R"({"hidden":["sold"],"id":"sku","text":"name"})"}},
                record.last_revision() + 1, net::kProtocolVersion);
  CHECK(cache.Get("a", record)->rules->hidden[0] == "sold");
  CHECK(first->rules->hidden[0] == "cost");
}

TEST_CASE("The schemas of 10,000 collections stay within their bound, and one in use stays") {
  SchemaCache cache;
  const CatalogRecord record = RecordWithSettings(kHidingSettings);
  const SchemaPtr busy = cache.Get("busy", record);
  for (int i = 0; i < 10'000; ++i) {
    cache.Get(StrCat("tenant", i), record);
    if (i % 100 == 0) REQUIRE(cache.Get("busy", record) == busy);
  }
  CHECK(cache.bytes() > SchemaCache::kBytesMax / 2);
  CHECK(cache.bytes() <= SchemaCache::kBytesMax);
}

}  // namespace trifecta::replication
