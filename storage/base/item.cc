#include "storage/base/item.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/details.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta {
namespace {

// An item fits if it has all members at their limits, and the assured bytes of details. It has
// the mark, the half-life, two counts, a length of at most two bytes per string, five bytes before
// the details, the expiry and the location.
static_assert(9 + 2 * (1 + kItemAliasesMax) + kItemTextBytesMax + 2 * kItemTagsMax +
                  kItemTagBytesMax + 5 + kAssuredDetailsBytes + 8 + 2 + Location::kBytes +
                  kItemValueBytesMax <=
              kItemBodyBytesMax);

// Whether an untagged body, whose limits are those of protocol 3, cannot hold the item.
bool ExceedsProtocol3(const Item& item) {
  if (item.value.size() > kValueBytesMax || item.tags.size() > 16) return true;
  size_t bytes = 0;
  for (const std::string& tag : item.tags) bytes += tag.size();
  return bytes > 1024;
}

Status InvalidItem(std::string message) { return {StatusCode::kInvalidItem, std::move(message)}; }

Status ValidateItemField(std::string_view name, std::string_view text, size_t bytes_max) {
  if (text.empty()) return InvalidItem(StrCat(name, " is empty"));
  if (text.size() > bytes_max) {
    return InvalidItem(StrCat(name, " has ", text.size(), " bytes, and the limit is ", bytes_max));
  }
  if (!IsValidUtf8(text)) return InvalidItem(StrCat(name, " is not valid UTF-8"));
  const auto* const control = std::ranges::find_if(
      text, [](char byte) { return static_cast<uint8_t>(byte) < 0x20 || byte == 0x7f; });
  if (control == text.end()) return Status::Ok();
  return InvalidItem(StrCat(name, " has a control character at byte ", control - text.begin() + 1,
                            "; replace tabs and line breaks with spaces"));
}

// JSON, times, locations and each number are validated where they are parsed.
Status ValidateMember(const Item& item, const ItemMember& member) {
  if (member.type == ItemMember::kNumbers) {
    std::string_view overlong;
    VisitNumbers(item.field(member.number), [&](const NamedNumber& one) {
      if (one.inner.size() > kNumberListBytesMax) overlong = one.name;
    });
    if (!overlong.empty())
      return InvalidItem(StrCat("the values of the number '", overlong, "' take more than ",
                                kNumberListBytesMax, " bytes; use a shorter list"));
    if (const size_t bytes = item.field(member.number).size(); bytes > kItemNumberBytesMax)
      return InvalidItem(StrCat("the numbers take ", bytes, " bytes together, and the limit is ",
                                kItemNumberBytesMax));
  }
  if (member.type != ItemMember::kString && member.type != ItemMember::kStrings)
    return Status::Ok();
  const bool with_text = member == kAliasesMember;
  size_t count = 0, bytes = with_text ? std::max<size_t>(item.text.size(), 1) : 0;
  Status valid;
  item.ForEach(member, [&](std::string_view string) {
    if (valid.ok()) valid = ValidateItemField(member.one, string, member.string_bytes_max);
    ++count;
    bytes += string.size();
  });
  if (count > member.count_max) {
    return InvalidItem(
        StrCat("the item has ", count, " ", member.name, ", and the limit is ", member.count_max));
  }
  if (!valid.ok() || bytes <= member.bytes_max) return valid;
  return InvalidItem(StrCat(with_text ? "text and " : "the ", member.name, " have ", bytes,
                            " bytes together, and the limit is ", member.bytes_max));
}

Status ValidateDetailNames(const Item& item) {
  const size_t bytes = item.field(kDetailNamesField).size();
  if (bytes > kDetailNamesBytesMax) {
    return InvalidItem(StrCat("the names and lengths of the details take ", bytes,
                              " bytes, and the limit is ", kDetailNamesBytesMax,
                              "; use fewer strings or shorter names"));
  }
  return Status::Ok();
}

// The end of `fields`, from the first one whose number is at least `number`.
std::string_view FieldsFrom(std::string_view fields, size_t number) {
  for (Decoder from(fields); !from.empty() && from.Varint() < number; fields = from.rest()) {
    (void)from.LengthPrefixed();
  }
  return fields;
}

// Empty `bytes` remove the field.
void SetTaggedField(size_t number, std::string_view bytes, std::string* fields) {
  std::string field;
  if (!bytes.empty()) {
    PutVarint(&field, number);
    PutBytes(&field, bytes);
  }
  const std::string_view rest = FieldsFrom(*fields, number);
  const size_t replaced = rest.size() - FieldsFrom(rest, number + 1).size();
  fields->replace(fields->size() - rest.size(), replaced, field);
}

std::string TimeField(uint64_t seconds) {
  std::string bytes;
  if (seconds != 0) PutVarint(&bytes, seconds);
  return bytes;
}

std::string NumbersField(std::span<const std::string> strings) {
  std::vector<NamedNumber> numbers;
  for (const std::string_view string : strings) {
    const size_t sign = string.rfind('=');
    const std::optional<double> value = ParseDecimal<double>(string.substr(sign + 1));
    assert(sign < string.size() && value);
    if (value) numbers.push_back({string.substr(0, sign), {*value, *value}});
  }
  return EncodeNumbers(std::move(numbers));
}

// Returns how many strings were read.
inline size_t ReadItemStrings(Decoder* from, size_t count, std::span<std::string_view> strings) {
  if (count > strings.size()) (void)from->Bytes(UINT64_MAX);  // fails the decoder
  for (size_t i = 0; i < count && from->ok(); ++i) strings[i] = from->LengthPrefixed();
  return from->ok() ? count : 0;
}

// It is kept apart, and takes the decoder by value, so that the usual decoder stays in registers.
[[gnu::noinline]] Decoder ReadManyTags(Decoder from, size_t count,
                                       std::vector<std::string_view>* tags) {
  tags->resize(std::min(count, kItemTagsMax));
  tags->resize(ReadItemStrings(&from, count, *tags));
  return from;
}

// `from` is at the half-life.
std::string_view ReadItemText(Decoder* from, std::string_view id) {
  (void)from->Varint();
  const std::string_view text = from->LengthPrefixed();
  return text.empty() ? id : text;
}

}  // namespace

std::string_view TaggedField(std::string_view fields, size_t number) {
  Decoder from(FieldsFrom(fields, number));
  return from.Varint() == number ? from.LengthPrefixed() : std::string_view();
}

uint64_t ExpiryInFields(std::string_view fields) {
  return std::min(Decoder(TaggedField(fields, kExpiresMember.number)).Varint(), kUtcSecondsMax);
}

std::vector<std::string> Item::Get(const ItemMember& member) const {
  std::vector<std::string> strings;
  ForEach(member, [&strings](std::string_view string) { strings.emplace_back(string); });
  return strings;
}

void Item::Set(const ItemMember& member, std::vector<std::string> strings) {
  if (member == kAliasesMember) std::erase(strings, "");
  if (member == kAliasesMember || member == kTagsMember) {
    (member == kTagsMember ? tags : aliases) = std::move(strings);
    return;
  }
  if (member.type == ItemMember::kNumbers) return set_field(member.number, NumbersField(strings));
  std::string bytes;
  for (std::string& string : strings) {
    if (member.type == ItemMember::kTime) string = TimeField(ParseUtcTime(string).value_or(0));
    if (member.type == ItemMember::kLocation) {
      const Result<Location> location = Location::Parse(string);
      string = location.ok() ? location->Encode() : "";
    }
    member.type == ItemMember::kStrings ? PutBytes(&bytes, string) : bytes.swap(string);
  }
  if (member == kValueMember) return value.swap(bytes);
  SetTaggedField(member.number, bytes, &fields);
  if (member == kDetailsMember) SetTaggedField(kDetailNamesField, {}, &fields);
}

void Item::Copy(const ItemMember& member, const Item& from) {
  if (!member.is_tagged()) return Set(member, from.Get(member));
  set_field(member.number, from.field(member.number));
  if (member == kDetailsMember) set_field(kDetailNamesField, from.field(kDetailNamesField));
}

bool Item::HasSame(const ItemMember& member, const Item& other) const {
  return Get(member) == other.Get(member) &&
         (member != kDetailsMember || field(kDetailNamesField) == other.field(kDetailNamesField));
}

void Item::set_expiry(uint64_t seconds) {
  SetTaggedField(kExpiresMember.number, TimeField(seconds), &fields);
}

void Item::set_field(size_t number, std::string_view bytes) {
  SetTaggedField(number, bytes, &fields);
}

size_t BodyBytesOf(const Item& item) {
  constexpr size_t kFramingBytes = 13;  // the mark, the half-life, two counts and two lengths
  size_t bytes = kFramingBytes + (item.tags.size() > INT8_MAX ? 1 : 0) + item.text.size() +
                 item.fields.size() + item.value.size();
  for (const std::vector<std::string>* strings : {&item.aliases, &item.tags}) {
    for (const std::string& string : *strings) bytes += 2 + string.size();
  }
  return bytes;
}

Status WithItemId(const Status& status, std::string_view id) {
  if (status.ok() || !ValidateItemId(id).ok()) return status;
  constexpr size_t kShownBytes = 64;
  return {status.code(), StrCat(status.message(), " (id '", FirstBytesOf(id, kShownBytes), "')")};
}

Status ValidateItemId(std::string_view id) { return ValidateItemField("id", id, kWordBytesMax); }

Status ValidateTag(std::string_view tag) { return ValidateItemField("a tag", tag, kTagBytesMax); }

Status ValidateItemParts(const Item& item) {
  if (!item.text.empty()) {
    TRIFECTA_RETURN_IF_ERROR(ValidateItemField("text", item.text, kItemTextBytesMax));
  }
  if (item.id.size() > kWordBytesMax && item.id == item.text) {
    return InvalidItem(StrCat("a text of more than ", kWordBytesMax,
                              " bytes cannot serve as the id; give the item an id"));
  }
  TRIFECTA_RETURN_IF_ERROR(ValidateItemId(item.id));
  for (const ItemMember& member : kItemMembers) {
    if (const Status valid = ValidateMember(item, member); !valid.ok())
      return member == kTagsMember || member == kNumbersMember ? WithItemId(valid, item.id) : valid;
  }
  return ValidateDetailNames(item);
}

Status ValidateItem(const Item& item) {
  if (item.text.empty()) return InvalidItem("text is empty");
  TRIFECTA_RETURN_IF_ERROR(ValidateItemParts(item));
  const size_t bytes =
      BodyBytesOf(item) <= kItemBodyBytesMax ? 0 : EncodeItem(item, UINT32_MAX).size();
  if (bytes <= kItemBodyBytesMax) return Status::Ok();
  return WithItemId(InvalidItem(StrCat("the item has ", bytes, " bytes in all, and the limit is ",
                                       kItemBodyBytesMax)),
                    item.id);
}

Value EncodeItem(const Item& item, uint32_t half_life_seconds) {
  thread_local std::string body;  // keeps its memory
  const bool is_tagged = !item.fields.empty() || ExceedsProtocol3(item);
  body.assign(1, is_tagged ? kTaggedBodyMark : kItemBodyMark);
  PutVarint(&body, half_life_seconds);
  PutBytes(&body, item.text == item.id ? std::string_view() : item.text);
  for (const std::vector<std::string>* strings : {&item.aliases, &item.tags}) {
    PutVarint(&body, strings->size());
    for (const std::string& string : *strings) PutBytes(&body, string);
  }
  if (is_tagged) PutBytes(&body, item.fields);
  return Value(body.append(item.value));
}

Value EncodeWordValue(const Item& word) {
  if (word.fields.empty()) return Value(word.value);
  std::string bytes(1, kTaggedWordMark);
  PutBytes(&bytes, word.fields);
  return Value(bytes.append(word.value));
}

bool IsItem(std::string_view key, std::string_view value) {
  return IsItemBody(value) && IsLeadOfNamedWords(LeadOf(key));
}

uint32_t HalfLifeOf(std::string_view value) {
  return IsItemBody(value) ? static_cast<uint32_t>(Decoder(value.substr(1)).Varint()) : 0;
}

uint32_t TextLengthOf(std::string_view id, std::string_view body) {
  Decoder from(body.substr(IsItemBody(body) ? 1 : body.size()));
  return static_cast<uint32_t>(CountCharacters(ReadItemText(&from, id)));
}

size_t SearchedBytesOf(std::string_view body) {
  if (!body.starts_with(kTaggedBodyMark)) return body.size();
  return body.size() - ItemView({}, body).field(kRecordField).size();
}

ItemView::ItemView(std::string_view id, std::string_view body) : id_(id) {
  texts_[0] = id;
  if (!IsItemBody(body)) {
    Decoder word(body);
    if (body.starts_with(kTaggedWordMark)) {
      (void)word.Bytes(1);
      fields_ = word.LengthPrefixed();
    }
    value_ = word.rest();
    return;
  }
  Decoder from(body.substr(1));
  texts_[0] = ReadItemText(&from, id);
  text_count_ += ReadItemStrings(&from, from.Fixed<uint8_t>(), std::span(texts_).subspan(1));
  const uint64_t tags = from.Varint();
  if (tags > tags_.size()) [[unlikely]] {
    from = ReadManyTags(from, tags, &many_tags_);
    tag_count_ = many_tags_.size();
  } else {
    tag_count_ = ReadItemStrings(&from, tags, tags_);
  }
  if (body[0] == kTaggedBodyMark) [[unlikely]]
    fields_ = from.LengthPrefixed();
  value_ = from.rest();
}

bool AreIndexedAlike(std::string_view a, std::string_view b) {
  assert(IsItemBody(a));
  const auto before_value = [](std::string_view body) {
    return body.substr(0, body.size() - ItemView({}, body).value().size());
  };
  return a == b || (IsItemBody(b) && before_value(a) == before_value(b));
}

Item ItemView::ToItem() const {
  return {std::string(id_),
          std::string(text()),
          {aliases().begin(), aliases().end()},
          {tags().begin(), tags().end()},
          std::string(value_),
          std::string(fields_)};
}

}  // namespace trifecta
