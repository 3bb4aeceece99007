#include "daemon/catalog/catalog.h"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <memory>

#include "daemon/replication/lookup_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"
#include "net/api/half_life.h"
#include "net/tls/hmac.h"
#include "storage/base/ascii.h"
#include "storage/base/crc32c.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta::replication {
namespace {

constexpr Version kRecordVersion{1, 0};
constexpr size_t kHalfLifeDigits = 8;
constexpr char kOriginMark = '+';  // sorts before the digits of a half-life

// Of the options from Option::kIsLog on. DO NOT CHANGE: they are stored.
constexpr std::string_view kOwnOptionLetters = "gzyu";
static_assert(static_cast<size_t>(Option::kIsLog) + kOwnOptionLetters.size() == kOptionCount);
// The decision and the progress of a copy have keys like those of options.
static_assert(std::ranges::none_of(kOptionSettings, [](const net::Setting& setting) {
  return setting.letter == 'h' || setting.letter == 'm';
}));
constexpr size_t kOwnOptionBytesMax = 3 * kSettingBytesMax;
constexpr size_t kOptionHeadBytes = 2 * kGenerationBytes + 2;  // what precedes the text
static_assert(kOptionHeadBytes + kOwnOptionBytesMax <= kSmallValueBytesMax);
static_assert(std::ranges::all_of(kOptionSettings, &net::Setting::can_change));

constexpr unsigned kGenerationRandomBits = 18;
// The year 2100. Clocks and tokens stay below it, which leaves room for any number of later drops.
constexpr uint64_t kGenerationTimeMax = 4'102'444'800'000;
constexpr size_t kTokenNumberDigits = 15, kTokenChecksumDigits = 6;

template <typename Number>
bool ParseHex(std::string_view text, Number* number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *number, 16);
  return error == std::errc() && end == text.data() + text.size();
}

Status MalformedRecord() { return {StatusCode::kDataDamaged, "malformed catalog record"}; }

WordState EncodeOption(const OptionState& option) {
  return WordState::Added(
      kRecordVersion, kNoWeight,
      Value(StrCat(EncodeGeneration(option.origin), EncodeGeneration(option.revision),
                   ToHex(option.value, 2), option.text.bytes())));
}

bool DecodeOption(const Lookup& state, OptionState* option) {
  if (!state.known) return true;
  const std::string_view bytes = state.value.bytes();
  if (bytes.size() < kOptionHeadBytes) return false;
  option->origin = DecodeGeneration(bytes.substr(0, kGenerationBytes)).value_or(0);
  option->revision = DecodeGeneration(bytes.substr(kGenerationBytes, kGenerationBytes)).value_or(0);
  option->text = Value(bytes.substr(kOptionHeadBytes));
  return ParseHex(bytes.substr(2 * kGenerationBytes, 2), &option->value) && option->revision != 0 &&
         EncodeOption(*option) == state;
}

char LetterOfOption(size_t option) {
  if (option < kOptionSettings.size()) return kOptionSettings[option].letter;
  option -= kOptionSettings.size();
  return option < net::kRuleLists.size() ? net::kRuleLists[option].letter
                                         : kOwnOptionLetters[option - net::kRuleLists.size()];
}

bool IsInRange(size_t option, const OptionState& state) {
  const bool is_history = option == static_cast<size_t>(Option::kHistory);
  if (option >= static_cast<size_t>(Option::kSeal))
    return state.value <= (is_history ? kFieldsVersion : 1) &&
           state.text.size() <= kOwnOptionBytesMax;
  if (option >= kOptionSettings.size()) return state.value <= kRuleChunksMax && state.text.empty();
  const net::Setting& setting = kOptionSettings[option];
  return setting.choices.empty() ? state.value == 0 && state.text.size() <= kSettingBytesMax
                                 : !setting.Choice(state.value).empty() && state.text.empty();
}

std::vector<std::string> CatalogKeys(std::span<const std::string_view> names) {
  std::vector<std::string> keys;
  keys.reserve(names.size());
  for (const std::string_view name : names) AppendCatalogKeys(name, &keys);
  return keys;
}

// For writing back records that were read. Their version is constant, so no clock is involved.
class NoStamper : public Stamper {
 public:
  Result<Version> Stamp() override { return kRecordVersion; }
  void Observe(const Version&) override {}
};

Status StoreRecords(std::span<const Entry> entries, Millis deadline, Stamper* stamper,
                    const RunOperation& run) {
  if (entries.empty()) return Status::Ok();
  const auto write =
      std::make_shared<WriteOperation>(entries, Consistency::kQuorum, deadline, stamper);
  TRIFECTA_RETURN_IF_ERROR(run(write));
  return write->status();
}

Status ReadCatalogStates(std::span<const std::string> keys, Millis deadline,
                         const RunOperation& run, std::vector<Lookup>* states,
                         std::vector<uint32_t>* divergent) {
  const std::vector<std::string_view> views(keys.begin(), keys.end());
  return ReadStates(views, Consistency::kQuorum, deadline, run, states, divergent);
}

Result<std::vector<CatalogRecord>> DecodeRecords(std::span<const Lookup> states,
                                                 std::span<const uint32_t> divergent) {
  constexpr size_t kStride = 1 + kOptionCount;
  std::vector<CatalogRecord> records;
  records.reserve(states.size() / kStride);
  for (size_t i = 0; i < states.size(); i += kStride) {
    const Result<CatalogRecord> record = DecodeRecord(states.subspan(i, kStride));
    if (!record.ok()) return record.status();
    records.push_back(*record);
  }
  for (const uint32_t place : divergent) records[place / kStride].on_quorum = false;
  return records;
}

}  // namespace

std::string_view NameOf(CollectionType type) {
  return type == CollectionType::kItems ? "items" : "words";
}

CollectionSettings FixedSettings(const net::SettingValues& values) {
  return {net::HasItems(values) ? CollectionType::kItems : CollectionType::kWords,
          net::HalfLifeSeconds(values)};
}

const OptionState& CatalogRecord::Get(Option option) const {
  static const OptionState kNeverSet;
  const bool applies = static_cast<size_t>(option) >= kOptionSettings.size()
                           ? has_items()
                           : Takes(kOptionSettings[static_cast<size_t>(option)]);
  return applies && stored(option).origin >= origin ? stored(option) : kNeverSet;
}

std::string_view CatalogRecord::Get(const net::Setting& setting) const {
  const OptionState& state = Get(OptionOf(setting));
  return setting.choices.empty() ? state.text.bytes() : setting.Choice(state.value);
}

Mapping CatalogRecord::mapping() const {
  Mapping mapping{.fields = Get(net::kFieldsSetting),
                  .splits_tags = Get(net::kTagStringsSetting) == "split",
                  .gives_leaves = !Get(net::kIndexSetting).empty()};
  if (mapping.fields.empty()) return mapping;
  mapping.search_gives_aliases = Get(net::kRankingSetting) == "weight";
  mapping.keeps_records = Get(net::kRecordsSetting) == "true";
  const bool is_asked = Rederives(mapping.fields), is_upgraded = fields_version() == kFieldsVersion;
  mapping.derives = is_asked || (is_upgraded && Get(net::kStaleItemsSetting) == "derive");
  if (mapping.keeps_records || is_asked || ConcealsParts(mapping.fields) ||
      (is_upgraded && !Get(Option::kHistory).text.empty()))
    mapping.revision = mapping_revision();
  return mapping;
}

// The owner of fields of version 0 that conceal anything has relied on searches omitting all
// details.
Provenance CatalogRecord::provenance() const {
  return {Get(Option::kHistory).text.bytes(), !Get(net::kWithheldSetting).empty(),
          Get(net::kPrivateDetailsSetting) == "false" &&
              (fields_version() > 0 || !ConcealsParts(Get(net::kFieldsSetting)))};
}

Generation CatalogRecord::mapping_revision() const {
  return std::max(Get(OptionOf(net::kFieldsSetting)).revision,
                  Get(OptionOf(net::kTagStringsSetting)).revision);
}

Generation CatalogRecord::last_revision() const {
  return std::ranges::max(options, {}, &OptionState::revision).revision;
}

std::string CatalogRecord::SettingsTag() const {
  constexpr size_t kDigits = 16;
  std::string revisions = StrCat(origin);
  for (const net::Setting& setting : kOptionSettings)
    StrAppend(&revisions, ' ', Get(OptionOf(setting)).revision);
  return StrCat('"', net::Sha256Hex(revisions).substr(0, kDigits), '"');
}

void CatalogRecord::SetAt(Option option, uint8_t value, std::string_view text,
                          Generation revision) {
  OptionState& state = options[static_cast<size_t>(option)];
  state = {std::max(origin, state.origin), std::max(revision, state.revision + 1), value,
           Value(text)};
  assert(IsInRange(static_cast<size_t>(option), state));
}

void CatalogRecord::Change(net::SettingValues values, Generation revision,
                           net::ProtocolVersion protocol,
                           std::optional<std::string_view> fields_of_items) {
  const Generation former = mapping_revision();
  assert(revision > former);
  // Such items say that they are edited, so the others need not become stale.
  if (const std::string reads(net::kWithheldSetting.In(values));
      !JsonMember(reads, kEditsName).empty()) {
    values.erase(std::string(net::kWithheldSetting.name));
    Change(std::move(values), revision, protocol, fields_of_items);
    FieldsHistory history(provenance().history);
    history.Add(reads, mapping_revision());
    return SetHistory(history, revision);
  }
  const auto text_of = [&](const net::Setting& setting) {
    return values.contains(setting.name) ? setting.In(values) : Get(setting);
  };
  const std::string_view fields = text_of(net::kFieldsSetting);
  const bool changes_ranking =
      SearchesShownPaths(fields) && text_of(net::kRankingSetting) != Get(net::kRankingSetting);
  const std::string before(fields_of_items.value_or(Get(net::kFieldsSetting)));
  const std::string_view withheld = net::kWithheldSetting.In(values);
  const bool names_withheld =
      values.contains(net::kWithheldSetting.name) && withheld != Get(net::kWithheldSetting);
  const bool changes_strings = text_of(net::kTagStringsSetting) != Get(net::kTagStringsSetting);
  if (Get(net::kFieldsSetting).empty() && !fields.empty()) SetFieldsVersion(protocol, revision);
  FieldsHistory history(provenance().history);
  if (names_withheld) history.Release(Get(net::kFieldsSetting));
  // What `withheld` names is in all present items, so they must become stale.
  SetValues(values, revision,
            fields_of_items || changes_ranking || (names_withheld && !withheld.empty()));
  if (mapping_revision() == former && !names_withheld) return;
  history.NoteChange(before, fields_of_items ? mapping_revision() : former,
                     Get(net::kFieldsSetting), mapping_revision());
  if (fields_version() == kFieldsVersion)
    history.NoteRoles(before, Get(net::kFieldsSetting), changes_strings, mapping_revision());
  if (names_withheld) history.Add(withheld, mapping_revision());
  SetHistory(history, revision);
}

void CatalogRecord::ChangeForGeneration(const net::SettingValues& values, Generation revision) {
  SetAt(OptionOf(net::kWithheldSetting), 0, "", revision);
  SetValues(values, revision, !net::kWithheldSetting.In(values).empty());
}

void CatalogRecord::SetValues(const net::SettingValues& values, Generation revision,
                              bool renews_fields) {
  for (const net::Setting& setting : kOptionSettings) {
    const std::string text(values.contains(setting.name) ? setting.In(values) : Get(setting));
    if (text == Get(setting) && !(renews_fields && &setting == &net::kFieldsSetting)) continue;
    const std::vector<std::string> choices = setting.Choices();
    SetAt(OptionOf(setting),
          static_cast<uint8_t>(std::ranges::find(choices, text) - choices.begin()),
          choices.empty() ? text : "", revision);
  }
}

void CatalogRecord::SetFieldsVersion(net::ProtocolVersion protocol, Generation revision) {
  if (const uint8_t version = FieldsVersionUnder(protocol); fields_version() < version)
    SetAt(Option::kHistory, version, std::string(provenance().history), revision);
}

void CatalogRecord::SetHistory(const FieldsHistory& history, Generation revision) {
  const std::string text = history.Text();
  if (text != provenance().history) SetAt(Option::kHistory, fields_version(), text, revision);
  // Without fields, nothing tells yet which paths will be hidden.
  if (Get(net::kFieldsSetting).empty()) return;
  const std::string withheld = FieldsHistory(text).ReadsHiddenBy(Get(net::kFieldsSetting)).Text();
  if (withheld != Get(net::kWithheldSetting))
    SetAt(OptionOf(net::kWithheldSetting), 0, withheld, revision);
}

void CatalogRecord::Create(const CollectionSettings& fixed, uint64_t wall_milliseconds,
                           uint64_t random) {
  exists = true;
  settings = fixed;
  for (const net::Setting& setting : kOptionSettings) {
    if (!setting.for_new.empty() && Takes(setting))
      Set(setting, setting.for_new, wall_milliseconds, random);
  }
}

void CatalogRecord::Establish(const net::SettingValues& values, uint64_t wall_milliseconds,
                              net::ProtocolVersion protocol) {
  if (!exists) Create({CollectionType::kItems}, wall_milliseconds, 0);
  if (!has_items() || !mapping().fields.empty()) return;
  for (const net::Setting& setting : kOptionSettings) {
    if (values.contains(setting.name) && Get(setting) == setting.default_text())
      Set(setting, setting.In(values), 0, 0);
  }
  if (!mapping().fields.empty()) SetFieldsVersion(protocol, 0);
}

net::SettingValues CatalogRecord::Shown() const {
  net::SettingValues values;
  values.emplace(net::kTypeSetting.name, NameOf(settings.type));
  if (settings.half_life_seconds != 0) {
    values.emplace(net::kHalfLifeSetting.name, net::HalfLifeText(settings.half_life_seconds));
  }
  for (const net::Setting& setting : kOptionSettings) values.emplace(setting.name, Get(setting));
  // Also before the record is upgraded, so that a backup keeps those details private.
  if (!provenance().shows_details) values[std::string(net::kPrivateDetailsSetting.name)] = "true";
  return net::ShownSettings(values);
}

void CatalogRecord::Set(Option option, uint8_t value, uint64_t wall_milliseconds, uint64_t random) {
  OptionState& state = options[static_cast<size_t>(option)];
  state = {std::max(origin, state.origin),
           NextGeneration(state.revision, wall_milliseconds, random), value};
}

void CatalogRecord::Set(const net::Setting& setting, std::string_view text,
                        uint64_t wall_milliseconds, uint64_t random) {
  const std::vector<std::string> choices = setting.Choices();
  const auto index = static_cast<uint8_t>(std::ranges::find(choices, text) - choices.begin());
  Set(OptionOf(setting), index, wall_milliseconds, random);
  if (choices.empty()) options[static_cast<size_t>(OptionOf(setting))].text = Value(text);
}

CatalogRecord MergedRecord(const CatalogRecord& a, const CatalogRecord& b) {
  CatalogRecord merged = Adds(EncodeRecord(b), EncodeRecord(a)) ? b : a;
  for (size_t i = 0; i < kOptionCount; ++i)
    merged.options[i] = std::max(a.options[i], b.options[i]);
  merged.on_quorum = a.on_quorum;
  return merged;
}

Status CheckOnQuorum(const CatalogRecord& record) {
  if (record.on_quorum) return Status::Ok();
  return Status(StatusCode::kUnavailable,
                "cannot store the collection's catalog record on a quorum of its replicas; check "
                "the nodes for full disks")
      .WithNothingDone();
}

std::string CatalogKey(std::string_view name) { return StrCat(kCatalogLead, name); }

WordState EncodeRecord(const CatalogRecord& record) {
  std::string bytes = StrCat(EncodeGeneration(record.generation), record.exists ? '1' : '0',
                             static_cast<char>(record.settings.type));
  if (record.settings.half_life_seconds != 0) {
    bytes += ToHex(record.settings.half_life_seconds, kHalfLifeDigits);
  }
  if (record.origin != 0) StrAppend(&bytes, kOriginMark, EncodeGeneration(record.origin));
  return WordState::Added(kRecordVersion, kNoWeight, Value(bytes));
}

Result<CatalogRecord> DecodeRecord(const Lookup& state) {
  CatalogRecord record;
  if (!state.known) return record;
  const std::string_view bytes = state.value.bytes();
  if (bytes.size() >= kGenerationBytes + 2) {
    record.generation = DecodeGeneration(bytes.substr(0, kGenerationBytes)).value_or(0);
    record.exists = bytes[kGenerationBytes] == '1';
    if (bytes[kGenerationBytes + 1] == 'i') record.settings.type = CollectionType::kItems;
    (void)ParseHex(bytes.substr(kGenerationBytes + 2), &record.settings.half_life_seconds);
    if (const size_t mark = bytes.find(kOriginMark); mark != std::string_view::npos) {
      record.origin = DecodeGeneration(bytes.substr(mark + 1)).value_or(0);
    }
  }
  // Only the one encoding of a record sorts correctly.
  if (EncodeRecord(record) == state) return record;
  return MalformedRecord();
}

std::string OptionKey(std::string_view name, Option option) {
  return StrCat(kOptionsPrefix, name, '/', LetterOfOption(static_cast<size_t>(option)));
}

void AppendCatalogKeys(std::string_view name, std::vector<std::string>* keys) {
  keys->push_back(CatalogKey(name));
  for (size_t i = 0; i < kOptionCount; ++i)
    keys->push_back(OptionKey(name, static_cast<Option>(i)));
}

Result<CatalogRecord> DecodeRecord(std::span<const Lookup> states) {
  Result<CatalogRecord> record = DecodeRecord(states.front());
  for (size_t i = 0; record.ok() && i + 1 < states.size(); ++i) {
    OptionState& option = record->options[i];
    if (!DecodeOption(states[i + 1], &option) || !IsInRange(i, option)) return MalformedRecord();
  }
  return record;
}

std::vector<Entry> EncodeRecords(std::span<const NamedRecord> records,
                                 std::vector<std::string>* keys) {
  keys->clear();
  for (const NamedRecord& one : records) AppendCatalogKeys(one.name, keys);
  std::vector<Entry> entries;
  auto key = keys->begin();
  for (const NamedRecord& one : records) {
    entries.emplace_back(*key++, EncodeRecord(one.record));
    for (const OptionState& option : one.record.options) {
      if (option.revision != 0) entries.emplace_back(*key, EncodeOption(option));
      ++key;
    }
  }
  return entries;
}

Value EncodeChange(const CatalogRecord& before, const CatalogRecord& after) {
  std::string bytes(EncodeRecord(after).value.bytes());
  for (size_t i = 0; i < kOptionCount; ++i) {
    if (after.options[i] == before.options[i]) continue;
    assert(after.options[i] > before.options[i]);
    assert(after.options[i].text.bytes().find('\n') == std::string_view::npos);
    StrAppend(&bytes, '\n', LetterOfOption(i), EncodeOption(after.options[i]).value.bytes());
  }
  assert(bytes.size() < kSmallValueBytesMax - kOptionHeadBytes);
  return Value(bytes);
}

Result<CatalogRecord> DecodeChange(std::string_view bytes) {
  std::vector<Lookup> states(1 + kOptionCount);
  for (size_t place = 0; place < states.size();) {
    const std::string_view line = bytes.substr(0, bytes.find('\n'));
    states[place] = Lookup(WordState::Added(kRecordVersion, kNoWeight, Value(line)));
    if (bytes.size() < line.size() + 2) return DecodeRecord(states);
    for (place = 1; place < states.size() && LetterOfOption(place - 1) != bytes[line.size() + 1];)
      ++place;
    bytes.remove_prefix(line.size() + 2);
  }
  return MalformedRecord();
}

Result<CatalogRecord> StoredRecord(const storage::Store& store, std::string_view name) {
  std::vector<Lookup> states;
  for (const std::string& key : CatalogKeys({&name, 1})) {
    Result<Lookup> state = store.Get(key);
    if (!state.ok()) return state.status();
    states.push_back(std::move(*state));
  }
  return DecodeRecord(states);
}

Generation NextGeneration(Generation current, uint64_t wall_milliseconds, uint64_t random) {
  const uint64_t time = std::max(std::min(wall_milliseconds, kGenerationTimeMax / 10 * 9),
                                 (current >> kGenerationRandomBits) + 1);
  return time << kGenerationRandomBits | random % (uint64_t{1} << kGenerationRandomBits);
}

uint64_t MillisecondsOf(Generation generation) { return generation >> kGenerationRandomBits; }

std::string GenerationToken(std::string_view name, Generation generation) {
  const std::string number = ToHex(generation, kTokenNumberDigits);
  return number + ToHex(Crc32c(name, Crc32c(number)), kTokenChecksumDigits);
}

Result<Generation> ParseGenerationToken(std::string_view name, std::string_view token) {
  Generation generation = 0;
  if (ParseHex(token.substr(0, kTokenNumberDigits), &generation) &&
      generation >> kGenerationRandomBits < kGenerationTimeMax &&
      GenerationToken(name, generation) == token) {
    return generation;
  }
  return Status(
      StatusCode::kInvalidGeneration,
      StrCat("invalid generation: it is missing or does not belong to collection '", name,
             "'; use the value that POST /api/v1/collections/", name, "/generations returned"));
}

Result<std::vector<CatalogRecord>> ReadRecords(std::span<const std::string_view> names,
                                               Millis deadline, const RunOperation& run) {
  const std::vector<std::string> keys = CatalogKeys(names);
  std::vector<Lookup> states;
  std::vector<uint32_t> divergent;
  TRIFECTA_RETURN_IF_ERROR(ReadCatalogStates(keys, deadline, run, &states, &divergent));
  std::vector<Entry> entries;
  for (const uint32_t place : divergent) entries.emplace_back(keys[place], states[place]);
  // Read repair would count a replica whose disk is full, and words could then be acknowledged in a
  // generation that other readers do not see. Without a write quorum, every replica has to answer.
  if (static NoStamper stamper; StoreRecords(entries, deadline, &stamper, run).ok()) {
    divergent.clear();
  }
  for (const uint32_t place : divergent) {
    const auto read = std::make_shared<LookupOperation>(keys[place], Consistency::kAll, deadline);
    TRIFECTA_RETURN_IF_ERROR(run(read));
    TRIFECTA_RETURN_IF_ERROR(read->status());
    states[place] = read->lookup();
  }
  return DecodeRecords(states, divergent);
}

Result<std::vector<CatalogRecord>> PeekRecords(std::span<const std::string_view> names,
                                               Millis deadline, const RunOperation& run) {
  std::vector<Lookup> states;
  std::vector<uint32_t> divergent;
  TRIFECTA_RETURN_IF_ERROR(
      ReadCatalogStates(CatalogKeys(names), deadline, run, &states, &divergent));
  return DecodeRecords(states, divergent);
}

Status WriteRecords(std::span<const NamedRecord> records, Millis deadline, Stamper* stamper,
                    const RunOperation& run) {
  std::vector<std::string> keys;
  return StoreRecords(EncodeRecords(records, &keys), deadline, stamper, run);
}

}  // namespace trifecta::replication
