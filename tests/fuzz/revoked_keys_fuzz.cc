// A revoked_key_file is refused, or lists at most one signature for each line.
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "net/api/search_key.h"
#include "net/api/secret_file.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace trifecta;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto keys = net::ParseRevokedKeys(text);
  if (keys.ok() && keys->size() > net::AsciiLines(text).size()) std::abort();
  return 0;
}
