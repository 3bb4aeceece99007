// `trifecta misses`: a search of the collection's query log.
#include <algorithm>

#include "cmd/cli/command.h"
#include "net/api/result_kind.h"
#include "net/api/search_parameters.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::cmd {
namespace {

std::string KindOfMiss(const net::FoundItem& item) {
  const Result<JsonValue> tags = ParseJson(JsonMember(item.json, "tags"));
  if (!tags.ok()) return "";
  for (const JsonValue& tag : tags->array()) {
    if (std::ranges::count(net::kResultTags, tag.string()) > 0)
      return std::string(tag.string().substr(net::kResultTagPrefix.size()));
  }
  return "";
}

int PrintMisses(Output& out, const net::SearchPage& page) {
  const size_t count = page.items ? std::min(page.items->size(), page.weights.size()) : 0;
  JsonWriter json;
  json.BeginObject().Key("misses").BeginArray();
  for (size_t i = 0; page.items && i < count; ++i) {
    const std::string kind = KindOfMiss((*page.items)[i]);
    if (out.json()) {
      json.BeginObject().Key("query").String(page.words[i]).Key("count").Number(page.weights[i]);
      json.Key("result").String(kind).EndObject();
    } else if (!out.Word(page.words[i], '\t', page.weights[i]) || !out.Word(kind, '\n')) {
      return kExitPipeClosed;
    }
  }
  if (out.json())
    return out.Json(json.EndArray().EndObject().Take() + "\n") ? kExitDone : kExitPipeClosed;
  out.Flush();
  if (count == 0) out.Note("no misses; a query is logged a few seconds after its search");
  if (!page.next.empty() && count < net::kSearchLimitMax) out.Note("more misses: use -n N");
  return kExitDone;
}

}  // namespace

int RunMisses(Context& context) {
  const std::string& name = context.settings().collection;
  if (name.empty())
    return context.FailUsage(
        InvalidArgument("only a named collection has a query log; add -C NAME"));
  const auto limit = context.arguments().Number("limit", 20, 1, net::kSearchLimitMax);
  if (!limit.ok()) return context.FailUsage(limit.status());
  net::Client& client = context.client();
  const auto shown = client.ShowCollection(name);
  if (!shown.ok()) return context.FailCall();
  const std::string log(net::kQueryLogSetting.In(shown->settings));
  const auto fail_without_log = [&](std::string_view cause, const std::string& proposed) {
    return context.out().Fail({kExitRefused, "no_query_log",
                               StrCat("collection '", name, "' ", cause),
                               StrCat("To start one, run 'trifecta collection set ", name,
                                      " query_log ", Escaped(proposed), "'.")});
  };
  if (log.empty()) return fail_without_log("has no query log", name + "-queries");

  net::SearchRequest request;
  request.limit = *limit;
  request.weights = true;
  request.tags = std::vector<std::string>(net::kResultTags.begin() + 1, net::kResultTags.end());
  client.Use({log});
  const Result<net::SearchPage> page = client.Search(request);
  if (page.ok()) return PrintMisses(context.out(), *page);
  if (client.problem().code != "collection_not_found") return context.FailCall();
  return fail_without_log("names a query log that was dropped", log);
}

}  // namespace trifecta::cmd
