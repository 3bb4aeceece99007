#include "storage/record/json_fields.h"

#include <algorithm>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/record/cell_list.h"
#include "storage/record/column_names.h"
#include "storage/record/record_tags.h"
#include "storage/record/weight_column.h"

namespace trifecta {
namespace {

// A member that only resembles the path would cost its tenant the record without a word.
Status FindExactTag(const std::vector<MemberText>& members, RecordField* field) {
  Result<std::string> values = FindExactValues(members, field->name);
  if (!values.ok()) return values.status();
  if (values->empty() && field->content.find_first_not_of("[] \t\r\n") != std::string_view::npos) {
    return {StatusCode::kInvalidItem,
            StrCat('"', field->name, "\": an exact tag needs this very path; spell each name as ",
                   "the fields do, and nest an object for each dot or for none")};
  }
  field->exact_values = std::move(*values);
  field->is_json = true;
  if (field->content.empty() && !field->exact_values.empty()) field->content = "[]";  // not absent
  return Status::Ok();
}

RecordField FieldOf(const std::vector<MemberText>& members, std::string_view path, Record* record) {
  std::string_view parent;
  const Result<std::string_view> member = FindMember(members, path, &parent);
  if (!member.ok()) return {.name = path, .content = {}, .problem = member.status()};
  // The cells of a row are its own strings. All else is JSON that a merge has put there.
  if (record->is_json || !member->starts_with('"') || !parent.empty())
    return {.name = path, .content = *member, .is_json = !member->empty()};
  if (member->find('\\') == std::string_view::npos)
    return {path, member->substr(1, member->size() - 2)};
  const Result<JsonValue> cell = ParseJson(*member);
  if (!cell.ok())
    return {
        .name = path, .content = {}, .problem = cell.status().WithContext(StrCat('"', path, '"'))};
  return {path, record->cells.emplace_front(cell->string())};
}

// Nothing tells which of the record's further cells belong to which tenant.
Status CheckVariantsAgree(const std::vector<MemberText>& members, std::string_view path) {
  const Result<std::string_view> cells = FindMember(members, StrCat(path, kVariantsSuffix));
  if (cells.ok() && cells->empty()) return Status::Ok();
  return {StatusCode::kInvalidItem,
          StrCat("a variant has another '", path,
                 "', which is an exact tag; load that row again with an id and a text of its own")};
}

void AddVariants(const std::vector<MemberText>& members, const RecordRules& fields,
                 const ItemMember& member, Record* record) {
  for (const std::string_view field : fields.members[member]) {
    const std::string_view path = FieldPath(member, field);
    const Result<std::string_view> cells = FindMember(members, StrCat(path, kVariantsSuffix));
    if (!cells.ok() || cells->empty() || (member == kTagsMember && fields.IsExact(field))) continue;
    record->members[member].push_back({.name = path,
                                       .content = *cells,
                                       .tag_name = field.substr(0, field.find('=')),
                                       .is_json = true});
  }
}

Status ReadWeightOf(const RecordField& field, const RecordRules& fields, const NoteSink& note,
                    Record* record) {
  const double scale = fields.WeightScale();
  if (!record->is_json && !field.is_json) {
    const std::string_view cell = Trim(field.content);
    if (cell.empty() || IsWeightPlaceholder(cell)) return Status::Ok();
    const Result<uint64_t> weight = WeightColumn::ParseAlone(cell, fields.decimal, scale);
    if (weight.ok()) record->weight = *weight;
    return weight.status();
  }
  Status exact = ReadJsonWeight(field.content, &record->weight);
  if (scale == 1 && (exact.ok() || !fields.items)) return exact;
  if (field.content.starts_with('[')) return exact;
  const auto texts = TextsOfJson(field.content);
  if (!texts.ok()) return exact;
  if (texts->empty() ||
      (record->leniency != Leniency::kNone && IsWeightPlaceholder(texts->front())))
    return Status::Ok();
  record->weight = RoundedWeight(texts->front(), scale);
  if (!record->weight) return exact.ok() ? WeightOf(-1).status() : exact;
  if (scale == 1) note({std::string(kRoundedWeightsNote)});
  return Status::Ok();
}

}  // namespace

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
  const std::string_view flat = find(path);
  // Names may have dots too.
  for (size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.', dot + 1)) {
    const std::string_view outer = find(path.substr(0, dot)), rest = path.substr(dot + 1);
    if (outer.empty()) continue;
    const Result<std::string_view> nested = flat.empty() ? flat : FindMember(outer, rest);
    if (flat.empty() || !nested.ok() || !nested->empty()) return FindMember(outer, rest, parent);
  }
  if (!flat.empty()) return flat;
  if (parent != nullptr && path.find('.') != std::string_view::npos) *parent = {};
  return std::string_view();
}

Result<std::vector<std::string_view>> FindMembers(const std::vector<MemberText>& members,
                                                  std::string_view path) {
  const Result<std::string_view> one = FindMember(members, path);
  if (!one.ok()) return one.status();
  if (!one->empty()) return std::vector{*one};
  std::vector<std::string_view> all;
  Result<std::string_view> outer = std::string_view();
  size_t dot = 0;
  while (outer.ok() && outer->empty() && (dot = path.find('.', dot + 1)) != std::string_view::npos)
    outer = FindMember(members, path.substr(0, dot));
  if (!outer.ok() || outer->empty()) return all;
  for (const std::string_view part :
       outer->starts_with('[') ? JsonParts(*outer) : std::vector{*outer}) {
    const auto inner = FindMembers(MembersOf(part), path.substr(dot + 1));
    if (!inner.ok()) return inner.status();
    all.insert(all.end(), inner->begin(), inner->end());
  }
  return all;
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

Status ApplyFields(const std::vector<MemberText>& members, const RecordRules& fields,
                   const NoteSink& note, Record* record) {
  if (fields.has_weight()) {
    const RecordField weight = FieldOf(members, fields.weight, record);
    record->weight_problem =
        weight.problem.ok() ? ReadWeightOf(weight, fields, note, record) : weight.problem;
    if (record->leniency == Leniency::kNone) TRIFECTA_RETURN_IF_ERROR(record->weight_problem);
  }
  if (!fields.id.empty()) record->id = FieldOf(members, fields.id, record);
  for (const std::string& path : fields.id_parts)
    record->id_parts.push_back(FieldOf(members, path, record));
  for (const std::string& path : fields.joined)
    record->joined.push_back(FieldOf(members, path, record));
  const bool has_variants = !record->is_json && std::ranges::any_of(members, [](const auto& one) {
    return one.name.ends_with(kVariantsSuffix);
  });
  for (const ItemMember& member : kItemMembers) {
    for (const std::string_view field : fields.members[member]) {
      RecordField found = FieldOf(members, FieldPath(member, field), record);
      found.tag_name = field.substr(0, field.find('='));
      std::vector<RecordField>& parts = record->members[member];
      const bool is_cell = !record->is_json && !found.is_json && !found.content.empty();
      const bool looks_inside = !is_cell && found.problem.ok();
      const bool is_exact = member == kTagsMember && fields.IsExact(field);
      if (is_exact && has_variants && found.problem.ok())
        found.problem = CheckVariantsAgree(members, found.name);
      if (is_exact && looks_inside && found.problem.ok()) {
        found.problem = FindExactTag(members, &found);
      } else if (!is_exact && looks_inside && found.content.empty() &&
                 member.type != ItemMember::kJson &&
                 found.name.find('.') != std::string_view::npos) {
        const auto all = FindMembers(members, found.name);
        found.problem = all.status();
        for (const std::string_view one : all.ok() ? *all : std::vector<std::string_view>()) {
          parts.push_back(
              {.name = found.name, .content = one, .tag_name = found.tag_name, .is_json = true});
          if (member.type == ItemMember::kLocation) break;
        }
        if (all.ok() && !all->empty()) continue;
      }
      parts.push_back(std::move(found));
    }
    if (has_variants && ReadsVariants(member)) AddVariants(members, fields, member, record);
  }
  return Status::Ok();
}

Result<ItemObject> ItemOfRecord(std::string_view object, const std::vector<MemberText>& members,
                                const RecordRules& fields, const NoteSink& note, Record record) {
  object = WithoutJsonSpace(object);
  if (!object.starts_with('{')) return InvalidArgument("the record is not an object");
  record.is_item = true;
  if (!fields.word.empty()) record.text = FieldOf(members, fields.word, &record);
  if (record.text.is_json && (record.text.content == "true" || record.text.content == "false"))
    record.text.problem = {StatusCode::kInvalidItem,
                           StrCat('"', fields.word, "\": not a string or a number")};
  TRIFECTA_RETURN_IF_ERROR(ApplyFields(members, fields, note, &record));
  if (fields.whole_record)
    record.members[kValueMember] = {{.name = "the record", .content = object, .is_json = true}};
  ItemObject entry;
  TRIFECTA_RETURN_IF_ERROR(ConvertRecord(record, fields, note, &entry));
  if (record.leniency == Leniency::kAll) return entry;
  if (entry.item.id.empty())
    return Status(StatusCode::kInvalidItem, StrCat("no text in \"", fields.word, '"'));
  TRIFECTA_RETURN_IF_ERROR(ValidateItemParts(entry.item));
  return entry;
}

}  // namespace trifecta
