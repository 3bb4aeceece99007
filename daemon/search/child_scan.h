// The children of a prefix (storage::Query::ChildOf) as a quorum has them, in any order.
//
// Each replica lists its own children, each by its heaviest word. The heaviest of those claims is
// an upper bound for a child. It is exact if a quorum of the word's replicas has made it. Otherwise
// the word may be deleted and hide others, so a RankedScan of that child alone decides.
//
// A stale word can also move a child before the cursor of a ranked page, where its replica would
// omit it. Ranked lists are therefore read from their start.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/search/quorum_scan.h"

namespace trifecta::replication {

// The sink gets the heaviest word of each child.
class ChildScan : public QuorumScan, private QuorumScanSink {
 public:
  // `context` and `sink` must outlive this object.
  ChildScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink);

  void Begin(Millis now, Actions* actions) override;
  bool OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;

 private:
  using Place = storage::Cursor;  // its key is a child
  struct PlaceOrder {
    bool descends;
    bool operator()(const Place& a, const Place& b) const {
      return descends ? a.key > b.key : storage::ComesFirst(a.view(), b.view());
    }
  };
  struct Child {
    std::string word;
    uint64_t weight = 0;
    std::set<size_t> sources{};  // that have claimed this word with this weight
    bool is_exact = false;
  };
  struct List {
    Place last;  // empty: before the first child
    bool has_ended = false;
  };

  // These two serve `check_`.
  bool Take(const Entry& entry) override;
  size_t wanted() const override { return wanted_ - checked_.size(); }

  void Go(Millis now, Actions* actions) override;
  Place PlaceOf(std::string_view word, uint64_t weight) const;
  bool Follows(const Place& earlier, const Place& place) const {
    return earlier.empty() || open_.key_comp()(earlier, place);
  }
  void TakeList(size_t source, const ScanReply& reply);
  // Takes one step. Returns false if it must wait for a check.
  bool Settle(Millis now, Actions* actions);
  bool HasQuorum(const Child& child) const;
  void BeginCheck(const std::string& name, Millis now, Actions* actions);
  void EndCheck();

  const storage::Query query_ = spec_.plan.WordQuery();
  Place settled_;            // the sink gets only later children
  std::vector<List> lists_;  // by source
  unsigned rounds_ = 0;      // that have used up a list
  std::map<std::string, Child, std::less<>> children_;
  std::set<Place, PlaceOrder> open_;  // of the children that may still go to the sink

  std::unique_ptr<QuorumScan> check_;  // may be null
  std::string checking_;               // its child
  size_t wanted_ = 0;
  storage::Page checked_;
};

}  // namespace trifecta::replication
