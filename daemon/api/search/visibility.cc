#include "daemon/api/search/visibility.h"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "daemon/api/authorization.h"
#include "daemon/api/search/search_request.h"
#include "net/api/result_kind.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/match/deadline.h"

namespace trifecta::daemon {
namespace {

Status Denied(std::string reason) { return {StatusCode::kPermissionDenied, std::move(reason)}; }

// Whether it has ranges, and no equality.
bool IsMereRange(const storage::Clause& clause) {
  return clause.kind == storage::Clause::kAnyRange &&
         std::ranges::none_of(clause.ranges, [](const auto& one) { return one.low == one.high; });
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

size_t Visibility::Reach(size_t of_tokens) const {
  return viewer_.has_key_ ? schema_.key_reach.value_or(kKeyResultsMax) : of_tokens;
}

bool Visibility::MayUseNumber(std::string_view name) const {
  return !viewer_.has_key_ || !veil_.HidesNumber(name);
}

std::span<const std::string> Visibility::FilterOnlyFacets() const {
  return std::span(schema_.filter_only).first(viewer_.has_key_ ? schema_.filter_only.size() : 0);
}

Status Visibility::CheckReplica(const replication::Schema& replica) const {
  assert(!replica.index.primary.empty());
  for (const std::string& path : replica.rules->hidden) {
    if (!viewer_.has_key_ || AnyCovers(schema_.rules->hidden, path)) continue;
    return Denied(
        StrCat("this replica hides ", Shown(path),
               ", but its primary does not; add it to the primary's unretrievableAttributes"));
  }
  return Status::Ok();
}

Status Visibility::CheckSearchOfWords() const {
  return viewer_.has_tags() ? Denied(std::string(kWordsHaveNoTags)) : Status::Ok();
}

// The ranges that a key has signed and the sort of an index are the owner's choice.
Status Visibility::CheckNumbers(const SearchRequest& request) const {
  return request.VisitNumbers([this](std::string_view parameter, std::string_view name,
                                     bool is_owners) {
    return is_owners || MayUseNumber(name) ? Status::Ok()
                                           : Denied(StrCat(parameter, ": this collection hides ",
                                                           Shown(name), " from search keys"));
  });
}

Result<Visibility::Clauses> Visibility::ClausesOf(const SearchRequest& request,
                                                  Generation generation) const {
  using storage::Clause;
  const bool reads_log = viewer_.has_key_ && schema_.is_log();
  if (reads_log && !request.is_suggestion) {
    return Denied(
        "this collection is a query log, with what all visitors have typed; a key can use only its "
        "route suggest");
  }
  const bool uses_locations = std::ranges::any_of(request.clauses, &Clause::has_center);
  if (uses_locations && veil_.refuses_locations())
    return Denied("this collection hides its locations from search keys");
  TRIFECTA_RETURN_IF_ERROR(CheckNumbers(request));
  const Distinct& distinct = request.distinct;
  const bool is_by_tag = distinct.is_by(Grouping::kTag);
  if (is_by_tag && viewer_.has_key_ && veil_.HidesTag(distinct.grouping->name))
    return Denied("this collection hides that tag from search keys");

  // The key's filters are separate from the request's, which can therefore only narrow them.
  Clauses all{request.signed_clauses, {}};
  std::vector<Clause>& clauses = all.scope;
  storage::AppendTagClauses(viewer_.tags_, &clauses);
  if (reads_log) {
    clauses.push_back(Clause::AnyTag(
        {std::string(net::kResultTags[static_cast<size_t>(net::ResultKind::kFull)])}));
  }
  for (const Clause& clause : request.clauses)
    (!clause.lifts() && (viewer_.has_key_ || IsMereRange(clause)) ? all.narrowing : clauses)
        .push_back(clause);
  storage::AppendTagClauses(request.tags, viewer_.has_key_ ? &all.narrowing : &clauses);
  const auto filters_by_tag = [&](const auto& is_former) {
    const auto names_former = [&](const Clause& clause) {
      return !clause.has_ids() && !clause.has_marks() &&
             std::ranges::any_of(clause.strings, is_former);
    };
    return std::ranges::any_of(clauses, names_former) ||
           std::ranges::any_of(all.narrowing, names_former);
  };
  const auto uses_tag = [&](const auto& is_former) {
    return filters_by_tag(is_former) ||
           (request.count != nullptr && std::ranges::any_of(request.count->prefixes, is_former)) ||
           (is_by_tag && is_former(distinct.grouping->name));
  };
  const bool filters = veil_.FiltersByFormerRead(uses_locations, uses_tag);
  bool matches = veil_.MatchesFormerRead();
  assert(viewer_.has_key_ || !(filters || matches));
  // `distinct` compares the stored texts.
  const bool can_mask = schema_.mask != nullptr && !distinct.is_by(Grouping::kText);
  if (filters || veil_.NamesByFormerRead() || (matches && !can_mask))
    std::ranges::move(schema_.ClausesOfCleanItems(), std::back_inserter(clauses));
  if (const Veil* const interim = veil_.interim(); interim && schema_.MayNeedInterim(generation)) {
    if (interim->FiltersByFormerRead(uses_locations, filters_by_tag))
      clauses.push_back({Clause::kAnyMark, schema_.MarksSince(veil_.interim_end())});
    matches |= interim->MatchesFormerRead() && !request.text.empty();
  }
  if ((filters || matches) && schema_.mask != nullptr)
    clauses.push_back(Clause::Mask(filters ? schema_.rejecting_mask : schema_.mask));
  return all;
}

void Visibility::NoteOmissions(SearchResult* result) {
  const auto* const terms = std::get_if<storage::TermQuery>(&result->plan.query);
  // Only ClausesOf requires a record.
  if (terms != nullptr && std::ranges::count(terms->parsed->clauses().list(),
                                             storage::Clause::HasMark(kRecordMark)) > 0)
    result->LimitCounts(storage::MatchCounts::kNothing);
}

size_t Visibility::StepsFor(const storage::Page& page) const {
  constexpr size_t kItemSteps = 200, kBytesPerStep = 2, kTagFieldSteps = 4;
  if (!HidesAny()) return 0;
  // A tag is compared with each hidden path and each field of tags, and so are the item's roles.
  const size_t name_steps =
      2 * schema_.rules->hidden.size() + kTagFieldSteps * schema_.rules->tags().size();
  size_t steps = page.counts() == nullptr ? 0 : name_steps * page.counts()->tags.size();
  for (size_t i = 0; i < page.size(); ++i) {
    if (page.state(i).value.empty()) continue;
    const ItemView item({}, page.state(i).value.bytes());
    steps += kItemSteps + item.value().size() / kBytesPerStep +
             name_steps * (1 + item.tags().size() + item.field(kDetailNamesField).size() / 8);
    steps += veil_.StepsToCover(item);
  }
  return steps;
}

void Visibility::RedactGrading(const ItemView& item, const Item& shown, size_t i,
                               storage::Page* page) const {
  assert(page->is_graded(i));
  storage::Grading grading = page->grading(i);
  const bool shows_match = grading.text == 0 ? shown.text == item.text() : !shown.aliases.empty();
  if (!shows_match) grading.text = 0;
  // The cursor has this length. Only tokens may follow a cursor, and they need the true one.
  if (viewer_.has_key_ && shown.text != item.text()) grading.length = 0;
  std::vector<storage::MatchMark> marks;
  std::optional<std::vector<DetailView>> details;
  const auto is_in_shown_detail = [&](const storage::MatchMark& mark) {
    if (!details) details = veil_.ShownDetails(item);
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

Result<VisibleResult> Visibility::Redact(SearchResult result, size_t begin, size_t end) const {
  // The boundaries of partitions are the beginnings of ids, whatever their tags.
  if (viewer_.has_key_ && !result.missing.empty()) result.missing = {""};
  VisibleResult visible(std::move(result));
  if (!visible.has_items()) return visible;
  storage::Page& page = visible.result_.page;
  for (size_t i = 0; i < page.size(); ++i) {
    if (i < begin || i >= end) page.state(i).value = {};
  }
  if (!storage::Deadline(visible.plan().deadline).Spend(StepsFor(page)))
    return storage::Deadline::Exceeded();
  visible.hides_weights_ = veil_.hides_weights();
  for (size_t i = 0; i < page.size(); ++i) {
    const std::string_view body = page.state(i).value.bytes();
    if (visible.hides_weights_) HideWeight(i, &page);
    if (body.empty() || (!HidesAny() && !body.starts_with(kTaggedBodyMark))) continue;
    const ItemView item(TextOf(page.word(i)), body);
    bool hides_weight = false;
    const std::optional<Item> shown = veil_.Cover(item, &hides_weight);
    if (hides_weight) HideWeight(i, &page);
    assert(shown || !veil_.hides_any());
    if (!shown) continue;
    assert(shown->id == item.id() && RecordOf(*shown).empty());
    if (page.is_graded(i)) RedactGrading(item, *shown, i, &page);
    visible.details_.resize(page.size());
    visible.details_[i] = veil_.JoinShownDetails(item);
    visible.stored_.resize(page.size());
    visible.stored_[i] = std::exchange(page.state(i).value, EncodeItem(*shown, HalfLifeOf(body)));
  }
  if (!HidesAny() || page.counts() == nullptr) return visible;
  const auto counts = std::make_shared<storage::MatchCounts>(*page.counts());
  std::erase_if(counts->tags, [this](const storage::TagCount& one) {
    const Veil* const interim = veil_.interim();
    return veil_.HidesTag(one.tag) || (interim != nullptr && interim->HidesOrHadTag(one.tag));
  });
  page.set_counts(counts);
  return visible;
}

}  // namespace trifecta::daemon
