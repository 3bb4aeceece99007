// Reads a segment: an immutable inverted index of items, with one part per collection.
//
// A part numbers its items by rank, best first (Gog, Pibiri and Venturini, "Efficient and Effective
// Query Auto-Completion", 2020), so the first ranks of an intersection are its best results.
//
// Pages are verified when first read. Corruption gives empty results and sets corrupt(), which
// callers check when they are done. No bytes, however malformed, are read out of bounds.
#pragma once

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/base/coding.h"
#include "storage/base/word_range.h"
#include "storage/index/dictionary.h"
#include "storage/index/forward_record.h"
#include "storage/index/posting_list.h"
#include "storage/index/segment_format.h"
#include "storage/index/spill_file.h"
#include "storage/match/sort_key.h"

namespace trifecta::storage {

class Segment;

struct SegmentPart {
  const Segment* segment = nullptr;
  std::string_view lead;
  uint32_t first_row = 0;  // in the segment, of rank 0
  uint32_t rows = 0;       // 0 only if the segment is corrupt
  // Offsets in the segment; that of the root is relative to `nodes`.
  uint64_t row_offsets = 0, nodes = 0, root = 0;
  uint64_t positions = 0;  // 0: no row has one
  uint64_t postings = 0, posting_count = 0, unions = 0, union_count = 0;
  uint64_t number_table = 0, number_table_bytes = 0;  // see number_column.h; 0: no row has one

  // The key of a row is the item's id, and its tier is 0. Sets `words` to its WordRecord.
  SortKey Row(uint32_t rank, std::string_view* words) const;
  SortKey Row(uint32_t rank) const {
    std::string_view words;
    return Row(rank, &words);
  }
  Position PositionOf(uint32_t rank) const;
  // Starts to load a row into the CPU's cache, so that several rows wait for memory together.
  void Prefetch(uint32_t rank) const;
  void PrefetchOffset(uint32_t rank) const;  // of the row, which Prefetch reads
  void PrefetchPosition(uint32_t rank) const;
  // Calls `visit(posting)` for those of some words. A malformed one may have any rank.
  void VisitPostings(WordSpan words, const auto& visit) const;
  // The rows in which these words have the flag, if they are stored. The list is not started.
  std::optional<PostingCursor> FindUnion(WordSpan words, WordFlag flag) const;
  // How many rows do not come after `row`.
  uint32_t RowsThrough(const SortKey& row) const;
  std::optional<uint32_t> RankOf(const SortKey& row) const;

  bool operator==(const SegmentPart& other) const {
    return segment == other.segment && first_row == other.first_row;
  }
};

// Thread-safe.
class Segment {
 public:
  // kDataDamaged unless the finished file is a whole segment of a readable version.
  static Result<std::shared_ptr<const Segment>> Open(std::unique_ptr<SpillFile> file);

  const SpillFile& file() const { return *file_; }
  // No other segment of this process has had it.
  uint64_t serial() const { return serial_; }
  uint32_t checksum() const { return checksum_; }
  uint32_t rows() const { return rows_; }
  // From its first collection through its last.
  const WordRange& range() const { return range_; }

  // Parts are in the order of their leads.
  uint32_t parts() const { return parts_; }
  SegmentPart Part(uint32_t i) const;
  std::optional<SegmentPart> Find(std::string_view lead) const;

  // Up to `size` bytes, followed by kListSlack readable ones.
  std::string_view Read(uint64_t offset, uint64_t size) const {
    if (offset >= body_.size()) return MarkCorrupt();
    size = std::min(size, body_.size() - offset);
    for (uint64_t page = offset / kSegmentPageBytes; page * kSegmentPageBytes < offset + size;) {
      const int good =
          std::countr_one(verified_[page / 64].load(std::memory_order_relaxed) >> page % 64);
      if (good == 0 && !VerifyPage(page)) return MarkCorrupt();
      page += good;
    }
    return {body_.data() + offset, size};
  }
  void Prefetch(uint64_t offset) const {
    if (offset < body_.size()) __builtin_prefetch(body_.data() + offset);
  }
  // Verifies all pages again. Returns the offset of the first corrupt one.
  std::optional<uint64_t> FindCorruptPage() const;

  bool corrupt() const { return corrupt_.load(std::memory_order_relaxed); }
  // Returns no bytes.
  std::string_view MarkCorrupt() const;

 private:
  Decoder Descriptor(uint32_t part) const;
  bool VerifyPage(uint64_t page) const;

  std::unique_ptr<SpillFile> file_;
  std::string_view body_;  // the checksums of its pages follow
  uint32_t checksum_ = 0, parts_ = 0, rows_ = 0;
  uint64_t serial_ = 0;
  WordRange range_;
  mutable std::vector<std::atomic<uint64_t>> verified_;  // a bit per page
  mutable std::atomic<bool> corrupt_{false};
};
using SegmentPtr = std::shared_ptr<const Segment>;

inline Position SegmentPart::PositionOf(uint32_t rank) const {
  Position position;
  if (positions == 0) return position;
  const std::string_view bytes = segment->Read(positions + rank * sizeof position, sizeof position);
  if (bytes.size() == sizeof position)
    std::memcpy(position.axes.data(), bytes.data(), sizeof position);
  return position;
}

void SegmentPart::VisitPostings(WordSpan words, const auto& visit) const {
  const size_t width = PostingBytes(rows);
  const std::string_view bytes =
      segment->Read(postings + words.begin * width, words.postings() * width);
  const uint32_t mask = UINT32_MAX >> (32 - 8 * width);
  for (size_t at = 0; at < bytes.size(); at += width)
    visit(LoadFixed<uint32_t>(bytes.data() + at) & mask);
}

inline void SegmentPart::PrefetchOffset(uint32_t rank) const {
  segment->Prefetch(row_offsets + rank * kRowOffsetBytes);
}

inline void SegmentPart::PrefetchPosition(uint32_t rank) const {
  segment->Prefetch(positions + rank * sizeof(Position));
}

}  // namespace trifecta::storage
