// The code of a line that a bulk request rejects, or the CLI before it.
#pragma once

#include <string_view>

#include "storage/base/status.h"

namespace trifecta::net {

inline std::string_view CodeOfRejection(const Status& reason) {
  if (reason.code() == StatusCode::kInvalidWeight) return "invalid_weight";
  if (reason.code() == StatusCode::kInvalidValue) return "invalid_value";
  if (reason.code() == StatusCode::kInvalidItem) return "invalid_item";
  return reason.code() == StatusCode::kInvalidWord ? "invalid_word" : "bad_request";
}

}  // namespace trifecta::net
