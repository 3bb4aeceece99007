// What matching an item with a query has found. A page carries it, so that merges, cursors and
// highlights need not match the item again. It is never stored or sent.
#pragma once

#include <cstdint>

namespace trifecta::storage {

struct MatchMark {
  enum Kind : uint8_t {
    kText,     // these bytes of the text or alias have matched
    kDetails,  // these bytes of the details
    kMissing,  // the item lacks these terms of the query
  };

  Kind kind;
  uint16_t begin, end;

  bool operator==(const MatchMark&) const = default;
};

struct Grading {
  // As in SortKey.
  uint64_t score = 0;
  uint32_t length = 0;
  uint8_t tier = 0;

  // The rest, and the marks, exist only with relevance. By weight, the index alone finds the keys.
  uint8_t text = 0;             // the index of the text or alias with the most terms
  uint8_t typos = 0;            // the most that any term needs
  bool is_phrase = false;       // the terms are consecutive words, and all but the last are whole
  bool is_partial = false;      // a term matches in pieces
  bool has_whole_last = false;  // the factor

  bool operator==(const Grading&) const = default;
};

}  // namespace trifecta::storage
