// The parts of a backup that are JSON: the first line, the last, those that begin a section, and
// the last field of an item (docs/internals/disk-format.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "net/client/client.h"
#include "storage/base/item.h"
#include "storage/base/status.h"

namespace trifecta::cmd {

// The first format with words that expire.
inline constexpr uint64_t kExpiryBackupFormat = 6;
inline constexpr uint64_t kPinsBackupFormat = 7;
inline constexpr uint64_t kBackupFormatMax = 10;

// The first format that holds the settings and item members that came with `protocol`.
constexpr uint64_t BackupFormatOf(net::ProtocolVersion protocol) {
  // Protocol 3 brought two formats, and protocol 4 three.
  return uint64_t{protocol} + (protocol > 3 ? 1 : 0) + (protocol > 4 ? 2 : 0);
}

struct BackupHead {
  std::string cluster, cluster_id;
  std::string started;  // UTC, as UtcText gives it
  // Format 1 holds only the words and weights of the default collection.
  uint64_t format = 1;
};

struct BackupCollection {
  std::string name{};             // empty: the default collection
  net::SettingValues settings{};  // without defaults, except for the type
  net::PerRuleList<net::RuleGroups> rules{};
  // If not 0, the weights are those of Decay, and were read at this time, in milliseconds since
  // 1970.
  uint64_t raw_weights_at = 0;

  bool has_items() const { return net::HasItems(settings); }
  net::CollectionInfo info() const { return {name, settings}; }
  // The lowest format that holds it, apart from its entries.
  uint64_t format() const;
  // The weight that counts as much at `now` as `weight` did when it was read.
  uint64_t WeightAt(uint64_t weight, uint64_t now) const;
};

// Precedes the time in the last field of a word that expires.
inline constexpr std::string_view kExpiryFieldBegin = "expires=";
// Precedes the blocks of a collection.
inline constexpr std::string_view kBlocksLine = R"({"blocked":true})";
// How the line begins that precedes the entries of a named collection.
inline constexpr std::string_view kCollectionLineBegin = R"({"collection":)";

using RuleMemberCounts = net::PerRuleList<uint64_t>;

struct BackupEnd {
  uint64_t words = 0;
  std::string finished;                  // UTC, as UtcText gives it
  uint64_t blocks = 0, collections = 0;  // named ones
};

// With their newline. `crc` is that of everything before the last line.
std::string HeadLine(const BackupHead& head);
std::string CollectionLine(const BackupCollection& collection);
// What follows that line: one per member, because a group can exceed the length of a line.
std::string RuleMemberLines(const BackupCollection& collection);
std::string EndLine(const BackupEnd& end, uint32_t crc, uint64_t format = 1);

// Without their newline. kInvalidArgument when `line` does not begin a backup, or is of an unknown
// version.
Result<BackupHead> ParseHeadLine(std::string_view line);
// kDataDamaged unless the name and the settings are valid. `members` lines of rules follow.
Result<BackupCollection> ParseCollectionLine(std::string_view line, RuleMemberCounts* members);
// Appends the member. False if the line is not one that may come next.
bool ParseRuleMemberLine(const net::RuleList& list, std::string_view line, net::RuleGroups* groups);
// kDataDamaged when `line`, or anything before it, is not as it was written.
Result<BackupEnd> ParseEndLine(std::string_view line, uint32_t crc);

// The lowest format that holds an item with that need. Format 2 has all that release 0.3.0 knows.
constexpr uint64_t ItemFormat(const ProtocolNeed& need) {
  return need.protocol < kTaggedFieldsProtocol ? 2 : BackupFormatOf(need.protocol);
}

// The lowest format that holds an item that a cluster of that protocol has exported.
uint64_t FormatOfItem(const Item& item, uint64_t protocol);

// The lowest format that holds a word of the default collection.
inline uint64_t WordFormat(const WordObject& word) {
  if (word.lifetime.expires != 0) return kExpiryBackupFormat;
  return word.blocked == true || !word.value.empty() ? 2 : 1;
}

// An item is an entry with its id as the word and this as the value: its other parts but the
// weight. Empty for a block that remembers no item.
std::string ItemField(const Item& item);
// kDataDamaged unless `field` is what ItemField makes of a valid item.
Result<Item> ParseItemField(std::string_view id, std::string_view field);

// "2026-12-23T16:30:00Z"
std::string UtcText(uint64_t milliseconds_since_1970);

}  // namespace trifecta::cmd
