// Judges a history (tests/sim/history.h): whether the cluster kept its word.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tests/sim/history.h"
#include "tests/sim/word_timeline.h"

namespace trifecta::sim {

enum class Rule : uint8_t {
  // Rules for answers.
  kWordLost,          // not found, although its adding was acknowledged before
  kDeleteUndone,      // found, although its deletion was acknowledged before
  kWordFromNowhere,   // found, although nobody had added it
  kReadersDisagree,   // two reads after the same writes found different things
  kSearchOutOfOrder,  // a search's words unsorted, twice, too many, or not what was asked for
  kWrongCount,        // more or fewer than there can have been
  kWrongBefore,       // a write said wrongly whether the word was there before it
  kLate,              // an answer after its deadline
  // Rules for the state of a cluster in the end; tests/sim/sim_cluster.h finds these.
  kReplicasDiffer,  // owners of a partition hold different entries, long after all healed
  kDigestWrong,     // a digest is not that of what is stored
  kRingsDiffer,     // two nodes have different rings of one epoch
  kNotServing,      // a request fails although every node is well
  kDoesNotStart,    // a node does not start from what it has left on its disk
  kVersionTwice,    // two writes were given the same version
  // Rules for named collections; tests/sim/collections/collection_checker.h finds these.
  kValueLost,           // a word lacks the value that was acknowledged, or is missing
  kBlockUndone,         // a word is not blocked, although its block was acknowledged
  kTwoWinners,          // two conditional inserts of a word succeeded, with no delete between
  kWinnerOverwritten,   // a word has the value of an insert that did not succeed
  kCollectionLost,      // not found, although a write or publish was acknowledged
  kDroppedReturns,      // a generation is in use after its drop or replacement was acknowledged
  kPartialGeneration,   // a read during a drop or publish found only a part of the old words
  kCollectionsCross,    // a result has an entry of another collection or generation
  kDeadGenerationKept,  // a node stores a dead generation, long after all healed
  kItemMissed,          // a search omits an item that matches and belongs on its page
  kWrongWeight,         // an item has a weight that its writes cannot have left
  kNoOrder,             // a key's writes, updates and lookups have no order that respects real time
  kPatchLost,           // an item lacks the member that an acknowledged patch has set
  kPartLost,            // a word has another value or expiry than the last write that named it
  kFailedWriteReturns,  // a write that got an error shows after its acknowledged repeat
  kAbandonedWriteReturns,  // the same, for one whose client has left
};
std::string_view RuleName(Rule rule);

struct Violation {
  Rule rule;
  std::string text;  // what was found, and the operations that say otherwise
};

struct CheckOptions {
  Millis grace = 0;  // how much later than its deadline an answer may come
  // What writes say of the time before them is exact. It need not be where a write was sent twice,
  // since the ring changed, and the reply to the first sending was lost.
  bool exact_before = true;
  Millis failure_wait = 0;  // how much later still the failure of a write may
};

// All faults of the answers, in the order of the history; some milliseconds for some thousands of
// operations.
std::vector<Violation> CheckHistory(const History& history, const CheckOptions& options = {});

// True when one of them is of `rule`.
bool Has(const std::vector<Violation>& violations, Rule rule);
// All of them for people, a paragraph each; the first few of many.
std::string ToText(const std::vector<Violation>& violations);

}  // namespace trifecta::sim
