// How well the best result of a search matches. A query log has it as a tag
// (docs/search/query-log.md).
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace trifecta::net {

enum class ResultKind : uint8_t { kFull, kCorrected, kPartial, kNone };

inline constexpr std::string_view kResultTagPrefix = "result=";
// By ResultKind. DO NOT CHANGE: they are stored.
inline constexpr std::array<std::string_view, 4> kResultTags = {"result=full", "result=corrected",
                                                                "result=partial", "result=none"};

}  // namespace trifecta::net
