#include "cmd/cli/settings_file.h"

#include <fcntl.h>
#include <toml++/toml.h>
#include <unistd.h>

#include <algorithm>

#include "storage/base/small_file.h"
#include "storage/base/suggest.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

Status Wrong(std::string_view source, std::string_view text) {
  return {StatusCode::kInvalidArgument, StrCat(source, ": ", text)};
}

Result<std::string> ValueText(const toml::node& node, std::string_view key,
                              std::string_view source) {
  if (const auto* text = node.as_string()) return text->get();
  const auto* list = node.as_array();
  if (list == nullptr) {
    return Wrong(source, StrCat("'", key, "' must be a quoted string or a list of quoted strings"));
  }
  std::string joined;
  for (const toml::node& item : *list) {
    if (!item.is_string()) return Wrong(source, StrCat("'", key, "' must be a list of strings"));
    joined += StrCat(joined.empty() ? "" : ",", item.as_string()->get());
  }
  return joined;
}

// toml++ recurses once per part of a dotted key, and does not limit their number. Keys on several
// lines can nest, so the dots of the whole file are limited as well as the length of a line.
Status CheckKeyDepth(const std::string& path, std::string_view text) {
  constexpr size_t kLineBytesMax = size_t{16} * 1024, kDotsMax = 8192;
  size_t dots = 0;
  for (uint64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.size() > kLineBytesMax) {
      return Wrong(StrCat(path, ":", number),
                   StrCat("line is longer than ", kLineBytesMax, " bytes"));
    }
    dots += static_cast<size_t>(std::count(line.begin(), line.end(), '.'));
    if (dots > kDotsMax) {
      return Wrong(StrCat(path, ":", number),
                   StrCat("file contains more than ", kDotsMax, " dots"));
    }
  }
  return Status::Ok();
}

Result<toml::table> ParseToml(const std::string& path, const std::string& text) {
  TRIFECTA_RETURN_IF_ERROR(CheckKeyDepth(path, text));
  try {
    return toml::parse(text, path);
  } catch (const toml::parse_error& error) {
    return Wrong(StrCat(path, ":", error.source().begin.line), error.description());
  } catch (const std::exception& error) {
    return Wrong(path, error.what());
  }
}

}  // namespace

Result<std::vector<FileSetting>> ReadSettingsFile(const std::string& path,
                                                  std::span<const std::string_view> keys) {
  auto text = ReadSmallFile(path, kSettingsBytesMax);
  if (!text.ok()) return text.status();
  auto table = ParseToml(path, *text);
  if (!table.ok()) return table.status();
  std::vector<FileSetting> settings;
  for (const auto& [name, node] : *table) {
    const std::string_view key = name.str();
    const std::string source = StrCat(path, ":", name.source().begin.line);
    if (std::find(keys.begin(), keys.end(), key) == keys.end()) {
      return Wrong(source, StrCat("unknown key '", key, "'", DidYouMean(key, keys)));
    }
    auto value = ValueText(node, key, source);
    if (!value.ok()) return value.status();
    settings.push_back({std::string(key), std::move(*value), source});
  }
  return settings;
}

}  // namespace trifecta::cmd
