#include "storage/tablet/base_cursor.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "storage/base/coding.h"
#include "storage/base/word_head.h"
#include "storage/tablet/base_probe.h"
#include "storage/tablet/bucket_entry.h"

namespace trifecta::storage {

bool BaseCursor::Fail(std::string_view what) {
  valid_ = false;
  status_ = file_->Damaged(file_->header_.sections[kEntries].offset + bucket_.offset, what);
  return false;
}

bool BaseCursor::ReachFurther(const uint8_t* end) {
  const uint8_t* const data = file_->data_;
  const SectionExtent& section = file_->header_.sections[kEntries];
  if (end > data + section.offset + section.bytes + kSectionSlack) {
    return Fail("an entry extends past the end of its section");
  }
  const uint8_t* const begin = std::max(checked_, at_);
  Status status =
      file_->CheckPages(static_cast<uint64_t>(begin - data), static_cast<uint64_t>(end - data));
  if (!status.ok()) {
    valid_ = false;
    status_ = std::move(status);
    return false;
  }
  const uint64_t through = static_cast<uint64_t>(end - data) + kBasePageBytes - 1;
  checked_ = data + through / kBasePageBytes * kBasePageBytes;
  checked_ = std::min(checked_, data + section.offset + section.bytes + kSectionSlack);
  return true;
}

// Reads the header of the bucket at `offset`; its first entry comes next.
bool BaseCursor::OpenBucket(uint32_t offset) {
  bucket_.offset = offset;
  if (offset >= file_->SectionBytes(kEntries)) return Fail("no bucket at this offset");
  const uint8_t* const start = file_->Section(kEntries) + offset;
  if (start != at_) checked_ = at_ = start;  // else reading on
  if (!Reach(at_ + kSectionSlack)) return false;
  const uint8_t first = *at_++;
  bucket_.index = 0;
  bucket_.count = (first & kBucketCountMask) + 1u;
  bucket_.mode = static_cast<VersionMode>((first >> kBucketVersionShift) & 3);
  bucket_.has_flags = (first & kBucketHasFlags) != 0;
  bucket_.value_mask = 0;
  bucket_.depth = *at_++;
  if (bucket_.depth >= 0x80) [[unlikely]] {
    --at_;
    uint64_t depth;
    if (!Varint(&depth)) return false;
    bucket_.depth = static_cast<uint32_t>(depth % (1u << kValueWidthShift));
    if (bucket_.depth > kKeyBytesMax)
      return Fail("a bucket's depth exceeds the maximum word length");
    if (depth != bucket_.depth && !OpenValues(depth >> kValueWidthShift)) return false;
  }
  if (bucket_.mode == VersionMode::kFirst) [[likely]]
    return OpenWeights();
  if (bucket_.mode == VersionMode::kShared) {
    uint64_t code;
    if (!Varint(&code)) return false;
    bucket_.shared_version = static_cast<uint32_t>(code);
    return OpenWeights();
  }
  const bool is_raw = bucket_.mode == VersionMode::kRaw;
  const unsigned kind = is_raw && file_->has_partial_words() ? *at_ & ~unsigned{kRawWidthMask} : 0;
  bucket_.width = *at_++ - kind;
  if (bucket_.width == 0 || bucket_.width > 8)
    return Fail("a version width is not between 1 and 8");
  bucket_.versions = at_;
  at_ += bucket_.count * (bucket_.width + (is_raw ? 2 : 0));
  // A version is loaded as 8 bytes.
  return Reach(at_ + 8) && (!is_raw || OpenPartialMasks(kind)) && OpenWeights();
}

// Steps over what follows raw versions, of which the first 8 bytes can be read.
bool BaseCursor::OpenPartialMasks(unsigned kind) {
  bucket_.partial_mask = kind == kRawAllPartial ? ~uint32_t{0} : 0;
  bucket_.erased_mask = 0;
  if (kind <= kRawAllPartial) return true;
  if (kind != kRawPartialMasks) return Fail("a version width has unknown flags");
  bucket_.partial_mask = LoadFixed<uint32_t>(at_);
  bucket_.erased_mask = LoadFixed<uint32_t>(at_ + sizeof(uint32_t));
  bucket_.erased = at_ + 2 * sizeof(uint32_t);
  const uint8_t* const end =
      bucket_.erased + kVersionBytes * static_cast<size_t>(std::popcount(bucket_.erased_mask));
  if (!Reach(end + 8)) return false;
  at_ = end;
  return true;
}

// Steps over the value block, of which the first 8 bytes can be read, and makes as many readable
// after it as at the start of a bucket.
bool BaseCursor::OpenValues(uint64_t width) {
  if (width > 2 && (width > 3 || file_->header_.format < kLargeBaseFormat))
    return Fail("the width of value lengths exceeds that of the format");
  bucket_.value_width = static_cast<unsigned>(width);
  bucket_.value_offset = LoadFixed<uint32_t>(at_);
  at_ += sizeof(uint32_t);
  bucket_.value_mask =
      LoadFixed<uint32_t>(at_) & ~uint32_t{0} >> (kBucketEntriesMax - bucket_.count);
  bucket_.value_lengths = at_ + (bucket_.count + 7) / 8;
  const uint8_t* const end =
      bucket_.value_lengths + static_cast<unsigned>(std::popcount(bucket_.value_mask)) * width;
  if (!Reach(end + kSectionSlack)) return false;
  at_ = end;
  return true;
}

namespace {

// A number of `width` bytes, 1 to 8.
uint64_t LoadWidth(const uint8_t* at, unsigned width) {
  return LoadFixed<uint64_t>(at) & (width == 8 ? ~0ull : (1ull << (8 * width)) - 1);
}

Version LoadVersion(const uint8_t* at) {
  return {LoadFixed<uint64_t>(at), LoadFixed<uint16_t>(at + 8)};
}

}  // namespace

bool BaseCursor::LocateValue() {
  value_ = {};
  decompressed_ = {};
  stamp_ = {};
  const unsigned i = bucket_.index - 1;
  if ((bucket_.value_mask >> i & 1) == 0) return true;
  const auto length_of = [this](size_t n) -> uint64_t {
    return LoadWidth(bucket_.value_lengths + n * bucket_.value_width, bucket_.value_width);
  };
  const auto before = static_cast<size_t>(std::popcount(bucket_.value_mask & ((1u << i) - 1)));
  uint64_t offset = bucket_.value_offset;
  for (size_t n = 0; n < before; ++n) offset += length_of(n);
  const uint64_t length = length_of(before);
  const SectionExtent& section = file_->header_.entry_values;
  const size_t stamp_bytes = (flags_ & kHasStamp) != 0 ? sizeof(UpdateStamp) : 0;
  if (length > stamp_bytes && !MayHaveValue(flags_)) return Fail("a tombstone has a value");
  if (length == 0 || length < stamp_bytes || length > kEntryValueBytesMax + stamp_bytes) {
    return Fail("a value has an invalid length");
  }
  if (offset + length > section.bytes) return Fail("a value extends past the end of its section");
  offset += section.offset;
  if (Status status = file_->CheckPages(offset, offset + length); !status.ok()) {
    status_ = std::move(status);
    return valid_ = false;
  }
  const char* const bytes = reinterpret_cast<const char*>(file_->data_) + offset;
  value_ = {{bytes, length - stamp_bytes},
            file_->has_dictionary() && length > stamp_bytes && (flags_ & kPlainValue) == 0};
  if (stamp_bytes != 0) stamp_ = {LoadFixed<uint64_t>(bytes + value_.bytes.size())};
  return valid_ = true;
}

const Value& BaseCursor::Decompressed() const {
  if (decompressed_.empty()) decompressed_ = file_->Decompress(value_.bytes, &status_);
  return decompressed_;
}

inline void BaseCursor::ScanWindow::Advance(const BaseFile& file, const SectionExtent& section,
                                            uint64_t offset) {
  constexpr uint64_t kGrowth = 16, kBytesMax = 1 << 20;
  if (end == 0) {
    start = offset;
    end = offset + kBasePageBytes / 2;
  }
  if (offset < end || offset >= section.bytes) return;
  end = std::min(offset + std::min(kGrowth * (offset - start), kBytesMax), section.bytes);
  file.ReadAhead(section.offset + offset, end - offset);
}

// Steps over the block of weights behind the versions, of which the first 8 bytes can be read.
inline bool BaseCursor::OpenWeights() {
  if (file_->header_.has_weights == 0) [[likely]]
    return true;
  const WeightBlock block(at_, bucket_.count);
  if (block.version_width > 8) return Fail("a weight version width exceeds 8");
  bucket_.weights = WeightReader(block);
  at_ = block.end;
  return Reach(at_);
}

bool BaseCursor::DecodeNext() {
  Raw raw;
  return ReadRaw(&raw) && Take(raw) && ReachValue();
}

void BaseCursor::Next() {
  if (bucket_.index < bucket_.count) {
    DecodeNext();
    return;
  }
  const auto next = static_cast<uint64_t>(at_ - file_->Section(kEntries));
  if (next >= file_->SectionBytes(kEntries)) {
    valid_ = false;
    return;
  }
  entries_ahead_.Advance(*file_, file_->header_.sections[kEntries], next);
  if (!OpenBucket(static_cast<uint32_t>(next))) return;
  if (bucket_.value_mask != 0)
    values_ahead_.Advance(*file_, file_->header_.entry_values, bucket_.value_offset);
  DecodeNext();
}

bool BaseCursor::Append(uint32_t depth, std::string_view bytes) {
  if (depth + bytes.size() > kKeyBytesMax)
    return Fail("a trie path exceeds the maximum word length");
  bytes.copy(word_ + depth, bytes.size());  // none may have no address, which memcpy must not get
  return true;
}

// Down from `value`, whose path of *depth bytes is in word_, along the first or last children to a
// leaf; appends the path's bytes to word_.
bool BaseCursor::DescendAlong(Edge edge, TrieValue* value, uint32_t* depth) {
  while (!value->is_leaf()) {
    uint32_t base = value->payload();
    if (value->is_chain()) {
      BaseFile::Chain chain;
      if (!file_->ReadChain(*value, &chain)) return Fail("a chain is out of bounds");
      if (!Append(*depth, chain.bytes)) return false;
      *depth += static_cast<uint32_t>(chain.bytes.size());
      base = chain.base;
    }
    if (!file_->GoodBase(base)) return Fail("a base index is out of bounds");
    const int label =
        edge == Edge::kFirst ? file_->array_.FirstChild(base) : file_->array_.LastChild(base);
    if (label == DoubleArray::kNone) return Fail("a trie node has no children");
    *value = file_->array_.Child(base, static_cast<uint8_t>(label));
    if (value->is_leaf()) break;
    const char byte = static_cast<char>(label);
    if (!Append(*depth, {&byte, 1})) return false;
    ++*depth;
  }
  return true;
}

// Opens the bucket that the path of `depth` bytes in word_ leads to.
bool BaseCursor::EnterBucket(uint32_t offset, uint32_t depth) {
  length_ = depth;
  if (!OpenBucket(offset)) return false;
  if (bucket_.depth != depth) return Fail("a bucket's depth does not match its path");
  return true;
}

// To the first entry of the subtrie.
void BaseCursor::Leftmost(TrieValue value, uint32_t depth) {
  if (DescendAlong(Edge::kFirst, &value, &depth) && EnterBucket(value.payload(), depth)) {
    DecodeNext();
  }
}

// To the entry after the last of the subtrie.
void BaseCursor::AfterRightmost(TrieValue value, uint32_t depth) {
  if (DescendAlong(Edge::kLast, &value, &depth)) AfterBucket(value.payload(), depth);
}

// To the entry after the bucket's last: that shares bytes with the last word, so all are decoded.
void BaseCursor::AfterBucket(uint32_t offset, uint32_t depth) {
  if (!EnterBucket(offset, depth)) return;
  while (bucket_.index < bucket_.count) {
    if (Raw raw; !ReadRaw(&raw) || !Take(raw)) return;
  }
  Next();
}

// Walks the bucket to its first entry that is not below `key`, of which the first `depth` bytes
// lead here. An entry that shares more with the one before than that shares with the key is below
// the key like it, and one that shares less is above. Of the others, the first byte of the suffix
// mostly decides. With `only_equal`, the cursor may stay invalid where the key is absent.
bool BaseCursor::WalkBucket(uint32_t offset, uint32_t depth, std::string_view key, bool* equal,
                            bool only_equal) {
  *equal = valid_ = false;
  if (depth > 0) std::memcpy(word_, key.data(), depth);
  if (!EnterBucket(offset, depth)) return false;
  // word_ holds so many bytes of the key, and the previous entry shares just those with it.
  size_t match = depth;
  while (bucket_.index < bucket_.count) {
    Raw raw;
    if (!ReadRaw(&raw)) return false;
    if (raw.shared > match) continue;
    if (raw.shared == match && match < key.size()) {
      const uint8_t byte = raw.count == 0 ? 0 : file_->symbols_.FirstByte(raw.codes);
      if (byte < static_cast<uint8_t>(key[match]) && (byte != 0 || raw.count == 0)) continue;
      if (only_equal && byte > static_cast<uint8_t>(key[match])) break;
    } else if (raw.shared < match && bucket_.index > 1) {
      if (only_equal) break;
      return Take(raw);
    }
    if (!Take(raw)) return false;
    match = length_ < match ? match : SharedLength(key, word(), match);
    if (length_ < match || !IsBelow(word(), key, match)) {
      *equal = match == key.size() && match == length_;
      return true;
    }
  }
  valid_ = false;
  return true;
}

void BaseCursor::SeekInBucket(uint32_t offset, uint32_t depth, std::string_view key) {
  bool equal;
  if (!WalkBucket(offset, depth, key, &equal)) return;
  if (valid_) return void(ReachValue());
  AfterBucket(offset, depth);  // all of it is below the key
}

void BaseCursor::Seek(std::string_view key) {
  valid_ = false;
  status_ = file_->UseIndex();
  if (!status_.ok()) return;
  if (key.size() > kKeyBytesMax) return void(SeekPast(key));
  BaseProbe probe(file_, key);
  probe.Descend();
  Seek(probe);
}

void BaseCursor::Seek(const BaseProbe& probe) {
  valid_ = false;
  status_ = Status::Ok();
  entries_ahead_ = values_ahead_ = {};
  const std::string_view key = probe.word();
  // An empty key may have no address, which memcpy must not be given.
  if (!key.empty()) std::memcpy(word_, key.data(), key.size());
  switch (probe.state()) {
    case BaseProbe::State::kAtBucket:
      return SeekInBucket(probe.bucket(), probe.depth(), key);
    case BaseProbe::State::kBefore:
      return Leftmost(probe.value(), probe.depth());
    case BaseProbe::State::kAfter: {
      if (probe.label() == DoubleArray::kNone) return AfterRightmost(probe.value(), probe.depth());
      const char byte = static_cast<char>(probe.label());
      if (Append(probe.depth(), {&byte, 1})) AfterRightmost(probe.value(), probe.depth() + 1);
      return;
    }
    default:
      return void(Fail(probe.fault()));
  }
}

void BaseCursor::SeekSample(size_t i) {
  valid_ = false;
  status_ = Status::Ok();
  length_ = 0;
  Raw raw;
  if (!OpenBucket(file_->SampleAt(i).bucket) || !ReadRaw(&raw)) return;
  if (raw.shared != 0) return void(Fail("the first word of a page is not stored in full"));
  if (Take(raw)) ReachValue();
}

// A key longer than any word: its first bytes' place, less an equal word there.
void BaseCursor::SeekPast(std::string_view key) {
  const std::string_view head = key.substr(0, kKeyBytesMax);
  Seek(head);
  if (valid_ && word() == head) Next();
}

void BaseCursor::Find(std::string_view word) {
  valid_ = false;
  status_ = file_->UseIndex();
  if (!status_.ok() || word.size() > kKeyBytesMax) return;
  BaseProbe probe(file_, word);
  probe.Descend();
  Find(probe);
}

void BaseCursor::Find(const BaseProbe& probe) {
  valid_ = false;
  status_ = Status::Ok();
  if (probe.state() == BaseProbe::State::kDamaged) return void(Fail(probe.fault()));
  if (probe.state() != BaseProbe::State::kAtBucket) return;
  bool equal;
  if (WalkBucket(probe.bucket(), probe.depth(), probe.word(), &equal, true))
    valid_ = equal && ReachValue();
}

// Steps over the bucket at *offset, adds its live words among the first `most` entries to *live,
// and moves *offset to the bucket after it.
bool BaseCursor::CountBucket(uint32_t* offset, unsigned most, uint64_t* live) {
  if (!OpenBucket(*offset)) return false;
  Raw raw;
  while (bucket_.index < bucket_.count) {
    const bool counts = bucket_.index < most;
    if (!ReadRaw(&raw)) return false;
    if (counts) *live += LiveChangeOf(raw.flags);
  }
  *offset = static_cast<uint32_t>(at_ - file_->Section(kEntries));
  return true;
}

Version BaseCursor::CodedVersion(uint64_t code) const {
  if (code >= file_->dictionary_size_) return {};
  return LoadVersion(file_->Section(kVersions) + code * file_->version_bytes());
}

inline uint64_t BaseCursor::VersionCode() const {
  if (bucket_.mode == VersionMode::kFirst) return 0;
  if (bucket_.mode == VersionMode::kShared) return bucket_.shared_version;
  return LoadWidth(bucket_.versions + (bucket_.index - 1) * bucket_.width, bucket_.width);
}

void BaseCursor::ReadErased(WordState* state) const {
  if (bucket_.mode == VersionMode::kRaw) {
    const uint32_t bit = 1u << (bucket_.index - 1);
    if ((bucket_.partial_mask & bit) == 0) return;
    const auto before = static_cast<size_t>(std::popcount(bucket_.erased_mask & (bit - 1)));
    return state->set_erased((bucket_.erased_mask & bit) != 0
                                 ? LoadVersion(bucket_.erased + before * kVersionBytes)
                                 : Version());
  }
  const uint64_t code = VersionCode();
  if (code >= file_->dictionary_size_) return;
  const uint8_t* const extra =
      file_->Section(kVersions) + code * file_->version_bytes() + kVersionBytes;
  if (*extra != 0)
    state->set_erased(file_->header_.version_extra_bytes > 1 ? LoadVersion(extra + 1) : Version());
}

Version BaseCursor::version() const {
  if (bucket_.mode != VersionMode::kRaw) return CodedVersion(VersionCode());
  const unsigned i = bucket_.index - 1;
  const uint8_t* at = bucket_.versions + i * (bucket_.width + 2);
  return {file_->header_.min_time + LoadWidth(at, bucket_.width),
          LoadFixed<uint16_t>(at + bucket_.width)};
}

// The state of an entry of a file with weights.
WordState BaseCursor::WeighedState() const {
  const unsigned i = bucket_.index - 1;
  const Version presence = version();
  const uint64_t weight = bucket_.weights.At(i);
  const WeightBlock& block = bucket_.weights.block();
  if ((block.has_version >> i & 1) == 0) {
    const bool given = weight != 0 || tombstone();
    return {presence, tombstone(), weight, given ? presence : Version()};
  }
  const auto before = static_cast<unsigned>(std::popcount(block.has_version & ((1u << i) - 1)));
  const unsigned width = block.version_width;
  if (width <= kVersionCodeBytesMax) {
    const uint64_t code = LoadWidth(block.versions + before * width, width);
    return {presence, tombstone(), weight, CodedVersion(code)};
  }
  const uint8_t* at = block.versions + before * (width + 2);
  return {presence,
          tombstone(),
          weight,
          {file_->header_.min_time + LoadWidth(at, width), LoadFixed<uint16_t>(at + width)}};
}

}  // namespace trifecta::storage
