#include "cmd/load/bulk_queue.h"

#include <utility>

#include "net/limits.h"

namespace trifecta::cmd {

BulkQueue::BulkQueue(const net::ClientOptions& client, const SendOptions& send,
                     uint64_t batch_lines, BatchSender::Done done)
    : batch_lines_(batch_lines), sender_(client, send, std::move(done)) {}

bool BulkQueue::Add(std::string_view line, uint64_t number, std::string_view original) {
  const size_t bytes = batch_->body.size() + batch_->rejected_bytes + line.size() + 1;
  if ((batch_->words >= batch_lines_ || bytes >= net::kBulkBatchBytes) && !Submit()) return false;
  batch_->Add(line, number);
  if (!original.empty()) batch_->originals.emplace_back(original);
  batch_->rejected_bytes += original.size();
  return true;
}

std::optional<net::Problem> BulkQueue::Finish() {
  Submit();
  sender_.Drain();
  return sender_.problem();
}

bool BulkQueue::Submit() {
  batch_->ndjson = true;
  return batch_->words == 0 || sender_.Submit(std::exchange(batch_, std::make_unique<Batch>()));
}

}  // namespace trifecta::cmd
