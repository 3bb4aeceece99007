#include "storage/index/segment_merge.h"

#include <cstddef>
#include <string>
#include <utility>

#include "storage/base/text.h"
#include "storage/index/number_column.h"
#include "storage/index/token_trie.h"
#include "storage/index/word_record.h"

namespace trifecta::storage {

std::vector<LiveSegment> MergePolicy::Choose(const SegmentSet& set) const {
  constexpr size_t kGrowth = 8, kLikeSize = 3, kInputsMax = 32, kDeadShare = 4;
  const std::vector<LiveSegment>& all = set.segments;
  const auto rows = [&](size_t i) { return uint64_t{all[i].live_rows()}; };
  // From the smallest up, the longest group that is out of shape.
  for (size_t end = all.size(); end > 1; --end) {
    size_t first = end;
    uint64_t smaller = rows(end - 1);
    for (size_t i = end - 1; i-- > 0 && end - i <= kInputsMax && smaller + rows(i) <= rows_max;
         smaller += rows(i)) {
      const uint64_t bound = loading ? kLikeSize * rows(end - 1) : kGrowth * smaller;
      if (rows(i) < std::max(bound, rows_min)) first = i;
    }
    if (end - first >= (loading ? kGrowth : 2)) return {all.begin() + first, all.begin() + end};
  }
  for (const LiveSegment& segment : all) {
    if (segment.dead_rows() > segment->rows() / (loading ? 2 : kDeadShare)) return {segment};
  }
  return {};
}

SegmentMerge::SegmentMerge(std::vector<LiveSegment> inputs, IndexDirectory* directory,
                           const std::atomic<bool>* stopping)
    : directory_(directory), stopping_(*stopping), writer_(directory) {
  for (LiveSegment& input : inputs)
    inputs_.push_back({std::move(input), std::make_unique<SpillFile>(directory)});
}

Status SegmentMerge::CheckInputs() const {
  if (stopping_) return {StatusCode::kCancelled, "the store is closing"};
  for (const Input& input : inputs_) {
    if (input.segment->corrupt())
      return {StatusCode::kDataDamaged, StrCat(input.segment->file().path(), " is corrupt")};
  }
  return writer_.status();
}

Status SegmentMerge::Run() {
  // Numbering the rows first lets one mapped file per input serve all collections.
  uint32_t rows = 0;
  std::vector<uint32_t> first_rows;  // by collection
  TRIFECTA_RETURN_IF_ERROR(VisitCollections([&](std::span<const Source> sources) {
    first_rows.push_back(rows);
    return VisitRows(sources, [&](const Source& source, const SortKey* row, auto...) {
      const uint32_t number = row == nullptr ? kDropped : rows++;
      source.input->new_rows->Append({reinterpret_cast<const char*>(&number), sizeof number});
    });
  }));
  first_rows.push_back(rows);
  for (const Input& input : inputs_) {
    if (input.new_rows->size() != input.segment->rows() * sizeof(uint32_t))
      input.segment->MarkCorrupt();
    TRIFECTA_RETURN_IF_ERROR(input.new_rows->Finish());
  }

  TRIFECTA_RETURN_IF_ERROR(
      VisitCollections([this, next = first_rows.begin()](std::span<const Source> sources) mutable {
        const uint32_t first = *next++;
        return *next == first ? Status::Ok() : MergePart(sources, first, *next - first);
      }));
  // A page may have changed since it was first verified, and must not get a new checksum.
  for (const Input& input : inputs_) {
    input.segment->FindCorruptPage();
    TRIFECTA_RETURN_IF_ERROR(CheckInputs());
  }
  Result<SegmentPtr> output = writer_.Finish();
  if (output.ok()) output_ = *output;
  return output.status();
}

Status SegmentMerge::VisitCollections(const VisitCollection& visit) const {
  std::vector<uint32_t> next(inputs_.size());
  for (std::vector<Source> sources;; sources.clear()) {
    for (size_t i = 0; i < inputs_.size(); ++i) {
      if (next[i] == inputs_[i].segment->parts()) continue;
      const SegmentPart part = inputs_[i].segment->Part(next[i]);
      if (!sources.empty() && part.lead < sources.front().part.lead) sources.clear();
      if (sources.empty() || part.lead == sources.front().part.lead)
        sources.push_back({&inputs_[i], part});
    }
    TRIFECTA_RETURN_IF_ERROR(CheckInputs());
    if (sources.empty()) return Status::Ok();
    for (const Source& source : sources) ++next[source.input - inputs_.data()];
    TRIFECTA_RETURN_IF_ERROR(visit(sources));
  }
}

Status SegmentMerge::VisitRows(std::span<const Source> sources, const VisitRow& visit) const {
  struct Head {
    const Source* source;
    uint32_t read = 0;
    SortKey row{};
    std::string_view words{};
  };
  std::vector<Head> heads;
  for (const Source& source : sources) heads.push_back({&source});
  std::vector<Head*> queue;  // the best last; rows often come from one input for a while
  const auto advance = [&](Head* head) {
    const Source& source = *head->source;
    while (head->read < source.part.rows) {
      head->row = source.part.Row(head->read, &head->words);
      if (source.input->segment.IsDead(source.part.first_row + head->read++)) {
        visit(source, nullptr, 0, {});
        continue;
      }
      auto place = queue.end();
      while (place != queue.begin() && ComesFirst(place[-1]->row, head->row)) --place;
      queue.insert(place, head);
      return;
    }
  };
  for (Head& head : heads) advance(&head);
  while (!queue.empty() && !stopping_) {
    Head* const best = queue.back();
    queue.pop_back();
    visit(*best->source, &best->row, best->read - 1, best->words);
    advance(best);
  }
  return CheckInputs();
}

Status SegmentMerge::MergePart(std::span<const Source> sources, uint32_t first_row, uint32_t rows) {
  std::deque<SpillFile> new_words;
  for (size_t i = 0; i < sources.size(); ++i) new_words.emplace_back(directory_);
  writer_.BeginPart(rows);
  TRIFECTA_RETURN_IF_ERROR(MergeTokens(sources, first_row, rows, &new_words));
  for (SpillFile& file : new_words) TRIFECTA_RETURN_IF_ERROR(file.Finish());
  std::string words;
  std::vector<PartNumbers> item_numbers;
  for (const Source& source : sources) item_numbers.emplace_back(source.part);
  const auto add = [&](const Source& source, const SortKey* row, uint32_t rank,
                       std::string_view old_words) {
    if (row == nullptr) return;
    const std::string_view numbers = new_words[&source - sources.data()].bytes();
    const auto renumber = [numbers](size_t old) {
      const size_t at = old * sizeof(uint32_t);
      return at < numbers.size() ? LoadFixed<uint32_t>(&numbers[at]) : kDropped;
    };
    words.clear();
    WordRecord::AppendRenumbered(old_words, renumber, true, &words);
    writer_.AddRow(*row, {words, source.part.PositionOf(rank),
                          item_numbers[&source - sources.data()].Of(rank)});
  };
  TRIFECTA_RETURN_IF_ERROR(VisitRows(sources, add));
  return writer_.EndPart(sources.front().part.lead);
}

Status SegmentMerge::MergeTokens(std::span<const Source> sources, uint32_t first_row, uint32_t rows,
                                 std::deque<SpillFile>* new_words) {
  std::vector<TokenTrie> tries;
  std::vector<size_t> heap;
  for (const Source& source : sources) {
    if (tries.emplace_back(&source.part).NextToken()) heap.push_back(tries.size() - 1);
  }
  const auto is_later = [&](size_t a, size_t b) { return tries[a].token() > tries[b].token(); };
  std::ranges::make_heap(heap, is_later);
  RankSet ranks(rows);
  std::vector<uint32_t> postings, numbers;
  for (std::string token; !heap.empty() && !stopping_ && writer_.status().ok();) {
    token = tries[heap.front()].token();
    const uint32_t number = writer_.next_word();
    while (!heap.empty() && tries[heap.front()].token() == token) {
      std::ranges::pop_heap(heap, is_later);
      const Source& source = sources[heap.back()];
      TokenTrie& trie = tries[heap.back()];
      const auto new_rank = [&](uint32_t old) {
        return old < source.part.rows
                   ? NewRow(*source.input, source.part.first_row + old) - first_row
                   : kDropped;
      };
      for (PostingCursor list : trie.lists()) {
        list.Start();
        list.VisitBelow(source.part.rows, [&](uint32_t old) {
          if (const uint32_t rank = new_rank(old); rank < rows) ranks.Add(rank);
        });
      }
      SpillFile& own_numbers = (*new_words)[heap.back()];
      if (const WordSpan word = trie.word(); !word.empty()) {
        if (word.begin * sizeof number != own_numbers.size() ||
            word.end > source.part.posting_count) {
          source.part.segment->MarkCorrupt();
          return CheckInputs();
        }
        source.part.VisitPostings(word, [&](uint32_t old) {
          if (const uint32_t rank = new_rank(old >> kWordFlagBits); rank < rows)
            postings.push_back(rank << kWordFlagBits | old % (1U << kWordFlagBits));
        });
        numbers.assign(word.postings(), number);
        own_numbers.Append(
            {reinterpret_cast<const char*>(numbers.data()), numbers.size() * sizeof number});
      }
      if (!trie.NextToken()) {
        heap.pop_back();
      } else if (trie.token() > token) {
        std::ranges::push_heap(heap, is_later);
      } else {
        source.part.segment->MarkCorrupt();
        return CheckInputs();
      }
    }
    SortRanks(&postings, 0, rows << kWordFlagBits);
    writer_.AddToken(token, &ranks, postings);
    postings.clear();
  }
  return CheckInputs();
}

void SegmentMerge::Commit(SegmentSet* set) const {
  LiveSegment merged(output_);
  for (const Input& input : inputs_) {
    const auto kill = [&](uint32_t row) {
      if (NewRow(input, row) < output_->rows()) merged.Kill(NewRow(input, row));
    };
    const auto current =
        std::ranges::find(set->segments, input.segment.segment(), &LiveSegment::segment);
    if (current == set->segments.end()) {
      for (uint32_t row = 0; row < input.segment->rows(); ++row) kill(row);
    } else {
      VisitBits(current->dead(), kill);
      set->segments.erase(current);
    }
  }
  set->segments.push_back(std::move(merged));
}

}  // namespace trifecta::storage
