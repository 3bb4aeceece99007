// `trifecta key`: signs a search key without contacting a node.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "cmd/cli/command.h"
#include "cmd/lifetime_options.h"
#include "cmd/tag_option.h"
#include "net/json.h"
#include "net/search_key.h"
#include "net/secret_file.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

Result<net::SearchScope> ScopeOfKey(const Context& context) {
  net::SearchScope scope{context.settings().collections, context.arguments().Values("tag")};
  if (scope.collections.size() > net::kSearchKeyCollectionsMax) {
    return InvalidArgument(StrCat("-C names ", scope.collections.size(),
                                  " collections, and the limit for a key is ",
                                  net::kSearchKeyCollectionsMax));
  }
  TRIFECTA_RETURN_IF_ERROR(ValidateTagOptions(scope.tags));
  return scope;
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
    const Result<uint64_t> lifetime = ParseLifetime("--expires", arguments.Value("expires"));
    if (!lifetime.ok()) return context.FailUsage(lifetime.status());
    expires = SystemClock()->WallMilliseconds() / 1000 + *lifetime;
  }
  const Result<net::SearchScope> scope = ScopeOfKey(context);
  if (!scope.ok()) return context.FailUsage(scope.status());
  Output& out = context.out();
  const auto secrets = net::ReadSecretLines(arguments.Value("key-file"), "secret");
  if (!secrets.ok()) {
    return out.Fail({kExitUsage, "key_file", Escaped(secrets.status().message()), ""});
  }
  if (secrets->front().size() < net::kSearchSecretBytesAdvised) {
    out.Warn("the secret is short enough to be guessed; create one with: openssl rand -hex 32");
  }
  if (!scope->tags.empty() && scope->collections.empty()) {
    out.Warn("nodes will refuse this key: the default collection has no tags; add -C NAME");
  }

  const std::string key = net::SearchKeys(*secrets).Sign(expires, *scope);
  if (key.size() > net::kSearchKeyBytesMax) {
    return context.FailUsage(InvalidArgument(StrCat(
        "the key would be longer than ", net::kSearchKeyBytesMax, " bytes; use fewer tags")));
  }
  net::JsonWriter json;
  json.BeginObject().Key("key").String(key).Key("expires");
  (expires ? json.Number(*expires) : json.Null()).EndObject();
  out.Data((out.json() ? json.Take() : key) + "\n");
  return kExitDone;
}

}  // namespace trifecta::cmd
