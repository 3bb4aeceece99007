#include "storage/tablet/symbol_parser.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "storage/base/coding.h"
#include "storage/base/prefetch.h"

namespace trifecta::storage {
namespace {

// A symbol is entered in the filter under the longest of these prefixes that it has. The last one
// only ends the list.
constexpr std::array<unsigned, 6> kAnchors = {2, 4, 6, 8, 12, kSymbolBytesMax + 1};

using SymbolWords = std::array<uint64_t, 2>;

// For each length, the bits of a Symbol's words that hold its bytes.
constexpr auto kLengthMasks = [] {
  std::array<SymbolWords, kSymbolBytesMax + 1> masks{};
  for (unsigned length = 1; length <= kSymbolBytesMax; ++length) {
    masks[length] = masks[length - 1];
    masks[length][(length - 1) / 8] |= uint64_t{0xff} << (length - 1) % 8 * 8;
  }
  return masks;
}();

uint64_t HashPrefix(const SymbolWords& words, unsigned length) {
  return (words[0] & kLengthMasks[length][0]) * 0x9e3779b97f4a7c15 +
         (words[1] & kLengthMasks[length][1]) * 0xd6e8feb86659fd93;
}

// Never 0, which marks a free place.
uint32_t FingerprintOf(uint64_t hash) { return static_cast<uint16_t>(hash >> 24 | 1); }

}  // namespace

// A text that is being parsed.
struct SymbolParser::Lane {
  const char* at;
  uint32_t left;
  uint32_t out;      // where its next token goes
  uint32_t lengths;  // still to be tried at this position, as in filter_
  uint32_t length;   // being tried, the hash of so many bytes, and the candidate
  uint64_t hash;
  uint32_t token;

  SymbolWords words() const { return {LoadFixed<uint64_t>(at), LoadFixed<uint64_t>(at + 8)}; }
};

SymbolParser::SymbolParser(std::span<const Symbol> symbols) {
  constexpr size_t kBucketsMin = 2'048;
  const size_t size = std::bit_ceil(std::max(kBucketsMin, 2 * symbols.size()));
  shift_ = 64 - static_cast<unsigned>(std::countr_zero(size));
  filter_.resize(size);
  buckets_.resize(size);
  std::iota(byte_tokens_.begin(), byte_tokens_.end(), Token{0});
  by_token_.reserve(kLiteralTokens + symbols.size());
  for (const Token token : byte_tokens_) {
    const auto byte = static_cast<char>(token);
    by_token_.emplace_back(std::string_view(&byte, 1));
  }
  for (const Symbol& symbol : symbols) {
    const auto token = static_cast<Token>(by_token_.size());
    const auto& [words, length] = by_token_.emplace_back(symbol);
    if (length == 1) {
      byte_tokens_[words[0]] = token;
      continue;
    }
    const uint64_t hash = HashPrefix(words, length);
    Bucket& bucket = buckets_[hash >> shift_];
    if (bucket[1] != 0) continue;
    bucket[bucket[0] != 0 ? 1 : 0] = FingerprintOf(hash) << 16 | token;
    const unsigned anchor = *(std::ranges::upper_bound(kAnchors, unsigned{length}) - 1);
    filter_[HashPrefix(words, anchor) >> shift_] |= 1U << (length - 1);
  }
}

// One byte always matches.
inline unsigned SymbolParser::PossibleLengths(const Lane& lane) const {
  const SymbolWords words = lane.words();
  unsigned lengths = 1;
#pragma GCC unroll 8
  for (size_t i = 0; i + 1 < kAnchors.size(); ++i) {
    const unsigned own = (1U << (kAnchors[i + 1] - 1)) - (1U << (kAnchors[i] - 1));
    lengths |= filter_[HashPrefix(words, kAnchors[i]) >> shift_] & own;
  }
  return lengths & ((1U << std::min<unsigned>(lane.left, kSymbolBytesMax)) - 1);
}

// Takes the greatest length that is left, and prefetches its bucket.
inline void SymbolParser::BeginProbe(Lane* lane) const {
  lane->length = static_cast<unsigned>(std::bit_width(lane->lengths | 1));
  lane->lengths ^= 1U << (lane->length - 1);
  lane->hash = HashPrefix(lane->words(), lane->length);
  Prefetch(&buckets_[lane->hash >> shift_]);
}

// Returns whether there is a candidate, and prefetches its symbol.
inline bool SymbolParser::FinishProbe(Lane* lane) const {
  const Bucket bucket = buckets_[lane->hash >> shift_];
  // The one with an equal fingerprint becomes its token, and is less than any other.
  const uint32_t fingerprint = FingerprintOf(lane->hash) << 16;
  uint32_t token = std::min(bucket[0] ^ fingerprint, bucket[1] ^ fingerprint);
  token ^= (token ^ byte_tokens_[static_cast<uint8_t>(*lane->at)]) & (lane->length == 1 ? ~0U : 0);
  const bool found = token <= UINT16_MAX;
  lane->token = token & (found ? ~0U : 0);
  Prefetch(&by_token_[lane->token]);
  return found;
}

// False where only the fingerprint was equal.
inline bool SymbolParser::Matches(const Lane& lane) const {
  const Symbol& symbol = by_token_[lane.token];
  const SymbolWords words = lane.words(), &mask = kLengthMasks[lane.length];
  return ((symbol.words[0] ^ (words[0] & mask[0])) | (symbol.words[1] ^ (words[1] & mask[1])) |
          (symbol.length ^ lane.length)) == 0;
}

void SymbolParser::Parse(std::span<const std::string_view> texts, ParsedTexts* parsed) const {
  constexpr size_t kLanes = ParsedTexts::kTextsMax;
  std::array<Lane, kLanes> lanes;
  // Lanes that need a probe, and those that have a candidate. A lane is always stored in both, and
  // counted in one.
  std::array<Lane*, kLanes + 1> probing, found;
  size_t probing_count = 0;
  uint32_t out = 0;
  for (size_t i = 0; i < texts.size(); ++i) {
    Lane& lane =
        lanes[i] = {texts[i].data(), static_cast<uint32_t>(texts[i].size()), out, 0, 0, 0, 0};
    parsed->begins_[i] = out;
    out += lane.left;
    lane.lengths = PossibleLengths(lane);
    probing[probing_count] = &lane;
    probing_count += lane.left != 0 ? 1 : 0;
  }
  if (parsed->tokens_.size() < out) parsed->tokens_.resize(out);
  Token* const tokens = parsed->tokens_.data();

  while (probing_count > 0) {
    size_t found_count = 0, kept = 0;
    for (Lane* const lane : std::span(probing).first(probing_count)) BeginProbe(lane);
    for (Lane* const lane : std::span(probing).first(probing_count)) {
      const size_t has_candidate = FinishProbe(lane) ? 1 : 0;
      found[found_count] = probing[kept] = lane;
      found_count += has_candidate;
      kept += 1 - has_candidate;
    }
    for (Lane* const lane : std::span(found).first(found_count)) {
      if (Matches(*lane)) [[likely]] {
        tokens[lane->out++] = static_cast<Token>(lane->token);
        lane->at += lane->length;
        lane->left -= lane->length;
        lane->lengths = PossibleLengths(*lane);
      }
      probing[kept] = lane;
      kept += lane->left != 0 ? 1 : 0;
    }
    probing_count = kept;
  }
  for (size_t i = 0; i < texts.size(); ++i) parsed->ends_[i] = lanes[i].out;
}

}  // namespace trifecta::storage
