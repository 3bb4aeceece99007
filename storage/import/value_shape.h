// The names and types of the members of stored values, to which `load --update` fits its patches.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace trifecta {

// Values are valid JSON, or empty.
class ValueShape {
 public:
  void Observe(std::string_view value);
  // Spells each member as the stored ones do. If they are `cells`, which have no types, strings
  // become numbers or booleans where no stored value has a string.
  std::string Fit(std::string_view value, bool cells) const;
  std::vector<std::string> Members() const;
  // Whether a stored value is no object, so that the members of a patch would replace it.
  bool has_plain_values() const { return has_plain_values_; }

 private:
  struct Types {
    bool has_strings = false, has_literals = false;
    void Observe(std::string_view json);
    std::string_view Fit(std::string_view json) const;
  };

  Types whole_;
  bool has_plain_values_ = false;
  std::map<std::string, Types> members_;
};

}  // namespace trifecta
