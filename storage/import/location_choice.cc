#include "storage/import/location_choice.h"

#include <algorithm>
#include <utility>

#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "storage/record/location_cell.h"

namespace trifecta {

void SplitLocationField(const RecordSample& sample, std::vector<std::string>* fields) {
  if (fields->size() != 1 || sample.Find(fields->front()) != nullptr) return;
  if (auto names = SplitCell(fields->front(), ","); names.size() == 2) *fields = std::move(names);
}

void CheckLocationFields(FieldChoice* choice) {
  std::vector<std::string>& fields = choice->fields.members[kLocationMember];
  if (fields.empty()) return;
  const LocationName first = MatchLocationName(fields[0]);
  if (fields.size() == 2) {
    if (first == LocationName::kLongitude &&
        MatchLocationName(fields[1]) == LocationName::kLatitude)
      fields[0].swap(fields[1]);
  } else if (first == LocationName::kLatitude || first == LocationName::kLongitude) {
    // With a decimal comma, it would pass for both.
    choice->doubt = {StrCat('\'', fields[0], "' is one coordinate"), Finding::kAmbiguity,
                     Finding::kOneCoordinate, kLocationMember.name};
  }
}

void GuessLocation(const RecordSample& sample, const LoadHistory& history, FieldChoice* choice) {
  const std::vector<SampledColumn>& columns = sample.columns();
  for (const SampledColumn& one : columns) {
    const bool is_reserved = one.location_name == LocationName::kReserved &&
                             (sample.is_json() || one.field != "geometry");
    if (!one.has_locations || !is_reserved) continue;
    const std::vector<std::string> field = {one.field};
    if (history.is_first || (history.stored && history.stored->members[kLocationMember] == field)) {
      choice->fields.members[kLocationMember] = field;
      return;
    }
  }
  const auto named = [&columns](LocationName name) {
    return std::ranges::find_if(columns, [name](const SampledColumn& one) {
      return one.location_name == name && one.figures > 0;
    });
  };
  const auto whole = std::ranges::find_if(columns, &SampledColumn::has_locations);
  const auto lat = named(LocationName::kLatitude), lon = named(LocationName::kLongitude);
  if (whole != columns.end()) {
    choice->unread_location = {whole->field};
  } else if (lat != columns.end() && lon != columns.end()) {
    choice->unread_location = {lat->field, lon->field};
  }
}

}  // namespace trifecta
