#include "storage/tablet/best_words.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "storage/base/limits.h"
#include "storage/base/weight_class.h"
#include "storage/tablet/bucket_entry.h"

namespace trifecta::storage {
namespace {

// For any word, and for what decoding writes behind it.
constexpr size_t kWordRoom = kKeyBytesMax + 16;

// Copies a text behind which 32 bytes can be read and written. Most are short: to copy as many of
// each takes less time than to foretell how many they have.
void CopyShort(const char* from, size_t bytes, char* to) {
  constexpr size_t kAtOnce = 32;
  std::memcpy(to, from, kAtOnce);
  if (bytes > kAtOnce) [[unlikely]]
    std::memcpy(to + kAtOnce, from + kAtOnce, bytes - kAtOnce);
}

}  // namespace

bool BestWords::Find(size_t limit, size_t spare, Page* page) {
  const size_t from_list = limit <= kBestWords ? std::min(limit + spare, kBestWords) : 0;
  limit += spare;
  least_ = 0;
  page_ = page;
  page->Clear();
  all_ = false;
  const BaseRanking ranking(file_);
  const BaseRanking::Locus locus = locus_;
  const std::string_view typed = typed_;
  cursor_.file_ = file_;
  cursor_.at_ = cursor_.checked_ = nullptr;
  count_ = 0;
  heaviest_.Clear();
  switch (locus.kind) {
    case BaseRanking::Locus::Kind::kNowhere:
      all_ = true;
      return true;
    case BaseRanking::Locus::Kind::kDamaged:
      return false;
    case BaseRanking::Locus::Kind::kPartOfBucket:
      return ReadPart(locus.value.payload(), locus.depth, typed) && Choose(typed, limit);
    case BaseRanking::Locus::Kind::kSubtrie:
      break;
  }
  if (!typed.empty()) std::memcpy(cursor_.word_, typed.data(), locus.depth);
  if (!locus.value.is_leaf()) {
    uint32_t base;
    std::string_view bytes;
    BestList list;
    if (!ranking.NodeOf(locus.value, &base, &bytes)) return false;
    ranking.FetchChildren(base);
    if (from_list > 0 && ranking.FindBestList(base, &list)) {
      if (!cursor_.Append(locus.depth, bytes)) return false;
      return ReadList(ranking, list, base, {cursor_.word_, locus.depth + bytes.size()}, typed,
                      from_list);
    }
  }
  return ReadAll(locus.value, locus.depth, typed) && Choose(typed, limit);
}

bool BestWords::FindFrom(uint64_t least, Page* page) {
  page_ = page;
  page->Clear();
  all_ = least == 0;
  least_ = least;
  using enum BaseRanking::Locus::Kind;
  if (locus_.kind == kNowhere) return true;
  if (locus_.kind == kDamaged) return false;
  if (!typed_.empty()) std::memcpy(cursor_.word_, typed_.data(), locus_.depth);
  if (!Collect(locus_.value, locus_.depth)) return false;
  page->Sort([](const Entry& a, const Entry& b) {
    return ComesBefore({a.weight, a.word}, {b.weight, b.word});
  });
  return true;
}

// Adds the words below a value of the trie, to which the first `depth` bytes of the cursor's word
// lead. What is lighter is not gone to.
bool BestWords::Collect(TrieValue value, uint32_t depth) {
  if (value.is_leaf()) return CollectFromBucket(value.payload(), depth);
  const BaseRanking ranking(file_);
  uint32_t base;
  std::string_view bytes;
  if (!ranking.NodeOf(value, &base, &bytes) || !cursor_.Append(depth, bytes)) return false;
  depth += static_cast<uint32_t>(bytes.size());
  BestList list;
  if (ranking.FindBestList(base, &list)) {
    size_t heavy = 0;
    for (BestList words = list; words.Next() && words.weight() >= least_;) ++heavy;
    for (size_t i = 0; heavy < kBestWords && i < heavy && list.Next(); ++i) {
      char* const to = page_->Room(kWordRoom);
      std::memcpy(to, cursor_.word_, depth);
      const char* const end = ranking.Decode(list.codes(), to + depth, to + kKeyBytesMax);
      if (!Collected(list.weight(), to, end)) return false;
    }
    // Where all of the list are that heavy, others may be.
    if (heavy < kBestWords) return list.ok();
  }
  bool good = true;
  ranking.ForEachChild(base, [&](uint8_t label, TrieValue child, uint8_t top) {
    if (!good || WeightClassMax(top) < least_) return;
    const auto byte = static_cast<char>(label);
    good = child.is_leaf() ? CollectFromBucket(child.payload(), depth)
                           : cursor_.Append(depth, {&byte, 1}) && Collect(child, depth + 1);
  });
  return good;
}

bool BestWords::CollectFromBucket(uint32_t bucket, uint32_t depth) {
  if (!bucket_.Open(file_, bucket, {cursor_.word_, depth}, typed_).ok()) return false;
  for (uint32_t rest = bucket_.left(); rest != 0; rest &= rest - 1) {
    const auto i = static_cast<unsigned>(std::countr_zero(rest));
    if (bucket_.weight(i) < least_) continue;
    char* const to = page_->Room(kWordRoom);
    if (!Collected(bucket_.weight(i), to, bucket_.Write(i, to))) return false;
  }
  return true;
}

// Keeps the word that was decoded into the page's room; `end` is null where that has failed.
bool BestWords::Collected(uint64_t weight, const char* word, const char* end) {
  constexpr size_t kMost = 128;
  if (end == nullptr) return false;
  const auto bytes = static_cast<size_t>(end - word);
  if (bytes == typed_.size()) return true;
  if (page_->size() == kMost) return false;
  page_->Keep(bytes, WordState::Weighing(weight));
  return true;
}

// Gives the words of the node's list, and before them what was typed, if that is a word.
bool BestWords::ReadList(const BaseRanking& ranking, BestList list, uint32_t base,
                         std::string_view path, std::string_view typed, size_t limit) {
  Page& page = *page_;
  if (path.size() == typed.size() && ranking.HasOwn(base)) {
    // What was typed may itself be in the list, which is at hand.
    Lookup own;
    for (BestList words = list; !own.known && words.Next();) {
      if (!words.codes().empty()) continue;
      own.known = true;
      own.weight = words.weight();
    }
    if (!own.known && !ranking.FindOwn(base, typed, &own).ok()) return false;
    if (own.live()) page.Add({typed, WordState::Weighing(own.weight)});
  }
  const bool has_typed = !page.empty();
  while (page.size() < limit && list.Next()) {
    if (has_typed && list.codes().empty()) continue;
    char* const word = page.Room(kWordRoom);
    CopyShort(path.data(), path.size(), word);
    const char* const end = ranking.Decode(list.codes(), word + path.size(), word + kKeyBytesMax);
    if (end == nullptr) return false;
    page.Keep(static_cast<size_t>(end - word), WordState::Weighing(list.weight()));
  }
  return list.ok();
}

bool BestWords::AddItem(const BaseCursor::Raw& raw) {
  if (raw.shared > kKeyBytesMax || raw.count > UINT16_MAX) return false;
  items_[count_++] = {raw.codes, static_cast<uint16_t>(raw.count),
                      static_cast<uint16_t>(raw.shared)};
  return true;
}

// Reads on in the open bucket, up to the first entry that shares less than `least` bytes with the
// one before it, and adds a bit to *deleted for each entry that is.
bool BestWords::ReadEntries(size_t least, uint32_t* deleted) {
  BaseCursor::Open& bucket = cursor_.bucket_;
  while (bucket.index < bucket.count) {
    if (!bucket.has_flags) ReadShortEntries(least);
    if (bucket.index == bucket.count) break;
    BaseCursor::Raw raw;
    if (!cursor_.ReadRaw(&raw)) return false;
    if (raw.shared < least) break;
    if (!AddItem(raw)) return false;
    *deleted |= uint32_t{(raw.flags & kTombstone) != 0} << (bucket.index - 1);
  }
  return true;
}

// The same up to the first entry whose head is followed by a varint.
void BestWords::ReadShortEntries(size_t least) {
  BaseCursor::Open& bucket = cursor_.bucket_;
  const EntryHeads& heads = file_->entry_heads_;
  const uint32_t depth = bucket.depth;
  const uint8_t* at = cursor_.at_;
  const uint8_t* const checked = cursor_.checked_;
  Item* item = items_ + count_;
  const Item* const end = item + (bucket.count - bucket.index);
  for (; item != end && checked - at > EntryHead::kCountMask; ++item) {
    const EntryHead& head = heads[*at];
    const uint32_t count = head.count(), shared = depth + head.shared;
    if (head.Has(EntryHead::kSharedFollows | EntryHead::kCountFollows) || shared < least) break;
    ++at;
    *item = {head.CodesAt(at), static_cast<uint16_t>(count), static_cast<uint16_t>(shared)};
    at += head.BytesInEntry(count);
  }
  cursor_.at_ = at;
  bucket.index = bucket.count - static_cast<unsigned>(end - item);
  count_ = static_cast<size_t>(item - items_);
}

// The weights of the items that have none yet: the entries of the open bucket from `first` on.
void BestWords::AddWeights(unsigned first, uint32_t deleted) {
  const bool has_weights = file_->header_.has_weights != 0;
  const auto end = static_cast<unsigned>(first + count_ - heaviest_.count());
  heaviest_.Add(has_weights ? &cursor_.bucket_.weights.block() : nullptr, first, end, deleted);
}

// Reads the entries below a value of the trie, to which the first `depth` bytes of the cursor's
// word lead. They lie in buckets one behind the other.
bool BestWords::ReadAll(TrieValue value, uint32_t depth, std::string_view typed) {
  const bool is_one_bucket = value.is_leaf();
  // Some 60 entries lie here. That their memory is fetched at once saves a tenth of the time.
  constexpr int kLines = 10;
  if (!cursor_.DescendAlong(BaseCursor::Edge::kFirst, &value, &depth)) return false;
  BaseRanking(file_).Fetch(value, kLines);
  if (!cursor_.EnterBucket(value.payload(), depth)) return false;
  for (;;) {
    BaseCursor::Raw raw;
    if (!cursor_.ReadRaw(&raw)) return false;
    if (raw.shared < typed.size() && count_ > 0) {
      // Another subtrie begins, or a page, whose first word is whole.
      char word[kKeyBytesMax + 16];
      if (raw.shared > 0) return true;
      const char* const end =
          file_->symbols_.Decode(raw.codes, raw.count, word, word + kKeyBytesMax);
      if (end == nullptr) return false;
      if (!std::string_view(word, end).starts_with(typed)) return true;
    }
    if (!heaviest_.HasRoomFor(cursor_.bucket_.count)) return false;
    uint32_t deleted = (raw.flags & kTombstone) != 0 ? 1 : 0;
    if (!AddItem(raw) || !ReadEntries(0, &deleted)) return false;
    AddWeights(0, deleted);
    const auto next = static_cast<uint64_t>(cursor_.at_ - file_->Section(kEntries));
    if (is_one_bucket || next >= file_->SectionBytes(kEntries)) return true;
    if (!cursor_.OpenBucket(static_cast<uint32_t>(next))) return false;
  }
}

// Reads the entries of a bucket that begin so.
bool BestWords::ReadPart(uint32_t bucket, uint32_t depth, std::string_view typed) {
  bool equal;
  if (!cursor_.WalkBucket(bucket, depth, typed, &equal)) return false;
  if (!cursor_.valid_ || !cursor_.word().starts_with(typed)) return true;
  const unsigned first = cursor_.bucket_.index - 1;
  // The cursor has its word already: nothing of it is to be decoded.
  uint32_t deleted = uint32_t{(cursor_.flags_ & kTombstone) != 0} << first;
  if (!AddItem({cursor_.length_, nullptr, 0, 0}) || !ReadEntries(typed.size(), &deleted)) {
    return false;
  }
  AddWeights(first, deleted);
  return true;
}

// Decodes the `limit` best of the items; the cursor's word leads to the first item.
bool BestWords::Choose(std::string_view typed, size_t limit) {
  all_ = heaviest_.live() <= limit;
  if (heaviest_.live() == 0) return true;
  char* const word = cursor_.word_;
  const auto decode = [&](const Item& item) -> const char* {
    return file_->symbols_.Decode(item.codes, item.count, word + item.shared, word + kKeyBytesMax);
  };
  // 1. The first item may be what was typed, which comes first whatever it weighs.
  const char* last_end = decode(items_[0]);
  if (last_end == nullptr) return false;
  const std::span<const HeaviestItems::Rank> best =
      heaviest_.Find(limit, last_end == word + typed.size());

  // 2. Which items these words are made of: of each, those before it that have bytes of it. Nothing
  // here branches by what the items are, since that cannot be foretold.
  constexpr size_t kBits = 64;
  uint64_t chosen[kItemsMax / kBits] = {};
  size_t end = 0;
  for (size_t i = 0; i < best.size(); ++i) {
    const size_t item = best[i].item();
    chosen[item / kBits] |= uint64_t{1} << (item % kBits);
    place_of_[item] = static_cast<uint16_t>(i);
    end = std::max(end, item + 1);
  }
  uint64_t needed[kItemsMax / kBits] = {};
  if (best.size() == count_ && count_ < kBits) {
    needed[0] = (uint64_t{1} << count_) - 1;
  } else {
    uint32_t need = 0;
    for (size_t i = end; i-- > 0;) {
      const uint32_t shared = items_[i].shared;
      need |= uint32_t{0} - static_cast<uint32_t>(chosen[i / kBits] >> (i % kBits) & 1);
      needed[i / kBits] |= uint64_t{need > shared} << (i % kBits);
      need = std::min(need, shared);
    }
  }

  // 3. Decodes them in order, each over the one before. What is no answer goes behind the last one.
  Page& page = *page_;
  page.Resize(best.size());
  for (size_t group = 0; group * kBits < end; ++group) {
    for (uint64_t rest = needed[group]; rest != 0; rest &= rest - 1) {
      const size_t i = group * kBits + static_cast<size_t>(std::countr_zero(rest));
      if (i > 0 && word + items_[i].shared > last_end) return false;
      last_end = decode(items_[i]);
      if (last_end == nullptr) return false;
      const size_t places[] = {best.size(), place_of_[i]};
      const size_t place = places[chosen[group] >> (i % kBits) & 1];
      const auto bytes = static_cast<size_t>(last_end - word);
      CopyShort(word, bytes, page.Room(kWordRoom));
      page.KeepAt(place, bytes, WordState::Weighing(best.data()[place].weight()));
    }
  }
  return true;
}

}  // namespace trifecta::storage
