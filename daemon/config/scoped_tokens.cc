#include "daemon/config/scoped_tokens.h"

#include <cstddef>
#include <vector>

#include "net/api/secret_file.h"
#include "storage/base/ascii.h"
#include "storage/base/key.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

Status AddScopedLine(std::string_view line, ScopedTokens* tokens) {
  std::vector<std::string_view> fields;
  while (!line.empty() && !line.starts_with('#')) {
    fields.push_back(line.substr(0, line.find_first_of(" \t")));
    line = Trim(line.substr(fields.back().size()));
  }
  if (fields.empty()) return Status::Ok();
  if (fields.size() < 3 || (fields[1] != "read" && fields[1] != "write")) {
    return InvalidArgument("expected TOKEN read|write PATTERN..., separated by spaces");
  }
  if (!net::HasFormOfSecret(fields[0])) {
    return InvalidArgument(
        StrCat("a token must have up to ", net::kSecretBytesMax, " visible ASCII characters"));
  }
  const auto permission = fields[1] == "read" ? net::Permission::kRead : net::Permission::kWrite;
  net::Grant& grant = (*tokens)[std::string(fields[0])];
  for (size_t i = 2; i < fields.size(); ++i) {
    std::string_view name = fields[i];
    const bool is_prefix = name.ends_with('*');
    if (is_prefix) name.remove_suffix(1);
    if (!name.empty() && !ValidateCollectionName(name).ok()) {
      return InvalidArgument(StrCat(
          "pattern ", i - 1,
          " must be a collection name (a-z, 0-9, '_', '.', '-'), or a prefix followed by *"));
    }
    grant.rules.push_back({permission, std::string(name), is_prefix});
  }
  return Status::Ok();
}

}  // namespace

Result<ScopedTokens> ParseScopedTokens(std::string_view bytes) {
  ScopedTokens tokens;
  const std::vector<std::string> lines = net::AsciiLines(bytes);
  for (size_t i = 0; i < lines.size(); ++i) {
    TRIFECTA_RETURN_IF_ERROR(AddScopedLine(lines[i], &tokens).WithContext(StrCat("line ", i + 1)));
  }
  return tokens;
}

Result<ScopedTokens> ReadScopedTokens(const std::string& path) {
  constexpr size_t kScopedFileBytesMax = size_t{1} << 20;
  if (path.empty()) return ScopedTokens();
  const Result<std::string> bytes = ReadSmallFile(path, kScopedFileBytesMax);
  if (!bytes.ok()) return bytes.status();
  Result<ScopedTokens> tokens = ParseScopedTokens(*bytes);
  if (!tokens.ok()) return tokens.status().WithContext(path);
  return tokens;
}

}  // namespace trifecta::daemon
