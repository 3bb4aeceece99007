// Whether an input is JSON, and where its words are.
#pragma once

#include <optional>
#include <string_view>

#include "cmd/load/list_kind.h"

namespace trifecta::cmd {

// The part of RecogniseList for JSON. Nothing when the sample is not JSON: a word may begin with a
// bracket or a quote.
std::optional<ListKind> RecogniseJson(std::string_view sample, bool whole,
                                      const LoadOptions& options);

// For an input that is said to be NDJSON. It is refused only if a field of `options` is missing.
ListKind JudgeNdjson(std::string_view sample, const LoadOptions& options);

// The refusal of objects that have both an array `member` and what JsonReader has found beside it.
ListKind JsonWithBoth(std::string_view beside, std::string_view member);

}  // namespace trifecta::cmd
