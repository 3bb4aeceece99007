// What the synonyms, the pins and the blocked terms of a collection have in common: all are
// compiled from groups of strings.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace trifecta::storage {

inline constexpr size_t kRuleBytesMax = 64 << 10;  // of all strings of the synonyms, or the pins

class Rules {
 public:
  using Groups = std::vector<std::vector<std::string>>;

  // As they were given.
  const Groups& groups() const { return groups_; }

 protected:
  Groups groups_;
};

}  // namespace trifecta::storage
