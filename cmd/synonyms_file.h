// Synonyms as text: a table with a group in each line and comments after '#', or the API's JSON.
#pragma once

#include <string>
#include <vector>

#include "cmd/load/input.h"
#include "net/synonyms_json.h"

namespace trifecta::cmd {

// What a table says beside its groups.
struct SynonymSource {
  std::vector<size_t> numbers;      // by group
  std::vector<std::string> doubts;  // about members that may have been meant as several
};

// The node checks the limits. A failure names the input and the line.
Result<net::SynonymGroups> ReadSynonymsFile(Input* input, SynonymSource* lines = nullptr);

// The line that is read as `group`, without its end.
std::string SynonymsLine(const std::vector<std::string>& group);

}  // namespace trifecta::cmd
