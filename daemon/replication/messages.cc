#include "daemon/replication/messages.h"

#include <algorithm>
#include <cmath>
#include <set>

#include "daemon/replication/message_fields.h"
#include "daemon/replication/veil_mask.h"
#include "storage/base/key.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/match/pattern.h"
#include "storage/record/fields_setting.h"
#include "storage/record/item_group.h"

namespace trifecta::replication {
namespace {

// A word's length and a byte of it.
constexpr size_t kEntryBytesMin = 2;

constexpr uint8_t kSearchMerged = 2, kSearchCounted = 4;

void PutEntries(std::string* to, std::span<const Entry> entries) {
  PutVarint(to, entries.size());
  size_t bound = 0;
  for (const Entry& entry : entries)
    bound += entry.word.size() + entry.value.size() + kEntryOverheadMax;
  FieldWriter writer(to, bound);
  Version version;
  for (const Entry& entry : entries) {
    writer.PutState(entry.word.size(), entry, &version);
    writer.Bytes(entry.word);
  }
}

std::vector<Entry> ReadEntries(FieldReader* from) {
  const uint64_t count = from->Count(kWriteEntriesMax, kEntryBytesMin, "too many entries");
  if (count == 0) from->Fail("no entries");
  std::vector<Entry> entries;
  entries.reserve(count);
  Version version;
  for (uint64_t i = 0; i < count && from->ok(); ++i) {
    WordState state;
    const std::string_view word = from->Raw(from->ReadState(&state, &version));
    if (!ValidateKey(word).ok()) from->Fail("invalid word");
    if (version == Version()) from->Fail("an entry has no version");
    entries.emplace_back(word, state);
  }
  return entries;
}

storage::RelevanceOptions ReadRelevance(FieldReader* from, uint8_t flags, unsigned* tier_max) {
  storage::RelevanceOptions options;
  constexpr unsigned kRulesMax = 2 * static_cast<unsigned>(storage::Strength::kClose) + 1;
  constexpr unsigned kPresentRules = storage::SearchPlan::kPresentRules;
  constexpr unsigned kCorrectsLess = storage::SearchPlan::kCorrectsLess;
  constexpr unsigned kCloseSpellings = storage::SearchPlan::kCloseSpellings;
  constexpr unsigned kOnlySpellings = storage::SearchPlan::kOnlySpellings;
  uint64_t rules = from->Number(2 * kOnlySpellings - 1, "unknown rules of relevance");
  options.corrects_less = (rules & kCorrectsLess) != 0;
  options.keeps_close_matches = (rules & (kCorrectsLess | kOnlySpellings)) == kCorrectsLess;
  if (!options.corrects_less && (rules & kOnlySpellings) != 0) from->Fail("conflicting rules");
  if ((rules & kPresentRules) == 0 || (rules & kCloseSpellings) == 0)
    from->Fail("the rules of relevance of an earlier protocol");
  if ((rules %= kPresentRules) > kRulesMax) from->Fail("unknown strength");
  options.match_all = rules % 2 == 1;
  options.strength_min = static_cast<storage::Strength>(rules / 2);
  options.half_life_seconds =
      static_cast<uint32_t>(from->Number(UINT32_MAX, "the half-life is too long"));
  options.synonyms.resize(from->Count(storage::kQuerySynonymsMax, 3, "too many synonyms"));
  for (auto& [first, end, text, cost] : options.synonyms) {
    first = from->Varint();
    end = from->Varint();
    text = from->Text(kWordBytesMax);
  }
  *tier_max = static_cast<unsigned>(from->Number(storage::kQueryErrorsMax, "a tier is too high"));
  if ((flags & storage::SearchPlan::kLanguage) == 0) return options;
  options.language = storage::LanguageOf(from->Bytes(2, "a language code is too long"));
  for (auto& synonym : options.synonyms)
    synonym.cost = static_cast<unsigned>(from->Number(storage::kMissingCost, "a cost is too high"));
  return options;
}

std::vector<storage::Clause> ReadClauses(FieldReader* from, bool with_kinds) {
  using storage::Clause;
  std::vector<Clause> clauses(from->Count(storage::kQueryTagsMax, 1, "too many tags"),
                              Clause::AnyTag({}));
  size_t strings_left = storage::kQueryTagsMax, ranges_left = storage::kQueryRangesMax;
  for (Clause& clause : clauses) {
    if (with_kinds)
      clause.kind =
          static_cast<Clause::Kind>(from->Number(Clause::kBeginning, "unknown kind of clause"));
    clause.strings.resize(from->Count(strings_left, 1, "too many tags"));
    strings_left -= clause.strings.size();
    for (std::string& string : clause.strings)
      string = clause.has_ids() || clause.has_phrase()
                   ? from->Text(kWordBytesMax)
                   : from->Bytes(kTagBytesMax, "a tag is too long");
    if (clause.kind == Clause::kMask) {
      // Each would be parsed before the query refuses a second one.
      if (std::ranges::count(clauses, Clause::kMask, &Clause::kind) > 1)
        from->Fail("several masks");
      clause.mask = VeilMask::Decode(from->Bytes(VeilMask::kBytesMax, "the mask is too long"));
    }
    if (clause.kind == Clause::kBoost) clause.factor = storage::NumberOfLog(from->Varint());
    if (clause.has_ranges()) clause.ranges.resize(from->Count(ranges_left, 1, "too many ranges"));
    ranges_left -= clause.ranges.size();
    for (storage::NumberRange& range : clause.ranges)
      range = {std::string(from->Bytes(kNumberNameBytesMax, "a name is too long")), from->Real(),
               from->Real()};
    if (!clause.has_center()) continue;
    const std::optional<Location> center = Location::Decode(from->Raw(Location::kBytes));
    if (!center) from->Fail("invalid location");
    clause.center = center.value_or(Location());
    if (clause.kind == Clause::kWithin)
      clause.meters = static_cast<uint32_t>(from->Number(UINT32_MAX, "the radius is too large"));
  }
  return clauses;
}

std::shared_ptr<const storage::ItemQuery> ReadItemQuery(FieldReader* from, uint8_t flags,
                                                        storage::Cursor* after,
                                                        unsigned* tier_max) {
  const std::string_view text = from->Text(kWordBytesMax);
  after->tier = static_cast<unsigned>(from->Number(storage::kQueryErrorsMax, "too many errors"));
  after->length = static_cast<uint32_t>(from->Number(kItemTextBytesMax, "a text is too long"));
  std::vector<storage::Clause> clauses =
      ReadClauses(from, (flags & storage::SearchPlan::kClauses) != 0);
  const bool has_relevance = (flags & storage::SearchPlan::kRelevance) != 0;
  auto relevance =
      has_relevance ? std::optional(ReadRelevance(from, flags, tier_max)) : std::nullopt;
  if (!from->ok()) return nullptr;
  auto query = (flags & storage::SearchPlan::kListing) != 0
                   ? storage::ItemQuery::Listing(text, std::move(clauses))
                   : storage::ItemQuery::Parse(text, std::move(clauses), std::move(relevance));
  if (query.ok()) return std::move(*query);
  from->Fail("invalid item query");
  return nullptr;
}

storage::SearchPlan ReadPlan(FieldReader* from) {
  using Plan = storage::SearchPlan;
  storage::SearchPlan plan;
  plan.prefix = from->Prefix();
  plan.after.key = from->Bytes(kKeyBytesMax, "the cursor is too long");
  plan.limit = from->Number(kRankedEntriesMax, "the limit is too high");
  if (plan.limit == 0) from->Fail("the limit is 0");
  const uint8_t flags =
      from->Flags(Plan::kDescending | Plan::kRanked | Plan::kWithValues | Plan::kItems |
                  Plan::kRelevance | Plan::kListing | Plan::kLanguage | Plan::kClauses);
  if ((flags & Plan::kRanked) == 0 && plan.limit > kPageEntriesMax)
    from->Fail("the limit is too high");
  const bool has_relevance = (flags & Plan::kRelevance) != 0;
  plan.values = (flags & Plan::kWithValues) != 0;
  if ((flags & ~(Plan::kDescending | Plan::kRanked)) == Plan::kListing) {
    plan.delimiter = from->Text(storage::kDelimiterBytesMax);
    if (plan.delimiter.empty()) from->Fail("the delimiter is empty");
  } else if (flags >= Plan::kItems &&
             (flags & ~Plan::kClauses &
              ~(has_relevance ? Plan::kRelevance | Plan::kLanguage : Plan::kListing)) !=
                 (Plan::kRanked | Plan::kWithValues | Plan::kItems)) {
    from->Fail("a search of items is ranked and has values");
  }
  if ((flags & Plan::kRanked) == 0) {
    plan.query = storage::ByteRange{.descending = (flags & Plan::kDescending) != 0};
    return plan;
  }
  if ((flags & Plan::kDescending) != 0) from->Fail("conflicting sort orders");
  plan.after.score = from->Number(has_relevance ? UINT64_MAX : kWeightMax, "a weight is too high");
  const bool fold = from->Bool();
  const storage::TypoLimit typos{from->Byte()};
  if (typos.allowed > (plan.delimiter.empty() ? storage::Pattern::kErrorsMax : 0))
    from->Fail("the typo limit is too high");
  if ((flags & Plan::kItems) == 0) {
    plan.query = storage::PrefixQuery{fold, typos};
  } else {
    storage::TermQuery query{nullptr, typos};
    query.parsed = ReadItemQuery(from, flags, &plan.after, &query.tier_max);
    if (query.parsed != nullptr) plan.query = std::move(query);
  }
  return plan;
}

storage::NumberSort ReadNumberSort(FieldReader* from) {
  storage::NumberSort sort;
  sort.names.resize(from->Count(storage::kSortNamesMax, 2, "too many names to sort by"));
  for (storage::SortName& one : sort.names)
    one = {std::string(from->Text(kNumberNameBytesMax)), from->Bool()};
  if (sort.empty()) return sort;
  sort.limit = from->Number(kPageEntriesMax, "the limit is too high");
  if (sort.limit == 0) from->Fail("the limit is 0");
  const std::string_view id = from->Text(kWordBytesMax);
  if (id.empty()) return sort;
  sort.after.emplace().tie = storage::Cursor::At(
      {0, from->Number(kWeightMax, "a weight is too high"),
       static_cast<uint32_t>(from->Number(kItemTextBytesMax, "a text is too long")), id});
  for (size_t i = 0; i < sort.names.size(); ++i) {
    if (std::isnan(sort.after->numbers[i] = from->Real())) from->Fail("invalid cursor");
  }
  return sort;
}

std::optional<Grouping> ReadGrouping(FieldReader* from) {
  const auto source =
      static_cast<Grouping::Source>(from->Number(Grouping::kMember, "unknown source of groups"));
  const std::string_view name = from->Bytes(kSettingBytesMax, "the name of a group is too long");
  const auto per_group = static_cast<uint32_t>(from->Number(UINT32_MAX, "groups are too large"));
  if (per_group == 0 || (source == Grouping::kText) != name.empty()) from->Fail("invalid groups");
  if (!from->ok()) return std::nullopt;
  return GroupingBy(source, std::string(name), per_group);
}

std::shared_ptr<const storage::CountRequest> ReadCountRequest(FieldReader* from) {
  using storage::CountRequest;
  auto count = std::make_shared<CountRequest>();
  count->prefixes.resize(from->Count(CountRequest::kPrefixesMax, 1, "too many names of tags"));
  for (std::string& prefix : count->prefixes)
    prefix = from->Bytes(kTagBytesMax + 1, "the name of a tag is too long");
  count->matches_max = from->Number(CountRequest::kAllMatches, "too many matches to count");
  count->values_max = from->Number(CountRequest::kValuesMax, "too many values to count");
  if (const uint64_t cost = from->Number(storage::kCostMax + 1, "a cost is too high"); cost > 0)
    count->cost = static_cast<unsigned>(cost - 1);
  const uint8_t parts = from->Flags(CountRequest::kHasValueText | CountRequest::kHasNumbers |
                                    CountRequest::kHasGrouping | CountRequest::kListsGroups);
  if ((parts & CountRequest::kHasValueText) != 0) count->value_text = from->Text(kWordBytesMax);
  if ((parts & CountRequest::kHasGrouping) != 0) count->grouping = ReadGrouping(from);
  count->lists_groups = (parts & CountRequest::kListsGroups) != 0;
  if ((parts & CountRequest::kHasNumbers) == 0) return count;
  count->stats.resize(from->Count(CountRequest::kStatsMax, 1, "too many statistics"));
  for (std::string& name : count->stats) name = from->Text(kNumberNameBytesMax);
  count->sort = ReadNumberSort(from);
  if (!count->has_numbers()) from->Fail("a count names no numbers");
  return count;
}

}  // namespace

Result<RequestKind> KindOf(std::string_view request) {
  if (request.size() < 2 || request[0] == 0 || (request[1] & ~kThoughLost) == 0) {
    return Status(StatusCode::kDataDamaged, "malformed replica message: missing version or kind");
  }
  const auto version = static_cast<uint8_t>(request[0]);
  const auto kind = static_cast<uint8_t>(request[1] & ~kThoughLost);
  if (version != kMessageVersion || kind > static_cast<uint8_t>(kLastRequestKind)) {
    return Status(StatusCode::kInvalidArgument,
                  StrCat("unsupported request: version ", version, " and kind ", kind));
  }
  return static_cast<RequestKind>(kind);
}

WriteRequest FencedWrite(const net::Ring& ring, std::vector<Entry> entries) {
  std::set<PartitionFence> fences;
  for (const Entry& entry : entries) {
    const uint32_t partition = ring.PartitionOf(entry.word);
    fences.insert({partition, ring.partitions[partition].changed});
  }
  return {.fences = {fences.begin(), fences.end()}, .entries = std::move(entries)};
}

std::string Encode(const WriteRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kWrite);
  PutFences(&bytes, request.fences);
  PutVarint(&bytes, request.session);
  PutFixed(&bytes, static_cast<uint8_t>(request.spares_blocks));
  PutEntries(&bytes, request.entries);
  if (request.ballot.number != 0) PutBallot(&bytes, request.ballot);
  return bytes;
}

std::string Encode(const StatesRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kStates);
  PutFences(&bytes, request.fences);
  PutVarint(&bytes, request.words.size());
  for (const std::string_view word : request.words) PutBytes(&bytes, word);
  if (request.ballot.number != 0) PutBallot(&bytes, request.ballot);
  return bytes;
}

std::string Encode(const ScanRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kScan);
  PutFences(&bytes, request.fences);
  request.plan.Encode(&bytes);
  if (request.budget != 0) PutVarint(&bytes, request.budget);
  return bytes;
}

std::string Encode(const SearchRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kSearch);
  PutVarint(&bytes, 1);
  PutFences(&bytes, request.fences);
  PutFixed(&bytes, static_cast<uint8_t>((request.merged ? kSearchMerged : 0) |
                                        (request.plan.count != nullptr ? kSearchCounted : 0)));
  PutBound(&bytes, request.bound);
  request.plan.Encode(&bytes);
  if (request.plan.count != nullptr) request.plan.count->Encode(&bytes);
  if (request.budget != 0) PutVarint(&bytes, request.budget);
  return bytes;
}

std::string Encode(const DigestRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kDigest);
  PutFences(&bytes, request.fences);
  PutBytes(&bytes, request.prefix);
  if (request.default_only) PutFixed(&bytes, uint8_t{1});
  return bytes;
}

std::string Encode(const BallotRequest& request) {
  std::string bytes = BeginRequest(RequestKind::kBallot);
  PutFences(&bytes, request.fences);
  PutBallot(&bytes, request.ballot);
  PutVarint(&bytes, request.seen);
  return bytes;
}

Status Decode(std::string_view bytes, BallotRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kBallot, bytes);
  *request = {from.Fences(), from.ReadBallot(), from.Varint()};
  return from.End();
}

std::string EncodeShardsRequest() { return BeginRequest(RequestKind::kShards); }

std::string EncodeStatusRequest(bool resumes_expiry) {
  return BeginRequest(RequestKind::kStatus) + (resumes_expiry ? "\1" : "");
}

Status Decode(std::string_view bytes, WriteRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kWrite, bytes);
  request->fences = from.Fences();
  request->session = from.Number(net::kEpochMax, "a session is out of range");
  request->spares_blocks = from.Bool();
  request->entries = ReadEntries(&from);
  request->ballot = from.TrailingBallot();
  return from.End();
}

Status Decode(std::string_view bytes, StatesRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kStates, bytes);
  request->fences = from.Fences();
  request->words.resize(from.Count(kWriteEntriesMax, 2, "too many words"));
  for (std::string_view& word : request->words) word = from.Word();
  request->ballot = from.TrailingBallot();
  return from.End();
}

Status Decode(std::string_view bytes, ScanRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kScan, bytes);
  *request = {from.Fences(), ReadPlan(&from)};
  if (request->plan.is_ranked()) request->budget = from.TrailingSteps();
  return from.End();
}

Status Decode(std::string_view bytes, SearchRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kSearch, bytes);
  if (from.Varint() != 1) from.Fail("expected exactly one list of fences");
  request->fences = from.Fences();
  const uint8_t flags = from.Flags(kSearchMerged | kSearchCounted);
  request->merged = (flags & kSearchMerged) != 0;
  request->bound = from.Bound();
  request->plan = ReadPlan(&from);
  if ((flags & kSearchCounted) != 0) {
    const auto* const terms = std::get_if<storage::TermQuery>(&request->plan.query);
    if (terms != nullptr ? terms->parsed->is_listing() : !request->plan.delimiter.empty())
      from.Fail("a listing has no counts");
    request->plan.count = ReadCountRequest(&from);
  }
  request->budget = from.TrailingSteps();
  if (!request->plan.is_ranked()) from.Fail("the search is not ranked");
  return from.End();
}

Status Decode(std::string_view bytes, DigestRequest* request) {
  FieldReader from = ReadRequest(RequestKind::kDigest, bytes);
  request->fences = from.Fences();
  request->prefix = from.Prefix();
  request->default_only = from.left() > 0;
  if (request->default_only && from.Byte() != 1) from.Fail("trailing bytes");
  return from.End();
}

}  // namespace trifecta::replication
