// How a search of items matches and orders them.
#pragma once

#include <cstdint>

namespace trifecta::storage {

enum class Ranking : uint8_t { kWeight, kRelevance };

}  // namespace trifecta::storage
