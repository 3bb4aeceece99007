#include "cmd/load/superseded_items.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cmd/load/text_line.h"
#include "net/json.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Sorted.
std::vector<size_t> RepeatedKeys(std::vector<size_t> keys) {
  std::ranges::sort(keys);
  std::vector<size_t> repeated;
  for (size_t i = 1; i < keys.size(); ++i) {
    if (keys[i] == keys[i - 1]) repeated.push_back(keys[i]);
  }
  return repeated;
}

Result<net::ItemObject> ItemOfBodyLine(std::string_view line, bool ndjson) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (ndjson) return net::ParseItemObject(line);
  const Result<TextLine> text = ParseTextLine(line, LoadFormat::kLines, false);
  if (!text.ok()) return text.status();
  const auto weight = text->weight == kNoWeight ? std::nullopt : std::optional(text->weight);
  return net::ItemOfWord({std::string(text->word), weight, {}});
}

}  // namespace

void DropSupersededItems(Batch* batch) {
  const std::vector<size_t> repeated = RepeatedKeys(batch->keys);
  if (repeated.empty()) return;
  struct Earlier {
    size_t index = 0;
    std::optional<uint64_t> weight;
  };
  std::map<std::string, Earlier> by_id;
  std::vector<std::string> lines;
  std::string_view rest = batch->body;
  for (const size_t key : batch->keys) {
    std::string& line = lines.emplace_back(rest.substr(0, rest.find('\n')));
    rest.remove_prefix(line.size() + 1);
    if (!std::ranges::binary_search(repeated, key)) continue;
    Result<net::ItemObject> object = ItemOfBodyLine(line, batch->ndjson);
    if (!object.ok()) continue;
    const auto earlier = by_id.extract(object->item.id);
    if (object->blocked) continue;  // the node stores an unblock by itself, in order
    if (earlier) {
      lines[earlier.mapped().index].clear();
      ++batch->kept;
      const std::optional<uint64_t> weight = earlier.mapped().weight;
      if (weight && !object->weight) {
        object->weight = weight;
        line = batch->ndjson ? net::ItemJson(*object) : StrCat(object->item.id, "\t", *weight);
      }
    }
    by_id[object->item.id] = {lines.size() - 1, object->weight};
  }
  batch->body.clear();
  for (const std::string& line : lines) StrAppend(&batch->body, line, '\n');
}

}  // namespace trifecta::cmd
