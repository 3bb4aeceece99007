#include "storage/base/origin.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/details.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

// Adding a tag that was removed by hand undoes that edit, and so does the reverse.
void NoteTagEdits(const Item& lacking, const Item& having, char sign, Origin* origin) {
  for (const std::string& tag : having.tags) {
    if (std::ranges::count(lacking.tags, tag) == 0 &&
        std::erase(origin->edited, (sign == '+' ? '-' : '+') + tag) == 0)
      origin->AddEdit(sign + tag);
  }
}

bool IsEditOfDetail(std::string_view edit) { return edit.starts_with('='); }

bool IsEditOfNumber(std::string_view edit) { return edit.starts_with('#'); }

size_t BytesOfEdits(const Origin& origin) {
  size_t bytes = 0;
  for (const std::string& one : origin.edited) bytes += one.size();
  return bytes;
}

// Details with names are edited name by name, as long as the origin has room for that.
void NoteDetailEdits(const Item& from, const Item& to, Origin* origin) {
  origin->Set(Origin::kCutDetails, false);
  std::map<std::string_view, std::array<std::vector<DetailView>, 2>> by_name;
  for (const DetailView& one : DetailsOf(from)) by_name[one.name][0].push_back(one);
  for (const DetailView& one : DetailsOf(to)) by_name[one.name][1].push_back(one);
  const auto& unnamed = by_name[""];
  const bool has_new_unnamed = !unnamed[1].empty() && unnamed[0] != unnamed[1];
  size_t bytes = BytesOfEdits(*origin);
  for (const auto& [name, sides] : by_name) bytes += sides[0] == sides[1] ? 0 : 1 + name.size();
  if (to.field(kDetailsMember.number).empty() || has_new_unnamed || bytes > kSingleEditBytesMax ||
      origin->IsEdited(kDetailsMember.name))
    return origin->JoinDetailEdits();
  for (const auto& [name, sides] : by_name) {
    if (!name.empty() && sides[0] != sides[1]) origin->AddEdit(StrCat('=', name));
  }
}

// Likewise for numbers.
void NoteNumberEdits(const Item& from, const Item& to, Origin* origin) {
  const std::string_view before = from.field(kNumbersMember.number),
                         after = to.field(kNumbersMember.number);
  for (const std::string_view field : {before, after}) {
    VisitNumbers(field, [&](const NamedNumber& one) {
      if (FindNumber(before, one.name) == FindNumber(after, one.name)) return;
      const bool has_room = BytesOfEdits(*origin) + one.name.size() < kSingleEditBytesMax;
      origin->AddEdit(has_room ? StrCat('#', one.name) : std::string(kNumbersMember.name));
    });
  }
  if (origin->IsEdited(kNumbersMember.name)) std::erase_if(origin->edited, IsEditOfNumber);
}

}  // namespace

Origin Origin::Decode(std::string_view bytes) {
  if (bytes.empty()) return {};
  Decoder from(bytes);
  Origin origin{from.Varint(), from.Fixed<uint8_t>(), from.Varint()};
  const auto read = [&from](std::vector<std::string>* list) {
    for (uint64_t left = from.Varint(); left > 0 && from.ok(); --left)
      list->emplace_back(from.LengthPrefixed());
  };
  read(&origin.edited);
  read(&origin.failed);
  if (!from.rest().empty()) read(&origin.sources.emplace());
  return from.ok() ? origin : Origin();
}

std::string Origin::Encode() const {
  std::string bytes;
  if (*this == Origin()) return bytes;
  PutVarint(&bytes, revision);
  PutFixed(&bytes, flags);
  PutVarint(&bytes, weight);
  const auto write = [&bytes](const std::vector<std::string>& list) {
    PutVarint(&bytes, list.size());
    for (const std::string& string : list) PutBytes(&bytes, string);
  };
  write(edited);
  write(failed);
  if (sources) write(*sources);
  return bytes;
}

bool Origin::IsEdited(std::string_view edit) const { return std::ranges::count(edited, edit) > 0; }

bool Origin::HasEditedDetails() const {
  return IsEdited(kDetailsMember.name) || std::ranges::any_of(edited, IsEditOfDetail);
}

void Origin::JoinDetailEdits() {
  std::erase_if(edited, IsEditOfDetail);
  AddEdit(kDetailsMember.name);
}

void Origin::AddEdit(std::string_view edit) {
  if (IsEdited(edit)) return;
  edited.emplace_back(edit);
  size_t bytes = BytesOfEdits(*this);
  if (bytes > kEditBytesMax && std::ranges::any_of(edited, IsEditOfDetail)) {
    JoinDetailEdits();
    bytes = BytesOfEdits(*this);
  }
  if (bytes > kEditBytesMax && std::erase_if(edited, IsEditOfNumber) > 0) {
    AddEdit(kNumbersMember.name);
    bytes = BytesOfEdits(*this);
  }
  // Only removals can pile up. The oldest go first.
  std::erase_if(edited, [&bytes](const std::string& one) {
    const bool goes = bytes > kEditBytesMax && one.starts_with('-');
    bytes -= goes ? one.size() : 0;
    return goes;
  });
}

void SetOrigin(Origin origin, std::string_view record, Item* item) {
  if (record.empty() || record != item->value) origin.Set(Origin::kValueIsRecord, false);
  if (record.empty()) {
    origin.Set(Origin::kRow, false);
    origin = {origin.revision, origin.flags};
  }
  item->set_field(kRecordField, origin.Has(Origin::kValueIsRecord) ? "" : record);
  item->set_field(kOriginField, origin.Encode());
}

bool DropOversizedRecord(Item* item) {
  if (item->field(kOriginField).empty() && item->field(kRecordField).empty()) return false;
  if (item->field(kRecordField).size() <= kRecordBytesMax &&
      BodyBytesOf(*item) + kOriginSlackBytes <= kItemBodyBytesMax)
    return false;
  SetOrigin(Origin::Of(*item), "", item);
  return true;
}

void NoteEdits(const Item& from, Item* to) {
  Origin origin = Origin::Of(*to);
  if (to->text != from.text) origin.AddEdit("text");
  NoteTagEdits(*to, from, '-', &origin);
  NoteTagEdits(from, *to, '+', &origin);
  for (const ItemMember& member : kItemMembers) {
    if (member == kTagsMember || member == kExpiresMember || to->HasSame(member, from)) continue;
    if (member == kValueMember && Origin::Of(from).Has(Origin::kValueIsRecord)) {
      origin.revision = 0;
    } else if (member == kDetailsMember) {
      NoteDetailEdits(from, *to, &origin);
    } else if (member == kNumbersMember) {
      NoteNumberEdits(from, *to, &origin);
    } else {
      origin.AddEdit(member.name);
    }
  }
  const std::string_view record = RecordOf(*to);
  SetOrigin(std::move(origin), record.starts_with('{') ? record : "", to);
  DropOversizedRecord(to);
}

void NoteGivenWeight(uint64_t weight, Item* item) {
  Origin origin = Origin::Of(*item);
  std::erase(origin.edited, "weight");
  if (weight != origin.weight) origin.AddEdit("weight");
  SetOrigin(std::move(origin), RecordOf(*item), item);
}

std::string RevisionMark(uint64_t revision) { return 'r' + ToHex(revision, 16); }

std::vector<std::string> MarksOf(const ItemView& item) {
  const Origin origin = Origin::Of(item);
  std::vector<std::string> marks;
  marks.reserve(2);
  if (origin.revision != 0) marks.push_back(RevisionMark(origin.revision));
  if (origin.Has(Origin::kValueIsRecord) || !item.field(kRecordField).empty())
    marks.emplace_back(kRecordMark);
  if (!origin.failed.empty()) marks.emplace_back(kFailedMark);
  if (origin.Has(Origin::kCutDetails) ||
      item.field(kInternalNumbersField).starts_with(kCutInternalNumbers))
    marks.emplace_back(kCutMark);
  return marks;
}

}  // namespace trifecta
