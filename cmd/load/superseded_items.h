// Removal of the lines of a batch that a later line of the same id replaces.
//
// A node gives all lines of a request one version, so it would keep the greatest and not the last.
#pragma once

#include "cmd/load/batch.h"

namespace trifecta::cmd {

// `batch` adds items and has a key per line. Superseded lines become empty, so that the others keep
// their numbers, and are counted in `kept`. A line without a weight takes that of the one it
// replaces.
void DropSupersededItems(Batch* batch);

}  // namespace trifecta::cmd
