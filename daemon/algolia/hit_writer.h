// An entry as a hit: the members of its value and its own, then their highlights and snippets.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/highlighter.h"
#include "daemon/algolia/projection.h"
#include "daemon/algolia/request.h"
#include "storage/base/item.h"

namespace trifecta::daemon::algolia {

std::vector<std::string> SearchedPathsOf(const Fields& fields);

class HitWriter {
 public:
  // The arguments outlive it.
  HitWriter(const Query& query, const VisibleResult& result, const storage::TermQuery& terms,
            ResponseMeter* meter, std::string* json);
  HitWriter(const HitWriter&) = delete;
  HitWriter& operator=(const HitWriter&) = delete;

  // A word has no grading.
  void Append(const ItemView& item, uint64_t weight, const storage::Grading* grading,
              bool is_pinned);
  // The work that the meter has not been given yet, in the steps of Deadline.
  size_t TakeSteps();

 private:
  struct Member {
    std::string_view quoted_name, value;
    bool is_marked_by_default = true;
  };

  // Sets `members_`.
  void ListMembers(const ItemView& item, uint64_t weight, bool is_pinned);
  void AppendRankingInfo(const ItemView& item, uint64_t weight, const storage::Grading* grading,
                         bool is_pinned);
  void AppendMarkedMembers(std::string_view quoted_name, Projection* projection);

  const bool has_whole_records_, shows_only_records_, hides_weights_, has_ranking_info_,
      has_relevance_, narrows_highlights_;
  const storage::Clauses& clauses_;
  std::string& json_;
  Highlighter highlighter_;
  Projection retrieved_, highlighted_, snippeted_;
  // For a query that names no attributes to highlight, and retrieves only some: those and the
  // searched ones.
  Projection narrowed_;
  std::vector<Member> members_;
  std::string id_, text_, weight_, tags_, location_;  // of the entry, as JSON
};

}  // namespace trifecta::daemon::algolia
