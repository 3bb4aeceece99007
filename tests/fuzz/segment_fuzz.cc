// Index segments and their list, with checksums that hide the damage. The input is a list of edits
// (u16 offset, byte) to a valid segment, and is also tried as a whole segment and as a list.
#include <atomic>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "storage/base/check.h"
#include "storage/base/crc32c.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/collect/match_tally.h"
#include "storage/index/inversion.h"
#include "storage/index/segment_list.h"
#include "storage/index/segment_merge.h"
#include "storage/scan/best_first.h"
#include "storage/scan/index_scan.h"

namespace {

using namespace trifecta;
using namespace trifecta::storage;

SegmentPtr SampleSegment() {
  std::deque<std::string> bytes;
  std::vector<IndexedItem> items;
  for (uint64_t i = 100; i < 900; ++i) {
    Item item{StrCat(i),
              StrCat("item ", 100 + i % 30, i % 11 == 0 ? " lamp" : " la lb lc ld le lf"),
              {},
              {StrCat("t=", i % 99)}};
    if (i >= 500) item.Set(kLocationMember, {StrCat(i % 5, ",", i % 7)});
    if (i >= 890) {  // a small part, which the edits can reach
      std::vector<std::string> numbers = {StrCat("n=", i), "n=1"};
      for (int k = 0; k < 4; ++k) numbers.push_back(StrCat("m", k, i, "=1"));
      item.Set(kNumbersMember, numbers);
    }
    items.push_back({bytes.emplace_back(LeadOfWords(i < 890 ? "a" : "b", 0) + item.id),
                     bytes.emplace_back(EncodeItem(item).bytes()), i % 7});
  }
  return *BuildSegment(items, nullptr);
}

void ScanByRelevance(const SegmentPart& part, const ItemQuery& by_weight) {
  const TermQuery query{*ItemQuery::Parse(by_weight.text(), by_weight.clauses().list(),
                                          RelevanceOptions{.strength_min = Strength::kClose}),
                        {2}};
  const IndexSource source{part};
  RowCache eager(1 << 20), lazy(1 << 20, 0, {0, 0, 2});
  Deadline deadline;
  // A second search reads what the first has cached.
  for (RowCache* const cache : {&eager, &eager, &lazy}) {
    BestFirst search(query, {&source, 1}, cache, &deadline);
    for (const Candidate& row : search.Next({SortKey::kNoMatch}, 100))
      TRIFECTA_CHECK(row.rank < part.rows);
  }
}

void TallyTags(const SegmentPart& part) {
  const CountRequest request{.prefixes = {"t="}, .value_text = "1"};
  Deadline deadline;
  TagTally tally(&request, &deadline);
  if (tally.TaggedRows(part) != nullptr) tally.AddRows(part, std::vector{part.rows / 2}, SIZE_MAX);
  TRIFECTA_CHECK(tally.Take().tags.size() <= request.values_max);
}

void UseNumbers(const SegmentPart& part) {
  const IndexSource source{part};
  const CountRequest request{.stats = {"n", "m3899"}, .sort = {{{"n", true}, {"m3899"}}, 3}};
  Deadline deadline;
  MatchTally tally(&request, &deadline);
  RowCache cache(1 << 20);
  RowArena arena(&deadline, &cache);
  PartRows rows(&part, false, &cache, &arena);
  const NumberRange ranges[] = {{"n", 2, 895}, {"n", 900, 901}};
  rows.OfRanges(ranges, NamedNumber::Unknown::kMayMatch).Visit([&](uint32_t rank) {
    TRIFECTA_CHECK(rank < part.rows);
  });
  rows.All().VisitBlocks([&tally](RowBlock block) { tally.AddRows(block); });
  TRIFECTA_CHECK(tally.EndSource(source).for_tags.empty());
}

void UseSegment(std::string_view bytes, const SegmentPtr& sample) {
  auto file = std::make_unique<SpillFile>(nullptr);
  file->Append(bytes);
  TRIFECTA_CHECK(file->Finish().ok());
  const Result<SegmentPtr> segment = Segment::Open(std::move(file));
  if (!segment.ok()) return;
  for (const auto& query :
       {*ItemQuery::Parse("itme 1"), *ItemQuery::Parse("item11"), *ItemQuery::Parse("l"),
        *ItemQuery::Parse("lemp"), *ItemQuery::Parse("lamp 10", {Clause::AnyTag({"t=0", "t=1"})}),
        *ItemQuery::Parse("lamp", {Clause::NoTag({"t=0"}), Clause::Within({}, 300'000)})}) {
    const ItemMatcher matcher(query.get(), 2);
    IndexScan scan(&matcher);
    const std::optional<SegmentPart> part = (*segment)->Find(LeadOfWords("a", 0));
    if (part) ScanByRelevance(*part, *query);
    if (!part || !scan.Open(*part)) continue;
    while (scan.next_rank() < part->rows) {
      for (const IndexScan::Match& match : scan.NextBatch())
        TRIFECTA_CHECK(match.rank < part->rows);
    }
    (void)part->RankOf(part->Row(part->rows / 2));
  }
  if (const auto part = (*segment)->Find(LeadOfWords("a", 0))) TallyTags(*part);
  if (const auto part = (*segment)->Find(LeadOfWords("b", 0))) UseNumbers(*part);
  SegmentSet set{{LiveSegment(*segment), LiveSegment(sample)}, {}};
  set.KillWithin(std::vector{RangeOfPrefix(LeadOfWords("a", 0) + "2")});
  const std::atomic<bool> stopping = false;
  SegmentMerge merge(set.segments, nullptr, &stopping);
  if (merge.Run().ok()) merge.Commit(&set);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  static const SegmentPtr sample = SampleSegment();
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  UseSegment(input, sample);

  std::string bytes(sample->file().bytes());
  for (Decoder edits(input); edits.rest().size() >= 3;) {
    const size_t offset = edits.Fixed<uint16_t>() % bytes.size();
    bytes[offset] = edits.Fixed<char>();
  }
  const std::string_view body(bytes.data(), sample->Read(0, bytes.size()).size());
  for (size_t page = 0; page * kSegmentPageBytes < body.size(); ++page) {
    StoreFixed(&bytes[body.size() + page * sizeof(uint32_t)],
               Crc32c(body.substr(page * kSegmentPageBytes, kSegmentPageBytes)));
  }
  bytes.resize(bytes.size() - sizeof(uint32_t));
  PutFixed(&bytes, Crc32c(std::string_view(bytes).substr(body.size())));
  UseSegment(bytes, sample);

  // One segment, with the number 1.
  std::string list = "TRIFIDX\n";
  PutFixed(&list, kIndexVersion);
  PutFixed(&list.append("\x01\x01"), sample->checksum());
  list += input;
  PutFixed(&list, Crc32c(list));
  (void)DecodeSegmentList(list, [](uint64_t) { return sample; });
  return 0;
}
