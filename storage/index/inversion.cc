#include "storage/index/inversion.h"

#include <algorithm>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/word_head.h"
#include "storage/index/segment_writer.h"

namespace trifecta::storage {
namespace {

// Rows are visited by rank, which scatters their items in memory, so those are fetched early.
constexpr size_t kRowsAhead = 4;

// Numbers distinct tokens in the order of their first occurrence: a hash table with linear probing.
class TokenNumbers {
 public:
  uint32_t size() const { return static_cast<uint32_t>(ends_.size() - 1); }
  std::string_view operator[](uint32_t i) const {
    return {bytes_.data() + ends_[i], ends_[i + 1] - ends_[i]};
  }

  // All that a lookup needs of a short token is here, so that it reads one place in memory.
  struct Slot {
    uint64_t head = 0;  // see HeadOf
    uint32_t hash = 0, number = kFree;
    uint32_t entries_through[2] = {};  // of its two lists: the index of the last entry, plus 1
  };

  // Also begins to fetch the token's slot, which is seldom in the CPU's cache.
  uint32_t HashOf(std::string_view token) const {
    const auto hash = static_cast<uint32_t>(HashBytes(token));
    __builtin_prefetch(&slots_[hash & (slots_.size() - 1)]);
    return hash;
  }

  // Valid until the next call.
  Slot& SlotOf(std::string_view token, uint32_t hash) {
    if (size_t{2} * size() >= slots_.size()) Grow();
    const uint64_t head = HeadOf(token);
    size_t at = hash & (slots_.size() - 1);
    for (; slots_[at].number != kFree; at = (at + 1) & (slots_.size() - 1)) {
      Slot& slot = slots_[at];
      if (slot.hash == hash && slot.head == head &&
          (token.size() <= kHeadBytes || (*this)[slot.number] == token))
        return slot;
    }
    slots_[at] = {head, hash, size()};
    ends_.push_back(static_cast<uint32_t>(bytes_.append(token).size()));
    return slots_[at];
  }

 private:
  static constexpr uint32_t kFree = UINT32_MAX;
  static constexpr size_t kHeadBytes = 7;

  // The first bytes, below the size.
  static uint64_t HeadOf(std::string_view token) {
    return LoadAtMost8(token.data(), std::min(token.size(), kHeadBytes)) |
           std::min(token.size(), kHeadBytes + 1) << 8 * kHeadBytes;
  }

  void Grow() {
    std::vector<Slot> slots(2 * slots_.size());
    for (const Slot& slot : slots_) {
      if (slot.number == kFree) continue;
      size_t at = slot.hash & (slots.size() - 1);
      while (slots[at].number != kFree) at = (at + 1) & (slots.size() - 1);
      slots[at] = slot;
    }
    slots_.swap(slots);
  }

  std::vector<Slot> slots_ = std::vector<Slot>(64);
  std::string bytes_;
  std::vector<uint32_t> ends_ = {0};
};

// Each token has two lists: twice its number for its ranks, and the next for its postings.
struct ListEntry {
  uint32_t list, value;
};

// Sorts the tokens, and the entries by list with a counting sort.
void SortEntries(const TokenNumbers& tokens, const std::vector<ListEntry>& entries, Inversion* to) {
  struct Sorted {
    uint64_t head;
    uint32_t token;
  };
  std::vector<Sorted> sorted;
  sorted.reserve(tokens.size());
  for (uint32_t i = 0; i < tokens.size(); ++i) sorted.push_back({WordHead(tokens[i]), i});
  std::sort(sorted.begin(), sorted.end(), [&](const Sorted& a, const Sorted& b) {
    return a.head != b.head ? a.head < b.head : tokens[a.token] < tokens[b.token];
  });

  std::vector<uint32_t> next(size_t{2} * tokens.size());  // its count, then where its entries go
  for (const ListEntry& entry : entries) ++next[entry.list];
  to->numbers.resize(tokens.size());
  uint32_t postings = 0;
  for (const Sorted& one : sorted) {
    to->token_ends.push_back(
        static_cast<uint32_t>(to->token_bytes.append(tokens[one.token]).size()));
    to->numbers[one.token] = std::exchange(postings, postings + next[2 * one.token + 1]);
    for (const uint32_t list : {2 * one.token, 2 * one.token + 1}) {
      const uint32_t begin = to->entry_ends.back();
      to->entry_ends.push_back(begin + std::exchange(next[list], begin));
    }
  }
  to->entries.resize(entries.size());
  for (const ListEntry& entry : entries) to->entries[next[entry.list]++] = entry.value;
}

}  // namespace

Inversion::Inversion(std::span<const IndexedItem>* items) : lead(LeadOf(items->front().key)) {
  for (; !items->empty() && items->front().key.starts_with(lead); *items = items->subspan(1)) {
    const IndexedItem& item = items->front();
    const SortKey row = RowOf(item.key.substr(lead.size()), item.weight, item.body);
    rows.push_back({row.score, row.length, 0, &item});
  }
  // The items are in key order already.
  std::stable_sort(rows.begin(), rows.end(), [](const Row& a, const Row& b) {
    return ComesFirst({0, a.weight, a.length}, {0, b.weight, b.length});
  });

  TokenNumbers known;
  std::vector<ListEntry> unsorted;
  constexpr size_t kUsualTokens = 24;
  unsorted.reserve(kUsualTokens * rows.size());
  positions.reserve(rows.size());
  uint32_t rank = 0;
  size_t earlier_entries = 0;  // of earlier rows
  const auto add = [&](std::string_view text, uint32_t hash, bool is_word, uint32_t value) {
    TokenNumbers::Slot& slot = known.SlotOf(text, hash);
    uint32_t& through = slot.entries_through[is_word ? 1 : 0];
    if (through > earlier_entries) {
      unsorted[through - 1].value |= value;
    } else {
      unsorted.push_back({2 * slot.number + (is_word ? 1 : 0), value});
      through = static_cast<uint32_t>(unsorted.size());
    }
    return slot.number;
  };
  // The tokens with a list wait for the end of their row, so that their slots arrive together.
  std::string waiting_bytes;
  std::vector<std::pair<uint32_t, uint32_t>> waiting;  // size and hash
  ItemTokens item_tokens(
      [&](std::string_view text) {
        waiting_bytes += text;
        waiting.emplace_back(text.size(), known.HashOf(text));
      },
      [&](std::string_view text, unsigned flags) {
        return add(text, known.HashOf(text), true, rank << kWordFlagBits | flags);
      });
  for (; rank < rows.size(); ++rank) {
    if (rank + 2 * kRowsAhead < rows.size()) {
      __builtin_prefetch(rows[rank + 2 * kRowsAhead].item);
      const IndexedItem& soon = *rows[rank + kRowsAhead].item;
      for (const char* bytes :
           {soon.key.data(), soon.body.data(), &soon.body[soon.body.size() / 2], &soon.body.back()})
        __builtin_prefetch(bytes);
    }
    const IndexedItem& item = *rows[rank].item;
    earlier_entries = unsorted.size();
    const ItemView view(item.key.substr(lead.size()), item.body);
    const auto [words, position, its_numbers] = item_tokens.Visit(view);
    for (const char* text = waiting_bytes.data(); const auto& [size, hash] : waiting)
      add({std::exchange(text, text + size), size}, hash, false, rank);
    waiting_bytes.clear();
    waiting.clear();
    records += words;
    positions.push_back(position);
    PutBytes(&item_numbers, its_numbers);
    rows[rank].record_bytes = static_cast<uint32_t>(words.size());
  }
  SortEntries(known, unsorted, this);
}

Result<SegmentPtr> BuildSegment(std::span<const IndexedItem> items, IndexDirectory* directory,
                                std::vector<uint32_t>* places) {
  SegmentWriter writer(directory);
  for (std::string words; !items.empty();) {
    const Inversion part(&items);
    writer.BeginPart(static_cast<uint32_t>(part.rows.size()));
    RankSet ranks(static_cast<uint32_t>(part.rows.size()));
    for (uint32_t i = 0; i < part.tokens(); ++i) {
      for (const uint32_t rank : part.Ranks(i)) ranks.Add(rank);
      writer.AddToken(part.Token(i), &ranks, part.Postings(i));
    }
    Decoder records(part.records), item_numbers(part.item_numbers);
    for (const Inversion::Row& row : part.rows) {
      words.clear();
      WordRecord::AppendRenumbered(
          records.Bytes(row.record_bytes), [&](uint32_t own) { return part.numbers[own]; }, true,
          &words);
      const size_t rank = &row - part.rows.data();
      if (rank + 2 * kRowsAhead < part.rows.size()) {
        __builtin_prefetch((&row)[2 * kRowsAhead].item);
        __builtin_prefetch(&(&row)[kRowsAhead].item->key.back());
      }
      writer.AddRow({0, row.weight, row.length, row.item->key.substr(part.lead.size())},
                    {words, part.positions[rank], item_numbers.LengthPrefixed()});
      if (places != nullptr) places->push_back(static_cast<uint32_t>(row.item->place));
    }
    TRIFECTA_RETURN_IF_ERROR(writer.EndPart(part.lead));
  }
  return writer.Finish();
}

}  // namespace trifecta::storage
