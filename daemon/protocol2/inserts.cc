#include "daemon/protocol2/inserts.h"

#include <memory>
#include <numeric>
#include <utility>

#include "daemon/protocol2/increment_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"

namespace trifecta::replication {
namespace {

// Rounds in which a word may turn out to have a tombstone above the insert's version.
constexpr int kInsertRoundsMax = 5;

bool IsTaken(const Lookup& state) { return state.live() || state.blocked; }

// One call of ApplyInserts.
class InsertRounds {
 public:
  InsertRounds(std::span<const WordInsert> words, Millis deadline, Stamper* stamper,
               const RunOperation& run, std::vector<bool>* inserted)
      : words_(words), deadline_(deadline), stamper_(stamper), run_(run), inserted_(*inserted) {}

  Status Run() {
    inserted_.assign(words_.size(), false);
    left_.resize(words_.size());
    std::iota(left_.begin(), left_.end(), 0);
    while (!left_.empty()) {
      const Status status = overtaken_rounds_ < kInsertRoundsMax
                                ? Round()
                                : Status(StatusCode::kUnavailable, "the word keeps being deleted");
      if (status.ok()) continue;
      return stored_ ? AfterPartStored(status) : status.WithNothingDone();
    }
    return Status::Ok();
  }

 private:
  template <typename SomeOperation>
  Status Await(const std::shared_ptr<SomeOperation>& operation) {
    TRIFECTA_RETURN_IF_ERROR(run_(operation));
    return operation->status();
  }

  // Attempts the words of `left_`, and puts back those that are still undecided.
  Status Round() {
    const std::vector<uint32_t> round = std::exchange(left_, {});
    const Result<Version> version = stamper_->Stamp();
    if (!version.ok()) return version.status();
    std::vector<std::string_view> keys;
    for (const uint32_t word : round) keys.push_back(words_[word].word);
    const auto read = std::make_shared<StatesOperation>(keys, deadline_);
    TRIFECTA_RETURN_IF_ERROR(Await(read));
    left_.assign(round.begin() + std::ssize(read->states()), round.end());

    std::vector<uint32_t> asked;
    std::vector<WordIncrement> inserts;
    for (size_t i = 0; i < read->states().size(); ++i) {
      if (IsTaken(read->states()[i])) continue;
      const WordInsert& word = words_[round[i]];
      asked.push_back(round[i]);
      inserts.push_back({word.word, 0, read->states()[i],
                         Lookup(WordState::Added(*version, word.weight, word.value))});
    }
    if (inserts.empty()) return Status::Ok();
    const auto decide = std::make_shared<IncrementOperation>(inserts, true, deadline_);
    if (const Status status = Await(decide); !status.ok()) {
      stored_ |= !status.nothing_done();
      return status;
    }
    return Replicate(asked, *decide, *version);
  }

  // Also writes the entries of rivals that the inserts lost to, so that a client which is told that
  // a word exists can read it.
  Status Replicate(std::span<const uint32_t> asked, const IncrementOperation& decided,
                   Version version) {
    std::vector<Entry> entries;
    std::vector<size_t> places;
    bool overtaken = false;
    for (size_t i = 0; i < asked.size(); ++i) {
      const Lookup& after = decided.after()[i];
      if (IsTaken(after)) {
        entries.emplace_back(words_[asked[i]].word, after);
        places.push_back(i);
        stored_ |= !IsTaken(decided.before()[i]);
        continue;
      }
      left_.push_back(asked[i]);
      if (!after.known) continue;  // the replica was not reached
      stamper_->Observe(after.version);
      overtaken = true;
    }
    overtaken_rounds_ += overtaken ? 1 : 0;
    if (entries.empty()) return Status::Ok();
    const auto write = std::make_shared<WriteOperation>(entries, decided.holders(),
                                                        Consistency::kQuorum, deadline_, stamper_);
    TRIFECTA_RETURN_IF_ERROR(Await(write));
    for (size_t i = 0; i < places.size(); ++i) {
      const Lookup& before = decided.before()[places[i]];
      if (IsTaken(before)) continue;
      const Version other = write->preceded_by()[i];
      if (other > before.version && (write->existed()[i] || other > version)) {
        return {StatusCode::kUnavailable,
                "the insert raced with another write of the word; read it to see which one stands"};
      }
      inserted_[asked[places[i]]] = true;
    }
    return Status::Ok();
  }

  const std::span<const WordInsert> words_;
  const Millis deadline_;
  Stamper* const stamper_;
  const RunOperation& run_;
  std::vector<bool>& inserted_;
  std::vector<uint32_t> left_;  // places in words_
  int overtaken_rounds_ = 0;
  bool stored_ = false;  // an insert may be on a replica
};

}  // namespace

Status ApplyInserts(std::span<const WordInsert> words, Millis deadline, Stamper* stamper,
                    const RunOperation& run, std::vector<bool>* inserted) {
  return InsertRounds(words, deadline, stamper, run, inserted).Run();
}

}  // namespace trifecta::replication
