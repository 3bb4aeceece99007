// Text for HTML elements and quoted attributes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace trifecta {

// Whether `text` begins with an entity, such as "&amp;" or "&#8482;".
inline bool BeginsWithHtmlEntity(std::string_view text) {
  const size_t end =
      text.find_first_not_of("#0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ", 1);
  return text.starts_with('&') && end > 2 && end < text.size() && text[end] == ';';
}

inline void AppendHtmlEscaped(std::string* to, std::string_view text, bool keeps_entities = false) {
  constexpr std::string_view kSpecial = "&<>\"'";
  constexpr std::string_view kEntities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#39;"};
  size_t done = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    const size_t special = text[i] > '>' || text[i] < '"' ? kSpecial.npos : kSpecial.find(text[i]);
    if (special == kSpecial.npos || (keeps_entities && BeginsWithHtmlEntity(text.substr(i))))
      continue;
    to->append(text.substr(done, i - done)).append(kEntities[special]);
    done = i + 1;
  }
  to->append(text.substr(done));
}

}  // namespace trifecta
