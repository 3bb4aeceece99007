#include "tests/bench/common/phrase_list.h"

#include <algorithm>
#include <charconv>
#include <random>

#include "tests/bench/common/die.h"

namespace trifecta::bench {

bool IsWithinCharacter(std::string_view text, size_t at) {
  return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80;
}

// A TAB sorts before every character of a phrase, so that lines and phrases have the same order.
PhraseList::PhraseList(const std::string& path, size_t phrases_max)
    : lines_(std::make_shared<WordList>(path, phrases_max)) {
  for (const std::string_view line : lines_->words()) {
    const size_t tab = line.find('\t');
    uint64_t weight = 0;
    const char* end = line.data() + line.size();
    if (tab == std::string_view::npos ||
        std::from_chars(line.data() + tab + 1, end, weight).ptr != end) {
      Die(path + ": not a phrase, a TAB and a count: " + std::string(line));
    }
    phrases_.push_back(line.substr(0, tab));
    weights_.push_back(weight);
  }
}

std::vector<size_t> PhraseList::Top(std::string_view prefix, size_t limit, bool typed_first) const {
  const auto first = std::lower_bound(phrases_.begin(), phrases_.end(), prefix);
  auto begin = static_cast<size_t>(first - phrases_.begin());
  std::vector<size_t> best;
  if (typed_first && begin < size() && phrases_[begin] == prefix) best.push_back(begin++);
  const auto is_typed = static_cast<std::ptrdiff_t>(best.size());
  // The best so far are a heap with the worst of them in front. Later phrases lose ties.
  const auto heavier = [this](size_t a, size_t b) {
    return weights_[a] != weights_[b] ? weights_[a] > weights_[b] : a < b;
  };
  for (size_t i = begin; i < size() && phrases_[i].starts_with(prefix); ++i) {
    if (best.size() == limit) {
      if (!heavier(i, best[static_cast<size_t>(is_typed)])) continue;
      std::pop_heap(best.begin() + is_typed, best.end(), heavier);
      best.pop_back();
    }
    best.push_back(i);
    std::push_heap(best.begin() + is_typed, best.end(), heavier);
  }
  std::sort_heap(best.begin() + is_typed, best.end(), heavier);
  return best;
}

std::vector<size_t> PhraseList::Draw(size_t count, uint64_t seed) const {
  const PhraseSampler sampler(*this);
  std::mt19937_64 random(seed);
  std::vector<size_t> drawn;
  while (drawn.size() < count) drawn.push_back(sampler.Draw(&random));
  return drawn;
}

PhraseSampler::PhraseSampler(const PhraseList& list) {
  uint64_t sum = 0;
  for (const uint64_t weight : list.weights()) sums_.push_back(sum += weight);
  if (sum == 0) Die("cannot draw phrases: none has a weight");
}

size_t PhraseSampler::Draw(std::mt19937_64* random) const {
  const auto at = std::upper_bound(sums_.begin(), sums_.end(), (*random)() % sums_.back());
  return static_cast<size_t>(at - sums_.begin());
}

std::string Mistyped(std::string_view text, unsigned errors, uint64_t seed) {
  std::mt19937_64 random(seed);
  std::string typed(text);
  for (unsigned error = 0; error < errors && typed.size() > 2; ++error) {
    const size_t at = 1 + random() % (typed.size() - 1);
    const char wrong = static_cast<char>('a' + random() % 26);
    // Only ASCII is changed: half a character is nothing that anybody types.
    if (static_cast<unsigned char>(typed[at]) >= 0x80) continue;
    switch (random() % 4) {
      case 0:
        typed[at] = wrong;
        break;
      case 1:
        typed.insert(at, 1, wrong);
        break;
      case 2:
        typed.erase(at, 1);
        break;
      default:
        if (at + 1 < typed.size() && static_cast<unsigned char>(typed[at + 1]) < 0x80) {
          std::swap(typed[at], typed[at + 1]);
        }
    }
  }
  return typed;
}

}  // namespace trifecta::bench
