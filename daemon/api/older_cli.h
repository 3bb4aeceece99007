// What the CLI of an earlier release cannot export. It fails on a member of an entry that it does
// not know, and its backup silently omits settings and records. So the node refuses such exports.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "daemon/coordinator/collections.h"
#include "net/protocol_version.h"
#include "storage/base/item.h"
#include "storage/record/item_patch.h"

namespace trifecta::daemon {

// The checks fail with kInvalidArgument, and a message that asks for the upgrade.
class OlderCli {
 public:
  // By a User-Agent such as "trifecta/0.4.0". Empty for other programs and for the current CLI.
  static std::optional<OlderCli> Of(std::string_view user_agent);

  // The settings that the client with this User-Agent is shown. An older CLI is shown none that a
  // later release has given an index unasked, so that its backup is one of its own release.
  static net::SettingValues SettingsFor(std::string_view user_agent, const CatalogRecord& record);

  // Whether the lines of an export or lookup say which lists of numbers have only their ends.
  static bool NamesEnds(const std::optional<OlderCli>& cli, net::ProtocolVersion cluster) {
    return !cli && cluster >= net::kReloadProtocol;
  }

  // Whether its backup holds the settings, synonyms and pins of the collection. Blocks.
  Status CheckBackup(Collections* collections, const Scope& scope,
                     const CallOptions& options) const;
  // Whether it reads the entry's line. With `is_whole`, it must also keep the entry's record.
  Status CheckEntry(const Scope& scope, const Entry& entry, bool is_whole) const;
  // Whether the entry is safe in its backup, which lacks the setting `withheld`.
  Status CheckPolicy(const Scope& scope, const Entry& entry) const;

  // The body as its release would have stored it: without numbers, and with details that have no
  // names, and are cut. It is the same for any other entry.
  Value EarlyBody(const Value& stored) const;
  // The same if the collection's fields have made those, and no user has asked for more.
  Value EarlyBody(const Scope& scope, const Value& stored) const;

  // Its `load --update` sends columns as patches, which are therefore no direct writes.
  static ItemObject WithUnknownSources(ItemObject line);

 private:
  explicit OlderCli(net::ProtocolVersion protocol) : protocol_(protocol) {}

  net::SettingValues SettingsOf(const CatalogRecord& record) const;
  Status Check(const Scope& scope, const ProtocolNeed& need) const;

  net::ProtocolVersion protocol_;  // release 0.N has protocol N
};

}  // namespace trifecta::daemon
