// What a base file says of its best words: docs/internals/disk-format.md, "Tops" and "Best words".
// The order of a search is RankedWalk's (storage/scan/ranked_walk.h); here is only what it reads
// on the way.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <span>
#include <string_view>

#include "storage/base/limits.h"
#include "storage/base/prefetch.h"
#include "storage/tablet/base_file.h"

namespace trifecta::storage {

// The written list of a node: its best words, the first one first.
class BestList {
 public:
  // None.
  BestList() = default;
  explicit BestList(std::string_view bytes)
      : at_(reinterpret_cast<const uint8_t*>(bytes.data())), end_(at_ + bytes.size()) {
    if (at_ < end_) left_ = *at_++;
  }

  // Reads the next word: its weight, and the codes of what follows the node's path. False at the
  // end, and where the list breaks its bounds: then ok() is false.
  bool Next() {
    if (left_ == 0) return false;
    --left_;
    weight_ = Number();
    const uint64_t count = Number();
    ok_ = ok_ && count <= static_cast<uint64_t>(end_ - at_);
    if (!ok_) return false;
    codes_ = {at_, static_cast<size_t>(count)};
    at_ += count;
    return true;
  }
  bool ok() const { return ok_; }
  uint64_t weight() const { return weight_; }
  std::span<const uint8_t> codes() const { return codes_; }

 private:
  // A varint, of which a search reads twenty.
  uint64_t Number() {
    uint64_t number = 0;
    for (unsigned shift = 0; at_ < end_ && shift < 64; shift += 7) {
      const uint8_t byte = *at_++;
      number |= uint64_t{byte & 0x7fu} << shift;
      if (byte < 0x80) return number;
    }
    ok_ = false;
    return 0;
  }

  const uint8_t* at_ = nullptr;
  const uint8_t* end_ = nullptr;
  unsigned left_ = 0;
  bool ok_ = true;
  uint64_t weight_ = 0;
  std::span<const uint8_t> codes_;
};

// A view of a file whose index is in use; any thread.
class BaseRanking {
 public:
  explicit BaseRanking(const BaseFile* file) : file_(*file) {}

  // Where the words are that begin with some bytes: all below a value of the trie, whose path has
  // `depth` bytes, or some of the bucket there.
  struct Locus {
    enum class Kind : uint8_t { kNowhere, kSubtrie, kPartOfBucket, kDamaged };
    Kind kind = Kind::kNowhere;
    TrieValue value;
    uint32_t depth = 0;
  };
  Locus Locate(std::string_view beginning) const;

  // The node at a value that is no leaf, and the bytes on the way to it. False: damaged.
  bool NodeOf(TrieValue value, uint32_t* base, std::string_view* bytes) const {
    *base = value.payload();
    *bytes = {};
    if (!value.is_chain()) return file_.GoodBase(*base);
    BaseFile::Chain chain;
    if (!file_.ReadChain(value, &chain)) return false;
    *base = chain.base;
    *bytes = chain.bytes;
    return true;
  }

  // Calls call(label, value, weight class) for each child in order. No live word below the child is
  // of a greater class.
  template <typename Call>
  void ForEachChild(uint32_t base, Call call) const {
    const DoubleArray& array = file_.array_;
    const uint8_t* const tops = file_.header_.has_weights != 0 ? file_.Section(kTops) : nullptr;
    for (int label = array.FirstChild(base); label != DoubleArray::kNone;
         label = array.ChildAbove(base, static_cast<uint8_t>(label))) {
      const auto byte = static_cast<uint8_t>(label);
      call(byte, array.Child(base, byte), tops == nullptr ? uint8_t{0} : tops[base ^ byte]);
    }
  }

  // Has the memory fetched that is looked at first behind the value, which need not be good.
  void Fetch(TrieValue value) const {
    constexpr int kLineBytes = 64;
    if (!value.is_leaf()) return;
    const uint8_t* const bucket = file_.Section(kEntries) + value.payload();
    Prefetch(bucket);
    Prefetch(bucket + kLineBytes);
  }

  // What the file holds of the word that ends at the node, `word`.
  Status FindOwn(uint32_t base, std::string_view word, Lookup* found) const;

  // Whether the file may hold keys with a lead. Exact unless the whole file is one bucket.
  bool MayHaveLeads() const;

  // False: the node has none.
  bool FindBestList(uint32_t base, BestList* list) const;

  // Writes the word that `codes` stand for behind the bytes before `to`, and gives its end; null:
  // damaged. `end` and 8 bytes beyond must be there.
  char* Decode(std::span<const uint8_t> codes, char* to, const char* end) const {
    return file_.symbols_.Decode(codes.data(), codes.size(), to, end);
  }

  Status Damaged(std::string_view what) const {
    return file_.Damaged(file_.header_.sections[kLabels].offset, what);
  }

 private:
  const BaseFile& file_;
};

inline BaseRanking::Locus BaseRanking::Locate(std::string_view beginning) const {
  using enum Locus::Kind;
  Locus locus{kNowhere, TrieValue(file_.header_.root), 0};
  if (beginning.size() > kKeyBytesMax) return locus;
  const DoubleArray& array = file_.array_;
  // The first few nodes are near the processor. Each later one would wait for memory, but mostly
  // lies in the block of the one before, since nodes are placed in the order of their words. So the
  // whole block is fetched at once: a search for 8 or 16 bytes takes a sixth less time.
  constexpr unsigned kNearNodes = 4;
  uint32_t fetched_block = UINT32_MAX;
  for (unsigned nodes = 0; locus.depth < beginning.size() && !locus.value.is_leaf(); ++nodes) {
    if (locus.value.is_chain()) {
      BaseFile::Chain chain;
      if (!file_.ReadChain(locus.value, &chain)) return {kDamaged, {}, 0};
      const size_t common = std::min(chain.bytes.size(), beginning.size() - locus.depth);
      if (std::memcmp(chain.bytes.data(), beginning.data() + locus.depth, common) != 0) {
        return locus;
      }
      if (common < chain.bytes.size()) break;  // it ends within the chain
      locus.value = TrieValue::Node(chain.base);
      locus.depth += static_cast<uint32_t>(common);
      continue;
    }
    const uint32_t base = locus.value.payload();
    if (!file_.GoodBase(base)) return {kDamaged, {}, 0};
    const auto label = static_cast<uint8_t>(beginning[locus.depth]);
    if (nodes >= kNearNodes && base / DoubleArray::kBlockUnits != fetched_block) {
      fetched_block = base / DoubleArray::kBlockUnits;
      array.FetchBlock(base, label);
    }
    if (array.HasChild(base, label)) {
      locus.value = array.Child(base, label);
      if (locus.value.is_leaf()) break;
      ++locus.depth;
      continue;
    }
    // In the bucket of a lesser label, or nowhere.
    const int below = array.ChildBelow(base, label);
    if (below == DoubleArray::kNone) return locus;
    locus.value = array.Child(base, static_cast<uint8_t>(below));
    if (!locus.value.is_leaf()) return locus;
  }
  locus.kind = locus.value.is_leaf() && locus.depth < beginning.size() ? kPartOfBucket : kSubtrie;
  return locus;
}

}  // namespace trifecta::storage
