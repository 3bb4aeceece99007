#include "daemon/config/config.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "net/api/host_pattern.h"
#include "net/client_address.h"
#include "net/ring/ring.h"
#include "storage/base/ascii.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using std::chrono::hours;
using Text = std::string_view;

// Seeds are asked one after the other at start; a handful is enough to find any cluster.
constexpr size_t kSeedsMax = 64;
// Each has a thread.
constexpr unsigned kThreadsMax = 4'096;

constexpr std::array<Text, 5> kFormats = {"auto", "text", "journal", "json", "logfmt"};

// Moves a parsed value to its member, or passes the error on.
template <typename From, typename To>
Status Take(Result<From> parsed, To* member) {
  if (!parsed.ok()) return parsed.status();
  *member = static_cast<To>(std::move(*parsed));
  return Status::Ok();
}

template <size_t N, typename Enum>
Status TakeOneOf(const std::array<Text, N>& names, Text text, Enum* member) {
  const auto at = std::find(names.begin(), names.end(), text);
  if (at != names.end()) {
    *member = static_cast<Enum>(at - names.begin());
    return Status::Ok();
  }
  return InvalidArgument(StrCat("'", text, "' is not one of ", StrJoin(names, ", ")));
}

Status TakeSeeds(Text text, std::vector<Endpoint>* seeds) {
  std::vector<Endpoint> parsed;
  for (const std::string& part : SplitAtCommas(text)) {
    Result<Endpoint> seed = net::ParseEndpoint(part);
    if (!seed.ok()) return seed.status();
    parsed.push_back(std::move(*seed));
  }
  if (parsed.size() > kSeedsMax) {
    return InvalidArgument(StrCat(parsed.size(), " seeds; at most ", kSeedsMax, " are allowed"));
  }
  *seeds = std::move(parsed);
  return Status::Ok();
}

std::string ShowSeeds(const std::vector<Endpoint>& seeds) {
  std::vector<std::string> texts;
  for (const Endpoint& seed : seeds) texts.push_back(seed.ToString());
  return JoinList(texts);
}

Status TakeAdvertise(Text text, std::optional<Endpoint>* advertise) {
  if (text.empty()) {
    advertise->reset();
    return Status::Ok();
  }
  Result<Endpoint> parsed = net::ParseEndpoint(text);
  if (parsed.ok() && IsEveryInterface(*parsed)) {
    return InvalidArgument(
        StrCat("'", text, "' is a wildcard address; give one that other nodes can connect to"));
  }
  return Take(std::move(parsed), advertise);
}

Status TakeLexicon(Text text, std::string* lexicon) {
  TRIFECTA_RETURN_IF_ERROR(net::CheckLexicon(text));
  *lexicon = text;
  return Status::Ok();
}

Status TakePath(Text text, bool may_be_empty, std::string* path) {
  if (text.empty() && !may_be_empty) return InvalidArgument("the path is empty");
  if (text.find('\0') != Text::npos)
    return InvalidArgument("a path cannot contain a NUL character");
  *path = text;
  return Status::Ok();
}

Status TakeNetworks(Text text, std::vector<std::string>* networks) {
  std::vector<std::string> parts = SplitAtCommas(text);
  const auto parsed = net::ParseIpNetworks(parts);
  if (parsed.ok()) *networks = std::move(parts);
  return parsed.status();
}

Status TakeMemoryLimit(Text text, uint64_t* bytes) {
  if (text != "auto") return Take(ParseSize(text, 64u << 20, 1ull << 50), bytes);
  *bytes = 0;
  return Status::Ok();
}

Status TakeMirror(Text text, std::vector<std::string>* patterns) {
  std::vector<std::string> parts = SplitAtCommas(text);
  for (const Text part : parts) {
    const Text name = part.ends_with('*') ? part.substr(0, part.size() - 1) : part;
    if (part == "*" || ValidateCollectionName(name).ok()) continue;
    return InvalidArgument(StrCat(
        "'", part,
        "' is neither a collection name (a-z, 0-9, '_', '.', '-') nor a prefix followed by *"));
  }
  *patterns = std::move(parts);
  return Status::Ok();
}

Status TakeStaleness(Text text, Duration* bound) {
  const Result<Duration> parsed = ParseDuration(text, Duration(0), hours(1));
  if (parsed.ok() && *parsed > Duration(0) && *parsed < Duration(100)) {
    return InvalidArgument(
        StrCat("'", text, "' is too short; use 100ms to 1h, or 0s for exact reads"));
  }
  return Take(parsed, bound);
}

constexpr std::array<Text, 2> kBooleans = {"false", "true"};

constexpr auto kText = ValueKind::kText;
constexpr auto kNumber = ValueKind::kNumber;
constexpr auto kEither = ValueKind::kTextOrNumber;
constexpr auto kList = ValueKind::kList;

constexpr uint64_t kMinuteMs = 60'000, kDayMs = 24 * net::kHourMs;

template <auto member, uint64_t least, uint64_t most>
constexpr Key NumberKey(Text name, Text help, bool reloads) {
  const auto set = [](Config* c, Text t) {
    return Take(ParseNumber(t, least, most), &(c->*member));
  };
  const auto show = [](const Config& c) { return StrCat(c.*member); };
  return {name, kNumber, "N", help, reloads, set, show};
}

template <auto member, uint64_t least_ms, uint64_t most_ms>
constexpr Key TimeKey(Text name, Text help, bool reloads) {
  const auto set = [](Config* c, Text t) {
    return Take(ParseDuration(t, Duration(least_ms), Duration(most_ms)), &(c->*member));
  };
  const auto show = [](const Config& c) { return ShowDuration(c.*member); };
  return {name, kText, "TIME", help, reloads, set, show};
}

template <auto member>
constexpr Key FileKey(Text name, Text help, bool reloads, Text alias = {}) {
  const auto set = [](Config* c, Text t) { return TakePath(t, true, &(c->*member)); };
  const auto show = [](const Config& c) { return c.*member; };
  return {name, kText, "FILE", help, reloads, set, show, alias};
}

const Key kKeys[] = {
    {"cluster", kText, "NAME", "cluster name; peers must have the same one", false,
     [](Config* c, Text t) { return Take(ParseName(t, false), &c->cluster); },
     [](const Config& c) { return c.cluster; }},
    {"listen", kText, "HOST:PORT", "address to serve HTTP on; port 0 picks a free port", false,
     [](Config* c, Text t) { return Take(ParseListen(t), &c->listen); },
     [](const Config& c) { return c.listen.ToString(); }},
    {"advertise", kText, "HOST:PORT", "address that peers use, if different from `listen`", false,
     [](Config* c, Text t) { return TakeAdvertise(t, &c->advertise); },
     [](const Config& c) { return c.advertise ? c.advertise->ToString() : ""; }},
    {"seeds", kList, "HOST:PORT,...", "nodes to contact to join the cluster", false,
     [](Config* c, Text t) { return TakeSeeds(t, &c->seeds); },
     [](const Config& c) { return ShowSeeds(c.seeds); }},
    {"zone", kText, "NAME", "failure domain, such as a rack or site", false,
     [](Config* c, Text t) { return Take(ParseName(t, true), &c->zone); },
     [](const Config& c) { return c.zone; }},
    {"data_dir", kText, "DIR", "data directory", false,
     [](Config* c, Text t) { return TakePath(t, false, &c->data_dir); },
     [](const Config& c) { return c.data_dir; }},
    {"role", kText, "ROLE", "replica, or search for a node that only mirrors", false,
     [](Config* c, Text t) { return TakeOneOf(net::kRoleNames, t, &c->role); },
     [](const Config& c) { return std::string(net::RoleName(c.role)); }},
    {"mirror", kList, "PATTERN,...", "collections that a search node holds; default all", false,
     [](Config* c, Text t) { return TakeMirror(t, &c->mirror); },
     [](const Config& c) { return JoinList(c.mirror); }},
    {"max_staleness", kText, "TIME", "how far searches may lag behind writes", false,
     [](Config* c, Text t) { return TakeStaleness(t, &c->max_staleness); },
     [](const Config& c) { return ShowDuration(c.max_staleness); }},
    {"when_cut_off", kText, "CHOICE", "refuse, or stale: a cut-off search node uses its mirrors",
     false, [](Config* c, Text t) { return TakeOneOf(kWhenCutOffNames, t, &c->when_cut_off); },
     [](const Config& c) {
       return std::string(kWhenCutOffNames[static_cast<size_t>(c.when_cut_off)]);
     }},

    NumberKey<&Config::replication_factor, 1, net::kCopiesMax>("replication_factor",
                                                               "replicas of each word", false),
    {"read_quorum", kEither, "N", "replicas that must respond to a read", false,
     [](Config* c, Text t) { return Take(ParseQuorum(t, net::kCopiesMax), &c->read_quorum); },
     [](const Config& c) { return ShowQuorum(c.read_quorum); }},
    {"write_quorum", kEither, "N", "replicas that must store a write", false,
     [](Config* c, Text t) { return Take(ParseQuorum(t, net::kCopiesMax), &c->write_quorum); },
     [](const Config& c) { return ShowQuorum(c.write_quorum); }},
    NumberKey<&Config::k_factor, 1, net::kFactorMax>(
        "k_factor", "preferred length of a partition boundary, in characters", false),
    NumberKey<&Config::partitions, 1, net::kPartitionsMax>(
        "partitions", "initial number of partitions in a new cluster", false),
    TimeKey<&Config::gossip_interval, 50, kMinuteMs>(
        "gossip_interval", "interval between probes of other nodes", false),
    TimeKey<&Config::hint_window, 0, 30 * kDayMs>(
        "hint_window", "how long to keep hints for a node that is down", false),
    TimeKey<&Config::tombstone_grace, net::kTombstoneGraceMsMin, net::kTombstoneGraceMsMax>(
        "tombstone_grace", "minimum time to keep a tombstone", false),
    NumberKey<&Config::max_shard_words, 1'000, 1'000'000'000>(
        "max_shard_words", "split a partition that has more words than this", false),
    {"lexicon", kText, "CHARACTERS", "characters allowed in words; empty allows all", false,
     [](Config* c, Text t) { return TakeLexicon(t, &c->lexicon); },
     [](const Config& c) { return c.lexicon; }},

    {"memory_limit", kEither, "SIZE", "memory to fit into; auto reads the cgroup's limit", false,
     [](Config* c, Text t) { return TakeMemoryLimit(t, &c->memory_limit); },
     [](const Config& c) { return c.memory_limit == 0 ? "auto" : ShowSize(c.memory_limit); }},
    {"memtable_size", kEither, "SIZE", "memory for writes since the last checkpoint", false,
     [](Config* c, Text t) { return Take(ParseSize(t, 1u << 20, 16ull << 30), &c->memtable_size); },
     [](const Config& c) { return ShowSize(c.memtable_size); }},
    {"page_size", kEither, "SIZE", "how much repairs, moves, exports and peers read at a time",
     false, [](Config* c, Text t) { return Take(ParseSize(t, 1, kPageBytesMax), &c->page_size); },
     [](const Config& c) { return ShowSize(c.page_size); }},
    NumberKey<&Config::max_connections, 16, 1'000'000>("max_connections",
                                                       "maximum client connections", false),
    NumberKey<&Config::max_streams, 1, kThreadsMax>(
        "max_streams", "maximum concurrent bulk loads, and exports", false),
    NumberKey<&Config::workers, 1, kThreadsMax>("workers", "worker threads for client requests",
                                                false),
    NumberKey<&Config::max_queue, 1, 1'000'000>("max_queue",
                                                "maximum queued requests; more get 503", false),
    TimeKey<&Config::request_timeout, 100, 10 * kMinuteMs>("request_timeout",
                                                           "time limit for a request", false),
    TimeKey<&Config::idle_timeout, 1'000, kDayMs>("idle_timeout",
                                                  "how long an idle connection stays open", false),
    TimeKey<&Config::drain_wait, 0, net::kHourMs>(
        "drain_wait", "how long to keep serving after /ready turns 503", true),

    TimeKey<&Config::slow_request, 0, 10 * kMinuteMs>(
        "slow_request", "log timings of requests slower than this", true),
    {"log_level", kText, "LEVEL", "debug, info, warning or error", true,
     [](Config* c, Text t) { return TakeOneOf(kLogLevelNames, t, &c->log_level); },
     [](const Config& c) { return std::string(kLogLevelNames[static_cast<size_t>(c.log_level)]); }},
    {"log_format", kText, "FORMAT", "auto, text, journal, json or logfmt", true,
     [](Config* c, Text t) { return TakeOneOf(kFormats, t, &c->log_format); },
     [](const Config& c) { return std::string(kFormats[static_cast<size_t>(c.log_format)]); }},
    FileKey<&Config::token_file>("token_file", "require one of these bearer tokens, one per line",
                                 true),
    {"allow_anonymous", ValueKind::kBoolean, "BOOL", "serve other machines without a token", true,
     [](Config* c, Text t) { return TakeOneOf(kBooleans, t, &c->allow_anonymous); },
     [](const Config& c) { return std::string(kBooleans[c.allow_anonymous ? 1 : 0]); }},
    {"allow_hosts", kList, "NAME,...", "additional host names that clients may use", false,
     [](Config* c, Text t) { return Take(ParseHosts(t), &c->allow_hosts); },
     [](const Config& c) { return JoinList(c.allow_hosts); }},
    {"allow_origins", kList, "ORIGIN,...", "web origins that may use the API", false,
     [](Config* c, Text t) { return Take(ParseOrigins(t), &c->allow_origins); },
     [](const Config& c) { return JoinList(c.allow_origins); }},
    FileKey<&Config::read_token_file>("read_token_file", "read-only tokens", true),
    FileKey<&Config::scoped_token_file>("scoped_token_file", "tokens limited to some collections",
                                        true),
    FileKey<&Config::peer_token_file>(
        "peer_token_file", "tokens for internode requests; defaults to token_file", true),
    FileKey<&Config::search_key_file>("search_key_file",
                                      "secrets that sign search keys for web pages", true),
    FileKey<&Config::revoked_key_file>("revoked_key_file",
                                       "search keys that are no longer accepted", true),
    NumberKey<&Config::search_key_rate, 0, 1'000'000>(
        "search_key_rate", "searches with keys per second and client; 0: any", true),
    TimeKey<&Config::search_key_budget, 0, 10 * kMinuteMs>(
        "search_key_budget", "work per request with a key; 0s: any", true),
    {"trusted_proxies", kList, "CIDR,...", "proxies whose X-Forwarded-For is believed", true,
     [](Config* c, Text t) { return TakeNetworks(t, &c->trusted_proxies); },
     [](const Config& c) { return JoinList(c.trusted_proxies); }},
    FileKey<&Config::tls_cert_file>("tls_cert_file", "this node's certificate; enables https://",
                                    false, "tls_certificate_file"),
    FileKey<&Config::tls_key_file>("tls_key_file", "private key of the certificate", false),
    FileKey<&Config::tls_ca_file>("tls_ca_file", "CA that signs the certificates of all nodes",
                                  false),
};

std::string TomlString(Text text) {
  std::string quoted = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\') quoted.push_back('\\');
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= ' ' && byte != 0x7F) {
      quoted.push_back(c);
    } else {
      char code[8];
      std::snprintf(code, sizeof code, "\\u%04X", byte);
      quoted += code;
    }
  }
  return quoted + '"';
}

unsigned CopiesFor(Quorum quorum, unsigned replicas) {
  return quorum == kMajority ? replicas / 2 + 1 : quorum;
}

// "the read_quorum of 1 (FILE:LINE)", so that the operator finds the other value that is meant.
std::string Named(const Effective& effective, Text key, unsigned value) {
  const auto origin = effective.origins.find(key);
  return StrCat("the ", key, " of ", value, " (",
                origin == effective.origins.end() ? "default" : origin->second, ")");
}

bool AnyFaulty(const Effective& effective, std::initializer_list<Text> keys) {
  return std::any_of(keys.begin(), keys.end(),
                     [&](Text key) { return effective.faulty.contains(key); });
}

void CheckQuorums(Effective* effective) {
  if (AnyFaulty(*effective, {"read_quorum", "write_quorum", "replication_factor"})) return;
  const Config& config = effective->config;
  const unsigned replicas = config.replication_factor;
  const unsigned reads = CopiesFor(config.read_quorum, replicas);
  const unsigned writes = CopiesFor(config.write_quorum, replicas);
  const std::string wanted = Named(*effective, "replication_factor", replicas);
  bool reachable = true;
  for (const auto& [key, copies] : {std::pair<Text, unsigned>{"read_quorum", reads},
                                    std::pair<Text, unsigned>{"write_quorum", writes}}) {
    if (copies <= replicas) continue;
    AddError(key, StrCat(copies, " exceeds ", wanted, ", so the quorum could never be reached"),
             effective);
    reachable = false;
  }
  if (!reachable) return;
  if (reads + writes > replicas) {
    if (2 * writes > replicas) return;
    return AddError(
        "write_quorum",
        StrCat(writes, ": two write quorums might not overlap, so an acknowledged write could be ",
               "lost; it must be more than half of ", wanted),
        effective);
  }
  // A majority overlaps with another one, so at least one of the two was given.
  const bool read_given = effective->origins.contains("read_quorum");
  AddError(read_given ? "read_quorum" : "write_quorum",
           StrCat(read_given ? reads : writes, " and ",
                  read_given ? Named(*effective, "write_quorum", writes)
                             : Named(*effective, "read_quorum", reads),
                  ": a read could miss an acknowledged write; their sum must exceed ", wanted),
           effective);
}

// Half of what TLS needs would leave the words in the clear, which is not what was asked for.
void CheckTls(Effective* effective) {
  if (AnyFaulty(*effective, {"tls_cert_file", "tls_key_file", "tls_ca_file"})) return;
  const Config& config = effective->config;
  if (config.tls() && config.tls_key_file.empty()) {
    AddError("tls_cert_file", "requires a private key; set tls_key_file", effective);
  }
  for (const auto& [key, value] : {std::pair<Text, Text>{"tls_key_file", config.tls_key_file},
                                   std::pair<Text, Text>{"tls_ca_file", config.tls_ca_file}}) {
    if (config.tls() || value.empty()) continue;
    AddError(key, "TLS is off without a certificate; set tls_cert_file", effective);
  }
  if (config.tls() || AnyFaulty(*effective, {"advertise", "seeds", "listen"})) return;
  const auto is_tls = [](const Endpoint& endpoint) { return endpoint.tls; };
  for (const auto& [key, named] :
       {std::pair<Text, bool>{"listen", config.listen.tls},
        std::pair<Text, bool>{"advertise", config.advertise && config.advertise->tls},
        std::pair<Text, bool>{"seeds",
                              std::any_of(config.seeds.begin(), config.seeds.end(), is_tls)}}) {
    if (!named) continue;
    AddError(key, "https:// requires a certificate; set tls_cert_file and tls_key_file", effective);
  }
}

// As far as the configuration tells; no name is looked up.
bool IsOwnAddress(const Config& config, const Endpoint& seed) {
  const auto is_at = [&seed](Text host, uint16_t port) {
    const auto numeric = [](Text name) { return name == "localhost" ? Text("127.0.0.1") : name; };
    return seed.port == port && numeric(seed.host) == numeric(host);
  };
  const Endpoint& listen = config.listen;
  const Endpoint advertised = AdvertisedEndpoint(config, listen.port);
  return is_at(advertised.host, advertised.port) || is_at(listen.host, listen.port) ||
         (listen.host == "0.0.0.0" && is_at("127.0.0.1", listen.port)) ||
         (listen.host == "::" && is_at("::1", listen.port));
}

void CheckSearchRole(Effective* effective) {
  if (AnyFaulty(*effective, {"role", "mirror", "seeds"})) return;
  const Config& config = effective->config;
  if (config.role == net::Role::kReplica && !config.mirror.empty()) {
    AddError("mirror", "only a search node mirrors; set role to search, or remove this key",
             effective);
  }
  if (config.role == net::Role::kReplica && config.when_cut_off == WhenCutOff::kStale) {
    AddError("when_cut_off",
             "only a search node has mirrors; set role to search, or remove this key", effective);
  }
  if (config.role != net::Role::kSearch) return;
  const auto is_own = [&config](const Endpoint& seed) { return IsOwnAddress(config, seed); };
  if (config.seeds.empty()) {
    AddError("role", "a search node cannot bootstrap a cluster; set seeds to its replicas",
             effective);
  } else if (!AnyFaulty(*effective, {"listen", "advertise"}) &&
             std::ranges::all_of(config.seeds, is_own)) {
    AddError("seeds",
             StrCat(config.seeds.front().HostAndPort(),
                    " is this node's own address, and a search node cannot bootstrap a cluster; "
                    "add a replica to seeds, or give this node another address"),
             effective);
  }
}

void CheckTokens(Effective* effective) {
  if (!effective->config.token_file.empty()) return;
  for (const std::string_view key :
       {"read_token_file", "scoped_token_file", "search_key_file", "revoked_key_file"}) {
    if (AnyFaulty(*effective, {"token_file", key}) || FindKey(key)->show(effective->config).empty())
      continue;
    AddError(key, "anyone can read and write unless token_file is also set", effective);
  }
}

void CheckExposure(Effective* effective) {
  const Config& config = effective->config;
  if (!config.token_file.empty() || AnyFaulty(*effective, {"token_file", "allow_anonymous"}))
    return;
  const auto refuse = [&](Text key, std::string cause) {
    cause += " can read and change all data";
    if (config.allow_anonymous) return effective->warnings.push_back(StrCat(key, ": ", cause));
    AddError(key,
             StrCat(cause, "; add --create-secrets or set token_file, or accept that with ",
                    EnvironmentName("allow_anonymous"), "=true"),
             effective);
  };
  if (!config.listen.IsLoopback() && !AnyFaulty(*effective, {"listen"}))
    refuse("listen", StrCat("without a token, anyone who reaches ", config.listen.ToString()));
  if (std::ranges::count(config.allow_origins, "*") > 0)
    refuse("allow_origins", "with * and without a token, any web page");
}

void CheckWildcards(Effective* effective) {
  const Config& config = effective->config;
  for (const std::string& host : config.allow_hosts) {
    if (net::IsHostPattern(host) && !host.starts_with('.')) continue;
    effective->warnings.push_back(StrCat(
        "allow_hosts: '", host,
        "' matches no name: * must be the whole first label; use a pattern such as *.example.com"));
  }
}

}  // namespace

std::span<const Key> Keys() { return kKeys; }

const Key* FindKey(std::string_view name) {
  for (const Key& key : kKeys) {
    if (key.name == name || (!name.empty() && key.alias == name)) return &key;
  }
  return nullptr;
}

std::string FlagName(std::string_view key) {
  std::string flag = StrCat("--", key);
  std::replace(flag.begin(), flag.end(), '_', '-');
  return flag;
}

std::string EnvironmentName(std::string_view key) {
  std::string name = StrCat("TRIFECTAD_", key);
  std::transform(name.begin(), name.end(), name.begin(), [](char c) {
    return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  });
  return name;
}

std::string ShowTomlLine(const Key& key, const Config& config) {
  const std::string text = key.show(config);
  const bool digits = !text.empty() && text.find_first_not_of("0123456789") == std::string::npos;
  std::string value = TomlString(text);
  if (key.kind == ValueKind::kNumber || key.kind == ValueKind::kBoolean ||
      (key.kind == ValueKind::kTextOrNumber && digits)) {
    value = text;
  } else if (key.kind == ValueKind::kList) {
    value = "[";
    for (const std::string& part : SplitAtCommas(text)) {
      value += StrCat(value.size() > 1 ? ", " : "", TomlString(part));
    }
    value += "]";
  }
  return StrCat(key.name, " = ", value);
}

void Apply(std::span<const Setting> settings, Effective* effective) {
  for (const Setting& setting : settings) {
    const Status set = setting.key->set(&effective->config, setting.text);
    if (set.ok()) {
      effective->origins[setting.key->name] = setting.origin;
    } else {
      effective->faulty.insert(setting.key->name);
      effective->errors.push_back(
          StrCat(setting.origin, ": ", setting.key->name, ": ", set.message()));
    }
  }
  Config& config = effective->config;
  if (config.role == net::Role::kSearch && config.mirror.empty()) config.mirror = {"*"};
}

void CheckTogether(Effective* effective) {
  CheckQuorums(effective);
  CheckSearchRole(effective);
  CheckTls(effective);
  CheckTokens(effective);
  CheckExposure(effective);
  CheckWildcards(effective);
}

void AddError(std::string_view key, std::string_view message, Effective* effective) {
  const auto origin = effective->origins.find(key);
  const std::string place = origin == effective->origins.end() ? "default" : origin->second;
  effective->errors.push_back(StrCat(place, ": ", key, ": ", message));
}

std::string UnreachableWarning(const Config& config, const std::string& address) {
  const Endpoint& listen = config.listen;
  const auto elsewhere = std::find_if(
      config.seeds.begin(), config.seeds.end(),
      [&listen](const Endpoint& seed) { return !seed.IsLoopback() && seed.host != listen.host; });
  // What is advertised may be a proxy on this machine.
  if (elsewhere == config.seeds.end() || config.advertise) return "";
  if (!Endpoint{address, listen.port}.IsLoopback()) return "";
  const std::string others = StrCat("other machines, such as the seed ", elsewhere->HostAndPort(),
                                    ", cannot reach this node; ");
  if (listen.host == address) {
    return StrCat("listening on ", address, " only: ", others,
                  "set `listen` to a name or address that they can reach");
  }
  return StrCat(listen.host, " resolves to ", address, " on this machine: ", others,
                "correct that in /etc/hosts, or set ",
                "`listen` to an address that they can reach");
}

Endpoint AdvertisedEndpoint(const Config& config, uint16_t port) {
  if (config.advertise) return {config.advertise->host, config.advertise->port};
  if (!IsEveryInterface(config.listen)) return {config.listen.host, port};
  char name[256] = {};
  if (gethostname(name, sizeof name - 1) != 0) return {std::string(kDefaultHost), port};
  return {name, port};
}

}  // namespace trifecta::daemon
