#include "storage/scan/term_pieces.h"

#include <algorithm>
#include <bit>
#include <string>

#include "storage/base/word.h"
#include "storage/relevance/grams.h"
#include "storage/relevance/strength.h"

namespace trifecta::storage {

TermPieces::TermPieces(const RelevanceQuery* query, const ReadingGroup* term, PartRows* rows,
                       WordFinder* finder)
    : term_(query->terms()[query->ReadingsIn(*term)[0].first]),
      rows_(*rows),
      arena_(rows->arena()),
      finder_(*finder) {
  for (const Reading& reading : query->ReadingsIn(*term)) {
    if (reading.kind == Reading::kPartial) grams_ = query->WordsIn(reading);
  }
}

Rows TermPieces::OfGram(const std::string& letters, bool begins_part) {
  if (!begins_part) return rows_.OfTokens(kGramTokenMark, {&letters, 1});
  std::vector<WordSpan> words;
  finder_.FindLetters(kTermMark, letters, false, &words);
  NormalizeSpans(&words);
  return rows_.OfWords(words, kAnyWord);
}

Rows TermPieces::WithCost(unsigned cost, const Rows& rows) {
  constexpr uint32_t kFewBlocks = 32;
  constexpr auto kKind = PartRows::Kind::kGrams;
  if (counted_ == nullptr) counted_ = rows_.Recall(kKind, term_.letters);
  if (counted_ == nullptr) {
    if (rows.size() <= kFewBlocks) return Count(rows)[cost - kPartialCostMin];
    const ByCost all = Count(rows_.All());
    counted_ = &rows_.Keep(kKind, term_.letters, {{all.begin(), all.end()}});
  }
  return arena_.And(rows, counted_->sets[cost - kPartialCostMin]);
}

// Counts for 64 rows at once, with a word for each binary digit of their counts.
TermPieces::ByCost TermPieces::Count(const Rows& rows) {
  for (size_t i = of_grams_.size(); i < grams_.size(); ++i)
    of_grams_.push_back(OfGram(grams_[i].letters, BeginsPart(grams_, i)));
  const size_t digits = std::bit_width(grams_.size()), blocks = rows.size();
  if (!arena_.Spend(grams_.size() * blocks / (rows.is_full() ? 4 : 1))) return {};
  std::vector<uint64_t> counts(digits * blocks);
  const auto add = [&counts, digits](size_t block, uint64_t carry) {
    for (uint64_t& digit : std::span(&counts[block * digits], digits))
      carry &= std::exchange(digit, digit ^ carry);
  };
  for (const Rows& gram : of_grams_) {
    if (rows.is_full()) {
      gram.Within(rows).VisitBlocks(
          [&, first = rows.first_index()](RowBlock own) { add(own.index - first, own.bits); });
    } else {
      size_t block = 0;
      rows.VisitBlocks([&](RowBlock own) { add(block++, own.bits & gram.BitsOf(own.index)); });
    }
  }
  const auto with_at_least = [&](size_t least, size_t block) {
    uint64_t bits = UINT64_MAX;
    for (size_t i = 0; i < digits; ++i) {
      const uint64_t digit = counts[block * digits + i];
      bits = (least >> i & 1) != 0 ? bits & digit : bits | digit;
    }
    return bits;
  };
  std::array<size_t, std::tuple_size_v<ByCost>> least{};  // grams for each cost
  size_t fewest = 0;
  for (size_t found = grams_.size(); found > 0; --found) {
    if (const unsigned cost = PartialCost(grams_, found); cost < kMissingCost)
      fewest = least[cost - kPartialCostMin] = found;
  }
  std::vector<size_t> places;  // in `counts`, of the blocks with any match
  size_t block_count = 0;
  const Rows rest = arena_.Transform(rows, [&](RowBlock) {
    const size_t block = block_count++;
    const uint64_t bits = fewest == 0 ? 0 : with_at_least(fewest, block);
    if (bits != 0) places.push_back(block);
    return bits;
  });
  ByCost by_cost;
  for (size_t i = 0, more = 0; i < by_cost.size(); ++i) {
    if (least[i] == 0) continue;
    size_t next = 0;
    by_cost[i] = arena_.Transform(rest, [&](RowBlock) {
      const size_t block = places[next++];
      return with_at_least(least[i], block) & ~(more == 0 ? 0 : with_at_least(more, block));
    });
    more = least[i];
  }
  return by_cost;
}

Rows TermPieces::Sharing() {
  if (sharing_) return *sharing_;
  const std::string_view letters = term_.letters;
  if (CountCharacters(letters) < kSharedLettersMin) return *(sharing_ = Rows());
  sharing_ = rows_.Remember(PartRows::Kind::kShares, letters, [&] {
    Rows inside = rows_.All();
    std::vector<WordSpan> words;
    size_t taken = 0;
    for (std::string_view rest = letters; !rest.empty(); TakeCharacter(&rest), ++taken) {
      if (const std::string_view gram = ShardRoot(rest, kGramLetters);
          !gram.empty() && !inside.empty())
        inside = arena_.And(inside, OfGram(std::string(gram), false));
      if (taken >= kSharedLettersMin)
        finder_.FindLetters(kTermMark, letters.substr(0, letters.size() - rest.size()), true,
                            &words);
      if (!ShardRoot(rest, kSharedLettersMin).empty())
        finder_.FindLetters(kTermMark, rest, true, &words);
    }
    NormalizeSpans(&words);
    return arena_.Or(inside, rows_.OfWords(words, kAnyWord));
  });
  return *sharing_;
}

}  // namespace trifecta::storage
