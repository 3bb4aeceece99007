// Any body ends in an error or in bounded searches. Their results are valid JSON if the value of
// the hit is. That value follows the body after an empty line, or else is the body itself.
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

#include "daemon/algolia/plan.h"
#include "daemon/algolia/request.h"
#include "daemon/algolia/response.h"
#include "storage/base/item.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/collect/item_count.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/query/ranker.h"
#include "storage/record/entry_member.h"

namespace trifecta {
namespace {

void CheckHit(daemon::algolia::Query query, std::string_view value, storage::Ranking ranking) {
  daemon::Scope scope;
  scope.settings.type = daemon::CollectionType::kItems;
  scope.record.exists = true;
  scope.record.settings = scope.settings;
  if (ranking == storage::Ranking::kRelevance) {
    scope.record.Change(
        {{"ranking", "relevance"}, {"fields", R"({"id":"objectID","text":"name","value":"*"})"}}, 1,
        net::kProtocolVersion);
  }
  scope.schema = std::make_shared<daemon::Schema>(scope.record);
  const auto plan = daemon::algolia::CompileQuery(&query, scope);
  if (!plan.ok()) return;
  if (plan->limit > daemon::algolia::kHitsMax + 1) std::abort();
  const bool is_json = !value.starts_with(kByteOrderMark) && CheckJson(value).ok();
  Item item{"1", "<Drill> & bit", {}, {"vendor=<Big> \"Co\"", "vendor=", "sale"}};
  item.Set(kLocationMember, {"-0.5,180"});
  item.value = is_json ? CompactJson(value) : std::string(value);
  daemon::SearchResult result{{}, *plan, {}};
  result.page.Add({item.id, WordState::Added({}, 1, EncodeItem(item))});
  storage::Page graded = result.page;
  if (!storage::GradePage(*plan, 1, &graded).ok()) std::abort();
  result.page.set_counts(std::make_shared<storage::MatchCounts>(storage::CountPage(*plan, graded)));
  std::string json;
  std::atomic<size_t> bytes = 0;
  const auto visible = daemon::Visibility(*scope.schema, {}).Redact(result, 0, 1);
  if (!visible.ok() || !daemon::algolia::AppendResult(query, *visible, 0, {}, &bytes, &json).ok())
    std::abort();
  // The parser limits the depth, to which a result adds two levels.
  if (is_json && ParseJson(StrCat("[[", value, "]]")).ok() && !ParseJson(json).ok()) std::abort();
}

void CheckUnquoting(std::string_view text) {
  const std::string quoted = StrCat('"', text, '"');
  std::string room;
  const std::string_view unquoted = UnquoteJson(quoted, &room);
  const auto parsed = ParseJson(quoted);
  if (parsed.ok() && parsed->string() != unquoted) std::abort();
}

}  // namespace
}  // namespace trifecta

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string_view body = text.substr(0, text.find("\n\n"));
  const std::string_view value =
      text.substr(body == text ? 0 : body.size() + 2, kItemValueBytesMax);
  CheckUnquoting(value);
  for (auto queries : {daemon::algolia::ParseBatch(body), daemon::algolia::ParseSingle("a", body),
                       daemon::algolia::ParseSingle("a", body, "vendor")}) {
    if (!queries.ok()) continue;
    if (queries->size() > daemon::algolia::kBatchQueriesMax) std::abort();
    for (const daemon::algolia::Query& query : *queries) {
      CheckHit(query, value, storage::Ranking::kWeight);
      CheckHit(query, value, storage::Ranking::kRelevance);
    }
  }
  return 0;
}
