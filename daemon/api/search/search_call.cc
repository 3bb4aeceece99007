#include "daemon/api/search/search_call.h"

#include <algorithm>
#include <cassert>
#include <variant>

#include "daemon/api/search/visibility.h"
#include "daemon/coordinator/coordinator.h"
#include "storage/query/item_matcher.h"
#include "storage/record/item_group.h"

namespace trifecta::daemon {
namespace {

constexpr size_t kLongPageBytesMax = size_t{16} << 20;

storage::Page Reordered(const storage::Page& page, std::span<const size_t> order) {
  assert(order.size() == page.size());
  storage::Page ordered;
  for (const size_t i : order) ordered.AddFrom(page, i);
  if (page.counts() != nullptr)
    ordered.set_counts(std::make_shared<storage::MatchCounts>(*page.counts()));
  return ordered;
}

}  // namespace

size_t ResultBytesMax(const ApiContext& context) {
  constexpr size_t kLeast = size_t{32} << 20;
  return std::max(kLeast, context.memory == nullptr ? 0 : context.memory->capacity());
}

void SearchCall::Run() {
  context_.coordinator->collections().Search(
      collection_,
      [this](const Scope& scope) {
        Result<storage::SearchPlan> plan = Compile(scope);
        assert(!plan.ok() || !is_redirected_);
        if (!plan.ok()) return plan;
        note_.SetScope(request(), scope);
        // Rounds of different contents or policies would not join up.
        if (distinct_ && (scope.generation != generation_ || !schema_->IsOf(scope.record)))
          return Result<storage::SearchPlan>(Redirect(collection_));
        generation_ = scope.generation;
        schema_ = scope.schema;
        if (std::holds_alternative<storage::TermQuery>(plan->query))
          plan->bytes_max = ResultBytesMax(context_);
        if (request().format.is_long) plan->bytes_max = kLongPageBytesMax;
        return plan;
      },
      options_,
      [self = shared_from_this()](const Status& status, SearchResult&& result) {
        self->Finish(status, std::move(result));
      });
}

Status SearchCall::Redirect(CollectionRef collection) {
  collection_ = std::move(collection);
  is_redirected_ = true;
  return {StatusCode::kConflict, "another collection serves this search"};
}

void SearchCall::Finish(const Status& status, SearchResult&& result) {
  Distinct& distinct = request().distinct;
  if (std::exchange(is_redirected_, false) || (!status.ok() && FallsBack(status))) {
    distinct_.reset();
    distinct.after.clear();
    return Run();
  }
  if (!status.ok()) return Respond(status);
  options_.fresh_since = result.fresh_since;
  if (request().format.is_long && result.page.is_cut()) {
    assert(result.page.size() > 1);  // no entry has that many bytes
    request().format.limit = std::min(request().format.limit, result.page.size() - 1);
    result.page.set_cut(false);
  }
  const std::optional<std::vector<size_t>> order = OrderOf(result);
  if (!order) return Run();
  if (distinct && std::holds_alternative<storage::TermQuery>(result.plan.query)) {
    if (!distinct_) distinct_.emplace(&distinct, request().format.offset, request().format.limit);
    const Result<bool> is_done = distinct_->Collect(*order, &result);
    if (!is_done.ok()) return Respond(is_done.status());
    if (!*is_done) return Run();
  } else if (!result.page.is_cut() && !std::ranges::is_sorted(*order)) {
    result.page = Reordered(result.page, *order);
  }
  if (!distinct && result.page.is_cut() && request().format.offset > 0 && !HasCursors()) {
    distinct = {GroupingBy(Grouping::kTag, "="), true};  // no tag has that name
    return Run();
  }
  if (result.page.is_cut()) {
    return Respond(InvalidArgument(StrCat(
        "the items up to the end of this page have more than ", ResultBytesMax(context_) >> 20,
        " MiB, which is this node's limit; ask for fewer results")));
  }
  Visibility::NoteOmissions(&result);
  const Result<Hits> hits = ChooseHits(result);
  if (!hits.ok()) return Respond(hits.status());
  context_.query_log->Observe(std::move(note_), result);
  assert(schema_ != nullptr);
  Respond(Visibility(*schema_, request().viewer).Redact(std::move(result), hits->begin, hits->end));
}

Result<VisibleResult> SearchCall::SearchEntry(const SearchRequest& request, const Scope& scope,
                                              storage::SearchPlan plan, const Entry& entry) {
  assert(std::holds_alternative<storage::TermQuery>(plan.query) && !entry.tombstone);
  SearchResult result{{}, std::move(plan), {}};
  storage::ItemMatcher matcher(std::get<storage::TermQuery>(result.plan.query).parsed.get(), 0);
  if (matcher.KeyOf(entry.word, entry.weight, entry.value.bytes()).matches())
    result.page.Add(entry);
  return Visibility(*scope.schema, request.viewer).Redact(std::move(result), 0, 1);
}

}  // namespace trifecta::daemon
