// Whether an input is JSON, and where its words are.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "cmd/load/list_kind.h"

namespace trifecta::cmd {

struct JsonInput {
  const LoadOptions& options;
  std::function<ByteSource()> reread;  // see TextOrigin
};

// The part of RecogniseList for JSON. Nothing when the sample is not JSON: a word may begin with a
// bracket or a quote.
std::optional<ListKind> RecogniseJson(std::string_view sample, bool whole, const JsonInput& input);

// For an input that is said to be NDJSON. It is refused only if a field of the options is missing.
ListKind JudgeNdjson(std::string_view sample, const JsonInput& input);

// The refusal of objects that have both an array `member` and what JsonReader has found beside it.
ListKind JsonWithBoth(std::string_view beside, std::string_view member);

}  // namespace trifecta::cmd
