// The settings of an index, as the settings `algolia` and `fields` of its collection.
#include <string>
#include <utility>

#include "daemon/algolia/handlers.h"
#include "daemon/algolia/request.h"
#include "net/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

net::IndexSetting IndexSettingOf(const CatalogRecord& record) {
  return *net::IndexSetting::Of(record.Get(net::kIndexSetting));
}

// The record has fields.
net::JsonValue FieldsOf(const CatalogRecord& record) {
  return *net::ParseJson(record.Get(net::kFieldsSetting));
}

// Without empty lists, as they are stored.
net::JsonValue Tidied(net::JsonValue fields) { return net::ReplacedFields({}, std::move(fields)); }

// What the collection's owner has written, beside what its settings give.
net::JsonValue OwnFieldsOf(const CatalogRecord& record) {
  return Tidied(net::WithIndexSettings(FieldsOf(record), IndexSettingOf(record).settings, {}));
}

// The values that differ from those of `record`. They are valid beside its other settings.
Result<net::SettingValues> ChangesOf(const CatalogRecord& record, const Index& index,
                                     net::JsonValue settings, net::JsonValue fields) {
  net::SettingValues changes;
  net::IndexSetting stored = IndexSettingOf(record);
  if (!settings.is_null()) {
    const Result<std::string> text = net::kIndexSetting.Parse(
        net::IndexSetting{stored.name.empty() ? index.name : stored.name, std::move(settings)}
            .Json());
    if (!text.ok()) return text.status();
    if (*text != record.Get(net::kIndexSetting)) changes.emplace(net::kIndexSetting.name, *text);
  }
  std::get<net::JsonValue::Object>(fields.value_)["rederive"].value_ = true;
  const Result<std::string> text = net::kFieldsSetting.Parse(Tidied(std::move(fields)));
  if (!text.ok()) return text.status();
  const std::string_view former = record.Get(net::kFieldsSetting);
  if (net::WithMember(*text, "rederive", "") != net::WithMember(former, "rederive", ""))
    changes.emplace(net::kFieldsSetting.name, net::NamingLastingLists(*text, former));
  TRIFECTA_RETURN_IF_ERROR(
      net::WithImpliedSettings(changes, record.Shown(), net::kMappingProtocol).status());
  return changes;
}

Result<net::SettingValues> MergeSettings(const Result<CatalogRecord>& record, const Index& index,
                                         const net::JsonValue& given) {
  if (!record.ok()) return record.status();
  const net::IndexSetting before = IndexSettingOf(*record);
  net::IndexSetting after = before;
  TRIFECTA_RETURN_IF_ERROR(after.Merge(given));
  Query query;
  TRIFECTA_RETURN_IF_ERROR(ApplyDefaults(after.settings, &query));
  return ChangesOf(*record, index, after.settings,
                   net::WithIndexSettings(FieldsOf(*record), before.settings, after.settings));
}

}  // namespace

Result<std::string> GetSettings(IndexCall& call) {
  const Result<Scope> scope = call.Read(call.index);
  if (!scope.ok()) return scope.status();
  const std::string_view settings =
      net::JsonMember(scope->record.Get(net::kIndexSetting), "settings");
  return std::string(settings.empty() ? "{}" : settings);
}

Result<std::string> ChangeSettings(IndexCall& call) {
  const Result<net::JsonValue> given = call.Json();
  if (!given.ok()) return given.status();
  TRIFECTA_RETURN_IF_ERROR(MergeSettings(call.Preview(call.index), call.index, *given).status());
  const Result<BulkWindow::Slot> turn = call.AwaitTurn();
  if (!turn.ok()) return turn.status();
  const auto changes = MergeSettings(call.Establish(call.index), call.index, *given);
  if (!changes.ok()) return changes.status();
  TRIFECTA_RETURN_IF_ERROR(
      call.collections().Change(call.index.collection, *changes, call.Part()).status());
  call.awaits_leases = true;
  return call.Task(kSettingsTask);
}

Result<net::SettingValues> SettingsFrom(const CatalogRecord& source, const Index& index,
                                        const CatalogRecord& record) {
  net::JsonValue settings = IndexSettingOf(source).settings, fields = OwnFieldsOf(record);
  const net::JsonValue written = OwnFieldsOf(source);
  const Result<std::string> text = net::kFieldsSetting.Parse(written);
  const bool has_own_fields = !text.ok() || *text != net::kIndexFields;
  if (settings.is_null() && !has_own_fields) return net::SettingValues();
  if (settings.is_null()) settings = IndexSettingOf(record).settings;
  if (has_own_fields) fields = net::ReplacedFields(fields, written);
  Result<net::SettingValues> changes =
      ChangesOf(record, index, settings, net::WithIndexSettings(fields, {}, settings));
  const net::Setting& strings = net::kTagStringsSetting;
  if (changes.ok() && has_own_fields && source.Get(strings) != record.Get(strings))
    changes->emplace(strings.name, source.Get(strings));
  return changes;
}

}  // namespace trifecta::daemon::algolia
