#include "storage/index/segment.h"

#include <cstddef>
#include <string>
#include <utility>

#include "storage/base/bisect.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::storage {
namespace {

// Where a row begins and ends.
std::pair<uint64_t, uint64_t> ExtentOfRow(const SegmentPart& part, uint32_t rank) {
  constexpr uint64_t kOffsetMask = (uint64_t{1} << 8 * kRowOffsetBytes) - 1;
  const std::string_view offsets =
      part.segment->Read(part.row_offsets + rank * kRowOffsetBytes, 2 * kRowOffsetBytes);
  if (offsets.size() < 2 * kRowOffsetBytes) return {};
  return {LoadFixed<uint64_t>(offsets.data()) & kOffsetMask,
          LoadFixed<uint64_t>(offsets.data() + kRowOffsetBytes) & kOffsetMask};
}

}  // namespace

[[gnu::flatten]] SortKey SegmentPart::Row(uint32_t rank, std::string_view* words) const {
  const auto [begin, end] = ExtentOfRow(*this, rank);
  Decoder from(segment->Read(begin, end - begin));
  const SortKey row{0, from.Varint(), static_cast<uint32_t>(from.Varint()), from.LengthPrefixed()};
  if (!from.ok()) segment->MarkCorrupt();
  *words = from.rest();
  return row;
}

void SegmentPart::Prefetch(uint32_t rank) const {
  const auto [begin, end] = ExtentOfRow(*this, rank);
  for (const uint64_t offset : {begin, end - 1}) segment->Prefetch(offset);
}

std::optional<PostingCursor> SegmentPart::FindUnion(WordSpan words, WordFlag flag) const {
  if (words.postings() < StoredUnionPostingsMin(rows)) return std::nullopt;
  const std::string_view table = segment->Read(unions, union_count * sizeof(StoredUnion));
  const auto at = [table](size_t i) {
    return LoadFixed<StoredUnion>(&table[i * sizeof(StoredUnion)]);
  };
  const StoredUnion::Key key = StoredUnion::KeyOf(words, flag);
  const auto count = static_cast<uint32_t>(table.size() / sizeof(StoredUnion));
  const uint32_t found = FirstNotBefore(count, [&](uint32_t i) { return at(i).key < key; });
  if (found == count || at(found).key != key) return std::nullopt;
  const uint32_t ranks = std::min(at(found).count, rows);
  const size_t size = ListShape(ranks, rows).bytes;
  const std::string_view bytes = segment->Read(at(found).offset, size);
  if (bytes.data() != nullptr && bytes.size() == size)
    return PostingCursor(bytes.data(), ranks, rows);
  segment->MarkCorrupt();
  return std::nullopt;
}

uint32_t SegmentPart::RowsThrough(const SortKey& row) const {
  return FirstNotBefore(rows, [&](uint32_t rank) { return !ComesFirst(row, Row(rank)); });
}

std::optional<uint32_t> SegmentPart::RankOf(const SortKey& row) const {
  const uint32_t end = RowsThrough(row);
  return end > 0 && !ComesFirst(Row(end - 1), row) ? std::optional(end - 1) : std::nullopt;
}

Result<SegmentPtr> Segment::Open(std::unique_ptr<SpillFile> file) {
  constexpr size_t kTrailerBytes = 20;
  const auto segment = std::make_shared<Segment>();
  static std::atomic<uint64_t> opened = 0;
  segment->serial_ = ++opened;
  segment->file_ = std::move(file);
  const auto refuse = [&](std::string_view what) {
    return Status(StatusCode::kDataDamaged, StrCat(segment->file_->path(), ": offset 0: ", what));
  };
  const std::string_view bytes = segment->file_->bytes();
  Decoder header(bytes);
  if (header.Bytes(kSegmentMagic.size()) != kSegmentMagic ||
      !IsReadableIndex(header.Fixed<uint32_t>()) || bytes.size() < kTrailerBytes) {
    return refuse(StrCat("not an index segment of version ", kIndexVersion));
  }
  Decoder trailer(bytes.substr(bytes.size() - kTrailerBytes));
  const std::string_view body = segment->body_ = bytes.substr(0, trailer.Fixed<uint64_t>());
  segment->parts_ = trailer.Fixed<uint32_t>();
  segment->rows_ = trailer.Fixed<uint32_t>();
  segment->checksum_ = trailer.Fixed<uint32_t>();
  const uint64_t pages = (body.size() + kSegmentPageBytes - 1) / kSegmentPageBytes;
  if (body.size() + pages * sizeof(uint32_t) + kTrailerBytes != bytes.size() ||
      !EndsWithCrc32c(bytes.substr(body.size()))) {
    return refuse("truncated, or its checksum table is corrupt");
  }
  if (segment->parts_ > body.size() / sizeof(uint64_t) ||
      segment->rows_ > std::min<uint64_t>(body.size(), kUniverseMax)) {
    return refuse("it declares more than it can hold");
  }
  segment->verified_ = std::vector<std::atomic<uint64_t>>(pages / 64 + 1);
  if (segment->parts_ > 0) {
    segment->range_ = {std::string(segment->Part(0).lead),
                       PrefixEnd(segment->Part(segment->parts_ - 1).lead)};
  }
  if (segment->corrupt()) return refuse("its list of collections is corrupt");
  return SegmentPtr(segment);
}

Decoder Segment::Descriptor(uint32_t part) const {
  constexpr size_t kDescriptorBytesMax = 256;
  Decoder slot(Read(body_.size() - (parts_ - part) * sizeof(uint64_t), sizeof(uint64_t)));
  return Decoder(Read(slot.Fixed<uint64_t>(), kDescriptorBytesMax));
}

SegmentPart Segment::Part(uint32_t i) const {
  Decoder from = Descriptor(i);
  const SegmentPart part{
      this,          from.LengthPrefixed(), from.Fixed<uint32_t>(), from.Fixed<uint32_t>(),
      from.Varint(), from.Varint(),         from.Varint(),          from.Varint(),
      from.Varint(), from.Varint(),         from.Varint(),          from.Varint(),
      from.Varint(), from.Varint()};
  if (from.ok() && part.rows > 0 && uint64_t{part.first_row} + part.rows <= rows_ &&
      part.root < body_.size() && part.posting_count < body_.size())
    return part;
  return {this, MarkCorrupt()};
}

std::optional<SegmentPart> Segment::Find(std::string_view lead) const {
  const uint32_t found =
      FirstNotBefore(parts_, [&](uint32_t i) { return Descriptor(i).LengthPrefixed() < lead; });
  if (found == parts_) return std::nullopt;
  const SegmentPart part = Part(found);
  return part.rows > 0 && part.lead == lead ? std::optional(part) : std::nullopt;
}

bool Segment::VerifyPage(uint64_t page) const {
  const auto expected = LoadFixed<uint32_t>(body_.data() + body_.size() + page * sizeof(uint32_t));
  if (Crc32c(body_.substr(page * kSegmentPageBytes, kSegmentPageBytes)) != expected) return false;
  verified_[page / 64].fetch_or(uint64_t{1} << page % 64, std::memory_order_relaxed);
  return true;
}

std::optional<uint64_t> Segment::FindCorruptPage() const {
  for (uint64_t offset = 0; offset < body_.size(); offset += kSegmentPageBytes) {
    if (VerifyPage(offset / kSegmentPageBytes)) continue;
    MarkCorrupt();
    return offset;
  }
  return std::nullopt;
}

std::string_view Segment::MarkCorrupt() const {
  corrupt_.store(true, std::memory_order_relaxed);
  return {};
}

}  // namespace trifecta::storage
