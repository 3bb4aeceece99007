#include "cmd/load/sync_plan.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "storage/base/clock.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"
#include "storage/record/entry_json.h"
#include "storage/record/fields_setting.h"
#include "storage/record/origin_json.h"

namespace trifecta::cmd {
namespace {

constexpr unsigned kSyncSortMiB = 16;

// A letter for the number of digits comes first, so that byte order is numeric order.
void AppendSortable(std::string* line, uint64_t number) {
  std::array<char, 21> text{};
  const auto size = std::to_chars(&text[1], text.data() + text.size(), number).ptr - text.data();
  text[0] = static_cast<char>('a' + size);
  line->append(text.data(), static_cast<size_t>(size));
}

uint64_t TakeSortable(std::string_view* line) {
  const std::string_view text = line->substr(0, static_cast<size_t>(line->front() - 'a'));
  uint64_t number = 0;
  std::from_chars(text.data() + 1, text.data() + text.size(), number);
  line->remove_prefix(text.size());
  return number;
}

// Encodes a row whose weight is in its JSON. Only strings precede it, and their quotes are escaped.
void EncodeWeighted(SyncRow row, std::string* line) {
  constexpr std::string_view kLabel = R"(,"weight":)";
  const size_t at = row.json.find(kLabel);
  if (at == std::string_view::npos) return row.Encode(line);
  const char* const end = row.json.data() + row.json.size();
  const char* const rest =
      std::from_chars(row.json.data() + at + kLabel.size(), end, row.weight).ptr;
  row.json = row.json.substr(0, at);
  row.Encode(line);
  line->append(rest, static_cast<size_t>(end - rest));
}

// Without this, a sync that is repeated at once would rewrite every large weight.
double IgnoredFading(uint32_t half_life) {
  constexpr double kSeconds = 60, kShareMax = 0.01;
  return half_life == 0 ? 0 : std::min(kShareMax, 1 - std::exp2(-kSeconds / half_life));
}

// The JSON before its member `name`; all of it but the brace if it has none.
std::string_view PartBefore(std::string_view json, std::string_view name) {
  const std::string_view member = JsonMember(json, name);
  constexpr size_t kMarks = std::string_view(R"(,"":)").size();
  return member.empty() ? json.substr(0, json.size() - 1)
                        : json.substr(0, member.data() - json.data() - name.size() - kMarks);
}

// Whether each part that a word's line names is the stored one.
bool NamesStoredParts(std::string_view given, std::string_view stored) {
  return std::ranges::all_of(MembersOf(given), [stored](const MemberText& member) {
    return JsonMember(stored, member.name) == (member.value == "null" ? "" : member.value);
  });
}

std::string WithLaterParts(std::string word, std::string_view later) {
  for (const MemberText& member : MembersOf(later)) {
    if (member.name == "expires" || member.name == "ttl")
      word = WithMember(WithMember(word, "expires", ""), "ttl", "");
    if (member.name != "word") word = WithMember(word, member.name, member.value);
  }
  return word;
}

// Whether the stored item's record has given it this weight, to which only clicks have added.
bool HasBaseWeight(std::string_view stored, uint64_t weight) {
  const std::string_view json = JsonMember(stored, "origin");
  const Result<Origin> origin = ParseOrigin(json);
  return origin.ok() && origin->weight == weight && !origin->IsEdited("weight") &&
         (origin->Has(Origin::kValueIsRecord) || !JsonMember(stored, "record").empty());
}

// The record and the origin end the JSON. An origin also has what patches have changed and changed
// back, and a whole item that equals the stored one leaves its record alone.
bool HaveSameContent(std::string_view given, std::string_view stored) {
  if (given == stored) return true;
  if (given.starts_with(R"({"word":)")) return NamesStoredParts(given, stored);
  if (!JsonMember(given, kHiddenByName).empty())
    return HaveSameContent(StrCat(PartBefore(given, kHiddenByName), '}'), stored);
  const std::string_view origin = JsonMember(stored, "origin");
  if (origin.empty() || !JsonMember(origin, kOnlyEndsName).empty()) return false;
  const std::string_view own = PartBefore(given, "origin");
  return own == PartBefore(stored, "origin") ||
         (JsonMember(given, "record").empty() && own == PartBefore(stored, "record"));
}

bool HasExpired(const SyncRow& row) {
  if (row.json.find(R"(,"expires":")") == std::string_view::npos) return false;
  const std::string_view quoted = JsonMember(row.json, kExpiresMember.name);
  if (quoted.empty()) return false;
  const std::optional<uint64_t> expiry = ParseUtcTime(quoted.substr(1, quoted.size() - 2));
  return expiry && *expiry <= SystemClock()->WallMilliseconds() / 1000;
}

}  // namespace

// A tab sorts before every byte of a key.
void SyncRow::Encode(std::string* line) const {
  line->assign(key).push_back('\t');
  AppendSortable(line, origin);
  AppendSortable(line, original);
  AppendSortable(line, weight == kNoWeight ? 0 : weight + 1);
  line->append(json);
}

SyncRow SyncRow::Decode(std::string_view line) {
  if (line.empty()) return {};
  SyncRow row{line.substr(0, line.find('\t'))};
  line.remove_prefix(row.key.size() + 1);
  row.origin = TakeSortable(&line);
  row.original = TakeSortable(&line);
  if (const uint64_t given = TakeSortable(&line); given > 0) row.weight = given - 1;
  row.json = line;
  return row;
}

SyncPlan::SyncPlan(SyncOptions options, uint32_t half_life, const std::string& directory)
    : additions(directory),
      changes(directory),
      deletions(directory),
      options_(std::move(options)),
      directory_(directory),
      tag_json_(JsonWriter().String(options_.tag).Take()),
      fading_(IgnoredFading(half_life)) {}

Status SyncPlan::AddInput(SyncRow row) {
  if (!input_) {
    auto sorter = SortedWords::Begin(directory_, kSyncSortMiB);
    if (!sorter.ok()) return sorter.status();
    input_ = std::move(*sorter);
  }
  row.weight == kNoWeight ? row.Encode(&line_) : EncodeWeighted(row, &line_);
  return input_->Add(line_);
}

// Even with a tag, all items are read: the input must not take the ids of the others.
Status SyncPlan::Compare(net::Client* client, std::optional<net::Problem>* problem,
                         const std::function<Status()>& step,
                         const std::function<Status(const SyncRow&)>& reject) {
  SyncRow row;
  std::string line;
  const auto row_of = [&](const net::ExportedEntry& entry) {
    ++stored;
    EncodeWeighted({.key = entry.word, .weight = 0, .json = entry.line}, &line);
    return SyncRow::Decode(line);
  };
  const auto take_listed = [&](const net::ExportedEntry* entry, bool is_blocked) {
    TRIFECTA_RETURN_IF_ERROR(step());
    const SyncRow old = entry != nullptr ? row_of(*entry) : SyncRow();
    // Every row has the tag, so an equal entry needs no parsing.
    TRIFECTA_RETURN_IF_ERROR(entry == nullptr                         ? PlanNew(row, is_blocked)
                             : old.json == row.json || IsInScope(old) ? PlanExisting(row, old)
                                                                      : reject(row));
    return NextDistinctInput(&row);
  };
  const auto take_unlisted = [&](const net::ExportedEntry& entry) {
    TRIFECTA_RETURN_IF_ERROR(step());
    return IsInScope(row_of(entry)) ? Put({entry.word}, &deletions) : Status::Ok();
  };
  if (input_) TRIFECTA_RETURN_IF_ERROR(AdvanceInput());
  TRIFECTA_RETURN_IF_ERROR(NextDistinctInput(&row));
  return Comparison{[&row] { return row.key; }, take_listed, take_unlisted}.Run(client, problem);
}

Status SyncPlan::AdvanceInput() {
  const Result<std::string_view> line = input_->Next();
  if (line.ok()) input_line_ = *line;
  return line.status();
}

// As in a load, the last row of a key counts, and keeps the parts that it does not name.
Status SyncPlan::NextDistinctInput(SyncRow* row) {
  *row = {};
  while (!input_line_.empty()) {
    const uint64_t earlier = row->weight;
    std::string parts(row->json.starts_with(R"({"word":)") ? row->json : "");
    *row = SyncRow::Decode(distinct_line_.assign(input_line_));
    if (row->weight == kNoWeight) row->weight = earlier;
    if (!parts.empty()) row->json = distinct_json_ = WithLaterParts(std::move(parts), row->json);
    TRIFECTA_RETURN_IF_ERROR(AdvanceInput());
    if (input_line_.substr(0, input_line_.find('\t')) != row->key) break;
    ++repeated;
  }
  return Status::Ok();
}

Status SyncPlan::PlanNew(const SyncRow& row, bool is_blocked) {
  if (is_blocked ? options_.writes_blocked : !HasExpired(row)) return Put(row, &additions);
  ++(is_blocked ? blocked : unchanged);
  return Status::Ok();
}

// An exported weight is never written back: only a write without one keeps concurrent increments.
Status SyncPlan::PlanExisting(SyncRow row, const SyncRow& old) {
  const auto faded = static_cast<uint64_t>(std::round(static_cast<double>(row.weight) * fading_));
  const bool has_weight = old.weight <= row.weight && row.weight - old.weight <= faded;
  if (has_weight || options_.keep_weights ||
      (row.weight != kNoWeight && !options_.rewrites_all && HasBaseWeight(row.json, row.weight) &&
       HasBaseWeight(old.json, row.weight)))
    row.weight = kNoWeight;
  if (row.weight != kNoWeight || options_.rewrites_all || !HaveSameContent(row.json, old.json))
    return Put(row, &changes);
  ++unchanged;
  return Status::Ok();
}

Status SyncPlan::Put(const SyncRow& row, Spool* spool) {
  row.Encode(&line_);
  return spool->Append(line_);
}

bool SyncPlan::IsInScope(const SyncRow& old) const {
  if (options_.tag.empty()) return true;
  if (old.json.find(tag_json_) == std::string_view::npos) return false;
  const Result<ItemObject> object = ParseItemObject(old.json);
  return object.ok() && std::ranges::count(object->item.tags, options_.tag) > 0;
}

}  // namespace trifecta::cmd
