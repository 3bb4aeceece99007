// The configuration: one table of keys, from which the file's keys, the flags, the environment
// variables, the help, --print-config and what a reload may change all follow.
//
// A value may come from four places; the later in this list wins: the default, the file
// (daemon/config/config_file.h), the environment (TRIFECTAD_DATA_DIR), a flag (--data-dir,
// daemon/config/options.h). Each place gives Settings: a key and the text of its value.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/config/cgroup.h"
#include "daemon/config/resource_budget.h"
#include "daemon/config/values.h"
#include "net/node.h"
#include "storage/base/limits.h"
#include "storage/base/logger.h"
#include "storage/base/status.h"

namespace trifecta::daemon {

// By LogLevel.
inline constexpr std::array<std::string_view, 4> kLogLevelNames = {"debug", "info", "warning",
                                                                   "error"};

enum class LogFormat {
  kAuto,     // kJournal when standard error is the journal's stream, else kText
  kText,     // a time stamp, a level, a sentence
  kJournal,  // "<3>" and the sentence: the journal stamps the time
  kJson,     // one object a line
  kLogfmt,   // key=value
};

// What a search node that is cut off does with searches that name no consistency.
enum class WhenCutOff : uint8_t { kRefuse, kStale };
inline constexpr std::array<std::string_view, 2> kWhenCutOffNames = {"refuse", "stale"};

// One member a key, named after it; trifectad.toml(5) says what each means.
struct Config {
  std::string cluster = "trifecta";
  Endpoint listen{std::string(kDefaultHost), net::kDefaultPort};
  std::optional<Endpoint> advertise;
  std::vector<Endpoint> seeds;
  std::string zone;
  std::string data_dir = "/var/lib/trifecta";
  net::Role role = net::Role::kReplica;
  // Names, or prefixes followed by '*'. Apply makes it "*" on a search node that names none.
  std::vector<std::string> mirror;
  Duration max_staleness{0};
  WhenCutOff when_cut_off = WhenCutOff::kRefuse;

  unsigned replication_factor = 3;
  Quorum read_quorum = kMajority;
  Quorum write_quorum = kMajority;
  unsigned k_factor = 2;
  unsigned partitions = 64;
  Duration gossip_interval{1'000};
  Duration hint_window = std::chrono::hours(3);
  Duration tombstone_grace = std::chrono::hours(240);
  uint64_t max_shard_words = 1'000'000;
  std::string lexicon;

  uint64_t memory_limit = 0;            // bytes; 0: detected
  uint64_t memtable_size = 128u << 20;  // bytes
  uint64_t page_size = kPageBytesMax;
  unsigned max_connections = 20'000;
  unsigned max_streams = 32;  // bulk loads and exports at a time
  unsigned workers = 64;
  unsigned max_queue = 1'024;  // requests that wait for a worker
  Duration request_timeout{10'000};
  Duration idle_timeout{75'000};
  Duration drain_wait{0};
  Duration slow_request{500};

  LogLevel log_level = LogLevel::kInfo;
  LogFormat log_format = LogFormat::kAuto;
  std::string token_file, read_token_file, scoped_token_file, peer_token_file, search_key_file;
  std::string revoked_key_file;
  unsigned search_key_rate = 0;              // per second and client; 0: no limit
  Duration search_key_budget{1'000};         // work per request; 0: no limit
  std::vector<std::string> trusted_proxies;  // valid for net::ParseIpNetworks
  std::vector<std::string> allow_hosts;      // names, without ports
  std::vector<std::string> allow_origins;    // "https://shop.example"
  bool allow_anonymous = false;
  std::string tls_cert_file, tls_key_file, tls_ca_file;

  // No keys, but facts about where the daemon runs.
  bool in_pod = false;    // of Kubernetes
  ResourceLimits limits;  // these two are set by FitToLimits (daemon/config/fit.h)
  ResourceBudget budget = BudgetFor({}, 1);

  // Whether this node serves TLS, and so talks to the others.
  bool tls() const { return !tls_cert_file.empty(); }
};

// What a key's value is in TOML.
enum class ValueKind { kText, kNumber, kTextOrNumber, kList, kBoolean };

struct Key {
  std::string_view name;  // "data_dir"
  ValueKind kind;
  std::string_view placeholder;  // "DIR", for the help
  std::string_view help;         // a short line
  bool reloads;                  // a SIGHUP may change it
  Status (*set)(Config* config, std::string_view text);
  std::string (*show)(const Config& config);  // the text that sets the same value
  std::string_view alias = {};  // an earlier release's name: accepted, but not documented in --help
};

// All keys, in the order of the documentation.
std::span<const Key> Keys();
// By name or alias. Null when there is none.
const Key* FindKey(std::string_view name);

std::string FlagName(std::string_view key);         // "--data-dir"
std::string EnvironmentName(std::string_view key);  // "TRIFECTAD_DATA_DIR"
// KEY = VALUE as a line of the file.
std::string ShowTomlLine(const Key& key, const Config& config);

// A value that was given, and where: "FILE:LINE", "TRIFECTAD_LISTEN" or "--listen".
struct Setting {
  const Key* key;
  std::string text;
  std::string origin;
};

// The configuration in effect and where its values come from.
struct Effective {
  Config config;
  std::map<std::string_view, std::string> origins;  // by key; a key not in it has its default
  // Keys that were given a wrong value somewhere: what the member holds says nothing.
  std::set<std::string_view> faulty;
  // Whole sentences, each begins with its place ("FILE:LINE: "); empty: it is valid.
  std::vector<std::string> errors;
  std::vector<std::string> warnings;
};

// Applies the settings in order, later ones over earlier ones. Every bad value is an error, an
// overruled one too: it would bite the day the flag is dropped.
void Apply(std::span<const Setting> settings, Effective* effective);

// Errors and warnings about values that are fine alone: quorums that do not overlap, a certificate
// without its key, an open port without a token. A key in `faulty` is not judged again, nor is
// another one by it.
void CheckTogether(Effective* effective);

// Says that other nodes cannot reach this one, where it listens on a loopback `address`
// (net::AddressToListenOn) and has seeds on other machines; "" where all is well. Debian's
// /etc/hosts gives a machine's own name to 127.0.1.1.
std::string UnreachableWarning(const Config& config, const std::string& address);

// Adds an error about a key's value, at the place that it comes from.
void AddError(std::string_view key, std::string_view message, Effective* effective);

// The address that others reach this node at, once `port` is bound: `advertise`; else `listen`,
// with the machine's name in place of "every interface". Without a scheme: what the node serves, it
// speaks to all others.
Endpoint AdvertisedEndpoint(const Config& config, uint16_t port);

}  // namespace trifecta::daemon
