// The mutations of plain writes, for tests.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "daemon/replication/mutation.h"

namespace trifecta::test {

inline std::vector<replication::Mutation> PlainWrites(std::span<const std::string_view> keys,
                                                      bool deletes = false,
                                                      uint64_t weight = kNoWeight) {
  using enum replication::MutationKind;
  std::vector<replication::Mutation> mutations;
  for (const std::string_view key : keys)
    mutations.push_back({deletes ? kDelete : kPut, key, weight});
  return mutations;
}

}  // namespace trifecta::test
