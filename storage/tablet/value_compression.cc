#include "storage/tablet/value_compression.h"

#include <string>
#include <utility>
#include <vector>

#include "storage/tablet/value_encoder.h"

namespace trifecta::storage {
namespace {

class ValueCompression {
 public:
  ValueCompression(const BaseFile* donor, EntryBuffer* entries)
      : donor_(donor), entries_(*entries) {
    for (uint32_t i = 0; i < entries_.size(); ++i) {
      const size_t size = entries_.ValueWithoutStamp(i).size();
      if (!entries_.compressed(i) && size < kCompressibleBytesMin) continue;
      candidates_.push_back(i);
      bytes_ += size;
      if (!entries_.compressed(i)) plain_bytes_ += size;
    }
  }

  Status Run() {
    if (DictionaryBytesFor(bytes_) == 0 && plain_bytes_ == bytes_) return Status::Ok();
    ValueDictionary dictionary;
    if (donor_ != nullptr) {
      const Result<std::string_view> bytes = donor_->Dictionary();
      if (!bytes.ok()) return bytes.status();
      dictionary = {std::string(*bytes), donor_->header().dictionary_cost};
    }
    const bool is_new = !Fits(dictionary) && Train(&dictionary);
    if (dictionary.bytes.empty()) return status_;
    ValueEncoder encoder(dictionary.bytes);
    entries_.Recode(std::move(dictionary), [&](size_t i) -> StoredValue {
      if (entries_.compressed(i) && !is_new) return {entries_.ValueWithoutStamp(i), true};
      const std::string_view plain = Plain(i), compressed = encoder.Compress(plain);
      return {compressed.empty() ? plain : compressed, !compressed.empty()};
    });
    return status_;
  }

 private:
  static constexpr size_t kProbeBytes = 32 << 10;

  // Valid until the next call.
  std::string_view Plain(size_t i) {
    if (!entries_.compressed(i)) return entries_.ValueWithoutStamp(i);
    plain_ = donor_->Decompress(entries_.ValueWithoutStamp(i), &status_);
    return plain_.bytes();
  }

  // About `bytes` of values, evenly spread. The next call takes others.
  std::vector<std::string> Sample(size_t bytes) {
    constexpr uint32_t kGoldenStep = 0x9e3779b9;
    std::vector<std::string> sample;
    for (size_t taken = 0; taken < bytes && sample.size() < candidates_.size();) {
      position_ += kGoldenStep;
      taken += sample.emplace_back(Plain(candidates_[position_ * candidates_.size() >> 32])).size();
    }
    return sample;
  }

  bool Fits(const ValueDictionary& dictionary) {
    constexpr uint64_t kTolerancePercent = 115;
    const size_t affordable = DictionaryBytesFor(bytes_);
    if (affordable == 0) return true;
    // Training returns fewer bytes than asked if the values are very much alike.
    if (2 * dictionary.bytes.size() <= affordable && 2 * plain_bytes_ > bytes_) return false;
    return 100 * ValueEncoder(dictionary.bytes).CostOf(Sample(kProbeBytes)) <=
           kTolerancePercent * dictionary.cost;
  }

  bool Train(ValueDictionary* dictionary) {
    constexpr size_t kSampleFactor = 16;
    const size_t size = DictionaryBytesFor(bytes_);
    std::string bytes = TrainDictionary(Sample(kSampleFactor * size), size);
    if (bytes.empty()) return false;
    dictionary->cost = ValueEncoder(bytes).CostOf(Sample(kProbeBytes));
    dictionary->bytes = std::move(bytes);
    return true;
  }

  const BaseFile* const donor_;
  EntryBuffer& entries_;
  std::vector<uint32_t> candidates_;      // entries whose values are worth compressing
  uint64_t bytes_ = 0, plain_bytes_ = 0;  // of those, as they are stored now
  uint32_t position_ = 0;                 // of the last sample, as a fraction of 2^32
  Value plain_;
  Status status_;
};

}  // namespace

Status CompressValues(const BaseFile* donor, EntryBuffer* entries) {
  return entries->values().empty() ? Status::Ok() : ValueCompression(donor, entries).Run();
}

}  // namespace trifecta::storage
