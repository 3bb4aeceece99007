#include "daemon/api/search/search_response.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "daemon/api/current_weight.h"
#include "daemon/api/search/search_cursor.h"
#include "storage/base/clock.h"
#include "storage/base/key.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/query/item_matcher.h"
#include "storage/query/ranker.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {
namespace {

void WriteCost(unsigned eighths, JsonWriter* json) {
  constexpr std::string_view kFractions[storage::kCostUnit] = {"",   ".125", ".25", ".375",
                                                               ".5", ".625", ".75", ".875"};
  json->Key("cost").Number(uint64_t{storage::RoundedUp(eighths)});
  json->Key("exact_cost")
      .Raw(StrCat(eighths / storage::kCostUnit, kFractions[eighths % storage::kCostUnit]));
}

void WriteFactor(std::string_view name, uint64_t log, JsonWriter* json) {
  constexpr int kDigits = 7;
  if (log == storage::LogOf(1)) return;
  std::array<char, 32> text{};
  const char* const end = std::to_chars(text.begin(), text.end(), storage::NumberOfLog(log),
                                        std::chars_format::general, kDigits)
                              .ptr;
  json->Key(name).Raw(std::string_view(text.data(), end));
}

std::string ExplanationJson(const storage::Explanation& explanation, const storage::Lift& lift) {
  JsonWriter json;
  WriteCost(explanation.cost, &json.BeginObject());
  json.Key("strength").String(storage::NameOf(explanation.strength));
  json.Key("exact_name").Bool(explanation.equal).Key("terms").BeginArray();
  for (const storage::Explanation::Term& term : explanation.terms) {
    json.BeginObject().Key("term").String(term.typed).Key("match").String(term.match);
    if (!term.found.empty()) json.Key("text").String(term.found);
    if (term.in_details) json.Key("in").String(kDetailsMember.name);
    if (!term.field.empty()) json.Key("field").String(term.field);
    WriteCost(term.cost, &json);
    json.EndObject();
  }
  json.EndArray().Key("factors").BeginObject();
  // Factors that share a name are neighbors.
  unsigned doublings = 0;
  for (const storage::FactorRule& rule : storage::kFactorRules) {
    doublings += (explanation.factors & rule.factor) != 0 ? rule.doublings : 0;
    const bool is_last = &rule == &storage::kFactorRules.back() || (&rule)[1].name != rule.name;
    if (is_last && doublings > 0)
      json.Key(rule.name).Number(uint64_t{1} << std::exchange(doublings, 0));
  }
  WriteFactor("boost", lift.boost, &json);
  WriteFactor("near", storage::LogOf(1) + lift.nearness, &json);
  return json.EndObject().EndObject().Take();
}

// Only the details that searches show have marks.
void AppendMatchedFields(const VisibleResult& result, size_t i, storage::ItemMatcher* matcher,
                         std::string* to) {
  const size_t before = to->size();
  result.HighlightEachDetail(i, matcher,
                             [&](std::string_view name, std::span<const std::string_view> pieces) {
                               to->append(to->size() == before ? R"(,"matched_fields":[{)" : ",{");
                               if (!name.empty()) {
                                 AppendJsonString(&to->append(R"("name":)"), name);
                                 to->push_back(',');
                               }
                               AppendJsonStrings(&to->append(R"("matched":)"), pieces);
                               to->push_back('}');
                             });
  if (to->size() > before) to->push_back(']');
}

// Appends the texts to the open array "results", and leaves the array "items" open.
Status AppendFoundItems(const VisibleResult& result, size_t begin, size_t end, bool explain,
                        uint64_t now, ResponseMeter* meter, std::string* body) {
  const auto& terms = std::get<storage::TermQuery>(result.plan().query);
  storage::ItemMatcher matcher(terms.parsed.get(), terms.typos.allowed);
  const storage::Clauses& clauses = terms.parsed->clauses();
  constexpr size_t kShownItemSteps = 100;
  std::string items;
  items.reserve(body->capacity());
  for (size_t i = begin; i < end; ++i) {
    const WordState& state = result.page().state(i);
    if (!meter->Spend(matcher.TakeSteps() + kShownItemSteps, body->size() + items.size()))
      return storage::Deadline::Exceeded();
    const ItemView item(TextOf(result.page().word(i)), state.value.bytes());
    if (i > begin) body->push_back(',');
    AppendJsonString(body, item.text());
    items.append(i > begin ? ",{" : "{");
    AppendShownMembers(
        &items, item,
        result.hides_weights() ? std::nullopt : std::optional(CurrentWeight(state, now)));
    if (const std::string_view details = result.UnhiddenDetails(i); !details.empty())
      AppendJsonString(&items.append(R"(,"details":)"), details);
    if (const auto meters = clauses.MetersTo(item)) StrAppend(&items, R"(,"distance":)", *meters);
    if (i < result.pinned()) items.append(R"(,"pinned":true)");
    const auto marks = result.page().marks(i);
    AppendJsonStrings(&items.append(R"(,"matched":)"),
                      matcher.Highlight(item, result.page().grading(i), marks));
    if (const auto pieces = matcher.HighlightDetails(item, marks); !pieces.empty())
      AppendJsonStrings(&items.append(R"(,"matched_details":)"), pieces);
    if (std::ranges::count(marks, storage::MatchMark::kDetails, &storage::MatchMark::kind) > 0)
      AppendMatchedFields(result, i, &matcher, &items);
    if (const auto missing = matcher.Missing(marks); !missing.empty())
      AppendJsonStrings(&items.append(R"(,"missing":)"), missing);
    if (explain && terms.parsed->relevance() != nullptr &&
        result.page().grading(i).tier != storage::SortKey::kNoMatch)
      StrAppend(&items, R"(,"explain":)",
                ExplanationJson(result.Explain(i, &matcher), result.LiftOf(i)));
    items.push_back('}');
  }
  StrAppend(body, R"(],"items":[)", items);
  return Status::Ok();
}

void AppendWords(const storage::Page& page, size_t begin, size_t end, std::string* to) {
  for (size_t i = begin; i < end; ++i) {
    if (i > begin) to->push_back(',');
    AppendJsonString(to, TextOf(page.word(i)));
  }
}

// The first sort criterion of each result. With relevance, each item explains itself instead.
void AppendTiers(const VisibleResult& result, size_t begin, size_t end, std::string* body) {
  const auto* const terms = std::get_if<storage::TermQuery>(&result.plan().query);
  if (!result.plan().is_ranked() || (terms != nullptr && terms->parsed->relevance() != nullptr))
    return;
  storage::Ranker ranker(&result.plan());
  body->append(R"(,"tiers":[)");
  for (size_t i = begin; i < end; ++i) {
    StrAppend(body, i > begin ? "," : "", ranker.KeyOf(result.page(), i).tier);
  }
  body->push_back(']');
}

void AppendCounts(const storage::CountRequest& request, const storage::MatchCounts& counts,
                  size_t found, std::string* body) {
  for (const std::string& prefix : request.prefixes) {
    body->append(&prefix == request.prefixes.data() ? R"(,"facets":{)" : ",");
    AppendJsonString(body, NameOfTag(prefix));
    AppendValueCounts(counts.WithPrefix(prefix), &body->append(":"));
  }
  if (!request.prefixes.empty()) body->push_back('}');
  if (!request.stats.empty())
    AppendNumberStats(request, counts, false, &body->append(R"(,"stats":)"));
  // A count that was stopped may not have reached the matches of the page.
  const uint64_t least = counts.are_results_exact() ? 0 : found;
  StrAppend(body, R"(,"total":)", std::max(counts.results(), least), R"(,"exhaustive":)",
            counts.is_exhaustive() && counts.are_results_exact() ? "true" : "false");
}

std::string CompletedTagsJson(const storage::MatchCounts& counts) {
  JsonWriter json;
  json.BeginObject().Key("tags").BeginArray();
  for (const storage::TagCount& tag : counts.tags)
    json.BeginObject().Key("value").String(tag.value()).Key("count").Number(tag.count).EndObject();
  json.EndArray();
  if (!counts.is_exhaustive()) json.Key("exhaustive").Bool(false);
  return json.EndObject().Take();
}

}  // namespace

ResponseMeter::ResponseMeter(const VisibleResult& result)
    : budget_(result.plan().deadline.budget.get()),
      deadline_(result.plan().deadline),
      page_bytes_(result.bytes()) {}

bool ResponseMeter::Spend(size_t steps, size_t bytes) {
  constexpr size_t kBytesPerStep = 2;
  constexpr size_t kResponseCopies = 2;  // while it is moved to a larger buffer, or behind a head
  const size_t before = std::exchange(written_, std::max(written_, bytes));
  return deadline_.Hold(page_bytes_ + kResponseCopies * written_) &&
         deadline_.Spend(steps + (written_ - before) / kBytesPerStep);
}

Status ResponseMeter::Finish(size_t bytes) {
  const bool is_refused = !Spend(0, bytes) && budget_ != nullptr &&
                          (budget_->is_exhausted() || budget_->is_out_of_memory());
  return is_refused ? storage::Deadline::Exceeded() : Status::Ok();
}

void AppendValueCounts(std::span<const storage::TagCount> tags, std::string* body) {
  body->push_back('{');
  for (const storage::TagCount& tag : tags) {
    if (&tag != tags.data()) body->push_back(',');
    AppendJsonString(body, tag.value());
    StrAppend(body, ':', tag.count);
  }
  body->push_back('}');
}

void AppendNumberStats(const storage::CountRequest& request, const storage::MatchCounts& counts,
                       bool has_mean, std::string* body) {
  body->push_back('{');
  for (size_t i = 0; i < std::min(request.stats.size(), counts.stats.size()); ++i) {
    const NumberStats& stats = counts.stats[i];
    if (stats.count == 0) continue;
    if (body->back() != '{') body->push_back(',');
    AppendJsonString(body, request.stats[i]);
    StrAppend(body, R"(:{"min":)", FormatNumber(stats.span.least), R"(,"max":)",
              FormatNumber(stats.span.greatest), R"(,"sum":)", FormatNumber(stats.finite_sum()));
    const double mean = stats.finite_sum() / static_cast<double>(stats.count);
    has_mean ? StrAppend(body, R"(,"avg":)", FormatNumber(mean), '}')
             : StrAppend(body, R"(,"count":)", stats.count, '}');
  }
  body->push_back('}');
}

Status WriteSearchResult(const SearchRequest& request, const VisibleResult& result,
                         trifecta::Clock* clock, std::string* body) {
  const SearchFormat& format = request.format;
  const storage::Page& page = result.page();
  const storage::CountRequest* const count = result.plan().count.get();
  ResponseMeter meter(result);
  if (count != nullptr && count->value_text) {
    *body = CompletedTagsJson(*page.counts());
    return meter.Finish(body->size());
  }
  const size_t begin = format.offset, shown = std::min(format.limit, page.size());
  size_t bytes = 64;
  for (size_t i = begin; i < shown; ++i)
    bytes += page.word(i).size() + page.state(i).value.size() + 4;
  const bool has_items = result.has_items();
  body->reserve(has_items ? 3 * bytes : bytes);

  const uint64_t now = has_items ? clock->WallMilliseconds() : 0;
  body->append(R"({"results":[)");
  if (has_items) {
    TRIFECTA_RETURN_IF_ERROR(
        AppendFoundItems(result, begin, shown, format.explain, now, &meter, body));
  } else {
    AppendWords(page, begin, shown, body);
  }
  body->push_back(']');
  if (!format.value_name.empty())
    AppendJsonString(&body->append(R"(,"value_name":)"), format.value_name);
  if (format.explain) AppendTiers(result, begin, shown, body);
  if (format.weights && !result.hides_weights()) {
    body->append(R"(,"weights":[)");
    for (size_t i = begin; i < shown; ++i) {
      const WordState& state = page.state(i);
      StrAppend(body, i > begin ? "," : "", has_items ? CurrentWeight(state, now) : state.weight);
    }
    body->push_back(']');
  }
  if (format.values) {
    body->append(R"(,"values":[)");
    for (size_t i = begin; i < shown; ++i) {
      const std::string_view value = JsonValueOf(page.state(i).value);
      StrAppend(body, i > begin ? "," : "", value.empty() ? "null" : value);
    }
    body->push_back(']');
  }
  std::optional<std::string> next;
  if (shown < page.size()) {
    next = has_items && request.distinct
               ? DistinctCursor(result.plan(), request.distinct.passed + shown)
               : result.CursorAfter(shown);
  }
  if (next && format.names_sort && request.is_sorted())
    next->insert(0, SortPrefixOf(request.count->sort));
  if (next) {
    AppendJsonString(&body->append(R"(,"next":)"), *next);
  } else if (format.paged) {
    body->append(R"(,"next":null)");
  }
  if (format.reach) StrAppend(body, R"(,"reach":)", *format.reach);
  if (!format.dates.empty()) AppendJsonStrings(&body->append(R"(,"dates":)"), format.dates);
  if (count != nullptr) AppendCounts(*count, *page.counts(), shown, body);
  if (!result.missing().empty()) {
    body->append(R"(,"complete":false,"missing":)");
    AppendJsonStrings(body, result.missing());
  }
  body->push_back('}');
  return meter.Finish(body->size());
}

}  // namespace trifecta::daemon
