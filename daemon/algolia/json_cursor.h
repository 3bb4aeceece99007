// Walks the source of a stored value without allocating. Values are valid JSON without white space;
// on any other text it stays within bounds and comes to an end.
#pragma once

#include <string>
#include <string_view>

namespace trifecta::daemon::algolia {

class JsonCursor {
 public:
  explicit JsonCursor(std::string_view json) : rest_(json) {}

  bool IsAt(char first) const { return rest_.starts_with(first); }
  // At an opening bracket, or after a member or element: moves to the next one. If there is none,
  // moves past the closing bracket and returns false.
  bool NextPart();
  // At a member: returns its quoted name, and moves to its value.
  std::string_view TakeName();
  // Returns the source of a whole value.
  std::string_view TakeValue();

 private:
  std::string_view rest_;
};

// The text of a JSON string. The view is of `quoted`, or of `room` if there are escapes.
std::string_view UnquoteJson(std::string_view quoted, std::string* room);

}  // namespace trifecta::daemon::algolia
