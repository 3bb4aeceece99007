#include "storage/record/item_group.h"

#include <algorithm>
#include <cassert>
#include <string_view>
#include <utility>

#include "storage/base/letter_case.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/record/json_fields.h"
#include "storage/record/record_tags.h"

namespace trifecta {
namespace {

// FNV-1a, the finalizer of SplitMix64, and then 61 bits below a set one. DO NOT CHANGE: items store
// it, and nodes compare it.
GroupHash HashOfGroup(const auto& units) {
  uint64_t hash = 0xcbf29ce484222325;
  for (const auto unit : units)
    hash = (hash ^ static_cast<std::make_unsigned_t<decltype(unit)>>(unit)) * 0x100000001b3;
  hash = (hash ^ hash >> 30) * 0xbf58476d1ce4e5b9;
  hash = (hash ^ hash >> 27) * 0x94d049bb133111eb;
  return (hash ^ hash >> 31) >> 3 | uint64_t{1} << 61;
}

std::string_view LeastTagNamed(std::string_view name, const ItemView& item, size_t* steps) {
  *steps += 2 * item.tags().size();
  std::string_view least;
  for (const std::string_view tag : item.tags()) {
    if (NameOfTag(tag) == name && (least.empty() || tag < least)) least = tag;
  }
  return least;
}

std::string_view MemberAt(std::string_view path, std::string_view value, size_t* steps) {
  *steps += value.size() / 2;
  if (const std::string_view flat = JsonMember(value, path); !flat.empty()) return flat;
  *steps += value.size() * (1 + std::ranges::count(path, '.'));
  const Result<std::string_view> nested = FindMember(value, path);
  return nested.ok() ? *nested : "";
}

GroupHash ReadGroup(const Grouping& grouping, const ItemView& item, size_t* steps) {
  if (grouping.source == Grouping::kText) {
    *steps += item.text().size();
    return HashOfGroup(LowerLetters(item.text()));
  }
  const std::string_view value = grouping.source == Grouping::kTag
                                     ? LeastTagNamed(grouping.name, item, steps)
                                     : MemberAt(grouping.name, item.value(), steps);
  *steps += value.size() / 4;
  if (value.empty() || value == "null") return kNoGroup;
  if (grouping.source == Grouping::kTag) return HashOfGroup(value);
  if (!value.starts_with('"')) return HashOfGroup(TagOfNumber(value).value_or(std::string(value)));
  if (value.find('\\') == std::string_view::npos) return HashOfGroup(value);
  const Result<JsonValue> decoded = ParseJson(value);
  return HashOfGroup(decoded.ok() ? StrCat('"', decoded->string(), '"') : std::string(value));
}

}  // namespace

Grouping GroupingBy(Grouping::Source source, std::string name, uint32_t per_group) {
  assert(per_group > 0 && (source == Grouping::kText) == name.empty());
  std::string column;
  if (source == Grouping::kMember && name.size() < kNumberNameBytesMax)
    column = kGroupNumberMark + name;
  return {source, std::move(name), per_group, std::move(column), ReadGroup};
}

}  // namespace trifecta
