// Bulk bodies: whatever arrives, in whatever pieces, gives the same lines, and reading ends.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

#include "daemon/api/bulk/bulk_body.h"
#include "daemon/api/decompressing_reader.h"
#include "storage/import/importer.h"

namespace {

using trifecta::FileFormat;
using trifecta::Result;
using trifecta::daemon::BodyCoding;

class Pieces : public trifecta::net::BodyReader {
 public:
  Pieces(std::string_view bytes, size_t piece) : rest_(bytes), piece_(piece) {}
  Result<size_t> Read(std::span<char> buffer) override {
    const size_t size = std::min({rest_.size(), piece_, buffer.size()});
    std::copy_n(rest_.data(), size, buffer.data());
    rest_.remove_prefix(size);
    return size;
  }

 private:
  std::string_view rest_;
  const size_t piece_;
};

// The lines found; a body that inflates to more than this is not worth the fuzzer's time.
constexpr uint64_t kLinesMax = 100'000;

struct Lines {
  std::vector<std::string> all;
  bool broken_off = false;
};

Lines Read(trifecta::net::BodyReader* body, FileFormat format) {
  Lines lines;
  trifecta::Importer importer({.format = format, .is_declared = true});
  importer.Begin(trifecta::daemon::SourceOfBody(body));
  while (lines.all.size() < kLinesMax && importer.Next()) {
    lines.all.push_back(std::to_string(importer.line().number) + ":" +
                        importer.problem().message());
    if (importer.outcome() == trifecta::Importer::kWrite) lines.all.back() += importer.key();
  }
  lines.broken_off = !importer.status().ok();
  return lines;
}

Lines LinesOf(std::string_view bytes, size_t piece, FileFormat format, BodyCoding coding) {
  Pieces body(bytes, piece);
  if (coding == BodyCoding::kNone) return Read(&body, format);
  trifecta::daemon::DecompressingReader plain(&body, coding);
  return Read(&plain, format);
}

}  // namespace

// The first byte says how the rest is read.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const FileFormat format = (data[0] & 1) != 0 ? FileFormat::kNdjson : FileFormat::kLines;
  constexpr BodyCoding kCodings[] = {BodyCoding::kNone, BodyCoding::kGzip, BodyCoding::kNone,
                                     BodyCoding::kZstd};
  const BodyCoding coding = kCodings[data[0] >> 1 & 3];
  const size_t piece = 1 + (data[0] >> 3);
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  Lines some = LinesOf(bytes, piece, format, coding);
  Lines other = LinesOf(bytes, SIZE_MAX, format, coding);
  // How much is handed out before damage depends on the pieces.
  const size_t both = std::min(some.all.size(), other.all.size());
  if (some.broken_off && coding == BodyCoding::kZstd) {
    some.all.resize(both);
    other.all.resize(both);
  }
  if (some.broken_off != other.broken_off || some.all != other.all) std::abort();
  return 0;
}
