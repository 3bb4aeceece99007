#include "storage/memtable/arena.h"

#include <sys/mman.h>

#include <algorithm>
#include <cstdint>
#include <new>

namespace trifecta::storage {
namespace {

char* MapAnonymous(size_t bytes) {
  void* start = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (start == MAP_FAILED) throw std::bad_alloc();
  return static_cast<char*>(start);
}

// Aligned to its size. The kernel may still use small pages.
char* MapHugePage(size_t bytes) {
  char* const mapped = MapAnonymous(2 * bytes);
  const size_t before = -reinterpret_cast<uintptr_t>(mapped) % bytes;
  if (before != 0) munmap(mapped, before);
  munmap(mapped + before + bytes, bytes - before);
  madvise(mapped + before, bytes, MADV_HUGEPAGE);
  return mapped + before;
}

}  // namespace

Arena::~Arena() {
  for (const Block& block : blocks_) munmap(block.start, block.bytes);
}

void Arena::AddBlock(size_t at_least) {
  const size_t share = bytes_ / 8 / kBlockBytesMin * kBlockBytesMin;
  const size_t bytes = std::max(
      at_least, bytes_ >= kHugePagesFrom ? kHugePageBytes : std::max(share, kBlockBytesMin));
  void* const start = bytes == kHugePageBytes ? MapHugePage(bytes) : MapAnonymous(bytes);
  blocks_.push_back({start, bytes});
  bytes_ += bytes;
  next_ = static_cast<char*>(start);
  left_ = bytes;
}

}  // namespace trifecta::storage
