// Completion best first over HTTP, as pages ask for it, and the clicks that make phrases popular.
#pragma once

#include <string>

#include "tests/bench/common/phrase_list.h"
#include "tests/bench/common/work_folder.h"
#include "tests/bench/ranked_searches.h"

namespace trifecta::bench {

// Measures and prints bulk load, searches, adds and increments on one node and on three. `phrases`
// is the list as a file of "phrase TAB weight" lines. Each round starts new nodes and verifies
// their results against the list.
void MeasureDaemons(const WorkFolder& folder, const std::string& phrases, const PhraseList& list,
                    const TypedByLength& typed, size_t rounds);

// Loads the phrases into three nodes of this build and three of the daemon at `other`; has 64
// clients search, choose one phrase, and add words at each in short turns, 20 a round; and prints
// the medians of the turns' ratios. Those hold to some 3% where the machine's own speed changes by
// half within a minute.
void CompareDaemons(const WorkFolder& folder, const std::string& phrases,
                    const TypedByLength& typed, const std::string& other, size_t rounds);

}  // namespace trifecta::bench
