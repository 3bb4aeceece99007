#include "storage/record/fields_history.h"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <span>
#include <utility>

#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/record/column_roles.h"
#include "storage/record/field_path.h"
#include "storage/record/fields.h"
#include "storage/record/fields_setting.h"

namespace trifecta {
namespace {

constexpr std::string_view kReadingRoles[] = {"text",   "aliases",  "details", "search",
                                              "weight", "order",    "id",      "tags",
                                              "value",  "location", "expires"};
constexpr auto kMatchedRoles = std::span(kReadingRoles).first<4>();
constexpr auto kRankedRoles = std::span(kReadingRoles).subspan<4, 2>();
// Beside a former "search":"*", the paths that it has skipped.
constexpr std::string_view kSkippedPaths = "hidden";
constexpr std::string_view kNotesOfChange[] = {kSkippedPaths, kLostPaths,   kNewTags, kNewNumbers,
                                               kNewSorts,     kNewLocation, kNewGroup};
// The roles through which a key sees a path, unless that is hidden.
constexpr std::string_view kShowingRoles[] = {"id",    "text",     "aliases", "details", "tags",
                                              "value", "location", "numbers", "weight"};
// Precedes a role whose paths only the items of a hidden generation may still hold.
constexpr char kReleasedMark = '-';
// Each clean revision is a list that a search reads.
constexpr size_t kFieldsChangesMax = 16;

JsonValue ObjectIn(std::string_view text) {
  Result<JsonValue> json = ParseJson(text);
  return json.ok() ? std::move(*json) : JsonValue();
}

RoleReads RoleReadsIn(const JsonValue& object) {
  RoleReads reads;
  for (const auto& [role, paths] : object.object()) {
    const std::string_view name = std::string_view(role).substr(role.starts_with(kReleasedMark));
    if (std::ranges::count(kNotesOfChange, role) + std::ranges::count(kReadingRoles, name) == 0)
      continue;
    for (std::string& path : NamesInSetting(paths)) reads[role].insert(std::move(path));
  }
  return reads;
}

bool IsInForce(std::string_view role) { return std::ranges::count(kReadingRoles, role) > 0; }

std::vector<std::string> PathsOfRole(const JsonValue& fields, std::string_view role) {
  std::vector<std::string> paths = NamesInSetting(fields[role]);
  for (std::string& path : paths) path = std::string(ColumnOfEntry(role, path));
  if (role == "numbers") std::erase(paths, kEveryPath);
  if (role == "weight") std::erase(paths, kNoWeightField);
  return paths;
}

std::vector<std::string> ShownPathsOf(const JsonValue& fields) {
  std::vector<std::string> shown;
  for (const std::string_view role : kShowingRoles)
    std::ranges::move(PathsOfRole(fields, role), std::back_inserter(shown));
  return shown;
}

void WidenToEveryPath(RoleReads* reads) {
  for (auto& [role, paths] : *reads) paths = {role.ends_with("tags") ? "=*" : "*"};
}

void WriteRoleReads(const RoleReads& reads, JsonWriter* json) {
  json->BeginObject();
  for (const auto& [role, paths] : reads) json->Key(role).Strings(paths);
  json->EndObject();
}

// A value of several paths names its members, so `hidden` finds them without a history.
RoleReads RoleReadsOfFields(const JsonValue& fields) {
  RoleReads reads;
  for (const std::string_view role : kReadingRoles) {
    std::vector<std::string> paths = NamesInSetting(fields[role]);
    if (role == "id" && paths.empty()) paths = NamesInSetting(fields["text"]);
    if (role == "value" && (paths.size() != 1 || paths[0] == kEveryPath)) continue;
    for (const std::string& path : paths)
      reads[std::string(role)].insert(path.substr(role == "order" && path[0] == '-' ? 1 : 0));
  }
  return reads;
}

bool RoleReadsPath(const RoleReads& reads, std::string_view role, const std::string& path) {
  const auto found = reads.find(role);
  return found != reads.end() && found->second.contains(path);
}

// Whether one of `roles` names `path`, or a path above it.
bool AnyRoleNames(const RoleReads& reads, std::span<const std::string_view> roles,
                  std::string_view path) {
  return std::ranges::any_of(roles, [&](std::string_view role) {
    const auto found = reads.find(role);
    return found != reads.end() && std::ranges::any_of(found->second, [path](const auto& one) {
             return one != kEveryPath && PathCovers(one, path);
           });
  });
}

// Adds to `found` how much of one former read is hidden now. Returns whether any is.
bool AddHiddenRead(const std::string& role, const std::string& read, const RoleReads& change,
                   const RoleReads& present, std::span<const std::string> hidden,
                   FormerReads* found) {
  if (read != kEveryPath && RoleReadsPath(present, role, read)) return false;
  const std::string path = read.substr(role == "tags" ? read.find('=') + 1 : 0);
  bool is_hidden = false;
  for (const std::string& one : hidden) {
    if ((!PathCovers(one, path) && !PathCovers(path, one)) ||
        (read == kEveryPath && RoleReadsPath(change, kSkippedPaths, one)))
      continue;
    const std::string& narrower = PathCovers(one, path) ? path : one;
    const bool is_matched = std::ranges::count(kMatchedRoles, role) > 0;
    const bool is_ranked = std::ranges::count(kRankedRoles, role) > 0;
    const bool is_asked = (is_matched && AnyRoleNames(present, kMatchedRoles, narrower)) ||
                          (is_ranked && AnyRoleNames(present, kRankedRoles, narrower));
    // Of these roles, searches show only the text and the aliases.
    if (is_asked && role != "text" && role != "aliases") continue;
    found->affects_matches |= is_matched && !is_asked;
    found->affects_names |= role == "id" || (role == "text" && !is_asked);
    if (!IsUnknownRead(role, read)) found->known_roles.insert(role);
    found->reads[role].insert(role == "tags" ? read : narrower);
    is_hidden = true;
  }
  return is_hidden;
}

}  // namespace

Status CheckWithheldSetting(std::string_view json) {
  const JsonValue reads = ObjectIn(json);
  for (const auto& [role, paths] : reads.object()) {
    if (role == kEditsName && paths.boolean()) continue;
    if (std::ranges::count(kReadingRoles, role) == 0 || paths.array().empty() ||
        NamesInSetting(paths).size() != paths.array().size())
      return InvalidArgument(R"(expected lists of paths by role, as in {"value":["cost"]})");
  }
  return Status::Ok();
}

std::string UnitedWithheld(std::string_view a, std::string_view b) {
  FormerReads all{RoleReadsIn(ObjectIn(a))};
  for (auto& [role, paths] : RoleReadsIn(ObjectIn(b))) all.reads[role].merge(paths);
  return all.Text();
}

std::string FormerReads::Text() const {
  JsonWriter json;
  WriteRoleReads(reads, &json);
  std::string text = json.Take();
  if (text.size() <= kSettingBytesMax) return reads.empty() ? "" : text;
  FormerReads all = *this;
  WidenToEveryPath(&all.reads);
  return all.Text();
}

FieldsHistory::FieldsHistory(std::string_view text) {
  const JsonValue changes = ObjectIn(text);
  for (const auto& [revision, reads] : changes.object())
    changes_[DecodeGeneration(revision).value_or(0)] = RoleReadsIn(reads);
}

std::string FieldsHistory::Text() const {
  if (changes_.empty()) return "";
  JsonWriter json;
  json.BeginObject();
  for (const auto& [revision, reads] : changes_)
    WriteRoleReads(reads, &json.Key(EncodeGeneration(revision)));
  std::string text = json.EndObject().Take();
  if (text.size() <= kSettingBytesMax && changes_.size() <= kFieldsChangesMax) return text;
  FieldsHistory shorter = *this;
  if (changes_.size() > 1) {
    shorter.MergeOldest();
  } else {
    RoleReads& reads = shorter.changes_.begin()->second;
    reads.erase(std::string(kSkippedPaths));
    WidenToEveryPath(&reads);
  }
  return shorter.Text();
}

uint64_t FieldsHistory::FirstRevision(std::string_view text) {
  if (!text.starts_with(R"({")")) return UINT64_MAX;
  return DecodeGeneration(text.substr(2, kGenerationBytes)).value_or(UINT64_MAX);
}

void FieldsHistory::MergeOldest() {
  assert(changes_.size() > 1);
  RoleReads oldest = std::move(changes_.extract(changes_.begin()).mapped());
  RoleReads& next = changes_.begin()->second;
  if (oldest.contains("search") && next.contains("search")) {
    for (RoleReads* reads : {&oldest, &next}) reads->erase(std::string(kSkippedPaths));
  }
  for (auto& [role, paths] : oldest) next[role].merge(paths);
}

void FieldsHistory::NoteChange(std::string_view before, uint64_t former, std::string_view after,
                               uint64_t revision) {
  assert(former <= revision);
  if (before.empty() && changes_.empty()) return;
  const JsonValue old_fields = ObjectIn(before), new_fields = ObjectIn(after);
  const RoleReads old_reads = RoleReadsOfFields(old_fields), reads = RoleReadsOfFields(new_fields);
  changes_.try_emplace(former);
  RoleReads& change = changes_[revision];
  for (const auto& [role, paths] : old_reads) {
    for (const std::string& path : paths) {
      if (!RoleReadsPath(reads, role, path)) change[role].insert(path);
    }
  }
  // "*" reads every path that is not hidden.
  if (!RoleReadsPath(old_reads, "search", "*")) return;
  const std::vector<std::string> skipped = NamesInSetting(old_fields["hidden"]);
  if (!RoleReadsPath(reads, "search", "*")) {
    for (const std::string& path : skipped) change[std::string(kSkippedPaths)].insert(path);
    return;
  }
  for (const std::string& path : NamesInSetting(new_fields["hidden"])) {
    if (!AnyCovers(skipped, path)) change["search"].insert(path);
  }
}

void FieldsHistory::NoteRoles(std::string_view before, std::string_view after,
                              bool changes_tag_strings, uint64_t revision) {
  if (before.empty() || after.empty()) return;
  const JsonValue old_fields = ObjectIn(before), fields = ObjectIn(after);
  const auto differs = [&](std::string_view member) {
    return NamesInSetting(old_fields[member]) != NamesInSetting(fields[member]);
  };
  RoleReads change;
  const auto note_new = [&](std::string_view member, std::string_view note) {
    const std::vector<std::string> former = NamesInSetting(old_fields[member]);
    for (const std::string& entry : NamesInSetting(fields[member])) {
      if (std::ranges::count(former, entry) == 0) change[std::string(note)].insert(entry);
    }
  };
  note_new("tags", kNewTags);
  note_new("exact", kNewTags);
  note_new("numbers", std::ranges::count(NamesInSetting(old_fields["numbers"]), kEveryPath) > 0
                          ? kNewSorts
                          : kNewNumbers);
  note_new("location", kNewLocation);
  note_new(kGroupName, kNewGroup);
  if (!NamesInSetting(old_fields["tags"]).empty() && !NamesInSetting(fields["tags"]).empty() &&
      (changes_tag_strings || differs("separator") || differs("split")))
    change[std::string(kNewTags)] = {"=*"};
  // A whole record shows a path only for as long as it is the value, so LostBy judges that.
  std::vector<std::string> shown = ShownPathsOf(fields);
  const bool shows_all = std::erase(shown, kEveryPath) > 0;
  std::vector<std::string> former = ShownPathsOf(old_fields);
  if (differs("order"))
    std::ranges::move(PathsOfRole(old_fields, "order"), std::back_inserter(former));
  for (std::string& path : former) {
    if (!(path == kEveryPath ? shows_all : AnyCovers(shown, path)))
      change[std::string(kLostPaths)].insert(std::move(path));
  }
  Add(change, revision);
}

void FieldsHistory::Add(std::string_view withheld, uint64_t revision) {
  Add(RoleReadsIn(ObjectIn(withheld)), revision);
}

void FieldsHistory::Add(const RoleReads& change, uint64_t revision) {
  for (const auto& [role, paths] : change)
    changes_[revision][role].insert(paths.begin(), paths.end());
}

void FieldsHistory::ForgetBefore(uint64_t revision) {
  changes_.erase(changes_.begin(), changes_.lower_bound(revision));
  for (auto& [later, change] : changes_) {
    for (const std::string_view role : kReadingRoles) {
      if (auto released = change.extract(StrCat(kReleasedMark, role)))
        change[std::string(role)].merge(released.mapped());
    }
  }
}

void FieldsHistory::Release(std::string_view fields) {
  const FormerReads found = ReadsHiddenBy(fields);
  if (found.reads.empty()) return;
  // Blocked items and late writes may still be older. Their records will tell what they hold.
  const uint64_t first = found.clean_revisions.front();
  while (changes_.begin()->first < first) MergeOldest();
  RoleReads& change = changes_.begin()->second;
  for (const auto& [role, hidden] : found.reads) {
    for (const std::string& read : std::exchange(change[role], {})) {
      const bool is_released =
          std::ranges::any_of(hidden, [&](const auto& one) { return PathCovers(read, one); });
      change[is_released ? kReleasedMark + role : role].insert(read);
    }
  }
  std::erase_if(change, [](const auto& one) { return one.second.empty(); });
}

FormerReads FieldsHistory::All() const {
  FormerReads all;
  for (const auto& [revision, change] : changes_) {
    for (const auto& [role, paths] : change) {
      if (IsInForce(role)) all.reads[role].insert(paths.begin(), paths.end());
    }
  }
  return all;
}

LostPaths FieldsHistory::LostBy(std::string_view fields) const {
  const std::vector<std::string> shown = ShownPathsOf(ObjectIn(fields));
  LostPaths lost;
  for (const auto& [revision, change] : changes_) {
    const auto paths = change.find(kLostPaths);
    if (paths == change.end()) continue;
    for (const std::string& path : paths->second) {
      if (AnyCovers(shown, path)) continue;
      lost.revision = revision;
      path == kEveryPath ? void(lost.has_whole_record = true) : lost.paths.push_back(path);
    }
  }
  return lost;
}

FormerReads FieldsHistory::ReadsHiddenBy(std::string_view fields) const {
  const JsonValue json = ObjectIn(fields);
  const std::vector<std::string> hidden = NamesInSetting(json["hidden"]);
  // Only a copy from an unknown path can outlast the derivation that discards the path.
  std::vector<std::string> unseen = NamesInSetting(json["discard"]);
  std::erase(unseen, kEveryPath);
  unseen.insert(unseen.end(), hidden.begin(), hidden.end());
  const RoleReads present = RoleReadsOfFields(json);
  FormerReads found;
  for (const auto& [revision, change] : changes_) {
    for (const auto& [role, reads] : change) {
      for (const std::string& read : reads) {
        if (IsInForce(role) && AddHiddenRead(role, read, change, present,
                                             IsUnknownRead(role, read) ? unseen : hidden, &found))
          found.clean_revisions.clear();
      }
    }
    found.clean_revisions.push_back(revision);
  }
  return found;
}

}  // namespace trifecta
