// The node's own files `clock` and `incarnation`: whatever they hold, opening them ends with a
// value or a Status, and a clock that opens gives ascending readings.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "daemon/cluster/time_file.h"
#include "daemon/coordinator/hybrid_clock.h"
#include "net/membership/incarnation.h"
#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "tests/support/manual_clock.h"
#include "tests/support/memory_file_system.h"

namespace {

using namespace trifecta;  // NOLINT: the target is about nothing else

void OpenClock(const std::string& bytes) {
  test::MemoryFileSystem disk;
  test::ManualClock wall;
  disk.Put("/data/clock", bytes);
  const auto clock = daemon::HybridClock::Open("/data", &disk, &wall);
  if (!clock.ok()) return;
  uint64_t last = 0;
  for (int i = 0; i < 3; ++i) {
    const auto now = (*clock)->Now();
    if (!now.ok()) return;
    if (*now <= last) std::abort();
    last = *now;
  }
}

// Two slots with the ceilings that the input gives, under checksums that are right.
std::string TwoSlots(const std::string& bytes) {
  std::string file;
  for (size_t slot = 0; slot < 2; ++slot) {
    std::string record = "TRIFCLK1";
    PutFixed(&record, LoadFixed<uint64_t>(bytes.data() + 8 * slot));
    PutFixed(&record, Crc32c(record));
    file.resize(4096 * slot);
    file += record;
  }
  return file;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  OpenClock(bytes);
  if (size >= 16) OpenClock(TwoSlots(bytes));
  const auto incarnation = net::ParseIncarnation(bytes);
  if (incarnation.ok() && !bytes.empty() && net::FormatIncarnation(*incarnation) != bytes) {
    std::abort();
  }
  if (const auto time = daemon::ParseTimeFile(bytes);
      time && daemon::FormatTimeFile(*time) != bytes)
    std::abort();
  return 0;
}
