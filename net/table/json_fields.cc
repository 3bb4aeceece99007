#include "net/table/json_fields.h"

#include <algorithm>

#include "net/table/column_names.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"

namespace trifecta::net {

Result<std::string_view> FindMember(std::string_view value, std::string_view path,
                                    std::string_view* parent) {
  if (parent != nullptr) *parent = value;
  return FindMember(MembersOf(value), path, parent);
}

Result<std::string_view> FindMember(const std::vector<MemberText>& members, std::string_view path,
                                    std::string_view* parent) {
  if (std::ranges::count(members, path, &MemberText::name) > 1) {
    return InvalidArgument(StrCat("the member \"", path, "\" is given twice"));
  }
  const auto find = [&members](std::string_view name) -> std::string_view {
    auto found = std::ranges::find(members, name, &MemberText::name);
    if (found == members.end()) {
      found = std::ranges::find_if(
          members, [name](const MemberText& one) { return IsSameName(one.name, name); });
    }
    return found == members.end() || found->value == "null" ? "" : found->value;
  };
  const std::string_view member = find(path);
  const size_t dot = path.find('.');
  if (!member.empty() || dot == std::string_view::npos) return member;
  return FindMember(find(path.substr(0, dot)), path.substr(dot + 1), parent);
}

Result<uint64_t> WeightOfJson(std::string_view value) {
  const std::vector<MemberText> members = MembersOf(value);
  if (members.size() == 1 && members[0].name.starts_with("$number")) value = members[0].value;
  if (value.size() > 2 && value.starts_with('"')) {
    return ParseWeight(value.substr(1, value.size() - 2));
  }
  if (value.find_first_of("-0123456789") == 0) return ParseWeight(value);
  return Status(StatusCode::kInvalidWeight, "the weight is not a number");
}

Status ReadJsonWeight(const Result<std::string_view>& member, std::optional<uint64_t>* weight) {
  if (!member.ok() || member->empty()) return member.status();
  const Result<uint64_t> number = WeightOfJson(*member);
  if (number.ok()) *weight = *number;
  return number.status();
}

Status ApplyFields(const std::vector<MemberText>& members, const Fields& fields, Record* record) {
  Status status;
  const auto find = [&](std::string_view path) {
    const Result<std::string_view> member = FindMember(members, path);
    if (!member.ok()) status = member.status();
    return RecordField{path, member.ok() ? *member : ""};
  };
  if (!fields.weight.empty() && fields.weight != kNoWeightField) {
    TRIFECTA_RETURN_IF_ERROR(ReadJsonWeight(find(fields.weight).content, &record->weight));
  }
  if (!fields.id.empty()) record->id = find(fields.id);
  for (const std::string& field : fields.joined) record->joined.push_back(find(field));
  for (const ItemMember& member : kItemMembers) {
    for (const std::string_view field : fields.members[member]) {
      record->members[member].push_back(find(FieldPath(member, field)));
      record->members[member].back().tag_name = field.substr(0, field.find('='));
    }
  }
  return status;
}

Result<ItemObject> ItemOfRecord(std::string_view object, const Fields& fields,
                                const NoteSink& note) {
  object = WithoutJsonSpace(object);
  if (!object.starts_with('{')) return InvalidArgument("the record is not an object");
  const std::vector<MemberText> members = MembersOf(object);
  const Result<std::string_view> text = FindMember(members, fields.word);
  if (!text.ok()) return text.status();
  Record record{.is_json = true, .is_item = true, .text{fields.word, *text}};
  TRIFECTA_RETURN_IF_ERROR(ApplyFields(members, fields, &record));
  if (fields.whole_record) record.members[kValueMember] = {{"the record", object}};
  ItemObject entry;
  TRIFECTA_RETURN_IF_ERROR(ConvertRecord(record, fields, note, &entry));
  if (entry.item.id.empty())
    return Status(StatusCode::kInvalidItem, StrCat("no text in \"", fields.word, '"'));
  TRIFECTA_RETURN_IF_ERROR(ValidateItemParts(entry.item));
  return entry;
}

}  // namespace trifecta::net
