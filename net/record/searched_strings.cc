#include "net/record/searched_strings.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "net/http_text.h"
#include "net/record/cell_list.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

constexpr size_t kSearchedTextBytesMax = 1024, kSearchedAliasBytesMax = 64;
constexpr int kSearchedDepthMax = 16;

struct SearchedString {
  std::string path, text;
  bool is_number;
};

void CollectStrings(std::string_view json, const std::string& path, const Fields& fields, int depth,
                    std::vector<SearchedString>* strings) {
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
    if (const std::string_view text = Trim(texts->front()); !text.empty())
      strings->push_back({path, std::string(text), json[0] != '"'});
  }
}

bool IsUrlString(std::string_view text) {
  return text.find("://") < text.find(' ') || text.starts_with("data:") || text.starts_with("//");
}

class SearchedParts {
 public:
  SearchedParts(const Fields& fields, Item* item)
      : fields_(fields), item_(*item), details_(item->field(kDetailsMember.number)) {
    seen_.insert(item->text);
    seen_.insert(item->aliases.begin(), item->aliases.end());
  }

  void AddPath(std::string_view path, const std::vector<SearchedString>& all) {
    std::vector<const SearchedString*> strings;
    for (const SearchedString& one : all) {
      if (!PathCovers(path, one.path) || AnyCovers(fields_.members[kDetailsMember], one.path) ||
          AnyCovers(fields_.joined, one.path) ||
          (!fields_.joined.empty() && PathCovers(fields_.word, one.path)))
        continue;
      if (path != kEveryPath ||
          !(one.is_number || IsUrlString(one.text) || PathCovers(fields_.id, one.path) ||
            AnyCovers(fields_.hidden, one.path)))
        strings.push_back(&one);
    }
    if (path != kEveryPath) {
      for (const SearchedString* one : strings) Add(*one, true);
      return;
    }
    for (const std::string_view usual : {"name", "title", "label", "*"}) {
      for (const SearchedString* one : strings) {
        if (item_.text.empty() && PathCovers(usual, one->path) && IsShown(*one)) Add(*one, false);
      }
    }
    std::ranges::stable_sort(strings, {}, [](const auto* one) { return one->text.size(); });
    for (const SearchedString* one : strings) Add(*one, false);
  }

  uint8_t Finish() {
    if (item_.text.empty()) item_.text = item_.id;
    item_.set_field(kDetailsMember.number, Trim(FirstBytesOf(details_, kDetailsMember.bytes_max)));
    return flags_;
  }

 private:
  bool IsShown(const SearchedString& one) const {
    return (fields_.whole_record || AnyCovers(fields_.values(), one.path)) &&
           !AnyCovers(fields_.hidden, one.path);
  }

  // Leaves room for a text, in case the item has none yet.
  bool HasRoomForAlias(const std::string& text) const {
    size_t bytes = text.size() + (item_.text.empty() ? kSearchedTextBytesMax : item_.text.size());
    for (const std::string& alias : item_.aliases) bytes += alias.size();
    return text.size() <= kSearchedAliasBytesMax && item_.aliases.size() < kItemAliasesMax &&
           bytes <= kItemTextBytesMax;
  }

  void Add(const SearchedString& one, bool may_be_alias) {
    const bool is_shown = IsShown(one);
    std::string_view rest = one.text;
    if (is_shown && item_.text.empty()) {
      size_t room = kItemTextBytesMax;
      for (const std::string& alias : item_.aliases) room -= std::min(room, alias.size());
      item_.text = FirstBytesOf(rest, std::min(room, kSearchedTextBytesMax));
      rest.remove_prefix(item_.text.size());
      seen_.insert(one.text);
      flags_ |= Origin::kSearchedText;
    } else if (!seen_.insert(one.text).second) {
      return;
    } else if (is_shown && may_be_alias && HasRoomForAlias(one.text)) {
      item_.aliases.push_back(one.text);
      flags_ |= Origin::kSearchedAliases;
      return;
    }
    if (rest.empty() || details_.size() >= kDetailsMember.bytes_max) return;
    StrAppend(&details_, details_.empty() ? "" : " ", rest);
    flags_ |= Origin::kSearchedDetails;
  }

  const Fields& fields_;
  Item& item_;
  std::string details_;
  std::set<std::string, std::less<>> seen_;
  uint8_t flags_ = 0;
};

}  // namespace

uint8_t AddSearchedStrings(const std::vector<MemberText>& record, const Fields& fields,
                           Item* item) {
  if (fields.search.empty()) return 0;
  std::vector<SearchedString> all;
  for (const MemberText& member : record)
    CollectStrings(member.value, member.name, fields, 0, &all);
  SearchedParts parts(fields, item);
  for (const std::string& path : fields.search) parts.AddPath(path, all);
  return parts.Finish();
}

}  // namespace trifecta::net
