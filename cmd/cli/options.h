// Parses a command line (CLI11, in options.cc alone) by the table of cmd/cli/grammar.h. Every value
// stays the text that was typed; the command that uses it checks it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/grammar.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

struct Arguments {
  const CommandSpec* command = nullptr;  // null: none was given (-h, --help and -V need none)
  std::string group;                     // "cluster" when it stands alone
  std::vector<std::string> positional;   // words, files
  size_t before_dashes = 0;  // how many came before "--"; the others are words in any case
  // Values by key ("limit"); of a flag one empty value for each time it was given.
  std::map<std::string, std::vector<std::string>, std::less<>> options;

  bool Has(std::string_view key) const { return options.contains(key); }
  // The last value given, or `otherwise`.
  std::string Value(std::string_view key, std::string_view otherwise = {}) const;
  // All values, in the order in which they were given.
  std::vector<std::string> Values(std::string_view key) const;
  // The last one as a number; kInvalidArgument when it is not a number, or out of range.
  Result<uint64_t> Number(std::string_view key, uint64_t otherwise, uint64_t min,
                          uint64_t max) const;
};

// `arguments` without the program's name. kInvalidArgument with one sentence ("unknown command
// 'serch'; did you mean 'search'?") for anything that the grammar does not know. `command` and
// `group` of `parsed` are set as far as they were understood, for the hint that follows the error.
Status ParseArguments(const std::vector<std::string>& arguments, Arguments* parsed);

// Whether the flag is among `arguments`, which may not parse: an error has to know about --json.
bool MentionsFlag(const std::vector<std::string>& arguments, std::string_view flag);

}  // namespace trifecta::cmd
