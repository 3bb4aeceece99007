// Words into running daemons, as people load them.
#pragma once

#include <string>

#include "tests/bench/common/phrase_list.h"
#include "tests/bench/common/word_list.h"
#include "tests/bench/common/work_folder.h"

namespace trifecta::bench {

// Writes the words to a file in `folder`, a line each, and returns its path.
std::string WordsFile(const WordList& list, const WorkFolder& folder);
// The same for phrases, as "phrase TAB weight" lines.
std::string PhrasesFile(const PhraseList& list, const WorkFolder& folder);

// Runs `trifecta load` with a file, at the node at `address`. Dies when that fails.
void LoadByTool(const std::string& address, const std::string& file);

}  // namespace trifecta::bench
