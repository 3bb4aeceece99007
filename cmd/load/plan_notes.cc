#include "cmd/load/plan_notes.h"

#include <algorithm>

#include "cmd/cli/output.h"
#include "storage/base/text.h"
#include "storage/record/column_names.h"

namespace trifecta::cmd {
namespace {

constexpr size_t kListedNamesMax = 30;

// Of a finding with the topic kOption.
std::string FlagOf(const Finding& finding) {
  return StrCat(" --", finding.role,
                finding.value.empty()            ? ""
                : finding.value.starts_with('-') ? "="
                                                 : " ",
                finding.value.empty() ? "" : ShellWord(finding.value));
}

std::string AdviceOnFinding(const Finding& finding) {
  switch (finding.topic) {
    case Finding::kGeneral:
    case Finding::kFewNumbers:
    case Finding::kInvalidPart:
    case Finding::kFilter:
    case Finding::kInvalidWeights:
    case Finding::kNoNumbers:
    case Finding::kAbsentRole:
      break;
    case Finding::kUnreadableMember:
      return StrCat("name a path into it, or use ", FindItemMember(finding.role)->load_option.flag,
                    " none");
    case Finding::kOption:
      return StrCat(finding.role == "increment" ? "to count them" : "to change that", ", add",
                    FlagOf(finding));
    case Finding::kOtherSheets:
      return "if the table is on another sheet, name it with --sheet";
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
      return "name a unique column with --id-field, which visitors then see, or add --on-repeat "
             "last to keep the last of each";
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
  if (const Finding& doubt = choice.doubt; doubt.topic == Finding::kAbsentRole) {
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

// Only this keeps the quotes of a column's name in the flags.
std::string PrintedFinding(const Finding& finding) {
  const std::string advice = AdviceOnFinding(finding);
  const bool is_quoted = finding.topic == Finding::kUnpublished ||
                         finding.topic == Finding::kPublicValue ||
                         finding.topic == Finding::kOption;
  return StrCat(Escaped(finding.sentence), advice.empty() ? "" : "; ",
                is_quoted ? advice : Escaped(advice));
}

// "id: 'sku', text: 'Title'". Each field of `labels` is shown as it is.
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

std::string DescribeMembers(Fields fields, bool items) {
  if (fields.weight == kNoWeightField) fields.weight.clear();
  for (std::string& tag : fields.members[kTagsMember]) tag.erase(0, tag.find('=') + 1);
  const auto quote = [](std::string& name) {
    if (!name.empty()) name = StrCat('\'', name, '\'');
  };
  for (std::string* name : {&fields.id, &fields.word, &fields.weight}) quote(*name);
  for (auto& names : fields.members) std::ranges::for_each(names, quote);
  std::ranges::for_each(fields.joined, quote);
  std::ranges::for_each(fields.id_parts, quote);
  return DescribeRoles(fields, items);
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
       {&kDetailsMember, &kTagsMember, &kLocationMember, &kNumbersMember, &kValueMember}) {
    for (const std::string& field : fields.members[*member]) add(member->load_option.flag, field);
  }
  return flags;
}

std::string ListMembers(std::vector<std::string> names, size_t count) {
  for (std::string& name : names) name = StrCat('"', Escaped(name), '"');
  return ListAtMost(names, count);
}

Fields LabelsOf(const TablePlan& plan) {
  const auto one = [&plan](std::optional<size_t> index) { return index ? plan.Label(*index) : ""; };
  Fields labels{one(plan.word), one(plan.weight), one(plan.id)};
  for (const ItemMember& member : kItemMembers) {
    for (const auto& column : plan.members[member])
      labels.members[member].push_back(one(column.index));
  }
  for (const auto& column : plan.joined) labels.joined.push_back(one(column.index));
  for (const auto& column : plan.id_parts) labels.id_parts.push_back(one(column.index));
  labels.whole_record = plan.fields.whole_record;
  return labels;
}

std::string DescribeColumns(const TablePlan& plan, bool items, bool brief) {
  const TableShape& shape = plan.shape;
  std::string text = brief ? "" : "; " + DescribeRoles(LabelsOf(plan), items);
  if (!shape.has_header) text += "; no header";
  if (shape.lines_above > 0) {
    StrAppend(&text, "; skipped ", CountedNoun(shape.lines_above, "line"), " above the ",
              shape.has_header ? "header" : "table");
  }
  std::vector<std::string> unused, discarded;
  for (const size_t index : brief ? std::vector<size_t>() : plan.Unused()) {
    const bool stays = !AnyCovers(plan.fields.discarded_paths(), shape.columns[index].name);
    (stays ? unused : discarded).push_back(plan.Label(index));
  }
  if (!unused.empty())
    StrAppend(&text, "; ", FateOfUnread(plan.fields), ": ", ListAtMost(unused, kListedNamesMax));
  if (!discarded.empty()) StrAppend(&text, "; discarded: ", ListAtMost(discarded, kListedNamesMax));
  return text;
}

bool IsFirstChoice(const ImportPlan& plan, const LoadOptions& options) {
  return plan.sample && !plan.is_dump && !plan.choice.is_recalled &&
         options.op == net::BulkOp::kAdd;
}

// What further flags would read.
void NoteUnreadColumns(const ImportPlan& plan, const LoadOptions& options,
                       std::vector<std::string>* notes) {
  const TablePlan* const table = plan.table();
  const std::vector<size_t> unused = table != nullptr ? table->Unused() : std::vector<size_t>();
  const auto has_unused = [&](bool (ColumnSample::*kind)() const) {
    return !plan.choice.is_recalled && options.op != net::BulkOp::kDelete &&
           std::ranges::any_of(unused, [&](size_t i) { return (table->shape.columns[i].*kind)(); });
  };
  if (has_unused(&ColumnSample::has_figures) && !table->weight && options.fields.weight.empty() &&
      !options.is_ranked)
    notes->emplace_back(
        "no weights are loaded; to use a column of numbers, name it with --weight-field");
  if (has_unused(&ColumnSample::has_links) && !plan.has_items && options.fields.values().empty())
    notes->emplace_back("to store a column of links with the words, name it with --value-field");
  if (!plan.unread.empty() && ColumnsOfPlan(plan, options).empty()) {
    notes->push_back(StrCat("members that are ", FateOfUnread(*plan.fields()), ": ",
                            ListMembers(plan.unread, 10)));
  }
  if (!IsFirstChoice(plan, options)) return;
  if (!plan.choice.unread_location.empty()) {
    Fields located;
    located.members[kLocationMember] = plan.choice.unread_location;
    notes->push_back("to search by distance, add" + FlagsOf(located));
  }
  if (!(unused.empty() && plan.unread.empty()) && !plan.choice.fields.keeps_records)
    notes->emplace_back("--whole-record keeps every column, as a value that search keys can read");
}

// In a load without --items, notes what that flag would read differently.
void NoteItemsFlag(const ImportPlan& plan, const LoadOptions& options,
                   std::vector<std::string>* notes) {
  const RecordRules& given = options.fields;
  const TablePlan* const table = plan.table();
  const std::vector<std::string> names = table != nullptr ? table->shape.Names() : plan.members;
  if (given.items || plan.sample || names.empty() || options.op != net::BulkOp::kAdd) return;
  const std::string weight = table == nullptr ? plan.fields()->weight
                             : table->weight  ? names[*table->weight]
                                              : "";
  const Fields usual = given.WithUsualItemParts(names);
  // Once this load has made it a collection of words, it takes no items.
  const auto& collection = options.target.collection;
  const bool makes_words =
      !plan.has_items && !options.dry_run && !(collection && collection->has_items());
  const std::string drop = makes_words && !options.command_to_drop.empty()
                               ? StrCat(" (first run: ", options.command_to_drop, ")")
                               : "";
  if (usual.id != given.id) {
    notes->push_back(StrCat("to load one item per '", Escaped(usual.id),
                            "', found by any of its words, add --items or --id-field ",
                            ShellWord(usual.id), drop));
  } else if (usual.members != given.members) {
    notes->push_back("to load items with their tags and aliases, add --items" + drop);
  }
  if (given.weight.empty() && MatchWeightName(weight) != MatchPopularityName(weight)) {
    notes->push_back(Escaped(StrCat(
        "if '", weight, "' should not rank the results, add --items or --weight-field none")));
  }
}

// What the input has, and what else might be done about its refusal.
std::string AdviceOnRefusal(const ImportPlan& plan) {
  const TablePlan* const table = plan.table();
  const Finding& refusal = plan.refusal;
  std::string advice;
  if (table != nullptr)
    StrAppend(&advice, "\nThe columns are: ", Escaped(table->ListColumns()), '.');
  if (!plan.members.empty() && refusal.topic != Finding::kFilter)
    StrAppend(&advice, "\nThe members are: ", ListMembers(plan.members, kJudgedValues));
  if (plan.choice.is_unfit && !plan.sample) {
    return "\nGive it a header with the collection's columns. To change parts of the stored items "
           "by their ids, add --update.";
  }
  if (plan.choice.is_unfit)
    return StrCat(advice, '\n', Escaped(AdviceOnUnfitInput(plan.choice)), '.');
  std::vector<std::string> flags;
  for (const std::string& path : plan.text_paths)
    flags.push_back(StrCat(flags.empty() ? "" : "or ", "--field ", ShellWord(path)));
  if (!flags.empty())
    StrAppend(&advice, "\nTo load a field of the objects, use ",
              ListAtMost(flags, kListedNamesMax));
  if (table != nullptr && table->is_guess)
    advice += "\n--field and --weight-field take a column's name or number.";
  if (table != nullptr && !table->shape.has_header && refusal.topic != Finding::kOption)
    advice += "\nIf the first row is a header, use its names instead of numbers.";
  if (refusal.topic == Finding::kInvalidWeights || refusal.role == "weight-scale") {
    StrAppend(&advice, "\nName another column with --weight-field, or load no weights with",
              plan.name.empty() ? " --field 1" : "", " --weight-field none.");
  }
  if (refusal.role == "increment")
    advice += "\nThat adds up the weights. To take the last one instead, add --on-repeat last.";
  if (refusal.role == "encoding")
    advice += "\nIf it has a different encoding, specify that instead.";
  if (plan.name.empty() && plan.choice.lacks_text)
    advice += "\nTo read it as a table, name its columns with --field and --weight-field.";
  return advice;
}

}  // namespace

std::string ListAtMost(std::span<const std::string> labels, size_t count) {
  if (labels.size() <= count) return StrJoin(labels, ", ");
  return StrCat(StrJoin(labels.first(count), ", "), " and ", labels.size() - count, " more");
}

std::string WithAdvice(const Finding& finding) {
  const std::string advice = AdviceOnFinding(finding);
  return StrCat(finding.sentence, advice.empty() ? "" : "; ", advice);
}

std::string DescribePlan(const BegunInput& begun, bool brief) {
  const ImportPlan& plan = begun.plan();
  if (plan.name.empty()) return "";
  const std::string& encoding = begun.text().encoding();
  std::string text = StrCat(encoding, encoding.empty() ? "" : ": ", plan.name);
  if (plan.is_refused()) return Escaped(text);
  if (plan.table() != nullptr)
    return Escaped(text + DescribeColumns(*plan.table(), plan.has_items, brief));
  const std::string roles = brief ? "" : DescribeMembers(plan.shown, plan.has_items);
  return Escaped(StrCat(text, roles.empty() ? "" : "; ", roles));
}

std::vector<ColumnExample> ColumnsOfPlan(const ImportPlan& plan, const LoadOptions& options) {
  const RecordRules& fields = plan.choice.fields;
  std::vector<ColumnExample> columns;
  if (!IsFirstChoice(plan, options) || !options.target.history.creates || options.prints_json ||
      !(fields.has_records() || fields.has_policy()))
    return columns;
  for (const SampledColumn& column : plan.sample->columns()) {
    const std::vector<std::string> examples = plan.sample->ExamplesOf(column);
    if (!column.name.empty() || column.filled > 0)
      columns.push_back({column.field, examples.empty() ? "" : examples[0]});
  }
  return columns;
}

std::vector<std::string> NotesOnPlan(const BegunInput& begun, const LoadOptions& options) {
  const ImportPlan& plan = begun.plan();
  std::vector<std::string> lines, notes;
  for (const Finding& remark : plan.remarks)
    (remark.topic == Finding::kUnpublished ? lines : notes).push_back(PrintedFinding(remark));
  NoteUnreadColumns(plan, options, &notes);
  NoteItemsFlag(plan, options, &notes);
  if (const auto& sheet = begun.text().sheet(); sheet && sheet->has_formatting &&
                                                !options.fields.items &&
                                                !begun.importer().options().recalls_fields())
    notes.emplace_back(
        "dates, leading zeros and merged cells are read as the sheet shows them only with --items");
  if (!notes.empty()) lines.push_back(StrJoin(notes, "; "));
  return lines;
}

PlanRefusal ExplainRefusal(const BegunInput& begun) {
  const ImportPlan& plan = begun.plan();
  const Finding& refusal = plan.refusal;
  const bool has_flag = refusal.topic == Finding::kOption;
  const std::string name = DescribePlan(begun);
  PlanRefusal told{StrCat(name, name.empty() ? "" : ", but ",
                          has_flag || plan.choice.is_unfit ? Escaped(refusal.sentence)
                                                           : PrintedFinding(refusal)),
                   "", AdviceOnRefusal(plan)};
  if (plan.choice.is_unfit) {
    told.flags = plan.choice.suggested.patches ? kUpdateFlag : "";
  } else if (has_flag || !plan.name.empty()) {
    told.flags = plan.name.empty() ? "" : FlagsOf(plan.choice.suggested);
    if (has_flag) told.flags += FlagOf(refusal);
  }
  if (const auto& sheet = begun.text().sheet(); sheet && sheet->other_sheets > 0)
    StrAppend(&told.advice, "\n--sheet chooses a sheet: ", Escaped(sheet->choices), ".");
  return told;
}

}  // namespace trifecta::cmd
