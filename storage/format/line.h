// One record of a file, as text: a line, a table's row or a JSON value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace trifecta {

// The usual limit of a line, which is also that of a bulk request.
inline constexpr size_t kLineBytesMax = size_t{1} << 20;

struct Line {
  std::string_view text;      // without its end; of an overlong line only the beginning
  uint64_t number = 0;        // from 1
  uint64_t bytes = 0;         // of the whole line
  uint64_t more = 0;          // further lines that a table's row takes
  bool unterminated = false;  // the input ends within this line
  // Longer than its reader keeps: it is handed over in pieces, so that memory stays flat.
  bool overlong() const { return bytes > text.size(); }
};

}  // namespace trifecta
