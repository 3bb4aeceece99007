#include "storage/record/markup.h"

#include <gumbo.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>

#include "storage/base/ascii.h"
#include "storage/base/html.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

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
    at = text.find_first_not_of(" \t\r\n", at);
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
    } else if (text.substr(at, 1).find_first_of("!?") == 0) {  // as <!DOCTYPE html> and <?xml ?>
      tag.end = std::min(text.find('>', at), text.size()) + 1;
      if (tag.end > text.size()) return;
    } else {
      tag.is_end = text.substr(at).starts_with('/');
      at += tag.is_end ? 1 : 0;
      if (at == text.size() || !IsTagLetter(text[at])) continue;
      while (at < text.size() && (IsTagLetter(text[at]) || (text[at] >= '0' && text[at] <= '9') ||
                                  text[at] == '-' || text[at] == ':'))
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

// Gumbo has the HTML standard's references. `reference` BeginsWithHtmlEntity, and is all of that.
std::string DecodedReference(std::string_view reference) {
  const std::string html = StrCat('x', reference);  // white space alone would be dropped
  GumboOptions options = kGumboDefaultOptions;
  options.max_errors = 0;
  GumboOutput* const output = gumbo_parse_with_options(&options, html.data(), html.size());
  const GumboNode* node = output->root;
  while (node->type == GUMBO_NODE_ELEMENT && node->v.element.children.length > 0) {
    const GumboVector& children = node->v.element.children;
    node = static_cast<const GumboNode*>(children.data[children.length - 1]);
  }
  std::string text(node->type == GUMBO_NODE_TEXT ? node->v.text.text + 1 : "");
  gumbo_destroy_output(&options, output);
  // An unknown name, such as that of "&notice;", may begin with a known one.
  if (text.empty() || (text.size() > 1 && text.ends_with(';')) || !IsValidUtf8(text))
    return std::string(reference);
  const auto is_control = [](uint8_t byte) { return byte < ' ' || byte == 0x7f; };
  return text == "\u00a0" || std::ranges::any_of(text, is_control) ? " " : text;
}

// Takes a reference or a byte. The result is valid until the next call.
std::string_view TakeShownText(std::string_view* text) {
  constexpr size_t kReferenceBytesMax = 34, kKnownMax = 512;
  const std::string_view head = text->substr(0, kReferenceBytesMax);
  const std::string_view taken =
      head.substr(0, head[0] == '&' && BeginsWithHtmlEntity(head) ? head.find(';') + 1 : 1);
  text->remove_prefix(taken.size());
  if (taken.size() == 1) return taken;
  thread_local std::map<std::string, std::string, std::less<>> known;  // Gumbo is slow to start
  if (const auto found = known.find(taken); found != known.end()) return found->second;
  if (known.size() == kKnownMax) known.clear();
  return known.emplace(taken, DecodedReference(taken)).first->second;
}

// Appends the text between tags, with its references decoded and its spaces collapsed.
void AppendShownText(std::string_view text, std::string* shown) {
  while (!text.empty()) {
    const std::string_view next = TakeShownText(&text);
    if (next != " " || !(shown->empty() || shown->back() == ' ')) *shown += next;
  }
}

bool StandsLikeWord(std::string_view text, const HtmlTag& tag) {
  const std::string_view rest = text.substr(tag.end);
  // Between two lines, the second mostly begins with a capital.
  const bool may_break =
      tag.name == "br" && tag.begin > 0 && (rest.size() < 2 || rest[1] < 'a' || rest[1] > 'z');
  return !may_break && tag.end - tag.begin == tag.name.size() + 2 &&
         text.find('<') == text.rfind('<') && (tag.begin == 0 || text[tag.begin - 1] == ' ') &&
         (rest.empty() || rest[0] == ' ' || rest[0] == ':');
}

}  // namespace

bool HasMarkup(std::string_view text) {
  bool is_found = false;
  VisitHtmlTags(text, [&](const HtmlTag& tag) {
    is_found = tag.is_end || (IsOneOf(" br hr img p ", tag) && !StandsLikeWord(text, tag));
    return !is_found;
  });
  return is_found;
}

std::string WithoutMarkup(std::string text) {
  constexpr std::string_view kWithinWords =
      " a b code em font i mark small span strong sub sup u wbr ";
  std::string shown;
  const std::string_view all = text;
  if (!HasMarkup(all)) {
    if (all.find('&') == std::string_view::npos) return text;
    for (std::string_view rest = all; !rest.empty();) shown += TakeShownText(&rest);
    return shown;
  }
  size_t done = 0;
  VisitHtmlTags(all, [&](const HtmlTag& tag) {
    AppendShownText(all.substr(done, tag.begin - done), &shown);
    AppendShownText(IsOneOf(kWithinWords, tag) ? "" : " ", &shown);
    done = tag.end;
    return true;
  });
  AppendShownText(all.substr(done), &shown);
  return std::string(Trim(shown));
}

void DecodeWithOffsets(std::string_view text, std::string* shown, std::vector<size_t>* offsets) {
  shown->clear();
  offsets->clear();
  size_t done = 0;
  const auto take_text = [&](size_t end) {
    for (std::string_view rest = text.substr(done, end - done); !rest.empty();) {
      const size_t at = end - rest.size();
      *shown += TakeShownText(&rest);
      offsets->resize(shown->size(), at);
    }
  };
  const auto take_tag = [&](const HtmlTag& tag) {
    take_text(tag.begin);
    *shown += ' ';
    offsets->push_back(tag.begin);
    done = tag.end;
    return true;
  };
  if (HasMarkup(text)) VisitHtmlTags(text, take_tag);
  take_text(text.size());
  offsets->push_back(text.size());
}

}  // namespace trifecta
