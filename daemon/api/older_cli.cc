#include "daemon/api/older_cli.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "daemon/api/authorization.h"
#include "storage/base/expiry.h"
#include "storage/base/group_id.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/detail_fit.h"
#include "storage/record/entry_json.h"
#include "storage/record/veil.h"

namespace trifecta::daemon {
namespace {

// Whether it is an index whose only numbers are those that its facets and customRanking imply.
bool HasOnlyImpliedNumbers(const CatalogRecord& record) {
  if (record.Get(net::kIndexSetting).empty()) return false;
  const auto index = net::IndexSetting::Of(record.Get(net::kIndexSetting));
  const Result<JsonValue> fields =
      ParseJson(WithoutInternalNumbers(record.Get(net::kFieldsSetting)));
  net::IndexSetting none;
  return fields.ok() && !index.HasSorts() &&
         NamesInSetting(net::WithIndexSettings(*fields, index, &none)[kNumbersMember.name]).empty();
}

// Whether an index has its `key_reach` from Algolia's routes, and keys would get no more without.
bool HasImpliedReach(const CatalogRecord& record) {
  const std::string_view index = record.Get(net::kIndexSetting),
                         text = record.Get(net::kKeyReachSetting);
  const size_t reach = ParseDecimal<size_t>(text).value_or(0);
  return !index.empty() && reach >= kKeyResultsMax &&
         (reach == kKeyResultsMax || reach == net::kKeyReachMax ||
          text == JsonMember(JsonMember(index, "settings"), net::kPaginationLimitName));
}

bool IsOfNumbers(std::string_view part) {
  return part == kNumbersMember.name || part.starts_with('#');
}

// An older CLI would refuse to load that member of an origin.
Value WithoutSources(const Value& body) {
  if (!body.bytes().starts_with(kTaggedBodyMark)) return body;
  const ItemView stored({}, body.bytes());
  Origin origin = Origin::Of(stored);
  if (!std::exchange(origin.sources, std::nullopt)) return body;
  Item item = stored.ToItem();
  item.set_field(kOriginField, origin.Encode());
  return EncodeItem(item, HalfLifeOf(body.bytes()));
}

}  // namespace

std::optional<OlderCli> OlderCli::Of(std::string_view user_agent) {
  constexpr std::string_view kBegin = "trifecta/0.";
  if (!user_agent.starts_with(kBegin)) return std::nullopt;
  user_agent.remove_prefix(kBegin.size());
  const auto minor = ParseDecimal<uint64_t>(user_agent.substr(0, user_agent.find('.')));
  if (!minor || *minor == 0 || *minor >= net::kProtocolVersion) return std::nullopt;
  return OlderCli(static_cast<net::ProtocolVersion>(*minor));
}

net::SettingValues OlderCli::SettingsFor(std::string_view user_agent, const CatalogRecord& record) {
  const std::optional<OlderCli> cli = Of(user_agent);
  return cli ? cli->SettingsOf(record) : record.Shown();
}

net::SettingValues OlderCli::SettingsOf(const CatalogRecord& record) const {
  net::SettingValues shown = record.Shown();
  const auto omit = [&shown](const net::Setting& setting, std::string_view member) {
    if (const auto text = shown.find(setting.name); text != shown.end())
      text->second = WithMember(text->second, member, "");
  };
  if (protocol_ < net::kReloadProtocol) {
    omit(net::kIndexSetting, "lower_case");
    omit(net::kFieldsSetting, kStylesName);
    if (const auto fields = shown.find(net::kFieldsSetting.name); fields != shown.end())
      fields->second = WithoutInternalNumbers(fields->second);
  }
  if (protocol_ < net::kNumbersProtocol && HasOnlyImpliedNumbers(record))
    omit(net::kFieldsSetting, kNumbersMember.name);
  if (protocol_ < net::kKeyReachSetting.protocol && HasImpliedReach(record))
    shown.erase(std::string(net::kKeyReachSetting.name));
  return shown;
}

Status OlderCli::CheckBackup(Collections* collections, const Scope& scope,
                             const CallOptions& options) const {
  const net::SettingValues shown = SettingsOf(scope.record);
  for (const net::Setting& setting : net::kSettings) {
    if (!shown.contains(setting.name)) continue;
    const std::string feature = StrCat("the setting ", setting.name);
    // No user has asked for what protocol 6 adds to these, so it must not stop their backups. A
    // restore infers that the details of such a backup are private, and see CheckPolicy.
    if (&setting == &net::kWithheldSetting ||
        (&setting == &net::kPrivateDetailsSetting &&
         ConcealsParts(scope.record.Get(net::kFieldsSetting))))
      continue;
    const net::ProtocolVersion needed =
        &setting == &net::kIndexSetting ? setting.protocol : setting.ProtocolOf(setting.In(shown));
    TRIFECTA_RETURN_IF_ERROR(Check(scope, {needed, feature}));
  }
  if (scope.settings.type != CollectionType::kItems) return Status::Ok();
  for (const net::RuleList& list : net::kRuleLists) {
    const Result<RulesPtr> rules = collections->ReadRules(scope.name, list, options);
    if (!rules.ok()) return rules.status();
    if (*rules == nullptr || (*rules)->groups().empty()) continue;
    TRIFECTA_RETURN_IF_ERROR(Check(scope, {list.protocol, list.name}));
    if (std::ranges::any_of((*rules)->groups(), HasId))
      TRIFECTA_RETURN_IF_ERROR(Check(scope, {net::kMappingProtocol, "ids of synonyms"}));
  }
  return Status::Ok();
}

Status OlderCli::CheckEntry(const Scope& scope, const Entry& entry, bool is_whole) const {
  if (entry.value.empty()) return Status::Ok();
  if (scope.settings.type == CollectionType::kWords) {
    return Check(scope, ExpiryOf(entry.value.bytes()) != 0
                            ? kExpiresMember.needs
                            : ProtocolNeed{net::kCollectionsProtocol, "values"});
  }
  const ItemView stored(TextOf(entry.word), entry.value.bytes());
  Item item = stored.ToItem();
  if (!is_whole) {
    std::string origin;
    AppendSearchedOrigin(&origin, stored);
    if (!origin.empty())
      TRIFECTA_RETURN_IF_ERROR(Check(scope, {net::kMappingProtocol, "searched members"}));
    for (const size_t number : {kRecordField, kOriginField}) item.set_field(number, "");
  }
  return Check(scope, ProtocolNeedOf(item));
}

Status OlderCli::CheckPolicy(const Scope& scope, const Entry& entry) const {
  const Provenance provenance = scope.record.provenance();
  if (protocol_ >= net::kWithheldSetting.protocol || !provenance.withholds || entry.value.empty())
    return Status::Ok();
  const ItemView item(TextOf(entry.word), entry.value.bytes());
  if (!scope.schema->veil_of_keys.NeedsHistory(item, entry.weight)) return Status::Ok();
  return Check(scope, {net::kWithheldSetting.protocol, "items that hold a withheld path"});
}

Value OlderCli::EarlyBody(const Value& stored) const {
  const Value body = WithoutSources(stored);
  if (protocol_ >= net::kDetailsProtocol || !body.bytes().starts_with(kTaggedBodyMark)) return body;
  Item item = ItemView({}, body.bytes()).ToItem();
  std::vector<Detail> details = CopyOfDetails(item);
  Origin origin = Origin::Of(item);
  item.Set(kNumbersMember, {});
  std::erase_if(origin.edited, IsOfNumbers);
  std::erase_if(origin.failed, IsOfNumbers);
  origin.Set(Origin::kCutDetails, false);
  if (origin.HasEditedDetails()) origin.JoinDetailEdits();
  if (std::ranges::any_of(details, &Detail::is_private)) origin.Set(Origin::kSearchedDetails, true);
  item.set_field(kOriginField, origin.Encode());
  SetEarlyDetails(std::move(details), &item);
  return EncodeItem(item, HalfLifeOf(body.bytes()));
}

Value OlderCli::EarlyBody(const Scope& scope, const Value& stored) const {
  if (protocol_ >= net::kDetailsProtocol || !scope.schema->has_fields())
    return WithoutSources(stored);
  const ItemView item({}, stored.bytes());
  const Origin origin = Origin::Of(item);
  const bool has_own_numbers =
      std::ranges::any_of(origin.edited, IsOfNumbers) ||
      (!item.numbers().empty() && (RecordOf(item).empty() || !HasOnlyImpliedNumbers(scope.record)));
  return origin.HasEditedDetails() || has_own_numbers ? WithoutSources(stored) : EarlyBody(stored);
}

ItemObject OlderCli::WithUnknownSources(ItemObject line) {
  const auto patch = std::make_shared<ItemPatch>(*line.patch);
  patch->text = WithSources(patch->text, "null");
  patch->sources.reset();
  line.patch = patch;
  return line;
}

Status OlderCli::Check(const Scope& scope, const ProtocolNeed& need) const {
  if (need.protocol <= protocol_) return Status::Ok();
  return {StatusCode::kInvalidArgument,
          StrCat(scope.name.empty() ? "the default collection"
                                    : StrCat("collection '", scope.name, "'"),
                 " has ", need.feature, ", which trifecta 0.", unsigned{protocol_},
                 " cannot export in full; upgrade the CLI to ", TRIFECTA_VERSION)};
}

}  // namespace trifecta::daemon
