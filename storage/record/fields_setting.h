// The form of the setting `fields`, which says how a user's own record becomes an item:
//
//   {"id":"objectID","text":["first","last"],"tags":["brand","country=cc"],"value":"*"}
//
// storage/record/fields.h has its meaning.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json.h"

namespace trifecta {

inline constexpr size_t kSettingBytesMax = 4096;
inline constexpr size_t kOrderKeysMax = 3;
inline constexpr std::string_view kNumberRepeatsName = "number_repeats", kGroupName = "group";
// They stay unless a change names them.
inline constexpr std::string_view kLastingLists[] = {"exact", "hidden", "discard"};

struct FieldsMember {
  enum Type { kString, kNames, kFlag, kStyles };  // kNames: one string, or a list

  std::string_view name;
  Type type;
  bool reads_paths = false;
};
// All that the setting may have.
std::span<const FieldsMember> FieldsMembers();

// `json` is a valid object. Fails with kInvalidArgument, and names the member.
Status CheckFieldsSetting(std::string_view json);
// The same. Unless it `is_whole`, it may leave any role open.
Status CheckSomeFields(std::string_view json, bool is_whole);

// The names of a member, which may be one string or a list.
std::vector<std::string> NamesInSetting(const JsonValue& member);

// These take a result of Setting::Parse, or "".
bool HasOrder(std::string_view text);
bool Rederives(std::string_view text);
// Whether it has `hidden`, `search` or `order`.
bool ConcealsParts(std::string_view text);
bool DiscardsPaths(std::string_view text);
// Whether it has `hidden` beside "search":"*".
bool SearchesAllButHidden(std::string_view text);
// Whether `search` names a path that can become an alias.
bool SearchesShownPaths(std::string_view text);
// The paths that `stored` hides or discards, and `next` neither.
std::vector<std::string> LiftedPaths(std::string_view stored, std::string_view next);
// The fields that make the id.
std::vector<std::string> KeyFieldsOf(std::string_view text);
// The setting that replaces `stored` without inheriting from it.
std::string NamingLastingLists(std::string text, std::string_view stored);

// Whether it has `exact`, `hidden` or `discard`.
bool HasLastingLists(std::string_view text);
// Whether one of those lists more than "discard":"*", which only saves space.
bool ProtectsPaths(std::string_view text);
// Whether the items that an earlier release has stored under it need a StaleSurvey.
inline bool NeedsSurvey(std::string_view text) {
  return !text.empty() && (!Rederives(text) || ProtectsPaths(text));
}
// The paths in those lists that `other` lacks, each like "hidden 'cost'".
std::vector<std::string> LastingPathsBeyond(std::string_view text, std::string_view other);

// What the valid setting `given` becomes where it replaces `stored`, which may be null. Unless it
// names them, `hidden` and `discard` stay, and so do the exact tags, with their fields, and
// the styles of the numbers.
JsonValue ReplacedFields(const JsonValue& stored, JsonValue given);

// The valid object `text` with `json` as its member `name`. Empty `json` removes that.
std::string WithMember(std::string_view text, std::string_view name, std::string_view json);

}  // namespace trifecta
