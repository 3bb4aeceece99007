#include "daemon/config/config_file.h"

#include <toml++/toml.h>

#include <algorithm>
#include <map>
#include <utility>

#include "storage/base/small_file.h"
#include "storage/base/suggest.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// The file holds some thirty keys; this leaves room for as many comments as anybody writes.
constexpr size_t kFileBytesMax = 1 << 20;

// Each part of a dotted key is a nested table, and toml++ recurses through them without a limit.
// Nested inline tables spread such keys over many lines, so the bound is on the whole file.
constexpr size_t kDotsMax = 10'000;

// The line on which the text exceeds kDotsMax; 0 if it does not.
size_t LineWithTooManyDots(std::string_view text) {
  size_t line = 1, dots = 0;
  for (const char c : text) {
    if (c == '\n') ++line;
    if (c == '.' && ++dots > kDotsMax) return line;
  }
  return 0;
}

std::string_view KindName(ValueKind kind) {
  switch (kind) {
    case ValueKind::kText:
      return "a quoted string";
    case ValueKind::kNumber:
      return "an integer";
    case ValueKind::kTextOrNumber:
      return "an integer or a quoted string";
    case ValueKind::kList:
      return "an array of strings";
    case ValueKind::kBoolean:
      return "true or false";
  }
  return "";
}

// The value as the text that Key::set takes; nothing when it is of another kind.
std::optional<std::string> ListText(const toml::array& array) {
  std::string text;
  for (const toml::node& element : array) {
    const toml::value<std::string>* string = element.as_string();
    if (string == nullptr) return {};
    text += StrCat(text.empty() ? "" : ",", **string);
  }
  return text;
}

std::optional<std::string> ValueText(const toml::node& value, ValueKind kind) {
  if (const auto* flag = value.as_boolean(); flag != nullptr && kind == ValueKind::kBoolean)
    return **flag ? "true" : "false";
  const bool text = kind != ValueKind::kNumber && kind != ValueKind::kBoolean;
  const bool number = kind == ValueKind::kNumber || kind == ValueKind::kTextOrNumber;
  if (const auto* string = value.as_string(); string != nullptr && text) return **string;
  if (const auto* integer = value.as_integer(); integer != nullptr && number) {
    return StrCat(**integer);
  }
  if (const auto* array = value.as_array(); array != nullptr && kind == ValueKind::kList) {
    return ListText(*array);
  }
  return {};
}

// Adds the setting of one of the table's keys to `file`, or its error.
void ReadKey(const toml::table& table, std::string_view name, const std::string& place,
             FileSettings* file) {
  const toml::node& value = *table.get(name);
  const Key* key = FindKey(name);
  const auto refuse = [&](const auto&... parts) {
    if (key != nullptr) file->faulty.push_back(key->name);
    file->errors.push_back(StrCat(place, ": ", parts...));
  };
  if (key == nullptr && value.is_table()) {
    refuse("unknown table '", name, "'; all keys are at the top level");
  } else if (key == nullptr) {
    std::vector<std::string_view> names;
    for (const Key& known : Keys()) names.push_back(known.name);
    refuse("unknown key '", name, "'", DidYouMean(name, names));
  } else if (name == key->alias && table.contains(key->name)) {
    refuse(key->alias, " is another name for ", key->name,
           ", which is also set; remove one of them");
  } else if (std::optional<std::string> text = ValueText(value, key->kind)) {
    file->settings.push_back({key, std::move(*text), place});
  } else {
    refuse(key->name, " must be ", KindName(key->kind));
  }
}

// What goes wrong most in TOML: "; text stands in quotes, ..." where line `number` has a value that
// is neither in quotes or brackets nor a number; else "".
std::string QuotesHint(std::string_view text, size_t number) {
  for (; number > 1; --number) text.remove_prefix(std::min(text.find('\n') + 1, text.size()));
  text = text.substr(0, text.find('\n'));
  const size_t equals = text.find('=');
  if (equals == std::string_view::npos) return "";
  const size_t value = text.find_first_not_of(" \t\r", equals + 1);
  if (value == std::string_view::npos || std::string_view("\"'[{").find(text[value]) != text.npos ||
      text.find_first_not_of("0123456789 \t\r", value) == std::string_view::npos) {
    return "";
  }
  return "; strings must be quoted, as in listen = \"127.0.0.1:8000\"";
}

}  // namespace

FileSettings ParseConfigText(std::string_view text, std::string_view name) {
  FileSettings file;
  if (const size_t line = LineWithTooManyDots(text); line != 0) {
    file.errors.push_back(StrCat(name, ":", line, ": the file has more than ", kDotsMax,
                                 " dots; keys are not nested, and lists must be shorter"));
    return file;
  }
  try {  // toml++ as Debian builds it reports by exceptions
    const toml::table table = toml::parse(text);
    std::multimap<toml::source_index, std::string_view> by_line;
    for (const auto& [key, value] : table) by_line.emplace(key.source().begin.line, key.str());
    for (const auto& [line, key] : by_line) ReadKey(table, key, StrCat(name, ":", line), &file);
  } catch (const toml::parse_error& error) {
    const size_t line = error.source().begin.line;
    file.errors.push_back(
        StrCat(name, ":", line, ": ", error.description(), QuotesHint(text, line)));
  }
  return file;
}

FileSettings ReadConfigFile(const std::string& path, bool must_exist) {
  FileSettings file;
  if (path.empty()) {
    file.errors.push_back("the configuration file name is empty");
    return file;
  }
  Result<std::string> text = ReadSmallFile(path, kFileBytesMax);
  if (text.ok()) return ParseConfigText(*text, path);
  if (must_exist || text.status().code() != StatusCode::kNotFound) {
    file.errors.push_back(text.status().message());
  }
  return file;
}

}  // namespace trifecta::daemon
