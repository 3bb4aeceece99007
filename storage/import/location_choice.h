// Chooses the columns of a load's locations: one with both coordinates, or a latitude and a
// longitude.
#pragma once

#include <string>
#include <vector>

#include "storage/import/field_choice.h"
#include "storage/import/record_sample.h"

namespace trifecta {

// "lat,lon" names two columns, unless one has that name.
void SplitLocationField(const RecordSample& sample, std::vector<std::string>* fields);

// Puts the latitude first. Sets the doubt if only one coordinate is named.
void CheckLocationFields(FieldChoice* choice);

// Takes a column with a reserved name, unless earlier loads did not. Other likely columns become
// the `unread_location`.
void GuessLocation(const RecordSample& sample, const LoadHistory& history, FieldChoice* choice);

}  // namespace trifecta
