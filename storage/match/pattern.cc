#include "storage/match/pattern.h"

#include <cassert>

namespace trifecta::storage {
namespace {

constexpr unsigned kPlaces = 0x1f;  // the five bits of a set of places
constexpr unsigned kMiddle = 2;     // of them: as many letters matched as read

}  // namespace

Pattern::Pattern(std::string_view query, const FoldTable* table, Extent extent, unsigned errors)
    : table_(table), extent_(extent), errors_(errors), letters_(kMargin, kNoLetter) {
  assert(errors <= kErrorsMax);
  letters_.reserve(2 * kMargin + query.size() + 1);  // mostly enough
  while (!query.empty()) {
    const char32_t character = storage::TakeCharacter(&query);
    if (table == nullptr) {
      letters_.push_back(character);
    } else {
      const Letters folded = table->Fold(character);
      letters_.insert(letters_.end(), folded.begin(), folded.end());
    }
  }
  if (extent == Extent::kWhole) letters_.push_back(0);
  size_ = letters_.size() - kMargin;
  letters_.insert(letters_.end(), kMargin, kNoLetter);
}

Pattern::State Pattern::Start() const {
  State state{};
  state.matches = size_ == 0;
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
  if (expected.any) return true;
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
  if (character == 0 && extent_ != Extent::kWhole) return false;  // the word ends too early
  if (table_ == nullptr) return TakeLetter(character, state);
  if (character < 0x80) return TakeLetter(FoldTable::FoldAscii(character), state);
  for (const char32_t letter : table_->Fold(character)) {
    if (!TakeLetter(letter, state)) return false;
    if (state->matches) return true;  // s begins ß
  }
  return true;
}

bool Pattern::TakeLetter(char32_t letter, State* state) const {
  const size_t read = state->letters;
  if (errors_ == 0) {
    if (letter != Letter(read)) return false;
    ++state->letters;
    state->matches = read + 1 == size_;
    return true;
  }
  ++state->letters;
  if (read == 0) {
    if (letter != Letter(0)) return false;
    for (unsigned e = 0; e <= errors_; ++e) {  // e letters behind it may have been left out
      state->reached[e] = static_cast<uint8_t>(1u << (kMiddle + e));
    }
  } else {
    unsigned same = 0;
    for (unsigned k = 0; k <= 2 * kMiddle; ++k) {
      same |= static_cast<unsigned>(letter == Letter(read + k - kMiddle)) << k;
    }
    // Where the last two letters are the query's next two the wrong way round.
    const unsigned swapped = same << 1 & state->same >> 1;
    unsigned before = 0, fewer = 0, alive = 0;  // reached with an error less: before, and now
    for (unsigned e = 0; e <= errors_; ++e) {
      const unsigned now = state->reached[e];
      unsigned next = now & same;
      if (e > 0) {
        next |= before | before >> 1 | fewer << 1;  // replaced, put in, left out
        next |= state->reached_before[e - 1] & swapped;
        state->reached_before[e - 1] = static_cast<uint8_t>(before);
      }
      before = now;
      fewer = next &= kPlaces;
      state->reached[e] = static_cast<uint8_t>(next);
      alive |= next;
    }
    state->same = static_cast<uint8_t>(same);
    if (alive == 0) return false;
  }
  // The end of a whole word is a letter of it and of the query, which adds no error.
  if (extent_ == Extent::kBeginning || letter == 0) {
    state->matches = HasMatched(size_, *state);
  } else {
    state->has_begun = state->has_begun || HasMatched(size_ - 1, *state);
  }
  return true;
}

// Whether the query's first `letters` letters are matched by what was read, with errors or without.
bool Pattern::HasMatched(size_t letters, const State& state) const {
  const size_t place = letters + kMiddle - state.letters;
  bool has_matched = false;
  for (unsigned e = 0; e <= errors_ && place <= 2 * kMiddle; ++e) {
    has_matched |= (state.reached[e] >> place & 1) != 0;
  }
  return has_matched;
}

Pattern::Expected Pattern::ExpectedOf(const State& state) const {
  Expected expected;
  const size_t read = state.letters;
  if (errors_ == 0 || read == 0) {
    expected.letters[expected.count++] = Letter(read);
    return expected;
  }
  for (unsigned e = 0; e < errors_; ++e) expected.any |= state.reached[e] != 0;
  if (expected.any) return expected;
  // No error is left: a letter of the query, or the first of two that were swapped.
  const unsigned swapped = state.reached_before[errors_ - 1] & state.same >> 1;
  for (unsigned k = 0; k <= 2 * kMiddle; ++k) {
    if ((state.reached[errors_] >> k & 1) != 0) {
      expected.letters[expected.count++] = Letter(read + k - kMiddle);
    }
    if ((swapped >> k & 1) != 0) {
      expected.letters[expected.count++] = Letter(read + k - kMiddle - 1);
    }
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

Pattern::Share Pattern::ShareOf(std::string_view beginning) const {
  State state = Start();
  for (const char byte : beginning) {
    if (state.matches) break;
    if (!Step(static_cast<uint8_t>(byte), &state)) return Share::kNone;
  }
  return state.matches ? Share::kAll : Share::kSome;
}

bool Pattern::Matches(std::string_view word) const {
  State state = Start();
  for (size_t i = 0; i <= word.size() && !state.matches; ++i) {
    const char byte = i < word.size() ? word[i] : '\0';
    if (!Step(static_cast<uint8_t>(byte), &state)) return false;
  }
  return state.matches;
}

}  // namespace trifecta::storage
