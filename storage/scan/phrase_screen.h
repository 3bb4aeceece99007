// Rules out, by their word records, most rows whose texts lack the phrase of a query. The others
// must still be read, because a record has neither punctuation nor the end of the text.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "storage/index/token_trie.h"
#include "storage/query/clause.h"

namespace trifecta::storage {

class PhraseScreen {
 public:
  // `phrase` is a clause of that kind. `part` must outlive this object.
  PhraseScreen(const Clause& phrase, const SegmentPart* part);

  bool Passes(uint32_t rank) const;

 private:
  const SegmentPart& part_;
  const bool begins_text_;
  // For each word of the phrase, those of the part that it may be. Nothing: it may be anything.
  std::vector<std::optional<WordSpan>> words_;
};

}  // namespace trifecta::storage
