// Holds a preview and an upload of a file against what `trifecta load --items` has made of it.
#pragma once

#include <string>
#include <string_view>

#include "tests/cmd/live_node.h"
#include "tests/support/raw_client.h"

namespace trifecta::cmd {

// `path` begins with the name of a collection.
test::RawAnswer PostFile(LiveNode* node, std::string_view path, std::string_view file);

// The collection `loaded` was created by a load of `file`. A preview must choose the same fields
// and show only items that the load has stored, and an upload by those fields must store the same
// items.
void CheckPreviewAndUpload(LiveNode* node, const std::string& loaded, const std::string& file);

}  // namespace trifecta::cmd
