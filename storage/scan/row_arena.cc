#include "storage/scan/row_arena.h"

#include <span>
#include <utility>

namespace trifecta::storage {
namespace {

constexpr size_t kChunkBlocks = 16'384;

[[maybe_unused]] bool AreAscendingBlocks(std::span<const RowBlock> blocks) {
  for (size_t i = 0; i < blocks.size(); ++i) {
    if (blocks[i].bits == 0 || (i > 0 && blocks[i - 1].index >= blocks[i].index)) return false;
  }
  return true;
}

}  // namespace

struct RowArena::Memory {
  std::unique_ptr<RowBlock[]> chunk = std::make_unique_for_overwrite<RowBlock[]>(kChunkBlocks);
  std::vector<uint64_t> bits, touched;  // a bit per row, and per block
};

thread_local std::unique_ptr<RowArena::Memory> RowArena::spare_;

RowArena::RowArena(Deadline* deadline, RowCache* cache)
    : deadline_(*deadline),
      cache_(*cache),
      memory_(spare_ != nullptr ? std::move(spare_) : std::make_unique<Memory>()),
      free_(memory_->chunk.get()),
      free_end_(free_ + kChunkBlocks) {}

// An exception may have left bits in the scratch space.
RowArena::~RowArena() {
  if (!is_in_union_) spare_ = std::move(memory_);
  if (!chunks_.empty()) cache_.KeepChunks(std::move(chunks_));
}

RowBlock* RowArena::Room(size_t blocks) {
  if (free_ + blocks <= free_end_) return free_;
  const size_t size = std::max(kChunkBlocks, 2 * blocks);
  Hold(size * sizeof(RowBlock));
  deadline_.Spend(size);  // its pages may be new, and are in no cache of the CPU
  free_ = chunks_.emplace_back(cache_.TakeChunk(size)).blocks.get();
  free_end_ = free_ + size;
  return free_;
}

Rows RowArena::Keep(RowBlock* begin, RowBlock* end, size_t read) {
  assert(begin == free_ && end <= free_end_ && AreAscendingBlocks({begin, end}));
  if (!SpendOnBlocks(read)) return {};
  free_ = end;
  return Rows({begin, end});
}

uint64_t* RowArena::Scratch(uint32_t blocks) {
  assert(!is_in_union_);
  if (memory_->bits.size() < blocks) {
    memory_->touched.resize(blocks / 64 + 1);
    memory_->bits.resize(blocks);
  }
  return memory_->bits.data();
}

Rows RowArena::Combine(const Rows& a, const Rows& b, const auto& combine) {
  constexpr uint32_t kBlocksPerSeek = 8;
  if (b.is_dense())
    return Transform(a, [&, b](RowBlock own) { return combine(own.bits, b.BitsOf(own.index)); });
  if (b.size() > kBlocksPerSeek * a.size() || b.size() < 4) {
    deadline_.Spend(size_t{a.size()} * std::bit_width(b.size()) / 4);
    return Transform(a, [&](RowBlock own) { return combine(own.bits, b.BitsOf(own.index)); });
  }
  // Unlike a merge, this has no branch to mispredict.
  uint64_t* const bits = Scratch(std::max(a.end_index(), b.end_index()));
  Room(a.size() + 1);
  for (const RowBlock block : b.blocks()) bits[block.index] = block.bits;
  const Rows rows = Transform(a, [&](RowBlock own) { return combine(own.bits, bits[own.index]); });
  for (const RowBlock block : b.blocks()) bits[block.index] = 0;
  deadline_.Spend(b.size() / kBlocksPerStep);
  return rows;
}

Rows RowArena::And(Rows a, Rows b) {
  if (a.empty() || b.empty()) return {};
  if (a.is_full()) return b.Within(a);
  if (b.is_full()) return a.Within(b);
  b = b.Within(a);
  if (b.empty()) return {};
  // A bitmap is the quickest to probe.
  const bool swaps = a.is_dense() == b.is_dense()
                         ? b.size() < a.size()
                         : (a.is_dense() ? b.size() < 8 * a.size() : 8 * b.size() < a.size());
  if (swaps) std::swap(a, b);
  return Combine(a, b, [](uint64_t own, uint64_t other) { return own & other; });
}

Rows RowArena::AndNot(Rows a, Rows b) {
  if (!a.empty()) b = b.Within(a);
  if (a.empty() || b.empty()) return a;
  return Combine(a, b, [](uint64_t own, uint64_t other) { return own & ~other; });
}

Rows RowArena::Or(Rows a, Rows b) {
  if (a.empty() || b.empty()) return a.empty() ? b : a;
  for (int turn = 0; turn < 2; ++turn, std::swap(a, b)) {
    if (a.is_full() && a.first_index() <= b.first_index() && b.end_index() <= a.end_index())
      return a;
  }
  const Union both = BeginUnion(std::max(a.end_index(), b.end_index()));
  both.Add(a);
  both.Add(b);
  return both.Take();
}

RowArena::Union::Union(RowArena* arena, uint32_t blocks)
    : arena_(*arena),
      blocks_(blocks),
      bits_(arena->Scratch(blocks)),
      touched_(arena->memory_->touched.data()) {
  arena_.is_in_union_ = true;
}

void RowArena::Union::Add(const Rows& rows) const {
  rows.VisitBlocks([this](RowBlock block) { Add(block); });
  arena_.Spend(rows.size() / kBlocksPerStep);
}

Rows RowArena::Union::Take() const {
  RowBlock* const begin = arena_.Room(blocks_);
  RowBlock* end = begin;
  for (uint32_t group = 0; group < BlocksOf(blocks_); ++group) {
    for (uint64_t rest = touched_[group]; rest != 0; rest &= rest - 1) {
      const uint32_t index = 64 * group + std::countr_zero(rest);
      *end++ = {index, std::exchange(bits_[index], 0)};
    }
    touched_[group] = 0;
  }
  arena_.is_in_union_ = false;
  return arena_.Keep(begin, end, blocks_ / 64 + (end - begin));
}

}  // namespace trifecta::storage
