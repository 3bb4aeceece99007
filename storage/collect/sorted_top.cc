#include "storage/collect/sorted_top.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <limits>
#include <utility>

#include "storage/base/text.h"
#include "storage/collect/item_results.h"
#include "storage/index/number_column.h"

namespace trifecta::storage {
namespace {

constexpr size_t kOfferSteps = 20, kSortedRowsPerStep = 2;

// The best rows of one source. Among rows with the same numbers, ranks are in the order of ties, so
// no row has to be read.
class BestRows {
 public:
  struct Row {
    SortedNumbers numbers;
    uint32_t rank;

    bool operator<(const Row& other) const {
      return numbers != other.numbers ? numbers < other.numbers : rank < other.rank;
    }
  };

  BestRows(size_t limit, const SortedNumbers& worst) : limit_(limit), bound_{worst, UINT32_MAX} {}

  // Only a lesser row can enter.
  const Row& bound() const { return bound_; }
  void Add(const Row& row) {
    rows_.push_back(row);
    if (rows_.size() / 2 >= limit_) Trim();
  }
  std::span<const Row> Trim() {
    if (rows_.size() <= limit_) return rows_;
    const auto last = rows_.begin() + static_cast<ptrdiff_t>(limit_ - 1);
    std::nth_element(rows_.begin(), last, rows_.end());
    bound_ = *last;
    rows_.resize(limit_);
    return rows_;
  }

 private:
  const size_t limit_;
  Row bound_;
  std::vector<Row> rows_;
};

}  // namespace

SortedTop::SortedTop(const NumberSort* sort, Deadline* deadline)
    : sort_(*sort), deadline_(*deadline) {
  assert(!sort->empty() && sort->limit > 0);
}

SortedNumbers SortedTop::Worst() const {
  if (is_full_) return hits_[sort_.limit - 1].place.numbers;
  SortedNumbers last;
  last.fill(kInfinity);
  return last;
}

void SortedTop::AddItem(std::string_view id, uint64_t weight, std::string_view body,
                        const MemtableRecord* record) {
  Offer({sort_.PlaceOf(id, weight, body), record, nullptr});
}

void SortedTop::AddRows(const IndexSource& source, std::span<const RowBlock> blocks) {
  size_t steps = 0;
  std::vector<NumberColumn> columns;
  for (const SortName& name : sort_.names)
    columns.emplace_back(source.part, name.name,
                         [this](size_t more) { return deadline_.Spend(more); });
  // The order of a band's ranks says nothing about ties, so all its rows are offered.
  BestRows best(source.is_sorted() ? sort_.limit : SIZE_MAX, Worst());
  BestRows::Row first{{-kInfinity}, 0};
  if (sort_.after)
    first = {sort_.after->numbers,
             source.is_sorted() ? source.part.RowsThrough(sort_.after->tie.view()) : 0};

  const auto may_enter = [&](const RowBlock& block) {
    for (size_t i = 0; i < columns.size(); ++i) {
      const double least = sort_.names[i].Orient(columns[i].OfBlock(block.index).span);
      if (least != best.bound().numbers[i]) return least < best.bound().numbers[i];
    }
    return 64 * block.index < best.bound().rank;
  };
  const auto add = [&](const RowBlock& block) {
    steps += std::popcount(uint64_t{block.bits}) * columns.size() / kSortedRowsPerStep;
    constexpr double kGreatest = std::numeric_limits<double>::max();
    const double worst = best.bound().numbers[0];
    uint64_t rest = worst == kInfinity        ? block.bits
                    : sort_.names[0].descends ? columns[0].Within(block, -worst, kGreatest)
                                              : columns[0].Within(block, -kGreatest, worst);
    for (; rest != 0; rest &= rest - 1) {
      BestRows::Row row{{}, 64 * block.index + std::countr_zero(rest)};
      for (size_t i = 0; i < columns.size(); ++i)
        row.numbers[i] = sort_.names[i].Orient(columns[i].At(row.rank));
      if (row < best.bound() && !(row < first)) best.Add(row);
    }
  };
  // Numbers may improve from rank to rank. A sample of the blocks keeps most rows out even then.
  constexpr size_t kStride = 64;
  for (size_t i = 0; i < blocks.size(); i += kStride) {
    if (may_enter(blocks[i])) add(blocks[i]);
  }
  for (size_t i = 0; i < blocks.size(); i += kStride) {
    const auto some = blocks.subspan(i, std::min(kStride, blocks.size() - i));
    if (!deadline_.Spend(some.size() + std::exchange(steps, 0))) break;
    for (const RowBlock& block : some.subspan(1)) {
      if (may_enter(block)) add(block);
    }
  }
  deadline_.Spend(steps);
  for (const auto& [numbers, rank] : best.Trim())
    Offer({{numbers, Cursor::At(source.Row(rank))}, source.Record(rank), source.part.segment});
  Trim();
}

void SortedTop::Offer(Hit hit) {
  if (!deadline_.Spend(kOfferSteps) || (sort_.after && !(*sort_.after < hit.place)) ||
      (is_full_ && !(hit.place < hits_[sort_.limit - 1].place)))
    return;
  hits_.push_back(std::move(hit));
  if (hits_.size() >= 2 * sort_.limit) Trim();
}

void SortedTop::Trim() {
  std::ranges::sort(hits_, [](const Hit& a, const Hit& b) { return a.place < b.place; });
  if (hits_.size() > sort_.limit) hits_.resize(sort_.limit);
  is_full_ = hits_.size() == sort_.limit;
}

Status SortedTop::Fetch(const View& view, std::string_view lead, size_t bytes_max, Page* page) {
  constexpr size_t kFetchedAtOnce = 32;
  Trim();
  size_t bytes = 0;
  for (std::span<const Hit> rest(hits_); !rest.empty() && bytes <= bytes_max;) {
    const std::span<const Hit> some = rest.first(std::min(rest.size(), kFetchedAtOnce));
    rest = rest.subspan(some.size());
    Page unread;
    for (const Hit& hit : some) {
      if (hit.record == nullptr) unread.Add({StrCat(lead, hit.place.tie.key), WordState()});
    }
    const Result<std::vector<Lookup>> states = ReadRowStates(view, unread);
    if (!states.ok()) return states.status();
    size_t next = 0;
    for (const Hit& hit : some) {
      const bool is_read = hit.record == nullptr;
      const std::string_view key = is_read ? unread.word(next) : hit.record->word();
      WordState state = is_read ? WordState((*states)[next++]) : hit.record->state();
      page->Add({key, WithNewestVersion(view, key, std::move(state))});
      const std::string_view body = page->state(page->size() - 1).value.bytes();
      if (!IsItemBody(body) && hit.segment != nullptr) hit.segment->MarkCorrupt();
      if (!deadline_.SpendOnItem(body) || !deadline_.Hold(bytes += body.size()))
        return Deadline::Exceeded();
    }
  }
  page->CutAfter(bytes_max);
  return Status::Ok();
}

}  // namespace trifecta::storage
