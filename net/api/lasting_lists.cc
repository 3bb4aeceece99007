#include "net/api/lasting_lists.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "net/api/collection_settings.h"
#include "storage/record/field_path.h"
#include "storage/record/fields_setting.h"

namespace trifecta::net {

Result<std::string> WithLastingListsOf(std::string_view text, std::string_view other) {
  if (LastingPathsBeyond(other, text).empty()) return std::string(text);
  const Result<JsonValue> own = ParseJson(text.empty() ? "{}" : text), added = ParseJson(other);
  if (!own.ok() || !added.ok()) return InvalidArgument("invalid fields");
  // Without its own list, it inherits the other's exact tags with their fields.
  JsonValue merged = *own;
  std::get<JsonValue::Object>(merged.value_).erase("exact");
  merged = ReplacedFields(*added, std::move(merged));
  for (const std::string_view name : kLastingLists) {
    std::vector<std::string> paths = NamesInSetting((*added)[name]);
    for (const std::string& path : NamesInSetting((*own)[name])) {
      if (std::ranges::count(paths, path) == 0) paths.push_back(path);
    }
    // An unchanged list keeps its text, and so the fields keep their revision.
    JsonValue list = (*own)[name];
    if (std::ranges::count(paths, kEveryPath) > 0) {
      list.value_ = std::string(kEveryPath);
    } else if (paths.size() != NamesInSetting(list).size()) {
      auto& all = list.value_.emplace<JsonValue::Array>();
      for (std::string& path : paths) all.push_back({std::move(path)});
    }
    if (!paths.empty()) std::get<JsonValue::Object>(merged.value_)[std::string(name)] = list;
  }
  return kFieldsSetting.Parse(merged);
}

}  // namespace trifecta::net
