#include "daemon/api/bulk_writer.h"

#include <algorithm>
#include <exception>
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

BulkWriter::~BulkWriter() { Stop(); }

void BulkWriter::Stop() {
  if (!thread_.joinable()) return;
  {
    MutexLock lock(&mutex_);
    stop_ = true;
    changed_.NotifyAll();
  }
  thread_.join();
}

Result<uint64_t> BulkWriter::Write(const BulkBatch& batch) {
  if (batch.empty()) return uint64_t{0};
  try {
    words_.clear();
    batch.AppendWords(&words_);
    const WordList list{words_, batch.weights()};
    const CallOptions options = options_.ForPart(batch_time_);
    const auto written = coordinator_->WriteAndWait(kind_, list, options);
    if (!written.ok()) return written.status();
    return static_cast<uint64_t>(std::ranges::count(*written, true, &Written::existed));
  } catch (const std::exception& exception) {
    return Status(StatusCode::kInternal, exception.what());
  }
}

void BulkWriter::Store(const BulkBatch& batch) {
  const Result<uint64_t> existed = Write(batch);
  MutexLock lock(&mutex_);
  if (!existed.ok()) {
    failure_ = existed.status();
    return;
  }
  totals_.words += batch.size();
  totals_.existed += *existed;
  totals_.through_line = batch.last_line;
}

void BulkWriter::Run() {
  MutexLock lock(&mutex_);
  while (true) {
    while (!waiting_ && !stop_) changed_.Wait(&mutex_);
    if (stop_) return;
    BulkBatch batch = std::move(*waiting_);
    waiting_.reset();
    if (!failure_.ok()) continue;
    storing_ = true;
    changed_.NotifyAll();
    lock.Unlock();
    Store(batch);
    batch.Clear();
    lock.Lock();
    spare_ = std::move(batch);
    storing_ = false;
    changed_.NotifyAll();
  }
}

Status BulkWriter::Submit(BulkBatch* batch) {
  if (!thread_.joinable()) thread_ = std::thread(&BulkWriter::Run, this);
  MutexLock lock(&mutex_);
  while (waiting_ && failure_.ok()) changed_.Wait(&mutex_);
  if (!failure_.ok()) return failure_;
  waiting_ = std::exchange(*batch, std::move(spare_));
  spare_ = BulkBatch();
  changed_.NotifyAll();
  return Status::Ok();
}

Status BulkWriter::Finish(BulkBatch* batch) {
  {
    MutexLock lock(&mutex_);
    while ((waiting_ && failure_.ok()) || storing_) changed_.Wait(&mutex_);
    if (!failure_.ok()) return failure_;
  }
  Store(*batch);
  MutexLock lock(&mutex_);
  return failure_;
}

BulkWriter::Totals BulkWriter::totals() const {
  MutexLock lock(&mutex_);
  return totals_;
}

}  // namespace trifecta::daemon
