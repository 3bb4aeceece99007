// Releases before 0.7.0 stored no sources of edits, so a column that a load's flag has read looks
// like a direct write. To show all such edits would reveal what those releases withheld, and to
// withhold them all would undo their patches. They alone are therefore judged by their content.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "storage/record/field_path.h"

namespace trifecta {

// The strings and numbers that only the hidden members of a record have.
class HiddenScalars {
 public:
  HiddenScalars() = default;
  HiddenScalars(std::string_view record, const PathSet& hidden);

  // Whether `text` has one, and not only inside a longer word or number.
  bool AreIn(std::string_view text) const;
  // Whether all of `text` is one, or an element of one that is a list.
  bool Include(std::string_view text) const;
  bool has_number() const;

 private:
  std::set<std::string> scalars_;
};

}  // namespace trifecta
