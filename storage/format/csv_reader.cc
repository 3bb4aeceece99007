#include "storage/format/csv_reader.h"

#include <csv.h>

#include <algorithm>
#include <utility>

#include "storage/base/text.h"

namespace trifecta {

namespace {

std::vector<std::string> SplitAtBlanks(std::string_view line) {
  std::vector<std::string> parts;
  for (size_t end = 0, begin = 0; (begin = line.find_first_not_of(" \t\r", end)) < line.size();) {
    end = line.find_first_of(" \t\r", begin);
    parts.emplace_back(line.substr(begin, end - begin));
  }
  return parts;
}

}  // namespace

bool CsvRow::is_blank() const {
  return problem.ok() && std::ranges::all_of(cells, &std::string_view::empty);
}

void CsvReader::FreeParser::operator()(csv_parser* parser) const {
  csv_free(parser);
  delete parser;
}

CsvReader::CsvReader(ByteSource source, char separator)
    : source_(std::move(source)), separator_(separator), parser_(new csv_parser) {
  constexpr size_t kGrowthBytes = 4096;
  csv_init(parser_.get(), 0);
  csv_set_delim(parser_.get(), static_cast<unsigned char>(separator));
  csv_set_blk_size(parser_.get(), kGrowthBytes);
  csv_set_term_func(parser_.get(), [](unsigned char c) -> int { return c == '\n'; });
  csv_set_space_func(parser_.get(),
                     [](unsigned char c) -> int { return c == ' ' || c == '\t' || c == '\r'; });
}

bool CsvReader::Next() {
  size_t length = EndOfLine(0);
  if (unread().empty()) return false;
  row_.line = ++row_.last_line;
  row_.cells.clear();
  row_.text = {};
  if (!row_.problem.ok()) row_.problem = Status::Ok();
  row_.overlong = length > kRowBytesMax;
  if (row_.overlong) {
    SkipOverlongLine();
    row_.problem = InvalidArgument(StrCat("the row is longer than ", kRowBytesMax, " bytes"));
    return status_.ok();
  }
  length = ParseRow(length);
  if (!status_.ok()) return false;  // the row may be incomplete
  TakeRow(length);
  return true;
}

void CsvReader::RereadFirstLine() {
  begin_ = static_cast<size_t>(row_.text.data() - buffer_.data());
  const size_t length = std::min(row_.text.find('\n'), row_.text.size());
  row_.cells.clear();
  ParseAlone(length);
  TakeRow(length);
}

void CsvReader::TakeRow(size_t length) {
  row_.text = unread().substr(0, length);
  const bool ends_in_quotes = !row_.problem.ok() && ended_ && length + 1 == unread().size();
  row_.unterminated = length == unread().size() || ends_in_quotes;
  begin_ = std::min(buffer_.size(), begin_ + length + 1);
  if (!row_.problem.ok()) return;
  size_t cell_begin = 0;
  for (const size_t end : cell_ends_) {
    row_.cells.emplace_back(cell_bytes_.data() + cell_begin, end - cell_begin);
    cell_begin = end;
  }
}

bool CsvReader::Refill() {
  if (ended_) return false;
  const Result<std::string_view> piece = source_();
  status_ = piece.status();
  ended_ = !piece.ok() || piece->empty();
  if (!ended_) buffer_.erase(0, std::exchange(begin_, 0)).append(*piece);
  return !ended_;
}

size_t CsvReader::EndOfLine(size_t from) {
  while (true) {
    const size_t end = unread().find('\n', from);
    if (end != std::string_view::npos) return end;
    from = unread().size();
    if (from > kRowBytesMax || !Refill()) return from;
  }
}

void CsvReader::SkipOverlongLine() {
  do {
    const std::string_view piece = unread().substr(0, unread().find('\n'));
    if (on_overlong) on_overlong(piece);
    begin_ += piece.size();
  } while (unread().empty() && Refill());
  if (!unread().empty()) ++begin_;
}

std::string_view CsvReader::FirstLine(size_t length) const {
  // Files that were concatenated have a byte order mark each.
  const size_t mark = unread().starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0;
  return unread().substr(mark, length - mark);
}

size_t CsvReader::ParseRow(size_t first_length) {
  Restart(Quotes::kStrict);
  Parsed parsed = ParseLine(FirstLine(first_length));
  size_t length = first_length;
  while (parsed == Parsed::kOpen && length < unread().size()) {
    const size_t from = length + 1;
    length = EndOfLine(from);
    if (length > kRowBytesMax) break;
    parsed = ParseLine(unread().substr(from, length - from));
    ++row_.last_line;
  }
  if (parsed == Parsed::kComplete) return length;
  ParseAlone(first_length);
  return first_length;
}

void CsvReader::ParseAlone(size_t length) {
  row_.last_line = row_.line;
  Restart(HasBareQuotes(separator_) ? Quotes::kIgnored : Quotes::kLenient);
  if (ParseLine(FirstLine(length)) != Parsed::kComplete) {
    row_.problem = InvalidArgument(
        "a quoted cell is not closed; end it with a quote, and double the quotes within it");
  }
}

void CsvReader::Restart(Quotes quotes) {
  constexpr unsigned char kNoQuote = 0xff;
  csv_fini(parser_.get(), nullptr, nullptr, nullptr);
  csv_set_opts(parser_.get(), CSV_REPALL_NL | (quotes == Quotes::kStrict ? CSV_STRICT : 0));
  csv_set_quote(parser_.get(), quotes == Quotes::kIgnored ? kNoQuote : '"');
  cell_bytes_.clear();
  cell_ends_.clear();
  complete_ = false;
}

CsvReader::Parsed CsvReader::ParseLine(std::string_view line) {
  const auto on_cell = [](void* bytes, size_t size, void* self) {
    auto* const reader = static_cast<CsvReader*>(self);
    if (size > 0) reader->cell_bytes_.append(static_cast<const char*>(bytes), size);
    reader->cell_ends_.push_back(reader->cell_bytes_.size());
  };
  const auto on_row = [](int /*terminator*/, void* self) {
    static_cast<CsvReader*>(self)->complete_ = true;
  };
  // Columns are often aligned with further spaces.
  const std::string squeezed = separator_ == ' ' ? StrJoin(SplitAtBlanks(line), " ") : "";
  if (separator_ == ' ') line = squeezed;
  for (const std::string_view part : {line, std::string_view("\n")}) {
    if (csv_parse(parser_.get(), part.data(), part.size(), on_cell, on_row, this) != part.size()) {
      return Parsed::kMalformed;
    }
  }
  return complete_ ? Parsed::kComplete : Parsed::kOpen;
}

}  // namespace trifecta
