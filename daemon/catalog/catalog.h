// The catalog of named collections: one ordinary entry per name, replicated and repaired like any
// other. A record only ever increases, so the merge of entries is all the agreement it needs.
//
//   create    sets `exists` for the generation that was read, so concurrent creators share a lead
//   drop      a later generation without `exists`
//   publish   a later generation with `exists`
//
// Records are never deleted. All generations below the record's are dead, and stay so.
//
// The settings that change in place, or options, have an entry each beside the record's own, so
// that changes of different options and a publish never overwrite one another.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "daemon/replication/operation.h"
#include "daemon/replication/stamper.h"
#include "net/api/collection_settings.h"
#include "net/api/rule_list.h"
#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/record/mapping.h"
#include "storage/record/veil.h"
#include "storage/store.h"

namespace trifecta::replication {

// DO NOT CHANGE: the letters are stored. When two creations race, the greater one wins, which keeps
// the words that an implicit creation has acknowledged.
enum class CollectionType : char { kItems = 'i', kWords = 'w' };
std::string_view NameOf(CollectionType type);

// The settings that cannot change.
struct CollectionSettings {
  CollectionType type = CollectionType::kWords;
  uint32_t half_life_seconds = 0;  // 0: weights do not decay

  auto operator<=>(const CollectionSettings&) const = default;
};
CollectionSettings FixedSettings(const net::SettingValues& values);

// The options are the other rows of net::kSettings, in their order, then net::kRuleLists, and last
// those that the node sets by itself.
inline constexpr auto kOptionSettings = std::span(net::kSettings).subspan<2>();
enum class Option : uint8_t {
  kIsLog = kOptionSettings.size() + net::kRuleLists.size(),  // the collection is a query log
  kSeal,         // of a move's source; its text is an id, and then the destination
  kHistory,      // see FieldsHistory; its value is the version of the fields
  kUnpublished,  // see Unpublished
};
inline constexpr size_t kOptionCount = static_cast<size_t>(Option::kUnpublished) + 1;
constexpr Option OptionOf(const net::Setting& setting) {
  return static_cast<Option>(&setting - kOptionSettings.data());
}
constexpr Option OptionOf(const net::RuleList& list) {
  return static_cast<Option>(kOptionSettings.size() + list.index);
}
inline constexpr uint8_t kRuleChunksMax = 64;

// The version of a collection's fields says which rules its items have followed: 0 those of
// releases before 0.6.0, and 1 those of 0.6.0 or 0.7.0, which derived again only with `rederive`.
// See record_upgrade.h. Protocol 7 carries at most 1.
inline constexpr uint8_t kFieldsVersion = 2;
constexpr uint8_t FieldsVersionUnder(net::ProtocolVersion protocol) {
  return protocol < 8 ? 1 : kFieldsVersion;
}

// Merges to the greater one.
struct OptionState {
  Generation origin = 0;    // it is void if the record's is later
  Generation revision = 0;  // 0: never set
  uint8_t value = 0;        // the index of a setting's choice, or the number of chunks of rules
  Value text{};             // of a setting without choices

  bool operator==(const OptionState&) const = default;
  std::strong_ordering operator<=>(const OptionState& other) const {
    return std::tuple(origin, revision, value, text.bytes()) <=>
           std::tuple(other.origin, other.revision, other.value, other.text.bytes());
  }
};

// The default is the record of a name that was never used. Records merge to the greater one.
struct CatalogRecord {
  Generation generation = 0;
  bool exists = false;
  CollectionSettings settings{};
  // The generation of the last drop since release 0.3.0. A creation and a publish keep it.
  Generation origin = 0;
  std::array<OptionState, kOptionCount> options{};  // as stored; they merge one by one
  // Not stored. False if ReadRecords could not write the record to a quorum.
  bool on_quorum = true;

  bool has_items() const { return exists && settings.type == CollectionType::kItems; }
  bool is_log() const { return Get(Option::kIsLog).value != 0; }
  bool is_sealed() const { return Get(Option::kSeal).value != 0; }
  // Whether the collection that had this origin was sealed, even if it has been dropped since.
  bool WasSealed(Generation its_origin) const {
    const OptionState& seal = stored(Option::kSeal);
    return seal.origin > its_origin || (seal.value != 0 && seal.origin == its_origin);
  }
  // Empty if it is not sealed, or was by release 0.5.0.
  std::string_view moving_to() const {
    const std::string_view seal = Get(Option::kSeal).text.bytes();
    return seal.substr(std::min(seal.size(), kGenerationBytes));
  }
  const OptionState& stored(Option option) const { return options[static_cast<size_t>(option)]; }
  // Whether the collection exists, with a type that has this setting.
  bool Takes(const net::Setting& setting) const {
    return setting.applies_to == net::Setting::kAll ? exists : has_items();
  }
  // The state that is in effect.
  const OptionState& Get(Option option) const;
  // The text that is in effect for one of kOptionSettings.
  std::string_view Get(const net::Setting& setting) const;
  // Both point into this record.
  Mapping mapping() const;
  Provenance provenance() const;
  // That of the mapping, even if items have no use for it.
  Generation mapping_revision() const;
  // The greatest of all options.
  Generation last_revision() const;
  // Changes whenever a setting does. It is quoted, as in the header ETag.
  std::string SettingsTag() const;
  // All settings, as net::ShownSettings.
  net::SettingValues Shown() const;
  // Both give the option a state above its stored one. `text` is a result of Setting::Parse.
  void Set(Option option, uint8_t value, uint64_t wall_milliseconds, uint64_t random);
  void Set(const net::Setting& setting, std::string_view text, uint64_t wall_milliseconds,
           uint64_t random);
  // The same with `revision`, if that is high enough.
  void SetAt(Option option, uint8_t value, std::string_view text, Generation revision);
  // Stores those of `values` that differ, with `revision`, which exceeds mapping_revision().
  // `values` is a result of net::WithImpliedSettings. It notes
  // what the fields no longer read: those that are stored, unless `fields_of_items` names others.
  // Then the fields get the revision in any case.
  void Change(net::SettingValues values, Generation revision, net::ProtocolVersion protocol,
              std::optional<std::string_view> fields_of_items = std::nullopt);
  // Gives it the mapping that it will have once a generation is published with `values`. The result
  // must not be stored.
  void ChangeForGeneration(const net::SettingValues& values, Generation revision);
  // Only stores them. With `renews_fields`, the fields get the revision even if they stay.
  void SetValues(const net::SettingValues& values, Generation revision, bool renews_fields);
  // Also updates the setting `withheld`.
  void SetHistory(const FieldsHistory& history, Generation revision);
  uint8_t fields_version() const { return Get(Option::kHistory).value; }
  void SetFieldsVersion(net::ProtocolVersion protocol, Generation revision);
  // Makes it exist, with what a new collection gets.
  void Create(const CollectionSettings& fixed, uint64_t wall_milliseconds, uint64_t random);
  // Makes it a collection of items, unless it exists. If that has no fields, it gets `values` in
  // place of its defaults, with revisions so low that any concurrent change supersedes them.
  void Establish(const net::SettingValues& values, uint64_t wall_milliseconds,
                 net::ProtocolVersion protocol);

  auto operator<=>(const CatalogRecord&) const = default;
};

// What replicas that hold these two agree on.
CatalogRecord MergedRecord(const CatalogRecord& a, const CatalogRecord& b);

// Fails if a later read might not find `record`, and so not what is written to its generation.
Status CheckOnQuorum(const CatalogRecord& record);

struct NamedRecord {
  std::string name;
  CatalogRecord record;
};

std::string CatalogKey(std::string_view name);
// The version is constant, and the value sorts like the record.
WordState EncodeRecord(const CatalogRecord& record);
// kDataDamaged if the state is not a record.
Result<CatalogRecord> DecodeRecord(const Lookup& state);

// The keys of a name: that of its record, then those of its options.
void AppendCatalogKeys(std::string_view name, std::vector<std::string>* keys);
// Decodes the states of those keys.
Result<CatalogRecord> DecodeRecord(std::span<const Lookup> states);
// The entries of the records and of their options that were ever set. They point into `keys`.
std::vector<Entry> EncodeRecords(std::span<const NamedRecord> records,
                                 std::vector<std::string>* keys);
// The record's own entry in `after`, and the options that differ from `before`, as one value.
Value EncodeChange(const CatalogRecord& before, const CatalogRecord& after);
// The options that it lacks were never set. kDataDamaged if it is malformed.
Result<CatalogRecord> DecodeChange(std::string_view bytes);
// The record with its options, as one store has it.
Result<CatalogRecord> StoredRecord(const storage::Store& store, std::string_view name);

// The key of one option.
std::string OptionKey(std::string_view name, Option option);

// A generation above `current`: the time in milliseconds, then 18 bits of `random`.
Generation NextGeneration(Generation current, uint64_t wall_milliseconds, uint64_t random);
// The time in a generation or a revision, in milliseconds since 1970.
uint64_t MillisecondsOf(Generation generation);

// How clients name a generation: its number and a checksum that includes the collection's name, so
// that a mistyped or misdirected one cannot publish an empty collection.
std::string GenerationToken(std::string_view name, Generation generation);
// Fails with kInvalidGeneration.
Result<Generation> ParseGenerationToken(std::string_view name, std::string_view token);

// Reads a quorum of each record, and writes those that differ to a quorum before it returns, so
// that no later read sees an older one. If that fails, as on full disks, all replicas are read and
// the records are not `on_quorum`. `deadline` is absolute.
Result<std::vector<CatalogRecord>> ReadRecords(std::span<const std::string_view> names,
                                               Millis deadline, const RunOperation& run);
// The same without any write: a record on which the quorum differs is merely not `on_quorum`, and
// must not be used.
Result<std::vector<CatalogRecord>> PeekRecords(std::span<const std::string_view> names,
                                               Millis deadline, const RunOperation& run);
// Merges the records, whose names are distinct, into a write quorum. After a failure they may still
// take effect.
Status WriteRecords(std::span<const NamedRecord> records, Millis deadline, Stamper* stamper,
                    const RunOperation& run);

}  // namespace trifecta::replication
