// DNS names for a program that a test starts. Names that end in ".test" resolve to 127.0.0.1 with
// ports that the test chooses, so a port stands for an address.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tests/support/temp_dir.h"

namespace trifecta::test {

class MockNames {
 public:
  // Compiles tests/support/mock_resolver.c with `cc`, free of the build's sanitizer flags. Until
  // the first Set, lookups fail as if the name server were down.
  MockNames();

  // The variables that make a program use these names.
  std::map<std::string, std::string> environment() const;
  // Replaces all names atomically.
  void Set(const std::map<std::string, std::vector<uint16_t>>& names) const;

 private:
  TempDir directory_;
};

}  // namespace trifecta::test
