// Items: their JSON, their bodies, queries, and the index. The input is a query, a line feed, and
// bytes that are tried as each of the others.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "daemon/api/hidden_by.h"
#include "storage/base/check.h"
#include "storage/base/expiry.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/index/inversion.h"
#include "storage/query/item_matcher.h"
#include "storage/record/entry_json.h"
#include "storage/record/item_patch.h"
#include "storage/scan/best_first.h"
#include "storage/scan/index_scan.h"

namespace {

using namespace trifecta;
using namespace trifecta::storage;

// The errors with which an index of the item finds it.
std::optional<unsigned> FindInIndex(const IndexedItem& item, const ItemMatcher* matcher) {
  const SegmentPtr segment = *BuildSegment({&item, 1}, nullptr);
  IndexScan scan(matcher);
  const auto matches =
      scan.Open(segment->Part(0)) ? scan.NextBatch() : std::span<const IndexScan::Match>();
  TRIFECTA_CHECK(!segment->corrupt());
  return matches.empty() ? std::nullopt : std::optional(matches.front().errors);
}

void CheckHighlight(const ItemView& item, ItemMatcher* matcher, const Grading& grading = {},
                    std::span<const MatchMark> marks = {}) {
  std::string joined;
  for (const std::string_view piece : matcher->Highlight(item, grading, marks)) {
    TRIFECTA_CHECK(IsValidUtf8(piece));
    joined += piece;
  }
  TRIFECTA_CHECK(std::ranges::count(item.texts(), joined) > 0);
}

// Each detail that has a mark is shown whole.
void CheckDetailHighlights(const ItemView& item, ItemMatcher* matcher,
                           std::span<const MatchMark> marks) {
  const std::vector<DetailView> details = DetailsOf(item);
  matcher->HighlightEachDetail(item, marks, [&](std::string_view name, auto pieces) {
    const std::string text = StrJoin(pieces, "");
    TRIFECTA_CHECK(std::ranges::any_of(
        details, [&](const DetailView& one) { return one.name == name && one.text == text; }));
  });
}

// The screen hides no mark: a text beyond ASCII bypasses it.
void CheckMarks(std::string_view text, ItemMatcher* matcher) {
  const std::string unscreened = StrCat(text, "\u3000");
  const size_t marks = matcher->Mark(unscreened).size() / 2;
  const auto pieces = matcher->Mark(text);
  TRIFECTA_CHECK(StrJoin(pieces, "") == text && (pieces.size() > 1) == (marks > 0));
}

// The index never underrates a match. Returns the item's sort key.
SortKey CheckRelevance(const IndexedItem& item, std::string_view typed) {
  const auto query = *ItemQuery::Parse(
      typed, {},
      RelevanceOptions{.language = kLanguageRows[typed.size() % kLanguageRows.size()],
                       .strength_min = static_cast<Strength>(item.body.size() % 3),
                       .corrects_less = item.body.size() % 2 == 0});
  ItemMatcher matcher(query.get(), 2);
  const SortKey key = matcher.KeyOf(item.key, item.weight, item.body);
  if (!key.matches()) return key;
  const ItemView view(TextOf(item.key), item.body);
  std::vector<MatchMark> marks;
  const Grading grading = matcher.Describe(key, &marks);
  // Both texts that CheckMarks compares must be names, since a detail has other rules.
  const Value longer = EncodeItem({"id", StrCat(view.text(), "\u3000")});
  matcher.MarkLike({"id", longer.bytes()}, &grading);
  CheckMarks(view.text(), &matcher);
  CheckHighlight(view, &matcher, grading, marks);
  CheckDetailHighlights(view, &matcher, marks);
  const SegmentPtr segment = *BuildSegment({&item, 1}, nullptr);
  const IndexSource source{segment->Part(0)};
  RowCache cache(0);
  Deadline deadline;
  const TermQuery terms{query, {2}};
  BestFirst search(terms, {&source, 1}, &cache, &deadline);
  const std::vector<Candidate>& found = search.Next({SortKey::kNoMatch}, 1);
  TRIFECTA_CHECK(!found.empty() && !Bound(found[0].bound).IsWorseThan(Bound(key)));
  return key;
}

void CheckValidItem(const Item& item, std::string_view lead, ItemMatcher* matcher) {
  const Value body = EncodeItem(item);
  const ItemView view(item.id, body.bytes());
  std::string json = "{";
  AppendItemMembers(&json, view, 0);
  AppendRecordMembers(&json, view);
  const Result<ItemObject> again = ParseItemObject(json + "}");
  TRIFECTA_CHECK(again.ok() && again->item.id == item.id && EncodeItem(again->item) == body);

  const std::string key = std::string(lead) + item.id;
  const IndexedItem indexed{key, body.bytes(), 0, 0};
  const std::optional<unsigned> found = FindInIndex(indexed, matcher),
                                errors = matcher->ErrorsOf(view);
  TRIFECTA_CHECK(found == errors);
  CheckHighlight(view, matcher);
  CheckMarks(item.text, matcher);
  CheckRelevance(indexed, matcher->query().text());
  TRIFECTA_CHECK(CheckRelevance(indexed, item.text).tier <= 1);

  // An item is found by its own text.
  if (const auto own = ItemQuery::Parse(item.text); own.ok()) {
    TRIFECTA_CHECK(ItemMatcher(own->get(), 0).ErrorsOf(view) == 0);
  }
}

// Any bytes can be read and changed as tagged fields.
void CheckTaggedFields(std::string_view fields) {
  ItemMember list = kTagsMember;
  list.number = 'a';
  Item item{.id = "id", .text = "text", .fields = std::string(fields)};
  const std::vector<std::string> strings = item.Get(list);
  item.Set(list, strings);
  TRIFECTA_CHECK(strings.empty() || item.Get(list) == strings);
}

// Any bytes can be read as the names of details, and name all of them.
void CheckDetailNames(std::string_view joined, std::string_view names) {
  std::vector<DetailView> details;
  ReadDetails(joined, names, &details);
  std::vector<std::string_view> texts;
  texts.reserve(details.size());
  for (const DetailView& one : details) texts.push_back(one.text);
  TRIFECTA_CHECK(StrJoin(texts, " ") == joined);
}

void CheckWordParts(std::string_view input) {
  // A write that names nothing keeps the parts, whatever a peer has sent as their versions.
  WordState stored = WordState::Added({5, 1}, 3, Value(StrCat(kTaggedWordMark, input)));
  stored.set_erased(Version{2, 1});
  WordState added = WordState::Added({9, 1}, kNoWeight);
  added.set_erased(Version());
  WordState merged = Merged(stored, added);
  TRIFECTA_CHECK(merged == Merged(added, stored) && merged.weight == 3);
  TRIFECTA_CHECK(JsonValueOf(merged.value).empty() ||
                 JsonValueOf(merged.value) == JsonValueOf(stored.value));
  if (RemoveExpiredParts(&merged)) TRIFECTA_CHECK(ExpiryOf(merged.value.bytes()) == 0);

  if (const auto word = ParseWordPatch(input); word.ok())
    TRIFECTA_CHECK(word->patch != nullptr && ValidateWord(word->item.id).ok());
  if (const auto settings = daemon::SettingsOfHiddenBy(input); settings.ok())
    TRIFECTA_CHECK(!net::kFieldsSetting.In(*settings).empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::string_view typed = input.substr(0, input.find('\n'));
  const std::string_view rest = input.substr(std::min(typed.size() + 1, size));
  const auto query = ItemQuery::Parse(typed);
  if (!ValidatePrefix(typed).ok() || !query.ok()) return 0;
  ItemMatcher matcher(query->get(), 2);
  const std::string lead = LeadOfWords("a", 0);

  if (const auto object = ParseItemObject(rest); object.ok() && !object->item.text.empty()) {
    CheckValidItem(object->item, lead, &matcher);
  }
  if (const Item item{"id", std::string(rest)}; ValidateItem(item).ok()) {
    CheckValidItem(item, lead, &matcher);
    Item detailed{"id", "text"};
    detailed.Set(kDetailsMember, {item.text});
    CheckValidItem(detailed, lead, &matcher);
    SetDetails({{"a", "text b"}, {"b", item.text}}, &detailed);
    CheckValidItem(detailed, lead, &matcher);
  }

  // As the versions of a word's parts, the patch of a word, and "hidden_by".
  CheckWordParts(rest);

  // As a patch.
  const Value stored = EncodeItem({"id", "text", {"alias"}, {"tag"}, R"({"a":{"b":1}})"});
  if (const auto record = ParseItemPatch(rest, "id"); record.ok()) {
    const auto patched = ApplyItemPatch({"id", stored.bytes()}, *record->patch);
    if (patched.ok()) CheckValidItem(*patched, lead, &matcher);
  }

  // As a body.
  for (const char mark : {kItemBodyMark, kTaggedBodyMark}) {
    const std::string key = lead + "id", body = mark + std::string(rest);
    const ItemView view("id", body);
    (void)matcher.Highlight(view, {}, {});
    (void)FindInIndex({key, body, 0}, &matcher);
    TRIFECTA_CHECK(ItemView("id", EncodeItem(view.ToItem()).bytes()).ToItem() == view.ToItem());
  }
  CheckTaggedFields(rest);
  CheckDetailNames(typed, rest);

  // As the value of a word, and as a time.
  const std::string word = kTaggedWordMark + std::string(rest);
  TRIFECTA_CHECK(ExpiryOf(WithExpiry(word, 7).bytes()) <= kUtcSecondsMax);
  if (const auto time = ParseUtcTime(rest))
    TRIFECTA_CHECK(ParseUtcTime(FormatUtcTime(*time)) == time);
  return 0;
}
