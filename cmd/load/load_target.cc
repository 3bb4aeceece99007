#include "cmd/load/load_target.h"

#include "cmd/load/load_job.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::cmd {
namespace {

// Fails without a change: after the check of the protocol, as no collection can be its own log.
net::Problem ProbeMappingProtocol(net::Client& client, const std::string& name) {
  (void)client.ChangeCollection(name, {{"tag_strings", "whole"}, {"query_log", name}});
  return client.problem();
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
    shape.Observe(JsonMember(item.json, "value"));
  return shape;
}

}  // namespace

uint64_t ProtocolOfCluster(net::Client& client, const std::string& name) {
  if (const Result<std::string> cluster = client.Cluster(); cluster.ok()) {
    const Result<JsonValue> json = ParseJson(*cluster);
    return json.ok() ? (*json)["protocol_version"].number() : 0;
  }
  // A scoped token cannot read that.
  if (const Result<uint64_t> stated = client.Protocol(); stated.ok() && *stated != 0)
    return *stated;
  // An older node does not state it. A patch of an absent item tells as much, and changes nothing.
  const auto is_too_new = [](const net::Problem& problem) {
    return problem.http_status == 400 || problem.NeedsUpgrade();
  };
  const auto takes = [&](const std::string& patch) {
    return client.UpdateItem("trifecta-probe-6f1d0c52b7a94e38", patch).ok() ||
           !is_too_new(client.problem());
  };
  if (takes(R"({"named_details":null})")) return net::kDetailsProtocol;
  if (!is_too_new(ProbeMappingProtocol(client, name))) return net::kMappingProtocol;
  return takes(R"({"details":null})") ? net::kRecordsProtocol : net::kUpdateProtocol;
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
      const auto weight = client.Find(id);
      return !weight.ok() || weight->has_value();
    };
    if (options.fields.patches) target.values = SampleValues(client);
    if (adds && (options.fields.items || options.syncs)) {
      const Result<net::CollectionInfo> counted = client.ShowCollection(name);
      // A count needs every partition, and the load may not.
      is_empty = counted.ok() && counted->count == 0;
    }
  }
  const RecordRules& flags = options.fields;
  const bool has_tags = history.stored && !history.stored->tags().empty();
  const char* const new_flag = !flags.exact.empty()               ? "--exact-tag-field"
                               : !flags.search.empty()            ? "--search-all"
                               : !flags.hidden.empty()            ? "--hide-field"
                               : !flags.discarded_paths().empty() ? "--discard-field"
                                                                  : nullptr;
  const uint64_t spoken =
      options.op == net::BulkOp::kDelete ? net::kProtocolVersion : ProtocolOfCluster(client, name);
  target.names_details = spoken >= net::kDetailsProtocol;
  target.search_gives_aliases = spoken >= net::kReloadProtocol && target.collection &&
                                !target.collection->settings.contains("ranking");
  target.notes_edits = spoken >= net::kReloadProtocol && (adds || flags.patches);
  target.gives_leaves =
      spoken < net::kReloadProtocol ||
      (target.collection && target.collection->settings.contains(net::kIndexSetting.name));
  const uint64_t protocol = adds && (!has_tags || !flags.exact.empty() || flags.has_policy())
                                ? spoken
                                : net::kMappingProtocol;
  if (!has_tags) target.splits_tags = protocol < net::kMappingProtocol;
  target.has_mapping_protocol = protocol >= net::kMappingProtocol;
  if (new_flag != nullptr && !target.has_mapping_protocol) {
    target.problem = ProbeMappingProtocol(client, name);
    target.problem->detail.insert(0, StrCat(new_flag, " needs release 0.5.0 on all nodes: "));
  }
  history.creates = !target.collection && target.has_mapping_protocol;
  target.keeps_records |= history.creates;
  target.has_records_protocol = history.stored || protocol >= net::kRecordsProtocol;
  history.is_first = adds && target.has_records_protocol && (is_empty || options.replace);
  history.keeps_ids = !history.stored && !(is_empty && history.is_first);
  history.starts_over =
      history.is_first && (is_empty ? flags.has_column_flags() : flags.has_optional_flags());
  history.may_be_part = !is_empty && options.start_line == 1 &&
                        !(options.deletes_unlisted() && options.sync.tag.empty());
  history.must_fit = history.stored && adds && !is_empty;
  return target;
}

}  // namespace trifecta::cmd
