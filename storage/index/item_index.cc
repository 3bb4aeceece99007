#include "storage/index/item_index.h"

#include <algorithm>
#include <array>
#include <string>

#include "storage/base/coding.h"
#include "storage/base/word_head.h"
#include "storage/index/index_format.h"

namespace trifecta::storage {
namespace {

// The first number below `count` for which `is_before` is false, or `count`.
template <typename IsBefore>
uint32_t FirstNotBefore(uint32_t count, const IsBefore& is_before) {
  uint32_t first = 0;
  while (count > 0) {
    const uint32_t half = count / 2;
    if (is_before(first + half)) {
      first += half + 1;
      count -= half + 1;
    } else {
      count = half;
    }
  }
  return first;
}

// Element i of `bytes`, of which `ends` has a zero and then the end of each element.
std::string_view ElementOf(std::string_view bytes, std::string_view ends, uint32_t i) {
  const char* const at = ends.data() + size_t{i} * sizeof(uint32_t);
  const size_t end = std::min<size_t>(LoadFixed<uint32_t>(at + sizeof(uint32_t)), bytes.size());
  const size_t begin = std::min<size_t>(LoadFixed<uint32_t>(at), end);
  return {bytes.data() + begin, end - begin};
}

}  // namespace

std::optional<ItemIndex> ItemIndex::Find(std::string_view bytes, std::string_view lead) {
  if (bytes.size() < sizeof(uint32_t)) return std::nullopt;
  bytes.remove_suffix(sizeof(uint32_t));
  const auto count = LoadFixed<uint32_t>(bytes.data() + bytes.size());
  if (count > bytes.size() / sizeof(uint32_t)) return std::nullopt;
  bytes.remove_suffix(count * sizeof(uint32_t));
  const auto part = [bytes](uint32_t i) {
    const auto offset = LoadFixed<uint32_t>(bytes.data() + bytes.size() + i * sizeof(uint32_t));
    return Decoder(bytes.substr(std::min<size_t>(offset, bytes.size())));
  };
  const uint32_t found =
      FirstNotBefore(count, [&](uint32_t i) { return part(i).LengthPrefixed() < lead; });
  if (found == count) return std::nullopt;
  Decoder from = part(found);
  if (from.LengthPrefixed() != lead) return std::nullopt;

  ItemIndex index;
  const uint64_t items = index.items_ = from.Fixed<uint32_t>();
  const uint64_t tokens = index.tokens_ = from.Fixed<uint32_t>();
  const uint64_t unions = index.unions_ = from.Fixed<uint32_t>();
  const auto token_bytes = from.Fixed<uint32_t>();
  const auto list_bytes = from.Fixed<uint32_t>();
  index.bounds_ = from.Bytes((items + kRanksPerBound - 1) / kRanksPerBound * kRankBoundBytes);
  index.heads_ = from.Bytes((tokens + kTokensPerHead - 1) / kTokensPerHead * sizeof(uint64_t));
  index.token_ends_ = from.Bytes((tokens + 1) * sizeof(uint32_t));
  index.shared_ = from.Bytes(tokens);
  index.token_bytes_ = from.Bytes(token_bytes);
  index.union_keys_ = from.Bytes(unions * sizeof(uint64_t));
  index.list_ends_ = from.Bytes((tokens + unions + 1) * sizeof(uint32_t));
  index.lists_ = from.Bytes(list_bytes);
  index.places_ = from.Bytes(items * kItemPlaceBytes);
  return from.ok() && items > 0 ? std::optional(index) : std::nullopt;
}

uint64_t ItemIndex::PlaceOf(uint32_t rank) const {
  const char* const at = places_.data() + rank * kItemPlaceBytes;
  return LoadFixed<uint32_t>(at) | uint64_t{LoadFixed<uint8_t>(at + sizeof(uint32_t))} << 32;
}

ItemIndex::Bound ItemIndex::BoundOf(uint32_t rank) const {
  const char* const at = bounds_.data() + rank / kRanksPerBound * kRankBoundBytes;
  return {LoadFixed<uint64_t>(at), LoadFixed<uint16_t>(at + sizeof(uint64_t))};
}

std::string_view ItemIndex::Token(uint32_t i) const {
  return ElementOf(token_bytes_, token_ends_, i);
}

uint32_t ItemIndex::LowerBound(std::string_view token) const {
  const uint64_t head = WordHead(token);
  const auto head_at = [this](uint32_t i) {
    return LoadFixed<uint64_t>(heads_.data() + i * sizeof(uint64_t));
  };
  const auto heads = static_cast<uint32_t>(heads_.size() / sizeof(uint64_t));
  const uint32_t low = FirstNotBefore(heads, [&](uint32_t i) { return head_at(i) < head; });
  uint32_t high = low;
  if (low < heads && head_at(low) == head) {
    high += FirstNotBefore(heads - low, [&](uint32_t i) { return head_at(low + i) == head; });
  }
  const uint32_t first = low == 0 ? 0 : (low - 1) * kTokensPerHead;
  const auto end =
      static_cast<uint32_t>(std::min<uint64_t>(uint64_t{high} * kTokensPerHead, tokens_));
  // The next steps need these lines too, and their misses can overlap.
  __builtin_prefetch(shared_.data() + first);
  __builtin_prefetch(list_ends_.data() + size_t{end} * sizeof(uint32_t));
  return first + FirstNotBefore(end - first, [&](uint32_t i) {
           const std::string_view other = Token(first + i);
           const uint64_t other_head = WordHead(other);
           return other_head != head ? other_head < head : other < token;
         });
}

uint32_t ItemIndex::EndOfPrefix(uint32_t first, uint32_t end, size_t bytes) const {
  uint32_t next = first + 1;
  while (next < end && static_cast<uint8_t>(shared_[next]) >= bytes) ++next;
  return next;
}

void ItemIndex::AppendList(uint32_t i, std::vector<PostingList>* lists) const {
  const std::string_view list = ElementOf(lists_, list_ends_, i);
  lists->push_back({list.data(), list.data() + list.size()});
}

void ItemIndex::AppendRange(uint32_t first, size_t bytes, std::vector<PostingList>* lists) const {
  const uint32_t end = EndOfPrefix(first, std::min(first + kListsPerPrefixMax + 1, tokens_), bytes);
  if (end - first <= kListsPerPrefixMax) {
    for (uint32_t i = first; i < end; ++i) AppendList(i, lists);
    return;
  }
  const uint32_t found = FirstNotBefore(unions_, [&](uint32_t i) {
    return LoadFixed<uint64_t>(union_keys_.data() + i * sizeof(uint64_t)) <
           UnionKeyOf(first, bytes);
  });
  if (found < unions_) AppendList(tokens_ + found, lists);
}

void ItemIndex::AppendTag(std::string_view tag, std::vector<PostingList>* lists) const {
  const std::string token = kTagTokenMark + std::string(tag);
  const uint32_t found = LowerBound(token);
  if (found < tokens_ && Token(found) == token) AppendList(found, lists);
}

void ItemIndex::AppendPrefix(std::string_view prefix, std::vector<PostingList>* lists) const {
  const uint32_t first = LowerBound(prefix);
  if (first < tokens_ && Token(first).starts_with(prefix)) AppendRange(first, prefix.size(), lists);
}

// Walks the sorted tokens like a trie: each one resumes from the state of the prefix that it shares
// with its predecessor, and all tokens under a prefix that matches or fails are skipped.
size_t ItemIndex::AppendMatches(std::string_view typed, const Pattern& pattern,
                                std::vector<PostingList>* lists) const {
  std::array<Pattern::State, UINT8_MAX + 1> states;  // after so many bytes
  states[0] = pattern.Start();
  size_t depth = 0, steps = 0;
  // The first letter must be right.
  const std::string_view first_byte = typed.substr(0, 1);
  for (uint32_t i = LowerBound(first_byte); i < tokens_;) {
    const std::string_view token = Token(i).substr(0, UINT8_MAX);
    if (!token.starts_with(first_byte)) break;
    depth = std::min<size_t>(depth, static_cast<uint8_t>(shared_[i]));
    bool is_alive = true;
    for (; is_alive && depth < token.size() && !states[depth].matches; ++depth, ++steps) {
      states[depth + 1] = states[depth];
      is_alive = pattern.Step(static_cast<uint8_t>(token[depth]), &states[depth + 1]);
    }
    const bool matches = is_alive && states[depth].matches;
    if (matches) AppendRange(i, depth, lists);
    i = is_alive && !matches ? i + 1 : EndOfPrefix(i, tokens_, depth);
    if (matches || !is_alive) --depth;
  }
  return steps;
}

}  // namespace trifecta::storage
