// Lists the live words of a view that have any of some prefixes, by falling weight and then in byte
// order. It does only the work for as many words as the caller takes. docs/internals/storage.md
// describes views, tablets, tries and buckets.
//
// A priority queue holds the sources of the remaining words: tablets, subtries, buckets, parts of
// memtables, single words, and the lists of best words that a base file stores for large trie
// nodes. Each source has a bound that none of its weights exceeds, and a word that none of its
// words precedes. The walk replaces the first source of the queue by its contents, until a single
// word is first. Ten words out of millions thus cost one descent of the trie and one list, about
// 0.2 us. When a list is used up, the node's children supply the words that rank after it.
//
// This is the best-first search of Hsu and Ottaviano, "Space-efficient data structures for top-k
// completion", 2013, whose tries have no buckets, layers or lists.
//
// The newest layer that has a word has its whole state. A word from an older layer is therefore
// looked up in the newer ones, and is queued again under the weight that it has there.
//
// During concurrent writes, a walk returns each word that exists throughout exactly once. For a
// word that changes, it may return the old or the new state. A word whose weight rises during the
// walk can come too late: see in_order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "storage/base/entry.h"
#include "storage/base/status.h"
#include "storage/base/text_arena.h"
#include "storage/match/deadline.h"
#include "storage/match/sort_key.h"
#include "storage/memtable/memtable.h"
#include "storage/memtable/memtable_ranking.h"
#include "storage/tablet/base_ranking.h"
#include "storage/tablet/ranked_bucket.h"
#include "storage/view/view.h"

namespace trifecta::storage {

// An object is used by one thread, and keeps its memory from walk to walk. The thread must hold one
// Epoch::Guard (storage/memtable/epoch.h) for a whole walk.
class RankedWalk {
 public:
  RankedWalk() = default;
  RankedWalk(const RankedWalk&) = delete;
  RankedWalk& operator=(const RankedWalk&) = delete;

  // A position in the order of the walk, such as the end of the previous page.
  struct Place {
    uint64_t weight;
    std::string_view word;
  };

  // Starts a walk over the words of `view` that begin with one of `beginnings`. These must be
  // sorted, and none may be a prefix of another. The empty one means the whole default collection.
  // Unless `after` is null, the walk has only the words that rank after it. All three arguments
  // must outlive the walk.
  void Begin(const View* view, std::span<const std::string_view> beginnings, const Place* after) {
    Start(view, beginnings, after, {});
  }
  // Does the same for the one prefix `typed`. If `after` is null, the word that equals `typed`
  // comes first, whatever it weighs. Otherwise that word is left out.
  void BeginTyped(const View* view, const std::string_view* typed, const Place* after) {
    Start(view, {typed, 1}, after, *typed);
  }

  // Moves to the next word. Returns false if there is none, if the walk has paused, or if it has
  // failed, which status() tells. It fails with kTimeout once `deadline`, which may be null, has
  // passed.
  bool Next(Deadline* deadline = nullptr);
  const Status& status() const { return status_; }
  // Returns whether Next has stopped after opening so many sources that most of their words must
  // have been deleted. The caller may know a quicker way. Otherwise it calls Next again, which goes
  // on until twice as many are opened.
  bool paused() const { return opened_ == pause_at_; }
  // Returns how many sources the walk has opened.
  uint64_t opened() const { return opened_; }
  // Returns the current word, which is valid until the next call of Next.
  std::string_view word() const { return word_; }
  uint64_t weight() const { return weight_; }
  // Returns the whole state of the current word. That takes a lookup if it came from a stored list.
  Result<WordState> State() const;

  // Leaves out all further words that begin with `prefix`, at a cost that does not depend on their
  // number. No such prefix may begin another one. Returns false if they were left out already.
  bool Skip(std::string_view prefix) { return skipped_.insert(text_.Copy(prefix)).second; }

  // Returns whether each word so far has ranked after the one before it.
  bool in_order() const { return in_order_; }

 private:
  enum class Kind : uint8_t {
    kTablet,    // words of a file with one of the beginnings
    kSubtrie,   // what a unit of a trie leads to
    kList,      // the stored list of a node's best words
    kChildren,  // the words of a node that rank after its list
    kBucket,
    kMemtable,  // a node of a memtable
    kBaseWord,  // from a base file
    kRecord,    // from a memtable
  };
  struct Source {
    explicit Source(Kind is, uint32_t of = 0) : kind(is), file(of) {}

    Kind kind;
    uint8_t label = 0;    // the byte that follows `least`; 0: none
    bool newest = false;  // its words are in no newer layer
    uint32_t file;        // in files_
    // A trie value, or a node's base; or a number in lists_, buckets_ or nodes_.
    uint32_t value = 0;
    uint32_t given = 0;                      // in places_: words up to that place are left out
    std::string_view least;                  // no word comes before these bytes and the label
    const MemtableRecord* record = nullptr;  // of a node of a memtable: one beyond its words
  };
  // A node's stored list, and the node itself, where the walk goes on after the list.
  struct List {
    BestList words;
    std::string_view path;
    uint32_t base;
  };
  // An element of the queue.
  struct Item {
    uint64_t bound;
    uint64_t head;  // the first bytes of `least` after those that all words share
    uint32_t source;
  };

  // Ten live words take a few dozen sources. Opening 1,000 takes 0.1 ms.
  static constexpr uint64_t kFirstPause = 1'000;

  void Start(const View* view, std::span<const std::string_view> beginnings, const Place* after,
             std::string_view typed);
  void FindTyped();
  uint64_t HeadOf(std::string_view least, uint8_t label) const;
  static int CompareLeast(const Source& a, const Source& b);
  bool ComesLater(const Item& a, const Item& b) const;
  void Push(uint64_t bound, uint32_t source);
  bool Pop(Item* item);
  uint32_t Add(const Source& source) {
    sources_.push_back(source);
    return static_cast<uint32_t>(sources_.size() - 1);
  }
  bool Fail(Status status) {
    status_ = std::move(status);
    queue_.clear();
    has_next_ = false;
    return false;
  }

  const BaseFile* FileOf(const Source& source) const { return files_[source.file]; }
  bool AddTablets(size_t beginning);
  bool FindTypedIn(const Tablet& tablet);
  bool OpenTablet(uint32_t i);
  bool OpenSubtrie(uint32_t i);
  bool OpenBucket(uint32_t i, uint32_t offset, std::string_view path, std::string_view beginning);
  bool PushChildren(uint32_t i, uint32_t base);
  bool PushList(uint32_t i);
  void PushBucket(uint32_t i);
  bool TakeFromBucket(uint32_t i);
  void AddMemtable(const Memtable& memtable, bool newest, std::string_view begin,
                   std::string_view end);
  void PushNode(uint32_t i);
  void TakeFromNode(uint32_t i);
  void PushRecord(const MemtableRecord& record, bool newest);

  // Returns the skipped prefix of `text`, or an empty view.
  std::string_view SkippedPrefixOf(std::string_view text) const;
  // Returns true only if all words of the source are skipped.
  bool IsSkipped(const Source& source) const;
  bool Give(uint64_t weight, uint32_t i);
  void GoOnWith(uint32_t i) {
    goes_on_ = true;
    found_from_ = i;
  }
  bool IsGiven(uint64_t weight, std::string_view word, uint32_t given) const {
    const Place& place = places_[given];
    return !ComesFirst(ByWeight(place.weight, place.word), ByWeight(weight, word));
  }

  const View* view_ = nullptr;
  bool has_newer_ = false;  // the memtables hold anything
  std::span<const std::string_view> beginnings_;
  bool skips_leads_ = false;  // the beginning is empty
  size_t shared_ = 0;         // the length of the prefix that all beginnings share
  std::string_view typed_;    // the word that comes first; may be empty
  bool wants_typed_ = false;  // it has yet to be looked up in the base files
  bool has_typed_ = false;    // it exists, and comes next
  std::vector<Item> queue_;   // a heap, the first one in front
  // Beside the heap: the item that was pushed last, since that is mostly the next one to be taken.
  Item next_{};
  bool has_next_ = false;
  std::vector<const BaseFile*> files_;
  bool has_deltas_ = false;  // whether `files_` has a delta file
  std::vector<Source> sources_;
  std::vector<Place> places_;  // the first is where the previous page ended
  std::vector<List> lists_;
  std::vector<MemtableRanking> nodes_;
  std::vector<RankedBucket> buckets_;
  size_t buckets_used_ = 0;
  uint64_t children_ = 0, children_max_ = 0;  // that were pushed so far
  TextArena text_;
  std::set<std::string_view> skipped_;

  Status status_;
  std::string_view word_;
  uint64_t weight_ = 0;
  uint32_t found_ = 0;       // the source of the current word
  bool goes_on_ = false;     // it came from a list or bucket, which must be queued again
  uint32_t found_from_ = 0;  // the index of that list or bucket in `sources_`
  Place last_{};             // the word that was returned last
  bool in_order_ = true;
  uint64_t opened_ = 0, pause_at_ = 0;
  std::unordered_set<std::string_view> given_;  // if there are memtables: the words returned so far
};

}  // namespace trifecta::storage
