#include "storage/record/column_roles.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/fields.h"
#include "storage/record/fields_setting.h"

namespace trifecta {
namespace {

bool Overlap(std::string_view a, std::string_view b) {
  return PathCovers(a, b) || PathCovers(b, a);
}

}  // namespace

std::string_view NameOf(Exposure exposure) {
  constexpr std::string_view kNames[] = {"shown",    "partly_shown", "searched", "filtered",
                                         "ordering", "private",      "discarded"};
  return kNames[static_cast<size_t>(exposure)];
}

std::string_view ColumnOfEntry(std::string_view role, std::string_view entry) {
  if (role == kTagsMember.name || role == "exact") return FieldPath(kTagsMember, entry);
  return entry.substr(role == "order" && entry.starts_with('-') ? 1 : 0);
}

std::string ValueNameOf(const Fields& fields) {
  const bool has_one = !fields.whole_record && fields.values().size() == 1;
  return has_one && !AnyCovers(fields.hidden, fields.values()[0]) ? fields.values()[0] : "";
}

ColumnRoles::ColumnRoles(std::string setting, std::vector<Column> columns, RoleReads stored)
    : setting_(setting.empty() ? "{}" : std::move(setting)),
      columns_(std::move(columns)),
      stored_(std::move(stored)) {
  for (const Column& column : columns_) {
    const std::string_view name = column.name;
    for (size_t dot = name.find('.'); dot < name.size(); dot = name.find('.', dot + 1))
      parents_.insert(LowerLetters(name.substr(0, dot)));
  }
  Parse();
}

void ColumnRoles::Parse() {
  const Result<JsonValue> json = ParseJson(setting_);
  for (const std::string_view role : kRoles)
    paths_[role] = entries_[role] = json.ok() ? NamesInSetting((*json)[role]) : Names();
  if (paths_["id"].empty()) paths_["id"] = paths_["text"];
  const Fields fields = CheckFieldsSetting(setting_).ok() ? FieldsOfSetting(setting_) : Fields();
  paths_["exact"] = fields.tags();
  std::erase_if(paths_["exact"],
                [&fields](const std::string& tag) { return !fields.IsExact(tag); });
  std::erase(paths_["weight"], kNoWeightField);
  for (const char* role : {"discard", "numbers"}) std::erase(paths_[role], kEveryPath);
  for (auto& [role, paths] : paths_) {
    for (std::string& path : paths) path = std::string(ColumnOfEntry(role, path));
  }
}

std::span<const std::string> ColumnRoles::PathsOf(std::string_view role) const {
  assert(paths_.contains(role));
  return paths_.find(role)->second;
}

ColumnRoles::Names ColumnRoles::HeldPathsOf(std::string_view role) const {
  Names paths(PathsOf(role).begin(), PathsOf(role).end());
  if (const auto stored = stored_.find(role); stored != stored_.end())
    paths.insert(paths.end(), stored->second.begin(), stored->second.end());
  return paths;
}

bool ColumnRoles::IsReadBy(Members members, std::string_view column) const {
  return std::ranges::any_of(members, [&](std::string_view member) {
    const bool is_skipped = member == "search" && PathsOf(member).size() == 1 &&
                            PathsOf(member)[0] == kEveryPath &&
                            AnyCovers(PathsOf("hidden"), column);
    return !is_skipped && AnyCovers(PathsOf(member), column);
  });
}

std::vector<std::string_view> ColumnRoles::RolesOf(std::string_view column) const {
  std::vector<std::string_view> roles;
  for (const std::string_view role : kRoles) {
    if (IsReadBy({role}, column)) roles.push_back(role);
  }
  return roles;
}

Exposure ColumnRoles::ExposureOf(std::string_view column) const {
  if (IsReadBy({"discard"}, column)) return Exposure::kDiscarded;
  bool shows_all = false, shows_part = false;
  for (const std::string_view role : {"id", "text", "aliases", "tags", "value", "weight",
                                      "location", "numbers", "expires", "details"}) {
    for (const std::string& path : HeldPathsOf(role)) {
      if (!Overlap(path, column) || IsReadBy({"hidden", "discard"}, path)) continue;
      shows_part = true;
      shows_all |= PathCovers(path, column);
    }
  }
  if (shows_part && !IsReadBy({"hidden"}, column)) {
    const bool has_private_part =
        AnyOverlaps(PathsOf("hidden"), column) || AnyOverlaps(PathsOf("discard"), column);
    return shows_all && !has_private_part ? Exposure::kShown : Exposure::kPartlyShown;
  }
  const auto reads_any_of_it = [&](std::string_view role) {
    return IsReadBy({role}, column) ||
           std::ranges::any_of(HeldPathsOf(role), [column](const std::string& path) {
             return PathCovers(column, path);
           });
  };
  if (reads_any_of_it("details") || reads_any_of_it("search")) return Exposure::kSearched;
  if (reads_any_of_it("tags")) return Exposure::kFiltered;
  return reads_any_of_it("weight") || reads_any_of_it("order") ? Exposure::kOrdering
                                                               : Exposure::kPrivate;
}

bool ColumnRoles::IsGranted(std::string_view role, std::string_view column) const {
  assert(std::ranges::count(kGrantableRoles, role) == 1);
  if (role == "value") return IsVisible(column);
  if (role == "details") return IsReadBy({"text", "aliases", "details", "search"}, column);
  return role == "weight" ? IsReadBy({"weight", "order"}, column) : IsReadBy({role}, column);
}

std::string ColumnRoles::ObstacleTo(std::string_view role, std::string_view column,
                                    bool keeps_ids) const {
  const bool has_it = IsGranted(role, column), has_own_id = !EntriesOf("id").empty();
  if (keeps_ids && (role == "id" || (role == "text" && !has_own_id)))
    return "stored items keep their ids; to change them, replace all items";
  if (role == "value") {
    const bool is_name = AnyOverlaps(PathsOf("id"), column) ||
                         AnyOverlaps(PathsOf("text"), column) ||
                         AnyOverlaps(PathsOf("aliases"), column);
    return is_name ? "visitors always see titles, ids and aliases" : "";
  }
  if (!has_it && parents_.contains(LowerLetters(column))) return "choose among its parts";
  for (const std::string_view member : kRoles) {
    if (member != role && (role != "details" || (member != "aliases" && member != "search")))
      continue;
    for (const std::string& path : PathsOf(member)) {
      if (path != kEveryPath && PathCovers(path, column) && !PathCovers(column, path))
        return StrCat("it is a part of ", path);
    }
  }
  if (role == "text" && has_it && PathsOf(role).size() == 1) return "choose another title first";
  if (role == "id" && has_it && !has_own_id) return "without another id, the title is the id";
  if (role == "details" && IsReadBy({"text"}, column)) return "the title is always searched";
  if (role == "tags" && IsReadBy({"exact"}, column)) return "search keys may rely on this tag";
  return role == "weight" && !PathsOf("order").empty()
             ? "the member \"order\" of the fields ranks the items"
             : "";
}

void ColumnRoles::Set(std::string_view member, const Names& entries) {
  if (entries == EntriesOf(member)) return;
  JsonWriter json;
  const bool is_string = entries.size() == 1 && (member == "weight" || member == "text" ||
                                                 member == "id" || entries[0] == kEveryPath);
  is_string ? json.String(entries[0]) : json.Strings(entries);
  setting_ = WithMember(setting_, member, entries.empty() && member == "id" ? "" : json.Take());
  Parse();
}

void ColumnRoles::Add(std::string_view member, std::string entry) {
  Names entries = EntriesOf(member);
  entries.push_back(std::move(entry));
  Set(member, entries);
}

void ColumnRoles::Remove(Members members,
                         const std::function<bool(std::string_view path)>& is_dropped) {
  for (const std::string_view member : members) {
    Names entries = EntriesOf(member);
    std::erase_if(entries, [&](const std::string& entry) {
      return entry != kEveryPath && is_dropped(ColumnOfEntry(member, entry));
    });
    Set(member, entries);
  }
}

void ColumnRoles::Conceal(const std::string& column) {
  Remove({"value"}, [&column](std::string_view path) { return PathCovers(column, path); });
  if (IsVisible(column)) Add("hidden", column);
}

void ColumnRoles::Grant(std::string_view role, const std::string& column) {
  const auto overlaps = [&column](std::string_view path) { return Overlap(path, column); };
  Remove({"discard"}, overlaps);
  if (role == "text" || role == "id" || role == "value") Remove({"hidden"}, overlaps);
  if (role == "weight") return Set(role, {column});
  if (role == "value" && ExposureOf(column) == Exposure::kShown) return;
  std::string tag_name = column;
  std::ranges::replace(tag_name, '=', '_');
  Add(role, role == "tags" && tag_name != column ? StrCat(tag_name, '=', column) : column);
}

void ColumnRoles::Revoke(std::string_view role, const std::string& column) {
  if (role == "value") return Conceal(column);
  if (role == "weight") return Set(role, {std::string(kNoWeightField)});
  if (role == "details" && std::ranges::count(EntriesOf("search"), kEveryPath) > 0) {
    Names searched;
    for (const Column& one : columns_) {
      if (one.has_text && IsReadBy({"search"}, one.name)) searched.push_back(one.name);
    }
    Set("search", searched);
  }
  const auto is_it = [&column](std::string_view path) {
    return PathCovers(path, column) && PathCovers(column, path);
  };
  Remove({role}, is_it);
  if (role == "details") Remove({"aliases", "search"}, is_it);
  if (role == "tags") Remove({"split"}, is_it);
}

void ColumnRoles::Change(std::string_view role, const std::string& column, bool grants,
                         const ColumnRoles& former) {
  if (IsGranted(role, column) == grants) return;
  // To hide a column that has affected searches would withhold all stale items from visitors.
  const auto is_withdrawn = [&] {
    return ExposureOf(column) == Exposure::kPrivate && former.IsVisible(column) &&
           !former.IsGranted("details", column) && !former.IsGranted("weight", column);
  };
  if (grants && is_withdrawn() && RolesOf(column) == std::vector<std::string_view>{"hidden"})
    Remove({"hidden"}, [&column](std::string_view path) { return path == column; });
  Names unseen;
  for (const Column& one : columns_) {
    if (!(grants && Overlap(one.name, column)) && !IsVisible(one.name)) unseen.push_back(one.name);
  }
  grants ? Grant(role, column) : Revoke(role, column);
  for (const std::string& other : unseen) {
    if (IsVisible(other)) Conceal(other);
  }
  if (is_withdrawn() && !IsReadBy({"hidden"}, column)) Add("hidden", column);
}

}  // namespace trifecta
