#include "daemon/api/bulk_writer.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace trifecta::daemon {

void BulkBatch::AppendWords(std::vector<std::string_view>* to) const {
  uint32_t begin = 0;
  for (const uint32_t end : ends_) {
    to->push_back(std::string_view(bytes_).substr(begin, end - begin));
    begin = end;
  }
}

BulkWriter::BulkWriter(Coordinator* coordinator, WriteKind kind, const CallOptions& options,
                       std::chrono::milliseconds batch_time)
    : coordinator_(coordinator), kind_(kind), options_(options), batch_time_(batch_time) {}

Status BulkWriter::Submit(BulkBatch* batch) {
  TRIFECTA_RETURN_IF_ERROR(Wait());
  std::swap(storing_, *batch);
  batch->Clear();
  words_.clear();
  storing_.AppendWords(&words_);
  // Shared, because set_value may still be running when Wait returns.
  const auto existed = std::make_shared<std::promise<Result<uint64_t>>>();
  const auto report = [existed](const Status& status, std::span<const Written> written) {
    const auto count = static_cast<uint64_t>(std::ranges::count(written, true, &Written::existed));
    existed->set_value(status.ok() ? Result<uint64_t>(count) : status);
  };
  if (words_.empty()) {
    report(Status::Ok(), {});
  } else {
    coordinator_->Write(kind_, {words_, storing_.weights()}, options_.ForPart(batch_time_), report);
  }
  existed_ = existed->get_future();
  return Status::Ok();
}

Status BulkWriter::Wait() {
  if (!existed_.valid()) return failure_;
  const Result<uint64_t> existed = existed_.get();
  if (!existed.ok()) return failure_ = existed.status();
  totals_ = {totals_.words + storing_.size(), totals_.existed + *existed, storing_.last_line};
  return Status::Ok();
}

}  // namespace trifecta::daemon
