// The settings of an index, as the settings `algolia` and `fields` of its collection.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "daemon/algolia/handlers.h"
#include "daemon/algolia/replicas.h"
#include "daemon/algolia/request.h"
#include "daemon/api/authorization.h"
#include "net/api/lasting_lists.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

constexpr std::string_view kUnretrievableName = "unretrievableAttributes";

// The record has fields.
JsonValue FieldsOf(const CatalogRecord& record) {
  return *ParseJson(record.Get(net::kFieldsSetting));
}

// Without empty lists, as they are stored.
JsonValue Tidied(JsonValue fields) { return ReplacedFields({}, std::move(fields)); }

// What the collection's owner has written, beside what its settings give.
JsonValue OwnFieldsOf(const CatalogRecord& record) {
  net::IndexSetting none;
  const net::IndexSetting index = IndexSettingOf(record);
  return Tidied(net::WithInternalNumbers(net::WithIndexSettings(FieldsOf(record), index, &none),
                                         index, nullptr));
}

// The values that make `record` have `settings`, and `fields` with what those give in place of what
// `before` gave. They are a result of net::WithImpliedSettings, and each differs from the record's.
Result<net::SettingValues> ChangesOf(const IndexCall& call, const CatalogRecord& record,
                                     const Index& index, const net::IndexSetting& before,
                                     JsonValue settings, JsonValue fields) {
  net::SettingValues changes;
  const net::IndexSetting stored = IndexSettingOf(record);
  net::IndexSetting after{
      stored.name.empty() ? index.name : stored.name, std::move(settings), {}, stored.primary};
  Result<std::vector<std::string>> sorted = SortedPathsOf(call, after);
  if (!sorted.ok()) return sorted.status();
  after.sorted = std::move(*sorted);
  std::get<JsonValue::Object>(fields.value_)["rederive"].value_ = true;
  const auto parse = [&](bool gives_numbers) {
    JsonValue all = net::WithIndexSettings(fields, before, &after, gives_numbers);
    all = net::WithInternalNumbers(std::move(all), before, gives_numbers ? &after : nullptr);
    return net::kFieldsSetting.Parse(Tidied(std::move(all)));
  };
  Result<std::string> text = parse(true);
  // Settings that an earlier release took may leave no room for numbers, or name a discarded path.
  if (!text.ok() && !after.HasSorts()) text = parse(false);
  if (!text.ok()) return text.status();
  if (!after.settings.is_null()) {
    const Result<std::string> own = net::kIndexSetting.Parse(after.Json());
    if (!own.ok()) return own.status();
    if (*own != record.Get(net::kIndexSetting)) changes.emplace(net::kIndexSetting.name, *own);
  }
  const std::string_view former = record.Get(net::kFieldsSetting);
  if (WithMember(*text, "rederive", "") != WithMember(former, "rederive", ""))
    changes.emplace(net::kFieldsSetting.name, NamingLastingLists(*text, former));
  return net::WithImpliedSettings(changes, record.Shown());
}

// `given` are the settings that a request names. The reach stays unless they have one.
Result<net::SettingValues> WithKeyReach(const JsonValue& given,
                                        Result<net::SettingValues> changes) {
  const JsonValue& limit = given[net::kPaginationLimitName];
  const auto* const number = std::get_if<int64_t>(&limit.value_);
  if (!changes.ok() || !given.object().contains(net::kPaginationLimitName) ||
      (number == nullptr && !limit.is_null()))
    return changes;
  const int64_t most = net::kKeyReachMax;
  changes->insert_or_assign(
      std::string(net::kKeyReachSetting.name),
      StrCat(number == nullptr ? most : std::clamp<int64_t>(*number, 1, most)));
  return changes;
}

// The owner may have taken a path out of `hidden` that the settings `given` name once more.
JsonValue HidingAgain(const CatalogRecord& record, const net::IndexSetting& before,
                      const JsonValue& given) {
  const std::string hidden =
      JsonWriter().Strings(NamesInSetting(before.settings[kUnretrievableName])).Take();
  if (!given.object().contains(kUnretrievableName)) return FieldsOf(record);
  const Result<std::string> both =
      net::WithLastingListsOf(record.Get(net::kFieldsSetting), WithMember("{}", "hidden", hidden));
  return both.ok() ? *ParseJson(*both) : FieldsOf(record);
}

Result<net::SettingValues> MergeSettings(const IndexCall& call, const Index& index,
                                         const CatalogRecord& record, const JsonValue& given) {
  const net::IndexSetting before = IndexSettingOf(record);
  net::IndexSetting after = before;
  TRIFECTA_RETURN_IF_ERROR(after.Merge(given));
  Query query;
  TRIFECTA_RETURN_IF_ERROR(ApplyDefaults(after.settings, &query));
  return WithKeyReach(given, ChangesOf(call, record, index, before, after.settings,
                                       HidingAgain(record, before, given)));
}

// Gives the primary the numbers that the call's index, its replica, now sorts by.
Status UpdatePrimary(const IndexCall& call, const Index& primary) {
  const auto update = [&](const CatalogRecord& record) -> Result<net::SettingValues> {
    if (!IndexSettingOf(record).ListsReplica(call.index.collection)) return net::SettingValues();
    return MergeSettings(call, primary, record, {JsonValue::Object()});
  };
  const Status changed =
      call.collections().ChangeBy(primary.collection, update, call.Part()).status();
  return changed.code() == StatusCode::kCollectionNotFound ? Status::Ok() : changed;
}

}  // namespace

Result<std::string> GetSettings(IndexCall& call) {
  const Result<Scope> scope = call.Read(call.index);
  if (!scope.ok()) return scope.status();
  const std::string_view setting = scope->record.Get(net::kIndexSetting);
  const std::string_view settings = JsonMember(setting, "settings"),
                         primary = JsonMember(setting, "primary");
  const std::string json(settings.empty() ? "{}" : settings);
  return primary.empty() ? json : WithMember(json, "primary", primary);
}

Result<std::string> ChangeSettings(IndexCall& call) {
  const Result<JsonValue> given = call.Json();
  const Result<CatalogRecord> preview = given.ok() ? call.Preview(call.index) : given.status();
  if (!preview.ok()) return preview.status();
  const Result<net::SettingValues> changes = MergeSettings(call, call.index, *preview, *given);
  const Result<BulkWindow::Slot> turn = changes.ok() ? call.AwaitTurn() : changes.status();
  if (!turn.ok()) return turn.status();
  net::IndexSetting before = IndexSettingOf(*preview), after = before;
  // A replica's sort may use a hidden number of the primary.
  if (const std::optional<Index> primary = PrimaryOf(before))
    TRIFECTA_RETURN_IF_ERROR(call.Authorize(primary->name, net::Permission::kWrite).status());
  TRIFECTA_RETURN_IF_ERROR(after.Merge(*given));
  const bool names_replicas = given->object().contains("replicas");
  if (names_replicas) TRIFECTA_RETURN_IF_ERROR(AdoptReplicas(call, after).WithContext("replicas"));
  TRIFECTA_RETURN_IF_ERROR(ChangeIndex(call, call.index, [&](const CatalogRecord& record) {
    before = IndexSettingOf(record);
    return MergeSettings(call, call.index, record, *given);
  }));
  if (names_replicas) TRIFECTA_RETURN_IF_ERROR(DropReplicas(call, before, after));
  if (const std::optional<Index> primary = PrimaryOf(before))
    TRIFECTA_RETURN_IF_ERROR(UpdatePrimary(call, *primary));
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
  const JsonValue kept_settings = IndexSettingOf(record).settings;
  if (settings.is_null()) settings = kept_settings;
  // Replicas belong to a name, not to its records.
  if (auto* const members = std::get_if<JsonValue::Object>(&settings.value_)) {
    if (!IndexSettingOf(source).Replicas().empty()) members->erase("replicas");
    if (!IndexSettingOf(record).Replicas().empty())
      members->insert_or_assign("replicas", kept_settings["replicas"]);
    // Only another list shows what the destination hides.
    if (const JsonValue& hidden = kept_settings[kUnretrievableName]; !hidden.is_null())
      members->emplace(kUnretrievableName, hidden);
  }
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
  return WithKeyReach(IndexSettingOf(source).settings, std::move(changes));
}

}  // namespace trifecta::daemon::algolia
