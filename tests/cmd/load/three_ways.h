// Holds a preview and an upload of a file against what `trifecta load --items` has made of it.
#pragma once

#include <string>

#include "tests/cmd/live_node.h"

namespace trifecta::cmd {

// The collection `loaded` was created by a load of `file`. A preview must choose the same fields
// and show only items that the load has stored, and an upload by those fields must store the same
// items.
void CheckPreviewAndUpload(LiveNode* node, const std::string& loaded, const std::string& file);

}  // namespace trifecta::cmd
