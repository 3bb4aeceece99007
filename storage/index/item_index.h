// Reads the inverted index of one collection in a base file or a run.
//
// Items are numbered by rank, best first (Gog, Pibiri and Venturini, "Efficient and Effective Query
// Auto-Completion", 2020), so the first ranks of an intersection are its best results. Tokens are
// sorted, so those that begin with a term are adjacent.
//
// The caller has verified checksums. Bytes that are malformed nevertheless give wrong results, but
// are never read out of bounds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "storage/match/pattern.h"

namespace trifecta::storage {

// A set of ranks: an array or a bitmap (index_format.h). Three bytes after its end can be read.
struct PostingList {
  const char* begin;
  const char* end;
};

// A view of bytes that must outlive it. Immutable and thread-safe.
class ItemIndex {
 public:
  // The part of a BuildItemIndex result for `lead`. Nothing if it has no items there.
  static std::optional<ItemIndex> Find(std::string_view bytes, std::string_view lead);

  // The number of ranks.
  uint32_t size() const { return items_; }
  uint64_t PlaceOf(uint32_t rank) const;

  struct Bound {
    uint64_t weight;
    uint32_t length;
  };
  // Neither this rank nor a later one is better.
  Bound BoundOf(uint32_t rank) const;

  // These append the lists whose union is the items with the tag, with a term that begins with
  // `prefix`, or with a term that the pattern of `typed` matches.
  void AppendTag(std::string_view tag, std::vector<PostingList>* lists) const;
  void AppendPrefix(std::string_view prefix, std::vector<PostingList>* lists) const;
  // Returns the work done, in the steps of Deadline.
  size_t AppendMatches(std::string_view typed, const Pattern& pattern,
                       std::vector<PostingList>* lists) const;

 private:
  ItemIndex() = default;

  std::string_view Token(uint32_t i) const;
  uint32_t LowerBound(std::string_view token) const;
  // The first token after `first` and before `end` that shares fewer than `bytes` with it.
  uint32_t EndOfPrefix(uint32_t first, uint32_t end, size_t bytes) const;
  void AppendList(uint32_t i, std::vector<PostingList>* lists) const;
  // For all tokens that begin with `bytes` bytes of `first`, which is the first of them.
  void AppendRange(uint32_t first, size_t bytes, std::vector<PostingList>* lists) const;

  uint32_t items_ = 0, tokens_ = 0, unions_ = 0;
  std::string_view bounds_, heads_, token_ends_, shared_, token_bytes_, union_keys_, list_ends_,
      lists_, places_;
};

}  // namespace trifecta::storage
