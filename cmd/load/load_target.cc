#include "cmd/load/load_target.h"

#include "cmd/load/load_job.h"
#include "net/protocol_version.h"
#include "storage/json/json_source.h"

namespace trifecta::cmd {

ValueShape SampleValues(net::Client& client) {
  constexpr uint64_t kSampledValues = 200;
  net::SearchRequest request;
  request.limit = kSampledValues;
  request.exact = true;
  ValueShape shape;
  const Result<net::SearchPage> page = client.Search(request);
  if (!page.ok()) return shape;
  for (const net::FoundItem& item : page->items.value_or(std::vector<net::FoundItem>()))
    shape.Observe(JsonMember(item.json, "value"));
  return shape;
}

LoadTarget FindLoadTarget(net::Client& client, const std::string& name,
                          const LoadOptions& options) {
  LoadTarget target;
  if (name.empty()) return target;
  const auto found = client.FindCollection(name);
  if (!found.ok()) {
    target.problem = client.problem();
    // A dry run without a node shows what a first load would do.
    target.keeps_records = target.history.creates = options.dry_run;
    return target;
  }
  target.collection = *found;
  const bool of_items = target.collection
                            ? target.collection->has_items()
                            : options.fields.makes_items() || !options.sync.tag.empty();
  if (!of_items || options.terse) return target;

  LoadHistory& history = target.history;
  const bool adds = options.op == net::BulkOp::kAdd;
  bool is_empty = !target.collection;
  if (target.collection) {
    const std::string_view stored = net::kFieldsSetting.In(target.collection->settings);
    if (!stored.empty()) history.stored = FieldsOfSetting(stored);
    target.splits_tags = net::kTagStringsSetting.In(target.collection->settings) == "split";
    target.keeps_records = net::kRecordsSetting.In(target.collection->settings) == "true";
    history.is_stored = [&client](std::string_view id) {
      const auto entry = client.Get(id, true);
      return !entry.ok() || entry->found;
    };
    if (adds && (options.fields.items || options.syncs || options.fields.has_column_flags())) {
      const Result<net::CollectionInfo> counted = client.ShowCollection(name);
      // A count needs every partition, and the load may not.
      is_empty = counted.ok() && counted->count == 0;
    }
  }
  const RecordRules& flags = options.fields;
  const bool has_tags = history.stored && !history.stored->tags().empty();
  const Result<uint64_t> protocol = client.Protocol();
  if (!protocol.ok()) target.problem = client.problem();
  target.reports_findings = protocol.ok() && *protocol > net::kProtocolFloor;
  target.search_gives_aliases =
      target.collection && !target.collection->settings.contains("ranking");
  target.gives_leaves =
      target.collection && target.collection->settings.contains(net::kIndexSetting.name);
  if (!has_tags) target.splits_tags = false;
  history.creates = !target.collection;
  target.keeps_records |= history.creates;
  history.is_first = adds && (is_empty || options.replace);
  history.keeps_ids = !history.stored && !(is_empty && history.is_first);
  history.starts_over =
      history.is_first && (is_empty ? flags.has_column_flags() : flags.has_optional_flags());
  history.may_be_part = !is_empty && options.start_line == 1 &&
                        !(options.deletes_unlisted() && options.sync.tag.empty());
  history.must_fit = history.stored && adds && !is_empty;
  return target;
}

}  // namespace trifecta::cmd
