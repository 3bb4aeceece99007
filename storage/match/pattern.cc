#include "storage/match/pattern.h"

#include <algorithm>
#include <cassert>

#include "storage/base/key.h"
#include "storage/match/letter_kinds.h"

namespace trifecta::storage {
namespace {

// A character such as ŉ only begins with a separator.
bool IsSeparator(const Separators* separators, char32_t character) {
  const auto has = [separators](char32_t letter) { return separators->Has(letter); };
  return separators != nullptr && has(character) &&
         (character < 0x80 || std::ranges::all_of(FoldTable::Full().Fold(character), has));
}

}  // namespace

Pattern::Pattern(std::string_view query, const FoldTable* table, Extent extent, unsigned errors,
                 Marks marks, FirstLetter first)
    : table_(table),
      extent_(extent),
      errors_(errors),
      separators_(marks == Marks::kLenient ? &Separators::Get() : nullptr),
      fallible_at_first_(first == FirstLetter::kExact ? ~1u : ~0u) {
  assert(errors <= kErrorsMax && (table != nullptr || separators_ == nullptr));
  letters_.reserve(query.size() + 2);  // mostly enough
  while (!query.empty()) {
    if (const auto byte = static_cast<uint8_t>(query.front()); byte < 0x80 && byte > '-') {
      letters_.push_back(table == nullptr ? byte : FoldTable::FoldAscii(byte));
      query.remove_prefix(1);
      continue;
    }
    const char32_t character = storage::TakeCharacter(&query);
    for (const char32_t letter : table == nullptr ? Letters(character) : table->Fold(character)) {
      const bool is_gap = separators_ != nullptr && (letter == ' ' || letter == '-');
      if (!is_gap || letters_.empty() || letters_.back() != ' ')
        letters_.push_back(is_gap ? U' ' : letter);
    }
  }
  size_ = letters_.size();
  letters_.resize(size_ + 2);
}

Pattern::State Pattern::Start() const {
  State state{};
  std::ranges::fill(state.reached, 1);
  state.reached[1] |= (fallible_at_first_ & 1) << 1;  // the word lacks the first letter
  state.has_begun = size_ == 0;
  state.matches = state.has_begun && extent_ == Extent::kBeginning;
  return state;
}

bool Pattern::Step(uint8_t byte, State* state) const {
  if (state->bytes_left == 0) {
    if (byte < 0x80) return TakeCharacter(byte, state);
    state->bytes_left = byte < 0xe0 ? 1 : byte < 0xf0 ? 2 : 3;
    state->character = byte & (0x3fu >> state->bytes_left);
  } else {
    state->character = state->character << 6 | (byte & 0x3fu);
    if (--state->bytes_left == 0) return TakeCharacter(state->character, state);
  }
  if (state->bytes_left > 1) return true;
  // But for its last byte the character is known, and so are the letters that it may become.
  const Expected expected = ExpectedOf(*state);
  if (expected.any || (separators_ != nullptr && separators_->LastBytes(state->character) != 0))
    return true;
  for (unsigned i = 0; i < expected.count; ++i) {
    const char32_t letter = expected.letters[i];
    if (table_ == nullptr ? state->character == letter >> FoldTable::kBlockBits
                          : table_->MayBegin(state->character, letter)) {
      return true;
    }
  }
  return false;
}

bool Pattern::TakeCharacter(char32_t character, State* state) const {
  if (character == 0) {  // the end of the word
    state->matches = IsAtEnd(*state);
    return state->matches;
  }
  if (table_ == nullptr) return TakeLetter(character, state);
  if (character < 0x80) return TakeLetter(FoldTable::FoldAscii(character), state);
  for (const char32_t letter : table_->Fold(character)) {
    if (!TakeLetter(letter, state)) return false;
    if (state->matches) return true;  // s begins ß
  }
  return true;
}

bool Pattern::MayOmit(char32_t separator, size_t position) const {
  return IsMark(separator) || position == 0 || !IsAsciiDigit(letters_[position - 1]) ||
         !IsAsciiDigit(letters_[position]);
}

bool Pattern::TakeLetter(char32_t letter, State* state) const {
  const bool is_separator = IsSeparator(separators_, letter);
  if (errors_ > 0) {
    if (!Advance(letter, is_separator, state)) return false;
  } else if (Fits(letter, is_separator, state->base)) {
    ++state->base;  // omitting a separator that fits would match no further word
  } else if (!is_separator || !MayOmit(letter, state->base)) {
    return false;
  }
  state->has_begun = state->has_begun || IsAtEnd(*state);
  state->matches = state->has_begun && extent_ == Extent::kBeginning;
  return true;
}

// Moves every position past a letter of the word. False: no position is left.
bool Pattern::Advance(char32_t letter, bool is_separator, State* state) const {
  const unsigned live = state->reached[errors_];
  unsigned same = 0, skipped = 0;
  for (unsigned k = 0; live << 1 >> k != 0; ++k) {
    same |= static_cast<unsigned>(Fits(letter, is_separator, state->base + k)) << k;
    skipped |= static_cast<unsigned>(is_separator && MayOmit(letter, state->base + k)) << k;
  }
  const unsigned within = (2u << std::min<size_t>(size_ - state->base, 2 * kWindow - 2)) - 1;
  const unsigned fallible = Fallible(*state);
  unsigned reached[kErrorsMax + 1], swapping[kErrorsMax];
  for (unsigned e = 0; e <= errors_; ++e) {
    unsigned next = (state->reached[e] & same) << 1 | (state->reached[e] & skipped);
    if (e > 0) {
      const unsigned before = state->reached[e - 1] & fallible;
      next |= before | before << 1 | (reached[e - 1] & fallible) << 1;  // extra, replaced, missing
      next |= (state->swapping[e - 1] & same) << 2;
      swapping[e - 1] = (before & same >> 1) | (state->swapping[e - 1] & skipped);
    }
    reached[e] = next & within;
  }
  if (reached[errors_] == 0) return false;
  const int shift = std::max(std::countr_zero(reached[errors_]),
                             int{kWindow} - std::countl_zero(reached[errors_]));
  state->base = static_cast<uint16_t>(state->base + shift);
  for (unsigned e = 0; e <= errors_; ++e) {
    state->reached[e] = static_cast<uint16_t>(reached[e] >> shift);
    if (e > 0) state->swapping[e - 1] = static_cast<uint16_t>(swapping[e - 1] >> shift);
  }
  return true;
}

Pattern::Expected Pattern::ExpectedOf(const State& state) const {
  Expected expected;
  expected.any = errors_ > 0 && (state.reached[errors_ - 1] & Fallible(state)) != 0;
  if (expected.any) return expected;
  for (unsigned live = state.reached[errors_]; live != 0; live &= live - 1) {
    expected.letters[expected.count++] =
        letters_[state.base + static_cast<size_t>(std::countr_zero(live))];
  }
  return expected;
}

ByteSet Pattern::NextBytes(const State& state) const {
  constexpr unsigned kLastBytes = 2, kFirstBytes = 3;  // of characters beyond ASCII: groups of 64
  ByteSet bytes;
  const Expected expected = ExpectedOf(state);
  if (expected.any || state.bytes_left > 1 || (state.bytes_left == 1 && table_ == nullptr)) {
    const bool may_end = extent_ == Extent::kWhole && state.bytes_left == 0;
    bytes.AddFrom(may_end ? 0 : 1);
    return bytes;
  }
  if (separators_ != nullptr && state.bytes_left == 1) {
    bytes.AddGroup(kLastBytes, separators_->LastBytes(state.character));
  } else if (separators_ != nullptr) {
    for (const unsigned ascii : {0U, 1U}) bytes.AddGroup(ascii, separators_->LastBytes(ascii));
    bytes.AddGroup(kFirstBytes, separators_->FirstBytes());
  }
  for (unsigned i = 0; i < expected.count; ++i) {
    const char32_t letter = expected.letters[i];
    if (state.bytes_left == 1) {
      bytes.AddGroup(kLastBytes, table_->LastBytes(state.character, letter));
    } else if (letter >= 0x80) {
      bytes.AddFrom(0x80);
    } else {
      bytes.Add(static_cast<uint8_t>(letter));
      if (table_ == nullptr) continue;
      if (letter >= 'a' && letter <= 'z') bytes.Add(static_cast<uint8_t>(letter - ('a' - 'A')));
      bytes.AddGroup(kFirstBytes, table_->FirstBytes(letter));
    }
  }
  return bytes;
}

// Step, but true as well where the query's last letter was read: "þ" ends the whole word "t" in the
// middle of a character, and is one of its beginnings all the same.
bool Pattern::Leads(uint8_t byte, State* state) const {
  const bool had_begun = HasBegun(*state);
  return Step(byte, state) || (!had_begun && HasBegun(*state));
}

int Pattern::NextByte(const State& state, int from, int end) const {
  const ByteSet bytes = NextBytes(state);
  for (int byte = bytes.Next(from); byte < end; byte = bytes.Next(byte + 1)) {
    State after = state;
    if (Leads(static_cast<uint8_t>(byte), &after)) return byte;
  }
  return end;
}

bool Pattern::MayMatchBetween(std::string_view low, std::string_view end) const {
  // What all of the words begin with.
  State state = Start();
  size_t at = 0;
  for (; at < low.size() && at < end.size() && low[at] == end[at]; ++at) {
    if (HasBegun(state)) return true;
    if (!Leads(static_cast<uint8_t>(low[at]), &state)) return false;
  }
  // Words that go on with a byte between the two.
  const auto byte = [](std::string_view word, size_t i) { return static_cast<uint8_t>(word[i]); };
  const int from = at < low.size() ? byte(low, at) + 1 : 0;
  const int to = end.empty() ? ByteSet::kEnd : byte(end, at);
  if (HasBegun(state) || NextByte(state, from, to) < to) return true;
  // Those that begin like `low`, and then go on with a greater byte.
  State along = state;
  for (size_t i = at; at < low.size() && Leads(byte(low, i), &along);) {
    if (HasBegun(along) || ++i == low.size()) return true;
    if (NextByte(along, byte(low, i) + 1, ByteSet::kEnd) < ByteSet::kEnd) return true;
  }
  // Those that begin like `end`, and then go on with a lesser one.
  for (size_t i = at; !end.empty() && Leads(byte(end, i), &state);) {
    if (++i == end.size()) return false;
    if (HasBegun(state) || NextByte(state, 0, byte(end, i)) < byte(end, i)) return true;
  }
  return false;
}

bool Pattern::MayMatchBetween(std::string_view lead, std::string_view low,
                              std::string_view end) const {
  if (!end.empty() && end <= StartOfSearch(lead)) return false;
  if (low > lead && !low.starts_with(lead)) return false;
  const auto text_of = [lead](std::string_view bound) {
    return bound.starts_with(lead) ? bound.substr(lead.size()) : std::string_view();
  };
  return MayMatchBetween(text_of(low), text_of(end));
}

Pattern::Share Pattern::ShareOf(std::string_view beginning) const {
  State state = Start();
  for (const char byte : beginning) {
    if (state.matches) break;
    if (!Step(static_cast<uint8_t>(byte), &state)) return Share::kNone;
  }
  return state.matches ? Share::kAll : Share::kSome;
}

size_t Pattern::EndOfMatch(std::string_view word) const {
  assert(extent_ == Extent::kBeginning);
  size_t end = 0;
  for (State state = Start(); !state.matches; ++end) {
    if (end == word.size() || !Step(static_cast<uint8_t>(word[end]), &state)) return word.npos;
  }
  if (separators_ == nullptr || size_ == 0 || letters_[size_ - 1] != ' ') return end;
  for (std::string_view rest = word.substr(end);
       !rest.empty() && IsSeparator(separators_, storage::TakeCharacter(&rest));) {
    end = word.size() - rest.size();
  }
  return end;
}

bool Pattern::Matches(std::string_view word) const {
  State state = Start();
  // Most words start with the query's own ASCII letters, which need no automaton.
  for (; errors_ == 0 && state.base + size_t{1} < std::min(size_, word.size()); ++state.base) {
    const char32_t letter = static_cast<uint8_t>(word[state.base]);
    if (letter != letters_[state.base] || letter >= 0x80) break;
  }
  for (size_t i = state.base; i <= word.size() && !state.matches; ++i) {
    const char byte = i < word.size() ? word[i] : '\0';
    if (!Step(static_cast<uint8_t>(byte), &state)) return false;
  }
  return state.matches;
}

}  // namespace trifecta::storage
