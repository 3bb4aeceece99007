#include "storage/import/field_choice.h"

#include <algorithm>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/import/field_draft.h"
#include "storage/import/location_choice.h"
#include "storage/import/number_choice.h"
#include "storage/import/public_columns.h"
#include "storage/import/shop_rows.h"
#include "storage/import/stored_fit.h"
#include "storage/record/cell_list.h"
#include "storage/record/column_names.h"
#include "storage/record/derive.h"

namespace trifecta {
namespace {

Finding UpdateWithoutIds() {
  return {"an update needs the items' ids", Finding::kAmbiguity, Finding::kNoUpdateId, "id"};
}

class FieldChooser : FieldDraft {
 public:
  using FieldDraft::FieldDraft;

  FieldChoice Choose() {
    fields_.items = fields_.is_chosen = true;
    choice_.is_recalled = follows_ && !given_.has_column_flags();
    SplitLocationField(sample_, &location_);
    SplitListedId();
    NameNumberedColumns();
    CheckLocationFields(&choice_);
    choice_.source = FindKnownExport([this](auto name) { return sample_.Find(name) != nullptr; });
    if (stored_ != nullptr) Recall();
    CheckPrivatePaths();
    for (const auto& [from, to] : given_.renames) {
      if (sample_.Find(to) == nullptr && choice_.doubt.empty())
        choice_.doubt = {StrCat("it has no column '", from, "' to rename")};
    }
    if (given_.merges) return ChooseMergedId();
    // Other programs write whole records too, and only by the stored fields.
    if (!choice_.is_recalled || !fields_.whole_record) Guess();
    if (!fields_.splits_all) ChooseSplitTags();
    if (given_.patches) CompletePatch();
    fields_.skips_bad_locations =
        given_.members[kLocationMember].empty() &&
        (location_.size() == 1 ? MatchLocationName(location_[0]) == LocationName::kReserved
                               : picks_public_);
    if (adds() || given_.patches) ChooseNumberStyles(sample_, history_, &choice_);
    if (adds() && !choice_.is_recalled) choice_.unsearched = UnsearchedColumn(sample_, fields_);
    if (adds() && history_.creates) choice_.offered = OfferedNumbers(sample_, fields_);
    for (const Column& column : sample_.columns()) {
      if (!adds() || column.unpublished.empty() || IsRead(column) || IsPrivatePath(column.field))
        continue;
      const Finding found = FindUnpublished(sample_, column, choice_.source);
      if (found.empty()) continue;
      choice_.notes.push_back(found);
      // Many other columns have 1, 0 and -1 too.
      if (choice_.doubt.empty() && !found.value.ends_with("-1") &&
          FindName(fields_.values(), column.field).empty())
        choice_.doubt = found;
    }
    return std::move(choice_);
  }

 private:
  const Column* ColumnOf(const ItemMember& member, std::string_view field) const {
    const Column* const whole = sample_.Find(field);
    return whole != nullptr ? whole : sample_.Find(FieldPath(member, field));
  }

  bool IsPrivatePath(std::string_view path) const {
    return AnyCovers(fields_.hidden, path) || AnyCovers(fields_.discarded_paths(), path);
  }

  // Names outlast a change in the order of the columns.
  void NameNumberedColumns() {
    const auto name = [this](std::string& field) {
      const size_t at = field.find('=') + 1;
      const Column* const column = sample_.Find(field.substr(at));
      if (column != nullptr && ParseDecimal<size_t>(field.substr(at)))
        field.replace(at, field.size(), column->field);
    };
    for (std::string* field : {&fields_.id, &fields_.word, &fields_.weight}) name(*field);
    std::ranges::for_each(fields_.joined, name);
    std::ranges::for_each(fields_.id_parts, name);
    for (auto& list : fields_.members) std::ranges::for_each(list, name);
    fields_.exact.clear();
    for (size_t i = 0; i < given_.tags().size(); ++i) {
      const std::string_view tag = NameOfTag(fields_.tags()[i]);
      if (given_.IsExact(given_.tags()[i]) && !fields_.IsExact(tag))
        fields_.exact.emplace_back(tag);
    }
  }

  // A column that is misspelled, renamed or repeated would be stored or shown.
  void CheckPrivatePaths() {
    const auto refuse = [this](std::string doubt) {
      is_misspelled_ = true;
      choice_.doubt = {std::move(doubt)};
    };
    for (const auto list : {&Fields::hidden, &Fields::discard}) {
      for (const std::string& path : fields_.*list) {
        if (path == kEveryPath || HasStoredColumn(sample_, path)) continue;
        const bool is_new = stored_ == nullptr || FindName(stored_->*list, path).empty();
        if (!Select([&path](const Column& one) { return IsSameName(one.name, path); }).empty()) {
          if (!sample_.is_json())
            refuse(StrCat("several columns are named '", path, "'; rename them"));
        } else if (is_new && !sample_.is_json()) {
          refuse(StrCat("it has no column '", path, "' to hide or discard"));
        } else if (sample_.Find(path.substr(0, path.find('.'))) == nullptr &&
                   (is_new || (fields_.whole_record && adds()))) {
          NoteLack(path, "check that it has no other name, which would not be private");
        } else if (is_new && !sample_.HasAnyAt(path)) {
          NoteLack(path, "nothing is private by it; " + SpellingAdviceOn(path));
        }
      }
    }
  }

  // Even beside flags, the same records must get the same ids and texts as before.
  void Recall() {
    fields_.AdoptPolicyOf(*stored_);
    if (fields_.id.empty() && HasStoredId(sample_, *stored_)) {
      fields_.id = stored_->id;
      fields_.id_parts = stored_->id_parts;
    }
    if (stored_->numbers_repeats && IsSameName(fields_.id, stored_->id) &&
        std::ranges::equal(fields_.id_parts, stored_->id_parts, IsSameName))
      RecallNumbering();
    if (fields_.word.empty() && HasStoredText(sample_, *stored_)) {
      fields_.word = stored_->word;
      if (fields_.joined.empty()) fields_.joined = stored_->joined;
    }
    if (!history_.starts_over) fields_.reserved = stored_->tags();
    if (follows_ || history_.replaces) {
      RecallOptionalRoles();
    } else if (adds() && !history_.starts_over && !given_.Replaces(kExpiresMember)) {
      RecallMember(kExpiresMember);  // or what has expired would come back
    }
    if (!given_.clears_exact) RecallExactTags();
  }

  void RecallNumbering() {
    fields_.numbers_repeats = true;
    if (!adds() || given_.patches || history_.may_be_part)
      choice_.doubt = {std::string(kNumberedIdsCause), Finding::kAmbiguity, Finding::kNumberedIds,
                       "id"};
  }

  // The node derives the rest from the merged record.
  FieldChoice ChooseMergedId() {
    if (fields_.id.empty()) GuessId();
    FieldChoice choice{RecordRules::Of({.id = fields_.id, .id_parts = fields_.id_parts})};
    choice.fields.patches = choice.fields.merges = true;
    choice.fields.keeps_records = choice.is_recalled = true;
    for (const std::string& tag : fields_.tags()) {
      if (fields_.IsExact(tag)) choice.fields.members[kTagsMember].push_back(tag);
    }
    choice.fields.exact = fields_.exact;
    if (stored_ != nullptr) CheckMergedNumbers(sample_, *stored_, &choice);
    if (fields_.numbers_repeats) choice.doubt = choice_.doubt;
    if (fields_.id.empty()) choice.doubt = UpdateWithoutIds();
    return choice;
  }

  void RecallOptionalRoles() {
    if (fields_.word.empty() && follows_) NotePartialText();
    if (fields_.list_separator.empty()) fields_.list_separator = stored_->list_separator;
    if (!given_.Replaces(kValueMember) && follows_) fields_.whole_record = stored_->whole_record;
    if (given_.weight.empty()) fields_.weight = stored_->weight;
    if (given_.weight.empty() && fields_.has_weight() && sample_.Find(fields_.weight) == nullptr) {
      if (adds()) NoteLack(fields_.weight, "the stored weights stay", "weight");
      if (!MayComeLater()) fields_.weight = kNoWeightField;
    }
    for (const ItemMember& member : kItemMembers) {
      if (!given_.Replaces(member)) RecallMember(member);
    }
  }

  // No flag but their own takes them away, or gives them another column.
  void RecallExactTags() {
    std::vector<std::string>& tags = fields_.members[kTagsMember];
    for (const std::string& field : stored_->tags()) {
      if (!stored_->IsExact(field) || given_.IsExact(field)) continue;
      const std::string name(NameOfTag(field));
      if (!fields_.IsExact(name)) fields_.exact.push_back(name);
      for (const std::string& tag : tags) {
        if (NameOfTag(tag) != name || !FindName(stored_->tags(), tag).empty()) continue;
        choice_.doubt = {StrCat("the tag '", name, "' is exact"), Finding::kAmbiguity,
                         Finding::kRenamedExactTag, "exact"};
      }
      const bool may_be_there = ColumnOf(kTagsMember, field) != nullptr || MayComeLater();
      if (adds() && !may_be_there) {
        choice_.doubt = {StrCat("it lacks '", FieldPath(kTagsMember, field),
                                "', so no tenant would find its items"),
                         Finding::kAmbiguity,
                         Finding::kAbsentExactTag,
                         "exact",
                         "",
                         name};
      }
      const bool is_read = !given_.patches || !tags.empty();
      if (!is_read || (follows_ && !given_.Replaces(kTagsMember)) ||
          std::ranges::count(tags, field) > 0)
        continue;
      if (may_be_there) tags.push_back(field);
    }
  }

  // One input with a tenant called {red} must not change a stored choice.
  void ChooseSplitTags() {
    for (const std::string& field : fields_.tags()) {
      const std::string_view path = FieldPath(kTagsMember, field);
      const Column* const column = sample_.Find(path);
      const bool is_stored =
          stored_ != nullptr && !history_.starts_over && !FindName(stored_->tags(), field).empty();
      const bool splits = is_stored ? !FindName(stored_->split, path).empty()
                                    : column != nullptr && column->strings > 0 &&
                                          column->array_literals == column->strings;
      if (splits && !fields_.IsExact(field)) fields_.split.emplace_back(path);
    }
  }

  void NotePartialText() {
    std::vector<std::string> lacking = stored_->joined;
    lacking.push_back(stored_->word);
    const auto is_there = [this](const auto& field) { return HasStoredColumn(sample_, field); };
    if (std::erase_if(lacking, is_there) > 0 && !lacking.empty())
      NoteLack(lacking.back(), "the texts are not updated; add it to update them", "text");
  }

  bool MayComeLater() const { return adds() && sample_.is_json(); }

  void RecallMember(const ItemMember& member) {
    fields_.only_named[member] = stored_->only_named[member];
    std::vector<std::string>& list = fields_.members[member];
    std::string_view lacking;
    for (const std::string& field : stored_->members[member]) {
      if (member == kTagsMember && given_.IsExact(field)) continue;
      const bool is_there = ColumnOf(member, field) != nullptr;
      if (is_there || MayComeLater()) list.push_back(field);
      if (is_there) continue;
      lacking = FieldPath(member, field);
      if (!adds()) continue;
      NoteLack(lacking,
               member == kLocationMember
                   ? "the locations of these items are removed"
                   : StrCat("it is removed from the ", member.name, " of these items"),
               member.name);
    }
    if (member == kValueMember) {
      fields_.is_object_value = stored_->values().size() > 1 || (given_.patches && list.empty());
    } else if (given_.patches && !lacking.empty() && !list.empty() && member != kNumbersMember) {
      // A patch replaces the whole member.
      if (list != std::vector{fields_.id} && !fields_.has_records())  // which would give it
        NoteLack(
            lacking,
            StrCat("the ", member.name, member == kLocationMember ? " is" : " are", " not updated"),
            member.name);
      list.clear();
      fields_.only_named[member] = true;
    } else if (member == kLocationMember && list.size() < stored_->members[member].size()) {
      list.clear();
    }
  }

  void NoteLack(std::string_view field, std::string_view effect, std::string_view role = "") {
    choice_.notes.push_back(
        Finding::OfRole(StrCat(sample_.is_json() && sample_.is_partial ? "the first records lack '"
                                                                       : "the input lacks '",
                               field, "', so ", effect),
                        role));
  }

  bool IsSettled() const { return follows_ && history_.adds_no_roles; }

  void Guess() {
    if (fields_.id.empty() && HasStoredId(sample_, history_.first)) {
      fields_.id = history_.first.id;
      fields_.id_parts = history_.first.id_parts;
      fields_.numbers_repeats = history_.first.numbers_repeats;
    }
    const bool guesses_id = fields_.id.empty() && !follows_;
    if (!IsSettled()) GuessMembers();
    if (guesses_id) GuessId();
    if (fields_.weight.empty() && use_ != TableUse::kDelete && !IsSettled()) GuessWeight();
    if (fields_.word.empty() && !follows_ && (adds() || given_.patches || fields_.id.empty()))
      GuessText();
    if (follows_ && given_.Replaces(kDetailsMember)) GuessDetails();
    if (!adds() || follows_) return;
    const Column* const text = sample_.Find(fields_.word);
    const bool has_stored_ids =
        stored_ != nullptr && stored_->id.empty() && fields_.word == stored_->word;
    if (guesses_id && text != nullptr && !has_stored_ids) {
      if (fields_.id.empty() && !choice_.doubt.empty()) SuggestId(*text);
      if (!history_.keeps_ids) id_doubt_ = CheckId(*text);
    }
    if (history_.replaces && !id_doubt_.empty()) ChooseListedId(sample_, &fields_);
    GuessDetails();
    if (location_.empty() && !fields_.only_named[kLocationMember])
      GuessLocation(sample_, history_, &choice_);
    // A sole object of JSON may only wrap the records.
    const bool may_wrap = sample_.is_json() && sample_.size() == 1 && !choice_.doubt.empty();
    if (!picks_public_ || text == nullptr || text->Mostly(text->emails) || may_wrap) return;
    AddPublicColumns(sample_, choice_.source, &fields_);
    if (!location_.empty()) choice_.unread_location.clear();
    if (!choice_.doubt.empty() && !is_misspelled_) SettleDoubt();
    AddPublicCodes(sample_, &fields_);
  }

  // An input that earlier releases refused has no ids or weights to keep.
  void SettleDoubt() {
    const Column* const weight = sample_.Find(fields_.weight);
    if (weight != nullptr &&
        (MatchPopularityName(weight->name) == NameMatch::kNone || weight->figures == 0))
      fields_.weight.clear();
    const SampledColumns votes = Select([this](const Column& one) {
      return NamesVotes(one.name) && one.has_figures() && one.fractions == 0 && IsCommon(one);
    });
    if (fields_.weight.empty() && !votes.empty()) fields_.weight = votes[0]->field;
    if (fields_.weight.empty() && choice_.suggested.weight == kNoWeightField)
      fields_.weight = kNoWeightField;
    const size_t merged = id_doubt_.empty() ? 0 : ChooseListedId(sample_, &fields_);
    if (merged > 0) NumberRepeats(merged);
    const bool is_about_id = choice_.doubt.topic == Finding::kNoUniqueId;
    const bool is_told = merged > 0 && is_about_id;
    if (is_about_id && !fields_.id_parts.empty()) {
      choice_.doubt.sentence += StrCat(", so the id is '", fields_.id, "' and '",
                                       StrJoin(fields_.id_parts, "' and '"), "'");
    }
    if (!is_told && (!choice_.lacks_text || !NamesTitle(fields_.word)))
      choice_.notes.push_back({choice_.doubt.sentence, Finding::kRemark, Finding::kGuess,
                               choice_.doubt.role, choice_.doubt.column, choice_.doubt.value});
    choice_.doubt = {};
    choice_.suggested = {};
  }

  void NumberRepeats(size_t merged) {
    if (fields_.id.empty()) {
      fields_.id = fields_.word;
      fields_.id_parts = fields_.joined;
    }
    choice_.notes.push_back(
        Finding::OfRole(StrCat(sample_.is_partial ? "at least " : "", merged,
                               merged == 1 ? " record has" : " records have",
                               " the id of an earlier one, so such ids end in |2, |3 and so "
                               "on; later loads must sync or replace the whole file"),
                        "id"));
    fields_.numbers_repeats = true;
  }

  // "title,year" names two columns, unless one has that name.
  void SplitListedId() {
    if (fields_.id.empty() || sample_.Find(fields_.id) != nullptr) return;
    const std::vector<std::string> parts = SplitCell(fields_.id, ",");
    if (parts.size() < 2) return;
    fields_.id = parts[0];
    fields_.id_parts.assign(parts.begin() + 1, parts.end());
  }

  void GuessMembers() {
    std::vector<std::string> names;
    for (const Column& column : sample_.columns())
      names.push_back(column.is_concealed ? "" : column.field);
    const Fields usual = fields_.WithUsualItemParts(names);
    for (const ItemMember& member : kItemMembers) {
      if (!follows_ || given_.Replaces(member) || stored_->members[member].empty())
        fields_.members[member] = usual.members[member];
    }
    const Column* const value = sample_.is_json() ? sample_.Find("value") : nullptr;
    if (value != nullptr && value->field == "value" && !IsRead(*value) &&
        fields_.values().empty() && !fields_.whole_record && !fields_.only_named[kValueMember]) {
      fields_.members[kValueMember] = {value->field};
      fields_.is_object_value = false;
    }
    if (fields_.list_separator.empty() && choice_.source != nullptr && !follows_ &&
        !sample_.is_json())
      fields_.list_separator = choice_.source->separator;
  }

  void GuessDetails() {
    const Column* sku = OfSource(&KnownExport::details);
    if (sku == nullptr && sample_.is_json() && !IsPrivatePath(kVariantSkusPath) &&
        choice_.source != nullptr)
      sku = sample_.Find(kVariantSkusPath);
    if (sku == nullptr) sku = FindUsual({"sku", "product sku", "item sku", "variant sku"});
    std::vector<std::string>& details = fields_.members[kDetailsMember];
    if (sku == nullptr || fields_.only_named[kDetailsMember] ||
        IsSameName(sku->field, fields_.word) || !FindName(details, sku->field).empty())
      return;
    if (history_.is_first ||
        (stored_ != nullptr && !FindName(stored_->members[kDetailsMember], sku->field).empty()))
      details.insert(details.begin(), sku->field);
  }

  void CompletePatch() {
    // Without an id, the text would name the item and also replace its text.
    if (fields_.id.empty()) {
      choice_.doubt = UpdateWithoutIds();
      choice_.suggested = {};
    }
    if (!given_.values().empty() || fields_.whole_record || !fields_.is_object_value ||
        (sample_.is_json() && !given_.empty()))
      return;
    for (const Column& column : sample_.columns()) {
      if (column.name != column.field || IsRead(column) ||
          !FindName(fields_.values(), column.field).empty() || IsPrivatePath(column.field))
        continue;
      if (!FindName(history_.shown, column.field).empty()) {
        fields_.members[kValueMember].push_back(column.field);
      } else if (stored_ == nullptr && choice_.doubt.empty()) {
        choice_.doubt = {StrCat("the items have no place for '", column.field, "'"),
                         Finding::kRemark, Finding::kPublicValue, "value", column.field};
      }
    }
  }

  const Fields* const stored_ = history_.stored ? &*history_.stored : nullptr;
  Finding id_doubt_;            // why no column can be the id
  bool is_misspelled_ = false;  // see CheckPrivatePaths
  std::vector<std::string>& location_ = fields_.members[kLocationMember];
};

}  // namespace

std::string SpellingAdviceOn(std::string_view path) {
  if (!path.ends_with(".*")) return "check its spelling";
  return StrCat("a path covers all that is below it, so write '", path.substr(0, path.size() - 2),
                "'");
}

FieldChoice ChooseFields(const RecordSample& sample, const RecordRules& given,
                         const LoadHistory& history, TableUse use) {
  if (history.stored && history.must_fit && !FitsStoredFields(sample, given, *history.stored))
    return RefuseUnfit(sample, given, history);
  if (history.stored && history.must_fit && !history.starts_over && !sample.is_json()) {
    Finding absent = FindAbsentRole(sample, given, *history.stored);
    if (!absent.empty()) return {.fields = given, .doubt = std::move(absent), .is_unfit = true};
  }
  return FieldChooser(sample, given, history, use).Choose();
}

}  // namespace trifecta
