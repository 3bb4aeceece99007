// What R owners of each of many words hold of it together, with one request a node: what an
// update begins with. It repairs nothing; LookupOperation adds that.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/replication/read_operation.h"

namespace trifecta::replication {

class StatesOperation : public ReadOperation {
 public:
  // The words are valid and copied, at most kWriteEntriesMax. `deadline` is absolute.
  StatesOperation(std::span<const std::string_view> words, Millis deadline,
                  Consistency consistency = Consistency::kQuorum, const Ballot& ballot = {});

  // Once answered with an ok status: one for each word, in order. If the values exceed
  // kStatesValueBytesMax, only for the first words, but for at least one.
  const std::vector<Lookup>& states() const { return states_; }
  // The places of those states that a replica which answered lacks in part or altogether.
  const std::vector<uint32_t>& divergent() const { return divergent_; }
  // Those, and the results of updates that may not be final (see LookupOperation::settled). Under
  // a ballot, also those that the holder of a read lease may lack.
  const std::vector<uint32_t>& unsettled() const { return unsettled_; }
  // Whether a replica could not read a word because of corruption.
  bool met_damage() const { return met_damage_; }

 protected:
  void Begin(Millis now, Actions* actions) override;
  void TakeReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                 Actions* actions) override;
  void Tick(Millis now, Actions* actions) override;
  Millis due() const override { return cover_.next_due(); }

  // Called once the states are known.
  virtual void OnMerged(Millis /*now*/, Actions* /*actions*/) { Answer(Status::Ok()); }

  const ReadCover& cover() const { return cover_; }
  std::span<const std::string_view> words() const { return words_; }
  // What a source that has answered holds of the words that it was asked for.
  std::span<const Lookup> HeldBy(size_t source) const { return replies_[source].states; }

 private:
  void Go(Millis now, Actions* actions);
  bool MissesHolder() const;
  void Merge();

  const Ballot ballot_;
  std::string bytes_;  // of the words
  std::vector<std::string_view> words_;
  ReadCover cover_;
  std::vector<std::vector<uint32_t>> words_of_;  // by source: those that it is asked for
  std::vector<StatesReply> replies_;             // by source
  std::vector<Lookup> states_;
  std::vector<uint32_t> divergent_, unsettled_;
  bool met_damage_ = false;
};

// Whether the reply has a state for each of `asked` words, or ends early with reason.
bool IsComplete(const StatesReply& reply, size_t asked);

// Replaces `states` with one for each word, by as many operations as the size of their values
// requires. `divergent` and `unsettled`, unless null, get the places that the operations list. Once
// the values exceed `bytes_max`, it leaves out the remaining words.
Status ReadStates(std::span<const std::string_view> words, Consistency consistency, Millis deadline,
                  const RunOperation& run, std::vector<Lookup>* states,
                  std::vector<uint32_t>* divergent = nullptr, size_t bytes_max = SIZE_MAX,
                  std::vector<uint32_t>* unsettled = nullptr);

}  // namespace trifecta::replication
