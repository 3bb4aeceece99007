#include "net/field_path.h"

#include <algorithm>
#include <clocale>
#include <cstdint>
#include <cwctype>

#include "net/http_text.h"
#include "net/json_source.h"
#include "storage/base/text.h"

namespace trifecta::net {
namespace {

// An array that lies deeper is omitted whole, which bounds the work.
constexpr int kPathArraysMax = 32;

void AppendWithoutPaths(std::string_view json, std::span<const std::string> paths,
                        std::string_view at, int arrays, std::string* to) {
  const bool is_array = json.starts_with('[');
  if ((!is_array && !json.starts_with('{')) || (!at.empty() && !AnyOverlaps(paths, at)))
    return StrAppend(to, json);
  const size_t begin = to->append(json.substr(0, 1)).size();
  if (is_array && arrays < kPathArraysMax) {
    for (const std::string_view part : JsonParts(json)) {
      if (to->size() > begin) to->push_back(',');
      AppendWithoutPaths(WithoutJsonSpace(part), paths, at, arrays + 1, to);
    }
  }
  for (const MemberText& member : MembersOf(json)) {
    const std::string path = StrCat(at, at.empty() ? "" : ".", member.name);
    if (AnyCovers(paths, path)) continue;
    StrAppend(to, to->size() > begin ? "," : "", member.quoted_name, ':');
    AppendWithoutPaths(member.value, paths, path.empty() ? "." : path, arrays, to);
  }
  to->push_back(is_array ? ']' : '}');
}

}  // namespace

// The alphabets that have letter case take one or two bytes per letter in UTF-8.
std::wstring LowerLetters(std::string_view text) {
  static const auto locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  std::wstring letters;
  for (size_t i = 0; i < text.size(); ++i) {
    wint_t letter = static_cast<uint8_t>(LowerCase(text[i]));
    if (letter >> 5 == 0b110 && i + 1 < text.size()) {
      letter = (letter & 0x1fU) << 6 | (static_cast<uint8_t>(text[++i]) & 0x3fU);
      if (locale != nullptr) letter = towlower_l(letter, locale);
    }
    letters.push_back(static_cast<wchar_t>(letter));
  }
  return letters;
}

bool IsSameName(std::string_view a, std::string_view b) {
  const auto is_ascii = [](char c) { return static_cast<uint8_t>(c) < 0x80; };
  if (a.empty() || b.empty()) return a == b;
  if (is_ascii(a[0]) && is_ascii(b[0]) && LowerCase(a[0]) != LowerCase(b[0])) return false;
  if (std::ranges::all_of(a, is_ascii) && std::ranges::all_of(b, is_ascii)) {
    return std::ranges::equal(a, b, [](char x, char y) { return LowerCase(x) == LowerCase(y); });
  }
  return LowerLetters(a) == LowerLetters(b);
}

std::string_view FindName(std::span<const std::string> names, std::string_view name) {
  const auto found =
      std::ranges::find_if(names, [name](const std::string& one) { return IsSameName(one, name); });
  return found == names.end() ? std::string_view() : *found;
}

bool PathCovers(std::string_view outer, std::string_view inner) {
  if (outer == kEveryPath || IsSameName(outer, inner)) return true;
  for (size_t dot = inner.find('.'); dot < inner.size(); dot = inner.find('.', dot + 1)) {
    if (IsSameName(outer, inner.substr(0, dot))) return true;
  }
  return false;
}

bool AnyCovers(std::span<const std::string> outers, std::string_view inner) {
  return std::ranges::any_of(outers, [inner](const auto& one) { return PathCovers(one, inner); });
}

bool AnyOverlaps(std::span<const std::string> paths, std::string_view path) {
  return std::ranges::any_of(
      paths, [path](const auto& one) { return PathCovers(one, path) || PathCovers(path, one); });
}

std::string WithoutPaths(std::string_view json, std::span<const std::string> paths,
                         std::string_view at) {
  std::string rest;
  AppendWithoutPaths(WithoutJsonSpace(json), paths, at, 0, &rest);
  return rest;
}

}  // namespace trifecta::net
