#include "storage/answer_cache.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace trifecta::storage {

bool AnswerCache::Find(std::string_view prefix, size_t limit, uint64_t freezes, Page* page,
                       Ticket* ticket) const {
  const uint64_t groups = groups_.load(std::memory_order_acquire);
  if (groups % 2 != 0) return false;
  const uint64_t changes = changes_[SlotOf(HeadOf(prefix))].load(std::memory_order_acquire);
  *ticket = {groups, changes, freezes};
  Slot* const slots = ready_.load(std::memory_order_acquire);
  if (slots == nullptr) return false;
  const uint64_t key = KeyOf(prefix);
  const size_t at = SlotOf(key);
  const uint8_t tag = TagOf(key);
  if (tags_[at].load(std::memory_order_relaxed) != tag &&
      tags_[at ^ 1].load(std::memory_order_relaxed) != tag) {
    return false;
  }

  const Slot& slot = SlotFor(slots, key);
  const uint64_t version = slot.version.load(std::memory_order_acquire);
  if (version % 2 != 0) return false;
  // Each load is acquired, so that the version is looked at again after all of them.
  uint64_t numbers[kNumbers];
  const auto load = [&](size_t begin, size_t end) {
    for (size_t i = begin; i < end; ++i)
      numbers[i] = slot.numbers[i].load(std::memory_order_acquire);
  };
  constexpr size_t kTextFrom = offsetof(Answer, text) / 8;
  load(0, kTextFrom);
  Answer answer;
  std::memcpy(&answer, numbers, kTextFrom * 8);
  if (answer.key != key || answer.prefix_bytes != prefix.size() || answer.changes != changes ||
      answer.freezes != freezes || answer.count > kWordsMax ||
      (answer.count < limit && answer.all == 0)) {
    return false;
  }
  const size_t count = std::min<size_t>(answer.count, limit);
  const size_t bytes =
      count == 0 ? 0 : std::min<size_t>(answer.ends[count - 1], sizeof answer.text);
  load(kTextFrom, kTextFrom + (bytes + 7) / 8);
  if (slot.version.load(std::memory_order_relaxed) != version) return false;
  const char* const text = reinterpret_cast<const char*>(numbers + kTextFrom);
  if (prefix.size() > kCountedBytes && !std::string_view(text, bytes).starts_with(prefix)) {
    return false;
  }
  page->Reserve(count, bytes);
  for (size_t i = 0, begin = 0; i < count; begin = answer.ends[i++]) {
    page->Add({{text + begin, text + answer.ends[i]}, WordState::Weighing(answer.weights[i])});
  }
  return true;
}

void AnswerCache::Keep(std::string_view prefix, size_t limit, const Ticket& ticket,
                       const Page& page) {
  if (ticket.groups % 2 != 0 || page.size() > kWordsMax) return;
  if (prefix.size() > kCountedBytes && page.empty()) return;
  Answer answer{};
  answer.key = KeyOf(prefix);
  answer.prefix_bytes = static_cast<uint16_t>(prefix.size());
  answer.changes = ticket.changes;
  answer.freezes = ticket.freezes;
  answer.count = static_cast<uint8_t>(page.size());
  answer.all = page.size() < limit;
  size_t bytes = 0;
  for (size_t i = 0; i < page.size(); ++i) {
    const std::string_view word = page.word(i);
    if (bytes + word.size() > sizeof answer.text) return;
    word.copy(answer.text + bytes, word.size());
    bytes += word.size();
    answer.ends[i] = static_cast<uint16_t>(bytes);
    answer.weights[i] = page.state(i).weight;
  }
  std::call_once(made_, [this] {
    slots_ = std::make_unique<Slot[]>(kSlots);
    ready_.store(slots_.get(), std::memory_order_release);
  });

  Slot& slot = SlotFor(slots_.get(), answer.key);
  uint64_t version = slot.version.load(std::memory_order_relaxed);
  if (version % 2 != 0 ||
      !slot.version.compare_exchange_strong(version, version + 1, std::memory_order_acquire)) {
    return;  // another reader keeps something there
  }
  // What was written while the search went on may be in its answer or not. What is written from
  // here on changes the counter, and the answer no longer stands.
  if (groups_.load(std::memory_order_acquire) == ticket.groups) {
    uint64_t numbers[kNumbers];
    std::memcpy(numbers, &answer, sizeof answer);
    const size_t used = offsetof(Answer, text) / 8 + (bytes + 7) / 8;
    for (size_t i = 0; i < used; ++i) {
      slot.numbers[i].store(numbers[i], std::memory_order_release);
    }
    const auto at = static_cast<size_t>(&slot - slots_.get());
    tags_[at].store(TagOf(answer.key), std::memory_order_relaxed);
  }
  slot.version.store(version + 2, std::memory_order_release);
}

void AnswerCache::Touch(std::span<const Entry> entries) {
  uint64_t before = 0;
  size_t from = 0;
  for (const Entry& entry : entries) {
    const size_t length = std::min(entry.word.size(), kCountedBytes);
    const uint64_t head = LoadAtMost8(entry.word.data(), length);
    // Prefixes that the word before has, too, are counted already. Of a sorted list most are.
    if (&entry != entries.data()) {
      from = head == before ? length + 1
                            : static_cast<size_t>(std::countr_zero(head ^ before)) / 8 + 1;
    }
    before = head;
    for (size_t bytes = from; bytes <= length; ++bytes) {
      const uint64_t prefix = bytes == 8 ? head : head & ((uint64_t{1} << 8 * bytes) - 1);
      std::atomic<uint64_t>& changes = changes_[SlotOf(prefix)];
      changes.store(changes.load(std::memory_order_relaxed) + 1, std::memory_order_release);
    }
  }
}

}  // namespace trifecta::storage
