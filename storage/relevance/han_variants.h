// Traditional Han characters and their simplified variants. The table is frozen: indexes hash
// simplified letters, and replicas must agree on them.
#pragma once

#include <string>
#include <string_view>

namespace trifecta::storage {

// Any other letter stays as it is.
char32_t Simplified(char32_t letter);
std::string Simplified(std::string_view letters);
// The other letters that are simplified to this one.
std::u32string_view TraditionalVariantsOf(char32_t letter);

}  // namespace trifecta::storage
