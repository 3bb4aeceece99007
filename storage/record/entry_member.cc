#include "storage/record/entry_member.h"

#include <utility>

#include "storage/base/check.h"
#include "storage/base/expiry.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/record/numbers_json.h"
#include "storage/record/origin_json.h"

namespace trifecta {
namespace {

Status ReadWeight(const EntryMember& given, std::optional<uint64_t>* number) {
  double value;
  if (!given.value.is_number() || given.value.get(value) != simdjson::SUCCESS) {
    return InvalidArgument(StrCat("\"", given.name, "\" is not a number"));
  }
  Result<uint64_t> weight = WeightOf(value);
  if (weight.ok() && given.value.is_double()) {  // which may be whole only since it is rounded
    weight = ParseWeight(given.source());
  }
  if (weight.ok()) *number = *weight;
  return weight.status();
}

Status WrongItemType(std::string_view member, std::string_view expected) {
  return {StatusCode::kInvalidItem, StrCat("\"", member, "\" must be ", expected)};
}

Status ReadFilledString(const EntryMember& given, std::string_view expected, std::string* string) {
  if (!given.value.is_string()) return WrongItemType(given.name, expected);
  *string = std::string_view(given.value);
  if (!string->empty()) return Status::Ok();
  return {StatusCode::kInvalidItem, StrCat(given.name, " is empty")};
}

// Reads "ttl" or "expires".
Status ReadLifetime(const EntryMember& given, ItemObject* record) {
  if (given.value.is_null()) return Status::Ok();
  if (!record->lifetime().empty())
    return InvalidArgument(R"("ttl" and "expires" cannot be combined)");
  std::optional<uint64_t> seconds;
  if (given.name == "ttl") {
    record->ttl = ReadWeight(given, &seconds).ok() ? seconds.value_or(0) : 0;
    if (record->ttl >= 1 && record->ttl <= kTtlMax) return Status::Ok();
    return InvalidArgument(StrCat("\"ttl\" must be a whole number of seconds from 1 to ", kTtlMax));
  }
  if (given.value.is_string()) seconds = ParseUtcTime(std::string_view(given.value));
  if (!seconds) {
    return InvalidArgument(
        R"("expires" must be a time since 1970 with its zone, such as "2027-01-31T00:00:00Z")");
  }
  record->item.set_expiry(*seconds);
  return Status::Ok();
}

Status ReadLocation(const EntryMember& given, std::string* text) {
  std::string_view lat, lon;
  const std::vector<MemberText> members = MembersOf(given.source());
  for (const MemberText& member : members) {
    if (member.name == "lat") lat = member.value;
    if (member.name == "lon") lon = member.value;
  }
  if (members.size() != 2 || lat.empty() || lon.empty())
    return WrongItemType(given.name, R"(an object such as {"lat":48.14,"lon":11.58})");
  const Result<Location> location = Location::Parse(lat, lon);
  if (!location.ok())
    return {StatusCode::kInvalidItem, StrCat('"', given.name, "\": ", location.status().message())};
  *text = location->ToString();
  return Status::Ok();
}

Status ReadItemMember(const EntryMember& given, const ItemMember& member, Item* item) {
  std::vector<std::string> strings;
  switch (member.type) {
    case ItemMember::kTime:
    case ItemMember::kString:
      if (!given.value.is_string()) return WrongItemType(given.name, "a string");
      strings.emplace_back(std::string_view(given.value));
      break;
    case ItemMember::kStrings:
      TRIFECTA_RETURN_IF_ERROR(given.ReadStrings(&strings));
      break;
    case ItemMember::kLocation:
      TRIFECTA_RETURN_IF_ERROR(ReadLocation(given, &strings.emplace_back()));
      break;
    case ItemMember::kNumbers: {
      const Result<std::string> field = ParseNumbers(given.source());
      if (field.ok()) item->set_field(member.number, *field);
      return field.status();
    }
    case ItemMember::kJson:
      strings.push_back(CompactJson(given.source()));
      TRIFECTA_RETURN_IF_ERROR(CheckJsonSize(member, strings[0]));
  }
  item->Set(member, std::move(strings));
  return Status::Ok();
}

Status ReadRecordMember(const EntryMember& given, Item* item) {
  if (!given.value.is_object()) return WrongItemType(given.name, "an object");
  const std::string json = CompactJson(given.source());
  if (given.name == "record") {
    item->set_field(kRecordField, json);
    return Status::Ok();
  }
  const Result<Origin> origin = ParseOrigin(json);
  if (origin.ok()) item->set_field(kOriginField, origin->Encode());
  return origin.status();
}

}  // namespace

Status EntryMember::Read(ItemObject* record) const {
  Item& item = record->item;
  if (name == "word") {
    if (!value.is_string()) return InvalidArgument("\"word\" is not a string");
    if (!item.id.empty() && item.id != std::string_view(value)) {
      return InvalidArgument("\"word\" differs from the word in the path or query");
    }
    item.id = std::string_view(value);
    return Status::Ok();
  }
  if (name == "id") {
    // From the source, so that an id beyond 64 bits keeps its digits.
    if (value.is_number()) item.id = source();
    if (!item.id.empty() && item.id.find_first_of(".eE") == std::string::npos) return Status::Ok();
    return ReadFilledString(*this, "a string or an integer", &item.id);
  }
  if (name == "text") return ReadFilledString(*this, "a string", &item.text);
  if (name == "weight") return ReadWeight(*this, &record->weight);
  if (name == "increment") return ReadWeight(*this, &record->increment);
  if (name == "ttl" || name == kExpiresMember.name) return ReadLifetime(*this, record);
  if (const ItemMember* member = FindItemMember(name))
    return ReadItemMember(*this, of_word ? kWordValueMember : *member, &item);
  if (name == "record" || name == "origin") return ReadRecordMember(*this, &item);
  if (name == kHiddenByName) {
    record->hidden_by = CompactJson(source());
    return value.is_object() ? Status::Ok() : WrongItemType(name, "an object");
  }
  if (name == kNamedDetailsName) return Status::Ok();
  TRIFECTA_CHECK(name == "blocked");
  if (!value.is_bool()) return InvalidArgument("\"blocked\" is not true or false");
  record->blocked = bool(value);
  return Status::Ok();
}

Status EntryMember::ReadStrings(std::vector<std::string>* strings) const {
  if (!value.is_array()) return WrongItemType(name, "an array of strings");
  for (const dom::element element : dom::array(value)) {
    if (!element.is_string()) return WrongItemType(name, "an array of strings");
    strings->emplace_back(std::string_view(element));
  }
  return Status::Ok();
}

namespace {

std::string WithFewestEscapes(std::string_view json) {
  std::string shorter;
  for (size_t begin = 0; (begin = json.find('"')) != std::string_view::npos;) {
    size_t end = begin + 1;
    while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2 : 1;
    const std::string_view quoted = json.substr(begin, end + 1 - begin);
    shorter.append(json.substr(0, begin));
    const Result<JsonValue> text =
        quoted.find("\\u") == std::string_view::npos ? InvalidArgument("") : ParseJson(quoted);
    text.ok() ? AppendJsonString(&shorter, text->string()) : void(shorter.append(quoted));
    json.remove_prefix(begin + quoted.size());
  }
  return shorter.append(json);
}

}  // namespace

std::string CompactJson(std::string_view source) {
  std::string json(source.size() + simdjson::SIMDJSON_PADDING, '\0');
  size_t bytes = 0;
  const auto error = simdjson::minify(source.data(), source.size(), json.data(), bytes);
  TRIFECTA_CHECK(error == simdjson::SUCCESS);  // it fails only for an unclosed string
  json.resize(bytes);
  if (json == "null") json.clear();
  constexpr size_t kEscapeBytes = 6;
  const bool may_fit =
      json.size() > kItemValueBytesMax && json.size() <= kEscapeBytes * kItemValueBytesMax;
  return may_fit ? WithFewestEscapes(json) : json;
}

Status CheckJsonSize(const ItemMember& member, std::string_view json) {
  if (json.size() <= member.bytes_max) return Status::Ok();
  return {StatusCode::kInvalidValue,
          StrCat(member.one, " has ", json.size(), " bytes as JSON, and the limit is ",
                 member.bytes_max, "; store it elsewhere and keep a reference to it")};
}

Status NameItemOfValue(const Status& read, std::string_view known_id, const Item& item) {
  if (read.code() != StatusCode::kInvalidValue) return read;
  return WithItemId(read, item.id.empty() ? known_id : item.id);
}

Status TakeKnownId(std::string_view known_id, Item* item) {
  if (item->id.empty()) item->id = known_id;
  if (known_id.empty() || item->id == known_id) return Status::Ok();
  return InvalidArgument("\"id\" differs from the id in the path or query");
}

}  // namespace trifecta
