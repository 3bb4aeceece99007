// The catalog entry that announces a publish before its blocks are copied. A block or unblock reads
// it after its own write, so either the copy sees that write, or the writer sees the publish.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "net/api/collection_settings.h"
#include "storage/base/entry.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::daemon {

// Like a record, it has a constant version and merges to the greater one.
struct PublishIntent {
  Generation generation = 0;      // 0: nothing was ever announced
  uint64_t milliseconds = 0;      // since 1970
  net::SettingValues settings{};  // as requested; they take effect with the generation
  std::string if_match{};         // see Collections::Change
  // A later generation that was announced and then abandoned. The entry sorts by it.
  Generation floor = 0;

  static std::string Key(std::string_view name) { return StrCat(kOptionsPrefix, name, "/p"); }

  // The least version of a copied block, whichever node copies it and however late.
  Version version() const { return {milliseconds << 16, 0}; }

  // A later version whose condition no record meets.
  PublishIntent Withdrawn() const { return {generation, milliseconds + 1, {}, R"("")", floor}; }

  WordState Encode() const;
  // kDataDamaged if the state is malformed.
  static Result<PublishIntent> Decode(const Lookup& state);
};

}  // namespace trifecta::daemon
