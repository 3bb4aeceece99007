// Hints for users who type the commands of other stores.
#pragma once

#include <string_view>

namespace trifecta::cmd {

// For a name that other stores have ("put"), the command that does the same here ("'add'"), as the
// end of "did you mean"; "" for any other name.
std::string_view CommandLike(std::string_view foreign);

}  // namespace trifecta::cmd
