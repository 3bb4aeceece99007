// Merges the members of a partial record into a whole one.
#pragma once

#include <string>
#include <string_view>

#include "storage/record/derive.h"

namespace trifecta {

// The object in which `changes` replace their namesakes. Unlike a merge patch, this replaces a
// nested object as a whole, and stores null. A change of "a.b" goes into the object a, if there is
// one. A cell takes the type of the number or boolean that it replaces, and ends its variants.
std::string WithMembersReplaced(std::string_view object, RecordText changes);

}  // namespace trifecta
