#include "storage/scan/first_page.h"

#include <algorithm>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/word_head.h"

namespace trifecta::storage {
namespace {

void AddTo(Page* page, const BestWords::Word& word) {
  page->Add({word.text, WordState::Weighing(word.weight)});
}

// Whether words that begin with `typed` may lie at `end` or behind it, where a range ends.
bool GoesBeyond(std::string_view typed, std::string_view end) {
  return !end.empty() && end.starts_with(typed);
}

}  // namespace

bool FirstPage::Fill(const View& view, std::string_view typed, size_t limit, Page* page) {
  took_long_ = false;
  if (view.tablets.empty()) return false;
  const size_t tablet = view.tablets.IndexFor(StartOfSearch(typed));
  const size_t part = view.active.IndexFor(StartOfSearch(typed));
  if (!view.tablets[tablet]->deltas.empty()) return false;
  if (GoesBeyond(typed, view.tablets.EndOf(tablet)) || GoesBeyond(typed, view.active.EndOf(part))) {
    return false;
  }
  view_ = &view;
  typed_ = typed;
  // The ways down the memtable and the file wait for memory at the same time.
  const Memtable* const active = view.active[part].memtable;
  const bool has_active = !active->empty();
  if (has_active) heavy_.Begin(*active, typed);
  const auto step = [&] {
    if (has_active) heavy_.Step();
  };
  if (!best_.Locate(view.tablets[tablet]->file.get(), typed, step)) return false;
  knows_typed_ = has_typed_ = false;
  newer_.clear();
  newer_heads_ = 0;
  all_newer_ = true;
  others_max_ = 0;
  if (has_active && !AddNewer(nullptr, limit)) return false;
  if (view.frozen != nullptr && !view.frozen->empty()) {
    heavy_.Begin(*view.frozen, typed);
    if (!AddNewer(active, limit)) return false;
  }
  if (newer_.empty() && all_newer_ && !knows_typed_) {
    if (!page->empty()) {
      if (!best_.Find(limit, 0, &known_)) return false;
      for (size_t i = 0; i < known_.size(); ++i) page->Add(known_.entry(i));
      return true;
    }
    if (best_.Find(limit, 0, page)) return true;
    page->Clear();
    return false;
  }

  if (!all_newer_ && !knows_typed_ && !typed.empty()) {
    const MemtableRecord* const record = view.FindRecord(typed, HashBytes(typed));
    knows_typed_ = record != nullptr;
    has_typed_ = knows_typed_ && !record->tombstone();
    if (has_typed_) typed_word_ = {record->weight(), record->word()};
  }
  std::sort(newer_.begin(), newer_.end(),
            [](const Newer& a, const Newer& b) { return BestWords::ComesBefore(a.word, b.word); });
  constexpr size_t kTakesLong = 10;
  took_long_ = newer_.size() > kTakesLong || !all_newer_;
  // A word of the file that was written again mostly comes back as a newer one: few more are
  // needed. Where too many of a list were made lighter, all others are looked for that weigh as
  // much as the last one so far.
  constexpr size_t kSpare = 2;
  if (!best_.Find(limit, kSpare, &known_)) return false;
  if (Merge(limit, page)) return true;
  const bool is_full = merged_.size() + (has_typed_ ? 1 : 0) == limit;
  return best_.FindFrom(is_full ? merged_.back().weight : 0, &known_) && Merge(limit, page);
}

// Takes the heaviest entries of the memtable in which heavy_ has begun, but for those of words that
// the one `above` has, whose entries were taken before. False: they are too many.
bool FirstPage::AddNewer(const Memtable* above, size_t limit) {
  while (heavy_.Step()) {
  }
  if (!heavy_.Find(limit)) return false;
  const bool all_above = all_newer_;
  for (const MemtableRecord* const record : heavy_.records()) {
    const std::string_view word = record->word();
    const bool is_typed = word.size() == typed_.size();
    if (above != nullptr && (is_typed ? knows_typed_ : IsInNewer(word))) continue;
    if (above != nullptr && !all_above) {
      const MemtableRecord* const newest = above->Find(word);
      if (newest != nullptr && IsSince(*newest)) return false;
      if (newest != nullptr) continue;
    }
    if (is_typed) {
      knows_typed_ = true;
      has_typed_ = !record->tombstone();
      typed_word_ = {record->weight(), word};
      continue;
    }
    const uint64_t head = WordHead(word.substr(typed_.size()));
    newer_.push_back({{record->weight(), word}, head, record->tombstone()});
    newer_heads_ |= BitOf(head);
  }
  all_newer_ = all_newer_ && heavy_.all();
  others_max_ = std::max(others_max_, heavy_.others_max());
  return true;
}

// Whether an entry that is not among the heaviest was written since those were taken: it would be
// one of them.
bool FirstPage::IsSince(const MemtableRecord& record) const {
  return !record.tombstone() && record.weight() > others_max_;
}

// Whether the word, which is not the typed one, is among the heaviest newer entries.
bool FirstPage::IsInNewer(std::string_view word) const {
  const uint64_t head = WordHead(word.substr(typed_.size()));
  return (newer_heads_ & BitOf(head)) != 0 &&
         std::any_of(newer_.begin(), newer_.end(), [&](const Newer& newer) {
           return newer.head == head && newer.word.text == word;
         });
}

// Fills the page from the newer entries and what the file has beside them.
bool FirstPage::Merge(size_t limit, Page* page) {
  // 1. What was typed comes first, if it is a word.
  const auto known = [this](size_t i) { return BestWords::WordOf(known_, i); };
  size_t old = 0, newer = 0;
  if (!known_.empty() && known(0).text.size() == typed_.size()) {
    ++old;
    if (!knows_typed_) {
      typed_word_ = {known(0).weight, typed_};
      has_typed_ = true;
    }
  }
  knows_typed_ = true;
  // 2. Then the best of both. Whether a word of the file was written again is asked only where it
  // would be among them.
  const size_t others = limit - (has_typed_ ? 1 : 0);
  merged_.clear();
  while (merged_.size() < others) {
    if (newer < newer_.size() && newer_[newer].deleted) {
      ++newer;
    } else if (old < known_.size() &&
               (newer == newer_.size() || BestWords::ComesBefore(known(old), newer_[newer].word))) {
      const BestWords::Word word = known(old++);
      if (IsInNewer(word.text)) continue;
      const MemtableRecord* const record =
          all_newer_ ? nullptr : view_->FindRecord(word.text, HashBytes(word.text));
      if (record == nullptr) merged_.push_back(word);
      if (record != nullptr && IsSince(*record)) return false;
    } else if (newer < newer_.size()) {
      merged_.push_back(newer_[newer++].word);
    } else {
      break;
    }
  }

  // 3. There must be no others that come before the last one.
  const bool has_all = best_.all() && all_newer_;
  if (!has_all && merged_.size() < others) return false;
  if (!has_all && others > 0) {
    const BestWords::Word& last = merged_.back();
    if (!best_.Knows(last) || (!all_newer_ && last.weight <= others_max_)) return false;
  }
  if (has_typed_) AddTo(page, typed_word_);
  for (const BestWords::Word& word : merged_) AddTo(page, word);
  return true;
}

}  // namespace trifecta::storage
