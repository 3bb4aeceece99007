// The settings of a collection, declared once. The API, the catalog, the CLI, OpenAPI and backups
// loop over kSettings, so a new setting is one row there and the code that obeys it.
//
// Everywhere but in JSON, a value is its *text*, as it is typed on a command line: `relevance`,
// `true`, `7d` or `{"text":"title"}`. Code that obeys a setting reads it like this:
//
//   if (SettingNamed("ranking").In(values) == "relevance") ...
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "net/api/algolia_setting.h"
#include "net/api/language_setting.h"
#include "net/protocol_version.h"
#include "storage/base/key.h"
#include "storage/json/json.h"
#include "storage/record/fields_history.h"
#include "storage/record/fields_setting.h"

namespace trifecta::net {

// Texts by the names of their settings.
using SettingValues = std::map<std::string, std::string, std::less<>>;

inline constexpr int kSettingDepthMax = 8;  // of the objects and arrays in a value

struct Setting {
  enum Type { kString, kBoolean, kDuration, kObject, kInteger, kNumber };
  enum Collections { kItems, kAll };
  static constexpr char kFixed = 0;

  std::string_view name;
  char letter;  // ends the key of its catalog entry; kFixed: it has none, and cannot change
  Type type;
  std::string_view choices;  // "a|b": the only texts, the default first. Empty: the default is ""
  Collections applies_to;
  std::string_view usage;  // its option of `trifecta collection create`
  std::string_view help;
  std::string_view example;  // a text other than the default, for messages and tests
  Status (*check)(std::string_view text) = nullptr;  // further rules for a text other than ""
  std::vector<std::string> (*suggest)() = nullptr;   // what a shell completes, if not the choices
  // What a new collection gets instead of the default, which is left to those of earlier releases.
  std::string_view for_new{};

  constexpr bool can_change() const { return letter != kFixed; }
  constexpr std::string_view flag() const { return usage.substr(0, usage.find(' ')); }
  constexpr std::string_view placeholder() const { return usage.substr(usage.find(' ') + 1); }
  // Empty if there are not that many choices.
  std::string_view Choice(size_t index) const;
  std::vector<std::string> Choices() const;
  std::vector<std::string> Suggestions() const {
    return suggest != nullptr ? suggest() : Choices();
  }
  std::string_view default_text() const { return Choice(0); }
  // Its text in `values`, or the default.
  std::string_view In(const SettingValues& values) const;

  // The one text of all equal values; null stands for the default. Fails with kInvalidCollection.
  Result<std::string> Parse(const JsonValue& json) const;
  // Whether Json can take `text`. Parse may still refuse the result.
  bool IsWellFormed(std::string_view text) const;
  std::string Json(std::string_view text) const;
  // What a value must be, to follow "expected".
  std::string Expected() const;
  // Its JSON Schema.
  std::string Schema() const;
};

inline constexpr size_t kKeyReachMax = 1'000;
Status CheckKeyReach(std::string_view text);
Status CheckMaxLoss(std::string_view text);
Status CheckMinWeight(std::string_view text);

// DO NOT CHANGE letters or the order of choices, which are stored. Backups store the order of rows,
// so a new one goes last.
inline constexpr Setting kSettings[] = {
    {"type", Setting::kFixed, Setting::kString, "words|items", Setting::kAll, "--type TYPE",
     "words (default), found by prefix, or items, found by any term", "items"},
    {"half_life", Setting::kFixed, Setting::kDuration, "", Setting::kItems, "--half-life TIME",
     "with --type items: half-life of weights, such as 7d", "7d"},
    {"ranking", 'r', Setting::kString, "weight|relevance", Setting::kItems, "--ranking RANKING",
     "with --type items: relevance (default) or weight", "relevance", nullptr, nullptr,
     "relevance"},
    {"clicks", 'c', Setting::kBoolean, "false|true", Setting::kItems, "--clicks BOOL",
     "with --type items: true to count clicks (default: false)", "true"},
    {"fields", 'f', Setting::kObject, "", Setting::kItems, "--fields JSON",
     "with --type items: how a record becomes an item", R"({"text":"name"})", CheckFieldsSetting},
    {"language", 'l', Setting::kString, "", Setting::kItems, "--language CODE",
     "with --type items: an ISO 639-1 code, such as de", "de", CheckLanguageSetting, LanguageCodes},
    {"query_log", 'q', Setting::kString, "", Setting::kAll, "--query-log NAME",
     "the collection that counts what visitors search for", "searches", ValidateCollectionName},
    {"tag_strings", 't', Setting::kString, "split|whole", Setting::kItems, "--tag-strings HOW",
     "with --fields: whole, or split to read JSON strings like cells", "whole"},
    {"records", 'k', Setting::kBoolean, "false|true", Setting::kItems, "--records BOOL",
     "with --type items: whether items keep their records (default: true)", "true", nullptr,
     nullptr, "true"},
    {"algolia", 'a', Setting::kObject, "", Setting::kItems, "--algolia JSON",
     "with --type items: what Algolia's routes remember of the index", R"({"name":"Shop"})",
     CheckIndexSetting},
    {"tolerance", 'o', Setting::kString, "wide|normal", Setting::kItems, "--tolerance HOW",
     "with --type items: normal (default), or wide to fill pages with guesses", "normal", nullptr,
     nullptr, "normal"},
    {"withheld", 'w', Setting::kObject, "", Setting::kItems, "--withheld JSON",
     "with --fields: hidden paths that older items may hold, by role", R"({"value":["cost"]})",
     CheckWithheldSetting},
    {"private_details", 'd', Setting::kBoolean, "false|true", Setting::kItems,
     "--private-details BOOL", "with --type items: true if searches show no details", "true"},
    {"key_reach", 'e', Setting::kInteger, "", Setting::kAll, "--key-reach N",
     "the results of a search that a search key can get (default: 100)", "500", CheckKeyReach},
    {"max_loss", 'x', Setting::kNumber, "", Setting::kAll, "--max-loss SHARE",
     "the share of the entries, from 0 to 1, that a replacement or a sync may remove (default: a "
     "quarter, or ten entries)",
     "0.2", CheckMaxLoss},
    {"stale_items", 'v', Setting::kString, "derive|check|keep", Setting::kItems,
     "--stale-items HOW", "with --fields: what becomes of items that earlier fields have derived",
     "keep"},
    {"min_weight", 'i', Setting::kInteger, "", Setting::kItems, "--min-weight N",
     "with --type items: the least weight of a suggestion (default: 0, or 5 in a query log)", "3",
     CheckMinWeight},
};

// An unknown name does not compile.
consteval const Setting& SettingNamed(std::string_view name) {
  size_t row = 0;
  while (kSettings[row].name != name) ++row;
  return kSettings[row];
}

// These two decide what the entries of a collection mean.
inline constexpr const Setting& kTypeSetting = SettingNamed("type");
inline constexpr const Setting& kHalfLifeSetting = SettingNamed("half_life");
// This one writes to another collection.
inline constexpr const Setting& kQueryLogSetting = SettingNamed("query_log");
// These three say how a record becomes an item.
inline constexpr const Setting& kFieldsSetting = SettingNamed("fields");
inline constexpr const Setting& kTagStringsSetting = SettingNamed("tag_strings");
inline constexpr const Setting& kRecordsSetting = SettingNamed("records");
inline constexpr const Setting& kIndexSetting = SettingNamed("algolia");
// The node maintains these two, see fields_history.h and stale_survey.h in storage/record/.
inline constexpr const Setting& kWithheldSetting = SettingNamed("withheld");
inline constexpr const Setting& kStaleItemsSetting = SettingNamed("stale_items");
inline constexpr const Setting& kRankingSetting = SettingNamed("ranking");
inline constexpr const Setting& kPrivateDetailsSetting = SettingNamed("private_details");
inline constexpr const Setting& kKeyReachSetting = SettingNamed("key_reach");
inline constexpr const Setting& kMaxLossSetting = SettingNamed("max_loss");

inline bool HasItems(const SettingValues& values) { return kTypeSetting.In(values) == "items"; }
// 0: weights do not decay.
uint32_t HalfLifeSeconds(const SettingValues& values);

// What a replacement takes from the size of a collection, or what a sync deletes.
struct Loss {
  static Loss OfReplacement(std::string name, std::string_view max_loss, uint64_t before,
                            uint64_t after) {
    return {std::move(name), std::string(max_loss), before, after < before ? before - after : 0};
  }

  std::string name;      // empty: the default collection
  std::string max_loss;  // the text of that setting; empty for the default
  uint64_t before = 0, lost = 0;
  std::string what = "entries";
};
// kTooMuchLoss unless it is allowed. By default that is a quarter or ten entries, whichever is
// more, but never all of them.
Status CheckLoss(const Loss& loss);
// Whether CheckLoss can fail with this setting.
bool LimitsLoss(std::string_view max_loss);

// The settings among the members of a request. Fails with kInvalidCollection, for a new collection
// also if one does not apply to its type, and otherwise if one cannot change. Null stands for what
// a new collection has.
Result<SettingValues> ParseSettings(const JsonValue& object, bool is_new);
// What the results of ParseSettings change in a collection with the `stored` settings. See
// ReplacedFields. Fields with `rederive` make it keep records, and get that member while stale
// items wait for the owner. Fields that begin to give tags get whole strings, so the default of
// that setting is left to the fields of earlier releases, whose tags are in issued keys. kConflict:
// null would remove fields that hide paths.
Result<SettingValues> WithImpliedSettings(SettingValues given, const SettingValues& stored);
// The settings among the members of a response, unchecked.
SettingValues SettingsOfJson(const JsonValue& object);
// Appends them to an open object.
JsonWriter& WriteSettings(const SettingValues& values, JsonWriter& json);
// What a node must know to store them.
Vocabulary VocabularyOf(const SettingValues& values);
// What describes a collection: its type, and the other values that are not the default.
SettingValues ShownSettings(const SettingValues& values);
// The same with the defaults that apply to its type.
SettingValues EffectiveSettings(SettingValues values);

}  // namespace trifecta::net
