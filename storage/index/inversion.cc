#include "storage/index/inversion.h"

#include <algorithm>
#include <utility>

#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/word_head.h"
#include "storage/index/segment_writer.h"

namespace trifecta::storage {
namespace {

// Numbers distinct tokens in the order of their first occurrence: a hash table with linear probing.
class TokenNumbers {
 public:
  uint32_t size() const { return static_cast<uint32_t>(ends_.size() - 1); }
  std::string_view operator[](uint32_t i) const {
    return {bytes_.data() + ends_[i], ends_[i + 1] - ends_[i]};
  }

  uint32_t NumberOf(std::string_view token) {
    if (size_t{2} * size() >= slots_.size()) Grow();
    const auto hash = static_cast<uint32_t>(HashBytes(token));
    size_t at = hash & (slots_.size() - 1);
    for (; slots_[at].number != kFree; at = (at + 1) & (slots_.size() - 1)) {
      if (slots_[at].hash == hash && (*this)[slots_[at].number] == token) return slots_[at].number;
    }
    slots_[at] = {hash, size()};
    ends_.push_back(static_cast<uint32_t>(bytes_.append(token).size()));
    return slots_[at].number;
  }

 private:
  static constexpr uint32_t kFree = UINT32_MAX;
  struct Slot {
    uint32_t hash = 0, number = kFree;
  };

  void Grow() {
    std::vector<Slot> slots(std::max<size_t>(64, 4 * slots_.size()));
    for (const Slot& slot : slots_) {
      if (slot.number == kFree) continue;
      size_t at = slot.hash & (slots.size() - 1);
      while (slots[at].number != kFree) at = (at + 1) & (slots.size() - 1);
      slots[at] = slot;
    }
    slots_.swap(slots);
  }

  std::vector<Slot> slots_;
  std::string bytes_;
  std::vector<uint32_t> ends_ = {0};
};

struct Posting {
  uint32_t token, rank;
};

// Sorts the tokens, and the postings by token with a counting sort.
void SortPostings(const TokenNumbers& tokens, const std::vector<Posting>& postings, Inversion* to) {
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

  std::vector<uint32_t> next(tokens.size());  // by number: its count, then where its ranks go
  for (const Posting& posting : postings) ++next[posting.token];
  for (const Sorted& one : sorted) {
    to->token_ends.push_back(
        static_cast<uint32_t>(to->token_bytes.append(tokens[one.token]).size()));
    const uint32_t begin = to->rank_ends.back();
    to->rank_ends.push_back(begin + std::exchange(next[one.token], begin));
  }
  to->ranks.resize(postings.size());
  for (const Posting& posting : postings) to->ranks[next[posting.token]++] = posting.rank;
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

  TokenNumbers numbers;
  std::vector<Posting> postings;
  std::vector<uint32_t> last_rank;  // by token
  positions.reserve(rows.size());
  uint32_t rank = 0;
  ItemTokens item_tokens([&](std::string_view text) {
    const uint32_t token = numbers.NumberOf(text);
    if (token == last_rank.size()) last_rank.push_back(UINT32_MAX);
    if (std::exchange(last_rank[token], rank) != rank) postings.push_back({token, rank});
  });
  for (; rank < rows.size(); ++rank) {
    constexpr uint32_t kAhead = 4;
    if (rank + 2 * kAhead < rows.size()) {
      __builtin_prefetch(rows[rank + 2 * kAhead].item);
      __builtin_prefetch(rows[rank + kAhead].item->body.data());
    }
    const IndexedItem& item = *rows[rank].item;
    const auto [sketch, position] = item_tokens.Visit({item.key.substr(lead.size()), item.body});
    sketches += sketch;
    positions.push_back(position);
    rows[rank].sketch_bytes = static_cast<uint32_t>(sketch.size());
  }
  SortPostings(numbers, postings, this);
}

Result<SegmentPtr> BuildSegment(std::span<const IndexedItem> items, IndexDirectory* directory,
                                std::vector<uint32_t>* places) {
  SegmentWriter writer(directory);
  while (!items.empty()) {
    const Inversion part(&items);
    Decoder sketches(part.sketches);
    for (const Inversion::Row& row : part.rows) {
      writer.AddRow({0, row.weight, row.length, row.item->key.substr(part.lead.size())},
                    {sketches.Bytes(row.sketch_bytes), part.positions[&row - part.rows.data()]});
      if (places != nullptr) places->push_back(static_cast<uint32_t>(row.item->place));
    }
    RankSet ranks(static_cast<uint32_t>(part.rows.size()));
    for (uint32_t i = 0; i < part.tokens(); ++i) {
      for (const uint32_t rank : part.Ranks(i)) ranks.Add(rank);
      writer.AddToken(part.Token(i), &ranks);
    }
    TRIFECTA_RETURN_IF_ERROR(writer.EndPart(part.lead));
  }
  return writer.Finish();
}

}  // namespace trifecta::storage
