#include "tests/bench/engines/engine.h"

namespace trifecta::bench {

const std::vector<NamedEngine>& Engines() {
  static const std::vector<NamedEngine> engines = {{"trifecta", "Trifecta", MakeTrifecta},
                                                   {"lmdb", "LMDB", MakeLmdb},
                                                   {"leveldb", "LevelDB", MakeLevelDb},
                                                   {"rocksdb", "RocksDB", MakeRocksDb},
                                                   {"marisa", "marisa-trie", MakeMarisa}};
  return engines;
}

}  // namespace trifecta::bench
