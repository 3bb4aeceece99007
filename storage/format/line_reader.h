// Cuts an input into lines and counts them, in one pass. A line that lies within one piece of the
// input is not copied.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/format/byte_source.h"
#include "storage/format/line.h"

namespace trifecta {

class LineReader {
 public:
  // `terminator` ends a line: '\n' or '\0'. Nothing else is removed: a word may begin with U+FEFF.
  LineReader(ByteSource source, char terminator, size_t bytes_max = kLineBytesMax)
      : source_(std::move(source)), terminator_(terminator), bytes_max_(bytes_max) {}

  // The next line, valid until the next call. False at the end, and on a failure: see status().
  bool Next(Line* line);
  const Status& status() const { return status_; }

  // Called with all bytes of an overlong line, piece by piece, before Next gives it; may be empty.
  std::function<void(std::string_view piece)> on_overlong;

 private:
  bool Refill();
  bool NextAcrossPieces(Line* line);
  void Grow(std::string_view bytes);

  const ByteSource source_;
  const char terminator_;
  const size_t bytes_max_;
  std::string_view piece_;  // what is left of the input's last piece
  std::string begun_;       // a line that began in an earlier piece, at most bytes_max_
  uint64_t begun_bytes_ = 0;
  uint64_t number_ = 0;
  Status status_;
};

}  // namespace trifecta
