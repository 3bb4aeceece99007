#include "tests/bench/common/store_writer.h"

#include <algorithm>
#include <chrono>

#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

uint64_t Now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const auto time = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  return static_cast<uint64_t>(time) << 16;
}

}  // namespace

std::unique_ptr<storage::Store> OpenStore(const std::string& folder,
                                          storage::StoreOptions options) {
  options.folder = folder;
  return Must(storage::Store::Open(options));
}

void StoreWriter::Write(std::span<const std::string_view> words, std::span<const uint64_t> weights,
                        bool tombstone) {
  last_.time = std::max(last_.time + 1, Now());
  entries_.clear();
  for (size_t i = 0; i < words.size(); ++i) {
    entries_.push_back(weights.empty() ? Entry(words[i], last_, tombstone)
                                       : Entry(words[i], WordState::Added(last_, weights[i])));
  }
  outcomes_.resize(entries_.size());
  Must(store_->Write(entries_, outcomes_));
}

}  // namespace trifecta::bench
