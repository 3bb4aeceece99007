// Builds the trie of a base file, and the weight bounds and best lists of its nodes.
//
// The words are cut into buckets along the trie, as in a burst trie (Heinz, Zobel and Williams,
// 2002): a subtree with few words is a bucket, and adjacent light subtrees of a node share
// one. So a lookup never backtracks, and every word of a bucket begins with the path to it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "storage/tablet/base_format.h"
#include "storage/tablet/double_array_builder.h"
#include "storage/tablet/entry_buffer.h"
#include "storage/tablet/symbol_encoder.h"

namespace trifecta::storage {

// A leaf of the trie.
struct BucketRange {
  uint32_t begin, end;  // entries
  uint32_t depth;
  uint32_t unit;  // that points to it
};

class TrieBuilder {
 public:
  // `entries` is not empty. `encoder` codes the words of the best lists.
  TrieBuilder(const EntryBuffer& entries, const SymbolEncoder& encoder);

  // In word order. Each must be given its offset before the sections are read.
  const std::vector<BucketRange>& buckets() const { return buckets_; }
  void SetOffset(const BucketRange& bucket, uint32_t offset) {
    SetValue(bucket.unit, TrieValue::Leaf(offset));
  }

  TrieValue root() const { return root_; }
  const DoubleArrayBuilder& array() const { return array_; }
  const std::string& chains() const { return chains_; }
  const std::vector<uint8_t>& tops() const { return tops_; }
  std::vector<BestSlot> BestTable() const;
  const std::string& best_lists() const { return best_lists_; }

 private:
  static constexpr uint32_t kRootUnit = UINT32_MAX;
  // Entries per minimum in block_shared_.
  static constexpr size_t kBlockEntries = 16;

  // A child of a node.
  struct Group {
    uint32_t begin, end;
    bool is_bucket;
  };
  // The weights of a subtrie.
  struct Best {
    size_t live = 0;
    std::vector<uint32_t> entries;  // the first kBestWords of its live words, best first
  };

  void AddSubtrie(const BucketRange& range, Best* best);
  size_t BranchDepth(size_t begin, size_t end) const;
  size_t NextBranch(size_t first, size_t end, size_t depth) const;
  void PushGroups(size_t begin, size_t end, size_t depth);
  void SetValue(uint32_t unit, TrieValue value);
  void RankBucket(size_t begin, size_t end, Best* best) const;
  void KeepBest(std::vector<uint32_t>* entries) const;
  void PutBestList(uint32_t base, size_t depth, const Best& best);
  void SetTop(uint32_t unit, const Best& best);

  const EntryBuffer& entries_;
  const SymbolEncoder& encoder_;
  const std::span<const uint16_t> shared_;
  std::vector<uint16_t> block_shared_;  // lets scans of shared_ skip whole blocks
  // A stack with the children of the nodes on the current path, and their labels.
  std::vector<Group> groups_;
  std::vector<uint8_t> labels_;

  std::vector<BucketRange> buckets_;
  TrieValue root_;
  DoubleArrayBuilder array_;
  std::string chains_;
  std::vector<uint8_t> tops_;
  std::vector<BestSlot> lists_;  // in the order in which they were written
  std::string best_lists_;
  ParsedTexts parsed_;
};

}  // namespace trifecta::storage
