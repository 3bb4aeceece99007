// Items: the entries of a collection that is searched by terms. The key of an item ends with its
// id, and everything else but the weight is encoded in the entry's value, called the body
// (docs/internals/disk-format.md, "Item body"). So every write of an item is a write of one key.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/item_members.h"
#include "storage/base/location.h"
#include "storage/base/status.h"
#include "storage/base/utc_time.h"
#include "storage/base/value.h"

namespace trifecta {

// The bytes of one of the tagged `fields` of a body; empty if it is absent.
std::string_view TaggedField(std::string_view fields, size_t number);

// 0 if there is none.
uint64_t ExpiryInFields(std::string_view fields);

// The common part of Item::ForEach and ItemView::ForEach.
inline void ForEachStringOf(const ItemMember& member, const auto& aliases, const auto& tags,
                            std::string_view value, std::string_view fields, const auto& use) {
  if (member == kAliasesMember || member == kTagsMember) {
    for (const auto& string : member == kTagsMember ? tags : aliases) use(string);
    return;
  }
  Decoder from(member == kValueMember ? value : TaggedField(fields, member.number));
  if (member.type == ItemMember::kStrings) {
    while (!from.empty()) use(from.LengthPrefixed());
  } else if (member.type == ItemMember::kTime) {
    if (!from.empty()) use(FormatUtcTime(from.Varint()));
  } else if (member.type == ItemMember::kLocation) {
    if (const auto location = Location::Decode(from.rest())) use(location->ToString());
  } else if (member.type == ItemMember::kNumbers) {
    VisitNumbers(from.rest(), [&use](const NamedNumber& one) {
      const std::string head = std::string(one.name) + '=';
      one.VisitValues([&](double number) {
        use(head + FormatNumber(number));
        return true;
      });
    });
  } else if (!from.empty()) {
    use(from.rest());
  }
}

struct Item {
  std::string id;
  std::string text;
  std::vector<std::string> aliases{};
  std::vector<std::string> tags{};
  std::string value{};   // JSON of at most kItemValueBytesMax, or empty
  std::string fields{};  // the tagged fields as a body has them, including unknown ones

  // Calls `use` with each string of the member. That of a time, location or number is valid only
  // during the call.
  void ForEach(const ItemMember& member, const auto& use) const {
    ForEachStringOf(member, aliases, tags, value, fields, use);
  }
  std::vector<std::string> Get(const ItemMember& member) const;
  // Only a list takes several strings. An empty string is no alias, and removes what is no list.
  // The details become one, without a name.
  void Set(const ItemMember& member, std::vector<std::string> strings);
  // Unlike Get and Set, these two cover the names of the details.
  void Copy(const ItemMember& member, const Item& from);
  bool HasSame(const ItemMember& member, const Item& other) const;

  // In seconds since 1970; 0: none.
  uint64_t expiry() const { return fields.empty() ? 0 : ExpiryInFields(fields); }
  void set_expiry(uint64_t seconds);

  // The bytes of the value or of a tagged field, by its number; empty if it is absent.
  std::string_view field(size_t number) const {
    return number == kValueMember.number ? value : TaggedField(fields, number);
  }
  // Of a tagged field. Empty `bytes` remove it.
  void set_field(size_t number, std::string_view bytes);

  bool operator==(const Item&) const = default;
};

// A block that remembers a body adds 9 bytes.
inline constexpr size_t kItemBodyBytesMax = kEntryValueBytesMax - 9;
// The size of the item's body, at most.
size_t BodyBytesOf(const Item& item);

// Adds the id, if it is valid, to the message of a failure.
Status WithItemId(const Status& status, std::string_view id);
// These fail with kInvalidItem.
Status ValidateItemId(std::string_view id);
Status ValidateTag(std::string_view tag);
Status ValidateItem(const Item& item);
// For the parts that a patch sets, which need not include a text.
Status ValidateItemParts(const Item& item);

// The body of a valid item. With a half-life, the entry's weight is that of Decay.
Value EncodeItem(const Item& item, uint32_t half_life_seconds = 0);

// The first byte of a body: the second if it has tagged fields or exceeds the limits of protocol 3.
// No JSON value begins with either.
inline constexpr char kItemBodyMark = '\x01', kTaggedBodyMark = '\x03';
inline bool IsItemBody(std::string_view value) {
  return !value.empty() && (value[0] == kItemBodyMark || value[0] == kTaggedBodyMark);
}
// What a word stores: its JSON value, after this mark and the tagged fields if it has any.
inline constexpr char kTaggedWordMark = '\x04';
Value EncodeWordValue(const Item& word);

// Whether an entry is an item, and therefore indexed. The bodies in a block list are not.
bool IsItem(std::string_view key, std::string_view value);

// The following read single fields without decoding the rest.
// 0 if `value` is not a body.
uint32_t HalfLifeOf(std::string_view value);
// The number of characters of the text.
uint32_t TextLengthOf(std::string_view id, std::string_view body);

// The size of a body without the record that it keeps, which no search reads.
size_t SearchedBytesOf(std::string_view body);

// Whether two bodies of items are the same apart from their values, which no index holds.
bool AreIndexedAlike(std::string_view a, std::string_view b);

// The fields of a body, which must outlive the view. The value of a word reads as an item whose
// text is its id, and a malformed body as one that has nothing else.
class ItemView {
 public:
  ItemView(std::string_view id, std::string_view body);

  std::string_view id() const { return id_; }
  std::string_view text() const { return texts_[0]; }
  // The text, then the aliases.
  std::span<const std::string_view> texts() const { return {texts_.data(), text_count_}; }
  std::span<const std::string_view> aliases() const { return texts().subspan(1); }
  std::span<const std::string_view> tags() const {
    return {many_tags_.empty() ? tags_.data() : many_tags_.data(), tag_count_};
  }
  std::string_view value() const { return value_; }
  uint64_t expiry() const { return ExpiryInFields(fields_); }
  std::optional<Location> location() const {
    return fields_.empty() ? std::nullopt
                           : Location::Decode(TaggedField(fields_, kLocationMember.number));
  }
  std::string_view details() const {
    return fields_.empty() ? fields_ : TaggedField(fields_, kDetailsMember.number);
  }
  std::string_view numbers() const {
    return fields_.empty() ? fields_ : TaggedField(fields_, kNumbersMember.number);
  }
  std::string_view internal_numbers() const {
    const std::string_view bytes = TaggedField(fields_, kInternalNumbersField);
    return bytes.substr(bytes.empty() ? 0 : 1);
  }
  // From the one of those two that has such names.
  NamedNumber Number(std::string_view name) const {
    return FindNumber(IsInternalNumber(name) ? internal_numbers() : numbers(), name);
  }
  std::string_view field(size_t number) const {
    return number == kValueMember.number ? value_ : TaggedField(fields_, number);
  }
  void ForEach(const ItemMember& member, const auto& use) const {
    ForEachStringOf(member, aliases(), tags(), value_, fields_, use);
  }
  Item ToItem() const;

 private:
  std::string_view id_, value_, fields_;
  size_t text_count_ = 1, tag_count_ = 0;
  // The unions leave them uninitialized, which saves clearing 1 KiB for every candidate of a
  // search.
  union {
    std::array<std::string_view, 1 + kItemAliasesMax> texts_;
  };
  union {
    std::array<std::string_view, 64> tags_;
  };
  std::vector<std::string_view> many_tags_;  // if those have no room
};

// The JSON value of a word. If creations of both types raced, a words collection may hold items.
inline std::string_view JsonValueOf(const Value& value) {
  const std::string_view bytes = value.bytes();
  return IsItemBody(bytes) || bytes.starts_with(kTaggedWordMark) ? ItemView({}, bytes).value()
                                                                 : bytes;
}

}  // namespace trifecta
