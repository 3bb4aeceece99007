#include "daemon/protocol2/increments.h"

#include <numeric>
#include <utility>

#include "daemon/protocol2/increment_operation.h"
#include "daemon/replication/states_operation.h"
#include "daemon/replication/write_operation.h"

namespace trifecta::replication {
namespace {

constexpr int kRoundsMax = 5;

// `counted`: some words were, by an operation before.
template <typename SomeOperation>
Status RunWith(const RunOperation& run, const std::shared_ptr<SomeOperation>& operation,
               bool counted) {
  Status status = run(operation);
  if (status.ok()) status = operation->status();
  return counted ? AfterPartStored(status) : status;
}

}  // namespace

Status ApplyIncrements(std::span<const WordIncrement> words, bool existing, Millis deadline,
                       Stamper* stamper, const RunOperation& run, std::vector<Lookup>* before,
                       std::vector<Lookup>* after) {
  before->assign(words.size(), {});
  after->assign(words.size(), {});
  std::vector<uint32_t> left(words.size());  // numbers of the words that are to be done
  std::iota(left.begin(), left.end(), 0);
  std::vector<bool> on_quorum(
      words.size());  // the sum in `after` is, but a replica had a newer write
  bool counted = false;
  for (int rounds = 0; !left.empty();) {
    if (rounds == kRoundsMax) {
      const Status torn(StatusCode::kUnavailable, "the replicas of a word disagree on its weight");
      return counted ? torn : torn.WithNothingDone();
    }
    std::vector<std::string_view> names;
    for (const uint32_t word : left) names.push_back(words[word].word);
    const auto reading = std::make_shared<StatesOperation>(names, deadline);
    if (const Status read = RunWith(run, reading, counted); !read.ok()) {
      return counted ? read : read.WithNothingDone();
    }

    // Words whose values did not fit the read are left for further rounds.
    std::vector<uint32_t> again(left.begin() + std::ssize(reading->states()), left.end());
    const bool is_part = !again.empty();
    left.resize(reading->states().size());

    std::vector<WordIncrement> adds;
    for (size_t i = 0; i < left.size(); ++i) {
      const uint32_t word = left[i];
      const Lookup& state = reading->states()[i];
      // If no quorum has the newer write yet, the sum still stands. Adding again would count twice.
      if (on_quorum[word] && state.weight_version == (*after)[word].weight_version) continue;
      left[adds.size()] = word;
      adds.push_back({names[i], words[word].by, state, {}, words[word].value});
    }
    left.resize(adds.size());
    if (adds.empty()) {
      left = std::move(again);
      continue;
    }
    const auto adding =
        std::make_shared<IncrementOperation>(adds, existing, deadline, reading->began());
    TRIFECTA_RETURN_IF_ERROR(RunWith(run, adding, counted));
    counted |= !adding->holders().empty();
    // An owner that is away is waited for until the deadline, or until the others have its place
    // taken.
    rounds += !adding->met_unreachable() && !is_part;
    std::vector<Entry> entries;
    std::vector<uint32_t> stored;
    for (const uint32_t undone : adding->undone()) again.push_back(left[undone]);
    for (size_t i = 0; i < left.size(); ++i) {
      on_quorum[left[i]] = false;
      (*before)[left[i]] = adding->before()[i];
      (*after)[left[i]] = adding->after()[i];
      if (!adding->after()[i].live()) continue;
      entries.emplace_back(adds[i].word, adding->after()[i]);
      stored.push_back(left[i]);
    }

    if (!entries.empty()) {
      const auto write = std::make_shared<WriteOperation>(
          entries, adding->holders(), Consistency::kQuorum, adding->deadline(), stamper);
      TRIFECTA_RETURN_IF_ERROR(RunWith(run, write, counted));
      // The new adder's weight may include these increments: adding again could count them twice.
      if (write->met_second_adder()) {
        return {StatusCode::kUnavailable,
                "some words may have been counted: another replica took over their increments "
                "during the request"};
      }
      for (const uint32_t entry : write->outweighed()) {
        again.push_back(stored[entry]);
        on_quorum[stored[entry]] = true;
      }
    }
    left = std::move(again);
  }
  return Status::Ok();
}

}  // namespace trifecta::replication
