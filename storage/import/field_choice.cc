#include "storage/import/field_choice.h"

#include <algorithm>
#include <initializer_list>
#include <tuple>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/import/location_choice.h"
#include "storage/import/public_columns.h"
#include "storage/import/shop_rows.h"
#include "storage/import/stored_fit.h"
#include "storage/record/cell_list.h"
#include "storage/record/column_names.h"
#include "storage/record/derive.h"

namespace trifecta {
namespace {

Finding UpdateWithoutIds() {
  return {"an update needs the items' ids", Finding::kNoUpdateId, "id"};
}

class FieldChooser {
 public:
  FieldChooser(const RecordSample& sample, const RecordRules& given, const LoadHistory& history,
               TableUse use)
      : sample_(sample),
        given_(given),
        history_(history),
        use_(use),
        stored_(history.stored ? &*history.stored : nullptr),
        follows_((adds() || given.patches) && FollowsStoredFields(sample, given, history, use)),
        picks_public_(history.creates && adds() && sample.has_names() && !given.has_column_flags()),
        choice_{given} {}

  FieldChoice Choose() {
    fields_.items = fields_.is_chosen = true;
    choice_.is_recalled = follows_ && !given_.has_column_flags();
    SplitLocationField(sample_, &location_);
    SplitListedId();
    NameNumberedColumns();
    CheckLocationFields(&choice_);
    FindSource();
    if (stored_ != nullptr) Recall();
    CheckPrivatePaths();
    if (given_.merges) return ChooseMergedId();
    // Other programs write whole records too, and only by the stored fields.
    if (!choice_.is_recalled || !fields_.whole_record) Guess();
    if (!fields_.splits_all) ChooseSplitTags();
    if (given_.patches) CompletePatch();
    fields_.skips_bad_locations =
        given_.members[kLocationMember].empty() &&
        (location_.size() == 1 ? MatchLocationName(location_[0]) == LocationName::kReserved
                               : picks_public_);
    if (adds() && !choice_.is_recalled) choice_.unsearched = UnsearchedColumn(sample_, fields_);
    for (const Column& column : sample_.columns()) {
      if (adds() && !column.unpublished.empty() && !IsRead(column))
        NoteUnpublished(sample_, column, choice_.source, &choice_.notes);
    }
    return std::move(choice_);
  }

 private:
  using Column = SampledColumn;

  bool adds() const { return use_ == TableUse::kAdd; }

  SampledColumns Select(const auto& predicate) const {
    SampledColumns found;
    for (const Column& column : sample_.columns()) {
      if (predicate(column)) found.push_back(&column);
    }
    return found;
  }

  const Column* FindUsual(std::initializer_list<std::string_view> names) const {
    for (const std::string_view name : names) {
      const auto found =
          Select([name](const Column& one) { return WordsOfName(one.name) == name; });
      if (!found.empty()) return found[0];
    }
    return nullptr;
  }

  const Column* ColumnOf(const ItemMember& member, std::string_view field) const {
    const Column* const whole = sample_.Find(field);
    return whole != nullptr ? whole : sample_.Find(FieldPath(member, field));
  }

  // As anything but the value.
  bool IsRead(const Column& column) const {
    const auto is_it = [&](std::string_view field) { return IsSameName(field, column.field); };
    for (const ItemMember& member : kItemMembers) {
      for (const std::string& field : fields_.members[member]) {
        if (member != kValueMember && is_it(FieldPath(member, field))) return true;
      }
    }
    return is_it(fields_.id) || is_it(fields_.word) || is_it(fields_.weight) ||
           std::ranges::any_of(fields_.joined, is_it) ||
           std::ranges::any_of(fields_.id_parts, is_it);
  }

  bool IsPrivatePath(std::string_view path) const {
    return AnyCovers(fields_.hidden, path) || AnyCovers(fields_.discarded_paths(), path);
  }

  bool IsFreeText(const Column& column) const {
    return column.has_text() && !IsRead(column) && FindName(fields_.values(), column.field).empty();
  }

  static std::string Label(const Column* column) {
    const bool is_number = column->field != column->name && ParseDecimal<size_t>(column->field);
    return is_number ? "column " + column->field : StrCat('\'', column->field, '\'');
  }

  // Suggests `column`, which may be null, for the role.
  void Doubt(Finding reason, std::string Fields::*role, const Column* column) {
    reason.role = role == &Fields::id ? "id" : role == &Fields::word ? "text" : "weight";
    if (column != nullptr) reason.column = column->field;
    if (choice_.doubt.empty()) choice_.doubt = std::move(reason);
    if (column != nullptr) choice_.suggested.*role = fields_.*role = column->field;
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

  void FindSource() {
    choice_.source = FindKnownExport([this](auto name) { return sample_.Find(name) != nullptr; });
    own_key_ = sample_.Find(kOwnKeyName);
  }

  const Column* OfSource(std::string_view KnownExport::*role) const {
    const Column* const column =
        choice_.source == nullptr ? nullptr : sample_.Find(choice_.source->*role);
    return column != nullptr && !column->is_concealed ? column : nullptr;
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
    if (follows_) {
      RecallOptionalRoles();
    } else if (adds() && !history_.starts_over && !IsGiven(kExpiresMember)) {
      RecallMember(kExpiresMember);  // or what has expired would come back
    }
    if (!given_.clears_exact) RecallExactTags();
  }

  void RecallNumbering() {
    fields_.numbers_repeats = true;
    if (adds() && !given_.patches) {
      choice_.notes.push_back(
          {"this collection numbers repeated ids by their order, so a part of the file, or another "
           "order, overwrites other items"});
    } else {
      choice_.doubt = {std::string(kNumberedIdsCause), Finding::kNumberedIds, "id"};
    }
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
    if (fields_.numbers_repeats) choice.doubt = choice_.doubt;
    if (fields_.id.empty()) choice.doubt = UpdateWithoutIds();
    return choice;
  }

  // Whether flags replace its stored fields. Exact tags only add to them.
  bool IsGiven(const ItemMember& member) const {
    const auto replaces = [&](const auto& field) {
      return member != kTagsMember || !given_.IsExact(field);
    };
    return given_.only_named[member] || (member == kValueMember && given_.whole_record) ||
           std::ranges::any_of(given_.members[member], replaces);
  }

  void RecallOptionalRoles() {
    if (fields_.word.empty()) NotePartialText();
    if (fields_.list_separator.empty()) fields_.list_separator = stored_->list_separator;
    if (!IsGiven(kValueMember)) fields_.whole_record = stored_->whole_record;
    if (given_.weight.empty()) fields_.weight = stored_->weight;
    if (given_.weight.empty() && fields_.has_weight() && sample_.Find(fields_.weight) == nullptr) {
      if (adds()) NoteLack(fields_.weight, "the stored weights stay");
      if (!MayComeLater()) fields_.weight = kNoWeightField;
    }
    for (const ItemMember& member : kItemMembers) {
      if (!IsGiven(member)) RecallMember(member);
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
        choice_.doubt = {StrCat("the tag '", name, "' is exact"), Finding::kRenamedExactTag,
                         "exact"};
      }
      const bool may_be_there = ColumnOf(kTagsMember, field) != nullptr || MayComeLater();
      if (adds() && !may_be_there) {
        choice_.doubt = {StrCat("it lacks '", FieldPath(kTagsMember, field),
                                "', so no tenant would find its items"),
                         Finding::kAbsentExactTag, "exact", "", name};
      }
      const bool is_read = !given_.patches || !tags.empty();
      if (!is_read || (follows_ && !IsGiven(kTagsMember)) || std::ranges::count(tags, field) > 0)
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
      NoteLack(lacking.back(), "the texts are not updated; add it to update them");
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
      NoteLack(lacking, member == kLocationMember
                            ? "the locations of these items are removed"
                            : StrCat("it is removed from the ", member.name, " of these items"));
    }
    if (member == kValueMember) {
      fields_.is_object_value = stored_->values().size() > 1 || (given_.patches && list.empty());
    } else if (given_.patches && !lacking.empty() && !list.empty()) {
      // A patch replaces the whole member.
      if (list != std::vector{fields_.id} && !fields_.has_records())  // which would give it
        NoteLack(lacking, StrCat("the ", member.name, member == kLocationMember ? " is" : " are",
                                 " not updated"));
      list.clear();
      fields_.only_named[member] = true;
    } else if (member == kLocationMember && list.size() < stored_->members[member].size()) {
      list.clear();
    }
  }

  void NoteLack(std::string_view field, std::string_view effect) {
    choice_.notes.push_back({StrCat(
        sample_.is_json() && sample_.is_partial ? "the first records lack '" : "the input lacks '",
        field, "', so ", effect)});
  }

  void Guess() {
    if (fields_.id.empty() && HasStoredId(sample_, history_.first)) {
      fields_.id = history_.first.id;
      fields_.id_parts = history_.first.id_parts;
      fields_.numbers_repeats = history_.first.numbers_repeats;
    }
    const bool guesses_id = fields_.id.empty() && !follows_;
    GuessMembers();
    if (guesses_id) GuessId();
    if (fields_.weight.empty() && use_ != TableUse::kDelete) GuessWeight();
    if (fields_.word.empty() && !follows_ && (adds() || given_.patches || fields_.id.empty()))
      GuessText();
    if (follows_ && IsGiven(kDetailsMember)) GuessDetails();
    if (!adds() || follows_) return;
    const Column* const text = sample_.Find(fields_.word);
    const bool has_stored_ids =
        stored_ != nullptr && stored_->id.empty() && fields_.word == stored_->word;
    if (guesses_id && text != nullptr && !has_stored_ids) {
      if (fields_.id.empty() && !choice_.doubt.empty()) SuggestId(*text);
      if (!history_.keeps_ids) CheckId(*text);
    }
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
    if (merged > 0 && !NumberRepeats(merged)) {
      choice_.doubt = id_doubt_;
      choice_.suggested = {};
      return;
    }
    const bool is_told = merged > 0 && choice_.doubt.kind == Finding::kNoUniqueId;
    if (!is_told && (!choice_.lacks_text || !NamesTitle(fields_.word)))
      choice_.notes.emplace_back(choice_.doubt).kind = Finding::kGuess;
    choice_.doubt = {};
    choice_.suggested = {};
  }

  // Returns false while the cluster has nodes that lack the setting.
  bool NumberRepeats(size_t merged) {
    if (!given_.names_details) return false;
    if (fields_.id.empty()) {
      fields_.id = fields_.word;
      fields_.id_parts = fields_.joined;
    }
    choice_.notes.push_back({StrCat(merged, merged == 1 ? " record has" : " records have",
                                    " the id of an earlier one, so such ids end in |2, |3 and so "
                                    "on; always load the whole file, in this order")});
    return fields_.numbers_repeats = true;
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
      if (!follows_ || IsGiven(member) || stored_->members[member].empty())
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

  void GuessId() {
    // DO NOT CHANGE what this finds with `keeps_ids`: the next sync would lose the clicks.
    constexpr size_t kNamingRecords = 100;
    if (own_key_ != nullptr && fields_.whole_record && !history_.keeps_ids)
      fields_.id = own_key_->field;
    for (const bool is_nested : {false, true}) {
      const SampledColumns columns = Select([&](const Column& one) {
        if (!sample_.is_json()) return true;
        return one.first_record < kNamingRecords && !one.name.empty() &&
               is_nested == (one.name != one.field);
      });
      std::vector<std::string> names(columns.size());
      std::ranges::transform(columns, names.begin(), &Column::name);
      const std::string_view name = FindIdName(names);
      if (fields_.id.empty() && !name.empty())
        fields_.id = (*std::ranges::find(columns, name, &Column::name))->field;
    }
  }

  // The column that tells all records apart and has the most usual name, which is at least `least`.
  // A suggestion must not publish a private column.
  const Column* FindUniqueId(const Column& text, NameMatch least, bool suggests = false) const {
    constexpr size_t kIdBytesMax = 200;
    for (const NameMatch wanted : {NameMatch::kWhole, NameMatch::kLastWord, NameMatch::kNone}) {
      for (const Column& one : sample_.columns()) {
        if (wanted < least || &one == &text || MatchIdName(one.name) != wanted || one.filled == 0 ||
            one.texts + one.figures < one.judged || one.bytes > one.judged * kIdBytesMax ||
            (sample_.is_json() && one.fractions > 0) || IsSameName(one.field, fields_.weight) ||
            one.CountsRows())
          continue;
        const bool is_public =
            IsPublicId(one) || (picks_public_ && MayPublishCodes(sample_, one, fields_));
        // Numbers further right are measures, which change.
        const bool looks_like_id = one.Mostly(one.codes + one.links) &&
                                   !one.Mostly(one.fractions) &&
                                   (one.has_text() || &one == sample_.columns().data());
        if (wanted == NameMatch::kNone && !looks_like_id && !(suggests && is_public)) continue;
        const bool is_first =
            &one == sample_.columns().data() && !one.Mostly(one.links + one.emails);
        if (suggests && !is_public && (picks_public_ || !is_first)) continue;
        const auto faults = CheckKey({&one}, text);
        if (faults.missing + faults.merged == 0) return &one;
      }
    }
    return nullptr;
  }

  RecordSample::KeyFaults CheckKey(const SampledColumns& key, const Column& text) const {
    return sample_.CheckKey(key, text, sample_.Find(fields_.weight));
  }

  void SuggestId(const Column& text) {
    Doubt({}, &Fields::id, FindUniqueId(text, NameMatch::kNone, true));
  }

  void CheckId(const Column& text) {
    const Column* const id = sample_.Find(fields_.id);
    SampledColumns texts = {&text};
    for (const std::string& field : fields_.joined) texts.push_back(sample_.Find(field));
    std::erase(texts, nullptr);
    const auto faults = CheckKey(id != nullptr ? SampledColumns{id} : texts, text);
    // Texts that have not repeated yet still may.
    if (faults.merged + faults.missing == 0 && (id != nullptr || !sample_.is_partial)) return;
    const bool is_usual =
        id != nullptr && id->filled > 0 && MatchIdName(id->name) == NameMatch::kWhole;
    const std::string fault = StrCat(Label(id != nullptr ? id : &text),
                                     faults.merged > 0    ? " is the same in different records"
                                     : faults.missing > 0 ? " is empty in some records"
                                                          : " may repeat");
    const Column* better = FindUniqueId(text, is_usual ? NameMatch::kWhole : NameMatch::kLastWord);
    if (better != nullptr) {
      fields_.id = better->field;
      choice_.notes.push_back({StrCat(fault, ", so the id is ", Label(better))});
      return;
    }
    if (faults.merged == 0) return;
    const std::string reason = StrCat(fault, ", and as the id it would lose ", faults.merged,
                                      " of ", sample_.is_partial ? "the first " : "", text.filled);
    // Without a rival, records with the same usual id are later versions of one item.
    const NameMatch least =
        is_usual && !id->RepeatsPlaceholder() ? NameMatch::kLastWord : NameMatch::kNone;
    const bool text_serves =
        least == NameMatch::kNone && id != nullptr && CheckKey({&text}, text).merged == 0;
    if (id != nullptr && !text_serves && FindUniqueId(text, least) == nullptr)
      return choice_.notes.push_back({reason + "; the last of each counts"});
    better = FindUniqueId(text, least, true);
    if (better == nullptr && text_serves) better = &text;
    if (better == nullptr)
      id_doubt_ = {reason, Finding::kNoUniqueId, "id", "", Label(id != nullptr ? id : &text)};
    Doubt(better == nullptr ? id_doubt_ : Finding{reason}, &Fields::id, better);
    if (better != nullptr || picks_public_) return;
    Fields listed = fields_;
    AddPublicColumns(sample_, choice_.source, &listed);
    if (ChooseListedId(sample_, &listed) > 0) return;
    choice_.suggested.id = listed.id;
    choice_.suggested.id_parts = listed.id_parts;
  }

  // The columns with the best name for a role. One that only ends with a usual name must `fit`,
  // and so must any member of JSON.
  SampledColumns Named(NameMatch (*match)(std::string_view), const auto& fit) const {
    for (const NameMatch wanted : {NameMatch::kWhole, NameMatch::kLastWord}) {
      SampledColumns found = Select([&](const Column& one) {
        return match(one.name) == wanted && !IsSameName(one.field, fields_.word) &&
               !IsSameName(one.field, fields_.weight) &&
               !AnyCovers(fields_.discarded_paths(), one.field) &&
               (fit(one) || (wanted == NameMatch::kWhole && !sample_.is_json()));
      });
      if (!found.empty()) return found;
    }
    return {};
  }

  bool IsCommon(const Column& column) const { return column.filled * 2 > sample_.size(); }

  // Whether the column is in grams or pounds.
  bool IsMass(const Column& column) const {
    if (!IsSameName(column.name, "weight")) return false;
    return (choice_.source != nullptr && !choice_.source->has_weights) ||
           FindUsual({"height", "width", "depth", "dimensions", "weight unit"}) != nullptr;
  }

  void GuessWeight() {
    SampledColumns found;
    if (sample_.is_json()) {
      const std::string beside = fields_.word.substr(0, fields_.word.rfind('.') + 1) + "weight";
      found = Select([&](const Column& one) {
        return one.field == beside && !IsMass(one) && (one.figures > 0 || one.filled == 0);
      });
    }
    if (found.empty())
      found = Named(MatchPopularityName,
                    [&](const Column& one) { return one.has_figures() && IsCommon(one); });
    if (found.empty())
      found = Named(MatchPopularityName, [](const Column& one) {
        return one.figures > 0 && one.figures * 2 >= one.judged;
      });
    if (std::erase_if(found, [this](const Column* one) { return IsMass(*one); }) > 0 && !follows_)
      choice_.notes.push_back(
          {"'weight' seems to be a mass, so it does not rank", Finding::kMass, "weight", "weight"});
    if (found.empty()) return;
    const bool refuses = !follows_ && !sample_.is_json();
    if (found.size() > 1) {
      const std::string both =
          StrCat("both ", Label(found[0]), " and ", Label(found[1]), " could be the weight");
      if (refuses) return Doubt({both}, &Fields::weight, found[0]);
      choice_.notes.push_back({both + ", so neither is", Finding::kRivalWeights, "weight"});
    } else if (IsSameName(found[0]->name, "weight") && found[0]->fractions > 1 &&
               found[0]->fractions * 10 > found[0]->judged) {
      if (follows_) return;
      Doubt({Label(found[0]) + " has fractions, as a mass does", Finding::kMass, "weight",
             found[0]->field},
            &Fields::weight, nullptr);
      choice_.suggested.weight = kNoWeightField;
    } else {
      fields_.weight = found[0]->field;
    }
  }

  // The first that is most like a name; null if there are none.
  const Column* LikeliestText(const SampledColumns& columns) const {
    constexpr size_t kNameBytesMax = 120;
    size_t most = 0;
    for (const Column* one : columns) most = std::max(most, one->CountDistinct());
    const auto likeness = [&](const Column* one) {
      const std::string name = LowerCase(one->field);
      const auto has = [&name](const char* part) { return name.find(part) != std::string::npos; };
      const bool is_named =
          (has("name") || has("title") || has("label")) && !NamesOtherThing(one->name, fields_.id);
      return std::tuple(!one->Mostly(one->links + one->emails), one->CountDistinct() * 4 > most,
                        !one->Mostly(one->codes) && MatchIdName(one->name) == NameMatch::kNone,
                        one->bytes <= one->judged * kNameBytesMax,
                        one->filled * 10 >= sample_.size() * 9, one->CountDistinct() * 2 > most,
                        !NamesMakerOrClass(one->name), is_named || NamesTitle(one->name),
                        one->filled == sample_.size());
    };
    const Column* best = nullptr;
    decltype(likeness(best)) greatest;
    for (const Column* one : columns) {
      const auto own = likeness(one);
      if (best == nullptr || own > greatest) std::tie(best, greatest) = std::tie(one, own);
    }
    return best;
  }

  void GuessText() {
    // A film may be called 300.
    SampledColumns found = Named(MatchWordName, [this](const Column& one) {
      if (!sample_.is_json()) return one.has_text();
      const bool may_be_figures = MatchWordName(one.name) == NameMatch::kWhole;
      return (one.texts > 0 || (may_be_figures && one.figures > 0)) &&
             (one.filled * 2 >= sample_.size() || given_.patches);
    });
    if (const Column* known = OfSource(&KnownExport::text)) found = {known};
    if (given_.patches) {
      std::erase_if(found,
                    [this](const Column* one) { return !NamesOwnText(one->name, fields_.id); });
      if (found.empty()) return;
    } else if (SuggestFullName(found)) {
      return;
    }
    if (found.empty()) return GuessUnnamedText();
    if (found.size() > 1) return DoubtText(found[0], found[1], found);
    if (MatchWordName(found[0]->name) == NameMatch::kLastWord) CheckPartlyNamedText(*found[0]);
    if (fields_.word.empty()) fields_.word = found[0]->field;
  }

  void DoubtText(const Column* one, const Column* other, SampledColumns candidates) {
    std::erase_if(candidates, [this](const Column* column) {
      return NamesOtherThing(column->name, fields_.id);
    });
    if (candidates.empty())
      candidates = Select([this](const Column& column) { return IsFreeText(column); });
    Doubt({StrCat("both ", Label(one), " and ", Label(other), " could be the text")}, &Fields::word,
          LikeliestText(candidates));
  }

  // Beside a person's names, a title is that of a job.
  bool SuggestFullName(const SampledColumns& found) {
    const Column* first = FindUsual({"first name", "firstname", "given name", "forename", "first"});
    const Column* last = FindUsual({"last name", "lastname", "family name", "surname", "last"});
    if (first == nullptr && found.empty()) {
      first = FindUsual({"vorname", "prénom", "prenom", "nombre", "nome"});
      last = FindUsual({"nachname", "nom", "apellido", "apellidos", "sobrenome"});
    }
    if (first == nullptr || last == nullptr || !first->has_text() ||
        (history_.keeps_ids && found.size() == 1) ||
        FindUsual({"name", "full name", "display name"}) != nullptr)
      return false;
    Doubt({StrCat("the text could be ", Label(first), " and ", Label(last), " together")},
          &Fields::word, first);
    if (fields_.joined.empty()) choice_.suggested.joined = fields_.joined = {last->field};
    return true;
  }

  // "Brand name" is not the text if "Product" stands before it, or if it names the brands of
  // others.
  void CheckPartlyNamedText(const Column& text) {
    if (NamesOwnText(text.name, fields_.id) ||
        (history_.keeps_ids && fields_.id.empty() && sample_.is_json()))
      return;
    const bool is_foreign = NamesOtherThing(text.name, fields_.id);
    const size_t distinct = text.CountDistinct();
    const bool repeats = is_foreign ? distinct < text.filled : distinct * 2 <= text.filled;
    const SampledColumns rivals = Select([&](const Column& one) {
      if (&one == &text || one.name.empty() || !IsFreeText(one) ||
          one.Mostly(one.codes + one.links))
        return false;
      return (&one < &text && (is_foreign || !sample_.is_json())) ||
             (repeats && one.CountDistinct() > distinct);
    });
    if (const Column* rival = LikeliestText(rivals)) DoubtText(rival, &text, {rival, &text});
  }

  void GuessUnnamedText() {
    const std::vector<Column>& all = sample_.columns();
    SampledColumns texts = Select([this](const Column& one) { return IsFreeText(one); });
    if (texts.empty()) texts = Select([](const Column& one) { return one.has_text(); });
    const Column* const text =
        texts.empty() && !sample_.is_json() ? all.data() : LikeliestText(texts);
    if (!sample_.is_json()) {
      const Column* const weight = sample_.Find(fields_.weight);
      if (all.size() == 1 || (all.size() == 2 && weight != nullptr)) {
        fields_.word = (weight == all.data() ? all.back() : all.front()).field;
        return;
      }
      const SampledColumns counts = Select([&](const Column& one) {
        return fields_.weight.empty() && one.has_counts && &one != text &&
               !IsSameName(one.field, fields_.id) && !IsMass(one);
      });
      // A number before the text, with no header above it, is as likely an id or a rank.
      const bool is_pair = all.size() == 2 && counts.size() == 1 &&
                           !NamesOtherNumbers(counts[0]->name) &&
                           (sample_.has_names() || text == all.data());
      const bool is_labeled = counts.empty() && (sample_.has_names() || !fields_.weight.empty());
      if (texts.size() == 1 && (is_labeled || (is_pair && sample_.is_regular))) {
        if (is_pair) fields_.weight = counts[0]->field;
        fields_.word = text->field;
        return;
      }
      if (is_pair) choice_.suggested.weight = fields_.weight = counts[0]->field;
    }
    const Column* const id = sample_.Find(fields_.id);
    const bool id_may_be_text = text != nullptr && id != nullptr && id->has_text();
    choice_.lacks_text = true;
    Doubt({sample_.is_json()     ? "no member has a usual name for the text"
           : sample_.has_names() ? "no column has a usual name for the text"
                                 : "the table has no header with a usual name for the text"},
          &Fields::word, id_may_be_text ? LikeliestText({text, id}) : text);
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
    const size_t mapped = fields_.values().size();
    for (const Column& column : sample_.columns()) {
      if (column.name == column.field && !IsRead(column) &&
          FindName(fields_.values(), column.field).empty() &&
          !AnyCovers(fields_.discarded_paths(), column.field))
        fields_.members[kValueMember].push_back(column.field);
    }
    if (fields_.values().size() > mapped && given_.has_records() && stored_ != nullptr) {
      choice_.notes.push_back({StrCat("visitors can see '", fields_.values().back(),
                                      "' and any other column in the value"),
                               Finding::kPublicValue, "value", fields_.values().back()});
    }
  }

  const RecordSample& sample_;
  const RecordRules& given_;
  const LoadHistory& history_;
  const TableUse use_;
  const Fields* const stored_;
  const bool follows_;               // the stored fields apply as a whole
  const bool picks_public_;          // see public_columns.h
  Finding id_doubt_;                 // why no column can be the id
  bool is_misspelled_ = false;       // see CheckPrivatePaths
  const Column* own_key_ = nullptr;  // see kOwnKeyName
  FieldChoice choice_;
  RecordRules& fields_ = choice_.fields;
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
  return FieldChooser(sample, given, history, use).Choose();
}

}  // namespace trifecta
