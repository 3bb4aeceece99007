#include "cmd/load/role_flags.h"

#include <algorithm>
#include <string_view>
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
  if (entries.empty()) return false;
  const bool covers_all = role == "value" || role == "discard";
  return !FindName(entries, entry).empty() || IsSameName(entry, StrJoin(entries, ",")) ||
         (covers_all && entries == Entries{"*"});
}

// Otherwise the column only tells which item is meant, or what to add to its weight.
bool IsStoredByLoad(std::string_view role, const LoadOptions& options) {
  if (options.op == net::BulkOp::kAdd) return true;
  if (options.op == net::BulkOp::kUpdate) return role != "id";
  return options.op != net::BulkOp::kDelete && role != "id" && role != "text" && role != "weight";
}

}  // namespace

void ImplyItems(LoadOptions* options) {
  const LoadHistory& history = options->target.history;
  RecordRules& flags = options->fields;
  flags.items |= options->op == net::BulkOp::kDelete && history.stored &&
                 !history.stored->id.empty() && flags.empty();
  flags.items |=
      options->op == net::BulkOp::kAdd && (history.is_first || history.stored) &&
      !(flags.id.empty() && flags.tags().empty() && flags.members[kAliasesMember].empty());
}

std::optional<Error> RefuseRenamedSecrets(const LoadOptions& options) {
  Fields policy = options.fields;
  if (options.target.history.stored) policy.AdoptPolicyOf(*options.target.history.stored);
  const auto is_secret = [&policy](std::string_view name) {
    return AnyOverlaps(policy.hidden, name) || AnyOverlaps(policy.discarded_paths(), name);
  };
  for (const auto& [from, to] : options.fields.renames) {
    if (!is_secret(from) || is_secret(to)) continue;
    return Error{
        kExitRefused, "conflict",
        StrCat("--rename: ", Quoted(from), " is hidden or discarded, but ", Quoted(to), " is not"),
        "Nothing was sent. Hide or discard the new name too."};
  }
  return std::nullopt;
}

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
  if (HasRole(stored, "id", flags.id)) flags.id.clear();
  drop("text", &flags.joined);
  if (HasRole(stored, "text", flags.word) && flags.joined.empty()) flags.word.clear();
  options->has_known_flags = had_flags;
  history.adds_no_roles = true;
}

std::optional<Error> RefuseNewRoles(const Fields& chosen, bool is_resolved, const Fields& stored,
                                    const std::string& collection, const LoadOptions& options) {
  Entries roles;
  std::string adds;
  for (const std::string_view role : kRoles) {
    for (const std::string& entry : EntriesOf(chosen, role)) {
      const std::string_view column = ColumnOfEntry(role, entry);
      if (!IsStoredByLoad(role, options) || HasRole(stored, role, entry) || role == "split" ||
          (role == "value" && !FindName(options.target.history.shown, entry).empty()) ||
          (!is_resolved && (ParseDecimal<size_t>(column) || role == "id" ||
                            (role == "location" && entry.find(',') != std::string::npos))))
        continue;
      roles.push_back(StrCat(role, ' ', Quoted(entry)));
      if (role != "id") StrAppend(&adds, " --add ", ShellWord(StrCat(role, '=', entry)));
    }
  }
  if (chosen.clears_exact && !stored.exact.empty()) {
    roles.emplace_back("no exact tags");
    for (const std::string& tag : stored.exact)
      StrAppend(&adds, " --remove ", ShellWord("exact=" + tag));
  }
  if (roles.empty()) return std::nullopt;
  std::string hint =
      "Nothing was sent. If the file only has another name for a column, use --rename OLD=NEW "
      "instead of the flag.";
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
