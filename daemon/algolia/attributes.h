// The members of a record that a parameter such as attributesToSnippet selects.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json.h"

namespace trifecta::daemon::algolia {

// An array of strings, its JSON text, or names with commas between them.
Result<std::vector<std::string>> ParseNameList(const JsonValue& list);

// Maps a path, such as `author.name`, to the number of words that are wanted of its strings. A path
// passes through arrays, and covers all that is below it. The longest one that applies counts.
class Attributes {
 public:
  static constexpr size_t kNone = 0, kWhole = SIZE_MAX;

  explicit Attributes(size_t unnamed) : unnamed_(unnamed) {}

  // A list of `*`, `PATH` and `-PATH`. For snippets, each may end in `:WORDS`.
  enum class Kind { kWholeStrings, kSnippets };
  static Result<Attributes> Parse(const JsonValue& list, Kind kind);

  bool empty() const { return unnamed_ == kNone && !has_paths(); }
  bool has_paths() const { return !words_.empty(); }
  // What `*` gives.
  size_t unnamed() const { return unnamed_; }
  size_t WordsOf(std::string_view path, size_t inherited) const;
  bool HasPathWithPrefix(std::string_view prefix) const;

 private:
  size_t unnamed_;
  std::map<std::string, size_t, std::less<>> words_;
};

}  // namespace trifecta::daemon::algolia
