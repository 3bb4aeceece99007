#include "storage/check/check_index.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <map>
#include <set>
#include <utility>

#include "storage/base/file_names.h"
#include "storage/base/hash.h"
#include "storage/base/key.h"
#include "storage/base/text.h"
#include "storage/index/inversion.h"
#include "storage/index/number_column.h"
#include "storage/index/token_trie.h"
#include "storage/tablet/tablet_cursor.h"

namespace trifecta::storage {
namespace {

// Every row also counts as a posting of this. Its record has the numbers of NumberOfWord.
uint64_t HashOfRecord(const ForwardRecord& record) {
  return HashBytes(record.words) + HashBytes(record.position_bytes()) +
         HashBytes(EncodeNumbers(NumbersIn(record.numbers)));
}

// A number that does not depend on the segment.
uint32_t NumberOfWord(uint64_t token_hash) {
  return static_cast<uint32_t>(token_hash) >> WordRecord::kSlotFlagBits;
}

uint64_t HashOfWord(uint64_t token_hash, unsigned flags) { return token_hash + 1 + flags; }

uint64_t HashOfPosting(uint64_t token_hash, uint32_t row) {
  const std::array<uint64_t, 2> both = {token_hash, row};
  return HashBytes({reinterpret_cast<const char*>(both.data()), sizeof both});
}

uint64_t SumOfPostings(const LiveSegment& segment) {
  uint64_t sum = 0;
  const auto add = [&](uint64_t token_hash, uint32_t row) {
    sum += segment.IsDead(row) ? 0 : HashOfPosting(token_hash, row);
  };
  for (uint32_t i = 0; i < segment->parts(); ++i) {
    const SegmentPart part = segment->Part(i);
    std::vector<std::pair<uint32_t, uint32_t>> numbers;  // in the part, and by NumberOfWord
    for (TokenTrie trie(&part); trie.NextToken();) {
      const uint64_t hash = HashBytes(trie.token());
      for (PostingCursor list : trie.lists()) {
        for (list.Start(); list.rank() != PostingCursor::kEnd; list.Next())
          add(hash, part.first_row + list.rank());
      }
      if (trie.word().empty()) continue;
      numbers.emplace_back(trie.word().begin, NumberOfWord(hash));
      part.VisitPostings(trie.word(), [&](uint32_t posting) {
        add(HashOfWord(hash, posting % (1U << kWordFlagBits)),
            part.first_row + std::min(posting >> kWordFlagBits, part.rows - 1));
      });
    }
    const auto renumber = [&numbers](uint32_t own) {
      const auto found = std::ranges::lower_bound(numbers, std::pair(own, 0U));
      return found != numbers.end() && found->first == own ? found->second : UINT32_MAX;
    };
    std::string_view stored;
    PartNumbers item_numbers(part);
    for (uint32_t rank = 0; rank < part.rows; ++rank) {
      part.Row(rank, &stored);
      std::string words;
      WordRecord::AppendRenumbered(stored, renumber, false, &words);
      add(HashOfRecord({words, part.PositionOf(rank), item_numbers.Of(rank)}),
          part.first_row + rank);
    }
  }
  return sum;
}

}  // namespace

IndexCheck::IndexCheck(CheckReport* report)
    : report_(report), directory_{report->file_system(), report->folder()} {
  Result<SegmentList> list = ReadSegmentList(&directory_);
  if (list.ok()) {
    list_ = std::move(*list);
  } else if (list.status().code() != StatusCode::kInvalidArgument) {
    // The message begins with the path of a segment, if that is at fault.
    const std::string what = list.status().message();
    const std::string list_path = PathIn(directory_.path, kSegmentListName);
    is_faulty_ = true;
    report->AddFault(
        what.starts_with(list_path) ? what.substr(0, what.find(':', list_path.size())) : list_path,
        {list.status().code(), what + " (no data is lost: the next startup rebuilds the index)"});
  }
  sums_.resize(list_.set.segments.size());
  for (const LiveSegment& segment : list_.set.segments) {
    ++report->summary().files;
    report->summary().bytes += segment->file().bytes().size();
    if (const auto offset = segment->FindCorruptPage())
      AddFault(segment->file().path(), *offset, "page checksum mismatch");
  }
}

void IndexCheck::AddFault(const std::string& path, uint64_t offset, std::string_view what) {
  is_faulty_ = true;
  report_->AddFault(path, offset,
                    StrCat(what, " (no data is lost: delete the file '", kSegmentListName,
                           "', and the next startup rebuilds the index)"));
}

void IndexCheck::AddTablet(const Tablet& tablet, std::string_view end) {
  if (is_faulty_ || tablet.damaged()) return;
  if (!std::ranges::binary_search(list_.tablets, FingerprintOf(tablet.record, end))) {
    has_unindexed_items_ |= tablet.has_items();
    return;
  }
  SubtractRange(&unverified_, {tablet.record.low, std::string(end)});
  if (!tablet.has_items()) return;
  std::vector<uint64_t> tokens;
  std::map<uint64_t, unsigned> words;  // with their flags
  ItemTokens item_tokens([&](std::string_view token) { tokens.push_back(HashBytes(token)); },
                         [&](std::string_view token, unsigned flags) {
                           words[HashBytes(token)] |= flags;
                           return NumberOfWord(HashBytes(token));
                         });
  TabletCursor cursor(&tablet);
  for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
    if (!IsItem(cursor.word(), cursor.entry().value())) continue;
    const std::string_view id = TextOf(cursor.word());
    const auto place = list_.set.Find(
        LeadOf(cursor.word()),
        RowOf(id, cursor.entry().StateWithoutValue().weight, cursor.entry().value()));
    if (!place) {
      return AddFault(PathIn(directory_.path, kSegmentListName), 0,
                      StrCat("the index lacks the item '", DescribeKey(cursor.word()), "'"));
    }
    tokens.clear();
    const ForwardRecord record = item_tokens.Visit({id, cursor.entry().value()});
    std::ranges::sort(tokens);
    tokens.erase(std::unique(tokens.begin(), tokens.end()), tokens.end());
    for (const auto& [word, flags] : std::exchange(words, {}))
      tokens.push_back(HashOfWord(word, flags));
    tokens.push_back(HashOfRecord(record));
    for (const uint64_t token : tokens) sums_[place->segment] += HashOfPosting(token, place->row);
  }
}

void IndexCheck::Finish(const std::vector<std::string>& names) {
  if (is_faulty_) return;
  if (has_unindexed_items_)
    report_->AddNote(directory_.path,
                     "some items are not indexed yet; the next startup indexes them");
  list_.set.KillWithin(unverified_);
  std::set<std::string> unlisted(names.begin(), names.end());
  for (size_t i = 0; i < sums_.size(); ++i) {
    const LiveSegment& segment = list_.set.segments[i];
    unlisted.erase(SegmentName(segment->file().number()));
    if (SumOfPostings(segment) != sums_[i] || segment->corrupt())
      AddFault(segment->file().path(), 0, "the segment does not match the items");
  }
  for (const std::string& name : unlisted) {
    report_->AddNote(PathIn(directory_.path, name),
                     "an unused index file; the next startup removes it");
  }
}

}  // namespace trifecta::storage
