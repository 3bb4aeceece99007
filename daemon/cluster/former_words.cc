#include "daemon/cluster/former_words.h"

#include <chrono>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/cluster/former_folder.h"
#include "daemon/repair/entry_write.h"
#include "daemon/replication/range_reader.h"
#include "daemon/replication/states_operation.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

constexpr std::chrono::milliseconds kGiveRetry{200};

}  // namespace

FormerWords::FormerWords(Parts parts) : parts_(std::move(parts)) {
  thread_ = std::thread(&FormerWords::Run, this);
}

FormerWords::~FormerWords() { Stop(); }

void FormerWords::Stop() {
  {
    MutexLock lock(&mutex_);
    stopping_ = true;
    changed_.NotifyAll();
  }
  if (thread_.joinable()) thread_.join();
}

void FormerWords::Run() {
  const Status given = GiveAll();
  if (!stopping_) parts_.on_end(given);
}

Status FormerWords::GiveAll() {
  const std::string folder = PathIn(parts_.data_dir, kFormerFolderName);
  const auto explain = [&folder](const Status& status) {
    return Status(status.code(),
                  StrCat("cannot read the words that this node had before it joined the cluster: ",
                         status.message(), "; to continue without them, move ", folder, " aside"));
  };
  storage::StoreOptions options;
  options.folder = folder;
  options.logger = parts_.logger;
  options.background = false;  // it is only read
  Result<std::unique_ptr<storage::Store>> store = storage::Store::Open(options);
  if (!store.ok()) return explain(store.status());
  const uint64_t words = (*store)->Stats().words;
  // The same at each start: what the cluster's clients have done since then counts.
  const uint64_t time = FormerTime(parts_.data_dir);
  if (time == 0) {
    return explain({StatusCode::kDataDamaged, "its 'contact' file has no timestamp"});
  }
  const Version version{time << 16, 0};
  size_t added = 0;
  storage::Page page;
  WordRange rest;
  for (bool end = false; !end; rest.low = Behind(page.word(page.size() - 1))) {
    const Status read =
        replication::ReadRange(**store, rest, replication::kEntryWriteMax, &page, &end);
    if (!read.ok()) return explain(read);
    if (page.empty()) break;
    added += Give(page, version);
    if (stopping_) return Status::Ok();
  }
  store->reset();
  TRIFECTA_RETURN_IF_ERROR(RemoveFormer(parts_.data_dir));
  parts_.logger->Info(StrCat("merge complete: the cluster has the ", words,
                             " words that this node had before it joined; ", added,
                             " of them were new to the cluster"));
  return Status::Ok();
}

size_t FormerWords::Give(const storage::Page& page, Version version) {
  std::string told;
  MutexLock lock(&mutex_);
  while (!stopping_) {
    lock.Unlock();
    size_t added = 0;
    const Status given = AddMissing(page, version, &added);
    lock.Lock();
    if (stopping_ || given.ok()) return added;
    if (std::exchange(told, given.message()) != given.message()) {
      parts_.logger->Warning(
          StrCat("cannot yet import the words that this node had before it joined the cluster: ",
                 given.message()));
    }
    changed_.WaitFor(&mutex_, kGiveRetry);
  }
  return 0;
}

Status FormerWords::AddMissing(const storage::Page& page, Version version, size_t* added) const {
  std::vector<Entry> live;
  std::vector<std::string_view> words;
  for (size_t i = 0; i < page.size(); ++i) {
    if (page.state(i).tombstone) continue;
    live.push_back(page.entry(i));
    words.push_back(page.word(i));
  }
  if (words.empty()) return Status::Ok();
  const Status stops(StatusCode::kUnavailable, "node is shutting down");
  const auto reading = std::make_shared<replication::StatesOperation>(
      words, NowMillis() + replication::kEntryWritePatience);
  parts_.runner->RunToEnd(reading);
  if (!reading->answered()) return stops;
  TRIFECTA_RETURN_IF_ERROR(reading->status());
  storage::Page missing;
  for (size_t i = 0; i < live.size(); ++i) {
    if (reading->states()[i].live()) continue;
    const bool weighed = live[i].weight_version != Version();
    missing.Add({live[i].word, WordState::Added(version, weighed ? live[i].weight : kNoWeight)});
  }
  *added = missing.size();
  if (missing.empty()) return Status::Ok();
  const auto write = std::make_shared<replication::EntryWrite>(&missing);
  parts_.runner->RunToEnd(write);
  return write->done() ? write->status() : stops;
}

}  // namespace trifecta::daemon
