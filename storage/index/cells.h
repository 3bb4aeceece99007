// Cells are nested cubes of the space of positions. The token of a position names its cells from
// the largest to the smallest, so the items of a cell are those of a prefix.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/base/position.h"

namespace trifecta::storage {

// The sides are 3,186 km at depth 1, and a quarter at each further depth, down to 778 m.
inline constexpr size_t kCellDepthMax = 7;

// What follows kCellTokenMark.
std::string CellToken(const Position& position, size_t depth = kCellDepthMax);

// The prefixes of the cells that meet at the corner nearest to `center`, of which there are up to
// eight. At depth 0, one has all positions.
std::vector<std::string> CellsAround(const Position& center, size_t depth);
// No position outside those has a lower SquaredChord. It does not rise with the depth.
uint64_t SquaredChordBeyondCells(const Position& center, size_t depth);

}  // namespace trifecta::storage
