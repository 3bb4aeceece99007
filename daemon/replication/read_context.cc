#include "daemon/replication/read_context.h"

#include <algorithm>

#include "storage/base/text.h"

namespace trifecta::replication {

Millis EndOfPatience(Millis now, Millis deadline) {
  const Millis left = deadline - std::min(deadline, now);
  return now + std::min(kOwnerPatience, left - std::min(left / 5, kAnswerTime));
}

uint32_t ReadContext::Send(NodeNumber to, ItemClass item_class, std::string request,
                           Millis deadline, Actions* actions) {
  actions->calls.push_back({++last_call_, to, item_class, std::move(request), deadline});
  return last_call_;
}

void ReadContext::Ask(ReadCover* cover, size_t source, std::string request, Millis now,
                      Actions* actions) {
  const uint32_t call = Send(cover->source(source).node, ItemClass::kRead, std::move(request),
                             options_.deadline, actions);
  const Millis hedge =
      std::max(kHedgeDefault, 2 * view_->Find(cover->source(source).node)->round_trip);
  cover->Asked(source, call, now + hedge, EndOfPatience(now, options_.deadline));
}

bool ReadContext::Refused(std::string_view why, ReadCover* cover, size_t source) {
  last_loss_ = StrCat("node ", view_->NameOf(cover->source(source).node), ": ", why);
  cover->Lost(source);
  return false;
}

bool ReadContext::Refused(const ReplyHead& head, ReadCover* cover, size_t source, Millis now,
                          Actions* actions) {
  if (head.refusal == Refusal::kBehind) {
    last_loss_ = StrCat("node ", view_->NameOf(cover->source(source).node), ": ", head.text);
    cover->Behind(source, now);
    return false;
  }
  if (head.refusal == Refusal::kStale &&
      AwaitView(cover->source(source).node, head.epoch, actions)) {
    return false;
  }
  timed_out_ = timed_out_ || head.text == kReadTimedOut;
  return Refused(head.text, cover, source);
}

bool ReadContext::AwaitView(NodeNumber node, net::Epoch epoch, Actions* actions) {
  if (epoch <= view_->ring->epoch) return false;
  actions->pull_from = node;
  actions->pull_epoch = awaited_ = epoch;
  return true;
}

Status ReadContext::TooFew(const ReadCover& cover, size_t index) const {
  std::vector<std::string> silent;
  for (const Source& source : cover.sources()) {
    if (source.silent) silent.push_back(view_->NameOf(source.node));
  }
  return view_->NoReadQuorum(cover.partitions()[index], cover.needed(index),
                             silent.empty()
                                 ? last_loss_
                                 : StrCat("no response in time from node ", StrJoin(silent, ", ")));
}

}  // namespace trifecta::replication
