#include "storage/tablet/bucket_writer.h"

#include <algorithm>
#include <bit>

#include "storage/base/coding.h"
#include "storage/tablet/bucket_weights.h"

namespace trifecta::storage {
namespace {

static_assert(kKeyBytesMax < 1U << kValueWidthShift && kEntryValueBytesMax < 1U << 24);

// The bytes that a number needs, at least 1.
unsigned WidthOf(uint64_t number) {
  return (static_cast<unsigned>(std::bit_width(number | 1)) + 7) / 8;
}

}  // namespace

BucketWriter::BucketWriter(const EntryBuffer& entries, const SymbolEncoder& symbols,
                           const EntryWriter& heads, std::string* file)
    : entries_(entries),
      versions_(entries.versions()),
      symbols_(symbols),
      heads_(heads),
      file_(file),
      section_(file->size()) {}

// A reader that comes through the trie knows a bucket's path. One that comes from the previous
// bucket knows only what the last word shares with it, so the first entry repeats the rest. One
// that comes through the ranks knows nothing, so those buckets repeat all of it.
uint32_t BucketWriter::Write(const BucketRange& bucket) {
  const size_t begin = bucket.begin, end = bucket.end;
  const auto offset = static_cast<uint32_t>(file_->size() - section_);
  const bool begins_page = SampleRanks(offset);
  const unsigned value_width = ValueWidthOf(begin, end);
  uint8_t flags = 0;
  for (size_t i = begin; i < end; ++i) {
    live_ += LiveChangeOf(entries_.flags(i));
    flags |= entries_.flags(i);
  }

  const VersionMode mode = ModeOf(begin, end);
  out_ = bucket_.data();
  PutNumber((end - begin - 1) | static_cast<unsigned>(mode) << kBucketVersionShift |
                (flags != 0 ? kBucketHasFlags : 0),
            1);
  PutVarint(bucket.depth | value_width << kValueWidthShift);
  if (value_width != 0) PutValueBlock(begin, end, value_width);
  PutVersions(begin, end, mode);
  if (entries_.has_weights()) PutWeights(begin, end);
  PutEntries(bucket, begins_page, flags != 0);
  file_->append(reinterpret_cast<const char*>(bucket_.data()),
                static_cast<size_t>(out_ - bucket_.data()));
  return offset;
}

// Makes the bucket at `offset` the first of every page in which no earlier bucket starts. Returns
// whether there is such a page.
bool BucketWriter::SampleRanks(uint32_t offset) {
  const size_t before = ranks_.size();
  while (ranks_.size() * kBasePageBytes <= offset) {
    ranks_.push_back({offset, static_cast<uint32_t>(live_)});
  }
  return ranks_.size() > before;
}

void BucketWriter::PutNumber(uint64_t number, unsigned width) {
  StoreFixed(out_, number);
  out_ += width;
}

void BucketWriter::PutVarint(uint64_t number) { out_ = StoreVarint(out_, number); }

// The width of the value lengths, or 0 if there are no values.
unsigned BucketWriter::ValueWidthOf(size_t begin, size_t end) const {
  if (entries_.values().empty()) return 0;
  size_t longest = 0;
  for (size_t i = begin; i < end; ++i) longest = std::max(longest, entries_.value(i).size());
  return longest == 0 ? 0 : WidthOf(longest);
}

// docs/internals/disk-format.md, "Values".
void BucketWriter::PutValueBlock(size_t begin, size_t end, unsigned width) {
  uint32_t mask = 0;
  for (size_t i = begin; i < end; ++i) mask |= uint32_t{!entries_.value(i).empty()} << (i - begin);
  PutNumber(value_bytes_, sizeof(uint32_t));
  PutNumber(mask, static_cast<unsigned>(end - begin + 7) / 8);
  for (size_t i = begin; i < end; ++i) {
    const size_t size = entries_.value(i).size();
    if (size != 0) PutNumber(size, width);
    value_bytes_ += size;
  }
}

VersionMode BucketWriter::ModeOf(size_t begin, size_t end) const {
  uint32_t least = VersionDictionary::kNoCode, greatest = 0;
  for (size_t i = begin; i < end; ++i) {
    least = std::min(least, versions_.CodeOf(i));
    greatest = std::max(greatest, versions_.CodeOf(i));
  }
  if (greatest == VersionDictionary::kNoCode) return VersionMode::kRaw;
  if (least != greatest) return VersionMode::kCodes;
  return least == 0 ? VersionMode::kFirst : VersionMode::kShared;
}

void BucketWriter::PutVersions(size_t begin, size_t end, VersionMode mode) {
  if (mode == VersionMode::kFirst) return;
  if (mode == VersionMode::kShared) return PutVarint(versions_.CodeOf(begin));
  const bool raw = mode == VersionMode::kRaw;
  std::array<uint64_t, kBucketEntriesMax> numbers;
  uint64_t bits = 0;
  for (size_t i = begin; i < end; ++i) {
    bits |= numbers[i - begin] =
        raw ? versions_.VersionOf(i).time - versions_.min_time() : versions_.CodeOf(i);
  }
  uint32_t live = 0, partial = 0, erased = 0;
  for (size_t i = begin; raw && i < end; ++i) {
    live |= uint32_t{!entries_.tombstone(i)} << (i - begin);
    partial |= uint32_t{versions_.KeyOf(i).is_partial} << (i - begin);
    erased |= uint32_t{versions_.KeyOf(i).erased != Version()} << (i - begin);
  }
  const bool has_masks = partial != 0 && (partial != live || erased != 0);
  const unsigned width = WidthOf(bits);
  PutNumber(width | (has_masks ? kRawPartialMasks : partial != 0 ? kRawAllPartial : 0U), 1);
  for (size_t i = begin; i < end; ++i) {
    PutNumber(numbers[i - begin], width);
    if (raw) PutNumber(versions_.VersionOf(i).node, sizeof(uint16_t));
  }
  if (!has_masks) return;
  PutNumber(partial | uint64_t{erased} << 32, sizeof(uint64_t));
  for (; erased != 0; erased &= erased - 1) {
    const Version version =
        versions_.KeyOf(begin + static_cast<size_t>(std::countr_zero(erased))).erased;
    PutNumber(version.time, sizeof version.time);
    PutNumber(version.node, sizeof version.node);
  }
}

// docs/internals/disk-format.md, "Weights".
void BucketWriter::PutWeights(size_t begin, size_t end) {
  const uint64_t first = entries_.weight(begin);
  bool same = true;
  uint32_t with_version = 0;
  extras_.clear();
  for (size_t i = begin; i < end; ++i) {
    const uint64_t weight = entries_.weight(i);
    same &= weight == first;
    if (weight >= kWeightEscape) trifecta::PutVarint(&extras_, weight - kWeightEscape);
    if (versions_.HasWeightVersion(i)) with_version |= 1U << (i - begin);
  }
  size_t mode = first == 0 ? 0 : WidthOf(first);
  if (!same) mode = std::min<size_t>(kWeightsSingly + extras_.size(), kWeightsMany);
  PutNumber(mode | (with_version != 0 ? kWeightVersionsFollow : 0), 1);
  if (mode == kWeightsMany) PutNumber(extras_.size(), sizeof(uint16_t));
  if (with_version != 0) PutWeightVersions(begin, with_version);

  if (same) return PutNumber(first, static_cast<unsigned>(mode));
  for (size_t i = begin; i < end; i += 2) {
    const uint64_t low = std::min(entries_.weight(i), kWeightEscape);
    const uint64_t high = i + 1 < end ? std::min(entries_.weight(i + 1), kWeightEscape) : 0;
    PutNumber(low | high << 4, 1);
  }
  out_ = std::ranges::copy(extras_, out_).out;
}

// Writes the weight versions of the entries from `begin` on whose bits are set in `which`.
void BucketWriter::PutWeightVersions(size_t begin, uint32_t which) {
  const auto for_each = [&](auto call) {
    for (uint32_t rest = which; rest != 0; rest &= rest - 1) {
      call(begin + static_cast<size_t>(std::countr_zero(rest)));
    }
  };
  const auto time_of = [&](size_t i) {
    return versions_.WeightVersionOf(i).time - versions_.min_time();
  };
  uint64_t code_max = 0, time_max = 0;
  for_each([&](size_t i) {
    code_max = std::max<uint64_t>(code_max, versions_.WeightCodeOf(i));
    time_max = std::max(time_max, time_of(i));
  });
  const bool coded = code_max != VersionDictionary::kNoCode;
  // A width up to that of the longest code says that these are codes.
  const unsigned width =
      coded ? WidthOf(code_max) : std::max(WidthOf(time_max), kVersionCodeBytesMax + 1);
  PutNumber(width, 1);
  PutNumber(which, sizeof which);
  for_each([&](size_t i) {
    if (coded) return PutNumber(versions_.WeightCodeOf(i), width);
    PutNumber(time_of(i), width);
    PutNumber(versions_.WeightVersionOf(i).node, sizeof(uint16_t));
  });
}

void BucketWriter::PutEntries(const BucketRange& bucket, bool repeats_path, bool with_flags) {
  uint8_t* out = out_;
  for (size_t i = bucket.begin; i < bucket.end; ++i) {
    size_t shared = StoredSharedLength(entries_, bucket, i);
    std::span<const uint8_t> codes = entries_.codes(i);
    if (repeats_path && i == bucket.begin) {
      shared = bucket.depth;
      codes = {codes_.data(), symbols_.Encode(entries_.Word(i, word_), &parsed_, codes_.data())};
    }
    const bool codes_follow = heads_.Write(shared, codes, &out);
    if (with_flags) *out++ = entries_.flags(i);
    CopyPadded(out, codes.data(), codes.size());
    out += codes_follow ? codes.size() : 0;
  }
  out_ = out;
}

}  // namespace trifecta::storage
