#include "cmd/load/field_notes.h"

#include <vector>

#include "cmd/cli/output.h"
#include "net/table/column_names.h"
#include "storage/base/text.h"

namespace trifecta::cmd {

std::string ListAtMost(std::span<const std::string> labels, size_t count) {
  if (labels.size() <= count) return StrJoin(labels, ", ");
  return StrCat(StrJoin(labels.first(count), ", "), " and ", labels.size() - count, " more");
}

std::string DescribeRoles(const net::Fields& labels, bool items) {
  std::vector<std::string> roles;
  const auto add = [&roles](std::string_view role, const std::vector<std::string>& fields) {
    for (const std::string& label : fields) {
      if (!label.empty()) roles.push_back(StrCat(role, ": ", label));
    }
  };
  add("id", {labels.id});
  add(items ? "text" : "word", {labels.word});
  add("weight", {labels.weight});
  for (const ItemMember& member : kItemMembers) add(member.noun(), labels.members[member]);
  return StrJoin(roles, ", ");
}

void NoteItemsFlag(std::span<const std::string> names, std::string_view weight,
                   const LoadOptions& options, ListKind* kind) {
  const net::Fields& given = options.fields;
  if (given.items || options.op != net::BulkOp::kAdd) return;
  const net::Fields usual = given.WithUsualItemParts(names);
  if (usual.id != given.id) {
    kind->AddNote(Escaped(StrCat("to load one item per '", usual.id,
                                 "', found by any of its words, add --items or --id-field ",
                                 ShellWord(usual.id))));
  } else if (usual.members != given.members) {
    kind->AddNote("to load items with their tags and aliases, add --items");
  }
  if (given.weight.empty() && net::MatchWeightName(weight) != net::MatchPopularityName(weight)) {
    kind->AddNote(Escaped(StrCat(
        "if '", weight, "' should not rank the results, add --items or --weight-field none")));
  }
}

}  // namespace trifecta::cmd
