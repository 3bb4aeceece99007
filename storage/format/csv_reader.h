// Splits delimited text (RFC 4180) into rows and cells with libcsv, in bounded memory.
//
// A malformed row costs one line: if a quote does not close properly, the row's first line is
// parsed alone, and reading continues with the next.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/format/byte_source.h"

struct csv_parser;

namespace trifecta {

inline constexpr size_t kRowBytesMax = size_t{1} << 20;
// The separator of a table with one column. UTF-8 never has this byte.
inline constexpr char kNoSeparator = '\xfe';

// Most programs that separate cells with tabs or spaces give quotes no meaning.
constexpr bool HasBareQuotes(char separator) { return separator == '\t' || separator == ' '; }

struct CsvRow {
  std::vector<std::string_view> cells;  // without quotes, or the spaces around them
  std::string_view text;                // as it is in the input, without the last newline
  uint64_t line = 0, last_line = 0;     // from 1
  bool unterminated = false;            // the input ends within this row
  bool overlong = false;                // then `text` is empty
  Status problem;                       // then there are no cells

  bool is_blank() const;
};

// One thread.
class CsvReader {
 public:
  CsvReader(ByteSource source, char separator);

  // False at the end, and after a failure of the source: see status().
  bool Next();
  // Replaces the row, which has no problem, by its first line, as if its quotes had not closed.
  void RereadFirstLine();
  // Valid until the next call of Next.
  const CsvRow& row() const { return row_; }
  const Status& status() const { return status_; }

  // If set, receives a line longer than kRowBytesMax in pieces, before Next returns it.
  std::function<void(std::string_view piece)> on_overlong;

 private:
  enum class Quotes { kStrict, kLenient, kIgnored };
  enum class Parsed { kComplete, kOpen, kMalformed };
  struct FreeParser {
    void operator()(csv_parser* parser) const;
  };

  std::string_view unread() const { return std::string_view(buffer_).substr(begin_); }
  bool Refill();
  // The offset in unread() at which the line that has offset `from` ends. It is above kRowBytesMax
  // if the line does not end before that.
  size_t EndOfLine(size_t from);
  void SkipOverlongLine();
  // Returns the row's length.
  size_t ParseRow(size_t first_length);
  void ParseAlone(size_t length);
  std::string_view FirstLine(size_t length) const;
  void TakeRow(size_t length);
  void Restart(Quotes quotes);
  Parsed ParseLine(std::string_view line);

  const ByteSource source_;
  const char separator_;
  std::unique_ptr<csv_parser, FreeParser> parser_;
  std::string buffer_;
  size_t begin_ = 0;
  bool ended_ = false;
  std::string cell_bytes_;
  std::vector<size_t> cell_ends_;
  bool complete_ = false;
  CsvRow row_;
  Status status_;
};

}  // namespace trifecta
