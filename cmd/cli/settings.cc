#include "cmd/cli/settings.h"

#include <algorithm>
#include <charconv>

#include "cmd/cli/settings_file.h"
#include "storage/base/ascii.h"
#include "storage/base/key.h"
#include "storage/base/small_file.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// The settings by every name that they have.
struct Name {
  std::string_view key;     // in a file
  std::string_view option;  // without its dashes
  std::string_view environment;
};
constexpr Name kNodes{"nodes", "node", "TRIFECTA_NODES"};
constexpr Name kConsistency{"consistency", "consistency", "TRIFECTA_CONSISTENCY"};
constexpr Name kTimeout{"timeout", "timeout", "TRIFECTA_TIMEOUT"};
constexpr Name kTokenFile{"token_file", "token-file", "TRIFECTA_TOKEN_FILE"};
constexpr Name kCaFile{"ca_file", "ca", "TRIFECTA_CA_FILE"};
constexpr Name kCollection{"", "collection", "TRIFECTA_COLLECTION"};  // in no file
constexpr std::string_view kKeys[] = {kNodes.key, kConsistency.key, kTimeout.key, kTokenFile.key,
                                      kCaFile.key};

struct Value {
  std::string text;
  std::string source;  // for errors: "option --timeout", "TRIFECTA_TIMEOUT", "FILE:LINE"
};

Status Wrong(const Value& value, std::string_view text) {
  return {StatusCode::kInvalidArgument, StrCat(value.source, ": ", text)};
}

// Where values come from; the first source that has a value wins.
class Sources {
 public:
  Sources(const Arguments& arguments, const GetEnvironment& environment)
      : arguments_(arguments), environment_(environment) {}

  Status ReadFiles(const std::string& system_file) {
    if (const auto named = FromCommand({"", "config", "TRIFECTA_CONFIG"})) {
      return ReadFile(named->text, true).WithContext(named->source);
    }
    if (const std::string user = UserFile(); !user.empty()) {
      TRIFECTA_RETURN_IF_ERROR(ReadFile(user, false));
    }
    return ReadFile(system_file, false);
  }

  std::optional<Value> Find(const Name& name) const {
    if (auto value = FromCommand(name)) return value;
    for (const FileSetting& setting : file_settings_) {
      if (setting.key == name.key) return Value{setting.value, setting.source};
    }
    return {};
  }

 private:
  std::optional<std::string> Environment(std::string_view name) const {
    auto value = environment_(std::string(name));
    return value && value->empty() ? std::nullopt : value;
  }

  std::optional<Value> FromCommand(const Name& name) const {
    if (arguments_.Has(name.option)) {
      const bool repeatable = name.option == kNodes.option;
      return Value{
          repeatable ? StrJoin(arguments_.Values(name.option), ",") : arguments_.Value(name.option),
          StrCat("option --", name.option)};
    }
    if (auto value = Environment(name.environment)) {
      return Value{*value, std::string(name.environment)};
    }
    return {};
  }

  std::string UserFile() const {
    if (auto folder = Environment("XDG_CONFIG_HOME")) return *folder + "/trifecta/config.toml";
    if (auto home = Environment("HOME")) return *home + "/.config/trifecta/config.toml";
    return "";
  }

  // Settings of an earlier file come first, so they count.
  Status ReadFile(const std::string& path, bool must_exist) {
    auto settings = ReadSettingsFile(path, kKeys);
    if (settings.ok()) {
      for (FileSetting& setting : *settings) file_settings_.push_back(std::move(setting));
      return Status::Ok();
    }
    // A file that the user did not name may be absent, or not ours to read.
    const StatusCode code = settings.status().code();
    const bool absent = code == StatusCode::kNotFound || code == StatusCode::kPermissionDenied;
    return !must_exist && absent ? Status::Ok() : settings.status();
  }

  const Arguments& arguments_;
  const GetEnvironment& environment_;
  std::vector<FileSetting> file_settings_;
};

Status SetNodes(const Value& value, Settings* settings) {
  for (const std::string& item : SplitAtCommas(value.text)) {
    auto endpoint = net::ParseNodeUrl(item);
    if (!endpoint.ok()) return Wrong(value, endpoint.status().message());
    settings->nodes.push_back(std::move(*endpoint));
  }
  if (settings->nodes.empty()) return Wrong(value, "no node specified; use HOST or HOST:PORT");
  settings->nodes_named = true;
  return Status::Ok();
}

Status SetConsistency(const Value& value, Settings* settings) {
  if (value.text != "one" && value.text != "quorum" && value.text != "all") {
    return Wrong(value,
                 StrCat("'", value.text, "' is not a consistency level; use one, quorum or all"));
  }
  settings->consistency = value.text;
  return Status::Ok();
}

Status SetTimeout(const Value& value, Settings* settings) {
  auto timeout = ParseDuration(value.text);
  if (!timeout.ok()) return Wrong(value, timeout.status().message());
  settings->timeout = *timeout;
  return Status::Ok();
}

Status SetToken(const Value& value, Settings* settings) {
  auto text = ReadSmallFile(value.text, kSettingsBytesMax);
  if (!text.ok()) return text.status().WithContext(value.source);
  if (text->starts_with(kByteOrderMark)) text->erase(0, kByteOrderMark.size());
  settings->token = text->substr(0, text->find('\n'));
  while (!settings->token.empty() && settings->token.back() <= ' ') settings->token.pop_back();
  if (settings->token.empty()) return Wrong(value, StrCat(value.text, " does not contain a token"));
  for (const char c : settings->token) {
    if (c <= ' ' || c == 0x7f)
      return Wrong(
          value, StrCat(value.text, " does not contain a valid token: whitespace is not allowed"));
  }
  return Status::Ok();
}

// Whom to trust behind https://: the CA that was named, else those of the system.
Status SetTls(const std::optional<Value>& ca_file, Settings* settings) {
  const bool wanted = std::any_of(settings->nodes.begin(), settings->nodes.end(),
                                  [](const net::Endpoint& node) { return node.tls; });
  if (!wanted && ca_file && ca_file->source == StrCat("option --", kCaFile.option)) {
    return Wrong(
        *ca_file,
        StrCat(
            "no node uses TLS, so words and token would be sent unencrypted; use --node https://",
            settings->nodes.front().HostAndPort(), settings->nodes.front().path));
  }
  if (!wanted) return Status::Ok();
  auto tls = net::TlsContext::ForClient(ca_file ? ca_file->text : "");
  if (!tls.ok()) return ca_file ? Wrong(*ca_file, tls.status().message()) : tls.status();
  settings->tls = std::move(*tls);
  return Status::Ok();
}

}  // namespace

Result<Settings> ResolveSettings(const Arguments& arguments, const GetEnvironment& environment,
                                 const std::string& system_file) {
  Sources sources(arguments, environment);
  TRIFECTA_RETURN_IF_ERROR(sources.ReadFiles(system_file));
  Settings settings;
  using Set = Status (*)(const Value&, Settings*);
  constexpr std::pair<Name, Set> kSettings[] = {{kNodes, SetNodes},
                                                {kConsistency, SetConsistency},
                                                {kTimeout, SetTimeout},
                                                {kTokenFile, SetToken}};
  for (const auto& [name, set] : kSettings) {
    const auto value = sources.Find(name);
    if (!value) continue;
    TRIFECTA_RETURN_IF_ERROR(set(*value, &settings));
    settings.sources.push_back(StrCat(name.key, " = ", value->text, " (", value->source, ")"));
  }
  if (settings.nodes.empty()) settings.nodes.push_back({"127.0.0.1", net::kDefaultPort});
  const std::optional<Value> ca_file = sources.Find(kCaFile);
  TRIFECTA_RETURN_IF_ERROR(SetTls(ca_file, &settings));
  if (settings.tls && ca_file) {
    settings.sources.push_back(StrCat("ca_file = ", ca_file->text, " (", ca_file->source, ")"));
  }
  return settings;
}

Status ResolveCollection(const Arguments& arguments, const GetEnvironment& environment,
                         Settings* settings) {
  const CommandSpec& command = *arguments.command;
  if (!TakesCollection(command)) {
    if (!arguments.Has(kCollection.option) || command.name == "help") return Status::Ok();
    const bool takes_name = command.name.starts_with("collection ") && command.arguments_min == 1;
    if (takes_name && arguments.positional[0] == arguments.Value(kCollection.option)) {
      return Status::Ok();
    }
    return InvalidArgument(StrCat("option --collection does not apply to '", command.name, "'"));
  }
  // A variable that is left in a shell must not make a backup or a restore partial.
  if ((command.name == "backup" || command.name == "restore") && !arguments.Has(kCollection.option))
    return Status::Ok();
  const auto value = Sources(arguments, environment).Find(kCollection);
  if (!value) return Status::Ok();
  // An empty name is an error too: -C "$UNSET" must not select the default collection.
  for (size_t begin = 0; begin <= value->text.size();) {
    const size_t end = command.name == "key" ? value->text.find(',', begin) : std::string::npos;
    const std::string& name = settings->collections.emplace_back(value->text, begin, end - begin);
    TRIFECTA_RETURN_IF_ERROR(ValidateCollectionName(name).WithContext(value->source));
    begin += name.size() + 1;
  }
  settings->collection = settings->collections[0];
  settings->sources.push_back(StrCat("collection = ", value->text, " (", value->source, ")"));
  return Status::Ok();
}

Result<std::chrono::milliseconds> ParseDuration(std::string_view text) {
  constexpr std::pair<std::string_view, double> kUnits[] = {
      {"ms", 1}, {"s", 1e3}, {"m", 60e3}, {"h", 3600e3}, {"", 1e3}};
  constexpr double kMaxMs = 24 * 3600e3;
  double number = 0;
  const char* end = text.data() + text.size();
  const auto [parsed, error] = std::from_chars(text.data(), end, number);
  const std::string_view unit(parsed, static_cast<size_t>(end - parsed));
  for (const auto& [name, ms] : kUnits) {
    if (error != std::errc() || unit != name) continue;
    if (number * ms >= 1 && number * ms <= kMaxMs) {
      return std::chrono::milliseconds(static_cast<int64_t>(number * ms));
    }
  }
  return Status(StatusCode::kInvalidArgument,
                StrCat("'", text, "' is not a duration from 1ms to 24h, such as 500ms, 5s or 1m"));
}

}  // namespace trifecta::cmd
