#include "storage/scan/ranked_walk.h"

#include <algorithm>
#include <bit>
#include <iterator>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/weight_class.h"
#include "storage/base/word.h"
#include "storage/base/word_head.h"

namespace trifecta::storage {

void RankedWalk::Start(const View* view, std::span<const std::string_view> beginnings,
                       const Place* after, std::string_view typed) {
  view_ = view;
  beginnings_ = beginnings;
  typed_ = typed;
  status_ = Status::Ok();
  queue_.clear();
  has_next_ = goes_on_ = false;
  sources_.clear();
  places_.assign(1, after == nullptr ? Place{UINT64_MAX, {}} : *after);
  lists_.clear();
  nodes_.clear();
  buckets_used_ = 0;
  children_ = children_max_ = 0;
  files_.clear();
  has_deltas_ = false;
  text_.Clear();
  skipped_.clear();
  last_ = {UINT64_MAX, {}};
  in_order_ = true;
  opened_ = 0;
  pause_at_ = kFirstPause;
  given_ = decltype(given_)();  // clear() would keep the buckets of the longest walk
  has_newer_ = !view->active.empty() || (view->frozen != nullptr && !view->frozen->empty());
  has_typed_ = false;
  wants_typed_ = after == nullptr && !typed.empty();
  if (wants_typed_ && has_newer_) FindTyped();
  if (beginnings.empty()) return;
  skips_leads_ = beginnings.front().empty();
  shared_ = SharedLength(beginnings.front(), beginnings.back());
  for (size_t b = 0; b < beginnings.size(); ++b) {
    const std::string_view begin = beginnings[b];
    const std::string_view start = StartOfSearch(begin);
    if (has_newer_) {
      const std::string_view end = text_.Copy(PrefixEnd(begin));
      const size_t first = view->active.IndexFor(start);
      for (size_t i = first; i < view->active.size(); ++i) {
        if (i > first && !view->active[i].low.starts_with(begin)) break;
        AddMemtable(*view->active[i].memtable, true, start, end);
      }
      if (view->frozen != nullptr) AddMemtable(*view->frozen, false, start, end);
    }
    if (!view->tablets.empty() && !AddTablets(b)) return;
  }
}

// A delta is one source for all its slices; Give leaves out what lies in none.
bool RankedWalk::AddTablets(size_t beginning) {
  const TabletMap& tablets = view_->tablets;
  const std::string_view begin = beginnings_[beginning];
  const size_t first = tablets.IndexFor(StartOfSearch(begin));
  for (size_t i = first; i < tablets.size(); ++i) {
    const Tablet& tablet = *tablets[i];
    if (i > first && !tablet.record.low.starts_with(begin)) break;
    has_deltas_ |= !tablet.deltas.empty();
    if (wants_typed_ && has_deltas_ && !FindTypedIn(tablet)) return false;
    for (size_t layer = 0; layer < tablet.layers(); ++layer) {
      if (i > first && tablets.SharesWithPrevious(i, layer)) continue;
      Source source(Kind::kTablet, static_cast<uint32_t>(files_.size()));
      files_.push_back(tablet.layer(layer).get());
      source.value = static_cast<uint32_t>(beginning);
      source.least = i > first && layer == 0 ? std::string_view(tablet.record.low) : begin;
      const uint32_t added = Add(source);
      if (!wants_typed_) {
        Push(WeightMaxOf(tablet, layer), added);
      } else {
        // The first tablet alone can hold what was typed, and mostly it holds all of the answers.
        if (!OpenTablet(added)) return false;
        wants_typed_ = false;
      }
    }
  }
  return true;
}

bool RankedWalk::FindTypedIn(const Tablet& tablet) {
  Lookup typed;
  if (Status status = tablet.Find(typed_, &typed); !status.ok()) return Fail(std::move(status));
  wants_typed_ = false;
  has_typed_ = typed.live();
  weight_ = typed.weight;
  found_ = Add(Source(Kind::kBaseWord));
  return true;
}

// What the memtables say of the typed word counts.
void RankedWalk::FindTyped() {
  const MemtableRecord* const record = view_->FindRecord(typed_, HashBytes(typed_));
  if (record == nullptr) return;
  wants_typed_ = false;
  if (record->tombstone()) return;
  Source source(Kind::kRecord);
  source.least = record->word();
  source.record = record;
  has_typed_ = true;
  weight_ = record->weight();
  found_ = Add(source);
}

// The queue -----------------------------------------------------------------------------------

uint64_t RankedWalk::HeadOf(std::string_view least, uint8_t label) const {
  const std::string_view rest = least.substr(std::min(shared_, least.size()));
  uint64_t head = WordHead(rest);
  if (rest.size() < 8) head |= uint64_t{label} << (56 - 8 * rest.size());
  return head;
}

int RankedWalk::CompareLeast(const Source& a, const Source& b) {
  const size_t common = std::min(a.least.size(), b.least.size());
  if (const int order = a.least.compare(0, common, b.least, 0, common); order != 0) return order;
  const auto next = [common](const Source& source) -> int {
    return source.least.size() > common ? static_cast<uint8_t>(source.least[common]) : source.label;
  };
  if (const int order = next(a) - next(b); order != 0) return order;
  const auto size = [](const Source& source) {
    return source.least.size() + (source.label != 0 ? 1 : 0);
  };
  return size(a) < size(b) ? -1 : size(a) > size(b) ? 1 : 0;
}

// Where bounds and least words are equal, what holds more words than one is opened first.
bool RankedWalk::ComesLater(const Item& a, const Item& b) const {
  if (a.bound != b.bound) return a.bound < b.bound;
  if (a.head != b.head) return a.head > b.head;
  const Source &first = sources_[a.source], &second = sources_[b.source];
  if (const int order = CompareLeast(first, second); order != 0) return order > 0;
  return first.kind > second.kind;
}

void RankedWalk::Push(uint64_t bound, uint32_t source) {
  const Source& from = sources_[source];
  bound = std::min(bound, places_[from.given].weight);
  if (has_next_) {
    queue_.push_back(next_);
    std::push_heap(queue_.begin(), queue_.end(),
                   [this](const Item& a, const Item& b) { return ComesLater(a, b); });
  }
  next_ = {bound, HeadOf(from.least, from.label), source};
  has_next_ = true;
}

bool RankedWalk::Pop(Item* item) {
  if (has_next_ && (queue_.empty() || !ComesLater(next_, queue_.front()))) {
    *item = next_;
    has_next_ = false;
    return true;
  }
  if (queue_.empty()) return false;
  std::pop_heap(queue_.begin(), queue_.end(),
                [this](const Item& a, const Item& b) { return ComesLater(a, b); });
  *item = queue_.back();
  queue_.pop_back();
  return true;
}

bool RankedWalk::Next(Deadline* deadline) {
  if (has_typed_) {
    has_typed_ = false;
    word_ = typed_;
    return true;
  }
  // What the last word came from goes on only now: mostly no further word is asked for.
  if (goes_on_) {
    goes_on_ = false;
    if (sources_[found_from_].kind == Kind::kBucket) {
      PushBucket(found_from_);
    } else if (!PushList(found_from_)) {
      return false;
    }
  }
  if (paused()) pause_at_ *= 2;
  for (Item item; !paused() && status_.ok() && Pop(&item); ++opened_) {
    if (deadline != nullptr && !deadline->Spend(Deadline::kEntrySteps)) [[unlikely]] {
      return Fail(Deadline::Exceeded());
    }
    const uint32_t i = item.source;
    if (!skipped_.empty() && IsSkipped(sources_[i])) continue;
    switch (sources_[i].kind) {
      case Kind::kTablet:
        if (!OpenTablet(i)) return false;
        break;
      case Kind::kSubtrie:
        if (!OpenSubtrie(i)) return false;
        break;
      case Kind::kChildren:
        if (!PushChildren(i, lists_[sources_[i].value].base)) return false;
        break;
      case Kind::kBucket:
        if (TakeFromBucket(i)) return true;
        break;
      case Kind::kMemtable:
        TakeFromNode(i);
        break;
      case Kind::kList:
        if (Give(item.bound, i)) {
          GoOnWith(i);
          return true;
        }
        if (!PushList(i)) return false;
        break;
      case Kind::kBaseWord:
      case Kind::kRecord:
        if (Give(item.bound, i)) return true;
        break;
    }
  }
  return false;
}

// Base files ----------------------------------------------------------------------------------

bool RankedWalk::OpenTablet(uint32_t i) {
  const BaseFile* const file = FileOf(sources_[i]);
  if (Status status = file->UseIndex(); !status.ok()) return Fail(std::move(status));
  children_max_ += 2 * file->entries() + 2;
  const BaseRanking ranking(file);
  const std::string_view begin = beginnings_[sources_[i].value];
  const BaseRanking::Locus locus = ranking.Locate(begin);
  switch (locus.kind) {
    case BaseRanking::Locus::Kind::kNowhere:
      return true;
    case BaseRanking::Locus::Kind::kDamaged:
      return Fail(ranking.Damaged("trie reference out of bounds"));
    case BaseRanking::Locus::Kind::kPartOfBucket:
      return OpenBucket(i, locus.value.payload(), begin.substr(0, locus.depth), begin);
    case BaseRanking::Locus::Kind::kSubtrie:
      break;
  }
  sources_[i].value = locus.value.raw();
  sources_[i].least = begin.substr(0, locus.depth);
  return OpenSubtrie(i);
}

bool RankedWalk::OpenSubtrie(uint32_t i) {
  const TrieValue value(sources_[i].value);
  // The label of a bucket is the least of some, and no part of its path.
  if (value.is_leaf()) {
    return OpenBucket(i, value.payload(), sources_[i].least, sources_[i].least);
  }
  const BaseRanking ranking(FileOf(sources_[i]));
  uint32_t base;
  std::string_view bytes;
  if (!ranking.NodeOf(value, &base, &bytes)) {
    return Fail(ranking.Damaged("trie reference out of bounds"));
  }
  Source& source = sources_[i];
  if (skips_leads_ && source.least.empty() && source.label == 0 && ranking.MayHaveLeads()) {
    // The root's list mixes key spaces. If the root has a path, all keys of the file have a lead.
    return !bytes.empty() || PushChildren(i, base);
  }
  if (source.label != 0 || !bytes.empty()) {
    if (source.least.size() + 1 + bytes.size() > kKeyBytesMax) {
      return Fail(ranking.Damaged("trie path exceeds the maximum word length"));
    }
    char* const path = text_.Room(kKeyBytesMax);
    char* end = path + source.least.size();
    source.least.copy(path, source.least.size());
    if (source.label != 0) *end++ = static_cast<char>(source.label);
    bytes.copy(end, bytes.size());
    source.least = text_.Keep(end + bytes.size());
    source.label = 0;
    if (!skipped_.empty() && IsSkipped(source)) return true;
  } else if (wants_typed_) {
    Lookup typed;
    if (Status status = ranking.FindOwn(base, typed_, &typed); !status.ok()) {
      return Fail(std::move(status));
    }
    has_typed_ = typed.live();
    weight_ = typed.weight;
    found_ = i;
  }
  BestList words;
  if (!ranking.FindBestList(base, &words)) return PushChildren(i, base);
  source.kind = Kind::kList;
  source.value = static_cast<uint32_t>(lists_.size());
  lists_.push_back({words, source.least, base});
  return PushList(i);
}

bool RankedWalk::PushChildren(uint32_t i, uint32_t base) {
  const Source parent = sources_[i];
  const BaseRanking ranking(FileOf(parent));
  const bool skips_leads = skips_leads_ && parent.least.empty();
  bool good = true;
  ranking.ForEachChild(base, [&](uint8_t label, TrieValue value, uint8_t top) {
    good = good && (label != 0 || value.is_leaf());
    // A bucket may also hold greater labels, so Give filters its few keys.
    if (skips_leads && label < kFirstDefaultKey.front() && !value.is_leaf()) return;
    ranking.Fetch(value);
    Source child(Kind::kSubtrie, parent.file);
    child.label = label;
    child.value = value.raw();
    child.least = parent.least;
    child.given = parent.given;
    ++children_;
    Push(WeightClassMax(top), Add(child));
  });
  // A node branches, so there are fewer than two children for each entry: more are met where a trie
  // leads back to itself.
  if (good && children_ <= children_max_) return true;
  return Fail(ranking.Damaged("cycle in the trie"));
}

// Goes on to the next word of the list that was not given yet. At its end the node's children take
// its place, from behind the list's last word.
bool RankedWalk::PushList(uint32_t i) {
  Source& source = sources_[i];
  List& list = lists_[source.value];
  const BaseRanking ranking(FileOf(source));
  while (list.words.Next()) {
    char* const to = text_.Room(kKeyBytesMax + 16);
    list.path.copy(to, list.path.size());
    const char* const end =
        ranking.Decode(list.words.codes(), to + list.path.size(), to + kKeyBytesMax);
    if (end == nullptr) return Fail(ranking.Damaged("cannot decode a top-k list"));
    source.least = text_.Keep(end);
    if (IsGiven(list.words.weight(), source.least, source.given)) continue;
    Push(list.words.weight(), i);
    return true;
  }
  if (!list.words.ok()) return Fail(ranking.Damaged("top-k list out of bounds"));
  if (!IsGiven(list.words.weight(), source.least, source.given)) {
    places_.push_back({list.words.weight(), source.least});
    source.given = static_cast<uint32_t>(places_.size() - 1);
  }
  source.kind = Kind::kChildren;
  source.least = list.path;
  Push(UINT64_MAX, i);
  return true;
}

// The bytes of `path` lead to the bucket.
bool RankedWalk::OpenBucket(uint32_t i, uint32_t offset, std::string_view path,
                            std::string_view beginning) {
  if (buckets_used_ == buckets_.size()) buckets_.emplace_back();
  RankedBucket& bucket = buckets_[buckets_used_];
  Source& source = sources_[i];
  if (Status status = bucket.Open(FileOf(source), offset, path, beginning); !status.ok()) {
    return Fail(std::move(status));
  }
  source.kind = Kind::kBucket;
  source.value = static_cast<uint32_t>(buckets_used_++);
  const Place& given = places_[source.given];
  for (uint32_t rest = bucket.left(); rest != 0; rest &= rest - 1) {
    const auto entry = static_cast<unsigned>(std::countr_zero(rest));
    const bool is_first = wants_typed_ && rest == bucket.left();
    if (bucket.weight(entry) < given.weight && !is_first) continue;
    if (bucket.weight(entry) <= given.weight) {
      char* const word = text_.Room(kKeyBytesMax + 16);
      const char* const end = bucket.Write(entry, word);
      if (end == nullptr) return Fail(bucket.status());
      const std::string_view text(word, end);
      if (is_first && text == typed_) {
        has_typed_ = true;
        weight_ = bucket.weight(entry);
        found_ = i;
        bucket.Drop(entry);
        break;
      }
      if (!IsGiven(bucket.weight(entry), text, source.given)) continue;
    }
    bucket.Drop(entry);
  }
  PushBucket(i);
  return true;
}

void RankedWalk::PushBucket(uint32_t i) {
  RankedBucket& bucket = buckets_[sources_[i].value];
  if (bucket.FindHeaviest()) Push(bucket.weight(bucket.heaviest()), i);
}

// Returns whether the heaviest word of the bucket has become the current one.
bool RankedWalk::TakeFromBucket(uint32_t i) {
  RankedBucket& bucket = buckets_[sources_[i].value];
  const unsigned entry = bucket.heaviest();
  char* const to = text_.Room(kKeyBytesMax + 16);
  const char* const end = bucket.Write(entry, to);
  if (end == nullptr) return Fail(bucket.status());
  Source word(Kind::kBaseWord, sources_[i].file);
  word.least = text_.Keep(end);
  bucket.Drop(entry);
  const uint64_t weight = bucket.weight(entry);
  const uint32_t added = Add(word);
  // The bucket was in front by what its words begin with. Mostly the word itself is, too.
  const Item item = {weight, HeadOf(word.least, 0), added};
  const bool is_next = (!has_next_ || ComesLater(next_, item)) &&
                       (queue_.empty() || ComesLater(queue_.front(), item));
  if (is_next && Give(weight, added)) {
    GoOnWith(i);
    return true;
  }
  PushBucket(i);
  if (!is_next) Push(weight, added);
  return false;
}

// Memtables -----------------------------------------------------------------------------------

void RankedWalk::AddMemtable(const Memtable& memtable, bool newest, std::string_view begin,
                             std::string_view end) {
  Source source(Kind::kMemtable);
  source.newest = newest;
  source.least = begin;
  source.value = static_cast<uint32_t>(nodes_.size());
  nodes_.emplace_back(memtable, begin, end);
  PushNode(Add(source));
}

void RankedWalk::PushNode(uint32_t i) {
  MemtableRanking& node = nodes_[sources_[i].value];
  if (node.FindNext()) Push(WeightClassMax(node.top()), i);
}

void RankedWalk::TakeFromNode(uint32_t i) {
  const uint32_t number = sources_[i].value;
  const MemtableRanking node = nodes_[number];
  nodes_[number].DropNext();
  PushNode(i);
  if (node.is_leaf()) return PushRecord(node.NextRecord(), sources_[i].newest);
  Source child(Kind::kMemtable);
  child.newest = sources_[i].newest;
  child.least = std::max(sources_[i].least, node.LeastOfNext());
  child.record = node.BeyondNext() != nullptr ? node.BeyondNext() : sources_[i].record;
  child.value = static_cast<uint32_t>(nodes_.size());
  nodes_.push_back(node.NextChild());
  PushNode(Add(child));
}

void RankedWalk::PushRecord(const MemtableRecord& record, bool newest) {
  if (record.tombstone() || IsGiven(record.weight(), record.word(), 0)) return;
  Source source(Kind::kRecord);
  source.newest = newest;
  source.least = record.word();
  source.record = &record;
  Push(record.weight(), Add(source));
}

// Answers -------------------------------------------------------------------------------------

std::string_view RankedWalk::SkippedPrefixOf(std::string_view text) const {
  const auto above = skipped_.upper_bound(text);
  return above != skipped_.begin() && text.starts_with(*std::prev(above)) ? *std::prev(above) : "";
}

bool RankedWalk::IsSkipped(const Source& source) const {
  // The `least` of these may be where a tablet begins, which its other words need not begin with.
  if (source.kind == Kind::kTablet || source.kind == Kind::kBucket) return false;
  const std::string_view prefix =
      SkippedPrefixOf(source.kind == Kind::kList ? lists_[source.value].path : source.least);
  return !prefix.empty() &&
         (source.kind != Kind::kMemtable ||
          (source.record != nullptr && source.record->word().starts_with(prefix)));
}

// Makes the source's word the current one. False: it is not the newest of the word, or was given.
bool RankedWalk::Give(uint64_t weight, uint32_t i) {
  const std::string_view word = sources_[i].least;
  if (word == typed_ || (skips_leads_ && HasLead(word))) return false;
  if (!skipped_.empty() && !SkippedPrefixOf(word).empty()) return false;
  if (has_deltas_ && sources_[i].record == nullptr) {
    const Result<bool> is_newest = view_->tablets.For(word).IsNewestIn(FileOf(sources_[i]), word);
    if (!is_newest.ok()) return Fail(is_newest.status());
    if (!*is_newest) return false;
  }
  if (has_newer_ || has_deltas_) {
    const MemtableRecord* const newest = sources_[i].newest || !has_newer_
                                             ? sources_[i].record
                                             : view_->FindRecord(word, HashBytes(word));
    if (newest != sources_[i].record) {
      PushRecord(*newest, true);
      return false;
    }
    // Both a memtable and a base file lead to a word that was written again; and one that is
    // written while the search goes on may come by at two weights.
    if (!given_.insert(word).second) return false;
  }
  in_order_ = in_order_ && ComesFirst(ByWeight(last_.weight, last_.word), ByWeight(weight, word));
  last_ = {weight, word};
  word_ = word;
  weight_ = weight;
  found_ = i;
  return true;
}

Result<WordState> RankedWalk::State() const {
  const Source& source = sources_[found_];
  if (source.record != nullptr) return source.record->state();
  Lookup found;
  if (Status status = view_->tablets.Find(word_, &found); !status.ok()) return status;
  return WordState(found);
}

}  // namespace trifecta::storage
