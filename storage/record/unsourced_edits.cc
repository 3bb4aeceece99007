#include "storage/record/unsourced_edits.h"

#include <algorithm>
#include <cctype>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"

namespace trifecta {
namespace {

// The strings and numbers in the valid `json`. What lies too deep counts as one.
void AddScalarsOf(std::string_view json, int depth, std::set<std::string>* scalars) {
  constexpr int kDepthMax = 8;
  json = WithoutJsonSpace(json);
  if (json.starts_with('[') && depth < kDepthMax) {
    for (const std::string_view part : JsonParts(json)) AddScalarsOf(part, depth + 1, scalars);
  } else if (json.starts_with('{') && depth < kDepthMax) {
    for (const MemberText& member : MembersOf(json)) AddScalarsOf(member.value, depth + 1, scalars);
  } else if (json.starts_with('"')) {
    // A value has it as it is spelled here, and other parts have it decoded.
    scalars->emplace(Trim(json.substr(1, json.size() - 2)));
    if (const Result<JsonValue> text = ParseJson(json); text.ok())
      scalars->emplace(Trim(text->string()));
  } else if (json != "null") {
    scalars->emplace(json);
  }
}

bool HasWhole(std::string_view text, std::string_view part) {
  const auto is_border = [text](size_t at) {
    return at >= text.size() || std::isalnum(static_cast<uint8_t>(text[at])) == 0;
  };
  for (size_t at = text.find(part); !part.empty() && at < text.size();
       at = text.find(part, at + 1)) {
    if (is_border(at - 1) && is_border(at + part.size())) return true;
  }
  return false;
}

}  // namespace

HiddenScalars::HiddenScalars(std::string_view record, const PathSet& hidden) {
  std::set<std::string> others;
  AddScalarsOf(record, 0, &scalars_);
  AddScalarsOf(hidden.RemoveFrom(record), 0, &others);
  std::erase_if(scalars_, [&others](const std::string& one) { return others.contains(one); });
}

bool HiddenScalars::AreIn(std::string_view text) const {
  return std::ranges::any_of(scalars_, [text](const auto& one) { return HasWhole(text, one); });
}

bool HiddenScalars::Include(std::string_view text) const {
  return std::ranges::any_of(scalars_, [text](const std::string& one) {
    return one.find(text) != std::string::npos &&
           (one == text || std::ranges::count(SplitCell(one, ""), text) > 0);
  });
}

bool HiddenScalars::has_number() const {
  return std::ranges::any_of(scalars_, [](const std::string& one) {
    return one.find_first_not_of("0123456789.,+eE ") == std::string::npos;
  });
}

}  // namespace trifecta
