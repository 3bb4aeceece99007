#include "storage/index/cells.h"

#include <algorithm>
#include <cstdlib>

namespace trifecta::storage {
namespace {

constexpr size_t SideBitsAt(size_t depth) { return 31 - 2 * depth; }

int32_t NearestBorder(int32_t axis, size_t depth) {
  const int32_t side = 1 << SideBitsAt(depth);
  return (axis + side / 2) & -side;
}

}  // namespace

std::string CellToken(const Position& position, size_t depth) {
  std::string token(depth, '\0');
  for (size_t i = 0; i < depth; ++i) {
    int digits = 0;
    for (const int32_t axis : position.axes)
      digits = 4 * digits + ((axis + Position::kRadius) >> SideBitsAt(i + 1) & 3);
    token[i] = static_cast<char>('0' + digits);
  }
  return token;
}

std::vector<std::string> CellsAround(const Position& center, size_t depth) {
  constexpr int kCells = 8;
  if (depth == 0) return {""};
  std::vector<std::string> prefixes;
  prefixes.reserve(kCells);
  for (int cell = 0; cell < kCells; ++cell) {
    Position inside;
    for (size_t i = 0; i < inside.axes.size(); ++i)
      inside.axes[i] = NearestBorder(center.axes[i], depth) - (cell >> i & 1);
    const auto [least, most] = std::ranges::minmax(inside.axes);
    if (least >= -Position::kRadius && most < Position::kRadius)
      prefixes.push_back(CellToken(inside, depth));
  }
  return prefixes;
}

uint64_t SquaredChordBeyondCells(const Position& center, size_t depth) {
  int32_t offset = 0;
  for (const int32_t axis : center.axes)
    offset = std::max(offset, std::abs(axis - NearestBorder(axis, depth)));
  const uint64_t chord = (uint64_t{1} << SideBitsAt(depth)) - offset;
  return chord * chord;
}

}  // namespace trifecta::storage
