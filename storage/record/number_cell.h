// The number that a cell or a JSON value gives, and the JSON of an item's numbers.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/numbers.h"

namespace trifecta {

// Of a finite number with this decimal mark or a point; of true and false, which are 1 and 0; and
// of an ISO 8601 date, in seconds since 1970. DO NOT CHANGE: the weights of `order` depend on it.
std::optional<double> NumberOfText(std::string_view text, char decimal = '.');
// The same for valid JSON, also in a string. An array gives none.
std::optional<double> NumberOfJson(std::string_view json, char decimal = '.');
// The same, but an array gives those of its elements.
NumberSpan SpanOfJson(std::string_view json, char decimal = '.');

// The field of the member `numbers`, from its valid JSON. Null stands for no number. Appends all
// names to `names`, unless that is null. Fails with kInvalidItem.
Result<std::string> ParseNumbers(std::string_view json, std::vector<std::string>* names = nullptr);
// Appends the JSON of that field, as in {"price":9.5,"size":[38,44]}.
void AppendNumbers(std::string* to, std::string_view field);

}  // namespace trifecta
