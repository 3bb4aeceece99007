#include "daemon/api/visitors/query_debouncer.h"

#include <utf8proc.h>

#include <functional>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/nfc.h"
#include "storage/base/text.h"
#include "storage/match/fold_table.h"

namespace trifecta::daemon {
namespace {

bool IsSpaceCharacter(char32_t character) {
  return utf8proc_category(static_cast<utf8proc_int32_t>(character)) == UTF8PROC_CATEGORY_ZS;
}

bool HasCase(char32_t character) {
  const utf8proc_category_t category = utf8proc_category(static_cast<utf8proc_int32_t>(character));
  return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LT;
}

// Accents and apostrophes, which the rule for a final sigma skips.
bool IsCaseIgnorable(char32_t character) {
  const utf8proc_category_t category = utf8proc_category(static_cast<utf8proc_int32_t>(character));
  return category == UTF8PROC_CATEGORY_MN || category == UTF8PROC_CATEGORY_CF ||
         std::u32string_view(U"'.:\u2019").find(character) != std::u32string_view::npos;
}

bool BeginsWithCase(std::string_view text) {
  while (!text.empty()) {
    const char32_t character = storage::TakeCharacter(&text);
    if (!IsCaseIgnorable(character)) return HasCase(character);
  }
  return false;
}

}  // namespace

bool IsBlankQuery(std::string_view text) {
  while (!text.empty()) {
    if (!IsSpaceCharacter(storage::TakeCharacter(&text))) return false;
  }
  return true;
}

std::string LoggedFormOf(std::string_view typed) {
  const std::string composed = InNfc(std::string(typed));
  std::string_view text = composed;
  std::string lower;
  lower.reserve(text.size());
  bool follows_space = false, follows_case = false;
  while (!text.empty()) {
    constexpr char32_t kCapitalSigma = U'\u03a3', kFinalSigma = U'\u03c2';
    char32_t character = storage::TakeCharacter(&text);
    if (character == kCapitalSigma && follows_case && !BeginsWithCase(text))
      character = kFinalSigma;
    if (!IsCaseIgnorable(character)) follows_case = HasCase(character);
    if (IsSpaceCharacter(character)) {
      follows_space = !lower.empty();
      continue;
    }
    if (std::exchange(follows_space, false)) lower += ' ';
    std::array<utf8proc_uint8_t, 4> bytes{};
    const auto size = utf8proc_encode_char(
        utf8proc_tolower(static_cast<utf8proc_int32_t>(character)), bytes.data());
    lower.append(bytes.data(), bytes.data() + size);
  }
  return InNfc(std::move(lower));
}

void QueryDebouncer::Note(VisitorQuery query, TimePoint now) {
  SettleDue(now);
  const std::pair key(query.visitor, query.collection);
  const auto place = places_.find(key);
  if (place == places_.end()) {
    if (IsBlankQuery(query.text)) return;
    if (waiting_.size() == queries_max_) {
      ++drops_[static_cast<size_t>(QueryDrop::kNodeRate)];
      return;
    }
    places_.emplace(key, waiting_.insert(waiting_.end(), {std::move(query), now + kPause}));
    return;
  }
  Waiting& last = *place->second;
  if (query.arrived < last.query.arrived) return;
  if (!IsBlankQuery(query.text)) {
    // Folding splits the syllables that an input method completes in place.
    if (last.query.result != net::ResultKind::kFull && !last.is_being_erased &&
        now >= last.due - kPause + kGlance &&
        !storage::Fold(LoggedFormOf(query.text))
             .starts_with(storage::Fold(LoggedFormOf(last.query.text))))
      Count(last.query, now);
    const bool is_shorter =
        last.query.text != query.text && last.query.text.starts_with(query.text);
    last = {std::move(query), now + kPause, is_shorter};
    waiting_.splice(waiting_.end(), waiting_, place->second);
  } else if (last.is_being_erased) {
    // A box that is cleared at once, as after a choice, keeps its query.
    waiting_.erase(place->second);
    places_.erase(place);
  }
}

std::vector<SettledQuery> QueryDebouncer::Take(TimePoint now) {
  SettleDue(now);
  return std::exchange(settled_, {});
}

void QueryDebouncer::SettleDue(TimePoint now) {
  for (; !waiting_.empty() && waiting_.front().due <= now; waiting_.pop_front()) {
    const Waiting& first = waiting_.front();
    places_.erase({first.query.visitor, first.query.collection});
    Count(first.query, first.due);
  }
}

void QueryDebouncer::Count(const VisitorQuery& query, TimePoint now) {
  if (const auto drop = Settle(query, now)) ++drops_[static_cast<size_t>(*drop)];
}

std::optional<QueryDrop> QueryDebouncer::Settle(const VisitorQuery& query, TimePoint now) {
  while (!last_minute_.empty() && last_minute_.front() + kMinute <= now) last_minute_.pop_front();
  if (last_minute_.size() == queries_max_) return QueryDrop::kNodeRate;
  if (settled_.size() == queries_max_) return QueryDrop::kFailed;
  std::string text = LoggedFormOf(query.text);
  if (!ValidateItemId(text).ok()) return QueryDrop::kFailed;  // lower case can be longer
  // Each window began with one of `last_minute_`, so both tables have room.
  if (query.is_limited && ++addresses_.Find(query.visitor, now)->count > kQueriesPerAddress)
    return QueryDrop::kAddressRate;
  const uint64_t visit = std::hash<std::string>()(StrCat(query.visitor, '/', query.log, '/', text));
  const bool is_repeat = ++counted_.Find(visit, now)->count > 1;
  last_minute_.push_back(now);
  settled_.push_back({query.log, std::move(text), query.result, is_repeat, query.is_filtered});
  return std::nullopt;
}

}  // namespace trifecta::daemon
