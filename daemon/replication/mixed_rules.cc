#include "daemon/replication/mixed_rules.h"

#include <bit>

#include "net/protocol_version.h"
#include "storage/search/ranker.h"

namespace trifecta::replication {
namespace {

// What remains of a score without its factors and its fraction of a cost: see Grade::Apply.
uint64_t TraceOfWeight(const storage::SearchPlan& plan, uint64_t score) {
  constexpr uint64_t kPlainDoubling = std::bit_cast<uint64_t>(2.0) - std::bit_cast<uint64_t>(1.0);
  const uint64_t doubling =
      std::get<storage::TermQuery>(plan.query).parsed->relevance()->decay().doubling();
  return score % storage::kScorePerEighth % (doubling != 0 ? doubling : kPlainDoubling);
}

}  // namespace

bool MayMixRules(const net::Ring& ring, const storage::SearchPlan& plan) {
  if (ring.protocol >= net::kLanguageProtocol) return false;
  const auto* const terms = std::get_if<storage::TermQuery>(&plan.query);
  return terms != nullptr && terms->parsed->relevance() != nullptr;
}

bool FollowsOwnRules(const storage::SearchPlan& plan, const storage::Cursor& after,
                     const storage::Page& page) {
  storage::Ranker ranker(&plan);
  storage::SortKey last = after.view();
  for (size_t i = 0; i < page.size(); ++i) {
    const storage::SortKey next = ranker.KeyOf(page, i);
    if (!next.matches() || (!last.key.empty() && !ComesFirst(last, next))) return false;
    last = next;
  }
  return true;
}

storage::Cursor CursorByOwnRules(const storage::SearchPlan& plan, const storage::Store& store) {
  const storage::Cursor& after = plan.after;
  if (after.empty()) return after;
  const Result<Lookup> item = store.Get(after.key);
  if (!item.ok() || !item->live()) return after;
  const storage::SortKey own = storage::Ranker(&plan).KeyOf(after.key, *item);
  // An item that a write has moved must not take the cursor with it.
  const bool is_unchanged = own.length == after.length &&
                            TraceOfWeight(plan, own.score) == TraceOfWeight(plan, after.score);
  return own.matches() && is_unchanged && after.Precedes(own) ? storage::Cursor::At(own) : after;
}

}  // namespace trifecta::replication
