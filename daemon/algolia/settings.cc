// The settings of an index, as the settings `algolia` and `fields` of its collection.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "daemon/algolia/handlers.h"
#include "daemon/algolia/request.h"
#include "net/api/lasting_lists.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

net::IndexSetting IndexSettingOf(const CatalogRecord& record) {
  return *net::IndexSetting::Of(record.Get(net::kIndexSetting));
}

// The record has fields.
JsonValue FieldsOf(const CatalogRecord& record) {
  return *ParseJson(record.Get(net::kFieldsSetting));
}

// Without empty lists, as they are stored.
JsonValue Tidied(JsonValue fields) { return ReplacedFields({}, std::move(fields)); }

// What the collection's owner has written, beside what its settings give.
JsonValue OwnFieldsOf(const CatalogRecord& record) {
  net::IndexSetting none;
  return Tidied(net::WithIndexSettings(FieldsOf(record), IndexSettingOf(record), &none));
}

// The values that make `record` have `settings`, and `fields` with what those give in place of what
// `before` gave. They are a result of net::WithImpliedSettings, and each differs from the record's.
Result<net::SettingValues> ChangesOf(const IndexCall& call, const CatalogRecord& record,
                                     const Index& index, const net::IndexSetting& before,
                                     JsonValue settings, JsonValue fields) {
  net::SettingValues changes;
  const std::string name = IndexSettingOf(record).name;
  net::IndexSetting after{name.empty() ? index.name : name, std::move(settings)};
  fields = net::WithIndexSettings(std::move(fields), before, &after);
  if (call.collections().protocol() < net::kPolicyProtocol) after.own.clear();
  if (!after.settings.is_null()) {
    const Result<std::string> text = net::kIndexSetting.Parse(after.Json());
    if (!text.ok()) return text.status();
    if (*text != record.Get(net::kIndexSetting)) changes.emplace(net::kIndexSetting.name, *text);
  }
  std::get<JsonValue::Object>(fields.value_)["rederive"].value_ = true;
  const Result<std::string> text = net::kFieldsSetting.Parse(Tidied(std::move(fields)));
  if (!text.ok()) return text.status();
  const std::string_view former = record.Get(net::kFieldsSetting);
  if (WithMember(*text, "rederive", "") != WithMember(former, "rederive", ""))
    changes.emplace(net::kFieldsSetting.name, NamingLastingLists(*text, former));
  return net::WithImpliedSettings(changes, record.Shown(), net::kMappingProtocol);
}

// `given` are the settings that a request names. The reach stays unless they have one.
Result<net::SettingValues> WithKeyReach(const IndexCall& call, const JsonValue& given,
                                        Result<net::SettingValues> changes) {
  const JsonValue& limit = given[net::kPaginationLimitName];
  const auto* const number = std::get_if<int64_t>(&limit.value_);
  if (!changes.ok() || !given.object().contains(net::kPaginationLimitName) ||
      (number == nullptr && !limit.is_null()) ||
      call.collections().protocol() < net::kKeyReachSetting.protocol)
    return changes;
  const int64_t most = net::kKeyReachMax;
  changes->emplace(net::kKeyReachSetting.name,
                   StrCat(number == nullptr ? most : std::clamp<int64_t>(*number, 1, most)));
  return changes;
}

Result<net::SettingValues> MergeSettings(const IndexCall& call, const Result<CatalogRecord>& record,
                                         const JsonValue& given) {
  if (!record.ok()) return record.status();
  const net::IndexSetting before = IndexSettingOf(*record);
  net::IndexSetting after = before;
  TRIFECTA_RETURN_IF_ERROR(after.Merge(given));
  Query query;
  TRIFECTA_RETURN_IF_ERROR(ApplyDefaults(after.settings, &query));
  return WithKeyReach(
      call, given, ChangesOf(call, *record, call.index, before, after.settings, FieldsOf(*record)));
}

}  // namespace

Result<std::string> GetSettings(IndexCall& call) {
  const Result<Scope> scope = call.Read(call.index);
  if (!scope.ok()) return scope.status();
  const std::string_view settings = JsonMember(scope->record.Get(net::kIndexSetting), "settings");
  return std::string(settings.empty() ? "{}" : settings);
}

Result<std::string> ChangeSettings(IndexCall& call) {
  const Result<JsonValue> given = call.Json();
  if (!given.ok()) return given.status();
  TRIFECTA_RETURN_IF_ERROR(MergeSettings(call, call.Preview(call.index), *given).status());
  const Result<BulkWindow::Slot> turn = call.AwaitTurn();
  if (!turn.ok()) return turn.status();
  TRIFECTA_RETURN_IF_ERROR(ChangeIndex(call, call.index, [&](const CatalogRecord& record) {
    return MergeSettings(call, record, *given);
  }));
  call.awaits_leases = true;
  return call.Task(kSettingsTask);
}

Status ChangeIndex(const IndexCall& call, const Index& index,
                   const Collections::ValuesFor& values_for) {
  TRIFECTA_RETURN_IF_ERROR(call.Establish(index).status());
  const auto if_present = [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    if (!record.mapping().fields.empty()) return values_for(record);
    return Status(StatusCode::kConflict, "the index was deleted meanwhile; repeat the request");
  };
  return call.collections().ChangeBy(index.collection, if_present, call.Part()).status();
}

Result<net::SettingValues> SettingsFrom(const IndexCall& call, const CatalogRecord& source,
                                        const Index& index, const CatalogRecord& record) {
  JsonValue settings = IndexSettingOf(source).settings, fields = OwnFieldsOf(record);
  const Result<std::string> written = net::kFieldsSetting.Parse(OwnFieldsOf(source));
  const bool has_own_fields = !written.ok() || *written != net::kIndexFields;
  if (settings.is_null() && !has_own_fields) return net::SettingValues();
  if (settings.is_null()) settings = IndexSettingOf(record).settings;
  if (has_own_fields) {
    const Result<std::string> kept = net::kFieldsSetting.Parse(fields);
    const Result<std::string> both = !written.ok() ? written
                                     : kept.ok()   ? net::WithLastingListsOf(*written, *kept)
                                                   : kept;
    if (!both.ok()) return both.status();
    fields = *ParseJson(*both);
  }
  Result<net::SettingValues> changes = ChangesOf(call, record, index, {}, settings, fields);
  const net::Setting& strings = net::kTagStringsSetting;
  if (changes.ok() && has_own_fields && source.Get(strings) != record.Get(strings))
    changes->insert_or_assign(std::string(strings.name), source.Get(strings));
  // A source of an earlier release has the limit among its settings, but not in effect.
  if (source.Get(net::kKeyReachSetting).empty()) return changes;
  return WithKeyReach(call, IndexSettingOf(source).settings, std::move(changes));
}

}  // namespace trifecta::daemon::algolia
