#include "cmd/load/item_line.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "cmd/load/json_reader.h"
#include "net/client/json_parts.h"
#include "storage/base/item.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kJsonSpace = " \t\r\n";

struct SplitObject {
  std::string item;                  // an object of the members that items have
  std::vector<std::string> foreign;  // the names of the others, in their quotes
};

// Nothing unless `value` is one object. Its members are not validated.
std::optional<SplitObject> SplitForeignMembers(std::string_view value) {
  constexpr std::array<std::string_view, 8> kMembers = {"id",     "text",  "aliases",   "tags",
                                                        "weight", "value", "increment", "blocked"};
  value.remove_prefix(std::min(value.size(), value.find_first_not_of(kJsonSpace)));
  const std::vector<std::string_view> members = net::JsonParts(value);
  if (!value.starts_with('{') || members.empty()) return std::nullopt;
  const auto end =
      static_cast<size_t>(members.back().data() - value.data()) + members.back().size();
  if (value.find_last_not_of(kJsonSpace) != end) return std::nullopt;
  SplitObject split;
  for (const std::string_view member : members) {
    const size_t open = member.find_first_not_of(kJsonSpace);
    if (open == std::string_view::npos || member[open] != '"') return std::nullopt;
    const std::string_view name = member.substr(open + 1, member.find('"', open + 1) - open - 1);
    if (std::ranges::find(kMembers, name) == kMembers.end()) {
      split.foreign.push_back(StrCat('"', name, '"'));
    } else {
      StrAppend(&split.item, split.item.empty() ? "" : ",", member);
    }
  }
  split.item = StrCat('{', split.item, '}');
  return split;
}

Result<ItemLine> ItemLineOfWord(Result<net::WordObject> word) {
  if (!word.ok()) return word.status();
  ItemLine line{net::ItemOfWord(std::move(*word)), false, {}};
  TRIFECTA_RETURN_IF_ERROR(ValidateItem(line.object.item));
  return line;
}

Result<ItemLine> ReadItemLine(std::string_view value, const std::string& field) {
  if (!field.empty()) return ItemLineOfWord(WordOfJson(value, field));
  Result<net::ItemObject> object = net::ParseItemObject(value);
  if (object.ok()) return ItemLine{std::move(*object), true, {}};
  Result<net::WordObject> word = net::ParseWordObject(value);
  if (word.ok()) return ItemLineOfWord(std::move(word));
  std::optional<SplitObject> split = SplitForeignMembers(value);
  if (!split) {
    word = WordOfJson(value, "");
    return word.ok() ? ItemLineOfWord(std::move(word)) : object.status();
  }
  if (split->foreign.empty()) return object.status();
  object = net::ParseItemObject(split->item);
  if (!object.ok() || object->item.text.empty()) {
    word = WordOfJson(value, "");
    if (word.ok()) return ItemLineOfWord(std::move(word));
  }
  if (!object.ok()) return object.status();
  // Skipping a member must not hide that the line is not JSON.
  if (const auto json = net::ParseJson(value); !json.ok()) return json.status();
  return ItemLine{std::move(*object), false, std::move(split->foreign)};
}

// Removes from `line` what `op` does not take.
Status FitToOperation(net::BulkOp op, ItemLine* line) {
  net::ItemObject& object = line->object;
  if (op == net::BulkOp::kDelete) {
    Item named;
    named.id = std::move(object.item.id);
    *line = {{std::move(named), {}, {}, {}}, false, {}};
    return Status::Ok();
  }
  if (object.increment && (op == net::BulkOp::kAdd || object.weight)) {
    return InvalidArgument(R"("increment" requires --increment and excludes "weight")");
  }
  if (op != net::BulkOp::kAdd && (object.increment || object.blocked)) {
    if (object.increment) object.weight = std::exchange(object.increment, std::nullopt);
    object.blocked.reset();
    line->verbatim = false;
  }
  return Status::Ok();
}

}  // namespace

bool LooksLikeItem(std::string_view value) {
  if (net::ParseItemObject(value).ok()) return true;
  const auto json = net::ParseJson(value);
  return json.ok() && std::holds_alternative<std::string>((*json)["text"].value_) &&
         (*json)["word"].is_null() && (*json)["results"].is_null();
}

Result<ItemLine> ParseItemLine(std::string_view value, const std::string& field, net::BulkOp op) {
  Result<ItemLine> line = ReadItemLine(value, field);
  if (!line.ok()) return line;
  TRIFECTA_RETURN_IF_ERROR(FitToOperation(op, &*line));
  const net::ItemObject& object = line->object;
  if (op == net::BulkOp::kAdd && object.item.text.empty() && !object.blocked) {
    return net::MissingItemText();
  }
  return line;
}

}  // namespace trifecta::cmd
