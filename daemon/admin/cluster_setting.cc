#include "daemon/admin/cluster_setting.h"

#include <chrono>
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
};
constexpr NamedSetting kSettings[] = {
    {"replication_factor", RingSetting::kReplicationFactor},
    {"read_quorum", RingSetting::kReadQuorum},
    {"write_quorum", RingSetting::kWriteQuorum},
    {"tombstone_grace", RingSetting::kTombstoneGrace},
    {"lexicon", RingSetting::kLexicon},
};

Result<net::SettingChange> ParseValue(RingSetting setting, std::string_view value) {
  using std::chrono::milliseconds;
  if (setting == RingSetting::kLexicon) {
    TRIFECTA_RETURN_IF_ERROR(net::CheckLexicon(value));
    return net::SettingChange{setting, 0, std::string(value)};
  }
  if (setting == RingSetting::kTombstoneGrace) {
    const Result<Duration> grace = ParseDuration(value, milliseconds(net::kTombstoneGraceMsMin),
                                                 milliseconds(net::kTombstoneGraceMsMax));
    if (!grace.ok()) return grace.status();
    return net::SettingChange{setting, static_cast<uint64_t>(grace->count())};
  }
  if (setting == RingSetting::kReplicationFactor) {
    const Result<uint64_t> copies = ParseNumber(value, 1, net::kCopiesMax);
    if (!copies.ok()) return copies.status();
    return net::SettingChange{setting, *copies};
  }
  const Result<Quorum> quorum = ParseQuorum(value, net::kCopiesMax);
  if (!quorum.ok()) return quorum.status();
  return net::SettingChange{setting, *quorum};
}

}  // namespace

Result<net::SettingChange> ParseSetting(std::string_view key, std::string_view value) {
  for (const NamedSetting& known : kSettings) {
    if (known.name != key) continue;
    Result<net::SettingChange> change = ParseValue(known.setting, value);
    if (!change.ok()) return change.status().WithContext(key);
    return change;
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
