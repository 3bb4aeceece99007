// Unicode's composed form, in which a letter and its accent are one character.
#pragma once

#include <string>

namespace trifecta {

// Invalid UTF-8 is returned unchanged.
std::string InNfc(std::string text);

}  // namespace trifecta
