#include "daemon/protocol2/increment_operation.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "daemon/protocol2/insert_fence.h"
#include "daemon/replication/write_operation.h"
#include "net/ring/preference.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// From one attempt to reach an owner that is away to the next, by when it may be taken for dead.
constexpr Millis kAwayPause = 250;
// The same where an owner says that another one adds: that takes a few messages between nodes.
constexpr Millis kTurnPause = 50;

}  // namespace

NodeNumber AdderOf(const ClusterView& view, const net::Partition& partition,
                   std::span<const NodeNumber> passed_by) {
  const std::span<const NodeNumber> owners = net::OwnersFor(partition).read;
  const auto first = std::find_if(owners.begin(), owners.end(), [&](NodeNumber owner) {
    return view.IsLive(owner) && !net::Contains(passed_by, owner);
  });
  return first == owners.end() ? net::kNoNodeNumber : *first;
}

IncrementOperation::IncrementOperation(std::span<const WordIncrement> words, bool existing,
                                       Millis deadline, Millis read_at)
    : existing_(existing),
      deadline_(deadline),
      read_at_(read_at),
      before_(words.size()),
      after_(words.size()) {
  size_t bytes = 0;
  for (const WordIncrement& one : words) bytes += one.word.size();
  bytes_.reserve(bytes);
  for (const WordIncrement& one : words) {
    const size_t begin = bytes_.size();
    bytes_.append(one.word);
    words_.push_back(
        {std::string_view(bytes_).substr(begin), one.by, one.known, one.insert, one.value});
  }
}

void IncrementOperation::Start(ViewPtr view, Millis now, Actions* actions) {
  view_ = std::move(view);
  std::vector<uint32_t> all(words_.size());
  std::iota(all.begin(), all.end(), 0);
  Send(all, {}, now, actions);
}

void IncrementOperation::Send(std::span<const uint32_t> words,
                              const std::vector<NodeNumber>& passed_by, Millis now,
                              Actions* actions) {
  struct Request {
    std::vector<uint32_t> words, partitions;
    size_t bytes = 0;
  };
  std::map<NodeNumber, std::vector<Request>> by_node;
  for (const uint32_t word : words) {
    const std::string_view text = words_[word].word;
    const auto partition = view_->PartitionOfWord(text);
    NodeNumber adder = AdderOf(*view_, view_->partition(partition), passed_by);
    if (inserts()) {
      // While the role passes to another replica, whichever is asked refuses.
      const NodeNumber inserter = InserterOf(view_->partition(partition));
      if (inserter != net::kNoNodeNumber && !view_->IsLive(inserter)) {
        return Fail(StrCat("node ", inserter, ", which decides conditional inserts of partition ",
                           partition, ", is down"));
      }
      if (inserter != net::kNoNodeNumber) adder = inserter;
    }
    if (adder == net::kNoNodeNumber) {
      return Fail(passed_by.empty() ? "no replica of the word is up"
                                    : "no replica of the word is up and has free disk space");
    }
    std::vector<Request>& requests = by_node[adder];
    if (requests.empty() || requests.back().bytes >= kWriteCallBytes) requests.emplace_back();
    Request& request = requests.back();
    request.words.push_back(word);
    request.partitions.push_back(partition);
    request.bytes += text.size() + words_[word].known.value.size() +
                     words_[word].insert.value.size() + words_[word].value.size();
  }
  for (auto& [node, requests] : by_node) {
    for (Request& request : requests) {
      IncrementRequest message;
      message.existing = existing_;
      message.passed_by = passed_by;
      for (const uint32_t word : request.words) {
        message.words.push_back(words_[word]);
      }
      std::vector<uint32_t>& partitions = request.partitions;
      std::sort(partitions.begin(), partitions.end());
      partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
      for (const uint32_t partition : partitions) {
        message.fences.push_back({partition, view_->partition(partition).changed});
      }
      const auto id = static_cast<uint32_t>(calls_.size());
      calls_.push_back({node, std::move(request.words), passed_by, now});
      ++under_way_;
      actions->calls.push_back({.id = id,
                                .to = node,
                                .item_class = ItemClass::kWrite,
                                .request = Encode(message),
                                .deadline = deadline_,
                                .once = true,
                                .vital = true});
    }
  }
}

void IncrementOperation::OnReply(uint32_t id, const Result<std::string_view>& reply, Millis now,
                                 Actions* actions) {
  if (answered_) return;
  --under_way_;
  const Call& call = calls_.at(id);
  if (reply.status().code() == StatusCode::kUnreachable) {
    return LeaveUndone(call, now + kAwayPause);
  }
  ReplyHead head;
  IncrementReply states;
  Status decoded = reply.ok() ? Decode(*reply, &head, &states) : reply.status();
  if (decoded.ok() && head.refusal == Refusal::kNotAdding) {
    return LeaveUndone(call, now + kTurnPause);
  }
  if (decoded.ok() && head.refusal == Refusal::kNone && states.after.size() != call.words.size()) {
    decoded = {StatusCode::kDataDamaged, "the reply does not match the request"};
  }
  if (!decoded.ok() || head.refusal == Refusal::kFailed) {
    return Answer(
        MayBeCounted(StrCat("node ", call.to, ": ", decoded.ok() ? head.text : decoded.message())));
  }
  switch (head.refusal) {
    case Refusal::kNone:
      if (states.passes) {
        PassOn(call, states.before, now, actions);
        break;
      }
      if (states.passed_ago != 0 && now - read_at_ > states.passed_ago) {
        return Answer(MayBeCounted(
            StrCat("node ", call.to, " has free disk space again and was sent a stale weight")));
      }
      for (size_t i = 0; i < call.words.size(); ++i) {
        const uint32_t word = call.words[i];
        before_[word] = states.before[i];
        after_[word] = states.after[i];
        const auto partition = view_->PartitionOfWord(words_[word].word);
        holders_.push_back(
            {partition, view_->partition(partition).changed, call.to, states.lifetime});
      }
      break;
    case Refusal::kStale:
      if (head.epoch > view_->ring->epoch && head.epoch > wanted_epoch_) {
        wanted_epoch_ = head.epoch;
        actions->pull_from = call.to;
        actions->pull_epoch = head.epoch;
      }
      [[fallthrough]];
    case Refusal::kBehind:
      if (++tries_ > kBehindTriesMax) {
        return Fail("the replicas do not agree on the ring yet");
      }
      again_.insert(again_.end(), call.words.begin(), call.words.end());
      if (wanted_epoch_ <= view_->ring->epoch) again_at_ = now + kBehindDelay;
      break;
    default:
      return Fail(StrCat("node ", call.to, ": ", head.text), head.refusal == Refusal::kDiskFull
                                                                 ? StatusCode::kDiskFull
                                                                 : StatusCode::kUnavailable);
  }
  AnswerIfDone(now);
}

void IncrementOperation::PassOn(Call call, std::span<const Lookup> held, Millis now,
                                Actions* actions) {
  // The lease may be over.
  if (now >= call.sent + kPassTime) {
    undone_.insert(undone_.end(), call.words.begin(), call.words.end());
    return;
  }
  deadline_ = std::min(deadline_, call.sent + kPassTime);
  for (size_t i = 0; i < call.words.size(); ++i) {
    Lookup& known = words_[call.words[i]].known;
    if (held[i].known) known = known.known ? Lookup(Merged(known, held[i])) : held[i];
  }
  call.passed_by.push_back(call.to);
  Send(call.words, call.passed_by, now, actions);
}

// The owner is away, or says that another one adds: soon all will agree on that.
void IncrementOperation::LeaveUndone(const Call& call, Millis until) {
  undone_.insert(undone_.end(), call.words.begin(), call.words.end());
  pause_end_ = pause_end_ == kNever ? until : std::max(pause_end_, until);
}

void IncrementOperation::OnView(ViewPtr view, Millis now, Actions* actions) {
  if (answered_ || view->ring->epoch <= view_->ring->epoch) return;
  view_ = std::move(view);
  if (view_->ring->epoch < wanted_epoch_) return;
  again_at_ = now;
  OnTick(now, actions);
}

void IncrementOperation::OnTick(Millis now, Actions* actions) {
  if (answered_) return;
  if (now >= deadline_) {
    const bool pauses = pause_end_ != kNever && under_way_ == 0;
    if (pauses && inserts()) {
      return Fail("the replica that decides conditional inserts is unreachable or being replaced");
    }
    return Fail(pauses ? "the replica that applies increments to the word is unreachable but not "
                         "yet marked down"
                       : "a replica did not respond in time");
  }
  if (now >= again_at_) {
    again_at_ = kNever;
    Send(std::exchange(again_, {}), {}, now, actions);
  }
  AnswerIfDone(now);
}

Millis IncrementOperation::next_due() const {
  if (answered_) return kNever;
  const bool pauses = under_way_ == 0 && again_.empty();
  return std::min({deadline_, again_at_, pauses ? pause_end_ : kNever});
}

void IncrementOperation::AnswerIfDone(Millis now) {
  if (answered_ || under_way_ > 0 || !again_.empty()) return;
  if (pause_end_ == kNever || now >= pause_end_) Answer(Status::Ok());
}

Status IncrementOperation::MayBeCounted(std::string_view why) const {
  return {StatusCode::kUnavailable,
          StrCat("some words may have been ", inserts() ? "inserted: " : "counted: ", why)};
}

void IncrementOperation::Fail(std::string why, StatusCode code) {
  if (!holders_.empty() || under_way_ > 0) return Answer(MayBeCounted(why));
  Answer(Status(code, std::move(why)).WithNothingDone());
}

void IncrementOperation::Answer(Status status) {
  answered_ = true;
  status_ = std::move(status);
}

}  // namespace trifecta::replication
