#include "storage/record/record_tags.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "storage/base/text.h"
#include "storage/record/cell_list.h"

namespace trifecta {
namespace {

// Whether a dotted name could lead into the value.
bool MayNest(std::string_view json) {
  if (json.starts_with('[')) json = WithoutJsonSpace(json.substr(1));
  return json.find_first_of("{[]n") == 0;
}

Status AppendExactValues(const std::vector<MemberText>& members, std::string_view path,
                         std::string* values) {
  std::string_view name = path.substr(0, path.find('.'));
  if (name != path && std::ranges::count(members, path, &MemberText::name) > 0) {
    const auto is_outer = [name](const MemberText& one) {
      return IsSameName(one.name, name) && MayNest(one.value);
    };
    if (std::ranges::any_of(members, is_outer)) {
      return {StatusCode::kInvalidItem, StrCat("the record has both \"", name, "\" and \"", path,
                                               "\", which gives an exact tag; remove one of them")};
    }
    name = path;
  }
  if (std::ranges::count(members, name, &MemberText::name) > 1)
    return InvalidArgument(StrCat("the member \"", name, "\" is given twice"));
  const auto found = std::ranges::find(members, name, &MemberText::name);
  if (found == members.end()) return Status::Ok();
  const std::string_view json = found->value;
  for (std::string_view part : json.starts_with('[') ? JsonParts(json) : std::vector{json}) {
    part = WithoutJsonSpace(part);
    if (name != path) {
      TRIFECTA_RETURN_IF_ERROR(
          AppendExactValues(MembersOf(part), path.substr(name.size() + 1), values));
    } else if (!part.empty()) {
      StrAppend(values, values->empty() ? '[' : ',', part);
    }
  }
  return Status::Ok();
}

}  // namespace

Result<std::string> FindExactValues(const std::vector<MemberText>& members, std::string_view path) {
  std::string values;
  TRIFECTA_RETURN_IF_ERROR(AppendExactValues(members, path, &values));
  return values.empty() ? values : values + ']';
}

std::optional<std::string> TagOfNumber(std::string_view text) {
  const std::optional<double> number = ParseDecimal<double>(text);
  if (!number || !std::isfinite(*number)) return std::nullopt;
  if (text.find_first_of(".eE") == std::string_view::npos) return std::string(text);
  if (std::abs(*number) < 0x1p53 && *number == std::trunc(*number))
    return StrCat(static_cast<int64_t>(*number));
  char room[32];
  return std::string(room, std::to_chars(room, std::end(room), *number).ptr);
}

Status AppendExactTags(const std::string& name, std::string_view json, unsigned depth_max,
                       std::vector<std::string>* tags) {
  if (json.find_first_of("{[") != 0) {
    const auto own = TextsOfJson(json);
    if (!own.ok()) return own.status();
    for (const std::string& text : *own) {
      if (!text.empty()) tags->push_back(StrCat(name, '=', TagOfNumber(json).value_or(text)));
    }
    return Status::Ok();
  }
  if (depth_max == 0) return {StatusCode::kInvalidItem, "not a string or a number"};
  for (const std::string_view part :
       json[0] == '[' ? JsonParts(json) : std::vector<std::string_view>())
    TRIFECTA_RETURN_IF_ERROR(AppendExactTags(name, WithoutJsonSpace(part), depth_max - 1, tags));
  for (const MemberText& member : MembersOf(json)) {
    if (member.name.find('=') != std::string::npos)
      return {StatusCode::kInvalidItem, "the name of a member has '='"};
    TRIFECTA_RETURN_IF_ERROR(
        AppendExactTags(StrCat(name, '.', member.name), member.value, depth_max - 1, tags));
  }
  return Status::Ok();
}

Result<std::vector<std::string>> MergeTags(std::vector<TagsOfField> parts,
                                           const RecordRules& fields,
                                           std::span<const std::string> present,
                                           const NoteSink& note) {
  std::vector<std::pair<size_t, std::string*>> turns;  // an exact tag has the turn 0
  std::map<std::string_view, size_t> counts;
  std::set<std::string_view> seen;
  size_t bytes = 0;
  for (TagsOfField& part : parts) {
    for (std::string& tag : part.tags) {
      if (!seen.insert(tag).second) continue;
      turns.emplace_back(fields.IsExact(tag) ? 0 : ++counts[part.name], &tag);
      bytes += tag.size();
    }
  }
  if (turns.size() > kItemTagsMax || bytes > kItemTagBytesMax) {
    for (auto& [turn, tag] : turns) {
      if (turn > 0 && std::ranges::count(present, *tag) == 0) turn += turns.size();
    }
  }
  // A sync may need the room of the last tags for its own.
  if (turns.size() >= kItemTagsMax || bytes + kTagBytesMax > kItemTagBytesMax) {
    std::stable_sort(turns.begin(), turns.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
  }
  std::vector<std::string> tags;
  tags.reserve(turns.size());
  for (const auto& [turn, tag] : turns) tags.push_back(std::move(*tag));
  const auto count_exact = [&] {
    return std::ranges::count_if(tags, [&](const auto& tag) { return fields.IsExact(tag); });
  };
  const auto exact = count_exact();
  const size_t all = tags.size();
  SkipSurplusTags(note, &tags);
  if (count_exact() == exact) return tags;
  return Status(
      StatusCode::kInvalidItem,
      StrCat("the exact tags (", StrJoin(fields.exact, ", "), ") do not fit: the record gives ",
             all, " tags of ", bytes, " bytes, and an item has at most ", kItemTagsMax,
             " tags, of ", kTagBytesMax, " bytes each and ", kItemTagBytesMax, " together"));
}

void SkipSurplusTags(const NoteSink& note, std::vector<std::string>* tags,
                     std::string_view reserved) {
  const size_t count_max = kItemTagsMax - (reserved.empty() ? 0 : 1);
  size_t count = 0, bytes = reserved.size();
  for (std::string& tag : *tags) {
    if (count == count_max || tag.size() > std::min(kTagBytesMax, kItemTagBytesMax - bytes))
      continue;
    bytes += tag.size();
    tag.swap((*tags)[count++]);
  }
  if (count == tags->size()) return;
  tags->resize(count);
  note(Finding::OfRole(
      StrCat("an item has at most ", kItemTagsMax, " tags, of ", kTagBytesMax, " bytes each and ",
             kItemTagBytesMax, " together; further tags are skipped"),
      kTagsMember.name, Finding::kLoss));
}

}  // namespace trifecta
