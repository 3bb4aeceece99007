#include "daemon/admin/cluster_setting.h"

#include <vector>

#include "daemon/config/values.h"
#include "storage/base/suggest.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

using net::RingSetting;

struct NamedSetting {
  std::string_view name;
  RingSetting setting;
  uint64_t (*number)(const Config& config);  // for SettingChange
};
constexpr NamedSetting kSettings[] = {
    {"replication_factor", RingSetting::kReplicationFactor,
     [](const Config& c) -> uint64_t { return c.replication_factor; }},
    {"read_quorum", RingSetting::kReadQuorum,
     [](const Config& c) -> uint64_t { return c.read_quorum; }},
    {"write_quorum", RingSetting::kWriteQuorum,
     [](const Config& c) -> uint64_t { return c.write_quorum; }},
    {"tombstone_grace", RingSetting::kTombstoneGrace,
     [](const Config& c) -> uint64_t { return c.tombstone_grace.count(); }},
    {"lexicon", RingSetting::kLexicon, [](const Config&) -> uint64_t { return 0; }},
};

}  // namespace

Result<net::SettingChange> ParseSetting(std::string_view key, std::string_view value) {
  for (const NamedSetting& known : kSettings) {
    if (known.name != key) continue;
    Config config;
    TRIFECTA_RETURN_IF_ERROR(FindKey(key)->set(&config, value).WithContext(key));
    return net::SettingChange{known.setting, known.number(config), config.lexicon};
  }
  if (key == "k_factor" || key == "partitions") {
    return InvalidArgument(
        StrCat(key, " cannot be changed: the partition boundaries are derived from it"));
  }
  if (FindKey(key) != nullptr) {
    return InvalidArgument(StrCat(
        key, " is a node setting, not a cluster setting; set it in the node's configuration"));
  }
  std::vector<std::string_view> names;
  for (const NamedSetting& known : kSettings) names.push_back(known.name);
  std::string hint = DidYouMean(key, names);
  if (hint.empty()) {
    hint = "; the cluster settings are ";
    for (const std::string_view name : names) {
      hint += StrCat(name == names.front() ? "" : name == names.back() ? " and " : ", ", name);
    }
  }
  return InvalidArgument(StrCat("the cluster has no such setting", hint));
}

net::RingConstants RingConstantsOf(const Config& config) {
  return {config.cluster,      {},
          config.partitions,   config.replication_factor,
          config.k_factor,     config.read_quorum,
          config.write_quorum, static_cast<uint64_t>(config.tombstone_grace.count()),
          config.lexicon};
}

std::string TombstoneGraceOf(const net::Ring& ring) {
  return ShowDuration(Duration(ring.tombstone_grace_ms));
}

}  // namespace trifecta::daemon
