#include "storage/tablet/entry_buffer.h"

#include <algorithm>
#include <array>
#include <utility>

#include "storage/base/coding.h"
#include "storage/base/expiry.h"
#include "storage/base/item.h"
#include "storage/base/word_head.h"

namespace trifecta::storage {

inline char* EntryBuffer::PaddedBytes::Room(size_t count) {
  if (size_ + count + kSymbolBytesMax > capacity_) [[unlikely]] {
    capacity_ = 2 * (size_ + count + kSymbolBytesMax);
    auto larger = std::make_unique_for_overwrite<char[]>(capacity_);
    std::copy_n(bytes_.get(), size_, larger.get());
    bytes_ = std::move(larger);
  }
  return bytes_.get() + size_;
}

inline void EntryBuffer::PaddedBytes::Append(const void* from, size_t count) {
  CopyPadded(Room(count), from, count);
  Keep(count);
}

void EntryBuffer::AddStored(std::string_view word, const WordState& state, StoredValue value,
                            const StoredSuffix& stored) {
  const size_t shared =
      SharedLength({last_, last_length_}, word, std::min(stored.shared, last_length_));
  const size_t length = word.size() - shared;
  std::memcpy(last_ + shared, word.data() + shared, length);
  last_length_ = word.size();
  if (size() % kRestartInterval == 0) text_.Append(last_, shared);
  const size_t code_bytes = stored.shared == shared ? stored.codes.size() : 0;
  rows_.push_back({text_.size(), codes_.size(), static_cast<uint16_t>(length),
                   static_cast<uint16_t>(code_bytes)});
  text_.Append(last_ + shared, length);
  if (code_bytes != 0) codes_.Append(stored.codes.data(), code_bytes);
  suffix_bytes_ += length;
  shared_.push_back(static_cast<uint16_t>(shared));
  flags_.push_back((state.tombstone ? kTombstone : 0) | (state.blocked ? kBlocked : 0) |
                   (value.compressed ? kCameCompressed : 0));
  live_ += state.tombstone ? 0 : 1;
  has_items_ =
      has_items_ || (!value.compressed && IsItemBody(value.bytes) && IsItem(word, value.bytes));
  versions_.Add(state);
  if (!value.bytes.empty() && !value.compressed) NoteExpiry(value.bytes);
  AddWeightAndValue(state, value.bytes);
}

void EntryBuffer::NoteExpiry(std::string_view plain_value) {
  const std::string_view key(last_, last_length_);
  const uint64_t expiry = DueTimeOf(key, plain_value);
  if (expiry == 0) return;
  const bool follows = !expiries_.empty() && expiries_.back().first == expiry;
  expiry_bytes_ += 3 + (follows ? rows_.back().length : TextOf(key).size());
  expiries_.emplace_back(expiry, size() - 1);
}

inline void EntryBuffer::AddWeightAndValue(const WordState& state, std::string_view value) {
  if (state.weight != 0 || VersionDictionary::HasWeightVersion(state)) {
    if (weights_.size() + 1 < size()) weights_.resize(size() - 1);
    weights_.push_back(state.weight);
    if (!state.tombstone) weight_max_ = std::max(weight_max_, state.weight);
  }
  if (value.empty() && state.stamp.empty()) return;
  value_ends_.resize(size() - 1, static_cast<uint32_t>(values_.size()));
  values_.append(value);
  if (!state.stamp.empty()) {
    PutFixed(&values_, state.stamp.bits);
    flags_.back() |= kHasStamp;
  }
  value_ends_.push_back(static_cast<uint32_t>(values_.size()));
}

void EntryBuffer::Recode(ValueDictionary dictionary,
                         const std::function<StoredValue(size_t i)>& value_of) {
  std::string values;
  values.reserve(values_.size());
  std::vector<uint32_t> ends(value_ends_.size());
  for (size_t i = 0; i < ends.size(); ++i) {
    const size_t size = ValueWithoutStamp(i).size();
    if (size != 0) {
      const StoredValue recoded = value_of(i);
      values.append(recoded.bytes);
      flags_[i] = (flags_[i] & ~kCameCompressed) | (recoded.compressed ? 0 : kPlainValue);
    }
    ends[i] = static_cast<uint32_t>(values.append(value(i).substr(size)).size());
  }
  values_.swap(values);
  value_ends_.swap(ends);
  dictionary_ = std::move(dictionary);
}

void EntryBuffer::Encode(const SymbolEncoder& encoder, bool keeps_codes) {
  if (!keeps_codes) codes_.Clear();
  std::array<std::string_view, ParsedTexts::kTextsMax> texts;
  std::array<Row*, ParsedTexts::kTextsMax> rows{};
  ParsedTexts parsed;
  for (size_t i = 0; i < size();) {
    size_t count = 0;
    for (; i < size() && count < texts.size(); ++i) {
      texts[count] = suffix(i);
      rows[count] = &rows_[i];
      count += !keeps_codes || rows_[i].code_bytes == 0 ? 1 : 0;
    }
    encoder.parser().Parse(std::span(texts).first(count), &parsed);
    for (size_t at = 0; at < count; ++at) {
      auto* const to = reinterpret_cast<uint8_t*>(codes_.Room(2 * parsed[at].size()));
      rows[at]->codes = codes_.size();
      rows[at]->code_bytes = static_cast<uint16_t>(encoder.WriteCodes(parsed[at], to) - to);
      codes_.Keep(rows[at]->code_bytes);
    }
  }
}

void EntryBuffer::Clear() {
  rows_.clear();
  shared_.clear();
  flags_.clear();
  text_.Clear();
  codes_.Clear();
  versions_.Clear();
  weights_.clear();
  value_ends_.clear();
  values_.clear();
  expiries_.clear();
  suffix_bytes_ = expiry_bytes_ = weight_max_ = last_length_ = 0;
  has_items_ = false;
  live_ = replacing_ = 0;
  dictionary_ = {};
}

std::string_view EntryBuffer::Word(size_t i, WordRoom& room) const {
  const size_t length = size_t{shared_[i]} + rows_[i].length;
  for (size_t missing = length; missing > 0; --i) {
    const size_t from = i % kRestartInterval == 0 ? 0 : shared_[i];
    if (from >= missing) continue;
    std::memcpy(room + from, text_.data() + rows_[i].text - shared_[i] + from, missing - from);
    missing = from;
  }
  std::memset(room + length, 0, kSymbolBytesMax);
  return {room, length};
}

}  // namespace trifecta::storage
