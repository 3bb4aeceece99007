// Files of format 1a: any bytes are either refused or translated to a valid current file.
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>

#include "daemon/upgrade/file_headers.h"
#include "daemon/upgrade/format_1a_ring.h"
#include "daemon/upgrade/format_1a_store.h"
#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/tablet/base_file.h"

namespace trifecta::upgrade {
namespace {

// Each of these first repairs the checksums, so that the fuzzer gets past them.

void FuzzManifest(std::string bytes) {
  if (bytes.size() < kManifestHeaderBytes) return;
  StoreFixed<uint64_t>(bytes.data() + kManifestLengthOffset, bytes.size() - kManifestHeaderBytes);
  StoreFixed(bytes.data() + kChecksumOffset, ManifestChecksum(bytes));
  if (DecodeManifest1a(bytes) && storage::DecodeManifest(bytes).ok()) std::abort();
}

void FuzzRing(std::string bytes) {
  if (bytes.size() < sizeof(uint32_t)) return;
  bytes.resize(bytes.size() - sizeof(uint32_t));
  PutFixed(&bytes, Crc32c(bytes));
  const std::optional<Ring1a> old = DecodeRing1a(bytes);
  if (!old) return;
  if (net::DecodeRingState(bytes).ok()) std::abort();
  const Result<net::RingState> state = TranslateRing(*old, {});
  if (state.ok() && !net::DecodeRingState(net::EncodeRingState(*state)).ok()) std::abort();
}

void FuzzBaseFile(std::string bytes) {
  constexpr size_t kPage = storage::kBasePageBytes;
  if (bytes.size() < kPage) return;
  const size_t pages = bytes.size() / kPage;
  std::string checksums;
  for (size_t page = 1; page < pages; ++page) {
    PutFixed(&checksums, Crc32c(std::string_view(bytes).substr(page * kPage, kPage)));
  }
  bytes.resize(pages * kPage);
  bytes += checksums;
  StoreFixed(bytes.data() + offsetof(storage::BaseHeader, checksums_crc), Crc32c(checksums));
  StoreFixed(bytes.data() + kChecksumOffset, BaseHeaderChecksum(bytes));
  const auto header = LoadFixed<storage::BaseHeader>(bytes.data());
  const storage::TabletRecord record{header.file_number, bytes.size(),      header.header_crc,
                                     header.live,        header.tombstones, ""};
  const RebuiltTablet rebuilt = RebuildTablet("base", record, bytes, 1);
  if (rebuilt.file && !storage::BaseFile::FromBytes("base", rebuilt.file->bytes).ok()) std::abort();
}

}  // namespace
}  // namespace trifecta::upgrade

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta::upgrade;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  for (const auto version_of : {ManifestVersion, BaseFileVersion, LogVersion, ClockVersion,
                                TextFileVersion, StateFileVersion}) {
    version_of(bytes);
  }
  TranslateLogHeader(bytes);
  FuzzManifest(bytes);
  FuzzRing(bytes);
  FuzzBaseFile(bytes);
  return 0;
}
