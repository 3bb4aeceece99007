#include "daemon/algolia/hit_writer.h"

#include <algorithm>
#include <array>
#include <optional>

#include "storage/base/text.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta::daemon::algolia {
namespace {

constexpr std::string_view kQuotedObjectId = R"("objectID")";

// Without the closing brace.
std::string OpenGeoloc(const Location& location) {
  return StrCat(R"({"lat":)", FormatDegrees(location.lat), R"(,"lng":)",
                FormatDegrees(location.lon));
}

}  // namespace

std::vector<std::string> SearchedPathsOf(const Fields& fields) {
  std::vector<std::string> paths = fields.search;
  if (!fields.word.empty()) paths.push_back(fields.word);
  for (const std::vector<std::string>* more :
       {&fields.joined, &fields.members[kAliasesMember], &fields.members[kDetailsMember]})
    paths.insert(paths.end(), more->begin(), more->end());
  return paths;
}

HitWriter::HitWriter(const Query& query, const VisibleResult& result,
                     const storage::TermQuery& terms, ResponseMeter* meter, std::string* json)
    : has_whole_records_(query.schema->rules->whole_record),
      shows_only_records_(query.schema->is_native_index()),
      hides_weights_(result.hides_weights()),
      has_ranking_info_(query.has_ranking_info),
      has_relevance_(terms.parsed->relevance() != nullptr),
      narrows_highlights_((query.retrieved.has_paths() || query.retrieved.empty()) &&
                          std::ranges::count(query.given, "attributesToHighlight") == 0),
      clauses_(terms.parsed->clauses()),
      json_(*json),
      highlighter_(query, terms, meter),
      retrieved_(&query.retrieved, nullptr, json),
      highlighted_(&query.highlighted, &highlighter_, json),
      snippeted_(&query.snippeted, &highlighter_, json),
      narrowed_(&query.retrieved, &highlighter_, json,
                narrows_highlights_ ? SearchedPathsOf(*query.schema->rules)
                                    : std::vector<std::string>()) {}

size_t HitWriter::TakeSteps() {
  return highlighter_.TakeSteps() + retrieved_.TakeSteps() + highlighted_.TakeSteps() +
         snippeted_.TakeSteps() + narrowed_.TakeSteps();
}

void HitWriter::Append(const ItemView& item, uint64_t weight, const storage::Grading* grading,
                       bool is_pinned) {
  ListMembers(item, weight, is_pinned);
  json_.push_back('{');
  for (const Member& member : members_) {
    if (member.quoted_name == kQuotedObjectId) {
      StrAppend(&json_, kQuotedObjectId, ':', id_, ',');
    } else {
      retrieved_.Append(member.quoted_name, member.value);
    }
  }
  if (is_pinned) json_.append(R"("pinned":true,)");
  highlighter_.BeginEntry(item, grading);
  AppendMarkedMembers(R"("_highlightResult")", &highlighted_);
  AppendMarkedMembers(R"("_snippetResult")", &snippeted_);
  if (has_ranking_info_) AppendRankingInfo(item, weight, grading, is_pinned);
  json_.back() = '}';
}

void HitWriter::AppendRankingInfo(const ItemView& item, uint64_t weight,
                                  const storage::Grading* grading, bool is_pinned) {
  const std::optional<Location> location = item.location();
  const std::optional<uint64_t> meters = clauses_.MetersTo(item);
  if (!meters && !is_pinned) return;
  unsigned typos = 0;
  if (grading != nullptr && grading->tier != storage::SortKey::kNoMatch)
    typos = has_relevance_ ? grading->typos : grading->tier;
  // Typed clients require these five, as integers of 32 bits.
  StrAppend(&json_, R"("_rankingInfo":{"nbTypos":)", typos,
            R"(,"firstMatchedWord":0,"nbExactWords":0,"userScore":)",
            std::min<uint64_t>(weight, INT32_MAX), R"(,"geoDistance":)", meters.value_or(0));
  if (location && meters) {
    StrAppend(&json_, R"(,"matchedGeoLocation":)", OpenGeoloc(*location), R"(,"distance":)",
              *meters, '}');
  }
  json_.append(is_pinned ? R"(,"promoted":true},)" : "},");
}

void HitWriter::ListMembers(const ItemView& item, uint64_t weight, bool is_pinned) {
  for (std::string* const json : {&id_, &text_, &weight_, &tags_}) json->clear();
  AppendJsonString(&id_, item.id());
  AppendJsonString(&text_, item.text());
  StrAppend(&weight_, weight);
  AppendJsonStrings(&tags_, item.tags());
  std::array<Member, 4> own = {{{kQuotedObjectId, id_, false},
                                {R"("text")", text_},
                                {R"("weight")", weight_},
                                {R"("_tags")", tags_, false}}};
  members_.clear();
  std::optional<Location> location = item.location();
  for (const MemberText& given : MembersOf(item.value())) {
    const Member member{given.quoted_name, given.value};
    const std::string& name = given.name;
    // Widgets treat these as HTML, so a value must not supply them.
    if (name == "_highlightResult" || name == "_snippetResult") continue;
    if (is_pinned && name == "pinned") continue;
    if (name == "_geoloc") location.reset();
    const auto same = std::ranges::find(own, name, [](const Member& one) {
      return one.quoted_name.substr(1, one.quoted_name.size() - 2);
    });
    if (same == own.end()) {
      members_.push_back(member);
    } else if (has_whole_records_) {
      *same = {same->quoted_name, name == "objectID" ? same->value : member.value};
    }
  }
  for (const Member& member : own) {
    const char* const value = member.value.data();
    const bool is_added = value == text_.data() || value == weight_.data() || value == tags_.data();
    if (!(shows_only_records_ && is_added) && !(hides_weights_ && value == weight_.data()))
      members_.push_back(member);
  }
  if (shows_only_records_) return;
  if (location) {
    location_ = OpenGeoloc(*location) + '}';
    members_.push_back({R"("_geoloc")", location_, false});
  }
  // Algolia's plugin for query suggestions reads this name.
  if (item.value().empty()) members_.push_back({R"("query")", text_});
}

void HitWriter::AppendMarkedMembers(std::string_view quoted_name, Projection* projection) {
  if (projection->selects_nothing()) return;
  StrAppend(&json_, quoted_name, ":{");
  const bool is_narrowed = narrows_highlights_ && projection == &highlighted_;
  for (const Member& member : members_) {
    // The item's own text is always searched.
    const bool is_in_question =
        is_narrowed && member.is_marked_by_default && member.value.data() != text_.data();
    (is_in_question ? &narrowed_ : projection)
        ->Append(member.quoted_name, member.value, !member.is_marked_by_default);
  }
  if (json_.back() == ',') json_.pop_back();
  json_.append("},");
}

}  // namespace trifecta::daemon::algolia
