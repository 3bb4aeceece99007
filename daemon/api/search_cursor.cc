#include "daemon/api/search_cursor.h"

#include <array>
#include <cstddef>
#include <cstdint>

#include "daemon/api/parameters.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/query/pins.h"

namespace trifecta::daemon {
namespace {

constexpr std::string_view kStrengthLetters = "rnc", kDeclinedPin = "u";

}  // namespace

std::optional<std::string> FormatCursor(const SearchResult& result, size_t shown) {
  if (result.pinning && shown <= result.pinned())
    return StrCat('p', result.pinning->places[shown - 1] + 1);
  const storage::SearchPlan& plan = result.plan;
  const storage::Page& page = result.page;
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
    kind += kStrengthLetters[static_cast<size_t>(result.pinning ? result.pinning->strength_after
                                                                : plan.StrengthAfter(page))];
  }
  return StrCat(kind, attempt, ":", key.tier, ":", key.score, ":", key.length, ":", name);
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
               ": a ranked search expects the \"next\" value of the previous page"));
  }
  cursor->score = *weight;
  return Status::Ok();
}

Status ParseItemCursor(std::string_view text, storage::TermQuery* query, storage::Cursor* cursor) {
  if (text.empty()) return Status::Ok();
  const bool by_weight = query->parsed->relevance() == nullptr;
  const std::array<uint64_t, 4> most = {
      by_weight ? storage::Pattern::kErrorsMax : storage::kQueryErrorsMax, storage::kQueryErrorsMax,
      by_weight ? kWeightMax : INT64_MAX, kItemTextBytesMax};
  std::array<uint64_t, 4> numbers{};
  std::string_view rest = by_weight ? text : StrengthOfCursor(text) ? text.substr(1) : "";
  for (size_t i = 0; i < numbers.size(); ++i) {
    const size_t colon = rest.find(':');
    numbers[i] = ParseDecimal<uint64_t>(rest.substr(0, colon)).value_or(UINT64_MAX);
    rest = colon == std::string_view::npos || numbers[i] > most[i] ? "" : rest.substr(colon + 1);
  }
  if (!ValidateItemId(rest).ok()) {
    return InvalidArgument(
        StrCat("after=", Shown(text), ": expected the \"next\" value of the previous page"));
  }
  if (query->typos.automatic) query->typos.allowed = static_cast<unsigned>(numbers[0]);
  if (!by_weight) query->tier_max = static_cast<unsigned>(numbers[0]);
  *cursor = storage::Cursor::At(
      {static_cast<unsigned>(numbers[1]), numbers[2], static_cast<uint32_t>(numbers[3]), rest});
  return Status::Ok();
}

std::optional<storage::Strength> StrengthOfCursor(std::string_view text) {
  const size_t at = text.empty() ? std::string_view::npos : kStrengthLetters.find(text[0]);
  if (at == std::string_view::npos) return std::nullopt;
  return static_cast<storage::Strength>(at);
}

bool TakeDeclinedPin(std::string_view* text) {
  if (!text->starts_with(kDeclinedPin) || !StrengthOfCursor(text->substr(1))) return false;
  text->remove_prefix(1);
  return true;
}

std::optional<size_t> ParsePinCursor(std::string_view text) {
  const size_t passed =
      text.starts_with('p') ? ParseDecimal<size_t>(text.substr(1)).value_or(0) : 0;
  return passed >= 1 && passed <= storage::kPinIdsMax ? std::optional(passed) : std::nullopt;
}

size_t ParseDistinctCursor(std::string_view text) {
  return text.starts_with('d') ? ParseDecimal<uint16_t>(text.substr(1)).value_or(0) : 0;
}

}  // namespace trifecta::daemon
