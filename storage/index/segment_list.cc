#include "storage/index/segment_list.h"

#include <string>
#include <utility>

#include "storage/base/crc32c.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"
#include "storage/index/posting_list.h"

namespace trifecta::storage {
namespace {

constexpr std::string_view kSegmentListMagic = "TRIFIDX\n";

}  // namespace

Status WriteSegmentList(IndexDirectory* directory, const SegmentList& list) {
  std::string bytes(kSegmentListMagic), rows;
  PutFixed(&bytes, kIndexVersion);
  PutVarint(&bytes, list.set.segments.size());
  for (const LiveSegment& segment : list.set.segments) {
    PutVarint(&bytes, segment->file().number());
    PutFixed(&bytes, segment->checksum());
    RankSet dead(segment->rows());
    VisitBits(segment.dead(), [&](uint32_t row) { dead.Add(row); });
    PutVarint(&bytes, dead.Encode(&rows));
    bytes += rows;
  }
  PutFixed(&bytes, static_cast<uint32_t>(list.tablets.size()));
  for (const uint64_t tablet : list.tablets) PutFixed(&bytes, tablet);
  PutFixed(&bytes, Crc32c(bytes));

  SpillFile file(directory);
  file.Append(bytes);
  TRIFECTA_RETURN_IF_ERROR(file.Finish(true));
  TRIFECTA_RETURN_IF_ERROR(directory->file_system->SyncFolder(directory->path));
  TRIFECTA_RETURN_IF_ERROR(
      directory->file_system->Rename(file.path(), PathIn(directory->path, kSegmentListName)));
  file.set_kept(true);
  return directory->file_system->SyncFolder(directory->path);
}

Result<SegmentList> DecodeSegmentList(
    std::string_view bytes, const std::function<Result<SegmentPtr>(uint64_t number)>& open) {
  const Status malformed(StatusCode::kDataDamaged, "the list of index segments is corrupt");
  Decoder from(bytes);
  if (from.Bytes(kSegmentListMagic.size()) != kSegmentListMagic || !EndsWithCrc32c(bytes))
    return malformed;
  if (const auto version = from.Fixed<uint32_t>(); !IsReadableIndex(version)) {
    return InvalidArgument(
        StrCat("the index has version ", version, ", and this release uses ", kIndexVersion));
  }
  SegmentList list;
  for (uint64_t left = from.Varint(); left > 0 && from.ok(); --left) {
    Result<SegmentPtr> opened = open(from.Varint());
    if (!opened.ok()) return opened.status();
    LiveSegment& segment = list.set.segments.emplace_back(std::move(*opened));
    const auto checksum = from.Fixed<uint32_t>();
    const uint64_t count = from.Varint();
    if (checksum != segment->checksum() || count > segment->rows()) return malformed;
    if (count == 0) continue;
    const std::string_view rows = from.Bytes(ListShape(count, segment->rows()).bytes);
    if (from.rest().size() < kListSlack) return malformed;
    PostingCursor dead(rows.data(), count, segment->rows());
    for (dead.Start(); dead.rank() != PostingCursor::kEnd; dead.Next()) segment.Kill(dead.rank());
  }
  for (auto left = from.Fixed<uint32_t>(); left > 0 && from.ok(); --left)
    list.tablets.push_back(from.Fixed<uint64_t>());
  if (from.rest().size() != sizeof(uint32_t)) return malformed;
  return list;
}

Result<SegmentList> ReadSegmentList(IndexDirectory* directory) {
  const Result<std::string> bytes =
      directory->file_system->ReadAll(PathIn(directory->path, kSegmentListName));
  if (bytes.status().code() == StatusCode::kNotFound) return SegmentList();
  if (!bytes.ok()) return bytes.status();
  return DecodeSegmentList(*bytes, [directory](uint64_t number) -> Result<SegmentPtr> {
    auto file = SpillFile::Open(directory, number);
    return file.ok() ? Segment::Open(std::move(*file)) : file.status();
  });
}

}  // namespace trifecta::storage
