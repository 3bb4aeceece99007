// Text for HTML elements and quoted attributes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace trifecta::net {

inline void AppendHtmlEscaped(std::string* to, std::string_view text) {
  constexpr std::string_view kSpecial = "&<>\"'";
  constexpr std::string_view kEntities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#39;"};
  size_t done = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const size_t special = text[i] > '>' || text[i] < '"' ? kSpecial.npos : kSpecial.find(text[i]);
    if (special == kSpecial.npos) continue;
    to->append(text.substr(done, i - done)).append(kEntities[special]);
    done = i + 1;
  }
  to->append(text.substr(done));
}

}  // namespace trifecta::net
