#include "tests/sim/collections/collection_checker.h"

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include "daemon/catalog/dead_generations.h"
#include "storage/base/item.h"
#include "storage/base/text.h"
#include "storage/match/query.h"
#include "storage/query/item_matcher.h"
#include "tests/sim/key_order.h"

namespace trifecta::sim {
namespace {

using Requests = std::vector<const CollectionRequest*>;

bool IsAcknowledged(const CollectionRequest& request) { return request.outcome == Outcome::kOk; }

// The event by which a write has taken effect, if it ever does.
uint64_t EndOf(const CollectionRequest& write) {
  return IsAcknowledged(write) ? write.end : std::numeric_limits<uint64_t>::max();
}

// One that ends at a block may still have created the word in an earlier round.
bool LeftLive(const CollectionRequest& increment) {
  return !increment.entries.empty() && !increment.entries.state(0).tombstone;
}

bool MayTakeEffect(const CollectionRequest& write) {
  if (write.outcome == Outcome::kFailed || write.not_found) return false;
  if (!IsAcknowledged(write)) return true;
  return write.verb != Verb::kInsert || write.inserted;
}

bool IsPlain(const CollectionRequest& request) {
  return request.verb == Verb::kPut || request.verb == Verb::kDelete;
}

// Whether `later` began after a node had responded to `earlier`, be it with an error.
bool Follows(const CollectionRequest& later, const CollectionRequest& earlier) {
  return earlier.responded && earlier.end < later.begin;
}

// The rule by which the unacknowledged write `earlier` must not undo `later`, if there is one.
std::optional<Rule> RuleAgainstUndoing(const CollectionRequest& later,
                                       const CollectionRequest& earlier) {
  if (Follows(later, earlier)) return Rule::kFailedWriteReturns;
  if (earlier.link.is_closed && earlier.end < later.begin) return Rule::kAbandonedWriteReturns;
  return std::nullopt;
}

std::string DescribeValue(const Value& value, uint64_t weight) {
  if (!IsItemBody(value.bytes())) return std::string(value.bytes());
  const ItemView item("", value.bytes());
  return StrCat(item.value(), "(", StrJoin(item.texts(), "/"), ";", StrJoin(item.tags(), ","), ";",
                weight, ")");
}

// The order of item results: errors, the complement of the weight, characters of text, ID.
using ItemRank = std::tuple<unsigned, uint64_t, uint32_t, std::string_view>;

std::string Describe(const CollectionRequest& request) {
  constexpr std::string_view kVerbs[] = {
      "put",   "delete",  "block", "increment", "insert",         "lookup", "search",
      "count", "counter", "parts", "drop",      "new generation", "publish"};
  constexpr std::string_view kOutcomes[] = {"open", "ok", "failed", "unknown"};
  std::string text =
      StrCat(request.began_at, "..", request.ended_at, " ms #", request.begin, "..", request.end,
             " node ", request.node, " ", kVerbs[static_cast<size_t>(request.verb)], " ",
             request.name, "/", request.generation.value_or(0), " '", StrJoin(request.words, " "),
             "' ", DescribeValue(request.value, request.weight));
  if (request.items) {
    StrAppend(&text, "'", request.items->text(), "' after '", request.after.key, "' ",
              request.after.score, " ");
    for (const auto& clause : request.items->clauses().list())
      StrAppend(&text, StrJoin(clause.strings, "|"), " ");
  }
  if (request.verb == Verb::kParts) {
    StrAppend(&text, "kind ", static_cast<int>(request.update), " names ", unsigned{request.named},
              " removes ", unsigned{request.removed});
  }
  if (request.verb == Verb::kSearch) {
    text += StrCat("order ", static_cast<int>(request.order), " limit ", request.limit, " typos ",
                   request.typos, request.fold ? " fold" : "");
  }
  text += StrCat(": ", kOutcomes[static_cast<size_t>(request.outcome)], " ", request.failure,
                 request.not_found ? "not found" : "", request.inserted ? "inserted" : "",
                 request.link.is_closed ? "abandoned" : "");
  if (request.verb == Verb::kCount) text += StrCat(request.count);
  for (size_t i = 0; i < request.entries.size(); ++i) {
    const WordState& state = request.entries.state(i);
    const std::string_view gone = state.blocked ? "blocked" : "deleted";
    text += StrCat(" ", TextOf(request.entries.word(i)), "=",
                   state.tombstone ? std::string(gone) : DescribeValue(state.value, state.weight));
  }
  return text + "\n";
}

// The writes of one word in one generation, and what a read may have found.
class WordRegister {
 public:
  explicit WordRegister(bool strict) : strict_(strict) {}

  // In the order in which they began.
  void Add(const CollectionRequest& write) { writes_.push_back(&write); }
  const Requests& writes() const { return writes_; }

  // The last write other than an increment that was acknowledged before `event`; may be null.
  const CollectionRequest* LastSet(uint64_t event) const {
    return Last(event, [](const auto& write) { return write.verb != Verb::kIncrement; });
  }

  bool MayBeAbsent(const CollectionRequest& read) const {
    const auto is_stored = [](const CollectionRequest& write) {
      return write.verb != Verb::kIncrement || LeftLive(write);
    };
    return WasAbsent(Last(read.begin, is_stored), read.end);
  }
  bool MayBeBlocked(const CollectionRequest& read) const {
    return Any(read, [](const CollectionRequest& write) { return write.verb == Verb::kBlock; });
  }
  // With `value`, or with any if it is null.
  bool MayBeLive(const CollectionRequest& read, const Value* value) const {
    return Any(read, [&](const CollectionRequest& write) {
      if (write.verb == Verb::kDelete || write.verb == Verb::kBlock) return false;
      if (write.name == kItemsCollection && write.value.empty()) return false;  // cannot create
      if (value != nullptr && *value != write.value) return false;
      return write.verb == Verb::kPut || MayHaveCreated(write, read);
    });
  }

  // The least and the greatest weight that `read` may have found with the item of `write`.
  std::pair<uint64_t, uint64_t> WeightsOf(const CollectionRequest& write,
                                          const CollectionRequest& read) const {
    uint64_t least = write.verb == Verb::kIncrement ? 1 : write.weight, most = least;
    for (const CollectionRequest* click : writes_) {
      if (click->verb != Verb::kIncrement || click == &write || click->begin > read.end ||
          EndOf(*click) < write.begin) {
        continue;
      }
      ++most;
      if (click->begin > EndOf(write) && EndOf(*click) < read.begin && LeftLive(*click) &&
          click->entries.state(0).value == write.value) {
        least = std::max(least, click->entries.state(0).weight);
      }
    }
    return {least, most};
  }

  // Whether a delete can have come between the two inserts, in this order.
  bool HasDeleteBetween(const CollectionRequest& first, const CollectionRequest& second) const {
    return WasAbsent(&first, second.end);
  }

 private:
  template <typename Is>
  const CollectionRequest* Last(uint64_t event, const Is& is) const {
    const auto last = std::find_if(writes_.rbegin(), writes_.rend(), [&](const auto* write) {
      return EndOf(*write) < event && is(*write);
    });
    return last == writes_.rend() ? nullptr : *last;
  }

  // Whether the word can have been absent after the write `since`, and before the event `until`.
  bool WasAbsent(const CollectionRequest* since, uint64_t until) const {
    return since == nullptr || std::ranges::any_of(writes_, [&](const auto* write) {
             return write->verb == Verb::kDelete && write->begin < until &&
                    EndOf(*write) > since->begin;
           });
  }

  // Whether `is` holds for a write that the read may have found.
  template <typename Is>
  bool Any(const CollectionRequest& read, const Is& is) const {
    const CollectionRequest* const last = LastSet(read.begin);
    return std::ranges::any_of(writes_, [&](const auto* write) {
      return write->begin < read.end && (last == nullptr || EndOf(*write) > last->begin) &&
             is(*write);
    });
  }

  // Increments and inserts write the presence only of a word that is absent.
  bool MayHaveCreated(const CollectionRequest& write, const CollectionRequest& read) const {
    const uint64_t until = std::min(EndOf(write), read.end);
    if (!WasAbsent(LastSet(write.begin), until)) return false;
    if (!strict_ || write.inserted) return true;
    if (write.verb == Verb::kIncrement) return WasAbsent(LastSet(read.begin), until);
    return WasAbsent(Last(read.begin, [](const auto& one) { return one.verb == Verb::kInsert; }),
                     until);
  }

  const bool strict_;
  Requests writes_;
};

class CollectionJudge {
 public:
  CollectionJudge(const CollectionHistory& history, bool strict)
      : history_(history), strict_(strict) {
    for (const CollectionRequest& request : history.requests) {
      times_[request.begin] = request.began_at;
      if (request.end != 0) times_[request.end] = request.ended_at;
      if (!request.value.empty()) writers_[request.value.bytes()] = &request;
      if (!request.generation || !MayTakeEffect(request)) continue;
      if (ReplacesGeneration(request.verb)) changes_[request.name].push_back(&request);
      if (!WritesWords(request.verb)) continue;
      for (const std::string& word : request.words) {
        WordsOf(request).try_emplace(word, strict).first->second.Add(request);
      }
    }
  }

  std::vector<Violation> Run() {
    for (const CollectionRequest& request : history_.requests) {
      if (!IsAcknowledged(request) || request.verb == Verb::kNewGeneration ||
          request.verb == Verb::kCounter)
        continue;
      if (request.verb == Verb::kParts) {
        CheckParts(request);
        continue;
      }
      CheckGeneration(request);
      if (request.not_found || ReplacesGeneration(request.verb) || MayBePurged(request)) continue;
      if (!CheckOrigins(request)) continue;
      request.staleness == 0 ? CheckResult(request) : CheckResult(Backdated(request));
    }
    CheckOrders();
    return std::move(violations_);
  }

 private:
  using Words = std::map<std::string_view, WordRegister>;

  static Generation GenerationOf(const CollectionRequest& request) {
    return request.generation.value_or(0);
  }
  Words& WordsOf(const CollectionRequest& request) {
    return words_[{request.name, GenerationOf(request)}];
  }
  const WordRegister& RegisterOf(const CollectionRequest& request, std::string_view word) {
    static const WordRegister never_written(true);
    const Words& words = WordsOf(request);
    const auto found = words.find(word);
    return found == words.end() ? never_written : found->second;
  }

  // Whether a drop or publish of a later generation began before the request ended.
  bool IsSuperseded(const CollectionRequest& request) {
    return std::ranges::any_of(changes_[request.name], [&](const auto* change) {
      return change->begin < request.end && GenerationOf(*change) > GenerationOf(request);
    });
  }
  bool MayBePurged(const CollectionRequest& write) {
    return write.outlived_lease && IsSuperseded(write);
  }

  // A bounded read is judged as if it had begun earlier, but not before its generation's publish.
  CollectionRequest Backdated(CollectionRequest read) {
    const uint64_t begin = read.begin;
    for (auto event = std::make_reverse_iterator(times_.find(begin));
         event != times_.rend() && event->second + read.staleness >= read.began_at; ++event)
      read.begin = event->first;
    for (const CollectionRequest* change : changes_[read.name]) {
      if (change->generation == read.generation)
        read.begin = std::clamp(change->begin, read.begin, begin);
    }
    return read;
  }

  void CheckOrders() {
    std::map<std::tuple<std::string_view, Generation, std::string_view>, Requests> by_key;
    for (const CollectionRequest& request : history_.requests) {
      const bool counts =
          request.verb == Verb::kCounter || (request.verb <= Verb::kLookup && request.generation);
      if (!counts || request.staleness > 0 || request.outcome == Outcome::kFailed ||
          request.not_found)
        continue;
      for (const std::string& word : request.words)
        by_key[{request.name, GenerationOf(request), word}].push_back(&request);
    }
    for (const auto& [key, requests] : by_key) {
      CheckPatches(requests);
      if (strict_) CheckFailedWrites(requests);
      std::vector<KeyEvent> events;
      for (const CollectionRequest* request : requests) {
        if (std::optional<KeyEvent> event = EventOf(*request, requests))
          events.push_back(std::move(*event));
      }
      std::string fault = CheckKeyOrder(events);
      if (fault.empty()) continue;
      fault += '\n';
      for (const CollectionRequest* request : requests) fault += "  " + Describe(*request);
      violations_.push_back({Rule::kNoOrder, std::move(fault)});
    }
  }

  // Any plain write of the key counts as the repeat of a failed one.
  void CheckFailedWrites(const Requests& requests) {
    for (const CollectionRequest* read : requests) {
      if (!IsAcknowledged(*read) || !LeftLive(*read) || MayBePurged(*read)) continue;
      const auto found = writers_.find(read->entries.state(0).value.bytes());
      if (found == writers_.end() || !IsPlain(*found->second) || IsAcknowledged(*found->second))
        continue;
      for (const CollectionRequest* repeat : requests) {
        if (!IsPlain(*repeat) || EndOf(*repeat) >= read->begin) continue;
        if (const auto rule = RuleAgainstUndoing(*repeat, *found->second))
          return Report(*rule, *read, Describe(*found->second) + Describe(*repeat));
      }
    }
  }

  // The value and the expiry of a word are each a register, of the writes that name them.
  void CheckParts(const CollectionRequest& read) {
    if (!LeftLive(read)) return;
    const Item found = ItemView("", read.entries.state(0).value.bytes()).ToItem();
    for (const WordParts part : {kValuePart, kExpiryPart}) {
      Requests writes;
      const CollectionRequest* last = nullptr;
      for (const CollectionRequest& write : history_.requests) {
        if (write.begin > read.end) break;
        if (write.verb != Verb::kParts || write.words != read.words || (write.named & part) == 0 ||
            write.outcome == Outcome::kFailed ||
            (write.update == replication::MutationKind::kPatch && IsAcknowledged(write) &&
             !LeftLive(write)))
          continue;
        writes.push_back(&write);
        if (EndOf(write) < read.begin) last = &write;
      }
      const auto has = [&](const Item& word) {
        return part == kValuePart ? word.value == found.value : word.expiry() == found.expiry();
      };
      const auto explains = [&](const CollectionRequest* write) {
        return (last == nullptr || EndOf(*write) > last->begin) && has(write->parts());
      };
      if ((last == nullptr && has(Item())) || std::ranges::any_of(writes, explains)) continue;
      std::string text = StrCat("part ", unsigned{part}, " of '", found.value, "' ", found.expiry(),
                                "; its writes:\n");
      for (const CollectionRequest* write : writes) text += "  " + Describe(*write);
      return Report(Rule::kPartLost, read, text);
    }
  }

  // Each member of a patched value is a register of its own. `requests` are those of one key.
  void CheckPatches(const Requests& requests) {
    std::map<uint64_t, const CollectionRequest*> patches;  // by the number that they store
    for (const CollectionRequest* request : requests) {
      if (request->patch) patches[request->begin] = request;
    }
    for (const CollectionRequest* read : requests) {
      if (patches.empty() || !IsAcknowledged(*read) || !LeftLive(*read)) continue;
      const auto value = ParseJson(ItemView("", read->entries.state(0).value.bytes()).value());
      for (const auto& [begin, patch] : patches) {
        if ((EndOf(*patch) > read->begin && patch != read) || !LeftLive(*patch)) continue;
        const auto found =
            patches.find(value.ok() ? (*value)[patch->patched_member()].number() : 0);
        if (found == patches.end() || EndOf(*found->second) < begin)
          return Report(Rule::kPatchLost, *read, Describe(*patch));
        if (const auto rule = RuleAgainstUndoing(*patch, *found->second))
          return Report(*rule, *read, Describe(*found->second) + Describe(*patch));
      }
    }
  }

  std::optional<KeyEvent> EventOf(const CollectionRequest& request, const Requests& of_key) {
    const bool increments =
        request.verb == Verb::kIncrement || request.update == replication::MutationKind::kIncrement;
    const bool is_sure = IsAcknowledged(request) && !MayBePurged(request);
    if (WritesWords(request.verb) && !increments && MayTakeEffect(request)) {
      return KeyEvent{KeyEvent::kWrite, request.begin, is_sure ? request.end : KeyEvent::kUnknown,
                      StrCat("v", request.begin), request.weight == kNoWeight ? 0 : request.weight};
    }
    if (is_sure && !LeftLive(request)) return std::nullopt;
    if (const auto lineage = is_sure ? LineageOf(request, of_key) : std::nullopt) {
      // Without its repair, a lookup must still be current, but binds no later request.
      return KeyEvent{increments ? KeyEvent::kIncrement : KeyEvent::kRead, request.begin,
                      request.lacked_room ? KeyEvent::kUnknown : request.end, lineage,
                      request.entries.state(0).weight};
    }
    return increments ? std::optional(KeyEvent{KeyEvent::kIncrement, request.begin}) : std::nullopt;
  }

  // The write from which a live result descends, if that has fixed its weight.
  std::optional<std::string> LineageOf(const CollectionRequest& request,
                                       const Requests& of_key) const {
    if (request.verb == Verb::kCounter) return "the counter";
    const auto found = writers_.find(request.entries.state(0).value.bytes());
    if (found == writers_.end()) return std::nullopt;
    const CollectionRequest& write = *found->second;
    // Until it is acknowledged, a plain write that races another may take effect again in its
    // second round. So may one that meets a ballot from a wrong clock. A publish copies blocks by
    // plain writes.
    const auto races = [&](const CollectionRequest* other) {
      return other != &write && (IsPlain(*other) || other->hidden) && !Follows(write, *other) &&
             !Follows(*other, write);
    };
    const bool may_recur =
        EndOf(write) > request.begin && (!strict_ || std::ranges::any_of(of_key, races));
    if (write.verb == Verb::kPut && (write.weight == kNoWeight || may_recur)) return std::nullopt;
    return StrCat("v", write.begin);
  }

  void CheckGeneration(const CollectionRequest& request) {
    const Generation generation = GenerationOf(request);
    bool is_known = generation == 0 || request.hidden;
    for (const CollectionRequest* change : changes_[request.name]) {
      is_known |= GenerationOf(*change) == generation && change->begin < request.end;
      if (EndOf(*change) < request.begin && GenerationOf(*change) > generation) {
        return Report(Rule::kDroppedReturns, request, Describe(*change));
      }
    }
    if (!is_known) return Report(Rule::kCollectionLost, request, "nobody began that generation\n");
    if (!request.not_found && request.verb != Verb::kDrop) return;
    for (const CollectionRequest& earlier : history_.requests) {
      if (earlier.begin > request.begin) break;
      const bool creates =
          earlier.verb == Verb::kPublish ||
          (WritesWords(earlier.verb) && earlier.verb != Verb::kDelete && !earlier.hidden);
      if (!creates || earlier.name != request.name || EndOf(earlier) > request.begin ||
          GenerationOf(earlier) < generation) {
        continue;
      }
      return Report(request.not_found ? Rule::kCollectionLost : Rule::kDroppedReturns, request,
                    Describe(earlier));
    }
  }

  // Whether all keys and values are from the request's own collection and generation.
  bool CheckOrigins(const CollectionRequest& request) {
    const std::string lead = LeadOfWords(request.name, GenerationOf(request));
    for (size_t i = 0; i < request.entries.size(); ++i) {
      const auto found = writers_.find(request.entries.state(i).value.bytes());
      const CollectionRequest& writer = found == writers_.end() ? request : *found->second;
      if (LeadOf(request.entries.word(i)) == lead && writer.name == request.name &&
          writer.generation == request.generation) {
        continue;
      }
      Report(Rule::kCollectionsCross, request, Describe(writer));
      return false;
    }
    return true;
  }

  void CheckResult(const CollectionRequest& request) {
    if (request.items) return CheckItemSearch(request);
    if (request.verb == Verb::kSearch) return CheckSearch(request);
    if (request.verb == Verb::kCount) return CheckCount(request);
    if (request.verb == Verb::kInsert) return CheckInsert(request);
    if (request.verb != Verb::kLookup && request.verb != Verb::kIncrement) return;
    const WordState absent(Version(), true);
    CheckState(request, request.words.front(),
               request.entries.empty() ? absent : request.entries.state(0));
  }

  void CheckState(const CollectionRequest& read, std::string_view word, const WordState& state) {
    const WordRegister& writes = RegisterOf(read, word);
    const bool is_possible = !state.tombstone ? writes.MayBeLive(read, &state.value)
                             : state.blocked  ? writes.MayBeBlocked(read)
                                              : writes.MayBeAbsent(read);
    if (!is_possible) return ReportWord(read, word, !state.tombstone);
    if (!IsItemBody(state.value.bytes())) return;
    const auto [least, most] = writes.WeightsOf(*writers_.at(state.value.bytes()), read);
    if (state.weight >= least && state.weight <= most) return;
    Report(Rule::kWrongWeight, read,
           StrCat("expected ", least, " to ", most, "; ", WritesOf(read, word)));
  }

  void CheckInsert(const CollectionRequest& insert) {
    const std::string& word = insert.words.front();
    const WordRegister& writes = RegisterOf(insert, word);
    if (!insert.inserted) {
      if (writes.MayBeLive(insert, nullptr) || writes.MayBeBlocked(insert)) return;
      return ReportWord(insert, word, true);
    }
    for (const CollectionRequest* rival : writes.writes()) {
      if (rival == &insert) break;
      if (!IsAcknowledged(*rival) || !rival->inserted || MayBePurged(*rival)) continue;
      if (writes.HasDeleteBetween(*rival, insert) ||
          (insert.begin < rival->end && writes.HasDeleteBetween(insert, *rival))) {
        continue;
      }
      return Report(Rule::kTwoWinners, insert, Describe(*rival));
    }
    if (!writes.MayBeAbsent(insert)) ReportWord(insert, word, false);
  }

  void CheckSearch(const CollectionRequest& search) {
    const storage::Page& page = search.entries;
    const bool is_ranked = search.order == storage::Order::kRanked;
    const storage::Query query(search.words.front(), search.fold, search.typos);
    const auto rank = [&](std::string_view word, uint64_t weight) -> storage::SortKey {
      if (is_ranked) return query.KeyOf(word, weight);
      return {word.starts_with(search.words.front()) ? 0 : storage::SortKey::kNoMatch, 0, 0, word};
    };
    const auto precedes = [&](const storage::SortKey& a, const storage::SortKey& b) {
      return search.order == storage::Order::kDescending ? a.key > b.key : ComesFirst(a, b);
    };
    std::vector<storage::SortKey> listed;
    for (size_t i = 0; i < page.size(); ++i) {
      const storage::SortKey one = rank(TextOf(page.word(i)), page.state(i).weight);
      if (i >= search.limit || !one.matches() || page.state(i).tombstone ||
          (i > 0 && !precedes(listed.back(), one))) {
        return Report(Rule::kSearchOutOfOrder, search, "");
      }
      listed.push_back(one);
      CheckState(search, one.key, page.state(i));
    }
    for (const auto& entry : WordsOf(search)) {
      const storage::SortKey lightest = rank(entry.first, 0);
      if (!lightest.matches() ||
          (listed.size() == search.limit && !precedes(lightest, listed.back())) ||
          std::ranges::count(listed, entry.first, &storage::SortKey::key) != 0) {
        continue;
      }
      // A merge may miss a word whose greater weight only some replicas have (rare-failures.md).
      const auto may_raise = [&search](const CollectionRequest* write) {
        return write->begin < search.end && EndOf(*write) > search.begin &&
               (write->verb == Verb::kIncrement ||
                (write->verb == Verb::kPut && write->weight != kNoWeight));
      };
      if (is_ranked && std::ranges::any_of(entry.second.writes(), may_raise)) continue;
      if (!MayBeHidden(entry.second, search)) ReportWord(search, entry.first, false);
    }
  }

  void CheckItemSearch(const CollectionRequest& search) {
    storage::ItemMatcher matcher(search.items.get(), search.typos);
    const auto rank = [&](std::string_view id, const Value& body,
                          uint64_t weight) -> std::optional<ItemRank> {
      const storage::SortKey key = matcher.KeyOf(id, weight, body.bytes());
      if (!key.matches()) return std::nullopt;
      return ItemRank(key.tier, ~key.score, key.length, id);
    };
    std::optional<ItemRank> cursor;
    if (!search.after.empty()) {
      cursor = {search.after.tier, ~search.after.score, search.after.length, search.after.key};
    }
    // An empty optional is less than every rank.
    std::optional<ItemRank> last = cursor;
    std::set<std::string_view> listed;
    for (size_t i = 0; i < search.entries.size(); ++i) {
      const Entry entry = search.entries.entry(i);
      const std::string_view id = TextOf(entry.word);
      const std::optional<ItemRank> one = rank(id, entry.value, entry.weight);
      if (i >= search.limit || entry.tombstone || one <= last || !listed.insert(id).second) {
        return Report(Rule::kSearchOutOfOrder, search, "");
      }
      last = one;
      CheckState(search, id, entry);
    }
    for (const auto& entry : WordsOf(search)) {
      const std::string_view id = entry.first;
      const WordRegister& writes = entry.second;
      if (listed.contains(id) || MayBeHidden(writes, search)) continue;
      std::set<std::optional<ItemRank>> ranks;
      for (const CollectionRequest* write : writes.writes()) {
        if (write->value.empty() || !writes.MayBeLive(search, &write->value)) continue;
        const auto [least, most] = writes.WeightsOf(*write, search);
        ranks.insert({rank(id, write->value, least), rank(id, write->value, most)});
      }
      // A merge reads the replicas in rounds, and an item that moves up between two is in neither.
      if (ranks.size() != 1) continue;
      const std::optional<ItemRank>& only = *ranks.begin();
      if (only <= cursor || (listed.size() == search.limit && only > last)) continue;
      Report(IsSuperseded(search) ? Rule::kPartialGeneration : Rule::kItemMissed, search,
             WritesOf(search, id));
    }
  }

  static bool MayBeHidden(const WordRegister& writes, const CollectionRequest& read) {
    return writes.MayBeAbsent(read) || writes.MayBeBlocked(read);
  }

  void CheckCount(const CollectionRequest& count) {
    uint64_t least = 0, most = 0;
    for (const auto& [word, writes] : WordsOf(count)) {
      if (!word.starts_with(count.words.front())) continue;
      least += MayBeHidden(writes, count) ? 0 : 1;
      most += writes.MayBeLive(count, nullptr) ? 1 : 0;
    }
    if (count.count >= least && count.count <= most) return;
    Report(Rule::kWrongCount, count, StrCat("there were ", least, " to ", most, "\n"));
  }

  // Names the fault by the acknowledged write that the read should have found.
  void ReportWord(const CollectionRequest& read, std::string_view word, bool found_live) {
    const WordRegister& writes = RegisterOf(read, word);
    const CollectionRequest* const last = writes.LastSet(read.begin);
    Rule rule = Rule::kValueLost;
    if (!found_live && IsSuperseded(read)) {
      rule = Rule::kPartialGeneration;
    } else if (last == nullptr) {
      rule = found_live ? Rule::kWordFromNowhere : Rule::kWordLost;
    } else if (last->verb == Verb::kBlock) {
      rule = Rule::kBlockUndone;
    } else if (found_live && last->verb != Verb::kPut) {
      rule = last->verb == Verb::kInsert ? Rule::kWinnerOverwritten : Rule::kDeleteUndone;
    }
    Report(rule, read, WritesOf(read, word));
  }

  std::string WritesOf(const CollectionRequest& read, std::string_view word) {
    std::string text = StrCat("writes of '", word, "':\n");
    for (const CollectionRequest& write : history_.requests) {  // also those without an effect
      if (WritesWords(write.verb) && write.name == read.name && write.begin < read.end &&
          std::ranges::count(write.words, word) > 0)
        text += "  " + Describe(write);
    }
    return text;
  }

  void Report(Rule rule, const CollectionRequest& request, const std::string& more) {
    violations_.push_back({rule, Describe(request) + more});
  }

  const CollectionHistory& history_;
  const bool strict_;
  std::map<std::string_view, const CollectionRequest*> writers_;  // by value
  std::map<std::string_view, Requests> changes_;                  // drops and publishes, by name
  std::map<std::pair<std::string, Generation>, Words> words_;     // a backdated read is a temporary
  std::map<uint64_t, Millis> times_;                              // of events
  std::vector<Violation> violations_;
};

// The greatest generation that any running node has on record.
Generation RecordedGeneration(SimCluster* cluster, std::string_view name) {
  Generation generation = 0;
  for (NodeIndex node = 0; node < cluster->size(); ++node) {
    if (!cluster->node(node).running()) continue;
    const Result<Lookup> state = cluster->node(node).store().Get(replication::CatalogKey(name));
    const auto record = state.ok() ? replication::DecodeRecord(*state) : state.status();
    if (record.ok()) generation = std::max(generation, record->generation);
  }
  return generation;
}

}  // namespace

std::vector<Violation> CheckCollections(const CollectionHistory& history, bool strict) {
  return CollectionJudge(history, strict).Run();
}

std::string FindDeadEntry(SimCluster* cluster) {
  for (NodeIndex node = 0; node < cluster->size(); ++node) {
    if (!cluster->node(node).running()) continue;
    const auto stored = replication::StoredCollections(cluster->node(node).store(), "", 1'000);
    if (!stored.ok()) return StrCat("node ", node, ": ", stored.status().ToString(), "\n");
    for (const replication::StoredCollection& one : *stored) {
      if (one.oldest >= RecordedGeneration(cluster, one.name)) continue;
      return StrCat("node ", node, " stores generation ", one.oldest, " of ", one.name, "\n");
    }
  }
  return "";
}

}  // namespace trifecta::sim
