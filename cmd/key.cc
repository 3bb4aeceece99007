// `trifecta key`: signs a search key without contacting a node.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/cli/command.h"
#include "net/json.h"
#include "net/search_key.h"
#include "storage/base/clock.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// In seconds.
Result<uint64_t> ParseKeyLifetime(std::string_view text) {
  constexpr std::pair<char, uint64_t> kUnits[] = {{'s', 1}, {'m', 60}, {'h', 3600}, {'d', 86'400}};
  for (const auto& [unit, seconds] : kUnits) {
    if (!text.ends_with(unit)) continue;
    const uint32_t number = ParseDecimal<uint32_t>(text.substr(0, text.size() - 1)).value_or(0);
    if (number > 0) return number * seconds;
  }
  return InvalidArgument(
      StrCat("--expires ", Quoted(text), ": expected a duration such as 90s, 15m, 1h or 30d"));
}

// The first secret, by the daemon's rules for search_key_file.
Result<std::string> ReadSigningSecret(const std::string& path) {
  constexpr size_t kFileBytesMax = size_t{64} * 1024;
  const Result<std::string> file = ReadSmallFile(path, kFileBytesMax);
  if (!file.ok()) return file.status();
  const size_t begin = file->find_first_not_of(" \t\r\n");
  if (begin == std::string::npos) return InvalidArgument(StrCat(path, " contains no secret"));
  std::string secret = file->substr(begin, file->find('\n', begin) - begin);
  secret.erase(secret.find_last_not_of(" \t\r") + 1);
  for (const char c : secret) {
    if (c > ' ' && c <= '~') continue;
    return InvalidArgument(StrCat(
        path, " must contain one secret per line: visible ASCII characters, without spaces"));
  }
  return secret;
}

}  // namespace

int RunKey(Context& context) {
  const Arguments& arguments = context.arguments();
  if (!arguments.Has("key-file")) {
    return context.FailUsage(
        InvalidArgument("--key-file is required: give a copy of the nodes' search_key_file"));
  }
  std::optional<uint64_t> expires;
  if (arguments.Has("expires")) {
    const Result<uint64_t> lifetime = ParseKeyLifetime(arguments.Value("expires"));
    if (!lifetime.ok()) return context.FailUsage(lifetime.status());
    expires = SystemClock()->WallMilliseconds() / 1000 + *lifetime;
  }
  Output& out = context.out();
  const Result<std::string> secret = ReadSigningSecret(arguments.Value("key-file"));
  if (!secret.ok())
    return out.Fail({kExitUsage, "key_file", Escaped(secret.status().message()), ""});
  if (secret->size() < net::kSearchSecretBytesAdvised) {
    out.Warn("the secret is short enough to be guessed; create one with: openssl rand -hex 32");
  }

  const std::string key = net::SearchKeys({&*secret, 1}).Sign(expires);
  net::JsonWriter json;
  json.BeginObject().Key("key").String(key).Key("expires");
  (expires ? json.Number(*expires) : json.Null()).EndObject();
  out.Data((out.json() ? json.Take() : key) + "\n");
  return kExitDone;
}

}  // namespace trifecta::cmd
