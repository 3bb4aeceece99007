// Synonyms as text: a table with a group in each line and comments after '#', or the API's JSON.
#pragma once

#include <string>
#include <vector>

#include "cmd/load/input.h"
#include "net/synonyms_json.h"

namespace trifecta::cmd {

// The node checks the limits. A failure names the input and the line. `lines` gets the line of each
// group, unless the text is JSON.
Result<net::SynonymGroups> ReadSynonymsFile(Input* input, std::vector<size_t>* lines = nullptr);

// The line that is read as `group`, without its end.
std::string SynonymsLine(const std::vector<std::string>& group);

}  // namespace trifecta::cmd
