#include "cmd/load/json_items.h"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "cmd/load/field_notes.h"
#include "cmd/load/item_line.h"
#include "cmd/load/json_words.h"
#include "storage/base/text.h"
#include "storage/import/json_choice.h"
#include "storage/record/column_names.h"
#include "storage/record/derive.h"
#include "storage/record/json_fields.h"
#include "storage/record/named_details.h"

namespace trifecta::cmd {
namespace {

using JsonValues = std::span<const std::string>;

bool HoldsForMost(JsonValues values, const auto& predicate) {
  return std::ranges::count_if(values, predicate) * 2 >= std::ssize(values);
}

// Empty unless it is the line of a dump, and has a record.
std::string RecordInDump(std::string_view value) {
  const std::optional<ItemObject> dumped = ParseDumpedRecord(value);
  return std::string(dumped ? RecordOf(dumped->item) : "");
}

// Whether the members are those of the API's patches, be they valid or not.
bool LooksLikePatch(const std::string& value) {
  bool are_own = true;
  for (const MemberText& member : MembersOf(value)) {
    const std::string& name = member.name;
    if (name == "add_tags" || name == "remove_tags") return true;
    are_own &= name == "id" || name == "text" || name == "weight" || name == "ttl" ||
               name == kNamedDetailsName || FindItemMember(name) != nullptr;
  }
  return are_own;
}

// "word" or "text", if the objects have the API's form; else empty.
std::string_view NativeTextOf(JsonValues values) {
  const auto has_word = [](const std::string& value) { return WordOfJson(value, "", false).ok(); };
  if (has_word(values[0]) || HoldsForMost(values, has_word)) return "word";
  return LooksLikeItem(values[0]) || HoldsForMost(values, LooksLikeItem) ? "text" : "";
}

std::vector<std::string> UnreadMembers(const RecordSample& sample, const Fields& fields,
                                       bool is_native, bool is_dump = false) {
  std::vector<std::string> named = fields.Names(), unread;
  if (fields.whole_record) return unread;
  if (is_native)
    named.insert(named.end(), {"id", "blocked", "increment", std::string(kNamedDetailsName)});
  named.emplace_back(kHiddenByName);
  if (is_dump) named.insert(named.end(), {"record", "origin"});
  for (const SampledColumn& column : sample.columns()) {
    const auto reads = [&column](const std::string& path) {
      return IsSameName(path, column.field) || path.starts_with(column.field + '.');
    };
    if (!column.name.empty() && std::ranges::none_of(named, reads) &&
        !AnyCovers(fields.discarded_paths(), column.field))
      unread.push_back(StrCat('"', Escaped(column.field), '"'));
  }
  std::ranges::sort(unread);
  return unread;
}

// Objects in the API's form keep its meanings, such as that of "blocked", and may omit their ids.
void LeaveOwnMembers(const RecordRules& given, RecordRules* fields) {
  fields->is_chosen = false;
  fields->word.clear();
  if (fields->id == "id") fields->id = given.id;
  if (fields->weight == "weight") fields->weight = given.weight;
}

// The API's own members are read even if only objects beyond the sample have them.
void ExpectLateMembers(const RecordSample& sample, ListKind* kind) {
  RecordRules& fields = kind->fields;
  if (fields.whole_record) return;
  if (fields.weight.empty() && sample.Find("weight") == nullptr && !fields.patches)
    fields.weight = "weight";
  for (const ItemMember& member : kItemMembers) {
    if (member.is_tagged() || fields.patches || fields.only_named[member] ||
        sample.Find(member.name) != nullptr)
      continue;
    if (fields.members[member].empty())
      fields.members[member] = {StrCat(member == kTagsMember ? "=" : "", member.name)};
  }
  if (fields.has_records()) return;
  kind->sampled_members = fields.Names();
  for (const SampledColumn& column : sample.columns())
    kind->sampled_members.push_back(column.field);
  std::ranges::sort(kind->sampled_members);
}

// The items of a dump are all distinct, and must stay so.
void CheckNewIds(const RecordSample& sample, FieldChoice* choice) {
  SampledColumns key = {sample.Find(choice->fields.id)};
  for (const std::string& part : choice->fields.id_parts) key.push_back(sample.Find(part));
  if (std::ranges::count(key, nullptr) > 0) return;
  if (const size_t merged = sample.CheckKey(key, *key[0], nullptr).merged) {
    choice->doubt.sentence = StrCat("that id would lose ", merged, " of the first ", sample.size(),
                                    " items; name a unique one, or add --yes to --replace");
  }
}

}  // namespace

std::optional<JudgedJson> JudgeJsonItems(JsonValues values, const JsonInput& input, ListKind kind) {
  const LoadOptions& options = input.options;
  const RecordRules& flags = options.fields;
  std::vector<std::string> renamed, records;
  if (!flags.renames.empty()) {
    for (const std::string& value : values)
      renamed.push_back(WithMembersRenamed(flags.renames, value));
    values = renamed;
  }
  if (flags.has_column_flags() && options.op == net::BulkOp::kAdd) {
    std::ranges::transform(values, std::back_inserter(records), RecordInDump);
    std::erase(records, "");
  }
  const bool unwraps = kind.reads_dumped_records = !records.empty();
  const bool are_rows = unwraps && std::ranges::any_of(values, [](const std::string& value) {
                          const std::optional<ItemObject> dumped = ParseDumpedRecord(value);
                          return dumped && RecordText::Of(dumped->item).is_row;
                        });
  if (unwraps) values = records;
  if (!flags.items && !unwraps && !options.recalls_fields()) return std::nullopt;
  if (std::ranges::none_of(values, [](const auto& value) { return value.starts_with('{'); }))
    return std::nullopt;
  if (flags.patches && !flags.merges && flags.empty() &&
      std::ranges::count_if(values, LooksLikePatch) * 2 > std::ssize(values))
    return std::nullopt;

  LoadHistory history = options.target.history;
  const Fields stored = history.stored.value_or(Fields());
  const bool is_dump =
      !flags.has_column_flags() && !flags.merges && std::ranges::all_of(values, IsDumpedItem);
  const bool are_items = !unwraps && !flags.merges && std::ranges::all_of(values, IsApiItem);
  if (!flags.items && (is_dump || (are_items && !stored.whole_record))) return std::nullopt;
  if (is_dump) history.stored.reset();
  history.keeps_ids |= are_items;
  const std::string_view native =
      flags.word.empty() && !unwraps && !flags.merges ? NativeTextOf(values) : "";
  const auto has_id = [](const std::string& value) { return HasJsonMember(value, "id"); };
  if (is_dump || are_items || (native == "text" && HoldsForMost(values, has_id)))
    history.must_fit = false;
  // The API's items bring their tags along.
  if (are_items && history.stored && !stored.whole_record && !flags.has_column_flags()) {
    const auto is_absent = [&](const std::string& field) {
      const auto found = FindMember(values[0], FieldPath(kTagsMember, field));
      return !found.ok() || found->empty();
    };
    history.stored->exact.clear();
    if (std::erase_if(history.stored->members[kTagsMember], is_absent) > 0)
      history.stored->only_named[kTagsMember] = false;
  }

  RecordSample sample = is_dump
                            ? RecordSample(SampledPathsOf(flags, options.target.history))
                            : SampleJson(kind.layout(), input.reread(), flags,
                                         options.target.history, unwraps ? RecordInDump : nullptr);
  for (const std::string& value : is_dump ? values : JsonValues()) sample.AddObject(value);
  const bool recalls = FollowsStoredFields(sample, flags, history, options.use());
  if (!flags.items && !unwraps && !recalls && !history.must_fit) return std::nullopt;

  RecordRules given = flags;
  // The API's items have no further members, unless fields read them as records.
  if (is_dump || (are_items && !stored.whole_record && !flags.has_column_flags()))
    given.keeps_records = history.creates = false;
  if (!recalls && !history.must_fit && !native.empty() &&
      (is_dump || sample.Find(stored.word) == nullptr))
    given.word = native;
  FieldChoice choice = ChooseFields(sample, given, history, options.use());
  if (!choice.is_unfit) CheckJsonChoice(values, sample, flags, are_rows, &choice);
  if (unwraps && !options.yes && choice.doubt.empty()) CheckNewIds(sample, &choice);
  if (!choice.doubt.empty()) {
    constexpr size_t kListedMax = 100;
    const std::string members =
        "The members are: " + ListAtMost(UnreadMembers(sample, {}, false), kListedMax);
    if (choice.is_unfit)
      return JudgedJson{RefuseUnfitInput(kind.name, choice, members), choice.lacks_text};
    kind = NotAList(StrCat(kind.name, ", but ", PrintedFinding(choice.doubt)), "", members);
    kind.flags = FlagsOf(choice.suggested);
    kind.items = true;
    return JudgedJson{std::move(kind),
                      choice.lacks_text || (flags.patches && choice.fields.id.empty())};
  }

  RecordRules shown = kind.fields = choice.fields;
  const bool is_native = !native.empty() && IsSameName(shown.word, native) && !shown.whole_record &&
                         !shown.numbers_repeats && !(flags.patches && flags.empty());
  for (const ItemMember& member : kTaggedMembers) {
    if (is_native && shown.members[member].empty() && !shown.only_named[member] &&
        sample.Find(member.name) != nullptr && std::ranges::any_of(values, HasDumpedMembers))
      shown.members[member] = {std::string(member.name)};
  }
  if (const size_t at = kind.name.find("objects"); is_native && at != std::string::npos)
    kind.name.replace(at, std::string_view("objects").size(), "items");
  kind.brief_name = kind.name;
  kind.name += "; " + DescribeMembers(shown);
  kind.items = true;
  const std::vector<std::string> unread = UnreadMembers(sample, shown, is_native, is_dump);
  if (!unread.empty() && !ShowsRoleTable(choice, options))
    kind.AddNote(
        StrCat("members that are ", FateOfUnread(shown), ": ", ListAtMost(unread, kJudgedLines)));
  if (!is_dump) ReportChoice(choice, sample, !unread.empty(), options, &kind);
  if (is_native) {
    if (kind.fields.weight.empty() && sample.Find("weight") != nullptr)
      kind.fields.weight = kNoWeightField;
    LeaveOwnMembers(flags, &kind.fields);
  } else if (options.op != net::BulkOp::kAdd && !shown.whole_record && !flags.merges &&
             !(flags.patches && flags.empty())) {
    kind.fields.is_chosen = false;  // "increment" and the like still count
  } else if (sample.is_partial) {
    ExpectLateMembers(sample, &kind);
  }
  return JudgedJson{std::move(kind), choice.lacks_text, recalls};
}

}  // namespace trifecta::cmd
