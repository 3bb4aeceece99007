#include "daemon/api/search/veiled_result.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "storage/base/key.h"

namespace trifecta::daemon {
namespace {

// The entry must be graded. Its marks must not point into what is no longer there.
void VeilGrading(const Veil& veil, const ItemView& item, const Item& shown, size_t i,
                 storage::Page* page) {
  storage::Grading grading = page->grading(i);
  const bool shows_match = grading.text == 0 ? shown.text == item.text() : !shown.aliases.empty();
  if (!shows_match) grading.text = 0;
  if (shown.text != item.text()) grading.length = 0;
  std::vector<storage::MatchMark> marks;
  std::optional<std::vector<DetailView>> details;
  const auto is_in_shown_detail = [&](const storage::MatchMark& mark) {
    if (!details) details = veil.ShownDetails(item);
    const std::string_view marked = item.details().substr(mark.begin, mark.end - mark.begin);
    const auto one = std::ranges::partition_point(
        *details, [marked](const DetailView& own) { return own.text.end() < marked.end(); });
    return one != details->end() && one->text.begin() <= marked.begin();
  };
  for (const storage::MatchMark& mark : page->marks(i)) {
    if (mark.kind == storage::MatchMark::kDetails
            ? is_in_shown_detail(mark)
            : mark.kind != storage::MatchMark::kText || shows_match)
      marks.push_back(mark);
  }
  page->SetGrading(i, grading, marks);
}

void HideWeight(size_t i, storage::Page* page) {
  page->state(i).weight = 0;
  if (!page->is_graded(i)) return;
  storage::Grading grading = page->grading(i);
  grading.score = 0;
  const std::vector marks(page->marks(i).begin(), page->marks(i).end());
  page->SetGrading(i, grading, marks);
}

}  // namespace

void AddVeilClauses(const SearchRequest& request, std::vector<storage::Clause>* clauses) {
  using storage::Clause;
  const auto uses_tag = [&](const auto& is_former) {
    const auto names_former = [&](const Clause& clause) {
      return clause.kind != Clause::kNoId && !clause.has_marks() &&
             std::ranges::any_of(clause.strings, is_former);
    };
    return std::ranges::any_of(*clauses, names_former) ||
           (request.count != nullptr && std::ranges::any_of(request.count->prefixes, is_former)) ||
           (request.distinct.source == Distinct::kTag && is_former(request.distinct.name));
  };
  if (!request.veil.NeedsCleanItems(std::ranges::any_of(*clauses, &Clause::has_center), uses_tag))
    return;
  Clause clean{Clause::kAnyMark};
  for (const uint64_t revision : request.veil.CleanRevisions())
    clean.strings.push_back(RevisionMark(revision));
  clauses->insert(clauses->end(),
                  {clean, Clause::HasMark(kRecordMark), Clause::LacksMark(kFailedMark)});
}

void DrawVeil(const Veil& veil, SearchResult* result) {
  if (!std::holds_alternative<storage::TermQuery>(result->plan.query)) return;
  storage::Page& page = result->page;
  result->hides_weights = veil.hides_weights();
  for (size_t i = 0; i < page.size(); ++i) {
    const std::string_view body = page.state(i).value.bytes();
    if (result->hides_weights) HideWeight(i, &page);
    if (body.empty() || (!veil.hides_any() && !body.starts_with(kTaggedBodyMark))) continue;
    const ItemView item(TextOf(page.word(i)), body);
    bool hides_weight = false;
    const std::optional<Item> shown = veil.Cover(item, &hides_weight);
    if (hides_weight) HideWeight(i, &page);
    if (!shown) continue;
    if (page.is_graded(i)) VeilGrading(veil, item, *shown, i, &page);
    result->unveiled.resize(page.size());
    result->unveiled[i] = std::exchange(page.state(i).value, EncodeItem(*shown, HalfLifeOf(body)));
  }
  if (!veil.hides_any() || page.counts() == nullptr) return;
  const auto counts = std::make_shared<storage::MatchCounts>(*page.counts());
  std::erase_if(counts->tags,
                [&veil](const storage::TagCount& one) { return veil.HidesTag(one.tag); });
  page.set_counts(counts);
}

}  // namespace trifecta::daemon
