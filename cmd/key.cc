// `trifecta key`: signs a search key with a secret, or has a node sign it.
#include <cstdint>
#include <optional>
#include <string>

#include "cmd/cli/command.h"
#include "cmd/lifetime_options.h"
#include "cmd/tag_option.h"
#include "net/api/search_key.h"
#include "net/api/secret_file.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/json/json.h"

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
  scope.id = context.arguments().Value("id");
  if (context.arguments().Has("id") && (scope.id.empty() || !ValidatePrefix(scope.id).ok()))
    return InvalidArgument("--id: expected a short text in UTF-8, without control characters");
  return scope;
}

int PrintKey(Output& out, const std::string& key, std::optional<uint64_t> expires) {
  JsonWriter json;
  json.BeginObject().Key("key").String(key).Key("expires");
  (expires ? json.Number(*expires) : json.Null()).EndObject();
  out.Data((out.json() ? json.Take() : key) + "\n");
  return kExitDone;
}

int RequestKey(Context& local, const net::SearchScope& scope, uint64_t ttl,
               std::optional<uint64_t> expires) {
  if (scope.collections.size() != 1 || !scope.id.empty()) {
    return local.FailUsage(InvalidArgument(
        StrCat("--key-file is required ",
               scope.id.empty() ? "unless -C names one collection" : "with --id",
               ": give a copy of the nodes' search_key_file; with --create-secrets, that is the "
               "file search-secret in a node's data directory")));
  }
  // The command starts without settings, so that signing works even when they are wrong.
  const Process& process = local.process();
  const Result<Settings> settings =
      ResolveSettings(local.arguments(), process.environment, process.system_settings);
  if (!settings.ok())
    return local.out().Fail(
        {kExitUsage, "configuration", Escaped(settings.status().message()), ""});
  Context context(process, local.arguments(), *settings, &local.out());
  const Result<std::string> key = context.client().CreateKey(scope.collections[0], scope.tags, ttl);
  return key.ok() ? PrintKey(context.out(), *key, expires) : context.FailCall();
}

}  // namespace

int RunKey(Context& context) {
  const Arguments& arguments = context.arguments();
  uint64_t ttl = 0;
  std::optional<uint64_t> expires;
  if (arguments.Has("expires")) {
    const Result<uint64_t> lifetime = ParseLifetime("--expires", arguments.Value("expires"));
    if (!lifetime.ok()) return context.FailUsage(lifetime.status());
    ttl = *lifetime;
    expires = SystemClock()->WallMilliseconds() / 1000 + ttl;
  }
  const Result<net::SearchScope> scope = ScopeOfKey(context);
  if (!scope.ok()) return context.FailUsage(scope.status());
  if (!arguments.Has("key-file")) return RequestKey(context, *scope, ttl, expires);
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
  return PrintKey(out, key, expires);
}

}  // namespace trifecta::cmd
