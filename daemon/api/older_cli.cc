#include "daemon/api/older_cli.h"

#include <algorithm>

#include "storage/base/expiry.h"
#include "storage/base/group_id.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/record/detail_fit.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {

std::optional<OlderCli> OlderCli::Of(std::string_view user_agent) {
  constexpr std::string_view kBegin = "trifecta/0.";
  if (!user_agent.starts_with(kBegin)) return std::nullopt;
  user_agent.remove_prefix(kBegin.size());
  const auto minor = ParseDecimal<uint64_t>(user_agent.substr(0, user_agent.find('.')));
  if (!minor || *minor == 0 || *minor >= net::kProtocolVersion) return std::nullopt;
  return OlderCli(static_cast<net::ProtocolVersion>(*minor));
}

Status OlderCli::CheckBackup(Collections* collections, const Scope& scope,
                             const CallOptions& options) const {
  const net::SettingValues shown = scope.record.Shown();
  for (const net::Setting& setting : net::kSettings) {
    if (!shown.contains(setting.name)) continue;
    const std::string feature = StrCat("the setting ", setting.name);
    // No user has asked for what protocol 6 adds to these, so it must not stop their backups. A
    // restore infers that the details of such a backup are private.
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
    if (!collections->CheckProtocol(list.protocol, list.name).ok()) continue;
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

Value OlderCli::WithEarlyDetails(const Value& body) const {
  if (protocol_ >= net::kDetailsProtocol || !body.bytes().starts_with(kTaggedBodyMark)) return body;
  Item item = ItemView({}, body.bytes()).ToItem();
  std::vector<Detail> details = CopyOfDetails(item);
  Origin origin = Origin::Of(item);
  origin.Set(Origin::kCutDetails, false);
  if (origin.HasEditedDetails()) origin.JoinDetailEdits();
  if (std::ranges::any_of(details, &Detail::is_private)) origin.Set(Origin::kSearchedDetails, true);
  item.set_field(kOriginField, origin.Encode());
  SetEarlyDetails(std::move(details), &item);
  return EncodeItem(item, HalfLifeOf(body.bytes()));
}

Value OlderCli::WithEarlyDetails(const Scope& scope, const Value& body) const {
  const bool is_derived = !scope.record.mapping().fields.empty() &&
                          !Origin::Of(ItemView({}, body.bytes())).HasEditedDetails();
  return is_derived ? WithEarlyDetails(body) : body;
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
