#include "storage/relevance/word_match.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <cstdint>

#include "storage/base/word.h"
#include "storage/match/letter_kinds.h"
#include "storage/relevance/grams.h"

namespace trifecta::storage {
namespace {

// For a word whose match begins with `first`, and whose last piece begins with `last`.
void JudgeEnds(const QueryWord& word, const TextParts& text, const TextPart& first,
               const TextPart& last, MatchPlace* place) {
  const Reading::Ending ending = place->reading->EndingOf(word);
  place->whole = last.IsWholeUpTo(place->end);
  place->strict &=
      word.follows_point == first.follows_point || place->reading->kind == Reading::kDigits;
  place->strict &= place->whole || ending == Reading::kAnywhere ||
                   (ending == Reading::kWithNumber && !IsAsciiDigit(text.letters()[place->end]));
}

std::optional<MatchPlace> MatchMistyped(const Reading& reading, const QueryWord& word,
                                        const TextParts& text, const TextPart& part, size_t* work) {
  if (part.unspaced) return std::nullopt;
  const size_t typed_end = part.begin + word.letters.size();
  std::string_view letters = text.Letters(part, part.chunk_end);
  // Beside a number, no digit is a typo, and a word that a number follows is complete.
  if (reading.words > 1) letters = letters.substr(0, letters.find_first_of("0123456789"));
  const bool is_last = reading.mistyped + 1 == reading.words;
  std::optional<MatchPlace> place;
  Pattern::State state = reading.typos->Start();
  size_t end = part.begin;
  for (const char byte : letters) {
    *work += 2;
    if (!reading.typos->Step(static_cast<uint8_t>(byte), &state)) break;
    ++end;
    if (!reading.typos->MayEnd(state)) continue;
    const bool whole = part.IsWholeUpTo(end);
    if (!place || whole || !is_last || (!place->whole && end <= typed_end))
      place = {&reading, &part, part.begin, end, whole};
  }
  return place;
}

// Overlapping occurrences of grams.
struct GramRun {
  const TextPart* part;
  size_t begin, end;
  uint64_t grams;
};

void MergeOverlapping(std::vector<GramRun>* runs) {
  std::ranges::sort(*runs, {}, &GramRun::begin);
  GramRun* last = runs->data();
  for (const GramRun& run : *runs) {
    if (run.begin >= last->end) *++last = run;
    last->end = std::max(last->end, run.end);
    last->grams |= run.grams;
  }
  runs->resize(last + 1 - runs->data());
}

}  // namespace

std::string_view MatchPlace::name() const {
  constexpr std::string_view kNames[] = {"prefix", "plural", "article", "synonym", "digits", "typo",
                                         "sign",   "layout", "partial", "digits",  "word"};
  if (reading->kind == Reading::kPrefix && whole) return "word";
  if (reading->kind == Reading::kSpelling && !reading->is_of_one_term()) return "split";
  if (reading->kind == Reading::kSpelling && end > part->chunk_end) return "joined";
  return kNames[reading->kind];
}

size_t LeadingZerosOf(std::string_view letters) {
  const size_t zeros = letters.find_first_not_of('0');
  return zeros <= kLeadingZerosMax && IsAsciiDigit(letters[zeros]) ? zeros : 0;
}

bool IsTooShortForGaps(const QueryWord& word) {
  return CountCharacters(word.letters) < 3 &&
         IsAsciiDigit(word.letters.front()) == IsAsciiDigit(word.letters.back());
}

std::optional<MatchPlace> MatchWords(const Reading& reading, std::span<const QueryWord> words,
                                     const TextParts& text, const TextPart& part) {
  MatchPlace place{.reading = &reading, .part = &part, .whole = true};
  if (words[0].letters == kAmpersand)
    return part.ampersand_end == 0 ? std::nullopt : std::optional(place);
  for (const QueryWord& word : words) {
    const TextPart* const first = &word == words.data() ? &part : text.Next(part, place.end);
    if (first == nullptr || !text.Letters(*first, first->chunk_end).starts_with(word.letters))
      return std::nullopt;
    place.end = first->begin + word.letters.size();
    if (word.has_digits() && reading.kind != Reading::kDigits &&
        text.Spelling(*first, place.end) != word.spelling)
      return std::nullopt;
    JudgeEnds(word, text, *first, *first, &place);
    if (reading.kind == Reading::kName && &word == &words.back())
      place.strict &= part.begins_name && first->begins >= TextPart::kWord && first->ends_name &&
                      place.end == first->chunk_end;
  }
  return place;
}

std::optional<MatchPlace> MatchSpelling(const Reading& reading, const QueryWord& word,
                                        const TextParts& text, const TextPart& part) {
  const std::string_view letters = text.letters();
  const TextPart* next = text.Next(part, 0);
  const size_t zeros =
      word.letters[0] == '0' || word.follows_point || part.follows_point
          ? 0
          : LeadingZerosOf(text.Letters(part, next == nullptr ? part.chunk_end : next->begin));
  if (!letters.substr(part.begin + zeros).starts_with(word.letters)) return std::nullopt;
  MatchPlace place{&reading, &part, part.begin, part.begin + zeros + word.letters.size()};

  const TextPart* last = &part;
  size_t spaces_between_letters = 0;
  for (; next != nullptr && next->begin < place.end; next = text.Next(*next, 0)) {
    const bool is_space = next->begins == TextPart::kChunk;
    const bool digit_before = IsAsciiDigit(letters[next->begin - 1]),
               digit_after = IsAsciiDigit(letters[next->begin]);
    if (next->follows_point || ((is_space || next->is_grouping) && IsTooShortForGaps(word)))
      return std::nullopt;
    if (is_space && !digit_before && !digit_after) ++spaces_between_letters;
    if (is_space || digit_before != digit_after) last = next;
  }
  const size_t spaces_allowed = reading.is_of_one_term() ? 1 : 0;
  if (place.end > last->chunk_end || spaces_between_letters > spaces_allowed) return std::nullopt;
  // A single term without digits or a space would be an ordinary match.
  if (word.has_digits() ? text.Spelling(part, place.end, false).substr(zeros) != word.spelling
                        : spaces_between_letters < spaces_allowed)
    return std::nullopt;
  JudgeEnds(word, text, part, *last, &place);
  return place;
}

std::optional<MatchPlace> MatchTypos(const Reading& reading, std::span<const QueryWord> words,
                                     const TextParts& text, const TextPart& part, size_t* work) {
  assert(reading.mistyped < words.size());
  const TextPart* first = &part;
  for (size_t i = 0;; ++i) {
    if (words.size() > 1 && first->follows_point) return std::nullopt;
    std::optional<MatchPlace> run = i == reading.mistyped
                                        ? MatchMistyped(reading, words[i], text, *first, work)
                                        : MatchWords(reading, words.subspan(i, 1), text, *first);
    if (!run) return run;
    if (i + 1 == words.size()) {
      run->part = &part;
      run->begin = part.begin;
      return run;
    }
    first = text.Next(*first, run->end);
    if (first == nullptr || first->begin != run->end) return std::nullopt;
  }
}

unsigned MatchGrams(const Reading& reading, std::span<const QueryWord> grams, const TextParts& text,
                    std::vector<MatchPlace>* places) {
  std::vector<GramRun> runs;
  uint64_t found = 0;
  for (size_t i = 0; i < grams.size(); ++i) {
    const std::string& gram = grams[i].letters;
    for (size_t at = 0; (at = text.name_letters().find(gram, at)) != std::string_view::npos; ++at) {
      const TextPart& part = std::ranges::upper_bound(text.parts(), at, {}, &TextPart::begin)[-1];
      if (at + gram.size() > part.chunk_end || (at > part.begin && BeginsPart(grams, i))) continue;
      runs.reserve(2 * grams.size());
      runs.push_back({&part, at, at + gram.size(), uint64_t{1} << i});
      found |= runs.back().grams;
    }
    if (reading.needs_all_triples && i > 0 && found >> i == 0) return kMissingCost;
  }
  const unsigned cost = PartialCost(grams, std::popcount(found));
  if (cost == kMissingCost) return cost;
  MergeOverlapping(&runs);
  while (found != 0) {
    const GramRun& best = *std::ranges::max_element(
        runs, {}, [found](const GramRun& run) { return std::popcount(run.grams & found); });
    places->push_back({&reading, best.part, best.begin, best.end});
    found &= ~best.grams;
  }
  return cost;
}

}  // namespace trifecta::storage
