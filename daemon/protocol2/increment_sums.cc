#include "daemon/protocol2/increment_sums.h"

#include <algorithm>
#include <string_view>
#include <unordered_map>

#include "storage/base/item.h"

namespace trifecta::daemon {
namespace {

uint64_t Sum(uint64_t weight, uint64_t by) { return weight + std::min(by, kWeightMax - weight); }

}  // namespace

IncrementSums::IncrementSums(const WordList& list) {
  std::unordered_map<std::string_view, uint32_t> known;
  known.reserve(list.words.size());
  by_.reserve(list.words.size());
  word_of_.reserve(list.words.size());
  for (size_t i = 0; i < list.words.size(); ++i) {
    const bool given = !list.weights.empty() && list.weights[i] != kNoWeight;
    by_.push_back(given ? list.weights[i] : 1);
    const auto [at, fresh] = known.try_emplace(list.words[i], static_cast<uint32_t>(words_.size()));
    if (fresh) words_.push_back({list.words[i], 0, {}});
    words_[at->second].by = Sum(words_[at->second].by, by_.back());
    if (words_[at->second].value.empty()) words_[at->second].value = list.value(i);
    word_of_.push_back(at->second);
  }
}

void IncrementSums::Answer(std::span<const Lookup> before, std::span<const Lookup> after,
                           std::vector<Written>* done) const {
  std::vector<Written> words;
  for (size_t i = 0; i < words_.size(); ++i) {
    words.push_back({before[i].live(), before[i].live() ? before[i].weight : 0, after[i].blocked,
                     HalfLifeOf(after[i].value.bytes())});
  }
  done->clear();
  done->reserve(by_.size());
  for (size_t i = 0; i < by_.size(); ++i) {
    Written& word = words[word_of_[i]];
    const bool left_out = !after[word_of_[i]].live();
    // A weight that decays is reported with all increments of the list.
    if (word.half_life != 0) {
      word.weight = after[word_of_[i]].weight;
    } else if (!left_out) {
      word.weight = Sum(word.weight, by_[i]);
    }
    done->push_back(word);
    word.existed |= !left_out;
  }
}

}  // namespace trifecta::daemon
