#include "net/client/json_parts.h"

#include <cstddef>
#include <string>

#include "storage/base/text.h"

namespace trifecta::net {

std::vector<std::string_view> JsonParts(std::string_view json) {
  if (!json.starts_with('[') && !json.starts_with('{')) return {};
  std::vector<std::string_view> parts;
  size_t depth = 0, begin = 1;
  bool in_string = false;
  for (size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    if (in_string) {
      if (c == '\\') ++i;
      in_string = c != '"';
      continue;
    }
    in_string = c == '"';
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
    if (depth == 0 || (depth == 1 && c == ',')) {
      if (i > begin) parts.push_back(json.substr(begin, i - begin));
      if (depth == 0) return parts;
      begin = i + 1;
    }
  }
  return {};
}

std::string_view JsonMember(std::string_view object, std::string_view name) {
  const std::string label = StrCat("\"", name, "\":");
  for (const std::string_view member : JsonParts(object)) {
    if (member.starts_with(label)) return member.substr(label.size());
  }
  return {};
}

}  // namespace trifecta::net
