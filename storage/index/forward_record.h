// What a segment keeps of an item beside its row, so that a scan can judge it without its body.
#pragma once

#include <string_view>

#include "storage/base/position.h"

namespace trifecta::storage {

struct ForwardRecord {
  std::string_view words{};  // the bytes of a WordRecord
  Position position{};
  std::string_view numbers{};  // its internal ones, and then that field of the item

  std::string_view position_bytes() const {
    return {reinterpret_cast<const char*>(&position), sizeof position};
  }
};

}  // namespace trifecta::storage
