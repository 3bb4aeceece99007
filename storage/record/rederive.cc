#include "storage/record/rederive.h"

#include <algorithm>
#include <cassert>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "storage/base/entry.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/record/edit_sources.h"
#include "storage/record/entry_member.h"
#include "storage/record/json_fields.h"
#include "storage/record/member_merge.h"
#include "storage/record/named_details.h"
#include "storage/record/record_tags.h"

namespace trifecta {
namespace {

// The tag of "+TAG" or "-TAG"; empty for another edit.
std::string_view TagOfEdit(std::string_view edit) {
  return edit.find_first_of("+-") == 0 ? edit.substr(1) : "";
}

bool MapsTagName(const Fields& fields, std::string_view tag) {
  return std::ranges::count(fields.tags(), NameOfTag(tag), NameOfTag) > 0 || fields.IsExact(tag);
}

// Whether a merge names a path from which the fields derive the part that `edit` names.
bool IsDerivedFrom(const Fields& fields, std::string_view edit,
                   std::span<const std::string> named) {
  const auto is_named = [named](std::string_view path) { return AnyOverlaps(named, path); };
  const auto is_searched = [&](std::string_view path) {
    return is_named(path) && AnyCovers(fields.search, path);
  };
  if (edit == "text") {
    return fields.word.empty()
               ? std::ranges::any_of(named, is_searched)
               : is_named(fields.word) || std::ranges::any_of(fields.joined, is_named);
  }
  if (const ItemMember* member = FindItemMember(edit)) {
    return std::ranges::any_of(fields.members[*member], is_named) ||
           (*member == kValueMember && fields.whole_record) ||
           (*member == kDetailsMember && std::ranges::any_of(named, is_searched));
  }
  if (edit.starts_with('#'))
    return is_named(edit.substr(1)) &&
           std::ranges::count(fields.members[kNumbersMember], edit.substr(1)) > 0;
  if (edit.starts_with('=')) {
    return is_searched(edit.substr(1)) ||
           (is_named(edit.substr(1)) && AnyCovers(fields.members[kDetailsMember], edit.substr(1)));
  }
  const std::string_view tag = TagOfEdit(edit);
  return !tag.empty() && std::ranges::any_of(fields.tags(), [&](const std::string& field) {
    return NameOfTag(field) == NameOfTag(tag) && is_named(FieldPath(kTagsMember, field));
  });
}

// Gives `derived` the details of `stored` whose names are edited.
void KeepEditedDetails(const Item& stored, const Origin& origin, Item* derived) {
  if (!origin.HasEditedDetails()) return;
  std::vector<Detail> edited = CopyOfDetails(stored);
  std::erase_if(edited, [&origin](const Detail& one) { return !origin.IsEdited('=' + one.name); });
  for (const std::string& edit : origin.edited) {
    if (edit.starts_with('=')) edited.push_back({edit.substr(1), ""});  // also removes a name
  }
  MergeNamedDetails(edited, derived);
}

// Likewise for numbers. The edited ones get room first.
void KeepEditedNumbers(const Item& stored, const Origin& origin, Item* derived) {
  if (origin.edited.empty()) return;
  const auto is_edited = [&origin](const NamedNumber& one) {
    return origin.IsEdited(StrCat('#', one.name));
  };
  std::vector<NamedNumber> numbers = NumbersIn(stored.field(kNumbersMember.number));
  std::erase_if(numbers, std::not_fn(is_edited));
  VisitNumbers(derived->field(kNumbersMember.number), [&](const NamedNumber& one) {
    if (!is_edited(one) && numbers.size() < kItemNumbersMax) numbers.push_back(one);
  });
  derived->set_field(kNumbersMember.number, EncodeNumbers(std::move(numbers)));
}

// Whole items and patches may have put such members there.
void DropFromValue(const Fields& fields, Item* item) {
  if (!fields.discarded_paths().empty() && fields.values().size() != 1)
    item->value = WithoutPaths(item->value, fields.discarded_paths());
}

// Fields read the columns "Team" and "owner.team" like the members "team" and "owner" of JSON, so
// those members replace these columns.
std::string WithoutColumnsOf(std::string_view object, std::string_view row) {
  const std::vector<MemberText> members = MembersOf(object);
  std::vector<std::string> replaced;
  for (MemberText& column : MembersOf(row)) {
    const auto covers = [&column](const MemberText& member) {
      return member.name != kEveryPath && PathCovers(member.name, column.name);
    };
    if (std::ranges::count(members, column.name, &MemberText::name) == 0 &&
        std::ranges::any_of(members, covers))
      replaced.push_back(std::move(column.name));
  }
  return replaced.empty() ? std::string(row) : WithoutPaths(row, replaced);
}

// A dotted name cannot say which element of an array it means, and a cell is no exact tag of JSON.
Status CheckDottedChanges(RecordText changes, std::string_view record, const Fields& fields) {
  const std::vector<MemberText> members = MembersOf(record);
  std::map<std::string, Result<std::string_view>> outers;
  for (const MemberText& change : MembersOf(changes.json)) {
    const size_t dot = change.name.find('.');
    if (dot == std::string::npos) continue;
    const std::string name = change.name.substr(0, dot);
    if (!outers.contains(name)) outers.emplace(name, FindMember(members, name));
    const Result<std::string_view>& outer = outers.at(name);
    if (!outer.ok() || outer->empty()) continue;
    if (outer->starts_with('[') && WithoutJsonSpace(outer->substr(1)).starts_with('{')) {
      return {StatusCode::kInvalidItem,
              StrCat('"', change.name,
                     "\" leads through an array of the record; merge JSON with the whole array")};
    }
    const auto is_exact = [&](const std::string& field) {
      return fields.IsExact(field) && IsSameName(FieldPath(kTagsMember, field), change.name);
    };
    if (changes.is_row && outer->starts_with('{') && std::ranges::any_of(fields.tags(), is_exact)) {
      return {
          StatusCode::kInvalidItem,
          StrCat('"', change.name, "\": a column cannot change this exact tag of a JSON record; ",
                 "merge JSON with an object for each dot")};
    }
  }
  return Status::Ok();
}

// Whether each part of the item that is neither edited nor failed is what `fields` derive from its
// record. Searches rely on that if the item has their revision.
[[maybe_unused]] bool FollowsRecord(const RecordRules& fields, const Item& item) {
  const Origin origin = Origin::Of(item);
  Result<ItemObject> derived =
      Derive(RecordText::Of(item), fields, Leniency::kAll, IgnoreNote, item.tags);
  if (RecordOf(item).empty() || !derived.ok()) return true;
  KeepEditedDetails(item, origin, &derived->item);
  KeepEditedNumbers(item, origin, &derived->item);
  const auto is_exempt = [&origin](std::string_view part) {
    return origin.IsEdited(part) || std::ranges::count(origin.failed, part) > 0;
  };
  const auto follows = [&](const ItemMember& member) {
    if (member == kExpiresMember || is_exempt(member.name)) return true;
    if (member != kTagsMember) return item.HasSame(member, derived->item);
    return std::ranges::all_of(item.tags, [&](const std::string& tag) {
      return origin.IsEdited('+' + tag) || std::ranges::count(derived->item.tags, tag) > 0;
    });
  };
  return (is_exempt("text") || item.text == derived->item.text) &&
         std::ranges::all_of(kItemMembers, follows);
}

// One stored item on its way to what the fields make of its record.
class Rederivation {
 public:
  Rederivation(const RecordRules& fields, StoredItem* stored)
      : fields_(fields),
        item_(stored->item),
        weight_(stored->weight),
        origin_(Origin::Of(item_)),
        record_(RecordOf(item_)) {
    item_.set_field(kInternalNumbersField, "");
  }

  bool has_record() const { return !record_.empty(); }

  // Takes the value for the record. If it `must_fit`, that needs the item's id and a text.
  void Adopt(bool must_fit) {
    const bool is_object = item_.value.starts_with('{');
    if (must_fit && !is_object) return;
    // Earlier releases read strings like cells, and did not note which records were rows.
    const auto is_string = [](const MemberText& one) { return one.value.starts_with('"'); };
    const bool is_row =
        must_fit && fields_.splits_all && std::ranges::all_of(MembersOf(item_.value), is_string);
    const RecordText record{is_object ? std::string_view(item_.value) : "{}", is_row};
    const Result<ItemObject> former = Derive(record, fields_, Leniency::kAll, IgnoreNote);
    if (!former.ok() || (must_fit && (former->item.id != item_.id || former->item.text.empty())))
      return;
    record_ = record.json;
    origin_.Set(Origin::kRow, is_row);
    origin_.weight = former->weight.value_or(0);
    const std::vector<std::string>& derived = former->item.tags;
    for (const std::string& tag : item_.tags) {
      const bool is_replaced =
          MapsTagName(fields_, tag) && std::ranges::count(derived, NameOfTag(tag), NameOfTag) > 0;
      if (!is_replaced && std::ranges::count(derived, tag) == 0) origin_.AddEdit('+' + tag);
    }
    for (const ItemMember* member :
         {&kAliasesMember, &kDetailsMember, &kLocationMember, &kNumbersMember}) {
      if (former->item.Get(*member).empty() && !item_.Get(*member).empty())
        origin_.AddEdit(member->name);
    }
  }

  Status ChangeRecord(RecordText changes) {
    assert(has_record());
    const bool is_row = origin_.Has(Origin::kRow);
    TRIFECTA_RETURN_IF_ERROR(CheckDottedChanges(changes, record_, fields_));
    std::string changed = WithMembersReplaced(
        is_row && !changes.is_row ? WithoutColumnsOf(changes.json, record_) : record_, changes);
    if (!fields_.discarded_paths().empty())
      changed = WithoutPaths(changed, fields_.discarded_paths());
    if (changed.size() > kRecordBytesMax) changed = CompactJson(changed);
    if (changed.size() > kRecordBytesMax && !fields_.whole_record) {
      return {StatusCode::kInvalidValue, StrCat("the record has ", changed.size(),
                                                " bytes, and the limit is ", kRecordBytesMax)};
    }
    if (record_ == "{}") origin_.Set(Origin::kRow, changes.is_row);
    former_record_ = std::exchange(record_, std::move(changed));
    std::erase_if(origin_.edited, [this](std::string_view edit) {
      if (!IsRestyled(origin_, edit)) return false;
      const auto before = FindMember(former_record_, edit.substr(1)),
                 after = FindMember(record_, edit.substr(1));
      return !before.ok() || !after.ok() || *before != *after;
    });
    return Status::Ok();
  }

  // Every merge names the id, which cannot change.
  void ResetEditsOf(RecordText changes) {
    for (MemberText& member : MembersOf(changes.json)) {
      if (!IsSameName(member.name, fields_.id) && FindName(fields_.id_parts, member.name).empty())
        named_.push_back(std::move(member.name));
    }
    std::erase_if(origin_.edited, [this](std::string_view edit) {
      return IsDerivedFrom(fields_, edit, named_) && !IsRestyled(origin_, edit);
    });
  }

  Status Merge(const NoteSink& note) {
    ForgetPrivateEdits();
    RecordRules unkept = fields_;  // Finish keeps the record
    unkept.keeps_records = false;
    const Result<ItemObject> derived =
        ReadWholeRecord(record(), unkept, true, note, Leniency::kOptional);
    if (!derived.ok()) return derived.status();
    TRIFECTA_RETURN_IF_ERROR(CheckNoNewFault(derived->faults));
    Item wanted = Wanted(*derived);
    if (IsDerivedFrom(fields_, kExpiresMember.name, named_))
      wanted.set_expiry(derived->item.expiry());
    item_ = std::move(wanted);
    Finish(fields_.has_records() || was_kept_, &item_);
    return ValidateItem(item_);
  }

  std::vector<RecordFault> Follow() {
    if (has_record() && !fields_.discarded_paths().empty())
      record_ = WithoutPaths(record_, fields_.discarded_paths());
    DropFromValue(fields_, &item_);
    ForgetPrivateEdits();
    const bool keeps = fields_.whole_record || !fields_.discards_all();
    const Result<ItemObject> derived =
        has_record() ? Derive(record(), fields_, Leniency::kAll, IgnoreNote, item_.tags)
                     : InvalidArgument("no record");
    if (derived.ok()) {
      const uint8_t former_flags = origin_.flags;
      Item wanted = Wanted(*derived);
      Finish(keeps, &wanted);
      if (ValidateItem(wanted).ok()) {
        item_ = std::move(wanted);
        return std::move(faults_);
      }
      origin_.flags |= former_flags;
      TakeWhatFits(wanted, keeps);
    }
    Finish(keeps, &item_);
    return std::move(faults_);
  }

 private:
  RecordText record() const { return {record_, origin_.Has(Origin::kRow)}; }

  // Clicks cannot be told from the weight that an edit has given, so they go with it.
  void ForgetPrivateEdits() {
    const bool had_weight = origin_.IsEdited("weight");
    DropPrivateEdits(fields_, &origin_);
    if (had_weight && !origin_.IsEdited("weight")) weight_ = origin_.weight;
  }

  bool HasFailed(std::string_view part) const {
    return std::ranges::count(faults_, part, &RecordFault::part) > 0;
  }

  // A bad cell that the record already had must not block every merge.
  Status CheckNoNewFault(const std::vector<RecordFault>& faults) const {
    if (std::ranges::all_of(faults, &RecordFault::is_noted)) return Status::Ok();
    const Result<ItemObject> former =
        Derive({former_record_, record().is_row}, fields_, Leniency::kAll, IgnoreNote);
    for (const RecordFault& fault : faults) {
      if (!fault.is_noted &&
          (!former.ok() || std::ranges::count(former->faults, fault.part, &RecordFault::part) == 0))
        return fault.cause;
    }
    return Status::Ok();
  }

  // The stored item with each derived part that is neither edited nor failed. Sets the weight.
  Item Wanted(const ItemObject& derived) {
    faults_ = derived.faults;
    if (derived.item.text.empty() && !HasFailed("text"))
      faults_.push_back(
          {"text", {StatusCode::kInvalidItem, StrCat("no text in \"", fields_.word, '"')}});
    std::erase_if(faults_, [this](const RecordFault& fault) {
      return fault.part == "id" || fault.part == kExpiresMember.name ||
             origin_.IsEdited(fault.part);
    });
    const Origin searched = Origin::Of(derived.item);
    const auto takes = [&](std::string_view part, int flags = 0) {
      if (origin_.IsEdited(part) || HasFailed(part)) return false;
      origin_.flags = static_cast<uint8_t>((origin_.flags & ~flags) | (searched.flags & flags));
      return true;
    };
    Item wanted = item_;
    if (takes("text", Origin::kSearchedText)) wanted.text = derived.item.text;
    if (takes(kAliasesMember.name, Origin::kSearchedAliases)) wanted.aliases = derived.item.aliases;
    if (takes(kValueMember.name)) wanted.value = derived.item.value;
    for (const ItemMember& member : kTaggedMembers) {
      const int flags =
          member == kDetailsMember ? Origin::kSearchedDetails | Origin::kCutDetails : 0;
      if (member == kExpiresMember || !takes(member.name, flags)) continue;
      wanted.Copy(member, derived.item);
      if (member == kDetailsMember) KeepEditedDetails(item_, origin_, &wanted);
      if (member == kNumbersMember) KeepEditedNumbers(item_, origin_, &wanted);
    }
    wanted.tags = WantedTags(derived.item.tags);
    // No edit and no former content may give a tenant's tag.
    assert(std::ranges::all_of(wanted.tags, [&](const std::string& tag) {
      return !fields_.IsExact(tag) || std::ranges::count(derived.item.tags, tag) > 0;
    }));
    if (!fields_.order.empty()) {
      weight_ = origin_.weight = derived.weight.value_or(0);
      std::erase(origin_.edited, "weight");
    } else if (!HasFailed("weight")) {
      const uint64_t base = derived.weight.value_or(0),
                     former = std::exchange(origin_.weight, base);
      if (takes("weight"))
        weight_ = std::min(std::max(weight_ + base, former) - former, kWeightMax);
    }
    assert(wanted.id == item_.id && wanted.expiry() == item_.expiry());
    assert(weight_ <= kWeightMax);
    return wanted;
  }

  std::vector<std::string> WantedTags(std::vector<std::string> tags) {
    const auto add = [&tags](std::string_view tag) {
      if (std::ranges::count(tags, tag) == 0) tags.emplace_back(tag);
    };
    for (const RecordFault& fault : faults_) {
      if (fault.part != kTagsMember.name || fault.is_noted || fields_.IsExact(fault.tag_name))
        continue;
      for (const std::string& tag : item_.tags) {
        if (NameOfTag(tag) == fault.tag_name) add(tag);
      }
    }
    std::erase_if(origin_.edited, [this](std::string_view edit) {
      return !TagOfEdit(edit).empty() && fields_.IsExact(TagOfEdit(edit));
    });
    for (const std::string& edit : origin_.edited) {
      if (edit.starts_with('+')) add(TagOfEdit(edit));
      if (edit.starts_with('-')) std::erase(tags, TagOfEdit(edit));
    }
    std::vector<std::string> fitting = tags;
    SkipSurplusTags(IgnoreNote, &fitting);
    if (fitting.size() == tags.size()) return tags;
    std::ranges::stable_sort(tags, {}, [this](const std::string& tag) {
      return fields_.IsExact(tag)                      ? 0
             : origin_.IsEdited('+' + tag)             ? 1
             : std::ranges::count(item_.tags, tag) > 0 ? 2
                                                       : 3;
    });
    const NoteSink fail = [this](const Finding& cause) {
      faults_.push_back({kTagsMember.name, {StatusCode::kInvalidItem, cause.sentence}, true});
    };
    SkipSurplusTags(fail, &tags);
    return tags;
  }

  // Takes the parts one by one, and leaves out those that are invalid or find no room. An exact tag
  // never stays, since the record may belong to another tenant now.
  void TakeWhatFits(const Item& wanted, bool keeps_record) {
    std::erase_if(item_.tags, [this](const std::string& tag) { return fields_.IsExact(tag); });
    const auto attempt = [&](std::string_view part, const auto& change) {
      Item trial = item_;
      change(&trial);
      Finish(keeps_record, &trial);
      Status valid = ValidateItem(trial);
      if (valid.ok() && BodyBytesOf(trial) + kOriginSlackBytes / 2 > kItemBodyBytesMax)
        valid = {StatusCode::kInvalidItem, "the item has no room for it beside its record"};
      if (valid.ok()) return void(item_ = std::move(trial));
      faults_.push_back({part, std::move(valid)});
    };
    attempt(kValueMember.name, [&](Item* trial) { trial->value = wanted.value; });
    attempt(kTagsMember.name, [&](Item* trial) { trial->tags = wanted.tags; });
    attempt("text", [&](Item* trial) { trial->text = wanted.text; });
    for (const ItemMember& member : kItemMembers) {
      if (member != kTagsMember && member != kValueMember)
        attempt(member.name, [&](Item* trial) { trial->Copy(member, wanted); });
    }
  }

  void Finish(bool keeps_record, Item* item) const {
    Origin origin = origin_;
    origin.revision = fields_.revision;
    origin.Set(Origin::kValueIsRecord, fields_.whole_record || origin.IsEdited(kValueMember.name) ||
                                           HasFailed(kValueMember.name));
    KeepUsedSources(&origin);
    origin.failed.clear();
    for (const RecordFault& fault : faults_) {
      if (std::ranges::count(origin.failed, fault.part) == 0)
        origin.failed.emplace_back(fault.part);
    }
    SetOrigin(std::move(origin), keeps_record ? std::string_view(record_) : "", item);
  }

  const RecordRules& fields_;
  Item& item_;
  uint64_t& weight_;
  Origin origin_;
  std::string record_, former_record_;
  std::vector<std::string> named_;  // by a merge
  const bool was_kept_ = has_record();
  std::vector<RecordFault> faults_;
};

}  // namespace

std::vector<RecordFault> Rederive(const RecordRules& fields, StoredItem* stored,
                                  RecordText changes) {
  Rederivation rederivation(fields, stored);
  if (!rederivation.has_record() && fields.keeps_records) rederivation.Adopt(true);
  if (rederivation.has_record() && !changes.json.empty()) (void)rederivation.ChangeRecord(changes);
  std::vector<RecordFault> faults = rederivation.Follow();
  assert(Origin::Of(stored->item).revision == fields.revision);
  assert(FollowsRecord(fields, stored->item));
  return faults;
}

Status MergeRecord(RecordText changes, const RecordRules& fields, StoredItem* stored,
                   const NoteSink& note) {
  Rederivation rederivation(fields, stored);
  if (!rederivation.has_record() && (fields.whole_record || stored->item.text.empty()))
    rederivation.Adopt(false);
  if (!rederivation.has_record())
    return {StatusCode::kInvalidItem, "it keeps no record to merge into; write the whole record"};
  TRIFECTA_RETURN_IF_ERROR(rederivation.ChangeRecord(changes));
  rederivation.ResetEditsOf(changes);
  TRIFECTA_RETURN_IF_ERROR(rederivation.Merge(note));
  assert(Origin::Of(stored->item).revision == fields.revision);
  assert(FollowsRecord(fields, stored->item));
  return Status::Ok();
}

void DropDiscarded(const RecordRules& fields, Item* item) {
  if (fields.discard.empty()) return;
  const std::string record = fields.discards_all() && !fields.whole_record
                                 ? ""
                                 : WithoutPaths(RecordOf(*item), fields.discarded_paths());
  const Origin origin = Origin::Of(*item);
  DropFromValue(fields, item);
  SetOrigin(origin, record, item);
}

void StampIfDerived(const RecordRules& fields, Item* item) {
  if (RecordOf(*item).empty()) {
    if (fields.derives) SetOrigin({fields.revision, Origin::Of(*item).flags}, "", item);
    return;
  }
  constexpr uint64_t kAnyWeight = kWeightMax / 2;
  const Origin given = Origin::Of(*item);
  // A stamp must not tell whether a private edit happens to equal the derived part.
  Origin public_edits = given;
  DropPrivateEdits(fields, &public_edits);
  if (public_edits.edited != given.edited) return;
  const uint64_t weight =
      fields.order.empty() || given.IsEdited("weight") ? kAnyWeight : given.weight;
  StoredItem derived{*item, weight};
  Rederive(fields, &derived);
  // Earlier releases derive details without names, which searches treat with more care.
  if (item->field(kDetailNamesField).empty()) derived.item.set_field(kDetailNamesField, "");
  Item stamped = *item;
  // They also kept only the ends of a list.
  if (const std::string_view numbers = derived.item.field(kNumbersMember.number);
      WithoutInnerValues(numbers) == WithoutInnerValues(item->field(kNumbersMember.number)))
    stamped.set_field(kNumbersMember.number, numbers);
  stamped.set_field(kOriginField, derived.item.field(kOriginField));
  // A client may not know that `search` gives aliases, which follow all others.
  const std::vector<std::string>& aliases = derived.item.aliases;
  if (Origin::Of(stamped).Has(Origin::kSearchedAliases) &&
      std::ranges::mismatch(item->aliases, aliases).in1 == item->aliases.end())
    stamped.aliases = aliases;
  if (stamped == derived.item && derived.weight == weight) *item = std::move(stamped);
}

void RederiveWritten(const RecordRules& fields, Item* item, uint64_t* weight) {
  assert(fields.derives && !RecordOf(*item).empty());
  const uint64_t former = Origin::Of(*item).weight;
  StoredItem stored{std::move(*item), *weight == kNoWeight ? former : *weight};
  Rederive(fields, &stored);
  *item = std::move(stored.item);
  // A write that omits its record's weight means to keep the stored one.
  if (*weight != kNoWeight || !fields.order.empty() || (former == 0 && stored.weight != 0))
    *weight = stored.weight;
}

Status CheckExactTagsStay(const Item& stored, const Item& patched, const RecordRules& fields) {
  for (const std::string& field : fields.tags()) {
    if (!fields.IsExact(field)) continue;
    const auto contents_in = [&](const Item& item) {
      std::set<std::string> contents;
      for (const std::string& tag : item.tags) {
        if (NameOfTag(tag) == NameOfTag(field) ||
            (IsLeafTag(tag, NameOfTag(field)) && fields.IsExact(tag)))
          contents.insert(tag);
      }
      const auto values = FindExactValues(MembersOf(fields.whole_record ? item.value : ""),
                                          FieldPath(kTagsMember, field));
      return std::pair(contents, values.ok() ? *values : values.status().message());
    };
    if (contents_in(stored) == contents_in(patched)) continue;
    return {
        StatusCode::kInvalidItem,
        StrCat("the tag \"", NameOfTag(field), "\" is exact, so a patch cannot change it; write ",
               "the record with another \"", FieldPath(kTagsMember, field), '"')};
  }
  return Status::Ok();
}

}  // namespace trifecta
