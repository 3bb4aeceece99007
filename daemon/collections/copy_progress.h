// The catalog entry of the last copy into a collection: how far it has come, so that any node can
// resume it, and the settings that its generation is to be published with.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/catalog/catalog.h"

namespace trifecta::daemon {

// Like a record, it has a constant version and merges to the greater one.
struct CopyProgress {
  Generation generation = 0;  // that it fills; 0: there was never a copy
  uint64_t items = 0;         // the first of the source, which are stored
  uint32_t checksum = 0;      // of their ids, versions, stamps and weights
  bool may_expire = false;    // one of them has an expiry
  Generation source_generation = 0;
  Generation basis = 0;     // the revision of the collection's mapping when it began
  Generation revision = 0;  // that `settings` get
  std::string source{};
  net::SettingValues settings{};

  static std::string Key(std::string_view name);
  WordState Encode() const;
  // kDataDamaged if the state is malformed.
  static Result<CopyProgress> Decode(const Lookup& state);

  bool operator==(const CopyProgress&) const = default;
};

}  // namespace trifecta::daemon
