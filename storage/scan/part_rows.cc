#include "storage/scan/part_rows.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <cstring>
#include <utility>

#include "storage/index/number_column.h"

namespace trifecta::storage {
namespace {

constexpr size_t kPostingsPerStep = 4, kCacheSteps = 20;

}  // namespace

void NormalizeSpans(std::vector<WordSpan>* spans, size_t first) {
  const auto begin = spans->begin() + static_cast<ptrdiff_t>(first);
  std::sort(begin, spans->end(), [](WordSpan a, WordSpan b) {
    return a.begin != b.begin ? a.begin < b.begin : a.end > b.end;
  });
  auto end = begin;
  for (auto span = begin; span != spans->end(); ++span) {
    if (!span->empty() && (end == begin || span->begin >= end[-1].end)) *end++ = *span;
  }
  spans->erase(end, spans->end());
}

uint64_t PostingsOf(std::span<const WordSpan> words) {
  uint64_t postings = 0;
  for (const WordSpan& span : words) postings += span.postings();
  return postings;
}

void PartRows::ChargeLookups() {
  constexpr size_t kNodeSteps = 5;
  arena_.Spend(kNodeSteps * (trie_.visits() - std::exchange(charged_visits_, trie_.visits())));
}

Rows PartRows::OfWords(std::span<const WordSpan> words, WordFlag flag) {
  constexpr uint64_t kPostingsWorthKeeping = 192;
  const uint64_t postings = PostingsOf(words);
  if (postings == 0) return {};
  if (postings + 8 * words.size() < kPostingsWorthKeeping) return Unite(words, flag);
  const std::string key = std::string(1, static_cast<char>(flag)).append(BytesOf(words));
  return Remember(Kind::kWords, key, [&] { return Unite(words, flag); });
}

Rows PartRows::Unite(std::span<const WordSpan> words, WordFlag flag) {
  if (const auto list = words.size() == 1 ? part_.FindUnion(words[0], flag) : std::nullopt)
    return OfLists({&*list, 1});
  for (const WordSpan& span : words)
    part_.segment->Prefetch(part_.postings + span.begin * PostingBytes(part_.rows));
  const RowArena::Union rows = arena_.BeginUnion(BlocksOf(part_.rows));
  for (const WordSpan& span : words) {
    if (const std::optional<PostingCursor> list = part_.FindUnion(span, flag)) {
      Add(*list, rows);
    } else if (arena_.Spend(2 + span.postings() / kPostingsPerStep)) {
      part_.VisitPostings(span, [rows, flag, last = part_.rows - 1](uint32_t posting) {
        rows.Add(std::min(posting >> kWordFlagBits, last), (posting & flag) == flag);
      });
    }
  }
  return rows.Take();
}

Rows PartRows::OfTokens(char mark, std::span<const std::string> tokens) {
  std::string key(1, mark);
  for (const std::string& token : tokens) PutBytes(&key, token);
  return Remember(Kind::kTokens, key, [&] {
    PostingLists lists;
    trie_.AppendEach(mark, tokens, !HasUnions(mark), &lists);
    ChargeLookups();
    return OfLists(lists);
  });
}

Rows PartRows::OfLists(std::span<const PostingCursor> lists) {
  if (lists.empty()) return {};
  if (lists.size() == 1 && lists[0].is_bitmap()) return {lists[0].bitmap().data(), part_.rows};
  const RowArena::Union rows = arena_.BeginUnion(BlocksOf(part_.rows));
  for (const PostingCursor& list : lists) Add(list, rows);
  return rows.Take();
}

void PartRows::Add(PostingCursor list, const RowArena::Union& rows) {
  if (list.is_bitmap()) return rows.Add(Rows(list.bitmap().data(), part_.rows));
  if (!arena_.Spend(2 + list.count() / kPostingsPerStep)) return;
  list.Start();
  list.VisitBelow(part_.rows, [rows](uint32_t rank) { rows.Add(rank); });
}

std::string_view PartRows::KeyOf(Kind kind, std::string_view key) {
  key_.clear();
  PutVarint(&key_, part_.segment->serial());
  PutVarint(&key_, part_.first_row);
  PutVarint(&key_, 2 * static_cast<unsigned>(kind) + (simplifies_han_ ? 1 : 0));
  return key_.append(key);
}

Rows PartRows::OfRanges(std::span<const NumberRange> ranges, NamedNumber::Unknown unknown) {
  constexpr size_t kRowsPerStep = 8;
  assert(!ranges.empty() && ranges.front().name == ranges.back().name);
  if (part_.number_table == 0) return {};
  std::string key;
  PutBytes(&key, ranges[0].name);
  for (const NumberRange& range : ranges) {
    for (const double end : {range.low, range.high}) PutFixed(&key, end);
  }
  PutFixed(&key, unknown);
  return Remember(Kind::kRange, key, [&] {
    const NumberColumn column(part_, ranges[0].name,
                              [this](size_t steps) { return arena_.Spend(steps); });
    const size_t passes = std::bit_width(ranges.size());
    if (column.empty() || !arena_.Spend(passes * (part_.rows / kRowsPerStep + column.list_steps())))
      return Rows();
    return arena_.Transform(All(), [&](RowBlock block) {
      uint64_t bits = column.Within(block, ranges.front().low, ranges.back().high, unknown);
      for (uint64_t rest = ranges.size() == 1 ? 0 : bits; rest != 0; rest &= rest - 1) {
        const uint32_t rank = 64 * block.index + std::countr_zero(rest);
        if (!AnyAdmits(ranges, column.ValuesAt(rank), unknown)) bits ^= rest & -rest;
      }
      return bits;
    });
  });
}

const CachedRows* PartRows::Recall(Kind kind, std::string_view key) {
  constexpr size_t kUsualEntries = 16;
  arena_.Spend(kCacheSteps);
  CachedRowsPtr known = cache_.Find(KeyOf(kind, key));
  used_.reserve(kUsualEntries);
  return known == nullptr ? nullptr : used_.emplace_back(std::move(known)).get();
}

const CachedRows& PartRows::Keep(Kind kind, std::string_view key, CachedRows rows) {
  // A bitmap is quicker to probe, so it pays although it is larger.
  constexpr uint32_t kBitmapBlocksPerBlock = 4;
  const uint32_t all = BlocksOf(part_.rows);
  const std::string_view segment = part_.segment->file().bytes();
  const auto is_stored = [segment](const Rows& set) {
    return std::less_equal()(segment.data(), set.bitmap()) &&
           std::less()(set.bitmap(), segment.data() + segment.size());
  };
  const auto is_dense = [all](const Rows& set) {
    return set.is_dense() || kBitmapBlocksPerBlock * set.size() >= all;
  };
  const auto room_of = [&](const Rows& set) -> size_t {
    if (set.empty() || is_stored(set)) return 0;
    return is_dense(set) ? all * sizeof(uint64_t) / sizeof(RowBlock) + 1 : set.size();
  };
  size_t room = 0;
  for (const Rows& set : rows.sets) room += room_of(set);
  if (room > 0) rows.memory = std::make_unique_for_overwrite<RowBlock[]>(room);
  rows.memory_bytes = room * sizeof(RowBlock);
  RowBlock* next = rows.memory.get();
  for (Rows& set : rows.sets) {
    RowBlock* const own = std::exchange(next, next + room_of(set));
    if (own == next) continue;
    if (!is_dense(set)) {
      set = Rows({own, std::ranges::copy(set.blocks(), own).out});
      continue;
    }
    char* const bitmap = reinterpret_cast<char*>(own);
    std::memset(bitmap, 0, all * sizeof(uint64_t));
    set.VisitBlocks([bitmap](RowBlock block) {
      StoreFixed(bitmap + block.index * sizeof(uint64_t), uint64_t{block.bits});
    });
    set = Rows(bitmap, part_.rows);
  }
  assert(next == rows.memory.get() + room);
  arena_.Hold(rows.memory_bytes);
  used_.push_back(std::make_shared<CachedRows>(std::move(rows)));
  // A search that was stopped may have left rows out.
  if (arena_.Spend(2 * kCacheSteps + room / 8)) cache_.Keep(KeyOf(kind, key), used_.back());
  return *used_.back();
}

}  // namespace trifecta::storage
