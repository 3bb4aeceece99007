#include "tests/support/mock_names.h"

#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "tests/support/process.h"

namespace trifecta::test {

MockNames::MockNames() {
  ProcessOptions compiler;
  compiler.command = {"/usr/bin/env",
                      "cc",
                      "-shared",
                      "-fPIC",
                      "-o",
                      directory_.path() + "/resolver.so",
                      std::string(TRIFECTA_SOURCE) + "/tests/support/mock_resolver.c",
                      "-ldl"};
  const ProcessResult result = Run(compiler);
  if (result.status != 0)
    throw std::runtime_error("cannot compile the mock resolver: " + result.error);
}

std::map<std::string, std::string> MockNames::environment() const {
  return {{"LD_PRELOAD", directory_.path() + "/resolver.so"},
          {"MOCK_NAMES", directory_.path() + "/names"},
          {"ASAN_OPTIONS", "verify_asan_link_order=0"}};
}

void MockNames::Set(const std::map<std::string, std::vector<uint16_t>>& names) const {
  const std::string path = directory_.path() + "/names";
  {
    std::ofstream file(path + ".new");
    for (const auto& [name, ports] : names) {
      file << name;
      for (const uint16_t port : ports) file << ' ' << port;
      file << '\n';
    }
  }
  std::filesystem::rename(path + ".new", path);
}

}  // namespace trifecta::test
