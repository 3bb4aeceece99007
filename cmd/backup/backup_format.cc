#include "cmd/backup/backup_format.h"

#include <algorithm>

#include "storage/base/crc32c.h"
#include "storage/base/decay.h"
#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kVersionKey = "trifecta_backup";

// What stands around the eight digits of the checksum, which covers everything before them.
constexpr std::string_view kBeforeCrc = R"(,"crc32c":")", kBehindCrc = R"("})";

// The digits for all bytes up to them, and what closes the line.
std::string Seal(std::string_view line, uint32_t crc) {
  return StrCat(ToHex(Crc32c(line, crc), 8), kBehindCrc);
}

std::string SettingsObject(const BackupCollection& collection, const RuleMemberCounts& members) {
  JsonWriter json;
  json.BeginObject().Key("collection").String(collection.name);
  net::WriteSettings(net::ShownSettings(collection.settings), json);
  for (const net::RuleList& list : net::kRuleLists) {
    if (members[list.index] > 0) json.Key(list.name).Number(members[list.index]);
  }
  if (collection.raw_weights_at != 0) json.Key("raw_weights_at").Number(collection.raw_weights_at);
  return json.EndObject().Take();
}

std::string RuleMemberObject(const net::RuleList& list, std::string_view member, uint64_t group) {
  JsonWriter json;
  json.BeginObject().Key(list.singular).String(member).Key("group").Number(group);
  return json.EndObject().Take();
}

}  // namespace

uint64_t BackupCollection::WeightAt(uint64_t weight, uint64_t now) const {
  if (raw_weights_at == 0 || weight == 0) return weight;
  const Decay decay(net::HalfLifeSeconds(settings));
  const uint64_t then = decay.WeightOf(1, raw_weights_at);
  return std::clamp(weight + decay.WeightOf(1, now), then + 1, then + kWeightMax) - then;
}

std::string HeadLine(const BackupHead& head) {
  JsonWriter json;
  json.BeginObject().Key(kVersionKey).Number(head.format);
  json.Key("cluster").String(head.cluster).Key("cluster_id").String(head.cluster_id);
  json.Key("started").String(head.started).EndObject();
  return json.Take() + "\n";
}

std::string CollectionLine(const BackupCollection& collection) {
  RuleMemberCounts members{};
  for (const net::RuleList& list : net::kRuleLists) {
    for (const auto& group : collection.rules[list.index]) members[list.index] += group.size();
  }
  return SettingsObject(collection, members) + "\n";
}

std::string RuleMemberLines(const BackupCollection& collection) {
  std::string lines;
  for (const net::RuleList& list : net::kRuleLists) {
    const net::RuleGroups& groups = collection.rules[list.index];
    for (size_t i = 0; i < groups.size(); ++i) {
      for (const std::string& member : groups[i])
        StrAppend(&lines, RuleMemberObject(list, member, i + 1), '\n');
    }
  }
  return lines;
}

std::string EndLine(const BackupEnd& end, uint32_t crc) {
  JsonWriter json;
  json.BeginObject().Key("words").Number(end.words);
  json.Key("blocks").Number(end.blocks).Key("collections").Number(end.collections);
  json.Key("finished").String(end.finished);
  const std::string line = json.Take().append(kBeforeCrc);
  return StrCat(line, Seal(line, crc), "\n");
}

Result<BackupHead> ParseHeadLine(std::string_view line) {
  const auto json = ParseJson(line);
  if (!json.ok() || (*json)[kVersionKey].is_null()) {
    return InvalidArgument("not a Trifecta backup");
  }
  const uint64_t version = (*json)[kVersionKey].number();
  if (version < 1 || version > kBackupFormat) {
    return InvalidArgument(StrCat("the backup has format ", version,
                                  ", but this version supports only formats 1 to ", kBackupFormat,
                                  "; restore it with a newer trifecta"));
  }
  return BackupHead{std::string((*json)["cluster"].string()),
                    std::string((*json)["cluster_id"].string()),
                    std::string((*json)["started"].string()), version};
}

Result<BackupCollection> ParseCollectionLine(std::string_view line, RuleMemberCounts* members) {
  const Status corrupt(StatusCode::kDataDamaged, "invalid collection");
  const auto json = ParseJson(line);
  if (!json.ok()) return corrupt;
  const Result<net::SettingValues> settings = net::ParseSettings(*json, true);
  if (!settings.ok()) return corrupt;
  BackupCollection collection{std::string((*json)["collection"].string()), *settings};
  collection.raw_weights_at = (*json)["raw_weights_at"].number();
  if (collection.raw_weights_at != 0 && net::HalfLifeSeconds(*settings) == 0) return corrupt;
  for (const net::RuleList& list : net::kRuleLists)
    (*members)[list.index] = (*json)[list.name].number();
  // An unknown member would be a setting that a restore loses.
  if (!ValidateCollectionName(collection.name).ok() ||
      (*members != RuleMemberCounts() && !collection.has_items()) ||
      SettingsObject(collection, *members) != line) {
    return corrupt;
  }
  return collection;
}

bool ParseRuleMemberLine(const net::RuleList& list, std::string_view line,
                         net::RuleGroups* groups) {
  const auto json = ParseJson(line);
  if (!json.ok()) return false;
  if (groups->empty() || (*json)["group"].number() > groups->size()) groups->emplace_back();
  const std::string& member = groups->back().emplace_back((*json)[list.singular].string());
  return !member.empty() && RuleMemberObject(list, member, groups->size()) == line;
}

Result<BackupEnd> ParseEndLine(std::string_view line, uint32_t crc) {
  const size_t crc_at = line.rfind(kBeforeCrc);
  const auto json = ParseJson(line);
  if (crc_at == std::string_view::npos || !json.ok()) {
    return Status(StatusCode::kDataDamaged, "the backup is truncated or corrupt");
  }
  const size_t covered = crc_at + kBeforeCrc.size();
  if (line.substr(covered) != Seal(line.substr(0, covered), crc)) {
    return Status(StatusCode::kDataDamaged, "checksum mismatch");
  }
  return BackupEnd{(*json)["words"].number(), std::string((*json)["finished"].string()),
                   (*json)["blocks"].number(), (*json)["collections"].number()};
}

std::string ItemField(const Item& item) {
  if (item.text.empty()) return "";
  ItemObject object{item, {}, {}, {}};
  object.item.id.clear();
  return ItemJson(object);
}

Result<Item> ParseItemField(std::string_view id, std::string_view field) {
  Result<ItemObject> object = ParseItemObject(field, id);
  if (!object.ok() || object->item.text.empty() || ItemField(object->item) != field) {
    return Status(StatusCode::kDataDamaged, "invalid item");
  }
  return std::move(object->item);
}

}  // namespace trifecta::cmd
