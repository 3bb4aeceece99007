// What add, del, block and unblock share.
#pragma once

#include "cmd/cli/command.h"

namespace trifecta::cmd {

enum class WordChange { kAdd, kAddIfAbsent, kDelete, kBlock, kUnblock };

// Changes the words of the command line, or with "-" the lines of standard input.
int ChangeWords(Context& context, WordChange change);

}  // namespace trifecta::cmd
