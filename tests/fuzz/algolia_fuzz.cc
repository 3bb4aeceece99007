// Any body ends in an error or in bounded searches. Their results are valid JSON, even if the body
// is also the value of a hit.
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "daemon/algolia/request.h"
#include "daemon/algolia/response.h"
#include "daemon/api/authorization.h"
#include "net/json.h"
#include "storage/base/item.h"
#include "storage/base/limits.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  daemon::Scope scope;
  scope.settings.type = daemon::CollectionType::kItems;
  for (const auto& queries :
       {daemon::algolia::ParseBatch(text), daemon::algolia::ParseSingle("a", text)}) {
    if (!queries.ok()) continue;
    if (queries->size() > daemon::algolia::kBatchQueriesMax) std::abort();
    Item item{"1", "<Drill> & bit"};
    if (size <= kValueBytesMax) item.value = text;
    for (const daemon::algolia::Query& query : *queries) {
      const auto plan = daemon::CompileSearch(query.search, scope);
      if (!plan.ok()) continue;
      if (plan->limit > daemon::kKeyResultsMax + 1) std::abort();
      daemon::SearchResult result{{}, *plan, {}};
      result.page.Add({item.id, WordState::Added({}, 1, EncodeItem(item))});
      std::string json;
      if (!daemon::algolia::AppendResult(query, result, 0, {}, &json).ok() ||
          !net::ParseJson(json).ok())
        std::abort();
    }
  }
  return 0;
}
