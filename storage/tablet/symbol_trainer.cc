#include "storage/tablet/symbol_trainer.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <numeric>
#include <tuple>
#include <utility>

namespace trifecta::storage {
namespace {

// These fill about half of the first bytes with groups.
constexpr size_t kSymbolsMax = 32'000;
// A round reads at least this much of the sample.
constexpr size_t kRoundBytesMin = size_t{64} << 10;

struct TokenCounts {
  std::vector<uint32_t> single;  // by token
  std::vector<uint32_t> pairs;   // each occurrence, as first << 16 | second; sorted
};

// LSD radix sort.
void SortPairs(std::vector<uint32_t>* pairs, size_t tokens) {
  std::vector<uint32_t> sorted(pairs->size());
  for (const unsigned shift : {0U, 16U}) {
    std::vector<uint32_t> starts(tokens + 1);
    for (const uint32_t pair : *pairs) ++starts[(pair >> shift & 0xffff) + 1];
    std::partial_sum(starts.begin(), starts.end(), starts.begin());
    for (const uint32_t pair : *pairs) sorted[starts[pair >> shift & 0xffff]++] = pair;
    pairs->swap(sorted);
  }
}

// Calls visit(i, tokens) for every `step`th text.
void ParseEach(const SymbolParser& parser, std::span<const std::string_view> texts, size_t step,
               const auto& visit) {
  std::vector<std::string_view> batch;
  ParsedTexts parsed;
  for (size_t first = 0; first < texts.size(); first += step * batch.size()) {
    batch.clear();
    for (size_t i = first; i < texts.size() && batch.size() < ParsedTexts::kTextsMax; i += step) {
      batch.push_back(texts[i]);
    }
    parser.Parse(batch, &parsed);
    for (size_t i = 0; i < batch.size(); ++i) visit(first + i * step, parsed[i]);
  }
}

// Counts only the pairs that have at most `pair_bytes_max`.
TokenCounts CountTokens(const SymbolParser& parser, std::span<const std::string_view> sample,
                        size_t step, size_t pair_bytes_max) {
  TokenCounts counts;
  counts.single.resize(parser.tokens().size());
  size_t pairs = 0;
  ParseEach(parser, sample, step, [&](size_t, std::span<const Token> tokens) {
    if (counts.pairs.size() < pairs + tokens.size()) counts.pairs.resize(2 * pairs + tokens.size());
    uint32_t previous = 0;
    size_t previous_length = kSymbolBytesMax;
    for (const Token token : tokens) {
      const size_t length = parser.tokens()[token].length;
      ++counts.single[token];
      counts.pairs[pairs] = previous << 16 | token;
      pairs += previous_length + length <= pair_bytes_max ? 1 : 0;
      previous = token;
      previous_length = length;
    }
  });
  counts.pairs.resize(pairs);
  SortPairs(&counts.pairs, counts.single.size());
  return counts;
}

struct RankedSymbol {
  uint64_t rank;
  Symbol symbol;

  // Best first. The symbol breaks ties, so that equal input gives equal files.
  bool operator<(const RankedSymbol& other) const {
    return std::tie(other.rank, other.symbol.length, symbol.words) <
           std::tie(rank, symbol.length, other.symbol.words);
  }
};

// The `count` best, in order.
std::vector<Symbol> FirstSymbols(std::vector<RankedSymbol> ranked, size_t count) {
  const auto end = ranked.begin() + static_cast<ptrdiff_t>(std::min(count, ranked.size()));
  std::nth_element(ranked.begin(), end, ranked.end());
  ranked.erase(end, ranked.end());
  std::sort(ranked.begin(), ranked.end());
  std::vector<Symbol> symbols;
  symbols.reserve(ranked.size());
  for (const RankedSymbol& one : ranked) symbols.push_back(one.symbol);
  return symbols;
}

// The `count` tokens and pairs that cover the most bytes.
std::vector<Symbol> BestSymbols(const SymbolParser& parser, const TokenCounts& counts,
                                size_t count) {
  // A byte without a symbol takes two, so it is worth more than its length (FSST's factor).
  constexpr uint64_t kByteWorth = 8;
  std::vector<RankedSymbol> ranked;
  for (unsigned token = 0; token < counts.single.size(); ++token) {
    if (counts.single[token] == 0) continue;
    const Symbol symbol = parser.tokens()[token];
    const uint64_t worth = symbol.length == 1 ? kByteWorth : symbol.length;
    ranked.push_back({worth * counts.single[token], symbol});
  }
  for (size_t begin = 0, end = 0; begin < counts.pairs.size(); begin = end) {
    const uint32_t pair = counts.pairs[begin];
    while (end < counts.pairs.size() && counts.pairs[end] == pair) ++end;
    if (end - begin == 1) continue;
    Symbol symbol = parser.tokens()[pair >> 16];
    const Symbol& second = parser.tokens()[pair & 0xffff];
    second.text().copy(reinterpret_cast<char*>(symbol.words.data()) + symbol.length, second.length);
    symbol.length += second.length;
    ranked.push_back({(end - begin) * symbol.length, symbol});
  }
  return FirstSymbols(std::move(ranked), count);
}

// For each symbol, about the bytes of codes that its text would take without it: those of the text
// without its last byte, or one more if that byte would be left over after a single token.
std::vector<uint8_t> CodeBytesWithout(const SymbolParser& parser,
                                      const std::vector<uint8_t>& code_bytes) {
  const std::span<const Symbol> symbols = parser.symbols();
  std::vector<Symbol> padded(symbols.begin(), symbols.end());
  padded.emplace_back();
  std::vector<std::string_view> texts;
  for (size_t i = 0; i < symbols.size(); ++i) {
    texts.push_back(padded[i].text().substr(0, padded[i].length - 1));
  }
  std::vector<uint8_t> bytes(symbols.size());
  ParseEach(parser, texts, 1, [&](size_t i, std::span<const Token> tokens) {
    for (const Token token : tokens) bytes[i] += code_bytes[token];
    if (tokens.size() == 1) ++bytes[i];
  });
  return bytes;
}

// Keeps the most frequent symbols, which come first, and of the others those that pay for their
// place in the table. Each count stands for `step` occurrences in the file.
std::vector<Symbol> PayingSymbols(const SymbolParser& parser, const std::vector<uint32_t>& counts,
                                  size_t step) {
  const std::span<const Symbol> symbols = parser.symbols();
  if (symbols.empty()) return {};
  std::vector<uint32_t> by_count(counts.begin() + kLiteralTokens, counts.end());
  const size_t short_codes = std::min(kEscape - symbols.size() / kGroupSymbolsMax, symbols.size());
  const auto last_short = by_count.begin() + static_cast<ptrdiff_t>(short_codes) - 1;
  std::nth_element(by_count.begin(), last_short, by_count.end(), std::greater<>());
  std::vector<uint8_t> code_bytes(counts.size(), 2);
  for (size_t token = kLiteralTokens; token < counts.size(); ++token) {
    if (counts[token] >= std::max(*last_short, 1U)) code_bytes[token] = 1;
  }

  const std::vector<uint8_t> bytes_without = CodeBytesWithout(parser, code_bytes);
  std::vector<RankedSymbol> ranked;
  for (size_t i = 0; i < symbols.size(); ++i) {
    const size_t token = kLiteralTokens + i;
    if (counts[token] == 0) continue;
    if (code_bytes[token] == 2) {
      const unsigned without = bytes_without[i];
      // The occurrence that brought a symbol into the sample says nothing about the others.
      const size_t times = (counts[token] - 1) * step + 1;
      if (without <= 2 || times * (without - 2) <= symbols[i].length) continue;
    }
    ranked.push_back({counts[token], symbols[i]});
  }
  return FirstSymbols(std::move(ranked), kSymbolsMax);
}

// Gives one-byte codes to as many of the first symbols as the groups of the others leave room for.
SymbolList AssignCodes(std::vector<Symbol> symbols) {
  std::array<size_t, kSymbolBytesMax + 1> grouped{};  // by length
  size_t short_codes = std::min<size_t>(symbols.size(), kEscape), groups = 0;
  const auto add_to_group = [&](const Symbol& symbol) {
    if (grouped[symbol.length]++ % kGroupSymbolsMax == 0) ++groups;
  };
  for (size_t i = short_codes; i < symbols.size(); ++i) add_to_group(symbols[i]);
  while (short_codes + groups > kEscape) add_to_group(symbols[--short_codes]);
  std::ranges::stable_sort(std::span(symbols).subspan(short_codes), {}, &Symbol::length);
  SymbolList list = {std::move(symbols), short_codes, {}};
  for (const size_t count : grouped) {
    for (size_t first = 0; first < count; first += kGroupSymbolsMax) {
      list.group_sizes.push_back(std::min(count - first, kGroupSymbolsMax));
    }
  }
  return list;
}

}  // namespace

size_t SampleStepFor(size_t bytes) {
  // A symbol pays from about eight occurrences on, and training must see two of them.
  constexpr size_t kStep = 4;
  constexpr size_t kSampleBytesMax = size_t{4} << 20;
  const size_t step = std::max<size_t>(1, bytes / kRoundBytesMin);
  return std::max(std::min(step, kStep), bytes / kSampleBytesMax);
}

SymbolList TrainSymbols(std::span<const std::string_view> sample, size_t step) {
  constexpr size_t kTextBytesPerSymbol = 256;
  size_t bytes = 0;
  for (const std::string_view text : sample) bytes += text.size();
  const size_t count = std::clamp<size_t>(bytes * step / kTextBytesPerSymbol, kEscape, kSymbolsMax);
  SymbolParser parser({});
  // A round at most doubles the length of a symbol, and reads twice as much as the one before.
  for (unsigned left = 7; left-- > 0;) {
    const size_t every = std::clamp<size_t>(bytes / kRoundBytesMin, 1, size_t{1} << left);
    parser = SymbolParser(
        BestSymbols(parser, CountTokens(parser, sample, every, kSymbolBytesMax), count));
  }
  return AssignCodes(PayingSymbols(parser, CountTokens(parser, sample, 1, 0).single, step));
}

}  // namespace trifecta::storage
