#include "storage/import/field_draft.h"

#include <algorithm>
#include <utility>

namespace trifecta {

FieldDraft::FieldDraft(const RecordSample& sample, const RecordRules& given,
                       const LoadHistory& history, TableUse use)
    : sample_(sample),
      given_(given),
      history_(history),
      use_(use),
      follows_((adds() || given.patches) && FollowsStoredFields(sample, given, history, use)),
      picks_public_(history.LeavesAllOpen(given) && adds() && sample.has_names()),
      choice_{given} {}

const SampledColumn* FieldDraft::FindUsual(std::initializer_list<std::string_view> names) const {
  for (const std::string_view name : names) {
    const auto found = Select([name](const Column& one) { return WordsOfName(one.name) == name; });
    if (!found.empty()) return found[0];
  }
  return nullptr;
}

bool FieldDraft::IsRead(const Column& column) const {
  const auto is_it = [&](std::string_view field) { return IsSameName(field, column.field); };
  for (const ItemMember& member : kItemMembers) {
    for (const std::string& field : fields_.members[member]) {
      if (member != kValueMember && is_it(FieldPath(member, field))) return true;
    }
  }
  return is_it(fields_.id) || is_it(fields_.word) || is_it(fields_.weight) ||
         std::ranges::any_of(fields_.joined, is_it) || std::ranges::any_of(fields_.id_parts, is_it);
}

bool FieldDraft::IsFreeText(const Column& column) const {
  return column.has_text() && !column.numbers.HasPrices() && !IsRead(column) &&
         FindName(fields_.values(), column.field).empty();
}

std::string FieldDraft::Label(const Column* column) {
  const bool is_number = column->field != column->name && ParseDecimal<size_t>(column->field);
  return is_number ? "column " + column->field : StrCat('\'', column->field, '\'');
}

void FieldDraft::Doubt(Finding reason, std::string Fields::*role, const Column* column) {
  reason.role = role == &Fields::id ? "id" : role == &Fields::word ? "text" : "weight";
  if (column != nullptr) reason.column = column->field;
  if (choice_.doubt.empty()) choice_.doubt = std::move(reason);
  if (column != nullptr) choice_.suggested.*role = fields_.*role = column->field;
}

const SampledColumn* FieldDraft::OfSource(std::string_view KnownExport::*role) const {
  const Column* const column =
      choice_.source == nullptr ? nullptr : sample_.Find(choice_.source->*role);
  return column != nullptr && !column->is_concealed ? column : nullptr;
}

bool FieldDraft::IsMass(const Column& column) const {
  if (!IsSameName(column.name, "weight")) return false;
  return (choice_.source != nullptr && !choice_.source->has_weights) ||
         FindUsual({"height", "width", "depth", "dimensions", "weight unit"}) != nullptr;
}

}  // namespace trifecta
