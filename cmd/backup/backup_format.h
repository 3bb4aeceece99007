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

// The format that is written, unless the cluster still has protocol 7.
inline constexpr uint64_t kBackupFormat = 11;
// The first format that tells whether a blocked word has existed.
inline constexpr uint64_t kAbsenceBackupFormat = 11;
// The first format with words that expire.
inline constexpr uint64_t kExpiryBackupFormat = 6;
// The first format whose details have names, and the only one whose lists have only their ends.
inline constexpr uint64_t kDetailsBackupFormat = 9;

struct BackupHead {
  std::string cluster, cluster_id;
  std::string started;  // UTC, as FormatUtcTime gives it
  // Format 1 holds only the words and weights of the default collection.
  uint64_t format = kBackupFormat;
};

struct BackupCollection {
  std::string name{};             // empty: the default collection
  net::SettingValues settings{};  // without defaults, except for the type
  net::PerRuleList<net::RuleGroups> rules{};
  // If not 0, the weights are those of Decay, and were read at this time, in milliseconds since
  // 1970.
  uint64_t raw_weights_at = 0;
  bool may_await_survey = false;  // not stored: the cluster has the setting `stale_items`

  bool has_items() const { return net::HasItems(settings); }
  net::CollectionInfo info() const { return {name, settings}; }
  // The weight that counts as much at `now` as `weight` did when it was read.
  uint64_t WeightAt(uint64_t weight, uint64_t now) const;
};

// Precedes the time in the last field of a word that expires.
inline constexpr std::string_view kExpiryFieldBegin = "expires=";
// In place of the weight, in a block that remembers no word.
inline constexpr std::string_view kAbsenceField = "-";
// Precedes the blocks of a collection.
inline constexpr std::string_view kBlocksLine = R"({"blocked":true})";
// How the line begins that precedes the entries of a named collection.
inline constexpr std::string_view kCollectionLineBegin = R"({"collection":)";

using RuleMemberCounts = net::PerRuleList<uint64_t>;

struct BackupEnd {
  uint64_t words = 0;
  std::string finished;                  // UTC, as FormatUtcTime gives it
  uint64_t blocks = 0, collections = 0;  // named ones
};

// With their newline. `crc` is that of everything before the last line.
std::string HeadLine(const BackupHead& head);
std::string CollectionLine(const BackupCollection& collection);
// What follows that line: one per member, because a group can exceed the length of a line.
std::string RuleMemberLines(const BackupCollection& collection);
std::string EndLine(const BackupEnd& end, uint32_t crc);

// Without their newline. kInvalidArgument when `line` does not begin a backup, or is of an unknown
// version.
Result<BackupHead> ParseHeadLine(std::string_view line);
// kDataDamaged unless the name and the settings are valid. `members` lines of rules follow.
Result<BackupCollection> ParseCollectionLine(std::string_view line, RuleMemberCounts* members);
// Appends the member. False if the line is not one that may come next.
bool ParseRuleMemberLine(const net::RuleList& list, std::string_view line, net::RuleGroups* groups);
// kDataDamaged when `line`, or anything before it, is not as it was written.
Result<BackupEnd> ParseEndLine(std::string_view line, uint32_t crc);

// An item is an entry with its id as the word and this as the value: its other parts but the
// weight. Empty for a block that remembers no item.
std::string ItemField(const Item& item);
// kDataDamaged unless `field` is what ItemField makes of a valid item.
Result<Item> ParseItemField(std::string_view id, std::string_view field);

}  // namespace trifecta::cmd
