#include "daemon/catalog/precautions.h"

#include <cassert>
#include <string>
#include <utility>
#include <vector>

#include "storage/json/json_source.h"
#include "storage/record/field_path.h"
#include "storage/record/fields.h"
#include "storage/record/fields_history.h"
#include "storage/record/fields_setting.h"

namespace trifecta::replication {
namespace {

std::string RolesIn(std::string_view fields) {
  return WithMember(WithMember(fields, "hidden", ""), "rederive", "");
}

// `present` with the hidden paths of `next`, apart from those that it shows as an id or a text.
std::string HidingAlso(std::string present, std::string_view next) {
  std::vector<std::string> hidden = FieldsOfSetting(present).hidden;
  for (const std::string& path : FieldsOfSetting(next).hidden) {
    if (AnyCovers(hidden, path)) continue;
    hidden.push_back(path);
    const Result<JsonValue> json =
        ParseJson(WithMember(present, "hidden", JsonWriter().Strings(hidden).Take()));
    assert(json.ok());
    if (Result<std::string> both = net::kFieldsSetting.Parse(*json); both.ok()) {
      present = std::move(*both);
    } else {
      hidden.pop_back();
    }
  }
  return present;
}

// The hidden paths that `next` gives to parts in which a Veil of `present` would not find them.
std::string UnnoticedReads(std::string_view present, std::string_view next, bool has_records) {
  FieldsHistory history("");
  history.NoteChange(next, 1, present, 2);
  FormerReads coming = history.ReadsHiddenBy(present);
  // Details and most tags have their paths as their names.
  std::erase_if(coming.reads["tags"],
                [](const std::string& tag) { return tag.find('=') == std::string::npos; });
  // A record tells which other parts are foreign to the fields, but a facet reads no records.
  std::erase_if(coming.reads, [has_records](const auto& one) {
    const auto& [role, paths] = one;
    return paths.empty() || role == "details" || role == "search" ||
           (has_records && role != "tags");
  });
  return coming.Text();
}

// Whether `present` shows every path that `next` can read, unless it hides that path.
bool ShowsAllReads(const Fields& present, const Fields& next) {
  return present.whole_record && present.discard == next.discard;
}

}  // namespace

std::optional<net::SettingValues> PrecautionsFor(const CatalogRecord& record,
                                                 std::string_view next) {
  const std::string_view present = record.Get(net::kFieldsSetting);
  if (present.empty() || next.empty() || RolesIn(present) == RolesIn(next)) return std::nullopt;
  const std::string hiding = HidingAlso(std::string(present), next);
  assert(RolesIn(hiding) == RolesIn(present));
  const std::string reads = UnnoticedReads(hiding, next, record.mapping().Parse()->has_records());
  const Fields coming = FieldsOfSetting(next);
  if (reads.empty() && (coming.hidden.empty() || ShowsAllReads(FieldsOfSetting(present), coming)))
    return std::nullopt;
  net::SettingValues values;
  if (hiding != present) values.emplace(net::kFieldsSetting.name, hiding);
  if (!reads.empty())
    values.emplace(net::kWithheldSetting.name, WithMember(reads, kEditsName, "true"));
  return values;
}

}  // namespace trifecta::replication
