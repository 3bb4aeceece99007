#include "net/api/secret_file.h"

#include <algorithm>

#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::net {

bool HasFormOfSecret(std::string_view text) {
  return text.size() <= kSecretBytesMax &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

std::vector<std::string> AsciiLines(std::string_view bytes) {
  constexpr std::string_view kSpace = " \t\r";
  std::string narrow;
  if (bytes.size() % 2 == 0 && (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff"))) {
    for (size_t low = bytes.front() == '\xff' ? 2 : 3; low < bytes.size(); low += 2) {
      narrow.push_back(bytes[low ^ 1] == '\0' ? bytes[low] : '\x80');
    }
    bytes = narrow;
  }
  if (bytes.starts_with(kByteOrderMark)) bytes.remove_prefix(kByteOrderMark.size());
  const char line_end = bytes.find('\n') == std::string_view::npos ? '\r' : '\n';
  std::vector<std::string> lines;
  while (!bytes.empty()) {
    std::string_view line = bytes.substr(0, bytes.find(line_end));
    bytes.remove_prefix(std::min(line.size() + 1, bytes.size()));
    line = line.substr(0, line.find_last_not_of(kSpace) + 1);
    lines.emplace_back(line.substr(std::min(line.size(), line.find_first_not_of(kSpace))));
  }
  return lines;
}

Result<std::vector<std::string>> ReadSecretLines(const std::string& path, std::string_view noun) {
  constexpr size_t kFileBytesMax = size_t{64} * 1024;
  const Result<std::string> bytes = ReadSmallFile(path, kFileBytesMax);
  if (!bytes.ok()) return bytes.status();
  std::vector<std::string> secrets = AsciiLines(*bytes);
  std::erase(secrets, "");
  if (!std::ranges::all_of(secrets, HasFormOfSecret)) {
    return InvalidArgument(StrCat(path, " must contain one ", noun, " per line: up to ",
                                  kSecretBytesMax, " visible ASCII characters, without spaces"));
  }
  if (secrets.empty()) return InvalidArgument(StrCat(path, " contains no ", noun));
  return secrets;
}

}  // namespace trifecta::net
