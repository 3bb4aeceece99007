// The accents that folding takes from some letters, by which "pâté" differs from "pâte".
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace trifecta::storage {

// The accented letters from `begin` up to `end`, in lower case and composed. The combining marks
// that follow `end` belong to them. `text` is valid UTF-8.
std::u32string AccentsIn(std::string_view text, size_t begin, size_t end);

}  // namespace trifecta::storage
