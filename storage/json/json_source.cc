#include "storage/json/json_source.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta {
namespace {

// The offset of the quote that closes the string which opens at `begin`, or npos.
size_t ClosingQuote(std::string_view text, size_t begin) {
  for (size_t at = begin; (at = text.find('"', at + 1)) != std::string_view::npos;) {
    const size_t backslashes = at - 1 - text.find_last_not_of('\\', at - 1);
    if (backslashes % 2 == 0) return at;
  }
  return std::string_view::npos;
}

// The offset of the first character outside strings that is `wanted`, or the size of `text`.
template <typename Predicate>
size_t FindUnquoted(std::string_view text, Predicate wanted) {
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"') i = ClosingQuote(text, i);
    if (i == std::string_view::npos) break;
    if (wanted(text[i])) return i;
  }
  return text.size();
}

}  // namespace

size_t EndOfPart(std::string_view text) {
  return FindUnquoted(text, [depth = ptrdiff_t{0}](char c) mutable {
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
    return depth < 0 || (depth == 0 && c == ',');
  });
}

std::string_view WithoutJsonSpace(std::string_view text) {
  const auto is_space = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

std::vector<std::string_view> JsonParts(std::string_view json) {
  if (!json.starts_with('[') && !json.starts_with('{')) return {};
  constexpr size_t kUsualParts = 16;
  std::vector<std::string_view> parts;
  parts.reserve(kUsualParts);
  do {
    const size_t size = EndOfPart(json.substr(1));
    if (size > 0) parts.push_back(json.substr(1, size));
    json.remove_prefix(1 + size);
  } while (json.starts_with(','));
  if (json.empty()) return {};
  return parts;
}

std::pair<std::string_view, std::string_view> SplitJsonMember(std::string_view member) {
  const size_t colon = FindUnquoted(member, [](char c) { return c == ':'; });
  if (colon == member.size()) return {};
  return {member.substr(0, colon), member.substr(colon + 1)};
}

std::vector<MemberText> MembersOf(std::string_view value) {
  value = WithoutJsonSpace(value);
  std::vector<MemberText> members;
  if (!value.starts_with('{')) return members;
  const std::vector<std::string_view> parts = JsonParts(value);
  members.reserve(parts.size());
  for (std::string_view member : parts) {
    const auto [label, text] = SplitJsonMember(member);
    const std::string_view quoted = WithoutJsonSpace(label);
    if (quoted.size() < 2) continue;
    std::string name(quoted.substr(1, quoted.size() - 2));
    if (std::ranges::find(quoted, '\\') != quoted.end()) {
      if (const auto json = ParseJson(quoted); json.ok()) {
        name = json->string();
      }
    }
    members.push_back({std::move(name), WithoutJsonSpace(text), quoted});
  }
  return members;
}

std::string_view JsonMemberAt(std::string_view object, size_t index) {
  object.remove_prefix(object.find('{') + 1);
  for (; index > 0; --index) object.remove_prefix(EndOfPart(object) + 1);
  return SplitJsonMember(object.substr(0, EndOfPart(object))).second;
}

std::string_view FirstNumber(std::string_view text) {
  text.remove_prefix(FindUnquoted(text, [](char c) { return c == '-' || (c >= '0' && c <= '9'); }));
  return text.substr(0, text.find_first_not_of("+-.0123456789Ee"));
}

std::string_view JsonMember(std::string_view object, std::string_view name) {
  const std::string label = StrCat("\"", name, "\":");
  for (const std::string_view member : JsonParts(object)) {
    if (member.starts_with(label)) return member.substr(label.size());
  }
  return {};
}

}  // namespace trifecta
