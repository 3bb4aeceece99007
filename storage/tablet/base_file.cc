#include "storage/tablet/base_file.h"

#include <algorithm>
#include <cstring>

#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/base/extended_entry.h"
#include "storage/base/item.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/expiry_list.h"
#include "storage/tablet/value_decoder.h"

namespace trifecta::storage {

Result<std::unique_ptr<BaseFile>> BaseFile::Open(const std::string& path) {
  Result<std::unique_ptr<MappedFile>> mapping = MappedFile::Open(path);
  if (!mapping.ok()) return mapping.status();
  (*mapping)->ExpectRandomReads();
  Result<std::unique_ptr<BaseFile>> file = FromBytes(path, (*mapping)->bytes());
  if (file.ok()) (*file)->mapping_ = std::move(*mapping);
  return file;
}

Result<std::unique_ptr<BaseFile>> BaseFile::FromBytes(std::string name, std::string_view bytes) {
  std::unique_ptr<BaseFile> file(new BaseFile);
  file->name_ = std::move(name);
  file->data_ = reinterpret_cast<const uint8_t*>(bytes.data());
  file->bytes_ = bytes.size();
  TRIFECTA_RETURN_IF_ERROR(file->ReadHeader());
  return file;
}

Result<std::unique_ptr<BaseFile>> BaseFile::FromString(std::string name, std::string bytes) {
  auto owned = std::make_unique<std::string>(std::move(bytes));
  Result<std::unique_ptr<BaseFile>> file = FromBytes(std::move(name), *owned);
  if (file.ok()) (*file)->owned_ = std::move(owned);
  return file;
}

std::shared_ptr<const BaseFile> BaseFile::Unreadable(std::string name, Status why) {
  std::shared_ptr<BaseFile> file(new BaseFile);
  file->name_ = std::move(name);
  file->unreadable_ = std::move(why);
  file->damaged_.store(true, std::memory_order_relaxed);
  return file;
}

Status BaseFile::Damaged(uint64_t offset, std::string_view what) const {
  damaged_.store(true, std::memory_order_relaxed);
  return {StatusCode::kDataDamaged,
          StrCat(name_, ": at offset ", offset, ": ", what,
                 "; run 'trifecta check' on the data directory, then restore this file from a "
                 "backup or rebuild the node from its replicas")};
}

Status BaseFile::ReadHeader() {
  if (bytes_ < kBasePageBytes) return Damaged(bytes_, "truncated: the header is missing");
  std::memcpy(&header_, data_, sizeof header_);
  if (header_.magic != kBaseMagic) return Damaged(0, "not a Trifecta base file");
  if (!IsKnownBaseFormat(header_.format)) {
    return Damaged(8, StrCat("format version ", header_.format, ", this program reads up to ",
                             kPartialBaseFormat));
  }
  std::string page(reinterpret_cast<const char*>(data_), kBasePageBytes);
  StoreFixed<uint32_t>(page.data() + offsetof(BaseHeader, header_crc), 0);
  if (Crc32c(page) != header_.header_crc) return Damaged(0, "header checksum mismatch");
  if (header_.file_bytes != bytes_) {
    return Damaged(bytes_, StrCat("the file has ", bytes_, " bytes, but its header declares ",
                                  header_.file_bytes));
  }
  uint64_t least = kBasePageBytes;
  for (const SectionExtent& section : header_.sections) {
    if (section.offset < least || section.offset > bytes_ ||
        section.bytes > bytes_ - section.offset) {
      return Damaged(0, "a section lies outside the file");
    }
    // Readers load up to 16 bytes at any place of a section: no accident leaves them out of a file
    // whose checksums are right, but a file may be made to have them beyond the mapping.
    least = section.offset + section.bytes + kSectionSlack;
  }
  const SectionExtent& values = header_.entry_values;
  const uint64_t labels = header_.sections[kLabels].offset;
  if (values.bytes != 0 &&
      (values.offset < header_.sections[kEntries].offset + SectionBytes(kEntries) ||
       values.offset > labels || values.bytes > labels - values.offset)) {
    return Damaged(0, "the values lie outside their section");
  }
  const auto is_outside = [labels](const SectionExtent& section) {
    return section.offset > labels || section.bytes > labels - section.offset ||
           (section.bytes != 0 && section.offset < kBasePageBytes);
  };
  const SectionExtent& items = header_.item_index;
  const bool compact = EncodingOf(header_.format) == Encoding::kCompact;
  if ((!compact && (items.bytes != 0) != (header_.format == kIndexedBaseFormat)) ||
      is_outside(items)) {
    return Damaged(0, "the item index lies outside its section");
  }
  if (is_outside(header_.dictionary) || header_.dictionary.bytes > kDictionaryBytesMax ||
      is_outside(header_.filter) || header_.filter.bytes % kFilterBlockBytes != 0) {
    return Damaged(0, "the dictionary or the filter lies outside its section");
  }
  if (is_outside(header_.expiry_list))
    return Damaged(0, "the expiry list lies outside its section");
  extra_flags_ = (header_.format >= kStampedBaseFormat ? kHasStamp : 0) |
                 (header_.filter.bytes != 0 ? kReplacesLive : 0) |
                 (has_dictionary() ? kPlainValue : 0);
  const uint64_t pages = header_.sections[kChecksums].offset / kBasePageBytes;
  const uint64_t units = SectionBytes(kLabels);
  if (header_.sections[kChecksums].offset % kBasePageBytes != 0 ||
      SectionBytes(kChecksums) != (pages - 1) * 4 || units % 256 != 0 ||
      SectionBytes(kValues) != units * 4 || header_.sections[kValues].offset % 4 != 0 ||
      SectionBytes(kEntries) > TrieValue::kPayloadMax ||
      SectionBytes(kRanks) % sizeof(RankSample) != 0 ||
      (header_.format == kPartialBaseFormat) != has_partial_words() ||
      (header_.version_extra_bytes > 1 && header_.version_extra_bytes != kVersionExtraBytesMax) ||
      SectionBytes(kVersions) % version_bytes() != 0 ||
      SectionBytes(kTops) != (header_.has_weights != 0 ? units : 0) ||
      SectionBytes(kBestTable) % sizeof(BestSlot) != 0) {
    return Damaged(0, "the section sizes in the header are inconsistent");
  }
  if (compact) entry_heads_ = LoadFixed<EntryHeads>(page.data() + kEntryHeadsOffset);
  if (!std::ranges::all_of(entry_heads_, &EntryHead::IsValid)) {
    return Damaged(kEntryHeadsOffset, "an entry head holds more codes than fit in it");
  }
  checked_pages_ = std::make_unique<std::atomic<uint64_t>[]>(pages / 64 + 1);
  return Status::Ok();
}

Status BaseFile::SetUpIndex() const {
  MutexLock lock(&set_up_);
  if (index_ready_.load(std::memory_order_relaxed)) return Status::Ok();
  if (!unreadable_.ok()) return unreadable_;
  ReadAhead(header_.sections[kLabels].offset, bytes_);
  const SectionExtent& checksums = header_.sections[kChecksums];
  if (Crc32c({reinterpret_cast<const char*>(Section(kChecksums)), checksums.bytes}) !=
      header_.checksums_crc) {
    return Damaged(checksums.offset, "checksum table checksum mismatch");
  }
  TRIFECTA_RETURN_IF_ERROR(CheckPages(header_.sections[kLabels].offset, checksums.offset));
  Result<SymbolTable> symbols =
      SymbolTable::Parse({reinterpret_cast<const char*>(Section(kSymbols)), SectionBytes(kSymbols)},
                         EncodingOf(header_.format));
  if (!symbols.ok()) {
    return Damaged(header_.sections[kSymbols].offset, symbols.status().message());
  }
  symbols_ = *symbols;
  dictionary_size_ = static_cast<uint32_t>(SectionBytes(kVersions) / version_bytes());
  array_ = DoubleArray(Section(kLabels), reinterpret_cast<const uint32_t*>(Section(kValues)),
                       static_cast<uint32_t>(SectionBytes(kLabels)));
  index_ready_.store(true, std::memory_order_release);
  return Status::Ok();
}

bool BaseFile::IsPageGood(uint64_t page) const {
  const uint8_t* const checksums = Section(kChecksums);
  const std::string_view bytes(reinterpret_cast<const char*>(data_) + page * kBasePageBytes,
                               kBasePageBytes);
  return Crc32c(bytes) == LoadFixed<uint32_t>(checksums + (page - 1) * 4);
}

Status BaseFile::CheckAgain() const {
  TRIFECTA_RETURN_IF_ERROR(UseIndex());
  return RecheckPages(kBasePageBytes, bytes_);
}

Status BaseFile::CheckAgain(const WordRange& range) const {
  BaseCursor first(this), beyond(this);
  first.Seek(range.low);
  if (!range.end.empty()) beyond.Seek(range.end);
  if (!first.valid()) return first.status();
  const SectionExtent &entries = header_.sections[kEntries], &values = header_.entry_values;
  const auto value_offset = [this](const BaseCursor& cursor, uint64_t otherwise) -> uint64_t {
    const char* const value = cursor.valid() ? cursor.stored_value().bytes.data() : nullptr;
    return value == nullptr ? otherwise : value - reinterpret_cast<const char*>(data_);
  };
  TRIFECTA_RETURN_IF_ERROR(
      RecheckPages(entries.offset + first.bucket_.offset,
                   beyond.valid() ? beyond.at_ - data_ : entries.offset + entries.bytes));
  TRIFECTA_RETURN_IF_ERROR(RecheckPages(value_offset(first, values.offset),
                                        value_offset(beyond, values.offset + values.bytes)));
  return RecheckPages(header_.sections[kLabels].offset, bytes_);
}

Status BaseFile::RecheckPages(uint64_t begin, uint64_t end) const {
  end = std::min(end, header_.sections[kChecksums].offset);
  if (begin >= end) return Status::Ok();
  ReadAhead(begin, end - begin);
  Status status;
  for (uint64_t page = begin / kBasePageBytes; page * kBasePageBytes < end; ++page) {
    if (IsPageGood(page)) continue;
    checked_pages_[page / 64].fetch_and(~(1ull << (page % 64)), std::memory_order_relaxed);
    if (status.ok()) status = Damaged(page * kBasePageBytes, "page checksum mismatch");
  }
  return status;
}

Status BaseFile::CheckPages(uint64_t begin, uint64_t end) const {
  end = std::min(end, header_.sections[kChecksums].offset);
  for (uint64_t page = begin / kBasePageBytes; page * kBasePageBytes < end; ++page) {
    std::atomic<uint64_t>& bits = checked_pages_[page / 64];
    const uint64_t bit = 1ull << (page % 64);
    if ((bits.load(std::memory_order_relaxed) & bit) != 0) continue;
    if (!IsPageGood(page)) {
      return Damaged(page * kBasePageBytes, "page checksum mismatch");
    }
    bits.fetch_or(bit, std::memory_order_relaxed);
  }
  return Status::Ok();
}

bool BaseFile::ReadChain(TrieValue value, Chain* chain) const {
  const uint64_t bytes = SectionBytes(kChains);
  if (value.payload() > bytes) return false;
  Decoder decoder(
      {reinterpret_cast<const char*>(Section(kChains)) + value.payload(), bytes - value.payload()});
  chain->base = decoder.Fixed<uint32_t>();
  chain->bytes = decoder.LengthPrefixed();
  return decoder.ok() && GoodBase(chain->base) && chain->bytes.size() <= kKeyBytesMax;
}

Status BaseFile::Find(std::string_view word, Lookup* found) const {
  *found = {};
  BaseCursor cursor(this);
  cursor.Find(word);
  return Take(cursor, found);
}

Status BaseFile::Find(const BaseProbe& probe, Lookup* found) const {
  *found = {};
  BaseCursor cursor(this);
  cursor.Find(probe);
  return Take(cursor, found);
}

Status BaseFile::Take(const BaseCursor& cursor, Lookup* found) {
  if (!cursor.valid()) return cursor.status();
  *found = Lookup(cursor.state());
  return cursor.status();
}

void BaseFile::CountBulkLookup() const {
  if (++bulk_lookups_ != kBulkLookups) return;
  ReadAhead(header_.filter.offset, header_.filter.bytes);
  ReadAhead(header_.sections[kEntries].offset, SectionBytes(kEntries));
}

bool BaseFile::MayHold(FilterKey key) const {
  const uint64_t offset = FilterOffset(key);
  return header_.filter.bytes == 0 || !CheckPages(offset, offset + kFilterBlockBytes).ok() ||
         key.IsIn(data_ + offset);
}

Result<std::string_view> BaseFile::Dictionary() const {
  const auto [offset, bytes] = header_.dictionary;
  ReadAhead(offset, bytes);
  TRIFECTA_RETURN_IF_ERROR(CheckPages(offset, offset + bytes));
  const std::string_view dictionary(reinterpret_cast<const char*>(data_) + offset, bytes);
  if (DictionaryIdOf(dictionary) == header_.dictionary_id) return dictionary;
  return Damaged(offset, "the dictionary does not match its ID");
}

Value BaseFile::Decompress(std::string_view stored, Status* status) const {
  Value value = DecompressValue(stored, header_.dictionary_id, [this] {
    const Result<std::string_view> dictionary = Dictionary();
    return dictionary.ok() ? *dictionary : "";
  });
  if (value.empty()) *status = Damaged(header_.dictionary.offset, "a value cannot be decompressed");
  return value;
}

Result<uint64_t> BaseFile::Rank(std::string_view key) const {
  BaseCursor cursor(this);
  cursor.Seek(key);
  if (!cursor.valid()) {
    if (!cursor.status().ok()) return cursor.status();
    return header_.live - header_.replacing;
  }
  return RankAt(cursor.bucket_.offset, cursor.bucket_.index - 1);
}

RankSample BaseFile::SampleAt(size_t i) const {
  return LoadFixed<RankSample>(Section(kRanks) + i * sizeof(RankSample));
}

Result<uint64_t> BaseFile::RankAt(uint32_t bucket_offset, unsigned index) const {
  const uint64_t sample = bucket_offset / kBasePageBytes;
  if (sample >= samples()) {
    return Damaged(header_.sections[kRanks].offset, "a rank is missing");
  }
  const RankSample rank = SampleAt(sample);
  auto live = static_cast<uint64_t>(static_cast<int32_t>(rank.live));
  BaseCursor walker(this);
  for (uint32_t offset = rank.bucket;;) {
    const bool last = offset == bucket_offset;
    if (offset > bucket_offset) {
      return Damaged(header_.sections[kRanks].offset, "a rank does not point to a bucket");
    }
    if (!walker.CountBucket(&offset, last ? index : kBucketEntriesMax, &live)) {
      return walker.status();
    }
    if (last) return live;
  }
}

void BaseFile::Verify(
    const std::function<void(uint64_t offset, const std::string& what)>& report) const {
  bool pages_good = true;
  for (uint64_t at = kBasePageBytes; at < header_.sections[kChecksums].offset;
       at += kBasePageBytes) {
    if (Status status = CheckPages(at, at + 1); !status.ok()) {
      report(at, "page checksum mismatch");
      pages_good = false;
    }
  }
  if (Status status = UseIndex(); !status.ok() && pages_good) {
    report(header_.sections[kChecksums].offset, status.message());
    pages_good = false;
  }
  if (!pages_good) return;  // what follows would only repeat it

  uint64_t live = 0, tombstones = 0, buckets = 0, weight_max = 0, value_bytes = 0, replacing = 0;
  unsigned kind_of_bucket = 0;
  std::string before;
  bool found_items = false;
  BaseCursor cursor(this);
  for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
    const uint64_t offset = header_.sections[kEntries].offset + cursor.bucket_.offset;
    if (!before.empty() && cursor.word() <= before) report(offset, "words out of order");
    const Entry entry(cursor.word(), cursor.state());
    if (!ValidateKey(entry.word).ok()) {
      report(offset, "an invalid word");
    } else if (header_.format == kBaseFormat && IsExtended(entry)) {
      report(offset, "a value, block or collection in a file of format 1");
    }
    if (cursor.bucket_.index == 1 && cursor.bucket_.value_mask != 0 &&
        cursor.bucket_.value_offset != value_bytes) {
      report(offset, "a bucket's values do not follow those of the previous bucket");
    }
    value_bytes +=
        cursor.stored_value().bytes.size() + (entry.stamp.empty() ? 0 : sizeof(UpdateStamp));
    found_items = found_items || IsItem(entry.word, cursor.value());
    if (entry.version.time < header_.min_time || entry.version.time > header_.max_time) {
      report(offset, "a version outside the range in the header");
    }
    const uint32_t depth = cursor.bucket_.depth;
    const unsigned kind =
        LabelKind(depth < cursor.word().size() ? static_cast<uint8_t>(cursor.word()[depth]) : 0);
    if (cursor.bucket_.index == 1) kind_of_bucket = kind;
    if (kind != kind_of_bucket && !TrieValue(header_.root).is_leaf()) {
      report(offset, "a bucket mixes incompatible kinds of label");
    }
    if (cursor.bucket_.index == 1) {
      ++buckets;
      const Result<uint64_t> rank = RankAt(cursor.bucket_.offset, 0);
      if (!rank.ok() || *rank != live - replacing)
        report(offset, "the rank does not match the number of preceding words");
    }
    before = cursor.word();
    replacing += cursor.replaces() ? 1 : 0;
    ++(cursor.tombstone() ? tombstones : live);
    if (!cursor.tombstone()) weight_max = std::max(weight_max, entry.weight);
    Lookup found;
    if (Status status = Find(before, &found);
        !status.ok() || !found.known || !MayHold(FilterKey(before))) {
      report(offset, "a stored word is not reachable through the index");
    }
  }
  if (!cursor.status().ok()) {
    report(header_.sections[kEntries].offset + cursor.bucket_.offset, cursor.status().message());
  } else if (live != header_.live || tombstones != header_.tombstones ||
             buckets != header_.buckets) {
    report(0, StrCat("the header counts ", header_.live, " live words, ", header_.tombstones,
                     " tombstones and ", header_.buckets, " buckets, but the file contains ", live,
                     ", ", tombstones, " and ", buckets));
  } else if (value_bytes != header_.entry_values.bytes) {
    report(0, StrCat("the header declares ", header_.entry_values.bytes,
                     " bytes of values, but the entries have ", value_bytes));
  } else if (weight_max != header_.weight_max) {
    report(0, StrCat("the header declares ", header_.weight_max,
                     " as the maximum weight, but it is ", weight_max));
  } else if (replacing != header_.replacing) {
    report(0, "the header is wrong about how many entries replace live ones");
  } else if (found_items != has_items()) {
    report(0, "the header is wrong about whether the file holds items");
  } else if (header_.format >= kExpiryBaseFormat && !HasCorrectExpiryList(*this)) {
    report(header_.expiry_list.offset, "the expiry list does not match the entries");
  }
}

}  // namespace trifecta::storage
