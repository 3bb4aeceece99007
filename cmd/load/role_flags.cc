#include "cmd/load/role_flags.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/column_roles.h"
#include "storage/record/fields_setting.h"

namespace trifecta::cmd {
namespace {

using Entries = std::vector<std::string>;

Entries EntriesOf(const Fields& fields, std::string_view role) {
  const Result<JsonValue> json = ParseJson(SettingOfFields(fields));
  Entries entries = json.ok() ? NamesInSetting((*json)[role]) : Entries();
  if (role == "weight") std::erase(entries, kNoWeightField);
  return entries;
}

bool HasRole(const Fields& stored, std::string_view role, std::string_view entry) {
  Entries entries = EntriesOf(stored, role);
  if (role == "id" && entries.empty()) entries = EntriesOf(stored, "text");
  const bool covers_all = role == "value" || role == "discard";
  return !FindName(entries, entry).empty() || (covers_all && entries == Entries{"*"});
}

// Otherwise the column only tells which item is meant, or what to add to its weight.
bool IsStoredByLoad(std::string_view role, const LoadOptions& options) {
  if (options.op == net::BulkOp::kAdd) return true;
  if (options.op == net::BulkOp::kUpdate) return role != "id";
  return options.op != net::BulkOp::kDelete && role != "id" && role != "text" && role != "weight";
}

}  // namespace

void FollowStoredFields(LoadOptions* options) {
  LoadHistory& history = options->target.history;
  if (!history.stored || history.is_first) return;
  if (options->op != net::BulkOp::kAdd && options->op != net::BulkOp::kUpdate) return;
  Fields& stored = *history.stored;
  RecordRules& flags = options->fields;
  const bool had_flags = !flags.empty();
  const auto drop = [&stored](std::string_view role, Entries* entries) {
    std::erase_if(*entries, [&](const std::string& one) { return HasRole(stored, role, one); });
  };
  if (std::ranges::all_of(flags.exact, [&](auto& one) { return HasRole(stored, "exact", one); }))
    flags.exact.clear();
  for (const ItemMember& member : kItemMembers) {
    if (member != kTagsMember || flags.exact.empty()) drop(member.name, &flags.members[member]);
  }
  drop("search", &flags.search);
  drop("hidden", &flags.hidden);
  drop("discard", &flags.discard);
  flags.whole_record &= !stored.whole_record;
  if (HasRole(stored, "weight", flags.weight)) flags.weight.clear();
  if (IsSameName(flags.id, StrJoin(EntriesOf(stored, "id"), ","))) flags.id.clear();
  drop("text", &flags.joined);
  if (IsSameName(flags.word, stored.word) && flags.joined.empty()) flags.word.clear();
  options->has_known_flags = had_flags;
  history.adds_no_roles = true;
}

std::optional<Error> RefuseNewRoles(const Fields& chosen, bool is_resolved, const Fields& stored,
                                    const std::string& collection, const LoadOptions& options) {
  Entries roles;
  std::string adds, renames;
  for (const std::string_view role : kRoles) {
    for (const std::string& entry : EntriesOf(chosen, role)) {
      const std::string_view column = ColumnOfEntry(role, entry);
      if (!IsStoredByLoad(role, options) || HasRole(stored, role, entry) || role == "split" ||
          (role == "value" && !FindName(options.target.history.shown, entry).empty()) ||
          (!is_resolved && (ParseDecimal<size_t>(column) || role == "id")))
        continue;
      roles.push_back(StrCat(role, ' ', Quoted(entry)));
      if (role != "id") StrAppend(&adds, " --add ", ShellWord(StrCat(role, '=', entry)));
      if (const Entries own = EntriesOf(stored, role);
          renames.empty() && !own.empty() && own[0] != kEveryPath && column != kEveryPath &&
          role != "hidden" && role != "discard")
        renames = ShellWord(StrCat(column, '=', ColumnOfEntry(role, own[0])));
    }
  }
  if (chosen.clears_exact && !stored.exact.empty()) {
    roles.emplace_back("no exact tags");
    for (const std::string& tag : stored.exact)
      StrAppend(&adds, " --remove ", ShellWord("exact=" + tag));
  }
  if (roles.empty()) return std::nullopt;
  std::string hint = "Nothing was sent.";
  if (!renames.empty())
    StrAppend(&hint, " If the file has another name for a column, use --rename OLD=NEW instead of ",
              "the flag, as in --rename ", Escaped(renames), '.');
  if (adds.empty()) {
    hint += " To take the ids from another column, add --replace.";
  } else if (!options.target.history.is_first) {
    StrAppend(&hint, " To change the roles of all items, first run:\n  trifecta collection fields ",
              collection, Escaped(adds), options.cluster_options);
  }
  return Error{kExitRefused, "conflict",
               StrCat("the load asks for ", StrJoin(roles, ", "), ", unlike the fields ",
                      options.target.history.is_first ? "of its first input"
                                                      : StrCat("of collection '", collection, "'")),
               hint};
}

}  // namespace trifecta::cmd
