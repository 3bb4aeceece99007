// What add, del, block and unblock share.
#pragma once

#include <functional>

#include "cmd/cli/command.h"
#include "storage/base/item.h"

namespace trifecta::cmd {

enum class WordChange { kAdd, kAddIfAbsent, kDelete, kBlock, kUnblock };

// Changes the words of the command line, or with "-" the lines of standard input.
int ChangeWords(Context& context, WordChange change);

// Whether the words of the command are the lines of standard input. Fails if it has others too.
Result<bool> ReadsWordsFromInput(const Arguments& arguments);
// Calls `visit` for each of those lines as it comes, until that returns false. Returns why the
// input ended early.
Status VisitInputLines(Context& context, const std::function<bool(const std::string&)>& visit);
// The exit status for such a failure, which it reports.
int FailToReadInput(Context& context, const Status& read);

// For --value: prints a string as it is, and anything else as JSON.
void PrintValue(Output* out, const std::string& word, const std::string& value);

// Sets the member as its option of `add` or `update` says. The option must be given.
Status ReadMemberOption(const Arguments& arguments, const ItemMember& member, Item* item);

// Those of the option --detail. A text may be empty.
Result<std::vector<Detail>> DetailsOfArguments(const Arguments& arguments);

// At most one of --value, --value-json and --no-value may be given.
Status CheckValueOptions(const Arguments& arguments);
// The JSON of the first two; empty without them.
Result<std::string> ValueOfArguments(const Context& context);

}  // namespace trifecta::cmd
