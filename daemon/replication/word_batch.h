// The words of one write, each once, with their weights, in memory of the batch's own: the
// operation outlives the request that brought them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/entry.h"

namespace trifecta::replication {

class WordBatch {
 public:
  // `weights` is empty where no word is given one, else has one for each word, or kNoWeight. Of a
  // word that comes twice the last weight given stays. `values` is empty or has one for each word,
  // and the last one stays, also if it is empty.
  explicit WordBatch(std::span<const std::string_view> words,
                     std::span<const uint64_t> weights = {}, std::span<const Value> values = {});

  size_t size() const { return ends_.size(); }
  // The words given, by their numbers here: a word given again has that of the first time.
  const std::vector<uint32_t>& given() const { return given_; }
  // In the order in which they were given first; valid as long as the batch.
  std::string_view word(uint32_t i) const {
    const uint32_t begin = i == 0 ? 0 : ends_[i - 1];
    return std::string_view(bytes_).substr(begin, ends_[i] - begin);
  }
  uint64_t weight(uint32_t i) const { return weights_.empty() ? kNoWeight : weights_[i]; }
  Value value(uint32_t i) const { return values_.empty() ? Value() : values_[i]; }

 private:
  std::string bytes_;
  std::vector<uint32_t> ends_;
  std::vector<uint64_t> weights_;  // empty: none has one
  std::vector<Value> values_;      // likewise
  std::vector<uint32_t> given_;
};

}  // namespace trifecta::replication
