// The texts that a cell or a JSON value lists.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"

namespace trifecta {

inline bool IsControl(char byte) { return static_cast<uint8_t>(byte) < 0x20 || byte == 0x7f; }
// Stand-ins for a missing cell.
inline constexpr std::string_view kPlaceholders[] = {"-1",   "-99", "-999", "-9999", "-",    "?",
                                                     "N/A",  "n/a", "#N/A", "NA",    "NULL", "null",
                                                     "None", "NaN", "nan",  "\\N"};

// None of these returns empty or null elements.

// Of a string, a number, a boolean, a wrapper of MongoDB such as {"$oid":"55f1"}, or an array of
// these. `json` is valid, or empty.
Result<std::vector<std::string>> TextsOfJson(std::string_view json);

// The same, but an object in an array stands for its name, as {"id":3,"name":"sale"} does.
Result<std::vector<std::string>> NamesOfJson(std::string_view json);

// Of ["a","b c"], or of PostgreSQL's {a,"b c"}. Nothing if the cell is neither, and a failure if
// the array is nested.
std::optional<Result<std::vector<std::string>>> TextsOfArrayCell(std::string_view cell);

// Without the spaces around them. An empty separator stands for ';', '|' and a comma that no space
// follows: "Washington, D.C." is one text.
std::vector<std::string> SplitCell(std::string_view cell, std::string_view separator);

}  // namespace trifecta
