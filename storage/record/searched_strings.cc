#include "storage/record/searched_strings.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "storage/record/markup.h"

namespace trifecta {
namespace {

constexpr size_t kSearchedTextBytesMax = 1024, kSearchedAliasBytesMax = 64;
constexpr int kSearchedDepthMax = 16;

struct SearchedString {
  std::string path, text;
  bool is_number;
  bool is_named = false;  // by a member of `search` other than "*"
};

void CollectStrings(std::string_view json, const std::string& path, const RecordRules& fields,
                    int depth, std::vector<SearchedString>* strings) {
  if (json.empty() || depth > kSearchedDepthMax || !AnyOverlaps(fields.search, path)) return;
  if (json[0] == '[') {
    for (const std::string_view part : JsonParts(json))
      CollectStrings(WithoutJsonSpace(part), path, fields, depth + 1, strings);
  } else if (json[0] == '{') {
    for (const MemberText& member : MembersOf(json))
      CollectStrings(member.value, StrCat(path, '.', member.name), fields, depth + 1, strings);
  } else if (auto texts = TextsOfJson(json);
             json.find_first_of("tf") != 0 && texts.ok() && !texts->empty()) {
    std::ranges::replace_if(texts->front(), IsControl, ' ');
    texts->front() = WithoutMarkup(std::move(texts->front()));
    if (const std::string_view text = Trim(texts->front()); !text.empty())
      strings->push_back({path, std::string(text), json[0] != '"'});
  }
}

bool IsUrlString(std::string_view text) {
  return text.find("://") < text.find(' ') || text.starts_with("data:") || text.starts_with("//");
}

// Whether the member of `search` adds the string to what the other roles give.
bool IsSearchedBy(std::string_view path, const SearchedString& one, const RecordRules& fields) {
  if (!PathCovers(path, one.path) || AnyCovers(fields.members[kDetailsMember], one.path) ||
      AnyCovers(fields.joined, one.path) ||
      (!fields.joined.empty() && PathCovers(fields.word, one.path)))
    return false;
  return path != kEveryPath ||
         !(one.is_number || IsUrlString(one.text) || PathCovers(fields.id, one.path) ||
           AnyCovers(fields.hidden, one.path));
}

bool IsShownString(const SearchedString& one, const RecordRules& fields) {
  return fields.ValueShows(one.path) && !AnyCovers(fields.hidden, one.path);
}

// Null if the value shows none. For "*", the usual names come first.
SearchedString* TextAmong(std::span<SearchedString> strings, bool is_every_path,
                          const RecordRules& fields) {
  for (const std::string_view usual : {"name", "title", "label", "*"}) {
    if (!is_every_path && usual != kEveryPath) continue;
    for (SearchedString& one : strings) {
      if (PathCovers(usual, one.path) && IsShownString(one, fields)) return &one;
    }
  }
  return nullptr;
}

bool AddsTo(const Item& item, const SearchedString& one) {
  return !one.text.empty() && one.text != item.text &&
         std::ranges::count(item.aliases, one.text) == 0;
}

// Leaves in `text` what the item has no room for.
void MoveToText(std::string* text, Item* item) {
  size_t room = kItemTextBytesMax;
  for (const std::string& alias : item->aliases) room -= std::min(room, alias.size());
  item->text = FirstBytesOf(*text, std::min(room, kSearchedTextBytesMax));
  *text = std::string(Trim(std::string_view(*text).substr(item->text.size())));
}

// Searches show all aliases, so only a string that the value shows anyway can be one.
uint8_t AddSearchedAliases(std::span<const SearchedString> strings, const RecordRules& fields,
                           Item* item) {
  uint8_t flags = 0;
  size_t bytes = item->text.size();
  for (const std::string& alias : item->aliases) bytes += alias.size();
  for (const SearchedString& one : strings) {
    const size_t size = one.text.size();
    if (item->aliases.size() >= kItemAliasesMax) break;
    if (!one.is_named || size > kSearchedAliasBytesMax || bytes + size > kItemTextBytesMax ||
        !AddsTo(*item, one) || !IsShownString(one, fields))
      continue;
    item->aliases.push_back(one.text);
    bytes += size;
    flags = Origin::kSearchedAliases;
  }
  return flags;
}

}  // namespace

uint8_t AddSearchedStrings(const std::vector<MemberText>& record, const RecordRules& fields,
                           Item* item, std::vector<Detail>* details) {
  if (fields.search.empty()) return 0;
  std::vector<SearchedString> all;
  for (const MemberText& member : record)
    CollectStrings(member.value, member.name, fields, 0, &all);
  uint8_t flags = 0;
  auto end = all.begin();  // the searched ones precede it, in the order of `search`
  for (const std::string& path : fields.search) {
    const auto first = std::exchange(
        end, std::stable_partition(
                 end, all.end(), [&](const auto& one) { return IsSearchedBy(path, one, fields); }));
    for (SearchedString& one : std::span(first, end)) one.is_named = path != kEveryPath;
    SearchedString* const text =
        item->text.empty() ? TextAmong({first, end}, path == kEveryPath, fields) : nullptr;
    if (text == nullptr) continue;
    MoveToText(&text->text, item);
    flags |= Origin::kSearchedText;
  }
  if (item->text.empty()) item->text = item->id;
  const std::span searched(all.begin(), end);
  for (const SearchedString& one : searched) {
    // The alias of another path may be withheld later, so it cannot stand in for this one.
    const bool may_be_alias = AnyCovers(fields.members[kAliasesMember], one.path);
    if (may_be_alias ? !AddsTo(*item, one) : one.text.empty() || one.text == item->text) continue;
    details->push_back({one.path, one.text, fields.OnlySearches(one.path)});
    flags |= Origin::kSearchedDetails;
  }
  if (fields.search_gives_aliases) flags |= AddSearchedAliases(searched, fields, item);
  return flags;
}

}  // namespace trifecta
