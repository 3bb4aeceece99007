#include "daemon/catalog/record_upgrade.h"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>
#include <vector>

#include "storage/json/json_source.h"

namespace trifecta::replication {
namespace {

// Releases before 0.6.0 kept no history. Their details have no names, and their "search":"*" also
// read hidden paths.
bool HasUnnamedDetails(const CatalogRecord& record) {
  if (record.Get(Option::kHistory).revision != 0) return false;
  const auto fields = record.mapping().Parse();
  return !fields->search.empty() || !fields->members[kDetailsMember].empty();
}

// Release 0.6.0 gave no aliases by `search`, missed hidden names outside ASCII in another letter
// case, and kept fewer numbers of an index. Where that mattered, release 0.7.0 has given the
// ranking the revision after that of the fields.
bool MayFollowRelease6(const CatalogRecord& record) {
  const std::string_view fields = record.Get(net::kFieldsSetting);
  const auto is_ascii = [fields](std::string_view list) {
    return std::ranges::all_of(JsonMember(fields, list),
                               [](char byte) { return static_cast<uint8_t>(byte) < 0x80; });
  };
  return record.Get(OptionOf(net::kRankingSetting)).revision != record.mapping_revision() + 1 &&
         ((record.mapping().search_gives_aliases && SearchesShownPaths(fields)) ||
          !is_ascii("hidden") || !is_ascii("discard") || !record.Get(net::kIndexSetting).empty());
}

// What an index's settings would change if they were sent again; nothing for another collection.
Result<net::SettingValues> RenewedIndexSettings(const CatalogRecord& record,
                                                const ReadIndexSetting& read_index) {
  const auto before = net::IndexSetting::Of(record.Get(net::kIndexSetting));
  net::IndexSetting after = before;
  Result<std::vector<std::string>> sorted = before.SortedPaths(read_index);
  if (!sorted.ok()) return sorted.status();
  after.sorted = std::move(*sorted);
  const std::string fields = net::RenewedFields(record.Get(net::kFieldsSetting), before, &after);
  const Result<std::string> index = net::kIndexSetting.Parse(after.Json());
  if (fields.empty() || !index.ok()) return net::SettingValues();
  return net::SettingValues{{std::string(net::kFieldsSetting.name), fields},
                            {std::string(net::kIndexSetting.name), *index}};
}

}  // namespace

bool AwaitsUpgrade(const CatalogRecord& record, net::ProtocolVersion protocol) {
  return !record.Get(net::kFieldsSetting).empty() &&
         record.fields_version() < FieldsVersionUnder(protocol);
}

Status UpgradeRecord(net::ProtocolVersion protocol, Generation revision,
                     const ReadIndexSetting& read_index, CatalogRecord* record) {
  if (!AwaitsUpgrade(*record, protocol)) return Status::Ok();
  const std::string fields(record->Get(net::kFieldsSetting));
  const bool is_final = FieldsVersionUnder(protocol) == kFieldsVersion;
  // Release 0.7.0 told groups apart by the spelling of their JSON.
  const bool derives =
      HasUnnamedDetails(*record) ||
      (is_final && (MayFollowRelease6(*record) || !JsonMember(fields, kGroupName).empty()));
  Result<net::SettingValues> values =
      derives ? RenewedIndexSettings(*record, read_index) : net::SettingValues();
  if (!values.ok()) return values.status();
  if (is_final && record->mapping().revision != 0 && NeedsSurvey(fields))
    values->emplace(net::kStaleItemsSetting.name, "check");
  const bool shows_details = record->provenance().shows_details;
  if (!shows_details) values->emplace(net::kPrivateDetailsSetting.name, "true");
  record->Change(*values, revision, protocol,
                 derives ? std::optional<std::string_view>(fields) : std::nullopt);
  record->SetFieldsVersion(protocol, revision);
  assert(!AwaitsUpgrade(*record, protocol));
  assert(record->provenance().shows_details == shows_details);
  return Status::Ok();
}

}  // namespace trifecta::replication
