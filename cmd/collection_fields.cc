// `trifecta collection fields`: prints the roles of a collection's columns, and changes some.
#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/load/plan_notes.h"
#include "cmd/load/role_table.h"
#include "cmd/load/settings_change.h"
#include "cmd/rederive.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json_source.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

struct RoleChange {
  bool adds;
  std::string role, column;
};

// Removals come first, so that one command can give a column another role.
Result<std::vector<RoleChange>> ReadRoleChanges(const Arguments& arguments) {
  std::vector<RoleChange> changes;
  for (const std::string_view key : {"remove", "add"}) {
    for (const std::string& given : arguments.Values(key)) {
      const size_t equals = given.find('=');
      const std::string role = given.substr(0, equals);
      if (equals >= given.size() - 1 || std::ranges::count(kRoles, role) == 0 ||
          !IsValidUtf8(given)) {
        return InvalidArgument(StrCat("--", key, " ", Quoted(given),
                                      ": expected ROLE=COLUMN, with one of the roles ",
                                      StrJoin(kRoles, ", ")));
      }
      changes.push_back({key == "add", role, given.substr(equals + 1)});
    }
  }
  return changes;
}

// `setting` is that of the collection, or empty. `notes` receives what has no effect.
Result<std::string> WithRoleChange(const std::string& setting, const RoleChange& change,
                                   std::vector<std::string>* notes) {
  const auto& [adds, role, column] = change;
  const Result<JsonValue> json = ParseJson(setting.empty() ? "{}" : setting);
  if (!json.ok()) return json.status();
  std::vector<std::string> names = NamesInSetting((*json)[role]);
  // Among numbers, "*" stands for the undeclared ones, beside those that have names.
  const bool star_is_alone = role != kNumbersMember.name;
  const bool is_whole =
      names == std::vector{std::string(kEveryPath)} && role != "search" && star_is_alone;
  if (is_whole && !adds && column != kEveryPath) {
    return InvalidArgument(StrCat("the role ", role, " has every column; remove '", role, "=*'",
                                  role == "value" ? ", or hide one with --add hidden=COLUMN" : ""));
  }
  const auto is_named = [&change](const std::string& name) {
    return IsSameName(name, change.column) ||
           IsSameName(ColumnOfEntry(change.role, name), change.column);
  };
  if (adds == (std::ranges::any_of(names, is_named) || (is_whole && role == "value"))) {
    notes->push_back(
        StrCat(Quoted(column), adds ? " already has" : " does not have", " the role ", role));
    return setting;
  }
  if (role == "id" || (role == "text" && (*json)["id"].is_null() && !setting.empty())) {
    return InvalidArgument(
        StrCat(role == "id" ? "" : "the text is also the id, and ",
               "stored items keep their ids; load the file again with --replace and --id-field"));
  }
  if (role == "weight") names = {adds ? column : std::string(kNoWeightField)};
  if (role != "weight" && ((column == kEveryPath && star_is_alone) || is_whole)) names.clear();
  if (role != "weight") adds ? names.push_back(column) : void(std::erase_if(names, is_named));
  JsonWriter member;
  const bool is_string = names.size() == 1 && (role == "weight" || role == "text" ||
                                               (names[0] == kEveryPath && star_is_alone));
  is_string ? member.String(names[0]) : member.Strings(names);
  return WithMember(setting, role, member.Take());
}

Result<std::string> WithRoleChanges(std::string_view stored, const std::vector<RoleChange>& changes,
                                    std::vector<std::string>* notes) {
  Result<std::string> setting = std::string(stored);
  notes->clear();
  for (size_t i = 0; i < changes.size() && setting.ok(); ++i)
    setting = WithRoleChange(*setting, changes[i], notes);
  if (!setting.ok() || setting->empty() || changes.empty()) return setting;
  return WithMember(*setting, "rederive", "true");
}

std::vector<ColumnExample> ColumnsOf(std::string_view preview) {
  std::vector<ColumnExample> columns;
  const Result<JsonValue> sampled = ParseJson(JsonMember(preview, "columns"));
  for (size_t i = 0; sampled.ok() && i < sampled->array().size(); ++i) {
    const JsonValue& column = sampled->array()[i];
    const JsonValue::Array& examples = column["examples"].array();
    columns.push_back({std::string(column["name"].string()),
                       examples.empty() ? "" : std::string(examples[0].string()),
                       std::string(column["exposure"].string())});
  }
  return columns;
}

// A misspelled column would seem to be hidden, and leave the real one public.
std::optional<Error> RefuseAbsentColumn(const std::vector<RoleChange>& changes,
                                        std::string_view preview) {
  constexpr size_t kListedMax = 100;
  std::vector<std::string> names;
  for (ColumnExample& column : ColumnsOf(preview)) names.push_back(std::move(column.name));
  for (const RoleChange& change : changes) {
    const std::string_view path = ColumnOfEntry(change.role, change.column);
    const auto is_covered = [path](const std::string& name) { return PathCovers(path, name); };
    if (!change.adds || change.role == "exact" || names.empty() ||
        std::ranges::any_of(names, is_covered))
      continue;
    return Error{kExitRefused, "conflict",
                 StrCat("the first records have no column ", Quoted(path)),
                 Escaped(StrCat(
                     "Nothing was changed. The columns are: ", ListAtMost(names, kListedMax),
                     ". For one that only later records have, use 'collection set NAME fields'."))};
  }
  return std::nullopt;
}

// Prints the table. Returns an open object that has the same for --json.
JsonWriter ReportRoles(Context& context, std::string_view preview, std::string_view fields) {
  const RoleTable table(ColumnsOf(preview), FieldsOfSetting(fields));
  if (!context.out().json()) {
    context.out().Data(table.Format());
    context.out().Flush();
  }
  JsonWriter json;
  json.BeginObject()
      .Key("name")
      .String(context.arguments().positional[0])
      .Key("fields")
      .Raw(fields);
  table.Write(&json.Key("columns"));
  return json;
}

int ChangeRoles(Context& context, const std::vector<RoleChange>& changes,
                std::string_view preview) {
  const std::string& name = context.arguments().positional[0];
  std::vector<std::string> notes;
  Status refusal;
  const auto settings_for = [&](const net::CollectionInfo& present) {
    Result<std::string> next = WithRoleChanges(present.fields(), changes, &notes);
    refusal = next.status();
    // The list stays anyway, but Algolia's settings could no longer show the paths that it names.
    if (next.ok() && std::ranges::count(changes, "hidden", &RoleChange::role) == 0)
      next = WithMember(*next, "hidden", "");
    return next.ok() ? net::SettingValues{{"fields", WithStylesOf(preview, *next)}}
                     : net::SettingValues();
  };
  if (!ChangeSettings(&context.client(), name, settings_for)) return context.FailCall();
  if (!refusal.ok()) return context.out().Fail({kExitRefused, "conflict", refusal.message(), ""});
  const auto changed = context.client().FindCollection(name);
  if (!changed.ok()) return context.FailCall();
  if (!*changed || (*changed)->fields().empty())
    return context.out().Fail(
        {kExitRefused, "conflict", "the collection was dropped meanwhile", ""});
  JsonWriter summary = ReportRoles(context, preview, (*changed)->fields());
  if (!context.arguments().Has("no-wait")) {
    return AwaitDerivation(context, name, (*changed)->settings.contains(net::kWithheldSetting.name),
                           std::move(summary));
  }
  if (context.out().json()) context.out().Data(summary.EndObject().Take() + "\n");
  return kExitDone;
}

}  // namespace

int RunCollectionFields(Context& context) {
  Output& out = context.out();
  const std::string& name = context.arguments().positional[0];
  const Result<std::vector<RoleChange>> changes = ReadRoleChanges(context.arguments());
  if (!changes.ok()) return context.FailUsage(changes.status());
  const auto found = context.client().FindCollection(name);
  if (!found.ok()) return context.FailCall();
  if (!*found) {
    return out.Fail({kExitRefused, "collection_not_found",
                     StrCat("collection ", Quoted(name), " does not exist"), ""});
  }
  std::vector<std::string> notes;
  const Result<std::string> fields = WithRoleChanges((*found)->fields(), *changes, &notes);
  if (!fields.ok())
    return out.Fail({kExitRefused, "conflict", fields.status().message(), "Nothing was changed."});
  if (!(*found)->has_items() || fields->empty()) {
    return out.Fail(
        {kExitRefused, "conflict",
         StrCat("collection ", Quoted(name),
                (*found)->has_items() ? " has no fields" : " holds words, which have no fields"),
         "'trifecta load --items' gives them to a new collection, and --add "
         "text=COLUMN to one of items."});
  }
  if (const Status valid = CheckFieldsSetting(*fields); !valid.ok())
    return out.Fail(
        {kExitRefused, "invalid_collection", Escaped(valid.message()), "Nothing was changed."});
  const Result<std::string> preview = context.client().Preview(name, *fields);
  if (!preview.ok()) return context.FailCall();
  if (const std::optional<int> refused = RefuseDoubt(*preview, &out)) return *refused;
  if (const std::optional<Error> absent = RefuseAbsentColumn(*changes, *preview))
    return out.Fail(*absent);
  if (!changes->empty() && !out.json()) {
    for (const std::string& note : notes) out.Note("note: " + note);
    PrintNotesOf(*preview, &out);
  }
  if (!changes->empty() && !context.arguments().Has("dry-run")) {
    const int status = ChangeRoles(context, *changes, *preview);
    WarnOfUnreadColumns(*preview, &out);
    return status;
  }
  JsonWriter summary = ReportRoles(context, *preview, *fields);
  if (out.json()) out.Data(summary.EndObject().Take() + "\n");
  return changes->empty() ? kExitDone : ReportDryRun(*preview, &out);
}

}  // namespace trifecta::cmd
