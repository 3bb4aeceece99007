#include "daemon/api/search/search_cursor.h"

#include <array>
#include <cassert>
#include <cmath>
#include <cstddef>
#include <cstdint>

#include "daemon/api/parameters.h"
#include "storage/base/crc32c.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/query/pins.h"

namespace trifecta::daemon {
namespace {

// By Strength, and then for a query that is corrected less, which is never faint.
constexpr std::string_view kStrictnessLetters = "rncmk", kDeclinedPin = "u";
constexpr size_t kLettersOfLessCorrection = 2;

Status InvalidItemCursor(std::string_view text) {
  return InvalidArgument(
      StrCat("after=", Shown(text), ": expected the \"next\" value of the previous page"));
}

// Takes so many numbers off `rest`, each with its colon. Empties it if one exceeds its limit.
std::array<uint64_t, 4> TakeCursorNumbers(const std::array<uint64_t, 4>& most,
                                          std::string_view* rest) {
  std::array<uint64_t, 4> numbers{};
  for (size_t i = 0; i < numbers.size(); ++i) {
    const size_t colon = rest->find(':');
    numbers[i] = ParseDecimal<uint64_t>(rest->substr(0, colon)).value_or(UINT64_MAX);
    *rest = colon == std::string_view::npos || numbers[i] > most[i] ? "" : rest->substr(colon + 1);
  }
  return numbers;
}

unsigned AttemptMaxOf(const storage::TermQuery& query) {
  return query.parsed->relevance() == nullptr ? storage::Pattern::kErrorsMax
                                              : storage::kQueryErrorsMax;
}

void RepeatAttempt(uint64_t attempt, storage::TermQuery* query) {
  if (query->typos.automatic) query->typos.allowed = static_cast<unsigned>(attempt);
  if (query->parsed->relevance() != nullptr) query->tier_max = static_cast<unsigned>(attempt);
}

std::string SortedCursor(const SearchResult& result, size_t i, std::string_view item_numbers) {
  const auto& terms = std::get<storage::TermQuery>(result.plan.query);
  const storage::NumberSort& sort = result.plan.count->sort;
  const storage::Page& page = result.page;
  std::string cursor =
      StrCat('s', terms.parsed->relevance() == nullptr ? terms.typos.allowed : terms.tier_max, ':',
             page.counts()->cost, ':', page.state(i).weight, ':', page.grading(i).length);
  const storage::SortedNumbers numbers = sort.NumbersOf(item_numbers);
  for (size_t k = 0; k < sort.names.size(); ++k)
    StrAppend(&cursor, k == 0 ? ':' : ',',
              numbers[k] == kInfinity ? "inf" : FormatNumber(numbers[k]));
  return StrCat(cursor, ':', TextOf(page.word(i)));
}

std::string ClassPrefixOf(const storage::SearchPlan& plan) {
  assert(!plan.set || plan.set->cost);
  return plan.set ? StrCat('e', *plan.set->cost, ':') : "";
}

// What keeps the next page to the set, even if its request asks for no counts. The matches of the
// empty query have only one class.
std::string NeededClassPrefixOf(const storage::SearchPlan& plan) {
  const bool has_classes =
      plan.set && !std::get<storage::TermQuery>(plan.query).parsed->text().empty();
  return has_classes ? ClassPrefixOf(plan) : "";
}

}  // namespace

std::string SortPrefixOf(const storage::NumberSort& sort) {
  uint32_t checksum = 0;
  for (const storage::SortName& one : sort.names)
    checksum = Crc32c(StrCat(one.descends ? '-' : '+', one.name), checksum);
  return StrCat('o', ToHex(checksum & 0xffff, 4), ':');
}

Status TakeSortPrefix(const storage::NumberSort& sort, std::string* text) {
  if (!text->starts_with('o')) return Status::Ok();
  const std::string prefix = SortPrefixOf(sort);
  if (!text->starts_with(prefix))
    return InvalidArgument("after: it is from a page with another sort; begin with the first page");
  text->erase(0, prefix.size());
  return Status::Ok();
}

std::string DistinctCursor(const storage::SearchPlan& plan, size_t passed) {
  return StrCat(ClassPrefixOf(plan), 'd', passed);
}

std::optional<unsigned> TakeCountedClass(std::string_view* text) {
  const size_t colon = text->starts_with('e') ? text->find(':') : std::string_view::npos;
  if (colon == std::string_view::npos || colon + 1 == text->size()) return std::nullopt;
  const std::optional<unsigned> cost = ParseDecimal<unsigned>(text->substr(1, colon - 1));
  if (!cost || *cost > storage::kCostMax) return std::nullopt;
  text->remove_prefix(colon + 1);
  return cost;
}

std::optional<std::string> FormatCursor(const SearchResult& result, size_t shown,
                                        std::string_view numbers) {
  if (result.pinning && shown <= result.pinned())
    return StrCat(NeededClassPrefixOf(result.plan), 'p', result.pinning->places[shown - 1] + 1);
  const storage::SearchPlan& plan = result.plan;
  const storage::Page& page = result.page;
  if (plan.count != nullptr && !plan.count->sort.empty())
    return SortedCursor(result, shown - 1, numbers);
  const Entry last = page.entry(shown - 1);
  const std::string_view name = TextOf(last.word);
  if (!plan.is_ranked()) return std::string(name);
  if (const auto* const words = std::get_if<storage::PrefixQuery>(&plan.query)) {
    const bool was_relaxed = words->typos.automatic && words->typos.allowed > 0;
    return was_relaxed ? std::nullopt : std::optional(StrCat(last.weight, ":", name));
  }
  const auto& terms = std::get<storage::TermQuery>(plan.query);
  const auto key = storage::SortKey::Of(page.grading(shown - 1), last.word);
  const bool by_weight = terms.parsed->relevance() == nullptr;
  const unsigned attempt = by_weight        ? terms.typos.allowed
                           : result.pinning ? result.pinning->tier_after
                                            : storage::TierAfter(plan, page);
  std::string kind(plan.pins != nullptr && !result.pinning ? kDeclinedPin : "");
  if (!by_weight) {
    const auto [least, corrects_less] =
        result.pinning ? result.pinning->strictness_after : plan.StrictnessAfter(page);
    assert(!corrects_less || least != storage::Strength::kFaint);
    kind += kStrictnessLetters[static_cast<size_t>(least) +
                               (corrects_less ? kLettersOfLessCorrection : 0)];
  }
  return StrCat(NeededClassPrefixOf(plan), kind, attempt, ":", key.tier, ":", key.score, ":",
                key.length, ":", name);
}

Status ParseWordCursor(std::string_view text, bool ranked, storage::Cursor* cursor) {
  if (text.empty()) return Status::Ok();
  const size_t colon = ranked ? text.find(':') : std::string_view::npos;
  cursor->key = text.substr(colon == std::string_view::npos ? 0 : colon + 1);
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(cursor->key).WithContext("after"));
  if (!ranked) return Status::Ok();
  const Result<uint64_t> weight = ParseWeight(text.substr(0, colon));
  if (colon == std::string_view::npos || !weight.ok()) {
    return InvalidArgument(
        StrCat("after=", Shown(text),
               ": a ranked search expects the \"next\" value of the previous page; to continue "
               "after a word, add order=asc"));
  }
  cursor->score = *weight;
  return Status::Ok();
}

Status ParseItemCursor(std::string_view text, storage::TermQuery* query, storage::Cursor* cursor) {
  if (text.empty()) return Status::Ok();
  const bool by_weight = query->parsed->relevance() == nullptr;
  std::string_view rest = by_weight ? text : StrictnessOfCursor(text) ? text.substr(1) : "";
  const std::array<uint64_t, 4> numbers =
      TakeCursorNumbers({AttemptMaxOf(*query), storage::kQueryErrorsMax,
                         by_weight ? kWeightMax : INT64_MAX, kItemTextBytesMax},
                        &rest);
  if (!ValidateItemId(rest).ok()) return InvalidItemCursor(text);
  RepeatAttempt(numbers[0], query);
  *cursor = storage::Cursor::At(
      {static_cast<unsigned>(numbers[1]), numbers[2], static_cast<uint32_t>(numbers[3]), rest});
  return Status::Ok();
}

Status ParseSortedCursor(std::string_view text, storage::TermQuery* query,
                         storage::CountRequest* count) {
  if (text.empty()) return Status::Ok();
  std::string_view rest = text.starts_with('s') ? text.substr(1) : "";
  const auto [attempt, cost, weight, length] = TakeCursorNumbers(
      {AttemptMaxOf(*query), storage::kCostMax, kWeightMax, kItemTextBytesMax}, &rest);
  storage::SortedPlace place;
  for (size_t i = 0; i < count->sort.names.size(); ++i) {
    const size_t end = rest.find(i + 1 < count->sort.names.size() ? ',' : ':');
    const std::optional<double> number = ParseDecimal<double>(rest.substr(0, end));
    if (end == std::string_view::npos || !number || std::isnan(*number))
      return InvalidItemCursor(text);
    place.numbers[i] = *number;
    rest.remove_prefix(end + 1);
  }
  if (!ValidateItemId(rest).ok()) return InvalidItemCursor(text);
  RepeatAttempt(attempt, query);
  place.tie = storage::Cursor::At({0, weight, static_cast<uint32_t>(length), rest});
  count->cost = query->ClassOfCost(static_cast<unsigned>(cost));
  count->sort.after = std::move(place);
  return Status::Ok();
}

std::optional<storage::Strictness> StrictnessOfCursor(std::string_view text) {
  const size_t at = text.empty() ? std::string_view::npos : kStrictnessLetters.find(text[0]);
  if (at == std::string_view::npos) return std::nullopt;
  const bool corrects_less = at > kLettersOfLessCorrection;
  return storage::Strictness{
      static_cast<storage::Strength>(at - (corrects_less ? kLettersOfLessCorrection : 0)),
      corrects_less};
}

bool TakeDeclinedPin(std::string_view* text) {
  if (!text->starts_with(kDeclinedPin) || !StrictnessOfCursor(text->substr(1))) return false;
  text->remove_prefix(1);
  return true;
}

std::optional<size_t> ParsePinCursor(std::string_view text) {
  const size_t passed =
      text.starts_with('p') ? ParseDecimal<size_t>(text.substr(1)).value_or(0) : 0;
  return passed >= 1 && passed <= storage::kPinIdsMax ? std::optional(passed) : std::nullopt;
}

size_t ParseDistinctCursor(std::string_view text) {
  TakeCountedClass(&text);
  return text.starts_with('d') ? ParseDecimal<uint32_t>(text.substr(1)).value_or(0) : 0;
}

}  // namespace trifecta::daemon
