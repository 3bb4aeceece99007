#include "storage/search/searcher.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "storage/base/coding.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/search/item_search.h"
#include "storage/search/range_search.h"
#include "storage/search/ranked_search.h"

namespace trifecta::storage {

Status Searcher::Search(const View& view, bool counts_hold, const SearchPlan& plan, Page* page) {
  page->Clear();
  const size_t limit = std::min(plan.limit, kPageEntriesMax);
  if (const auto* const range = std::get_if<ByteRange>(&plan.query)) {
    return SearchRange(view, counts_hold, plan, *range, limit, page);
  }
  // No key has a lead that is cut short.
  if (limit == 0 || !IsCompleteLead(LeadOf(plan.prefix))) return Status::Ok();
  const auto* const words = std::get_if<PrefixQuery>(&plan.query);
  if (words != nullptr && RankedSearch::IsByBytes(view, plan)) {
    return SearchRange(view, counts_hold, plan, {}, limit, page);
  }

  std::optional<uint64_t> changes;
  std::string key;
  if (plan.values) {
    constexpr size_t kUsualKeyBytes = 96;
    changes = results_->ChangesOf(plan.prefix, words == nullptr ? 0 : words->typos.allowed);
    key.reserve(kUsualKeyBytes);
    PutVarint(&key, view.freezes);
    plan.Encode(&key);
    const bool is_hit = changes && pages_.Find(key, *changes, page);
    (is_hit ? hits_ : misses_).fetch_add(1, std::memory_order_relaxed);
    if (is_hit) return Status::Ok();
  }

  Status status;
  if (words != nullptr) {
    status = RankedSearch(view, results_, plan, counts_hold).Fill(limit, page);
  } else if (IsLeadOfNamedWords(plan.prefix)) {
    ItemSearch search(view, plan, limit, &expansions_);
    status = search.Fill(page);
    if (search.wasted_steps() > 0) upkeep_.suggest_checkpoint(view, search.wasted_steps());
    if (status.code() == StatusCode::kUnavailable) upkeep_.repair_index();
  }
  if (changes && status.ok()) pages_.Keep(std::move(key), *changes, *page);
  return status;
}

}  // namespace trifecta::storage
