#include "storage/tablet/value_decoder.h"

#include <zstd.h>

#include <memory>
#include <new>
#include <unordered_map>

#include "storage/base/crc32c.h"
#include "storage/base/mutex.h"

namespace trifecta::storage {
namespace {

using PreparedDictionary = std::shared_ptr<ZSTD_DDict>;

class DictionaryCache {
 public:
  PreparedDictionary Get(uint64_t id, const std::function<std::string_view()>& read) {
    constexpr size_t kDictionariesMax = 256;
    MutexLock lock(&mutex_);
    if (const auto found = by_id_.find(id); found != by_id_.end()) return found->second;
    lock.Unlock();  // reading may wait for the disk
    const std::string_view bytes = read();
    if (DictionaryIdOf(bytes) != id) return nullptr;
    PreparedDictionary prepared(ZSTD_createDDict(bytes.data(), bytes.size()), ZSTD_freeDDict);
    if (prepared == nullptr) return nullptr;
    lock.Lock();
    if (by_id_.size() == kDictionariesMax) {
      by_id_.erase(std::next(by_id_.begin(), static_cast<ptrdiff_t>(++evictions_ % by_id_.size())));
    }
    return by_id_[id] = prepared;
  }

 private:
  Mutex mutex_;
  std::unordered_map<uint64_t, PreparedDictionary> by_id_ TRIFECTA_GUARDED_BY(mutex_);
  size_t evictions_ TRIFECTA_GUARDED_BY(mutex_) = 0;
};

struct ThreadDecoder {
  ThreadDecoder() {
    if (context == nullptr) throw std::bad_alloc();
  }

  std::shared_ptr<ZSTD_DCtx> context{ZSTD_createDCtx(), ZSTD_freeDCtx};
  uint64_t id = 0;  // of the dictionary that was used last
  PreparedDictionary dictionary;
  std::string frame;
  // Uninitialized, so it takes only the memory that values have needed.
  std::unique_ptr<char[]> value = std::make_unique_for_overwrite<char[]>(kCompressibleBytesMax);
};

}  // namespace

uint64_t DictionaryIdOf(std::string_view dictionary) {
  return uint64_t{Crc32c(dictionary)} << 32 |
         ZSTD_getDictID_fromDict(dictionary.data(), dictionary.size());
}

Value DecompressValue(std::string_view stored, uint64_t dictionary_id,
                      const std::function<std::string_view()>& read_dictionary) {
  // The magic number, no optional fields, and a window of 128 KiB.
  constexpr std::string_view kFrameHeader("\x28\xb5\x2f\xfd\x00\x38", 6);
  static DictionaryCache& cache = *new DictionaryCache;  // threads may outlive main
  thread_local ThreadDecoder own;
  if (own.id != dictionary_id || own.dictionary == nullptr) {
    own.dictionary = cache.Get(dictionary_id, read_dictionary);
    own.id = dictionary_id;
    if (own.dictionary == nullptr) return {};
  }
  own.frame.assign(kFrameHeader).append(BlockHeaderOf(stored.size())).append(stored);
  const size_t size =
      ZSTD_decompress_usingDDict(own.context.get(), own.value.get(), kCompressibleBytesMax,
                                 own.frame.data(), own.frame.size(), own.dictionary.get());
  return ZSTD_isError(size) != 0 ? Value() : Value({own.value.get(), size});
}

}  // namespace trifecta::storage
