#include "storage/base/item.h"

#include <algorithm>

#include "storage/base/coding.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta {
namespace {

// The mark, the half-life, two counts, and a length of at most two bytes per string. A block
// that remembers a body adds 9 bytes.
static_assert(9 + 8 + 2 * (1 + kItemAliasesMax) + kItemTextBytesMax + 2 * kItemTagsMax +
                  kItemTagBytesMax + kValueBytesMax <=
              kEntryValueBytesMax);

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

void PutItemString(std::string* to, std::string_view text) {
  PutVarint(to, text.size());
  to->append(text);
}

// Returns how many strings were read.
size_t ReadItemStrings(Decoder* from, std::span<std::string_view> strings) {
  const size_t count = from->Fixed<uint8_t>();
  if (count > strings.size()) (void)from->Bytes(UINT64_MAX);  // fails the decoder
  for (size_t i = 0; i < count && from->ok(); ++i) strings[i] = from->LengthPrefixed();
  return from->ok() ? count : 0;
}

// `from` is at the half-life.
std::string_view ReadItemText(Decoder* from, std::string_view id) {
  (void)from->Varint();
  const std::string_view text = from->LengthPrefixed();
  return text.empty() ? id : text;
}

}  // namespace

Status ValidateItemId(std::string_view id) { return ValidateItemField("id", id, kWordBytesMax); }

Status ValidateTag(std::string_view tag) { return ValidateItemField("a tag", tag, kTagBytesMax); }

Status ValidateItem(const Item& item) {
  TRIFECTA_RETURN_IF_ERROR(ValidateItemField("text", item.text, kItemTextBytesMax));
  if (item.id.size() > kWordBytesMax && item.id == item.text) {
    return InvalidItem(StrCat("a text of more than ", kWordBytesMax,
                              " bytes cannot serve as the id; give the item an id"));
  }
  TRIFECTA_RETURN_IF_ERROR(ValidateItemId(item.id));
  if (item.aliases.size() > kItemAliasesMax) {
    return InvalidItem(StrCat("the item has ", item.aliases.size(), " aliases, and the limit is ",
                              kItemAliasesMax));
  }
  if (item.tags.size() > kItemTagsMax) {
    return InvalidItem(
        StrCat("the item has ", item.tags.size(), " tags, and the limit is ", kItemTagsMax));
  }
  size_t bytes = item.text.size();
  for (const std::string& alias : item.aliases) {
    TRIFECTA_RETURN_IF_ERROR(ValidateItemField("an alias", alias, kItemTextBytesMax));
    bytes += alias.size();
  }
  if (bytes > kItemTextBytesMax) {
    return InvalidItem(StrCat("text and aliases have ", bytes, " bytes together, and the limit is ",
                              kItemTextBytesMax));
  }
  size_t tag_bytes = 0;
  for (const std::string& tag : item.tags) {
    TRIFECTA_RETURN_IF_ERROR(ValidateTag(tag));
    tag_bytes += tag.size();
  }
  if (tag_bytes <= kItemTagBytesMax) return Status::Ok();
  return InvalidItem(
      StrCat("the tags have ", tag_bytes, " bytes together, and the limit is ", kItemTagBytesMax));
}

Value EncodeItem(const Item& item, uint32_t half_life_seconds) {
  thread_local std::string body;  // keeps its memory
  body.assign(1, kItemBodyMark);
  PutVarint(&body, half_life_seconds);
  PutItemString(&body, item.text == item.id ? std::string_view() : item.text);
  for (const std::vector<std::string>* strings : {&item.aliases, &item.tags}) {
    PutFixed(&body, static_cast<uint8_t>(strings->size()));
    for (const std::string& string : *strings) PutItemString(&body, string);
  }
  return Value(body.append(item.value));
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

ItemView::ItemView(std::string_view id, std::string_view body) : id_(id) {
  texts_[0] = id;
  if (!IsItemBody(body)) {
    value_ = body;
    return;
  }
  Decoder from(body.substr(1));
  texts_[0] = ReadItemText(&from, id);
  text_count_ += ReadItemStrings(&from, std::span(texts_).subspan(1));
  tag_count_ = ReadItemStrings(&from, tags_);
  value_ = from.rest();
}

}  // namespace trifecta
