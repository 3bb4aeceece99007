#include "tests/bench/engines/engine.h"

#include <unistd.h>

namespace trifecta::bench {

pid_t Engine::process() const { return getpid(); }

const std::vector<NamedEngine>& Engines() {
  static const std::vector<NamedEngine> engines = {
      {"trifecta", "Trifecta", MakeTrifecta}, {"lmdb", "LMDB", MakeLmdb},
      {"leveldb", "LevelDB", MakeLevelDb},    {"rocksdb", "RocksDB", MakeRocksDb},
      {"sqlite", "SQLite", MakeSqlite},       {"marisa", "marisa-trie", MakeMarisa},
      {"redis", "Redis", MakeRedis}};
  return engines;
}

}  // namespace trifecta::bench
