#include "tests/support/entry_sets.h"

#include <algorithm>

#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/word.h"

namespace trifecta::test {
namespace {

constexpr uint64_t kNow = uint64_t{1'700'000'000'000} << 16;

const std::vector<std::vector<std::string>>& Alphabets() {
  static const std::vector<std::vector<std::string>> alphabets = {
      {"a"},
      {"a", "b"},
      {"a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", "n", "o", "p", "q", "r"},
      {" ", "!", "~", "\xc2\x80"},
      // First and last characters of two, three and four bytes.
      {"\xc2\x80", "\xdf\xbf", "\xe0\xa0\x80", "\xef\xbf\xbf", "\xf0\x90\x80\x80",
       "\xf4\x8f\xbf\xbf"},
      // Neighbours in the last byte, and one of another length between.
      {"\xef\xbf\xbd", "\xef\xbf\xbe", "\xef\xbf\xbf", "\xee\x80\x80", "z"},
  };
  return alphabets;
}

// Versions as they come: one bulk load, some loads, one a word, wide apart.
Version RandomVersion(Twister* random, unsigned kind) {
  const auto node = static_cast<uint16_t>(1 + Below(random, 3));
  switch (kind) {
    case 0:
      return {kNow, 1};
    case 1:
      return {kNow + Below(random, 4), 1};
    case 2:
      return {kNow + Below(random, 600), node};
    case 3:
      return {kNow + Below(random, 1ull << 40), node};
    case 4:
      return {(*random)(), static_cast<uint16_t>((*random)())};
    default:
      return {kNow + (Below(random, 8) == 0 ? Below(random, 1u << 20) : 0), node};
  }
}
constexpr unsigned kVersionKinds = 6;

// Weights as they come: none, counts with a long tail, all the same, any number.
uint64_t RandomWeight(Twister* random, unsigned kind) {
  switch (kind) {
    case 0:
      return 0;
    case 1:
      return Below(random, 1 + Below(random, 1ull << Below(random, 12)));
    case 2:
      return 300;
    default:
      return Below(random, 2) == 0 ? Below(random, 20) : Below(random, kWeightMax + 1);
  }
}
constexpr unsigned kWeightKinds = 4;

}  // namespace

WordMaker::WordMaker(Twister* random) : random_(random) {
  const auto& alphabets = Alphabets();
  characters_ = alphabets[Below(random, alphabets.size())];
  constexpr size_t kLengths[] = {3, 8, 20, 300};
  length_max_ = kLengths[Below(random, std::size(kLengths))];
  beginnings_.push_back("");
  if (Below(random, 2) == 0) beginnings_.push_back("https://www.example.org/path/to/");
  if (Below(random, 4) == 0) beginnings_.push_back(std::string(kWordBytesMax - 5, 'x'));
}

std::string WordMaker::Word() {
  std::string word = beginnings_[Below(random_, beginnings_.size())];
  // Short ones are as frequent as long ones, whatever the most.
  const size_t length = 1 + Below(random_, 1 + Below(random_, length_max_));
  for (size_t i = 0; i < length; ++i) {
    const std::string& next = characters_[Below(random_, characters_.size())];
    if (word.size() + next.size() > kWordBytesMax) break;
    word += next;
  }
  return word;
}

EntryMap RandomEntries(Twister* random, size_t count) {
  WordMaker words(random);
  const auto kind = static_cast<unsigned>(Below(random, kVersionKinds));
  const uint64_t tombstone_in = Below(random, 2) == 0 ? 0 : 1 + Below(random, 5);
  const auto weights =
      static_cast<unsigned>(Below(random, 2) == 0 ? 0 : Below(random, kWeightKinds));
  // One in so many has a weight that is older than the rest, as words that were added again have.
  const uint64_t older_in = Below(random, 2) == 0 ? 0 : 1 + Below(random, 8);
  EntryMap entries;
  for (size_t i = 0; i < count; ++i) {
    const bool tombstone = tombstone_in != 0 && Below(random, tombstone_in) == 0;
    WordState& state = entries[words.Word()];
    state = {RandomVersion(random, kind), tombstone};
    if (weights == 0) continue;
    if (!tombstone && Below(random, 4) != 0) {
      state.weight = RandomWeight(random, weights);
      state.weight_version = state.version;
    }
    if (older_in != 0 && Below(random, older_in) == 0) {
      state.weight_version = RandomVersion(random, kind);
    }
  }
  return entries;
}

std::string RandomLead(Twister* random) {
  static const std::vector<std::string> kLeads = {
      "",
      LeadOfWords("shop", 1),
      LeadOfWords("shop", 2),
      LeadOfBlocks(""),
      LeadOfBlocks(LeadOfWords("shop", 2)),
      LeadOfWords(std::string(kCollectionNameBytesMax, 'n'), kGenerationMax)};
  return kLeads[Below(random, kLeads.size())];
}

void AddValueOrBlock(Twister* random, WordState* state) {
  if (Below(random, 4) == 0) return;
  if (state->tombstone) {
    state->blocked = true;
    return;
  }
  constexpr size_t kEdges[] = {1, 127, 128, 255, 256, kValueBytesMax};
  const size_t size =
      Below(random, 16) == 0 ? kEdges[Below(random, std::size(kEdges))] : 1 + Below(random, 40);
  std::string bytes(size, static_cast<char>((*random)()));
  bytes[Below(random, size)] = static_cast<char>((*random)());
  state->value = Value(bytes);
}

EntryMap RandomExtendedEntries(Twister* random, size_t count) {
  const uint64_t extended_in = Below(random, 2) == 0 ? 1 : 1 + Below(random, 30);
  const bool has_leads = Below(random, 3) != 0;
  const uint64_t partial_in = Below(random, 4), erased_halves = Below(random, 3);
  EntryMap entries;
  for (auto& [word, state] : RandomEntries(random, count)) {
    if (Below(random, extended_in) == 0) AddValueOrBlock(random, &state);
    if (partial_in != 0 && !state.tombstone && Below(random, partial_in) == 0)
      state.set_erased(Below(random, 2) < erased_halves ? Version{1 + Below(random, 3), 7}
                                                        : Version());
    entries[(has_leads ? RandomLead(random) : "") + word] = state;
  }
  return entries;
}

std::vector<Entry> EntriesIn(const EntryMap& entries) {
  std::vector<Entry> list;
  for (const auto& [word, stored] : entries) list.emplace_back(word, stored);
  return list;
}

std::vector<std::string> Probes(Twister* random, const EntryMap& entries, size_t count) {
  std::vector<std::string> words;
  for (const auto& [word, stored] : entries) words.push_back(word);
  std::vector<std::string> probes = {"", "\x01", "\xff", std::string(kWordBytesMax + 9, 'x'),
                                     std::string(kWordBytesMax, '\xff')};
  while (probes.size() < count) {
    std::string key = words[Below(random, words.size())];
    switch (Below(random, 6)) {
      case 0:
        break;
      case 1:
        key.pop_back();
        break;
      case 2:
        key.push_back(static_cast<char>(1 + Below(random, 255)));
        break;
      case 3:
        key = PrefixEnd(key);
        break;
      case 4:
        key.resize(Below(random, key.size() + 1));
        break;
      default:
        key[Below(random, key.size())] = static_cast<char>(1 + Below(random, 255));
        break;
    }
    probes.push_back(key);
  }
  return probes;
}

uint64_t RankIn(const EntryMap& entries, std::string_view key) {
  return static_cast<uint64_t>(
      std::count_if(entries.begin(), entries.lower_bound(key),
                    [](const auto& entry) { return !entry.second.tombstone; }));
}

}  // namespace trifecta::test
