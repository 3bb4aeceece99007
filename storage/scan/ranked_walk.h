// Gives the live words of a view that begin in some ways, the heaviest first, equal ones in the
// order of bytes: as many as are asked for.
//
// One queue holds the sources of words that are left: tablets, subtries, written lists of best
// words, buckets, parts of memtables, single words. Each has a bound that none of its words
// exceeds, and a word that none comes before. The first source of the queue is opened: what is in
// it takes its place, until a single word is in front of everything. So ten words out of millions
// cost a way down the trie and one list, some 0.2 us; where a list is used up, the node's children
// follow from behind what it has given (best first search over bounds: Hsu and Ottaviano,
// "Space-efficient data structures for top-k completion", 2013, whose tries have no buckets, and
// neither layers nor lists).
//
// The newest layer that has a word has its whole state. A word from an older one is looked for in
// the newer ones, and waits for the turn of the weight that it has there.
//
// A search while others write finds each word that was there all the time, once; of what changes
// meanwhile it may give what was before or after. A word that rises while it is passed comes late:
// see in_order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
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

// One thread, inside one guard of the epoch. Reusable: what one walk has allocated serves the next.
class RankedWalk {
 public:
  RankedWalk() = default;
  RankedWalk(const RankedWalk&) = delete;
  RankedWalk& operator=(const RankedWalk&) = delete;

  struct Place {
    uint64_t weight;
    std::string_view word;
  };

  // Starts with all words that begin with one of `beginnings`, which are in order, and of which
  // none begins with another one. Words that rank before `after`, and that itself, are left out
  // (null: none). The empty beginning means the default collection. All must outlive the walk.
  void Begin(const View* view, std::span<const std::string_view> beginnings, const Place* after) {
    Start(view, beginnings, after, {});
  }
  // The same of the one beginning `typed`: the word that is just that comes first, whatever it
  // weighs, where `after` is null, and else is left out.
  void BeginTyped(const View* view, const std::string_view* typed, const Place* after) {
    Start(view, {typed, 1}, after, *typed);
  }

  // To the next word. False: there is none, or status() says why not, or the walk has paused. Fails
  // with kTimeout if `deadline` (null: none) has passed.
  bool Next(Deadline* deadline = nullptr);
  const Status& status() const { return status_; }
  // So many sources were opened that most words that they led to must be deleted ones. The caller
  // may know a quicker way; Next goes on, up to twice as many.
  bool paused() const { return opened_ == pause_at_; }
  uint64_t opened() const { return opened_; }
  // Until the next call.
  std::string_view word() const { return word_; }
  uint64_t weight() const { return weight_; }
  // Its whole state, which takes a look-up where it comes from a written list.
  Result<WordState> State() const;

  // Whether each word so far ranks behind the one before it.
  bool in_order() const { return in_order_; }

 private:
  enum class Kind : uint8_t {
    kTablet,    // words of a file with one of the beginnings
    kSubtrie,   // what a unit of a trie leads to
    kList,      // the written list of a node
    kChildren,  // the rest of a node, behind its list
    kBucket,
    kMemtable,  // a node of a memtable
    kBaseWord,  // from a base file
    kRecord,    // from a memtable
  };
  struct Source {
    explicit Source(Kind is, uint32_t of = 0) : kind(is), file(of) {}

    Kind kind;
    uint8_t label = 0;    // behind `least`; 0: none
    bool newest = false;  // its words are in no newer layer
    uint32_t file;        // in files_
    // A trie value, or a node's base; or a number in lists_, buckets_ or nodes_.
    uint32_t value = 0;
    uint32_t given = 0;      // in places_: words up to that place are left out
    std::string_view least;  // no word comes before these bytes and the label
    const MemtableRecord* record = nullptr;
  };
  // A node's written list, and what goes on behind it.
  struct List {
    BestList words;
    std::string_view path;
    uint32_t base;
  };
  struct Item {
    uint64_t bound;
    uint64_t head;  // of `least`, behind what all words share
    uint32_t source;
  };

  // Ten words that are there take some dozens; 1,000 take 0.1 ms.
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
  enum class Taken : uint8_t { kNot, kGiven, kFailed };
  Taken TakeFromBucket(uint32_t i);
  void AddMemtable(const Memtable& memtable, bool newest, std::string_view begin,
                   std::string_view end);
  void PushNode(uint32_t i);
  void TakeFromNode(uint32_t i);
  void PushRecord(const MemtableRecord& record, bool newest);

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
  size_t shared_ = 0;         // bytes that all of them share
  std::string_view typed_;    // empty: none is treated apart
  bool wants_typed_ = false;  // what base files have of it is not known yet
  bool has_typed_ = false;    // it is there, and comes next
  std::vector<Item> queue_;   // a heap, the first one in front
  // Beside the heap: the item that was pushed last, since that is mostly the next one to be taken.
  Item next_{};
  bool has_next_ = false;
  std::vector<const BaseFile*> files_;
  bool has_deltas_ = false;  // among them
  std::vector<Source> sources_;
  std::vector<Place> places_;  // the first one: where the page before has ended
  std::vector<List> lists_;
  std::vector<MemtableRanking> nodes_;
  std::vector<RankedBucket> buckets_;
  size_t buckets_used_ = 0;
  uint64_t children_ = 0, children_max_ = 0;  // that were pushed so far
  TextArena text_;

  Status status_;
  std::string_view word_;
  uint64_t weight_ = 0;
  uint32_t found_ = 0;       // the source that it came from
  bool goes_on_ = false;     // a list or bucket has given it, and is in no queue now:
  uint32_t found_from_ = 0;  // this one
  Place last_{};             // what was given last
  bool in_order_ = true;
  uint64_t opened_ = 0, pause_at_ = 0;
  // Where there are memtables: the words so far, and their hashes, which are looked through first.
  std::vector<uint64_t> given_hashes_;
  std::vector<std::string_view> given_;
};

}  // namespace trifecta::storage
