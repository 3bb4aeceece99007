#include "storage/record/entry_json.h"

#include <algorithm>
#include <utility>

#include "storage/base/expiry.h"
#include "storage/base/text.h"
#include "storage/record/entry_member.h"
#include "storage/record/numbers_json.h"
#include "storage/record/origin_json.h"

namespace trifecta {
namespace {

constexpr std::string_view kNamesOfWord[] = {"word",    "weight",  "increment", "value",
                                             "blocked", "expires", "ttl"};
constexpr auto kNamesOfItem = ItemNamesAnd("increment", "blocked", kHiddenByName);

Status UnknownEntryMember(std::string_view name, bool is_item) {
  const std::string advice =
      is_item ? StrCat("an item has ", StrJoin(kNamesOfItem, ", "), "; put other data in \"value\"")
              : R"(expected "word", "weight", "increment", "value", "expires", "ttl" or "blocked")";
  return InvalidArgument(StrCat("unknown member \"", name, "\": ", advice));
}

void TakeOnlyEnds(dom::element root, Item* item) {
  dom::array names;
  if (root["origin"][kOnlyEndsName].get(names) != simdjson::SUCCESS) return;
  std::vector<NamedNumber> numbers = NumbersIn(item->field(kNumbersMember.number));
  for (const dom::element name : names) {
    const auto one = std::ranges::find(numbers, std::string_view(name), &NamedNumber::name);
    if (one != numbers.end() && one->is_list() && one->inner.empty()) one->has_only_ends = true;
  }
  item->set_field(kNumbersMember.number, EncodeNumbers(std::move(numbers)));
}

Status ReadEntry(std::string_view text, bool is_item, ItemObject* record) {
  const auto members = NamesOfEntry(is_item);
  const auto read = [&](dom::element root) -> Status {
    if (!root.is_object()) {
      return InvalidArgument(
          StrCat("not an object: expected {\"", is_item ? "text" : "word", "\": \"...\"}"));
    }
    uint64_t seen = 0;  // one bit per member
    size_t index = 0;
    bool names_details = false;
    for (const dom::key_value_pair given : dom::object(root)) {
      const auto member = std::ranges::find(members, given.key);
      if (member == members.end()) return UnknownEntryMember(given.key, is_item);
      const uint64_t bit = uint64_t{1} << (member - members.begin());
      if ((std::exchange(seen, seen | bit) & bit) != 0) {
        return InvalidArgument(StrCat("the member \"", given.key, "\" is given twice"));
      }
      if (!is_item && given.value.is_null())
        record->removed |= given.key == kValueMember.name ? kValuePart : kExpiryPart;
      if (!is_item || !given.value.is_null()) {
        const EntryMember one{given.key, given.value, text, index, !is_item};
        TRIFECTA_RETURN_IF_ERROR(one.Read(record));
        names_details |= given.key == kNamedDetailsName;
      }
      ++index;
    }
    if (names_details) {
      Result<std::vector<Detail>> details = ParseNamedDetails(root);
      if (!details.ok()) return details.status();
      TakeNamedDetails(root, std::move(*details), &record->item);
    }
    if (!record->item.field(kNumbersMember.number).empty()) TakeOnlyEnds(root, &record->item);
    if (is_item || (seen & 1) != 0 || !record->item.id.empty()) return Status::Ok();
    return InvalidArgument(R"(no member "word": expected {"word": "..."})");
  };
  return WithDocument(text, std::cref(read));  // a reference needs no allocation
}

void AppendLocation(std::string* to, std::string_view lat_comma_lon) {
  const size_t comma = lat_comma_lon.find(',');
  StrAppend(to, R"({"lat":)", lat_comma_lon.substr(0, comma), R"(,"lon":)",
            lat_comma_lon.substr(comma + 1), '}');
}

// `item` is an Item or an ItemView. Each member follows a comma.
void AppendMembersOf(std::string* to, const auto& item, std::optional<uint64_t> weight,
                     bool names_details = true) {
  if (weight) StrAppend(to, R"(,"weight":)", *weight);
#pragma GCC unroll 16  // resolves the table at compile time: every search result passes here
  for (const ItemMember& member : kItemMembers) {
    if (member.type == ItemMember::kNumbers) {
      if (const std::string_view field = item.field(member.number); !field.empty())
        AppendNumbers(&to->append(R"(,"numbers":)"), field);
      continue;
    }
    const bool is_list = member.type == ItemMember::kStrings;
    size_t count = 0;
    item.ForEach(member, [&](std::string_view string) {
      to->push_back(',');
      if (count++ == 0) StrAppend(to, '"', member.name, is_list ? "\":[" : "\":");
      if (member.type == ItemMember::kLocation) return AppendLocation(to, string);
      member.type == ItemMember::kJson ? StrAppend(to, string) : AppendJsonString(to, string);
    });
    if (is_list && count > 0) to->push_back(']');
    if (member == kDetailsMember && names_details && count > 0 &&
        !item.field(kDetailNamesField).empty())
      AppendNamedDetails(to, DetailsOf(item));
  }
}

// Unless it `is_needed`, an origin without flags and names is left out.
void AppendOriginOf(std::string* to, const auto& item, const Origin& origin, bool is_needed,
                    std::span<const std::string_view> only_ends = {}) {
  std::vector<std::string_view> names;
  if (!item.field(kDetailNamesField).empty()) names = PrivateNamesOf(DetailsOf(item));
  if (is_needed || origin.flags != 0 || !names.empty() || !only_ends.empty())
    StrAppend(to, R"(,"origin":)", OriginJson(origin, names, only_ends));
}

void AppendRecordOf(std::string* to, const auto& item) {
  const std::string_view record = item.field(kRecordField);
  if (!record.empty()) StrAppend(to, R"(,"record":)", record);
  std::vector<std::string_view> only_ends;
  VisitNumbers(item.field(kNumbersMember.number), [&](const NamedNumber& one) {
    if (one.has_only_ends) only_ends.push_back(one.name);
  });
  AppendOriginOf(to, item, Origin::Of(item), !record.empty(), only_ends);
}

void AppendIdAndText(std::string* to, const ItemView& item) {
  AppendJsonString(&to->append(R"("id":)"), item.id());
  AppendJsonString(&to->append(R"(,"text":)"), item.text());
}

Status CheckGivenRecord(Item* item) {
  const std::string_view record = item->field(kRecordField);
  if (record.empty() && item->field(kOriginField).empty()) return Status::Ok();
  if (record.size() > kRecordBytesMax) {
    return {StatusCode::kInvalidItem,
            StrCat("the record has ", record.size(), " bytes, and the limit is ", kRecordBytesMax)};
  }
  const std::string_view kept = RecordOf(*item);
  SetOrigin(Origin::Of(*item), kept.starts_with('{') ? kept : "", item);
  return Status::Ok();
}

}  // namespace

std::span<const std::string_view> NamesOfEntry(bool is_item) {
  return is_item ? std::span<const std::string_view>(kNamesOfItem) : kNamesOfWord;
}

Result<ItemObject> ParseWordRecord(std::string_view text, std::string_view known) {
  ItemObject record{{std::string(known), {}}};
  TRIFECTA_RETURN_IF_ERROR(ReadEntry(text, false, &record));
  return record;
}

Result<WordObject> ParseWordObject(std::string_view text) {
  Result<ItemObject> word = ParseWordRecord(text);
  if (!word.ok()) return word.status();
  return WordObject{std::move(word->item.id),
                    word->weight,
                    word->increment,
                    std::move(word->item.value),
                    word->blocked,
                    word->lifetime(),
                    word->removed};
}

Result<ItemObject> ParseItemObject(std::string_view text, std::string_view known_id, bool derives) {
  ItemObject object;
  Item& item = object.item;
  TRIFECTA_RETURN_IF_ERROR(NameItemOfValue(ReadEntry(text, true, &object), known_id, item));
  TRIFECTA_RETURN_IF_ERROR(TakeKnownId(known_id, &item));
  if (item.id.empty()) item.id = item.text;
  if (item.text.empty()) {
    Item bare{item.id, {}};
    bare.set_expiry(item.expiry());
    const bool is_derived = derives && !item.field(kRecordField).empty();
    for (const size_t number : {kRecordField, kOriginField}) {
      if (is_derived) bare.set_field(number, item.field(number));
    }
    if ((item.id.empty() && !is_derived) || item != bare) return MissingItemText();
    if (is_derived) return object;
  }
  TRIFECTA_RETURN_IF_ERROR(CheckGivenRecord(&item));
  TRIFECTA_RETURN_IF_ERROR(item.text.empty() ? ValidateItemId(item.id) : ValidateItem(item));
  return object;
}

Status MissingItemText() { return {StatusCode::kInvalidItem, "the item has no \"text\""}; }

Result<std::string> ParseValue(std::string_view text, const ItemMember& member) {
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  const Status valid = text.starts_with(kByteOrderMark)
                           ? InvalidArgument("not JSON: misplaced byte order mark")
                           : CheckJson(text);
  if (!valid.ok()) return Status(StatusCode::kInvalidValue, valid.message());
  std::string value = CompactJson(text);
  TRIFECTA_RETURN_IF_ERROR(CheckJsonSize(member, value));
  return value;
}

std::optional<uint64_t> ParseExportEnd(std::string_view text) {
  constexpr size_t kBytesMax = 100;  // it has some 40; other lines need not be parsed
  if (text.size() > kBytesMax || text.find("\"end\"") == std::string_view::npos)
    return std::nullopt;
  const Result<JsonValue> json = ParseJson(text);
  if (!json.ok() || !(*json)["end"].boolean() || (*json)["count"].is_null()) return std::nullopt;
  return (*json)["count"].number();
}

std::string WordJson(const WordObject& word) {
  JsonWriter json;
  json.BeginObject().Key("word").String(word.word);
  if (word.weight) json.Key("weight").Number(*word.weight);
  if (word.increment) json.Key("increment").Number(*word.increment);
  if (!word.value.empty()) json.Key("value").Raw(word.value);
  if (word.lifetime.expires != 0) json.Key("expires").String(FormatUtcTime(word.lifetime.expires));
  if (word.lifetime.ttl != 0) json.Key("ttl").Number(word.lifetime.ttl);
  if ((word.removed & kValuePart) != 0) json.Key("value").Null();
  if ((word.removed & kExpiryPart) != 0 && word.lifetime.empty()) json.Key("expires").Null();
  if (word.blocked) json.Key("blocked").Bool(*word.blocked);
  return json.EndObject().Take();
}

std::string ItemJson(const ItemObject& object) {
  const Item& item = object.item;
  std::string json;
  if (!item.id.empty()) AppendJsonString(&json.append(R"(,"id":)"), item.id);
  if (!item.text.empty()) AppendJsonString(&json.append(R"(,"text":)"), item.text);
  AppendMembersOf(&json, item, object.weight);
  AppendRecordOf(&json, item);
  if (object.ttl != 0) StrAppend(&json, R"(,"ttl":)", object.ttl);
  if (object.increment) StrAppend(&json, R"(,"increment":)", *object.increment);
  if (object.blocked) StrAppend(&json, R"(,"blocked":)", *object.blocked ? "true" : "false");
  if (!object.hidden_by.empty()) StrAppend(&json, ",\"", kHiddenByName, "\":", object.hidden_by);
  json.replace(0, 1, "{");  // the first comma, if there is one
  return std::move(json) + '}';
}

void AppendValueMember(std::string* to, const Value& stored) {
  if (const std::string_view json = JsonValueOf(stored); !json.empty())
    StrAppend(to, R"(,"value":)", json);
}

void AppendWordMembers(std::string* to, const Value& stored) {
  AppendValueMember(to, stored);
  if (const uint64_t expiry = ExpiryOf(stored.bytes()); expiry != 0)
    StrAppend(to, R"(,"expires":")", FormatUtcTime(expiry), '"');
}

void AppendItemMembers(std::string* to, const ItemView& item, std::optional<uint64_t> weight) {
  AppendIdAndText(to, item);
  AppendMembersOf(to, item, weight);
}

void AppendShownMembers(std::string* to, const ItemView& item, std::optional<uint64_t> weight) {
  AppendIdAndText(to, item);
  AppendMembersOf(to, item, weight, false);
}

void AppendRecordMembers(std::string* to, const ItemView& item) { AppendRecordOf(to, item); }

void AppendSearchedOrigin(std::string* to, const ItemView& item) {
  if (item.details().empty()) return;
  Origin origin{.flags = Origin::Of(item).flags};
  origin.flags &= Origin::kSearchedDetails | Origin::kCutDetails;
  AppendOriginOf(to, item, origin, false);
}

ItemObject ItemOfWord(WordObject word) {
  Item item{.id = word.word, .text = word.word, .value = std::move(word.value)};
  ItemObject object{std::move(item), word.weight, word.increment, word.blocked};
  if (!word.lifetime.empty()) object.set_lifetime(word.lifetime);
  object.removed = word.removed;
  return object;
}

}  // namespace trifecta
