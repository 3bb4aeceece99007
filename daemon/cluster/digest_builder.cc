#include "daemon/cluster/digest_builder.h"

#include "storage/base/text.h"

namespace trifecta::daemon {

void DigestBuilder::Stop() {
  stopping_ = true;
  Request();
  if (thread_.joinable()) thread_.join();
}

void DigestBuilder::OnRing(const net::Ring& ring) {
  parts_.digests->SetRing(ring);
  if (!parts_.digests->ready()) Request();
}

void DigestBuilder::Invalidate(const WordRange& range) {
  parts_.digests->Forget(range);
  Request();
}

void DigestBuilder::Request() {
  MutexLock lock(&mutex_);
  requested_ = true;
  changed_.NotifyAll();
}

void DigestBuilder::Run() {
  constexpr std::chrono::seconds kRetry{5};
  MutexLock lock(&mutex_);
  while (!stopping_) {
    requested_ = false;
    lock.Unlock();
    const Status filled = parts_.digests->Fill(*parts_.store, stopping_);
    lock.Lock();
    if (filled.ok()) {
      while (!requested_) changed_.Wait(&mutex_);
      continue;
    }
    parts_.logger->Warning(StrCat("cannot build digests: ", filled.message(),
                                  "; anti-entropy is paused until the store is readable"));
    if (!requested_) changed_.WaitFor(&mutex_, kRetry);
  }
}

}  // namespace trifecta::daemon
