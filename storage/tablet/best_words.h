// The best words of one base file that begin with what was typed, all at once.
//
// Below most nodes of the trie are either so many words that a list of the best is written down, or
// so few, side by side, that the quickest way is to read through all of them, to choose by weight,
// and to decode the chosen ones alone. Neither needs the queue of sources with which a search of
// many layers begins (storage/scan/ranked_walk.h): ten words take 0.4 to 0.8 us from a list, and
// 0.6 to 2 us where there is none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "storage/base/page.h"
#include "storage/match/sort_key.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/base_ranking.h"
#include "storage/tablet/heaviest_items.h"
#include "storage/tablet/ranked_bucket.h"

namespace trifecta::storage {

// One thread. What one call has allocated serves the next.
class BestWords {
 public:
  struct Word {
    uint64_t weight;
    std::string_view text;
  };
  static Word WordOf(const Page& page, size_t i) { return {page.state(i).weight, page.word(i)}; }

  // Goes to where the words of the file are that begin with `typed`. Both must outlive what is
  // asked of them. Calls step() as BaseRanking::Locate does. False: the file's index is damaged,
  // or `typed` is empty and the file may hold other key spaces than the default collection.
  template <typename Step>
  bool Locate(const BaseFile* file, std::string_view typed, const Step& step) {
    file_ = file;
    typed_ = typed;
    if (!file->UseIndex().ok()) return false;
    const BaseRanking ranking(file);
    if (typed.empty() && ranking.MayHaveLeads()) return false;
    locus_ = ranking.Locate(typed, step);
    ranking.Fetch(locus_.value, 4);
    return true;
  }

  // Fills the page with the first `limit` live words there: what was typed itself, then the
  // heaviest, equal ones in the order of bytes; and with up to `spare` more, if they cost little.
  // Their states have weights alone. False: this is not the quick way here, or a part of the file
  // is damaged, which another search will find and report; the page is of no use then.
  bool Find(size_t limit, size_t spare, Page* page);

  // The same with all live words there that weigh `least` or more, but what was typed. False: they
  // are too many, or a part of the file is damaged.
  bool FindFrom(uint64_t least, Page* page);

  // Whether the file has no others than those of the last page.
  bool all() const { return all_; }
  // Whether all words there that come before this one, but for what was typed, are on that page,
  // which is still there.
  bool Knows(const Word& word) const {
    if (all_ || least_ > 0) return all_ || word.weight >= least_;
    return !page_->empty() && !ComesBefore(WordOf(*page_, page_->size() - 1), word);
  }
  static bool ComesBefore(const Word& a, const Word& b) {
    return ComesFirst(ByWeight(a.weight, a.text), ByWeight(b.weight, b.text));
  }

 private:
  // An entry as it is written: where its codes are, and how much of the word
  // before goes on.
  struct Item {
    const uint8_t* codes;
    uint16_t count;
    uint16_t shared;
  };
  // Four times as many as lie below a node without a list (kBestListWords).
  static constexpr size_t kItemsMax = HeaviestItems::kMax;

  bool Collected(uint64_t weight, const char* word, const char* end);
  bool Collect(TrieValue value, uint32_t depth);
  bool CollectFromBucket(uint32_t bucket, uint32_t depth);
  bool ReadList(const BaseRanking& ranking, BestList list, uint32_t base, std::string_view path,
                std::string_view typed, size_t limit);
  bool ReadAll(TrieValue value, uint32_t depth, std::string_view typed);
  bool ReadPart(uint32_t bucket, uint32_t depth, std::string_view typed);
  bool ReadEntries(size_t least, uint32_t* deleted);
  void ReadShortEntries(size_t least);
  bool AddItem(const BaseCursor::Raw& raw);
  void AddWeights(unsigned first, uint32_t deleted);
  bool Choose(std::string_view typed, size_t limit);

  const BaseFile* file_ = nullptr;
  std::string_view typed_;
  BaseRanking::Locus locus_;
  BaseCursor cursor_{nullptr};
  size_t count_ = 0;  // of items
  Item items_[kItemsMax];
  HeaviestItems heaviest_;  // of them
  // On the page, of the chosen ones; others keep what they had before.
  uint16_t place_of_[kItemsMax] = {};
  Page* page_ = nullptr;
  bool all_ = false;    // the file has no others
  uint64_t least_ = 0;  // else, unless it is 0: none of the others is as heavy
  RankedBucket bucket_;
};

}  // namespace trifecta::storage
