#include "storage/record/markup.h"

#include <algorithm>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

struct HtmlTag {
  size_t begin = 0, end = 0;
  std::string name{};  // in lower case; empty for a comment
  bool is_end = false;
};

bool IsTagLetter(char c) { return LowerCase(c) >= 'a' && LowerCase(c) <= 'z'; }

// The offset after the bracket that closes the tag in which `at` lies; npos if there is none.
size_t EndOfTag(std::string_view text, size_t at) {
  while ((at = text.find_first_of(">=", at)) < text.size() && text[at++] == '=') {
    if (at < text.size() && (text[at] == '"' || text[at] == '\'')) at = text.find(text[at], at + 1);
  }
  return at;
}

// The offset after the end tag of the element `name`, whose content has no other tags.
size_t EndOfRawText(std::string_view text, size_t at, std::string_view name) {
  while ((at = text.find("</", at)) < text.size()) {
    at += 2;
    if (EqualsIgnoringCase(text.substr(at, name.size()), name))
      return std::min(EndOfTag(text, at), text.size());
  }
  return text.size();
}

// Calls `visit` with each tag until it returns false. The time is linear in the text.
void VisitHtmlTags(std::string_view text, const auto& visit) {
  for (size_t at = 0; (at = text.find('<', at)) < text.size();) {
    HtmlTag tag{at++};
    if (text.substr(at).starts_with("!--")) {
      tag.end = std::min(text.find("-->", at), text.size() - 3) + 3;
    } else {
      tag.is_end = text.substr(at).starts_with('/');
      at += tag.is_end ? 1 : 0;
      if (at == text.size() || !IsTagLetter(text[at])) continue;
      while (at < text.size() &&
             (IsTagLetter(text[at]) || (text[at] >= '0' && text[at] <= '9') || text[at] == '-'))
        tag.name += LowerCase(text[at++]);
      if (at == text.size() ||
          std::string_view(" \t\r\n/>").find(text[at]) == std::string_view::npos)
        continue;
      tag.end = EndOfTag(text, at);
      if (tag.end == std::string_view::npos) return;
      if (!tag.is_end && (tag.name == "script" || tag.name == "style")) {
        tag.end = EndOfRawText(text, tag.end, tag.name);
        tag.is_end = text[tag.end - 1] == '>' && tag.end > EndOfTag(text, at);
      }
    }
    if (!visit(tag)) return;
    at = tag.end;
  }
}

bool IsOneOf(std::string_view names, const HtmlTag& tag) {
  return names.find(StrCat(' ', tag.name, ' ')) != std::string_view::npos;
}

// Appends the text between tags, with its usual entities decoded and its spaces collapsed.
void AppendShownText(std::string_view text, std::string* shown) {
  constexpr std::pair<std::string_view, char> kEntities[] = {
      {"&nbsp;", ' '}, {"&amp;", '&'},  {"&lt;", '<'},    {"&gt;", '>'},
      {"&quot;", '"'}, {"&#39;", '\''}, {"&#039;", '\''}, {"&apos;", '\''}};
  while (!text.empty()) {
    std::pair<std::string_view, char> next{text.substr(0, 1), text[0]};
    for (const auto& entity : kEntities) {
      if (text[0] == '&' && text.starts_with(entity.first)) next = entity;
    }
    text.remove_prefix(next.first.size());
    if (next.second != ' ' || !(shown->empty() || shown->back() == ' ')) *shown += next.second;
  }
}

}  // namespace

bool HasMarkup(std::string_view text) {
  bool is_found = false;
  VisitHtmlTags(text, [&is_found](const HtmlTag& tag) {
    is_found = tag.is_end || IsOneOf(" br hr img p ", tag);
    return !is_found;
  });
  return is_found;
}

std::string WithoutMarkup(std::string_view text) {
  constexpr std::string_view kWithinWords =
      " a b code em font i mark small span strong sub sup u wbr ";
  std::string shown;
  size_t done = 0;
  VisitHtmlTags(text, [&](const HtmlTag& tag) {
    AppendShownText(text.substr(done, tag.begin - done), &shown);
    AppendShownText(IsOneOf(kWithinWords, tag) ? "" : " ", &shown);
    done = tag.end;
    return true;
  });
  AppendShownText(text.substr(done), &shown);
  return std::string(Trim(shown));
}

std::string WithBlankedMarkup(std::string_view text) {
  std::string blanked(text);
  VisitHtmlTags(text, [&blanked](const HtmlTag& tag) {
    blanked.replace(tag.begin, tag.end - tag.begin, tag.end - tag.begin, ' ');
    return true;
  });
  return blanked;
}

}  // namespace trifecta
