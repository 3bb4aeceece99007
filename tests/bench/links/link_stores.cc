#include "tests/bench/links/link_stores.h"

#include <fcntl.h>
#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <functional>

#include "storage/base/text.h"
#include "tests/bench/common/collection_calls.h"
#include "tests/bench/common/die.h"
#include "tests/bench/common/measure.h"
#include "tests/bench/common/random_words.h"
#include "tests/bench/common/store_writer.h"
#include "tests/support/await.h"

namespace trifecta::bench {
namespace {

// Whether the store has this URL under the code. It keeps the store open.
using HasLink = std::function<bool(const std::string& code, std::string_view url)>;

// What a process has had the block layer read or write: "read_bytes:" or "write_bytes:".
double DiskBytes(pid_t pid, std::string_view counter) {
  std::ifstream io(StrCat("/proc/", pid, "/io"));
  double bytes = 0;
  for (std::string name; io >> name >> bytes;) {
    if (name == counter) return bytes;
  }
  Die("cannot count bytes on disk: the kernel has no I/O accounting");
}

void DropFromPageCache(const std::string& directory) {
  for (const auto& file : std::filesystem::directory_iterator(directory)) {
    const int descriptor = open(file.path().c_str(), O_RDONLY);
    fdatasync(descriptor);
    posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED);
    close(descriptor);
  }
}

void MeasureAtRest(const LinkRun& run, const std::string& directory,
                   const std::function<HasLink()>& open, LinkFigures* figures) {
  constexpr uint64_t kCold = 10'000, kWarm = 300'000;
  figures->stored =
      static_cast<double>(SizeOfFolder(directory).bytes) / static_cast<double>(run.count);
  HasLink has = open();
  const auto look_up = [&](uint64_t first, uint64_t count) {
    for (uint64_t i = first; i < first + count; ++i) {
      const uint64_t link = Scatter(i) % run.count;
      if (!has(LinkSet::Code(link), run.links.Url(link))) Die(StrCat("link ", link, " is wrong"));
    }
  };
  look_up(0, kWarm);
  const Timer timer;
  look_up(0, kWarm);
  figures->warm_us = timer.Seconds() * 1e6 / kWarm;

  has = nullptr;
  DropFromPageCache(directory);
  for (double* const figure : {&figures->first_cold, &figures->next_cold}) {
    const double before = DiskBytes(getpid(), "read_bytes:");
    if (!has) has = open();
    look_up(figure == &figures->first_cold ? 0 : kCold, kCold);
    *figure = (DiskBytes(getpid(), "read_bytes:") - before) / kCold;
  }
}

// `load` returns when the last write is acknowledged, and `settle` when the merges have ended.
LinkFigures MeasureLoad(const LinkRun& run, pid_t pid, const std::function<void()>& load,
                        const std::function<void()>& settle) {
  const auto count = static_cast<double>(run.count - run.first);
  const double cpu = ProcessorSeconds(pid), written = DiskBytes(pid, "write_bytes:");
  const Timer timer;
  load();
  const double seconds = timer.Seconds();
  settle();
  return {count / seconds, (ProcessorSeconds(pid) - cpu) * 1e6 / count,
          (DiskBytes(pid, "write_bytes:") - written) / count};
}

void MustRocks(const rocksdb::Status& status) {
  if (!status.ok()) Die("rocksdb: " + status.ToString());
}

std::shared_ptr<rocksdb::DB> OpenRocksDb(const std::string& directory, uint64_t memtable_mib) {
  rocksdb::BlockBasedTableOptions table;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.block_cache = rocksdb::NewLRUCache(storage::StoreOptions().cache_bytes);
  rocksdb::Options options;
  options.create_if_missing = true;
  options.compression = rocksdb::kZSTD;
  options.write_buffer_size = memtable_mib << 20;  // twice, as in Trifecta
  options.level_compaction_dynamic_level_bytes = true;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  rocksdb::DB* db = nullptr;
  MustRocks(rocksdb::DB::Open(options, directory, &db));
  return std::shared_ptr<rocksdb::DB>(db);
}

void AwaitCompactions(rocksdb::DB* db) {
  const auto is_zero = [db](const char* property) {
    uint64_t value = 0;
    return db->GetIntProperty(property, &value) && value == 0;
  };
  const auto is_idle = [&] {
    return is_zero("rocksdb.compaction-pending") && is_zero("rocksdb.num-running-compactions");
  };
  if (!test::Await(is_idle, std::chrono::minutes(30))) Die("RocksDB keeps compacting");
}

}  // namespace

LinkFigures MeasureTrifecta(const LinkRun& run, LoadedCluster& cluster) {
  test::DaemonProcess& node = cluster.node(0);
  uint64_t memory = 0;
  LinkFigures figures = MeasureLoad(
      run, node.process().pid(),
      [&] { memory = run.links.Load(&cluster, "", run.first, run.count); },
      [&] { cluster.WaitUntilIdle(); });
  figures.memory_mib = static_cast<double>(memory >> 20);

  node.Kill();
  Timer timer;
  cluster.Start(0);
  CheckCount(cluster, "/api/v1/count", run.count);
  figures.ready_seconds = timer.Seconds();
  timer = Timer();
  if (const auto exit = node.Stop(); exit.status != 0) Die("the node failed: " + exit.error);
  figures.stop_seconds = timer.Seconds();

  const auto open = [&]() -> HasLink {
    const std::shared_ptr store = OpenStore(node.data_dir(), {.folder = {}, .background = false});
    return [store](const std::string& code, std::string_view url) {
      return Must(store->Get(code)).value.bytes() == url;
    };
  };
  MeasureAtRest(run, node.data_dir(), open, &figures);
  return figures;
}

LinkFigures MeasureRocksDb(const LinkRun& run) {
  constexpr uint32_t kBatchLinks = 10'000;
  const std::string directory = run.work.Fresh("rocksdb");
  std::shared_ptr<rocksdb::DB> loading = OpenRocksDb(directory, run.memtable_mib);
  const auto load = [&] {
    rocksdb::WriteOptions synced;
    synced.sync = true;
    for (uint64_t i = 0; i < run.count;) {
      rocksdb::WriteBatch batch;
      for (; i < run.count && batch.Count() < kBatchLinks; ++i) {
        MustRocks(batch.Put(LinkSet::Code(i), run.links.Url(i)));
      }
      MustRocks(loading->Write(synced, &batch));
    }
  };
  LinkFigures figures = MeasureLoad(run, getpid(), load, [&] { AwaitCompactions(loading.get()); });
  MustRocks(loading->Flush({}));
  AwaitCompactions(loading.get());
  loading.reset();

  const auto open = [&]() -> HasLink {
    return [db = OpenRocksDb(directory, run.memtable_mib)](const std::string& code,
                                                           std::string_view url) {
      rocksdb::PinnableSlice value;
      return db->Get({}, db->DefaultColumnFamily(), code, &value).ok() && value == url;
    };
  };
  MeasureAtRest(run, directory, open, &figures);
  std::filesystem::remove_all(directory);
  return figures;
}

}  // namespace trifecta::bench
