#include "storage/search/result_cache.h"

#include <algorithm>
#include <bit>

#include "storage/base/coding.h"
#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/word.h"
#include "storage/match/query.h"

namespace trifecta::storage {
namespace {

constexpr auto kRelaxed = std::memory_order_relaxed;
constexpr auto kAcquire = std::memory_order_acquire;
constexpr auto kRelease = std::memory_order_release;

uint64_t ModeOf(const ResultCache::Key& key) { return key.typos * 2 + (key.fold ? 1 : 0); }
uint64_t HashOfKey(const ResultCache::Key& key) {
  return HashBytes(key.query) + ModeOf(key) * 0x9e3779b97f4a7c15u;
}
uint16_t TagOfHash(uint64_t hash) { return static_cast<uint16_t>(hash >> 48 | 1); }

}  // namespace

// The encoding, in which numbers are varints and strings have a length prefix: mode, freezes,
// query, counter, its value; the number of beginnings plus one (0: not cached), the beginnings; the
// limit of the search (0: no page), then the weight and word of each result. Beginnings and words
// are stored without their lead, which is that of the query.
struct ResultCache::Record {
  std::array<uint64_t, kRecordBytesMax / 8> buffer;
  uint64_t beginnings = 0;  // as encoded
  Decoder rest{{}};         // from the first beginning on

  // Fills an empty page. False: the record has neither `limit` results nor all matches.
  bool TakeResults(std::string_view lead, size_t limit, Page* page) {
    for (; beginnings > 1; --beginnings) rest.LengthPrefixed();
    const uint64_t searched = rest.Varint();
    while (!rest.empty() && page->size() < limit) {
      const uint64_t weight = rest.Varint();
      const std::string_view text = rest.LengthPrefixed();
      char* const key = page->Room(lead.size() + text.size());
      text.copy(key + lead.copy(key, lead.size()), text.size());
      page->Keep(lead.size() + text.size(), WordState::Weighing(weight));
    }
    return page->size() == limit || page->size() < searched;
  }
};

// The slot that has the tag of this hash, or kSlots.
size_t ResultCache::SlotWith(uint64_t hash) const {
  for (size_t way = 0; way < kWays; ++way) {
    const size_t index = (hash % kSlots) ^ way;
    if (tags_[index].load(kAcquire) == TagOfHash(hash)) return index;
  }
  return kSlots;
}

// Chooses the slot with the fewest hits in the set, and ages another, so that queries that occur
// once do not displace frequent ones.
size_t ResultCache::Evict(uint64_t hash) {
  const size_t first = hash % kSlots;
  size_t victim = first;
  for (size_t way = 1; way < kWays; ++way) {
    if (hits_[first ^ way].load(kRelaxed) < hits_[victim].load(kRelaxed)) victim = first ^ way;
  }
  if (const uint8_t hits = hits_[first].load(kRelaxed); hits > 0) {
    hits_[first].store(hits - 1, kRelaxed);
  }
  hits_[victim].store(0, kRelaxed);
  return victim;
}

bool ResultCache::Read(size_t index, const Key& key, Record* record) const {
  if (index == kSlots) return false;
  const Slot& slot = slots_[index];
  const uint64_t version = slot.version.load(kAcquire);
  // Every load acquires, so that the version is checked again after all of them.
  const uint64_t bytes = slot.bytes.load(kAcquire);
  for (size_t i = 0; i * 8 < bytes; ++i) record->buffer[i] = slot.record[i].load(kAcquire);
  if (version % 2 != 0 || slot.version.load(kRelaxed) != version) return false;
  Decoder& from = record->rest;
  from = Decoder({reinterpret_cast<const char*>(record->buffer.data()), bytes});
  if (from.Varint() != ModeOf(key) || from.Varint() != key.freezes ||
      from.LengthPrefixed() != key.query) {
    return false;
  }
  const uint64_t changes = changes_[from.Varint()].load(kAcquire);
  if (from.Varint() != changes) return false;
  record->beginnings = from.Varint();
  return true;
}

bool ResultCache::ReadLongestPrefix(Key key, Record* record) const {
  if (groups_.load(kAcquire) % 2 != 0) return false;
  const size_t lead_bytes = LeadOf(key.query).size();
  for (key.query = key.query.substr(0, kRecordBytesMax); key.query.size() > lead_bytes;
       key.query.remove_suffix(1)) {
    if (Read(SlotWith(HashOfKey(key)), key, record) && record->beginnings > 0) return true;
  }
  return false;
}

bool ResultCache::Find(const Key& key, size_t limit, Page* page, Ticket* ticket) {
  *ticket = {.groups = groups_.load(kAcquire)};
  const size_t index = SlotWith(HashOfKey(key));
  Record record;
  if (ticket->groups % 2 != 0 || !Read(index, key, &record)) return false;
  if (!record.TakeResults(LeadOf(key.query), limit, page)) {
    page->Clear();
    return false;
  }
  constexpr uint8_t kHitsMax = 15;
  if (const uint8_t hits = hits_[index].load(kRelaxed); hits < kHitsMax) {
    hits_[index].store(hits + 1, kRelaxed);
  }
  return true;
}

bool ResultCache::FindBeginnings(const Key& key, std::vector<std::string>* beginnings) const {
  Record record;
  if (!ReadLongestPrefix(key, &record)) return false;
  const std::string_view lead = LeadOf(key.query);
  while (--record.beginnings > 0)
    beginnings->emplace_back(lead).append(record.rest.LengthPrefixed());
  return true;
}

void ResultCache::Keep(const Key& key, size_t limit, const Ticket& ticket, const Page& page,
                       const std::vector<std::string>* beginnings) {
  if (ticket.groups % 2 != 0 || !IsValidUtf8(key.query)) return;
  const std::string_view lead = LeadOf(key.query);
  const uint64_t skeleton = SkeletonOfMatches(key.query.substr(lead.size()), key.typos);
  const size_t counter = CounterOf(HashBytes(lead), skeleton);
  const uint64_t changes = changes_[counter].load(kAcquire);
  // The result may or may not reflect a write during the search. Any later write changes the
  // counter.
  if (groups_.load(kAcquire) != ticket.groups) return;

  std::string record;
  record.reserve(2 * kRecordBytesMax);
  // Replaces an optional section that does not fit by the number 0.
  const auto drop_if_too_long = [&](size_t section) {
    if (record.size() >= kRecordBytesMax) record.replace(section, std::string::npos, 1, '\0');
  };
  PutVarint(&record, ModeOf(key));
  PutVarint(&record, key.freezes);
  PutBytes(&record, key.query);
  PutVarint(&record, counter);
  PutVarint(&record, changes);
  size_t section = record.size();
  // A query that folds to nothing is matched literally, unlike the queries that extend it.
  const bool has_beginnings = beginnings != nullptr && skeleton != 0;
  PutVarint(&record, has_beginnings ? beginnings->size() + 1 : 0);
  for (size_t i = 0; has_beginnings && i < beginnings->size(); ++i) {
    PutBytes(&record, std::string_view((*beginnings)[i]).substr(lead.size()));
  }
  drop_if_too_long(section);
  section = record.size();
  PutVarint(&record, limit);
  for (size_t i = 0; i < page.size() && record.size() < kRecordBytesMax; ++i) {
    PutVarint(&record, page.state(i).weight);
    PutBytes(&record, page.word(i).substr(lead.size()));
  }
  drop_if_too_long(section);
  const size_t bytes = record.size();
  if (bytes > kRecordBytesMax) return;
  record.append(8, '\0');

  std::call_once(allocated_, [this] { slots_ = std::make_unique<Slot[]>(kSlots); });
  const uint64_t hash = HashOfKey(key);
  size_t index = SlotWith(hash);
  if (index == kSlots) index = Evict(hash);
  Slot& slot = slots_[index];
  uint64_t version = slot.version.load(kRelaxed);
  if (version % 2 != 0 || !slot.version.compare_exchange_strong(version, version + 1, kAcquire)) {
    return;  // another reader is writing the slot
  }
  slot.bytes.store(bytes, kRelease);
  for (size_t i = 0; i * 8 < bytes; ++i) {
    slot.record[i].store(LoadFixed<uint64_t>(record.data() + i * 8), kRelease);
  }
  tags_[index].store(TagOfHash(hash), kRelease);
  slot.version.store(version + 2, kRelease);
}

std::optional<uint64_t> ResultCache::ChangesOf(std::string_view query, unsigned typos) const {
  if (!IsValidUtf8(query)) return std::nullopt;
  const size_t counter =
      CounterOf(HashBytes(LeadOf(query)), SkeletonOfMatches(TextOf(query), typos));
  const uint64_t groups = groups_.load(kAcquire);
  const uint64_t changes = changes_[counter].load(kAcquire);
  if (groups % 2 != 0 || groups_.load(kAcquire) != groups) return std::nullopt;
  return changes;
}

void ResultCache::Touch(std::span<const Entry> entries) {
  std::string_view lead;
  uint64_t lead_hash = 0, before = 0;
  for (const Entry& entry : entries) {
    const std::string_view text = TextOf(entry.word);
    const std::string_view own_lead = entry.word.substr(0, entry.word.size() - text.size());
    const bool is_first = &entry == entries.data() || own_lead != lead;
    lead = own_lead;
    if (is_first) lead_hash = HashBytes(lead);
    const uint64_t skeleton = SkeletonOf(text);
    // Prefixes shared with the previous word are already counted. In a sorted list most are.
    int bits = is_first ? 0 : std::countr_zero(skeleton ^ before) / 8 * 8 + 8;
    before = skeleton;
    for (const int end = 64 - std::countl_zero(skeleton) / 8 * 8; bits <= end; bits += 8) {
      const uint64_t prefix = bits == 64 ? skeleton : skeleton & ((uint64_t{1} << bits) - 1);
      std::atomic<uint64_t>& changes = changes_[CounterOf(lead_hash, prefix)];
      changes.store(changes.load(kRelaxed) + 1, kRelease);
    }
  }
}

}  // namespace trifecta::storage
