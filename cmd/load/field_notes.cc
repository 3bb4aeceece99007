#include "cmd/load/field_notes.h"

#include <algorithm>
#include <vector>

#include "cmd/cli/output.h"
#include "storage/base/text.h"
#include "storage/record/column_names.h"

namespace trifecta::cmd {
namespace {

std::string AdviceOnFinding(const Finding& finding) {
  switch (finding.kind) {
    case Finding::kRemark:
    case Finding::kLoss:
    case Finding::kInvalidWeights:
    case Finding::kOtherSheets:
    case Finding::kNoNumbers:
    case Finding::kAbsentRole:
      break;
    case Finding::kUnreadableMember:
      return StrCat("name a path into it, or use ", FindItemMember(finding.role)->load_option.flag,
                    " none");
    case Finding::kOversizedRecord:
      return "or add --discard-field";
    case Finding::kFractionalId:
      return "--items stores it as 7";
    case Finding::kUnreadArray:
      return "to read its elements, add --items";
    case Finding::kUnsplitList:
      return StrCat("if it is a list, add --list-separator '", finding.value, "'");
    case Finding::kGuess:
      return "if the guess is wrong, use --field, --id-field or --weight-field with --replace";
    case Finding::kRivalWeights:
      return "name one with --weight-field";
    case Finding::kMass:
      return "to rank by it, name it with --weight-field";
    case Finding::kNoUpdateId:
      return "name their column with --id-field";
    case Finding::kNoUniqueId:
      return StrCat("name a unique column with --id-field, which visitors then see, or name ",
                    finding.value, " to keep the last of each");
    case Finding::kNumberedIds:
      return "if this is the whole file, add --sync or --replace; otherwise add a column with the "
             "ids that "
             "'dump' prints, such as "
             "Bolt|2, and name it with --id-field";
    case Finding::kRenamedExactTag:
      return "name its column with --exact-tag-field";
    case Finding::kAbsentExactTag:
      return "if the file has another name for that column, add --rename OLD=NEW";
    case Finding::kOneCoordinate:
      return "name the other with a second --location-field";
    case Finding::kPublicValue:
      return StrCat("remove that column, or to show it to visitors, add --value-field ",
                    ShellWord(finding.column));
    case Finding::kUnpublished:
      return StrCat("in a first load, add --tag-field ", ShellWord(finding.column),
                    " to filter by it, or --hide-field ", ShellWord(finding.column),
                    " to load all records as they are");
  }
  return "";
}

std::string AdviceOnUnfitInput(const FieldChoice& choice) {
  if (const Finding& doubt = choice.doubt; doubt.kind == Finding::kAbsentRole) {
    return StrCat(
        "If it has another name, add --rename OLD=NEW. If it is gone, first run "
        "'trifecta collection fields NAME --remove ",
        Escaped(ShellWord(StrCat(doubt.role, '=', doubt.column))),
        "'. To change only the listed columns of the stored items, add --update");
  }
  return StrCat("If it has another name, add --rename OLD=NEW. ",
                choice.lacks_id ? "Even --update needs the ids"
                                : "To change parts of the stored items by their ids, add --update");
}

}  // namespace

std::string WithAdvice(const Finding& finding) {
  const std::string advice = AdviceOnFinding(finding);
  return StrCat(finding.sentence, advice.empty() ? "" : "; ", advice);
}

std::string PrintedFinding(const Finding& finding) {
  const std::string advice = AdviceOnFinding(finding);
  const bool is_quoted =
      finding.kind == Finding::kUnpublished || finding.kind == Finding::kPublicValue;
  return StrCat(Escaped(finding.sentence), advice.empty() ? "" : "; ",
                is_quoted ? advice : Escaped(advice));
}

std::string ListAtMost(std::span<const std::string> labels, size_t count) {
  if (labels.size() <= count) return StrJoin(labels, ", ");
  return StrCat(StrJoin(labels.first(count), ", "), " and ", labels.size() - count, " more");
}

std::string DescribeRoles(const Fields& labels, bool items) {
  std::vector<std::string> roles;
  const auto add = [&roles](std::string_view role, const std::vector<std::string>& fields) {
    for (const std::string& label : fields) {
      if (!label.empty()) roles.push_back(StrCat(role, ": ", label));
    }
  };
  std::vector<std::string> id = labels.id_parts;
  id.insert(id.begin(), labels.id);
  add("id", {StrJoin(id, " and ")});
  add(items ? "text" : "word", {labels.word});
  add("joined", labels.joined);
  add("weight", {labels.weight});
  for (const ItemMember& member : kItemMembers) {
    const bool is_whole = labels.whole_record && member == kValueMember;
    add(member.noun(),
        is_whole ? std::vector<std::string>{"the whole record"} : labels.members[member]);
  }
  return StrJoin(roles, ", ");
}

std::string DescribeMembers(Fields fields) {
  if (fields.weight == kNoWeightField) fields.weight.clear();
  for (std::string& tag : fields.members[kTagsMember]) tag.erase(0, tag.find('=') + 1);
  const auto quote = [](std::string& name) {
    if (!name.empty()) name = StrCat('\'', Escaped(name), '\'');
  };
  for (std::string* name : {&fields.id, &fields.word, &fields.weight}) quote(*name);
  for (auto& names : fields.members) std::ranges::for_each(names, quote);
  std::ranges::for_each(fields.joined, quote);
  std::ranges::for_each(fields.id_parts, quote);
  return DescribeRoles(fields, true);
}

std::string_view FateOfUnread(const RecordRules& fields) {
  if (fields.merges) return "merged into the records";
  if (!fields.search.empty()) return "not shown";
  return fields.has_records() ? "kept privately" : "not loaded";
}

std::string FlagsOf(const Fields& fields) {
  std::string flags;
  const auto add = [&flags](std::string_view flag, const std::string& field) {
    if (!field.empty())
      StrAppend(&flags, ' ', flag, field.starts_with('-') ? '=' : ' ', ShellWord(field));
  };
  std::vector<std::string> id = fields.id_parts;
  id.insert(id.begin(), fields.id);
  add("--id-field", StrJoin(id, ","));
  add("--field", fields.word);
  for (const std::string& field : fields.joined) add("--join-field", field);
  add("--weight-field", fields.weight);
  for (const ItemMember* member :
       {&kDetailsMember, &kTagsMember, &kLocationMember, &kNumbersMember}) {
    for (const std::string& field : fields.members[*member]) add(member->load_option.flag, field);
  }
  return flags;
}

ListKind RefuseUnfitInput(std::string_view name, const FieldChoice& choice,
                          std::string_view columns) {
  ListKind kind = NotAList(Escaped(StrCat(name, ", but ", choice.doubt.sentence)), "",
                           StrCat(columns, '\n', Escaped(AdviceOnUnfitInput(choice)), '.'));
  if (choice.suggested.patches) kind.flags = kUpdateFlag;
  kind.items = kind.is_unfit = true;
  return kind;
}

bool ShowsRoleTable(const FieldChoice& choice, const LoadOptions& options) {
  return options.target.history.creates && options.op == net::BulkOp::kAdd &&
         !options.prints_json && (choice.fields.has_records() || choice.fields.has_policy());
}

void ReportChoice(const FieldChoice& choice, const RecordSample& sample, bool leaves_columns_out,
                  const LoadOptions& options, ListKind* kind) {
  for (const Finding& note : choice.notes) {
    const std::string sentence = PrintedFinding(note);
    note.kind == Finding::kUnpublished ? kind->warnings.push_back(sentence)
                                       : kind->AddNote(sentence);
  }
  kind->chosen = SettingOfFields(choice.fields);
  if (choice.is_recalled || options.op != net::BulkOp::kAdd) return;
  kind->setting = kind->chosen;
  kind->unsearched = choice.unsearched;
  kind->offered = choice.offered;
  for (const SampledColumn& column : sample.columns()) {
    const std::vector<std::string> examples = sample.ExamplesOf(column);
    if (ShowsRoleTable(choice, options) && (!column.name.empty() || column.filled > 0))
      kind->columns.push_back({column.field, examples.empty() ? "" : examples[0]});
  }
  if (!choice.unread_location.empty()) {
    Fields located;
    located.members[kLocationMember] = choice.unread_location;
    kind->AddNote("to search by distance, add" + FlagsOf(located));
  }
  if (leaves_columns_out && !choice.fields.keeps_records)
    kind->AddNote("--whole-record keeps every column, as a value that search keys can read");
}

void NoteItemsFlag(std::span<const std::string> names, std::string_view weight,
                   const LoadOptions& options, ListKind* kind) {
  const RecordRules& given = options.fields;
  if (given.items || options.op != net::BulkOp::kAdd) return;
  const Fields usual = given.WithUsualItemParts(names);
  // Once this load has made it a collection of words, it takes no items.
  const auto& collection = options.target.collection;
  const bool makes_words =
      !kind->items && !options.dry_run && !(collection && collection->has_items());
  const std::string drop = makes_words && !options.command_to_drop.empty()
                               ? StrCat(" (first run: ", options.command_to_drop, ")")
                               : "";
  if (usual.id != given.id) {
    kind->AddNote(StrCat("to load one item per '", Escaped(usual.id),
                         "', found by any of its words, add --items or --id-field ",
                         ShellWord(usual.id), drop));
  } else if (usual.members != given.members) {
    kind->AddNote("to load items with their tags and aliases, add --items" + drop);
  }
  if (given.weight.empty() && MatchWeightName(weight) != MatchPopularityName(weight)) {
    kind->AddNote(Escaped(StrCat(
        "if '", weight, "' should not rank the results, add --items or --weight-field none")));
  }
}

}  // namespace trifecta::cmd
