#include "net/secret_file.h"

#include <algorithm>
#include <cstddef>

#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::net {

Result<std::vector<std::string>> ReadSecretLines(const std::string& path, std::string_view noun) {
  constexpr size_t kSecretBytesMax = 4096;  // fits into a request's head (net/limits.h)
  constexpr size_t kFileBytesMax = size_t{64} * 1024;
  constexpr std::string_view kSpace = " \t\r";
  const Result<std::string> bytes = ReadSmallFile(path, kFileBytesMax);
  if (!bytes.ok()) return bytes.status();
  std::vector<std::string> secrets;
  std::string_view rest = *bytes;
  if (rest.starts_with(kByteOrderMark)) rest.remove_prefix(kByteOrderMark.size());
  while (!rest.empty()) {
    std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    line = line.substr(0, line.find_last_not_of(kSpace) + 1);
    if (line.empty()) continue;
    line.remove_prefix(line.find_first_not_of(kSpace));
    const bool visible = std::ranges::all_of(line, [](char c) { return c > ' ' && c <= '~'; });
    if (!visible || line.size() > kSecretBytesMax) {
      return InvalidArgument(StrCat(path, " must contain one ", noun, " per line: up to ",
                                    kSecretBytesMax, " visible ASCII characters, without spaces"));
    }
    secrets.emplace_back(line);
  }
  if (secrets.empty()) return InvalidArgument(StrCat(path, " contains no ", noun));
  return secrets;
}

}  // namespace trifecta::net
