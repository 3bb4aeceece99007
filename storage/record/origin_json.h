// The member "origin" of an item. It omits the revision, which means nothing elsewhere.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "storage/base/origin.h"
#include "storage/base/status.h"

namespace trifecta {

// Lists the numbers with NamedNumber::has_only_ends, whose JSON is also that of a whole list.
inline constexpr std::string_view kOnlyEndsName = "only_ends";

// Such as {"row":true,"weight":90,"edited":["text","+team=red"]}.
std::string OriginJson(const Origin& origin, std::span<const std::string_view> private_details = {},
                       std::span<const std::string_view> only_ends = {});
// `json` is a valid object. Fails with kInvalidItem.
Result<Origin> ParseOrigin(std::string_view json);

}  // namespace trifecta
