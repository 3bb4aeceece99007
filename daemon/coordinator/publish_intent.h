// The catalog entry that announces a publish before its blocks are copied. A block or unblock reads
// it after its own write, so either the copy sees that write, or the writer sees the publish.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

// Like a record, it has a constant version and merges to the greater one.
struct PublishIntent {
  Generation generation = 0;  // 0: nothing was ever announced
  uint64_t milliseconds = 0;  // since 1970

  static std::string Key(std::string_view name) { return StrCat(kOptionsPrefix, name, "/p"); }

  // The least version of a copied block, whichever node copies it and however late.
  Version version() const { return {milliseconds << 16, 0}; }

  WordState Encode() const {
    return WordState::Added({1, 0}, kNoWeight,
                            Value(EncodeGeneration(generation) + EncodeGeneration(milliseconds)));
  }

  static Result<PublishIntent> Decode(const Lookup& state) {
    if (!state.known) return PublishIntent();
    const std::string_view bytes = state.value.bytes();
    if (const auto first = DecodeGeneration(bytes.substr(0, kGenerationBytes))) {
      const auto second = DecodeGeneration(bytes.substr(kGenerationBytes));
      if (second) return PublishIntent{*first, *second};
    }
    return Status(StatusCode::kDataDamaged, "malformed publish intent in the catalog");
  }
};

}  // namespace trifecta::daemon
