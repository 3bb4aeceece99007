#include "daemon/algolia/attributes.h"

#include <algorithm>
#include <variant>

#include "daemon/api/parameters.h"
#include "storage/base/ascii.h"
#include "storage/base/text.h"

namespace trifecta::daemon::algolia {
namespace {

constexpr size_t kDefaultSnippetWords = 10;

// Any other suffix than a number belongs to the name, as in og:title.
Result<size_t> TakeSnippetWords(std::string_view* name) {
  const size_t colon = name->rfind(':');
  if (colon == name->npos || name->find_first_not_of("-0123456789", colon + 1) != name->npos)
    return kDefaultSnippetWords;
  const size_t words = ParseDecimal<uint32_t>(name->substr(colon + 1)).value_or(0);
  if (words == 0) {
    return InvalidArgument(
        StrCat(Shown(*name), ": expected a positive number of words, as in description:20"));
  }
  *name = name->substr(0, colon);
  return words;
}

}  // namespace

Result<std::vector<std::string>> ParseNameList(const JsonValue& list) {
  const auto is_string = [](const JsonValue& value) {
    return std::holds_alternative<std::string>(value.value_);
  };
  if (list.string().starts_with('[')) {
    const Result<JsonValue> parsed = ParseJson(list.string());
    if (!parsed.ok()) return parsed.status();
    return ParseNameList(*parsed);
  }
  const bool is_array = std::holds_alternative<JsonValue::Array>(list.value_);
  if (is_array ? !std::ranges::all_of(list.array(), is_string) : !is_string(list))
    return InvalidArgument("expected a list of names");
  std::vector<std::string> names;
  names.reserve(list.array().size());
  for (const JsonValue& name : list.array()) names.emplace_back(name.string());
  for (std::string_view rest = list.string(); !rest.empty();) {
    const std::string_view name = rest.substr(0, rest.find(','));
    names.emplace_back(Trim(name));
    rest.remove_prefix(std::min(rest.size(), name.size() + 1));
  }
  return names;
}

Result<Attributes> Attributes::Parse(const JsonValue& list, Kind kind) {
  const Result<std::vector<std::string>> names = ParseNameList(list);
  if (!names.ok()) return names.status();
  Attributes attributes(kNone);
  for (std::string_view name : *names) {
    const Result<size_t> words = kind == Kind::kSnippets ? TakeSnippetWords(&name) : kWhole;
    if (!words.ok()) return words.status();
    if (name.ends_with(".*")) name.remove_suffix(2);
    if (name == "*") {
      attributes.unnamed_ = *words;
    } else if (name.starts_with('-')) {
      attributes.words_[std::string(name.substr(1))] = kNone;
    } else {
      attributes.words_.emplace(name, *words);
    }
  }
  return attributes;
}

size_t Attributes::WordsOf(std::string_view path, size_t inherited) const {
  const auto found = words_.find(path);
  return found == words_.end() ? inherited : found->second;
}

bool Attributes::HasPathWithPrefix(std::string_view prefix) const {
  const auto next = words_.lower_bound(prefix);
  return next != words_.end() && next->first.starts_with(prefix);
}

}  // namespace trifecta::daemon::algolia
