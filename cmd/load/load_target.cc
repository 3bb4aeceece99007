#include "cmd/load/load_target.h"

#include "cmd/load/load_job.h"
#include "net/json_source.h"

namespace trifecta::cmd {
namespace {

bool HasRecordsProtocol(net::Client& client) {
  if (const Result<std::string> cluster = client.Cluster(); cluster.ok()) {
    const Result<net::JsonValue> json = net::ParseJson(*cluster);
    return json.ok() && (*json)["protocol_version"].number() >= net::kRecordsProtocol;
  }
  // A scoped token cannot read that. A patch of an absent item tells as much, and changes nothing.
  if (client.UpdateItem("trifecta-probe-6f1d0c52b7a94e38", R"({"details":null})").ok()) return true;
  return client.problem().http_status != 400 && !client.problem().NeedsUpgrade();
}

// Without a response, values are patched as the input has them.
ValueShape SampleValues(net::Client& client) {
  constexpr uint64_t kSampledValues = 200;
  net::SearchRequest request;
  request.limit = kSampledValues;
  request.exact = true;
  ValueShape shape;
  const Result<net::SearchPage> page = client.Search(request);
  if (!page.ok()) return shape;
  for (const net::FoundItem& item : page->items.value_or(std::vector<net::FoundItem>()))
    shape.Observe(net::JsonMember(item.json, "value"));
  return shape;
}

}  // namespace

LoadTarget FindLoadTarget(net::Client& client, const std::string& name,
                          const LoadOptions& options) {
  LoadTarget target;
  if (name.empty()) return target;
  const auto found = client.FindCollection(name);
  if (!found.ok()) {
    target.problem = client.problem();
    return target;
  }
  target.collection = *found;
  const bool of_items = target.collection
                            ? target.collection->has_items()
                            : options.fields.makes_items() || !options.sync.tag.empty();
  if (!of_items || options.terse) return target;

  net::LoadHistory& history = target.history;
  const bool adds = options.op == net::BulkOp::kAdd;
  bool is_empty = !target.collection;
  if (target.collection) {
    const std::string_view stored = net::SettingNamed("fields").In(target.collection->settings);
    if (!stored.empty()) history.stored = net::FieldsOfSetting(stored);
    if (options.fields.patches) target.values = SampleValues(client);
    if (adds && (options.fields.items || options.syncs)) {
      const Result<net::CollectionInfo> counted = client.ShowCollection(name);
      // A count needs every partition, and the load may not.
      is_empty = counted.ok() && counted->count == 0;
    }
  }
  target.has_records_protocol = history.stored || !adds || HasRecordsProtocol(client);
  history.is_first = adds && target.has_records_protocol && (is_empty || options.replace);
  history.keeps_ids = !history.stored && !(is_empty && history.is_first);
  if (history.is_first && options.fields.has_column_flags()) history.stored.reset();
  return target;
}

}  // namespace trifecta::cmd
