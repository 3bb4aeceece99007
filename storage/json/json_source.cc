#include "storage/json/json_source.h"

#include <cstddef>
#include <string>

#include "storage/base/text.h"
#include "storage/json/json_document.h"

namespace trifecta {
namespace {

namespace ondemand = simdjson::ondemand;

// Where the parts of a container begin in its text. A member's name precedes its value.
class PartFinder {
 public:
  // Calls visit(quoted_name, value) for each part; an element has no name. `visit` must not
  // call this again.
  static void Visit(std::string_view json, const auto& visit) {
    static thread_local PartFinder finder;
    const std::vector<size_t>& starts = finder.starts_;
    const size_t step = json.starts_with('{') ? 2 : 1;
    // Up to the colon, comma or bracket before the next.
    const auto part = [&](size_t i) {
      const std::string_view text =
          WithoutJsonSpace(json.substr(starts[i], starts[i + 1] - starts[i]));
      return WithoutJsonSpace(text.substr(0, text.size() - 1));
    };
    const bool is_found = finder.Find(json);
    for (size_t i = 0; is_found && i + step < starts.size(); i += step)
      visit(step == 2 ? part(i) : "", part(i + step - 1));
    if (json.size() > kKeptParserBytesMax) finder = PartFinder();
  }

 private:
  bool Find(std::string_view json) {
    starts_.clear();
    if (!json.starts_with('[') && !json.starts_with('{')) return false;
    padded_.reserve(json.size() + simdjson::SIMDJSON_PADDING);
    padded_.assign(json);
    ondemand::document document;
    if (parser_.iterate(padded_.data(), json.size(), padded_.capacity()).get(document))
      return false;
    if (json.starts_with('[')) {
      for (auto element : document.get_array()) {
        if (element.error()) return false;
        Add(element.value_unsafe().raw_json_token().data());
      }
    } else {
      for (auto member : document.get_object()) {
        if (member.error()) return false;
        Add(member.value_unsafe().key().raw() - 1);
        Add(member.value_unsafe().value().raw_json_token().data());
      }
    }
    const auto end = document.current_location();
    Add(end.error() ? padded_.data() + json.size() : end.value_unsafe());
    return true;
  }

  void Add(const char* start) { starts_.push_back(start - padded_.data()); }

  ondemand::parser parser_;
  std::string padded_;
  std::vector<size_t> starts_;
};

}  // namespace

std::string_view WithoutJsonSpace(std::string_view text) {
  const auto is_space = [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; };
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

std::vector<std::string_view> JsonParts(std::string_view json) {
  std::vector<std::string_view> parts;
  PartFinder::Visit(WithoutJsonSpace(json),
                    [&parts](std::string_view, std::string_view value) { parts.push_back(value); });
  return parts;
}

std::vector<MemberText> MembersOf(std::string_view value) {
  constexpr size_t kUsualMembers = 8;
  value = WithoutJsonSpace(value);
  std::vector<MemberText> members;
  if (!value.starts_with('{')) return members;
  members.reserve(kUsualMembers);
  std::string room;
  PartFinder::Visit(value, [&](std::string_view quoted, std::string_view text) {
    members.push_back({std::string(UnquoteJson(quoted, &room)), text, quoted});
  });
  return members;
}

std::string_view JsonMemberAt(std::string_view object, size_t index) {
  std::string_view found;
  PartFinder::Visit(WithoutJsonSpace(object), [&](std::string_view, std::string_view value) {
    if (index-- == 0) found = value;
  });
  return found;
}

std::string_view JsonMember(std::string_view object, std::string_view name) {
  std::string_view found;
  PartFinder::Visit(WithoutJsonSpace(object), [&](std::string_view quoted, std::string_view value) {
    if (found.empty() && quoted.size() == name.size() + 2 && quoted.substr(1).starts_with(name))
      found = value;
  });
  return found;
}

std::string_view UnquoteJson(std::string_view quoted, std::string* room) {
  const std::string_view text = quoted.size() < 2 ? "" : quoted.substr(1, quoted.size() - 2);
  if (text.find('\\') == std::string_view::npos) return text;
  const Status read = WithDocument(quoted, [room](dom::element root) {
    *room = root.is_string() ? std::string_view(root) : "";
    return Status::Ok();
  });
  return read.ok() ? *room : text;
}

}  // namespace trifecta
