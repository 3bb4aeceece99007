// The tags of a record, which may decide who finds it.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json_source.h"
#include "storage/record/record.h"
#include "storage/record/record_rules.h"

namespace trifecta {

// The values at `path` as one JSON array; empty if there are none. Names must match byte for byte,
// and a dot leads into an object, or into each object of an array, unless a member has the dotted
// name. Fails for a repeated name, and for a record that has both forms.
Result<std::string> FindExactValues(const std::vector<MemberText>& members, std::string_view path);

// Appends NAME=VALUE for the strings, numbers and booleans of such an array, as they are. An object
// gives NAME.MEMBER=VALUE for its leaves. Fails beyond `depth_max` levels, of which the array is
// one.
Status AppendExactTags(const std::string& name, std::string_view json, unsigned depth_max,
                       std::vector<std::string>* tags);

struct TagsOfField {
  std::string_view name;  // of the field
  std::vector<std::string> tags;
};

// The tags that fit an item, without repeats. Near the limits, the exact ones come first, then
// those that are `present`, and each field gets a tag before any gets a second. Fails if an exact
// one does not fit.
Result<std::vector<std::string>> MergeTags(std::vector<TagsOfField> parts,
                                           const RecordRules& fields,
                                           std::span<const std::string> present,
                                           const NoteSink& note);

// Keeps the first tags that fit an item, beside the tag `reserved` unless that is empty.
void SkipSurplusTags(const NoteSink& note, std::vector<std::string>* tags,
                     std::string_view reserved = {});

// The one spelling of a number in an exact tag, such as 5 for 5.0. Nothing for other text.
std::optional<std::string> TagOfNumber(std::string_view text);

}  // namespace trifecta
