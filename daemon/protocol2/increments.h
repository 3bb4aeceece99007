// Increments as a coordinator carries them out, in three steps: it reads what a quorum holds of the
// words (StatesOperation), has one owner of each add to that (IncrementOperation), and has the
// others store what has come of it (WriteOperation).
//
// The first step tells that owner of increments that it has missed. A weight that is set meanwhile,
// and that it has missed too, shows in the third: then all is done again, since what was added to
// the older weight is lost by then. Nothing else repeats an increment that an owner has added.
#pragma once

#include <span>
#include <vector>

#include "daemon/protocol2/incrementer.h"
#include "daemon/replication/operation.h"
#include "daemon/replication/stamper.h"

namespace trifecta::replication {

// Fills for each word its states before and after, as Incrementer::Apply. The words are distinct,
// at most kWriteEntriesMax, without a known state. `deadline` is absolute. kDiskFull, and
// what has nothing_done(): none was counted. Other errors: some may have been.
Status ApplyIncrements(std::span<const WordIncrement> words, bool existing, Millis deadline,
                       Stamper* stamper, const RunOperation& run, std::vector<Lookup>* before,
                       std::vector<Lookup>* after);

}  // namespace trifecta::replication
