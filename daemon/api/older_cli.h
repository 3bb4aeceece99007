// What the CLI of an earlier release cannot export. It fails on a member of an entry that it does
// not know, and its backup silently omits settings and records. So the node refuses such exports.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "daemon/coordinator/collections.h"
#include "net/protocol_version.h"
#include "storage/base/item.h"

namespace trifecta::daemon {

// The checks fail with kInvalidArgument, and a message that asks for the upgrade.
class OlderCli {
 public:
  // By a User-Agent such as "trifecta/0.4.0". Empty for other programs and for the current CLI.
  static std::optional<OlderCli> Of(std::string_view user_agent);

  // Whether its backup holds the settings, synonyms and pins of the collection. Blocks.
  Status CheckBackup(Collections* collections, const Scope& scope,
                     const CallOptions& options) const;
  // Whether it reads the entry's line. With `is_whole`, it must also keep the entry's record.
  Status CheckEntry(const Scope& scope, const Entry& entry, bool is_whole) const;

  // The body as its release would have stored it: with details that have no names, and are cut. It
  // is the same for any other entry.
  Value WithEarlyDetails(const Value& body) const;
  // The same if the collection's fields have made them, so that no user has asked for more.
  Value WithEarlyDetails(const Scope& scope, const Value& body) const;

 private:
  explicit OlderCli(net::ProtocolVersion protocol) : protocol_(protocol) {}

  Status Check(const Scope& scope, const ProtocolNeed& need) const;

  net::ProtocolVersion protocol_;  // release 0.N has protocol N
};

}  // namespace trifecta::daemon
