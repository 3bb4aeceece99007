#include "storage/record/named_details.h"

#include <algorithm>
#include <set>
#include <utility>

#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta {

Result<std::vector<Detail>> ParseNamedDetails(dom::object root) {
  const auto invalid = [](std::string_view cause) {
    return Status(StatusCode::kInvalidItem, StrCat('"', kNamedDetailsName, "\" ", cause));
  };
  std::vector<Detail> details;
  dom::element given;
  if (root[kNamedDetailsName].get(given) != simdjson::SUCCESS || given.is_null()) return details;
  if (!given.is_object())
    return invalid(R"(must be an object, such as {"author":"Tolkien","genres":["epic","saga"]})");
  std::set<std::string_view> seen, private_names;
  if (dom::array names; root["origin"][kPrivateDetailsName].get(names) == simdjson::SUCCESS) {
    for (const dom::element name : names) {
      if (name.is_string()) private_names.insert(std::string_view(name));
    }
  }
  for (const dom::key_value_pair member : dom::object(given)) {
    const auto quoted = [&member] { return JsonWriter().String(member.key).Take(); };
    if (!seen.insert(member.key).second) return invalid(StrCat("has ", quoted(), " twice"));
    const auto add = [&](std::string_view text) {
      details.push_back(
          {std::string(member.key), std::string(text), private_names.contains(member.key)});
    };
    bool is_valid = member.value.is_null() || member.value.is_string() || member.value.is_array();
    add(member.value.is_string() ? std::string_view(member.value) : "");
    if (member.value.is_array()) {
      for (const dom::element one : dom::array(member.value)) {
        is_valid &= one.is_string();
        if (is_valid) add(std::string_view(one));
      }
    }
    if (!is_valid)
      return invalid(StrCat("has no string or array of strings in ", quoted(), "; quote a number"));
  }
  return details;
}

void TakeNamedDetails(dom::object root, std::vector<Detail> details, Item* item) {
  SetDetails(std::move(details), item);
  if (std::string_view plain; root[kDetailsMember.name].get(plain) == simdjson::SUCCESS &&
                              plain != item->field(kDetailsMember.number))
    item->Set(kDetailsMember, {std::string(plain)});
}

void MergeNamedDetails(std::span<const Detail> changes, Item* item) {
  if (changes.empty()) return;
  std::vector<Detail> details = CopyOfDetails(*item);
  std::set<std::string_view> replaced;
  for (const Detail& one : changes) replaced.insert(one.name);
  // A name keeps its place, and stays private.
  for (Detail& one : details) {
    if (replaced.contains(one.name)) one.text.clear();
  }
  details.insert(details.end(), changes.begin(), changes.end());
  SetDetails(std::move(details), item);
}

void AppendNamedDetails(std::string* to, std::span<const DetailView> details) {
  StrAppend(to, ",\"", kNamedDetailsName, "\":{");
  for (size_t i = 0; i < details.size(); ++i) {
    const bool is_first = i == 0 || details[i - 1].name != details[i].name;
    const bool is_last = i + 1 == details.size() || details[i + 1].name != details[i].name;
    if (i > 0) to->push_back(',');
    if (is_first) {
      AppendJsonString(to, details[i].name);
      to->append(is_last ? ":" : ":[");
    }
    AppendJsonString(to, details[i].text);
    if (is_last && !is_first) to->push_back(']');
  }
  to->push_back('}');
}

}  // namespace trifecta
