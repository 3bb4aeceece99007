#include "daemon/heap.h"

#include <malloc.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

namespace trifecta::daemon {
namespace {

constexpr std::chrono::seconds kLookInterval{10};

// Resident memory that belongs to no file; 0 where the system does not tell.
size_t AnonymousBytes() {
  size_t resident = 0;
  size_t of_files = 0;
  if (FILE* file = std::fopen("/proc/self/statm", "re")) {
    if (std::fscanf(file, "%*s %zu %zu", &resident, &of_files) != 2) resident = of_files = 0;
    std::fclose(file);
  }
  return (resident - of_files) * static_cast<size_t>(sysconf(_SC_PAGESIZE));
}

}  // namespace

// By default the first free of a large block has glibc keep all later ones of that size: after 40
// requests with bodies of 8 MiB 210 MB stayed resident, and 23 MB do with this.
void ReturnLargeBlocks() {
  constexpr int kLargeBytes = 1 << 20;
  mallopt(M_MMAP_THRESHOLD, kLargeBytes);
  // Left at 128 KiB, this limit on an arena's free end would make each search that needs more
  // scratch space fault its pages in again.
  mallopt(M_TRIM_THRESHOLD, 2 * kLargeBytes);
}

void LimitHeapArenas(unsigned arenas) {
  if (arenas == 0 || std::getenv("MALLOC_ARENA_MAX") != nullptr) return;
  mallopt(M_ARENA_MAX, static_cast<int>(arenas));
}

// After 12,000 connections with half a request each, 200 MB stayed resident for good without it.
bool HeapTrimmer::Tick(std::chrono::steady_clock::time_point now) {
  if (now < look_at_) return false;
  look_at_ = now + kLookInterval;
  const size_t resident = AnonymousBytes();
  if (resident <= kept_bytes_) return false;  // the usual case costs no look at the heap
  const struct mallinfo2 heap = mallinfo2();
  if (resident <= heap.uordblks + heap.hblkhd + kept_bytes_) return false;
  return malloc_trim(0) == 1;
}

}  // namespace trifecta::daemon
