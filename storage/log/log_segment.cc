#include "storage/log/log_segment.h"

#include <algorithm>
#include <utility>

#include "storage/base/file_names.h"
#include "storage/log/log_format.h"

namespace trifecta::storage {
namespace {

// Zeros go out in pieces of this size. The page cache keeps what one call writes in pages as large,
// and an append makes a whole one dirty: with pieces of 256 KiB a sync of 48 bytes took 106 us
// where it takes 77 with these.
constexpr uint64_t kZeroBytes = 16u << 10;

Status FillWithZeros(WritableFile* file, uint64_t bytes) {
  const std::string zeros(std::min(bytes, kZeroBytes), '\0');
  for (uint64_t done = 0; done < bytes; done += zeros.size()) {
    const uint64_t piece = std::min<uint64_t>(zeros.size(), bytes - done);
    TRIFECTA_RETURN_IF_ERROR(file->WriteAt(done, std::string_view(zeros).substr(0, piece)));
  }
  return Status::Ok();
}

// The header goes in last, by a sync of its own: a segment with a header has all its blocks.
Status Fill(WritableFile* file, std::string_view header, uint64_t bytes) {
  TRIFECTA_RETURN_IF_ERROR(FillWithZeros(file, bytes));
  TRIFECTA_RETURN_IF_ERROR(file->Sync());
  TRIFECTA_RETURN_IF_ERROR(file->WriteAt(0, header));
  return file->Sync();
}

}  // namespace

Result<LogSegment> CreateLogSegment(FileSystem* file_system, const std::string& folder,
                                    uint64_t number, uint64_t salt, uint64_t bytes) {
  LogSegment segment{.number = number, .salt = salt, .bytes = bytes, .end = kSegmentHeaderBytes};
  segment.path = PathIn(folder, LogName(number));
  auto file = file_system->Create(segment.path);
  if (!file.ok()) return file.status();
  segment.file = std::move(*file);
  const std::string header = EncodeSegmentHeader({.salt = salt, .number = number});
  Status status = Fill(segment.file.get(), header, bytes);
  if (status.ok()) status = file_system->SyncFolder(folder);
  if (status.ok()) return segment;
  // If it cannot be removed either, the next start does: it holds no frame.
  (void)file_system->Remove(segment.path);
  return status;
}

// Each step must be durable before the next begins. Otherwise power loss could leave the new header
// under the old segment's name, or the old header under the new one's.
Result<LogSegment> ReuseLogSegment(FileSystem* file_system, const std::string& folder,
                                   const std::string& spare, uint64_t number, uint64_t salt,
                                   uint64_t bytes) {
  LogSegment segment{.number = number, .salt = salt, .bytes = bytes, .end = kSegmentHeaderBytes};
  segment.path = PathIn(folder, LogName(number));
  TRIFECTA_RETURN_IF_ERROR(file_system->SyncFolder(folder));
  auto file = file_system->OpenForWriting(spare);
  if (!file.ok()) return file.status();
  segment.file = std::move(*file);
  TRIFECTA_RETURN_IF_ERROR(
      segment.file->WriteAt(0, EncodeSegmentHeader({.salt = salt, .number = number})));
  TRIFECTA_RETURN_IF_ERROR(segment.file->Sync());
  TRIFECTA_RETURN_IF_ERROR(file_system->Rename(spare, segment.path));
  TRIFECTA_RETURN_IF_ERROR(file_system->SyncFolder(folder));
  return segment;
}

Status ExtendLogSegment(WritableFile* file, const SegmentHeader& header) {
  TRIFECTA_RETURN_IF_ERROR(file->WriteAt(0, EncodeSegmentHeader(header)));
  return file->Sync();
}

}  // namespace trifecta::storage
