// Chooses the fields of JSON objects, as table_choice.cc does for a table.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/import/field_choice.h"
#include "storage/import/json_layout.h"

namespace trifecta {

// The nested paths that a sample of JSON must look for.
std::vector<std::string> SampledPathsOf(const Fields& given, const LoadHistory& history);

// The first objects that `source` gives in that layout. `record_of`, unless it is null, finds the
// record inside a value.
RecordSample SampleJson(const Layout& layout, ByteSource source, const RecordRules& given,
                        const LoadHistory& history,
                        const std::function<std::string(std::string_view)>& record_of = nullptr);

// Adds a doubt if the sample lacks the id, text or weight that `given` names, or if most of the
// first `values` have an invalid weight. `are_rows`: see RecordText.
void CheckJsonChoice(std::span<const std::string> values, const RecordSample& sample,
                     const Fields& given, bool are_rows, FieldChoice* choice);

}  // namespace trifecta
