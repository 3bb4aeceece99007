// Writes the selected parts of a record in the record's shape, from their source text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/algolia/attributes.h"
#include "daemon/algolia/highlighter.h"

namespace trifecta::daemon::algolia {

class Projection {
 public:
  // Without a highlighter it copies the parts. With one it marks their strings, and omits the rest.
  // What `further` covers (storage/record/field_path.h) is selected, whatever the attributes say.
  // The pointers must outlive this object.
  Projection(const Attributes* attributes, Highlighter* highlighter, std::string* json,
             std::vector<std::string> further = {})
      : attributes_(*attributes),
        highlighter_(highlighter),
        json_(*json),
        further_(std::move(further)) {}

  bool selects_nothing() const { return attributes_.empty() && further_.empty(); }
  // The work done since the last call, in the steps of Deadline. The highlighter charges its own.
  size_t TakeSteps() { return std::exchange(steps_, 0); }

  // Appends a member of the record and a comma, unless nothing of it is selected.
  // `must_be_named`: `*` does not select it.
  void Append(std::string_view quoted_name, std::string_view value, bool must_be_named = false);

 private:
  struct Selection {
    size_t words;
    bool has_exceptions;  // a path names something further down
    size_t depth;
  };

  // If nothing of the value is selected, these append nothing and return false.
  bool AppendMember(std::string_view quoted_name, std::string_view value, Selection selection);
  bool AppendValue(std::string_view value, Selection selection);
  bool AppendContainer(std::string_view value, Selection selection);

  const Attributes& attributes_;
  Highlighter* const highlighter_;
  std::string& json_;
  const std::vector<std::string> further_;
  size_t steps_ = 0;
  std::string path_;  // of the current member with a final dot, as far as it has exceptions
  std::string unquoted_;
};

}  // namespace trifecta::daemon::algolia
