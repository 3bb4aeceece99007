// The words of many replicas, best first, as a quorum has them.
//
// Each node asked gives its own words best first. To merge such lists is not enough: a replica that
// has missed a deletion, or a lower weight, shows a word where it does not belong, and the one that
// knows better says nothing of it. So in order:
//
//   1. R owners of every partition are asked for as many words as are wanted, with weights alone:
//      to look up the versions of each takes a replica longer than to find the words.
//   2. Where all of them answer the same, that is the result: what they would hold together has the
//      same words and weights. So a search takes one round trip where replicas are equal.
//   3. Else the words are ranked by the greatest weight that was named. What ranks beyond the place
//      at which one of the lists has stopped is not known yet: another node may have something
//      better.
//   4. Where the owners that have answered do not all say the same of one of the best words before
//      that place, they are asked what each of them holds of it, versions included.
//   5. Once nothing is left to be asked about the best words, they are given out; if more are
//      wanted, the lists that stopped first go on.
//
// That the newest weight of a word cannot hide behind everybody's lists rests on a rule of entries:
// no weight is newer than its word (storage/base/entry.h). Whoever holds the newest weight ranks
// the word by it. A sort key may also depend on the value, but every write of such a value sets
// the weight too, so whoever holds the newest weight holds the newest value. An entry is ranked
// again once its states are merged, since a stale replica may have named it for an old value.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/replication/read_context.h"
#include "daemon/search/quorum_scan.h"
#include "storage/query/ranker.h"

namespace trifecta::replication {

class RankedScan : public QuorumScan {
 public:
  // Both outlive it.
  RankedScan(ScanSpec spec, ReadContext* context, QuorumScanSink* sink);

  void Begin(Millis now, Actions* actions) override;
  bool OnReply(uint32_t call, const Result<std::string_view>& reply, Millis now,
               Actions* actions) override;

 private:
  // How far a source has told its words.
  struct Told {
    storage::Page page;    // that are not among the candidates yet
    bool end = false;      // all of them
    storage::Cursor last;  // else up to this one
  };
  struct Naming {
    size_t source;
    storage::SortKey place;  // its key is the candidate's
    WordState state;
  };
  struct Candidate {
    size_t index = 0;       // of its partition in the cover
    std::string_view word;  // its key in `candidates_`
    std::vector<Naming> named;
    std::vector<std::pair<size_t, Lookup>> told;   // by sources that were asked for it
    Lookup merged;                                 // of `told`
    std::optional<storage::SortKey> merged_place;  // none: that is deleted, or does not match
    bool repaired = false;                         // its stale replicas are noted
    bool given = false;                            // to the sink, or known not to belong there

    bool IsToldBy(size_t source) const {
      return std::any_of(told.begin(), told.end(),
                         [source](const auto& by) { return by.first == source; });
    }
  };
  using Candidates = std::map<std::string, Candidate, std::less<>>;
  struct Question {
    size_t source;
    std::vector<std::string> words;
  };

  void Go(Millis now, Actions* actions) override;
  void AskForMore(Millis now, Actions* actions);
  // Whether all sources that have answered say the same, and as much as is wanted: then that is
  // given out, and the scan has ended.
  bool TakeSame();
  // Makes candidates of the words that were named.
  void TakeNamed();
  // Gives out what is certain. False: answers are awaited, or the scan has ended.
  bool Settle(Millis now, Actions* actions);
  // The candidate, new if need be; null where the scan is not about its partition.
  Candidate* CandidateFor(std::string_view word);
  // Ends the scan if matching has used up its time.
  storage::SortKey PlaceOf(std::string_view word, const WordState& state);
  // The best place that it may have by what is known; none: it is no result.
  std::optional<storage::SortKey> BestPlaceOf(const Candidate& candidate) const;
  // The sources that have to be asked for it: none if it is certain.
  std::vector<size_t> Doubtful(const Candidate& candidate) const;
  void NoteStale(Candidate* candidate);
  void TakeAnswers(const Question& question, const Result<std::string_view>& reply, Millis now,
                   Actions* actions);

  storage::Ranker ranker_{&spec_.plan};
  storage::Cursor settled_ = ranker_.Start();  // everything up to this place is given out
  // The same, unless a replica's list has ended at an earlier place.
  storage::Cursor asked_after_ = settled_;
  std::vector<Told> told_;  // by source
  Candidates candidates_;
  std::map<uint32_t, Question> questions_;  // under way, by call
  unsigned rounds_ = 0;                     // that have used up a list
};

}  // namespace trifecta::replication
