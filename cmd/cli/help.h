// Help and version, from the table of cmd/cli/grammar.h.
#pragma once

#include <string_view>

#include "cmd/cli/grammar.h"
#include "cmd/cli/output.h"

namespace trifecta::cmd {

// The help of `command`, or of the group ("cluster"), or of the whole program when it is null and
// the group empty. `whole`: with options, details and examples; else a screenful.
void PrintHelp(Output* out, const CommandSpec* command, std::string_view group, bool whole);

void PrintVersion(Output* out);

}  // namespace trifecta::cmd
