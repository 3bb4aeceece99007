// Inputs as the tool reads them: gzip data unpacks the same in whatever pieces it comes, and lines
// are cut the same.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/load/input.h"
#include "storage/format/inflater.h"
#include "storage/format/line_reader.h"

namespace {

using namespace trifecta;  // NOLINT: the target is about nothing else

// The plain bytes, and whether the data was sound.
std::pair<std::string, bool> Unpack(std::string_view packed, size_t piece, size_t room) {
  constexpr size_t kPlainMax = 1 << 20;
  Inflater inflater;
  std::vector<char> output(room);
  std::string plain;
  while (!packed.empty() && plain.size() < kPlainMax) {
    std::string_view some = packed.substr(0, piece);
    packed.remove_prefix(some.size());
    while (plain.size() < kPlainMax) {
      const auto count = inflater.Decompress(&some, output);
      if (!count.ok()) return {plain, false};
      if (*count == 0) break;
      plain.append(output.data(), *count);
    }
  }
  if (plain.size() >= kPlainMax) return {"a bomb", false};
  return {plain, inflater.CheckEnd().ok()};
}

// Bytes in pieces of a size.
class Pieces : public cmd::Input {
 public:
  Pieces(std::string_view bytes, size_t piece)
      : Input("fuzz", -1, 0), rest_(bytes), piece_(piece) {}
  Result<std::string_view> Read() override {
    const std::string_view some = rest_.substr(0, piece_);
    rest_.remove_prefix(some.size());
    return some;
  }

 private:
  std::string_view rest_;
  const size_t piece_;
};

std::vector<std::string> LinesOf(std::string_view bytes, size_t piece) {
  Pieces input(bytes, piece);
  LineReader reader(input.source(), '\n');
  std::vector<std::string> lines;
  Line line;
  while (reader.Next(&line)) {
    lines.emplace_back(line.text);
    if (line.number != lines.size()) std::abort();
  }
  return lines;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (Unpack(bytes, 1, 3) != Unpack(bytes, size + 1, 4'096)) std::abort();
  const std::vector<std::string> lines = LinesOf(bytes, size + 1);
  if (LinesOf(bytes, 1) != lines || LinesOf(bytes, 5) != lines) std::abort();
  return 0;
}
