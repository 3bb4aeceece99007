#include "daemon/cluster/repair.h"

#include "storage/base/text.h"

namespace trifecta::daemon {

using replication::ViewPtr;

Result<RepairState> Repair::Begin(const std::string& prefix, bool dry_run) {
  const ViewPtr view = parts_.gate->view();
  if (view->ring->change) {
    return Status(StatusCode::kAlreadyInUse,
                  "replicas are moving between nodes; run the repair when that has finished (see "
                  "'trifecta cluster-status')");
  }
  if (!parts_.digests->ready()) {
    return Status(StatusCode::kUnavailable,
                  "this node is still building its digests after startup; retry later");
  }
  MutexLock lock(&mutex_);
  if (state_.running && state_.prefix != prefix) {
    return Status(StatusCode::kAlreadyInUse, StrCat("a repair of another prefix is in progress, '",
                                                    state_.prefix, "'; wait for it to finish"));
  }
  if (state_.running) return state_;
  RepairState next;
  next.run = state_.run + 1;
  next.prefix = prefix;
  next.peers = PeersOf(*view, false).size();
  if (dry_run) return next;
  if (stopping_) return Status(StatusCode::kUnavailable, "node is shutting down");
  if (thread_.joinable()) thread_.join();
  next.running = true;
  state_ = next;
  thread_ = std::thread(&Repair::Run, this, view, prefix);
  return next;
}

RepairState Repair::State() const {
  MutexLock lock(&mutex_);
  return state_;
}

void Repair::Stop() {
  stopping_ = true;
  std::thread running;
  {
    MutexLock lock(&mutex_);
    running.swap(thread_);
  }
  if (running.joinable()) running.join();
}

void Repair::Run(const ViewPtr& view, const std::string& prefix) {
  parts_.logger->Info(
      StrCat("starting repair", prefix.empty() ? "" : " of '", prefix, prefix.empty() ? "" : "'"));
  replication::FullRepair repair(*view, {parts_.store, parts_.digests}, prefix);
  while (!stopping_) {
    const std::shared_ptr<replication::Exchange> exchange = repair.Next();
    if (exchange == nullptr) break;
    parts_.runner->RunToEnd(exchange);
    if (stopping_) break;
    repair.OnEnded(*exchange);
    Note(repair);
  }
  End(*view, repair);
}

void Repair::Note(const replication::FullRepair& repair) {
  MutexLock lock(&mutex_);
  state_.peers_done = repair.peers_done();
  state_.fetched = repair.result().pulled;
  state_.sent = repair.result().pushed;
}

void Repair::End(const replication::ClusterView& view, const replication::FullRepair& repair) {
  MutexLock lock(&mutex_);
  state_.running = false;
  for (const auto& [peer, status] : repair.failures()) {
    const replication::NodeView* node = view.Find(peer);
    state_.failures.push_back(
        StrCat("node ", node == nullptr ? StrCat(peer) : node->address, ": ", status.message()));
  }
  if (stopping_) state_.failures.push_back("the node was shut down");
  if (state_.failures.empty() && !repair.result().whole) {
    state_.failures.push_back("some words could not be read or stored on one of the two replicas");
  }
  state_.whole = state_.failures.empty();
  std::string text =
      StrCat("repair finished: compared with ", state_.peers_done, " of ", state_.peers, " nodes, ",
             state_.fetched, " entries fetched, ", state_.sent, " sent");
  for (const std::string& failure : state_.failures) text += StrCat("; ", failure);
  parts_.logger->Info(text);
}

}  // namespace trifecta::daemon
