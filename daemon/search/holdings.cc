#include "daemon/search/holdings.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "daemon/replication/round_server.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::replication {
namespace {

// Until a link is tried again: if it may recover by itself, and if it needs a repair or disk space.
constexpr Millis kShortLinkPause = 50, kLongLinkPause = 1'000;

bool OverlapsAny(std::span<const WordRange> list, const WordRange& range) {
  return std::ranges::any_of(list, [&](const WordRange& one) { return Overlap(one, range); });
}

// A replica begins with its successor, and other nodes take turns.
std::vector<Link> LinksTo(std::span<const NodeNumber> readers, NodeNumber self) {
  std::vector<NodeNumber> nodes(readers.begin(), readers.end());
  std::ranges::sort(nodes);
  auto first = std::ranges::find(nodes, self);
  if (first == nodes.end()) first = nodes.begin() + self % std::ssize(nodes);
  std::rotate(nodes.begin(), first, nodes.end());
  std::vector<Link> links;
  for (const NodeNumber node : nodes) {
    if (node != self) links.push_back({node});
  }
  return links;
}

}  // namespace

std::vector<WordRange> MirroredRanges(std::span<const std::string> patterns) {
  std::vector<WordRange> ranges = {RangeOfPrefix(kCatalogLead), RangeOfPrefix(kSynonymsLead)};
  for (std::string_view name : patterns) {
    if (name == "*") return {WordRange()};
    const bool is_prefix = name.ends_with('*');
    if (is_prefix) name.remove_suffix(1);
    AddRange(&ranges,
             RangeOfPrefix(StrCat(kCollectionsLead, name, is_prefix ? "" : kCollectionsLead)));
  }
  return ranges;
}

Moment Holding::ByQuorum(Moment Link::*moment) const {
  Moment latest = 0;
  for (const Link& oldest : links) {
    const auto has_reached = [&](const Link& one) { return one.*moment >= oldest.*moment; };
    if (std::cmp_greater_equal(std::ranges::count_if(links, has_reached), needed))
      latest = std::max(latest, oldest.*moment);
  }
  return latest;
}

Link* Holding::LinkTo(NodeNumber node) {
  const auto found = std::ranges::find(links, node, &Link::node);
  return found == links.end() ? nullptr : &*found;
}

bool Holdings::Reset(const ClusterView& view, std::span<const WordRange> unusable) {
  const net::Ring& ring = *view.ring;
  std::vector<Holding> holdings(ring.partitions.size());
  bool has_lost = false;
  for (uint32_t place = 0; place < ring.order.size(); ++place) {
    const uint32_t partition = ring.order[place];
    const WordRange range = ring.RangeOf(partition);
    const std::span<const NodeNumber> readers = net::OwnersFor(ring.partitions[partition]).read;
    const bool has_vote = net::Contains(readers, view.self);
    Holding& holding = holdings[partition];
    holding.place = place;
    holding.is_held = has_vote || OverlapsAny(mirrored_, range);
    if (holding.is_held && !OverlapsAny(unusable, range)) {
      holding.life = ++lives_;
      holding.needed = view.ReadsNeeded(readers.size(), Consistency::kQuorum) - (has_vote ? 1 : 0);
      holding.links = LinksTo(readers, view.self);
      holding.may_lease = has_vote && holding.needed > 0 &&
                          ring.partitions[partition].step == net::MoveStep::kNone &&
                          ring.protocol >= net::kReadLeaseProtocol;
      if (ring_ != nullptr) Inherit(ring, range, &holding);
    } else if (ring_ != nullptr) {
      for (const uint32_t old : ring_->Within(range)) has_lost |= holdings_[old].life != 0;
    }
  }
  ring_ = view.ring;
  holdings_ = std::move(holdings);
  return has_lost;
}

void Holdings::Inherit(const net::Ring& ring, const WordRange& range, Holding* holding) {
  const std::vector<uint32_t> parts = ring_->Within(range);
  Holding& old = holdings_[parts.front()];
  holding->fresh = old.fresh;
  for (const uint32_t part : parts) {
    holding->fresh = std::min(holding->fresh, holdings_[part].fresh);
    holding->is_behind |= holdings_[part].is_behind;
    holding->audit_at = std::min(holding->audit_at, holdings_[part].audit_at);
  }
  // After an add, a delete and its collection, a digest has its old value again.
  if (ring.horizon != ring_->horizon) return;
  if (old.life == 0 || ring_->RangeOf(parts.front()) != range) return;
  holding->life = old.life;
  holding->is_in_repair = old.is_in_repair;
  for (Link& link : holding->links) {
    if (const Link* const before = old.LinkTo(link.node)) link = *before;
    link.asked = link.seen = link.granted = 0;  // a quorum counts under one ring
  }
}

std::vector<uint64_t> Holdings::MergedSums(const Holding& holding, NodeNumber peer,
                                           const PartitionHistory* own) const {
  constexpr size_t kOwnSumsMax = 8;
  std::vector<uint64_t> sums;
  if (own != nullptr) sums.push_back(own->digest.sum);
  // A mirror may since have stored an entry whose deletion the replicas have forgotten.
  if (own != nullptr && !is_mirror()) {
    own->journal.Rewind([&sums](const Journal::Change& change) {
      sums.push_back(change.sum_before);
      return sums.size() < kOwnSumsMax;
    });
  }
  for (const Link& link : holding.links) {
    // A repair's cursor holds for other replicas only once a round has checked the horizon.
    if (link.cursor && (link.node == peer || link.moved != 0) &&
        std::ranges::count(sums, *link.cursor) == 0)
      sums.push_back(*link.cursor);
  }
  return sums;
}

RoundRequest Holdings::Ask(Pull* pull) {
  std::vector<uint32_t>& partitions = pull->partitions;
  std::ranges::sort(partitions, {}, [this](uint32_t one) { return holdings_[one].place; });
  partitions.erase(std::unique(partitions.begin(), partitions.end()), partitions.end());
  pull->questions.resize(partitions.size());
  RoundRequest request{ring_->epoch, RoundFence(*ring_, partitions), is_mirror()};
  digests_->Read(*ring_, partitions, [&](DigestTable::Histories own, uint64_t) {
    for (size_t i = 0; i < partitions.size(); ++i) {
      Holding& holding = holdings_[partitions[i]];
      Link& link = *holding.LinkTo(pull->from);
      link.asked = pull->sent;
      const bool is_quiet =
          link.position != 0 && own[i] != nullptr && link.cursor == own[i]->digest.sum;
      PartitionRun* const last = request.runs.empty() ? nullptr : &request.runs.back();
      if (is_quiet && last != nullptr && last->position == link.position &&
          last->first + last->count == holding.place) {
        ++last->count;
        last->sums.front() += own[i]->digest.sum;
        pull->questions[i - 1].is_in_run = true;
        pull->questions[i] = {own[i]->digest.sum, true, true};
        continue;
      }
      std::vector<uint64_t> sums =
          is_quiet ? std::vector{own[i]->digest.sum} : MergedSums(holding, pull->from, own[i]);
      pull->questions[i] = {sums.empty() ? 0 : sums.front(), own[i] != nullptr};
      request.runs.push_back({holding.place, 1, std::move(sums), is_quiet ? link.position : 0});
    }
  });
  return request;
}

void Holdings::OnReply(Pull* pull, Millis now) {
  std::vector<PartitionChanges>& listed = pull->reply.changes;
  size_t next = 0;
  for (uint32_t i = 0; i < pull->questions.size(); ++i) {
    if (next < listed.size() && listed[next].index == i) {
      ++next;
    } else {
      const Pull::Question& question = pull->questions[i];
      Advance(*pull, {i, PartitionChanges::kAll, {.sum = question.sum}}, question.is_counted, now);
    }
  }
  if (listed.empty()) return;
  digests_->Read(*ring_, pull->partitions, [&](DigestTable::Histories own, uint64_t) {
    std::erase_if(listed, [&](const PartitionChanges& changes) {
      return !Take(*pull, changes, own[changes.index], now);
    });
  });
}

bool Holdings::Take(const Pull& pull, const PartitionChanges& changes, const PartitionHistory* own,
                    Millis now) {
  Holding& holding = holdings_[pull.partitions[changes.index]];
  const Pull::Question& question = pull.questions[changes.index];
  const uint64_t sum = changes.digest.sum;
  if (changes.kind == PartitionChanges::kUncounted) {
    Link& link = Close(pull, changes.index);
    link.position = 0;
    link.retry_at = now + kShortLinkPause;
    return false;
  }
  const bool is_found = changes.kind != PartitionChanges::kUnknown;
  if ((is_found && changes.entries.empty()) ||
      (own != nullptr && ChangesSince(*own, {&sum, 1}, is_mirror() ? 0 : kReplicaChangesMax))) {
    Advance(pull, changes, own != nullptr && own->digest.sum == sum, now);
    return false;
  }
  if (is_found) {
    if (holding.stores++ == 0) holding.stored_at = now;
    return true;
  }
  Link& link = Close(pull, changes.index);
  link.position = 0;
  link.is_paging = false;
  if (question.is_in_run || pull.sent < link.moved) return false;  // it is asked again, by itself
  const bool needs_repair = is_mirror() && question.is_counted;
  if (needs_repair) link.target = changes.digest;
  link.retry_at = now + (needs_repair ? kLongLinkPause : kShortLinkPause);
  return false;
}

void Holdings::OnStored(const Pull& pull, bool succeeded, Millis now) {
  digests_->Read(*ring_, pull.partitions, [&](DigestTable::Histories histories, uint64_t) {
    for (const PartitionChanges& changes : pull.reply.changes) {
      Holding& holding = holdings_[pull.partitions[changes.index]];
      --holding.stores;
      holding.stored_at = now;
      const PartitionHistory* const own = histories[changes.index];
      if (succeeded) {
        Advance(pull, changes, own != nullptr && own->digest.sum == changes.digest.sum, now);
      } else {
        Close(pull, changes.index).retry_at = now + kLongLinkPause;
      }
    }
  });
}

void Holdings::OnFailure(const Pull& pull) {
  for (size_t i = 0; i < pull.partitions.size(); ++i) Close(pull, i);
}

Link& Holdings::Close(const Pull& pull, size_t index) {
  Link& link = *holdings_[pull.partitions[index]].LinkTo(pull.from);
  if (link.asked == pull.sent) link.asked = 0;
  return link;
}

void Holdings::Advance(const Pull& pull, const PartitionChanges& changes, bool is_equal,
                       Millis now) {
  Holding& holding = holdings_[pull.partitions[changes.index]];
  Link& link = Close(pull, changes.index);
  const bool is_page = changes.kind == PartitionChanges::kPage;
  if (pull.sent > link.moved) {
    link.moved = pull.sent;
    link.cursor = changes.digest.sum;
    link.position = is_page ? 0 : pull.reply.position;
    link.is_paging = is_page;
    link.retry_at = 0;
    link.target.reset();
  }
  if (is_page) return;
  if (is_equal || holding.audit_at == kNever)
    holding.audit_at = is_equal ? kNever : now + kAuditDelay;
  link.seen = std::max(link.seen, pull.sent);
  if (const Moment fresh = holding.ByQuorum(&Link::seen); fresh > holding.fresh) {
    holding.fresh = fresh;
    holding.is_behind = false;
  }
  if (!pull.reply.grants_lease || !holding.may_lease) return;
  link.granted = std::max(link.granted, pull.sent);
  holding.leased = holding.ByQuorum(&Link::granted);
}

}  // namespace trifecta::replication
