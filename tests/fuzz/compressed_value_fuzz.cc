// Any bytes as a value round-trip through compression. As a stored value or a dictionary, they
// decode within bounds or not at all.
#include <cstdlib>
#include <string>
#include <vector>

#include "storage/base/limits.h"
#include "storage/tablet/value_decoder.h"
#include "storage/tablet/value_encoder.h"

namespace trifecta::storage {
namespace {

std::string DictionaryOfUrls() {
  std::vector<std::string> sample(200);
  for (size_t i = 0; i < sample.size(); ++i)
    sample[i] = "https://shop.example/products/" + std::to_string(i * i);
  return TrainDictionary(sample, 1'024);
}

Value DecodeBy(std::string_view dictionary, std::string_view stored) {
  Value value = DecompressValue(stored, DictionaryIdOf(dictionary), [&] { return dictionary; });
  if (value.size() > kEntryValueBytesMax) std::abort();
  return value;
}

void Fuzz(std::string_view bytes) {
  static const std::string dictionary = DictionaryOfUrls();
  static ValueEncoder encoder(dictionary);
  const std::string_view stored = encoder.Compress(bytes);
  if (!stored.empty() && DecodeBy(dictionary, stored).bytes() != bytes) std::abort();
  DecodeBy(dictionary, bytes);
  DecodeBy(bytes, stored);
}

}  // namespace
}  // namespace trifecta::storage

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size <= trifecta::kEntryValueBytesMax)
    trifecta::storage::Fuzz({reinterpret_cast<const char*>(data), size});
  return 0;
}
