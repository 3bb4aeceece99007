// A wall clock for one node that a test can set while the node runs, through libfaketime.
#pragma once

#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <string>

#include "storage/base/text.h"
#include "tests/support/temp_dir.h"

namespace trifecta::faults {

class SettableClock {
 public:
  SettableClock() { Set("+0"); }

  // Says why not.
  static bool IsAvailable() {
    if (Library().empty()) std::cout << "skipped: there is no libfaketime (package faketime)\n";
    return !Library().empty();
  }

  // `offset` is from the right time, such as "+1h" or "-365d".
  void Set(const std::string& offset) const {
    std::ofstream(directory_.File("next")) << offset << '\n';
    std::filesystem::rename(directory_.File("next"), directory_.File("offset"));
  }

  // For FaultCluster::Start. The monotonic clocks remain the machine's.
  std::map<std::string, std::string> Environment() const {
    return {{"LD_PRELOAD", Library()},
            {"FAKETIME_TIMESTAMP_FILE", directory_.File("offset")},
            {"FAKETIME_NO_CACHE", "1"},
            {"FAKETIME_DONT_FAKE_MONOTONIC", "1"},
            {"FAKETIME_DISABLE_SHM", "1"}};
  }

 private:
  static std::string Library() {
    for (const char* machine : {"x86_64", "aarch64"}) {
      std::string path = StrCat("/usr/lib/", machine, "-linux-gnu/faketime/libfaketimeMT.so.1");
      if (std::filesystem::exists(path)) return path;
    }
    return "";
  }

  test::TempDir directory_;
};

}  // namespace trifecta::faults
