// A ranked search in which each partition is searched by one replica only (set_cover.h).
//
// As an operation, it asks the other searchers, each of which catches up first. Other replicas
// stand in for one that is late or unreachable. The caller searches this node's share before or
// after that.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "daemon/replication/operation.h"
#include "daemon/search/searcher_record.h"
#include "daemon/search/set_cover.h"
#include "storage/store.h"

namespace trifecta::replication {

class SetSearch : public Operation {
 public:
  struct Options {
    std::optional<Millis> staleness;  // none: the searchers need not catch up
    Millis until = 0;                 // silent searchers are given up then
    Millis deadline = 0;
    SearcherRecord* record = nullptr;  // outlives the search
    bool takes_lease = false;
  };
  // `shares` is a cover by `view`. Without another node, the search must not be started.
  SetSearch(ViewPtr view, storage::SearchPlan plan, std::vector<SearchShare> shares,
            const Options& options);

  // `earlier` is the previous attempt of the same search. Its searchers have caught up already.
  void Follow(const SetSearch& earlier);

  // What SearchLocally still has to search.
  const std::vector<uint32_t>& own_share() const { return own_share_; }
  // Before the start, it lets the others omit what cannot enter the page.
  Status SearchLocally(const storage::Store& store);

  void Start(ViewPtr view, Millis now, Actions* actions) override;
  void OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;
  void OnTick(Millis now, Actions* actions) override;
  Millis next_due() const override;
  bool done() const override { return answered_; }

  // The rest is for an answered search.

  // Fails if the searchers were silent or out of time, so that no other route would do better.
  const Status& status() const { return failure_; }
  // Whether the other searchers have covered their partitions.
  bool is_covered() const { return open_ == own_share_.size(); }
  // A searcher that could not catch up, if that ended the search.
  NodeNumber lagging() const { return lagging_; }
  // Whether its disk is full, so that it will not catch up.
  bool is_lagging_full() const { return is_lagging_full_; }
  // Merges the results by sort key. False if the search must take another route.
  bool TakePage(storage::Page* page);
  // Null unless each partition has been counted exactly once. TakePage takes them too.
  std::shared_ptr<const storage::MatchCounts> TakeCounts();

 private:
  struct Asked {
    SearchShare share;
    Millis sent_at = 0, late_at = kNever;
    bool is_awaited = true, has_replied = false;
  };
  struct Candidate {
    storage::SortKey rank;  // its key is in the page
    size_t page = 0, index = 0;
  };

  const SearchRequest& RequestFor(std::span<const uint32_t> partitions);
  void Ask(std::vector<SearchShare> shares, Millis now, Actions* actions);
  void Replace(size_t asked, Millis now, Actions* actions);
  // False if the reply does not fit the request.
  bool Take(std::span<const uint32_t> partitions, SearchReply reply);

  const ViewPtr view_;
  const Options options_;
  SearchRequest request_;  // all matches up to its bound are known
  std::vector<uint32_t> own_share_;
  std::vector<SearchShare> shares_, caught_up_;  // of other nodes
  std::vector<Asked> asked_;                     // by the ID of the call, less one
  std::vector<uint8_t> covered_;                 // by partition
  size_t partitions_ = 0, open_ = 0;
  std::vector<storage::Page> pages_;
  std::vector<Candidate> candidates_;  // in order
  bool is_whole_ = false;              // the last page is of all partitions
  storage::MatchCounts counts_;
  std::vector<std::string> sorted_ends_;  // the last key of each sorted page that was cut
  size_t counted_ = 0;                    // partitions
  Status failure_;
  NodeNumber lagging_ = net::kNoNodeNumber;
  bool is_lagging_full_ = false;
  bool answered_ = false;
};

}  // namespace trifecta::replication
