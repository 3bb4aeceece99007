#include "daemon/local_node.h"

#include <atomic>
#include <utility>

#include "daemon/admin/cluster_setting.h"
#include "daemon/cluster/directory_role.h"
#include "daemon/cluster/node_files.h"
#include "daemon/cluster/node_identity.h"
#include "daemon/cluster/saved_ring.h"
#include "daemon/data_folder.h"
#include "daemon/upgrade/converter.h"
#include "daemon/upgrade/directory_format.h"
#include "storage/base/random.h"

namespace trifecta::daemon {

Result<std::unique_ptr<LocalNode>> LocalNode::Open(const Config& config,
                                                   net::ProtocolVersion protocol,
                                                   const OpenStore& open_store,
                                                   trifecta::Clock* time, Logger* logger) {
  TRIFECTA_RETURN_IF_ERROR(SettleNodeFiles(config.data_dir));
  TRIFECTA_RETURN_IF_ERROR(CheckDataFolder(config.data_dir, config.in_pod));
  TRIFECTA_RETURN_IF_ERROR(upgrade::RefuseNewerFormats(config.data_dir));
  TRIFECTA_RETURN_IF_ERROR(PrepareForRole(config.data_dir, config.role));
  TRIFECTA_RETURN_IF_ERROR(upgrade::ConvertDirectory(
      {config.data_dir, RingConstantsOf(config), PosixFileSystem(), logger}));
  const Result<bool> copies = EachWordHasCopies(config.data_dir, protocol);
  if (!copies.ok()) return copies.status();
  storage::StoreOptions options;
  options.folder = config.data_dir;
  options.logger = logger;
  options.memtable_bytes = config.memtable_size;
  options.page_bytes = config.page_size;
  options.tablet_bytes = config.budget.tablet_bytes;
  options.log_segment_bytes = config.budget.log_segment_bytes;
  options.cache_bytes = config.budget.cache_bytes;
  options.row_cache_bytes_max = config.budget.row_cache_bytes_max;
  options.merge_threads = config.budget.merge_threads;
  options.close_threads = config.budget.close_threads;
  options.tolerate_damage = *copies || config.role == net::Role::kSearch;
  Result<std::unique_ptr<storage::Store>> store = open_store(options);
  if (!store.ok()) return store.status();
  Result<std::unique_ptr<HybridClock>> clock =
      HybridClock::Open(config.data_dir, PosixFileSystem(), time, RandomSeed());
  if (!clock.ok()) return clock.status();
  Result<std::string> id = LoadOrMakeNodeId(config.data_dir);
  if (!id.ok()) return id.status();
  return std::unique_ptr<LocalNode>(
      new LocalNode(std::move(*store), std::move(*clock), std::move(*id)));
}

LocalNode::LocalNode(std::unique_ptr<storage::Store> store, std::unique_ptr<HybridClock> clock,
                     std::string id)
    : store_(std::move(store)), clock_(std::move(clock)), id_(std::move(id)) {}

void LocalNode::OnFailure(const std::function<void(const Status&)>& callback) {
  // The log and the clock may fail together: the first is the cause that counts.
  auto told = std::make_shared<std::atomic<bool>>(false);
  const auto once = [callback, told](const Status& status) {
    if (!told->exchange(true)) callback(status);
  };
  store_->OnFailure(once);
  clock_->OnFailure(once);
}

Status LocalNode::Close() {
  const Status clock_closed = clock_->Close();
  const Status store_closed = store_->Close();
  return store_closed.ok() ? clock_closed : store_closed;
}

}  // namespace trifecta::daemon
