// Chooses the fields of JSON objects that are records.
#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/base/text.h"
#include "storage/import/item_line.h"
#include "storage/import/json_choice.h"
#include "storage/import/json_plan.h"
#include "storage/import/json_words.h"
#include "storage/import/stored_fit.h"
#include "storage/record/derive.h"
#include "storage/record/json_fields.h"
#include "storage/record/named_details.h"

namespace trifecta {
namespace {

using JsonValues = std::span<const std::string>;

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
  if (HoldsForFirstOrMost(values, has_word)) return "word";
  return HoldsForFirstOrMost(values, LooksLikeItem) ? "text" : "";
}

std::vector<std::string> UnreadMembers(const RecordSample& sample, const Fields& fields,
                                       bool is_native, bool is_dump) {
  std::vector<std::string> named = fields.Names(), unread;
  if (fields.whole_record) return unread;
  if (is_native)
    named.insert(named.end(), {"id", "blocked", "increment", std::string(kNamedDetailsName)});
  named.emplace_back(kHiddenByName);
  if (is_dump) named.insert(named.end(), {"record", "origin"});
  for (const SampledColumn& column : sample.columns()) {
    const auto reads = [&column](const std::string& path) {
      return PathCovers(column.field, path);
    };
    if (!column.name.empty() && std::ranges::none_of(named, reads) &&
        !AnyCovers(fields.discarded_paths(), column.field))
      unread.push_back(column.field);
  }
  std::ranges::sort(unread);
  return unread;
}

// The API's own members are read even if only objects beyond the sample have them.
void ExpectLateMembers(const RecordSample& sample, Records* records) {
  RecordRules& fields = records->fields;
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
  records->sampled_members = fields.Names();
  for (const SampledColumn& column : sample.columns())
    records->sampled_members.push_back(column.field);
  std::ranges::sort(records->sampled_members);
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

// A record that does not fit is rejected by itself, so the fit only helps to find the layout.
void FollowFields(JsonValues values, const ImportOptions& options, ImportPlan* plan) {
  const Fields& stored = *options.followed;
  RecordSample first(stored.Names());
  for (const std::string& value : values) first.AddObject(value);
  FieldChoice& choice = plan->choice;
  choice.lacks_text = !HasStoredText(first, stored);
  choice.is_recalled = (stored.id.empty() ? !choice.lacks_text : HasStoredId(first, stored)) &&
                       (!choice.lacks_text || options.use() != TableUse::kAdd);
  plan->shape.emplace<Records>(Records{*options.followed}).fields.leniency = options.given.leniency;
}

// For values of which none is an object. In ["Drill","Saw"], a string is the text of its record.
void PlanTexts(JsonValues values, const LoadHistory& history, ImportPlan* plan) {
  if (values.empty() || !values[0].starts_with('"') ||
      (history.must_fit && !history.stored->id.empty()))
    plan->Refuse({"the file has no valid JSON object"});
  plan->choice.fields =
      RecordRules::Of(history.must_fit ? *history.stored : Fields{.word = "text"});
  plan->shape = Records{plan->choice.fields};
}

class RecordPlanner {
 public:
  RecordPlanner(JsonValues values, const FileSample& file, ImportPlan* plan)
      : values_(values), file_(file), plan_(*plan) {}

  bool Plan() {
    Unwrap();
    if (!flags_.items && !unwraps_ && !options_.recalls_fields()) return false;
    if (!options_.are_records && !AdaptToApiForm()) return false;
    RecordSample sample = is_dump_
                              ? RecordSample(SampledPathsOf(flags_, options_.history))
                              : SampleJson(plan_.layout, file_.text.Reread(), flags_,
                                           options_.history, unwraps_ ? RecordInDump : nullptr);
    for (const std::string& value : is_dump_ ? values_ : JsonValues()) sample.AddObject(value);
    const bool recalls = FollowsStoredFields(sample, flags_, history_, options_.use());
    if (!flags_.items && !unwraps_ && !recalls && !history_.must_fit) return false;
    if (!recalls && !history_.must_fit && !native_.empty() &&
        (is_dump_ || sample.Find(stored_.word) == nullptr))
      given_.word = native_;
    FieldChoice& choice = plan_.choice = ChooseFields(sample, given_, history_, options_.use());
    if (!choice.is_unfit && !values_.empty())
      CheckJsonChoice(values_, sample, flags_, are_rows_, &choice);
    if (unwraps_ && !options_.accepts_loss && choice.doubt.empty()) CheckNewIds(sample, &choice);
    plan_.has_items = true;
    plan_.follows_stored = recalls;
    plan_.is_dump = is_dump_;
    plan_.sample = std::move(sample);
    if (choice.doubt.empty()) {
      Shape();
    } else {
      plan_.Refuse(choice.doubt).members = UnreadMembers(*plan_.sample, {}, false, false);
      choice.lacks_text |= flags_.patches && choice.fields.id.empty() && !choice.is_unfit;
    }
    return true;
  }

 private:
  // Column flags apply to the records in the lines of a dump.
  void Unwrap() {
    if (!flags_.renames.empty()) {
      for (const std::string& value : values_)
        renamed_.push_back(WithMembersRenamed(flags_.renames, value));
      values_ = renamed_;
    }
    if (!flags_.has_column_flags() || options_.op != ImportOp::kAdd || options_.are_records) return;
    std::ranges::transform(values_, std::back_inserter(records_), RecordInDump);
    std::erase(records_, "");
    unwraps_ = !records_.empty();
    are_rows_ = unwraps_ && std::ranges::any_of(values_, [](const std::string& value) {
                  const std::optional<ItemObject> dumped = ParseDumpedRecord(value);
                  return dumped && RecordText::Of(dumped->item).is_row;
                });
    if (unwraps_) values_ = records_;
  }

  // Objects in the form of the API need not fit the stored fields. False if no fields read them.
  bool AdaptToApiForm() {
    if (flags_.patches && !flags_.merges && flags_.empty() &&
        std::ranges::count_if(values_, LooksLikePatch) * 2 > std::ssize(values_))
      return false;
    if (flags_.merges) return true;
    const bool is_unnamed = !flags_.has_column_flags();
    is_dump_ = is_unnamed && std::ranges::all_of(values_, IsDumpedItem);
    const bool are_items = !unwraps_ && std::ranges::all_of(values_, IsApiItem);
    // Unless fields read them as records, they have no further members.
    const bool are_whole = is_dump_ || (are_items && !stored_.whole_record);
    if (!flags_.items && are_whole) return false;
    if (is_dump_) history_.stored.reset();
    history_.keeps_ids |= are_items;
    if (flags_.word.empty() && !unwraps_) native_ = NativeTextOf(values_);
    const auto has_id = [](const std::string& value) { return HasJsonMember(value, "id"); };
    if (is_dump_ || are_items ||
        (native_ == "text" && std::ranges::count_if(values_, has_id) * 2 >= std::ssize(values_)))
      history_.must_fit = false;
    if (!are_whole || !is_unnamed) return true;
    given_.keeps_records = history_.creates = false;
    if (!history_.stored) return true;
    // They bring their tags along.
    const auto is_absent = [this](const std::string& field) {
      const auto found = FindMember(values_[0], FieldPath(kTagsMember, field));
      return !found.ok() || found->empty();
    };
    history_.stored->exact.clear();
    if (std::erase_if(history_.stored->members[kTagsMember], is_absent) > 0)
      history_.stored->only_named[kTagsMember] = false;
    return true;
  }

  void Shape() {
    const RecordSample& sample = *plan_.sample;
    Records records{.fields = plan_.choice.fields, .are_dumped = unwraps_};
    RecordRules& fields = records.fields;
    Fields& shown = plan_.shown = fields;
    const bool is_bare_update = flags_.patches && flags_.empty();
    const bool is_native = !native_.empty() && IsSameName(shown.word, native_) &&
                           !shown.whole_record && !shown.numbers_repeats && !is_bare_update;
    for (const ItemMember& member : kTaggedMembers) {
      if (is_native && shown.members[member].empty() && !shown.only_named[member] &&
          sample.Find(member.name) != nullptr && std::ranges::any_of(values_, HasDumpedMembers))
        shown.members[member] = {std::string(member.name)};
    }
    plan_.unread = UnreadMembers(sample, shown, is_native, is_dump_);
    fields.renames = flags_.renames;
    fields.keeps_records &= !is_dump_;
    if (is_native) {
      // They keep the API's meanings, such as that of "blocked", and may omit their ids.
      NameAsItems(&plan_);
      if (fields.weight.empty() && sample.Find("weight") != nullptr) fields.weight = kNoWeightField;
      fields.is_chosen = false;
      fields.word.clear();
      if (fields.id == "id") fields.id = flags_.id;
      if (fields.weight == "weight") fields.weight = flags_.weight;
    } else if (options_.op != ImportOp::kAdd && !shown.whole_record && !flags_.merges &&
               !is_bare_update) {
      fields.is_chosen = false;  // "increment" and the like still count
    } else if (sample.is_partial) {
      ExpectLateMembers(sample, &records);
    }
    if (fields.is_chosen || unwraps_) {
      plan_.shape = std::move(records);
    } else {
      plan_.shape = ApiEntries{std::move(fields)};
    }
  }

  JsonValues values_;
  const FileSample& file_;
  ImportPlan& plan_;
  const ImportOptions& options_ = file_.options;
  const RecordRules& flags_ = options_.given;
  RecordRules given_ = flags_;
  LoadHistory history_ = options_.history;
  const Fields stored_ = history_.stored.value_or(Fields());
  std::vector<std::string> renamed_, records_;  // may hold `values_`
  std::string_view native_;                     // see NativeTextOf
  bool unwraps_ = false, are_rows_ = false, is_dump_ = false;
};

}  // namespace

bool PlanRecords(JsonValues values, const FileSample& sample, ImportPlan* plan) {
  const ImportOptions& options = sample.options;
  // The first object of an upload may be longer than the sample.
  const bool has_objects =
      std::ranges::any_of(values, [](const auto& value) { return value.starts_with('{'); }) ||
      (options.are_records && !options.followed && values.empty() &&
       SampleJson(plan->layout, sample.text.Reread(), {}, {}).size() > 0);
  if (!options.followed && !options.are_records)
    return has_objects && RecordPlanner(values, sample, plan).Plan();
  plan->has_items = true;
  if (options.followed) {
    FollowFields(values, options, plan);
  } else if (!has_objects || !RecordPlanner(values, sample, plan).Plan()) {
    PlanTexts(values, options.history, plan);
  }
  return true;
}

}  // namespace trifecta
