#include "storage/record/derive.h"

#include <algorithm>
#include <cassert>
#include <memory>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/detail_fit.h"
#include "storage/record/edit_sources.h"
#include "storage/record/entry_member.h"
#include "storage/record/item_patch.h"
#include "storage/record/json_fields.h"
#include "storage/record/member_merge.h"
#include "storage/record/order_weight.h"
#include "storage/record/searched_strings.h"

namespace trifecta {
namespace {

// `room` may come to hold the result.
std::string_view WithoutDiscarded(std::string_view json, const RecordRules& fields,
                                  std::string* room) {
  if (fields.discarded_paths().empty()) return json;
  return *room = WithoutPaths(json, fields.discarded_paths());
}

// What the item would need to keep the record beside its value. It does not depend on the setting
// `records`, so that a change of that leaves the items current.
size_t KeptBytesOf(RecordText record, const RecordRules& fields) {
  if (fields.whole_record || fields.discards_all()) return 0;
  const size_t bytes = CompactJson(WithoutJsonSpace(record.json)).size();
  return bytes <= kRecordBytesMax ? bytes : 0;
}

// Adds the strings of `search` to the details, and fits them all beside the record. Returns the
// flags of the origin.
uint8_t CompleteDetails(RecordText record, const std::vector<MemberText>& members,
                        const RecordRules& fields, const NoteSink& note, ItemObject* entry) {
  Item& item = entry->item;
  if (fields.search.empty() && entry->unfitted_details.empty() &&
      BodyBytesOf(item) + record.json.size() + kDetailNamesBytesMax + 2 * kOriginSlackBytes <=
          kItemBodyBytesMax)
    return 0;
  const bool was_fitted = entry->unfitted_details.empty();
  std::vector<Detail> details =
      was_fitted ? CopyOfDetails(item) : std::exchange(entry->unfitted_details, {});
  uint8_t flags = AddSearchedStrings(members, fields, &item, &details);
  item.Set(kDetailsMember, {});
  // Most records need not be measured exactly.
  size_t room = RoomForDetails(item, details);
  if (room < record.json.size() || !DetailsFit(details, room - record.json.size()))
    room = RoomForDetails(item, details, KeptBytesOf(record, fields));
  if (FitDetails(room, &details)) {
    flags |= Origin::kCutDetails;
    if (was_fitted) {
      note({StrCat("an item has room for at most ", kDetailsMember.bytes_max,
                   " bytes of different words in its details, so some are not searched")});
    }
  }
  SetDetails(std::move(details), &item);
  return flags;
}

// Adds what `search` and `order` give, and returns the flags of the origin. `members` may be empty
// if the fields have neither.
uint8_t ReadAnyMember(RecordText record, const std::vector<MemberText>& members,
                      const RecordRules& fields, const NoteSink& note, ItemObject* entry) {
  if (!fields.order.empty()) entry->weight = OrderWeight(members, fields, record.is_row);
  return CompleteDetails(record, members, fields, note, entry);
}

void SetOriginOf(RecordText record, uint8_t flags, const RecordRules& fields, const NoteSink& note,
                 ItemObject* entry) {
  Item& item = entry->item;
  assert(!item.text.empty() && item.field(kOriginField).empty());
  if (!fields.has_records() && flags == 0) return;
  Origin origin{fields.revision, flags, entry->weight.value_or(0)};
  origin.Set(Origin::kRow, record.is_row);
  origin.Set(Origin::kValueIsRecord, fields.whole_record);
  for (const RecordFault& fault : entry->faults) {
    if (fault.part != "id" && std::ranges::count(origin.failed, fault.part) == 0)
      origin.failed.emplace_back(fault.part);
  }
  std::string compact;
  if (fields.has_records() && !fields.whole_record)
    compact = CompactJson(WithoutJsonSpace(record.json));
  SetOrigin(std::move(origin), fields.has_records() && fields.whole_record ? item.value : compact,
            &item);
  if (DropOversizedRecord(&item)) {
    note({StrCat("a record of more than ", kRecordBytesMax >> 10, " KiB, or of more than ",
                 kItemBodyBytesMax,
                 " bytes together with its item, is not kept, so the item cannot follow other "
                 "fields; list its large members in \"discard\""),
          Finding::kLoss, Finding::kOversizedRecord, "discard"});
  }
  assert(Origin::Of(item).revision == fields.revision && Origin::Of(item).edited.empty());
  assert(fields.has_records() || RecordOf(item).empty());
  NoteRestyledNumbers(entry->restyled_numbers, &item);
}

Result<ItemObject> ConvertNamed(RecordText record, const RecordRules& fields, const NoteSink& note,
                                bool is_partial = false) {
  return ItemOfRecord(record.json, MembersOf(record.json), fields, note ? note : IgnoreNote,
                      {.is_json = !record.is_row, .is_partial = is_partial && note});
}

// One coordinate may come without the other, which the stored record has.
Result<ItemObject> ReadGivenMembers(RecordText members, const RecordRules& fields,
                                    const NoteSink& note) {
  if (fields.members[kLocationMember].size() < 2) return ConvertNamed(members, fields, note, true);
  RecordRules rest = fields,
              located{{.word = fields.word, .id = fields.id, .id_parts = fields.id_parts}};
  located.items = located.patches = true;
  located.members[kLocationMember].swap(rest.members[kLocationMember]);
  const Result<ItemObject> checked = ConvertNamed(members, located, nullptr);
  return checked.ok() ? ConvertNamed(members, rest, note, true) : checked.status();
}

}  // namespace

Result<ItemObject> Derive(RecordText record, const RecordRules& fields, Leniency leniency,
                          const NoteSink& note, std::span<const std::string> present_tags) {
  std::string room;
  record.json = WithoutDiscarded(record.json, fields, &room);
  const std::vector<MemberText> members = MembersOf(record.json);
  Result<ItemObject> entry =
      ItemOfRecord(record.json, members, fields, note,
                   {.is_json = !record.is_row, .leniency = leniency, .present_tags = present_tags});
  if (!entry.ok()) return entry;
  assert(leniency == Leniency::kAll || !entry->item.id.empty());
  const uint8_t flags = ReadAnyMember(record, members, fields, note, &*entry);
  // Whoever derives a stored item again has a record to keep, and sees to its size.
  if (leniency == Leniency::kAll) {
    SetOrigin({0, flags}, "", &entry->item);
  } else if (!entry->item.text.empty()) {
    if (!fields.search.empty()) TRIFECTA_RETURN_IF_ERROR(ValidateItem(entry->item));
    SetOriginOf(record, flags, fields, note, &*entry);
  }
  return entry;
}

void KeepRecord(RecordText record, const RecordRules& fields, const NoteSink& note,
                ItemObject* entry) {
  std::string room;
  record.json = WithoutDiscarded(record.json, fields, &room);
  const uint8_t flags = ReadAnyMember(
      record, MembersOf(fields.reads_any_member() ? record.json : ""), fields, note, entry);
  if (!entry->item.text.empty()) SetOriginOf(record, flags, fields, note, entry);
}

void NoteEditsAgainst(const RecordRules& fields, ItemObject* entry) {
  const RecordText record = RecordText::Of(entry->item);
  if (record.json.empty()) return;
  const Result<ItemObject> derived = Derive(record, fields, Leniency::kAll, IgnoreNote);
  if (!derived.ok()) return;
  NoteEdits(derived->item, &entry->item);
  Origin origin = Origin::Of(entry->item);
  std::erase_if(origin.edited, [&fields](std::string_view edit) {
    return edit.find_first_of("+-") == 0 && fields.IsExact(edit.substr(1));
  });
  origin.weight = derived->weight.value_or(0);
  SetOrigin(std::move(origin), RecordOf(entry->item), &entry->item);
  if (entry->weight) NoteGivenWeight(*entry->weight, &entry->item);
}

Result<ItemObject> ReadWholeRecord(RecordText record, const RecordRules& fields, bool needs_text,
                                   const NoteSink& note, Leniency leniency) {
  if (!needs_text) {
    if (fields.numbers_repeats)
      return Status(StatusCode::kInvalidItem, std::string(kNumberedIdsCause));
    Result<ItemObject> named = ConvertNamed(record, fields, note);
    if (!named.ok() || named->item.text.empty()) return named;
  }
  Result<ItemObject> entry = Derive(record, fields, leniency, note ? note : IgnoreNote);
  if (!entry.ok()) return entry;
  if (!needs_text && !fields.order.empty()) entry->weight.reset();  // it is no amount
  if (!entry->item.text.empty()) return entry;
  return Status(StatusCode::kInvalidItem, StrCat("no text in \"", fields.word, '"'));
}

Status DeriveLine(const RecordRules& fields, const NoteSink& note, Leniency leniency,
                  ItemObject* line) {
  Result<ItemObject> derived =
      ReadWholeRecord(RecordText::Of(line->item), fields, true, note, leniency);
  if (!derived.ok()) return derived.status();
  if (!line->item.id.empty() && line->item.id != derived->item.id) {
    return {StatusCode::kInvalidItem,
            StrCat("the record has the id \"", derived->item.id, "\"; omit \"id\"")};
  }
  if (line->item.expiry() != 0) derived->item.set_expiry(line->item.expiry());
  if (line->weight) NoteGivenWeight(*line->weight, &derived->item);
  if (!line->weight && !line->increment) line->weight = derived->weight;
  line->item = std::move(derived->item);
  line->faults = std::move(derived->faults);
  line->unread_numbers = std::move(derived->unread_numbers);
  return Status::Ok();
}

Result<ItemObject> ReadPartialRecord(RecordText members, const RecordRules& fields,
                                     const NoteSink& note, std::string_view known_id) {
  if (fields.numbers_repeats && known_id.empty())
    return Status(StatusCode::kInvalidItem, std::string(kNumberedIdsCause));
  std::string room, with_id;
  members.json = WithoutDiscarded(members.json, fields, &room);
  Result<ItemObject> record = ItemObject();
  if (known_id.empty()) {
    record = ReadGivenMembers(members, fields, note);
  } else {
    // A member that no field can name stands in for the id.
    RecordRules named = fields;
    named.id = "\t";
    named.id_parts.clear();
    named.whole_record = false;
    with_id = WithMembersReplaced(
        members.json,
        {JsonWriter().BeginObject().Key(named.id).String(known_id).EndObject().Take()});
    record = ReadGivenMembers({with_id, members.is_row}, named, note);
  }
  if (!record.ok()) return record;
  Result<std::string> compact = ParseValue(members.json, kValueMember);
  if (!compact.ok()) return compact.status();
  for (const MemberText& member : MembersOf(*compact)) {
    if (member.name == fields.weight && member.value == "null") record->weight = 0;
  }
  const auto patch = std::make_shared<ItemPatch>();
  patch->text = std::move(*compact);
  patch->is_row = members.is_row;
  record->patch = patch;
  record->item = {record->item.id, record->item.text};
  return record;
}

}  // namespace trifecta
