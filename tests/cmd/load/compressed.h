// Text compressed as the usual tools do it, for tests of inputs.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace trifecta::cmd {

enum class Compression { kNone, kGzip, kZstd, kXz, kBzip2, kLz4, kLzip };

// One member or frame of it. Throws when the library cannot.
std::string Compressed(std::string_view text, Compression compression);

// A tar archive of files with these names and texts; a name that ends with "/" is a folder. `old`:
// as tar made them before POSIX.
std::string Tar(const std::vector<std::pair<std::string, std::string>>& files, bool old = false);
std::string Zip(const std::vector<std::pair<std::string, std::string>>& files);

}  // namespace trifecta::cmd
