#include "storage/import/table_shape.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/csv_reader.h"
#include "storage/import/public_columns.h"
#include "storage/record/column_names.h"
#include "storage/record/weight_column.h"

namespace trifecta {
namespace {

constexpr size_t kSampledRows = 500;
// A header is looked for in so many rows, not counting comments and blank lines.
constexpr size_t kHeaderRowsMax = 50;
// Even a short table may have so many lines above it.
constexpr size_t kTitlesMin = 3;
// Fewer rows may be alike by accident.
constexpr size_t kConvincingRows = 10;

struct SampleRow {
  std::vector<std::string> cells;
  std::string text;
  uint64_t line = 0, last_line = 0;
  size_t filled = 0;
  bool has_figure = false;

  // "#hashtag" may be a word, and "#,query" a header.
  bool is_comment() const {
    if (cells.empty() || !cells[0].starts_with('#')) return false;
    if (cells[0].ends_with('#') && text.starts_with(cells[0] + ' ')) return true;
    return filled == 1 ? cells.size() > 1 || !IsTag() : cells[0].starts_with("# ") && !has_figure;
  }
  bool is_quoted() const { return text.starts_with('"') && !cells.empty(); }

 private:
  bool IsTag() const { return cells[0].find_first_of(" #-=", 1) != 1 && cells[0].size() > 1; }
};

template <typename Predicate>
size_t CountRows(std::span<const SampleRow> rows, const Predicate& predicate) {
  return static_cast<size_t>(std::ranges::count_if(rows, predicate));
}

template <typename Predicate>
bool HasCell(const SampleRow& row, const Predicate& predicate) {
  return std::ranges::any_of(row.cells, predicate);
}

bool IsPlainName(std::string_view cell) {
  return std::ranges::all_of(cell, [](char c) {
    return c == '_' || c == ' ' || static_cast<uint8_t>(c) >= 0x80 ||
           (LowerCase(c) >= 'a' && LowerCase(c) <= 'z');
  });
}

// "Symbol" or "product_id", but not "Madrid" or "Allen key".
bool NamesKeys(std::string_view cell) {
  const std::string words = WordsOfName(cell);
  if (words == "id" || words.ends_with(" id")) return cell != "ID";  // which is also Indonesia
  return MatchIdName(cell) != NameMatch::kNone && !words.ends_with("id") &&
         words.find(' ') == std::string::npos;
}

// "Product name", but not "Brand name".
bool NamesRecordText(std::string_view cell) {
  return MatchWordName(cell) == NameMatch::kLastWord && NamesOwnText(cell, "");
}

// Whether a cell above numbers names them, and is not a missing or malformed one.
bool NamesNumbers(std::string_view cell) {
  constexpr std::array<std::string_view, 7> kMissing = {"n/a",  "na",  "nan", "null",
                                                        "none", "inf", "\\n"};
  const bool has_wide_digit = cell.substr(0, 3) >= "\uff10" && cell.substr(0, 3) <= "\uff19";
  return !cell.empty() && cell.find_first_of("0123456789+-.#?") != 0 && !IsFigure(cell) &&
         !has_wide_digit && std::ranges::find(kMissing, LowerCase(cell)) == kMissing.end();
}

ColumnSample SampleColumn(std::span<const SampleRow> rows, size_t index) {
  ColumnSample column;
  WeightColumn weights;
  std::set<std::string_view> distinct;
  std::optional<uint64_t> previous;
  size_t successors = 0;
  for (const SampleRow& row : rows) {
    if (index >= row.cells.size() || row.cells[index].empty()) continue;
    if (row.cells.size() == 1 && rows.back().cells.size() > 1) continue;  // a heading
    const std::string& cell = row.cells[index];
    if (column.filled++ == 0) column.example = cell;
    distinct.insert(cell);
    column.links += IsLink(cell) ? 1 : 0;
    if (!IsFigure(cell)) continue;
    ++column.figures;
    column.weights += weights.Parse(cell).ok() ? 1 : 0;
    const std::optional<uint64_t> number =
        ParseDecimal<uint64_t>(std::string_view(cell).substr(0, cell.size() - cell.ends_with('.')));
    successors += number && previous && *number == *previous + 1 ? 1 : 0;
    previous = number;
  }
  column.distinct = distinct.size();
  column.is_row_number = successors > 1 && successors + 1 == column.filled;
  return column;
}

// A sample as it reads with one separator.
class Reading {
 public:
  Reading(std::string_view sample, char separator, const TableHints& hints)
      : hints_(hints), separator_(separator) {
    ReadRows(sample);
    FindWidth();
    FindHeader();
    body_ = std::span(rows_).subspan(header_ != nullptr ? header_ - rows_.data() + 1 : 0);
    fitting_ = CountRows(body_, [this](const SampleRow& row) { return Fits(row); });
  }
  Reading(const Reading&) = delete;
  Reading& operator=(const Reading&) = delete;

  // Of several separators, the greatest is the right one.
  auto Score() const { return std::tuple(is_named_, fitting_ + (header_ != nullptr ? 1 : 0)); }

  bool IsTable(DumpLikeness likeness) const {
    if (separator_ == kNoSeparator) return IsOneColumn(likeness);
    if (width_ < 2) return false;
    if ((hints_.fears_lines && IsDivided()) || HasTargets()) return true;
    if (likeness != DumpLikeness::kNone && !(hints_.fears_lines && is_named_) &&
        !std::ranges::all_of(rows_, [this](const auto& row) { return Fits(row); })) {
      return false;
    }
    if (separator_ == ' ') return IsFrequencyDictionary();
    // Stray quotes may have joined all rows into one of another width.
    const bool is_joined = body_.size() == 1 && body_[0].last_line > body_[0].line;
    if (is_named_ && (body_.empty() || fitting_ > 0 || is_joined)) return true;
    const bool most_fit = fitting_ * 2 > body_.size();
    if (header_ != nullptr && most_fit) return true;
    // Short reports have nearly as many headings as rows.
    const bool is_report = fitting_ > 1 && fitting_ * 3 >= body_.size();
    if (separator_ == '\t') {
      const bool is_ragged =
          fitting_ + kTitlesMin < body_.size() && fitting_ * 10 < body_.size() * 9;
      return most_fit && !IsWeightedList(likeness) &&
             (!is_ragged || hints_.evidence == TableHints::kCertain);
    }
    if (hints_.evidence == TableHints::kCertain && most_fit) return true;
    const bool has_file_name = hints_.evidence != TableHints::kNone;
    if (likeness != DumpLikeness::kNone && !has_file_name && IsProse()) return false;
    if ((most_fit || is_report || has_file_name) && EndsWithFigures()) return true;
    if (!most_fit) return false;
    if (BeginsWithCounts()) return true;
    if (std::ranges::any_of(body_, [this](const auto& row) { return HasQuotedCell(row); })) {
      return true;
    }
    if (IsProse()) return false;
    return has_file_name ||
           (fitting_ >= kConvincingRows && (width_ > 2 || SampleColumn(body_, 0).is_row_number));
  }

  TableShape Shape(DumpLikeness likeness = DumpLikeness::kNone) const {
    const bool may_be_list = hints_.evidence == TableHints::kNone && separator_ != '\t' &&
                             (likeness != DumpLikeness::kNone || IsProse() || MostAreNumbers());
    TableShape shape{.separator = separator_,
                     .has_header = header_ != nullptr,
                     .is_regular = fitting_ == body_.size() && !may_be_list,
                     .columns = {}};
    const uint64_t top = header_ != nullptr ? header_->line : rows_.empty() ? 1 : rows_[0].line;
    shape.has_comments = first_comment_ < top || HasTargets();
    shape.is_header_certain = is_header_certain_;
    shape.lines_above = top - 1;
    const size_t shorter = CountRows(body_, [this](const SampleRow& row) {
      return row.cells.size() > 1 && row.cells.size() < width_;
    });
    const bool has_trimmed_rows = shorter > 2 && shorter * 10 > body_.size();
    shape.full_width = has_trimmed_rows ? 0 : width_;
    shape.first_line = header_ != nullptr ? header_->last_line + 1 : top;
    size_t count = header_ != nullptr ? header_->cells.size() : width_;
    // Only some redirects have a status.
    for (const SampleRow& row : separator_ == ' ' && HasTargets() ? body_ : body_.first(0))
      count = std::max(count, row.cells.size());
    for (size_t i = 0; i < count; ++i) {
      shape.columns.push_back(SampleColumn(body_, i));
      if (header_ != nullptr)
        shape.columns.back().name = i < header_->cells.size() ? header_->cells[i] : "";
    }
    return shape;
  }

 private:
  void ReadRows(std::string_view sample) {
    CsvReader reader(SourceOf(sample), separator_);
    while (rows_.size() < kSampledRows && reader.Next()) {
      const CsvRow& read = reader.row();
      if (read.is_blank() || (read.line == 1 && read.text.starts_with("sep="))) continue;
      SampleRow row{{read.cells.begin(), read.cells.end()},
                    std::string(read.text),
                    read.line,
                    read.last_line};
      for (std::string& cell : row.cells) cell = std::string(Renamed(hints_.renames, cell));
      for (const std::string_view cell : read.cells) {
        row.filled += cell.empty() ? 0 : 1;
        row.has_figure |= IsFigure(cell);
      }
      const bool follows_comments = rows_.empty() && first_comment_ != UINT64_MAX;
      if (row.is_comment() || (follows_comments && row.text.starts_with('#') && !row.has_figure &&
                               !HasName(row, MatchWordName))) {
        first_comment_ = std::min(first_comment_, row.line);
      } else {
        rows_.push_back(std::move(row));
      }
    }
  }

  // The most common number of cells.
  void FindWidth() {
    std::map<size_t, size_t> counts;
    for (const SampleRow& row : rows_) ++counts[row.cells.size()];
    size_t most = 0;
    for (const auto& [width, count] : counts) {
      if (width < 2 || count < most) continue;
      width_ = width;
      most = count;
    }
  }

  bool Fits(const SampleRow& row) const { return row.cells.size() == width_; }
  // Spreadsheets pad a title with empty cells.
  bool IsFull(const SampleRow& row) const {
    return row.cells.size() >= width_ && row.filled >= std::min<size_t>(width_, 2);
  }

  static bool HasName(const SampleRow& row, NameMatch (*match)(std::string_view)) {
    return HasCell(row, [match](const auto& cell) { return match(cell) == NameMatch::kWhole; });
  }

  enum Naming { kUnnamed, kOneName, kBothNames, kExpectedNames };
  Naming NamingOf(const SampleRow& row) const {
    const auto has = [&](const std::string& name) {
      return HasCell(row, [&](const std::string& cell) { return IsSameName(cell, name); });
    };
    if (!hints_.names.empty() && std::ranges::all_of(hints_.names, has)) return kExpectedNames;
    if (row.has_figure || (row.filled < 2 && width_ > 1)) return kUnnamed;
    const bool has_id =
        hints_.items && row.filled > 1 &&
        (!FindIdName(std::span(row.cells).first(1)).empty() || HasCell(row, NamesRecordText) ||
         (&row == rows_.data() && (HasCell(row, NamesKeys) || NamesCatalogColumns(row.cells))));
    const bool has_word =
        has_id || HasName(row, MatchWordName) || std::ranges::any_of(hints_.names, has);
    const bool has_weight = width_ > 1 && HasCell(row, [](const std::string& cell) {
                              return MatchWeightName(cell) != NameMatch::kNone;
                            });
    return has_word && has_weight ? kBothNames : has_word ? kOneName : kUnnamed;
  }

  void FindHeader() {
    // More rows than this above a header are data, not the properties of a report.
    constexpr size_t kPropertiesMax = 8;
    Naming best = kUnnamed;
    size_t full = 0;
    for (size_t i = 0; i < std::min(rows_.size(), kHeaderRowsMax) && full <= kPropertiesMax; ++i) {
      const SampleRow& row = rows_[i];
      const bool follows_row =
          i > 0 && rows_[i - 1].last_line + 1 == row.line && IsFull(rows_[i - 1]);
      const Naming needed = !follows_row              ? kOneName
                            : rows_[i - 1].has_figure ? kExpectedNames
                                                      : kBothNames;
      // "Name, The" above "Matrix, The" is a word.
      const bool recurs = row.filled > 1 && i + 1 < rows_.size() && rows_[i + 1].cells.size() > 1 &&
                          !row.cells[1].empty() && rows_[i + 1].cells[1] == row.cells[1] &&
                          rows_[i + 1].cells != row.cells;
      // The cells of a header may be merged over two rows.
      const bool is_merged = recurs && hints_.items && HasName(rows_[i + 1], MatchWordName);
      const Naming naming = recurs && !is_merged && hints_.names.empty() ? kUnnamed : NamingOf(row);
      // A title may equal a name, so a wider row with the same names is preferred.
      const bool is_better = naming > best || (naming == best && header_ != nullptr &&
                                               !IsFull(*header_) && IsFull(row));
      if (naming >= needed && is_better) {
        best = naming;
        header_ = &row;
      }
      full += IsFull(row) ? 1 : 0;
    }
    is_named_ = header_ != nullptr;
    if (!is_named_ && width_ > 1) FindHeaderByCells();
  }

  void FindHeaderByCells() {
    const auto first = std::ranges::find_if(rows_, [this](const auto& row) { return IsFull(row); });
    if (first == rows_.end()) return;
    const std::span<const SampleRow> below(first + 1, rows_.end());
    if (static_cast<size_t>(first - rows_.begin()) > std::max(kTitlesMin, below.size())) return;
    // "N,N-dimethylaniline" above "1,2-dichloroethane" is not a header.
    const bool is_plain = std::ranges::all_of(first->cells, IsPlainName);
    size_t named = 0, unnamed = 0;
    for (size_t i = is_plain ? 0 : 1; i < width_; ++i) {
      const ColumnSample column = SampleColumn(below, i);
      if (column.has_links()) ++(IsPlainName(first->cells[i]) && is_plain ? named : unnamed);
      if (!column.has_figures()) continue;
      // "lamp,many" may as well be a row.
      is_header_certain_ = width_ > 2 || first->cells[i].empty() || first->cells[i][0] < 'a' ||
                           first->cells[i][0] > 'z';
      named += NamesNumbers(first->cells[i]) ? 1 : 0;
      unnamed += IsFigure(first->cells[i]) ? 1 : 0;
    }
    if (named > unnamed || (hints_.guesses_header && IsUnlikeRows(*first, below)))
      header_ = &*first;
  }

  // Whether a record would rarely have only cells that occur once in their columns, as `first` has.
  // In a list of songs, "Artist" occurs once, while most artists repeat.
  bool IsUnlikeRows(const SampleRow& first, std::span<const SampleRow> below) const {
    constexpr double kChanceMax = 0.2;
    if (first.has_figure || below.size() < kConvincingRows || hints_.evidence == TableHints::kNone)
      return false;
    std::vector<bool> has_repeat(below.size());
    for (size_t i = 0; i < width_; ++i) {
      const auto cell = [i](const SampleRow& row) {
        return i < row.cells.size() ? std::string_view(row.cells[i]) : "";
      };
      std::map<std::string_view, size_t> counts;
      for (const SampleRow& row : below) ++counts[cell(row)];
      counts[""] = 0;
      if (counts[cell(first)] > 0) return false;
      for (size_t row = 0; row < below.size(); ++row)
        has_repeat[row] = has_repeat[row] || counts[cell(below[row])] > 1;
    }
    return static_cast<double>(std::ranges::count(has_repeat, false)) <=
           kChanceMax * static_cast<double>(below.size());
  }

  // Whether the rows lead somewhere, as those of short links and redirects do. With spaces between
  // the cells, that takes two links, since a word may end with one.
  bool HasTargets() const {
    const auto has_target = [this](const SampleRow& row) {
      return separator_ == ' ' ? std::ranges::count_if(row.cells, IsLink) > 1
                               : row.cells.size() > 1 && IsLink(row.cells[1]);
    };
    return CountRows(body_, has_target) * 2 > body_.size();
  }

  // A tab needs no such rule, since no text may have one.
  bool IsDivided() const {
    const auto has_cells = [](const SampleRow& row) { return row.cells.size() > 1; };
    return hints_.evidence != TableHints::kNone && separator_ != '\t' && separator_ != ' ' &&
           CountRows(rows_, has_cells) * 2 > rows_.size();
  }

  bool HasQuotedCell(const SampleRow& row) const {
    return Fits(row) &&
           (row.text.find({separator_, '"'}) != std::string::npos ||
            (row.is_quoted() && row.text.find({'"', separator_}) != std::string::npos));
  }

  // Prose has a space after its commas: "Paris, TX".
  bool IsProse() const {
    const std::string prose = {separator_, ' '};
    return CountRows(body_,
                     [&](const SampleRow& row) {
                       return Fits(row) && row.text.find(prose) == row.text.find(separator_);
                     }) *
               2 >=
           fitting_;
  }

  // Whether the last comma stands between digits, as in "cars under 10,000".
  bool IsWithinNumber(const SampleRow& row) const {
    const size_t comma = row.text.rfind(',');
    return separator_ == ',' && comma > 0 && comma < row.text.size() &&
           row.text[comma - 1] >= '0' && row.text[comma - 1] <= '9';
  }
  bool MostAreNumbers() const {
    return CountRows(body_, [this](const auto& row) { return IsWithinNumber(row); }) * 2 > fitting_;
  }

  // "lamp,900", but not "10,000".
  bool EndsWithFigures() const {
    const size_t rows = CountRows(body_, [this](const SampleRow& row) {
      const std::string_view last_word = std::string_view(row.text).substr(row.text.rfind(' ') + 1);
      return Fits(row) && IsFigure(row.cells.back()) &&
             !(IsWithinNumber(row) && WeightColumn().Parse(Trim(last_word)).ok());
    });
    const size_t filled = CountRows(
        body_, [this](const SampleRow& row) { return Fits(row) && !row.cells.back().empty(); });
    return rows * 2 > filled;
  }

  // "900,lamp", but not "1,2-dichloroethane".
  bool BeginsWithCounts() const {
    const size_t rows = CountRows(body_, [this](const SampleRow& row) {
      return Fits(row) && ParseDecimal<uint64_t>(row.cells[0]) &&
             row.text.find_first_of(" 0123456789", row.cells[0].size()) != row.cells[0].size() + 1;
    });
    return rows > 1 && rows * 2 > body_.size();
  }

  // Whether the quotes around first cells are those of CSV, and not part of the words.
  bool HasCsvQuotes(DumpLikeness likeness) const {
    const auto is_quoted = [](const SampleRow& row) {
      return row.is_quoted() && !row.text.starts_with(row.cells[0]);
    };
    const size_t quoted = CountRows(body_, is_quoted);
    if (quoted == 0) return false;
    if (quoted == body_.size()) return true;
    if (likeness == DumpLikeness::kWeighted) return false;
    if (hints_.evidence != TableHints::kNone) return true;
    if (likeness == DumpLikeness::kSorted) return false;
    // A program quotes all cells, or those with a comma or a quote.
    const auto needs_quotes = [](const SampleRow& row) {
      return row.cells.empty() || row.cells[0].find_first_of(",\"") != std::string::npos;
    };
    return quoted * 2 > body_.size() || std::ranges::all_of(body_, [&](const SampleRow& row) {
             return is_quoted(row) == needs_quotes(row);
           });
  }

  bool IsWeightedList(DumpLikeness likeness) const {
    return width_ == 2 && hints_.evidence != TableHints::kCertain &&
           !SampleColumn(body_, 1).has_text() && !HasCsvQuotes(likeness);
  }

  bool IsOneColumn(DumpLikeness likeness) const {
    if (hints_.evidence == TableHints::kCertain) return true;
    const size_t weighted =
        CountRows(rows_, [](const auto& row) { return row.text.find('\t') != std::string::npos; });
    return weighted == 0 &&
           ((is_named_ && hints_.evidence == TableHints::kFileName) || HasCsvQuotes(likeness));
  }

  // "lamp 900 n", or "en Lamp 900 0" as in Wikipedia's page views.
  bool IsFrequencyDictionary() const {
    constexpr size_t kTagBytesMax = 2;
    if (width_ < 3) return false;
    const size_t rows = CountRows(body_, [this](const SampleRow& row) {
      const bool ends_well = Fits(row) && (row.cells.back().size() <= kTagBytesMax ||
                                           ParseDecimal<uint64_t>(row.cells.back()));
      return ends_well && !row.cells[0].empty() && ParseDecimal<uint64_t>(row.cells[width_ - 2]) &&
             !IsFigure(row.text);
    });
    return rows > 1 && rows * 5 > body_.size() * 3;
  }

  const TableHints& hints_;
  const char separator_;
  std::vector<SampleRow> rows_;
  uint64_t first_comment_ = UINT64_MAX;
  size_t width_ = 1;
  const SampleRow* header_ = nullptr;
  bool is_header_certain_ = true;
  bool is_named_ = false;  // the header has usual or expected names
  std::span<const SampleRow> body_;
  size_t fitting_ = 0;  // rows of `body_` that have `width_` cells
};

// Excel reads the separator from a first line such as "sep=;".
char DeclaredSeparator(std::string_view sample) {
  constexpr std::string_view kPrefix = "sep=";
  std::string_view line = sample.substr(0, sample.find('\n'));
  if (line.ends_with('\r')) line.remove_suffix(1);
  const bool declares = line.size() == kPrefix.size() + 1 && line.starts_with(kPrefix) &&
                        std::string_view(",;|\t:").find(line.back()) != std::string_view::npos;
  return declares ? line.back() : '\0';
}

}  // namespace

std::vector<std::string> TableShape::FieldNames() const {
  std::map<std::string_view, size_t> uses;
  for (const ColumnSample& column : columns) ++uses[column.name];
  std::vector<std::string> fields;
  for (const ColumnSample& column : columns) {
    const bool is_usable = ValidateWord(column.name).ok() && uses[column.name] == 1;
    fields.push_back(is_usable ? column.name : StrCat(fields.size() + 1));
  }
  return fields;
}

std::vector<std::string> TableShape::Names() const {
  std::vector<std::string> names(columns.size());
  std::ranges::transform(columns, names.begin(), &ColumnSample::name);
  return names;
}

bool IsLink(std::string_view cell) {
  return (cell.starts_with('/') || cell.find("://") < cell.find_first_of("/ ")) &&
         cell.find(' ') == std::string_view::npos;
}

bool HasFigureAfterTab(std::string_view line) {
  const size_t tab = line.find('\t');
  return tab != std::string_view::npos && IsFigure(line.substr(tab + 1));
}

bool HasTightSeparator(std::string_view line) {
  const size_t separator = line.find_first_of(",;|");
  return separator < line.size() - 1 && line[separator + 1] != ' ';
}

std::vector<std::string_view> FilledLines(std::string_view text, size_t count) {
  std::vector<std::string_view> lines;
  while (!text.empty() && lines.size() < count) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (!line.empty()) lines.push_back(line);
  }
  return lines;
}

DumpLikeness LikenessToDump(std::string_view sample) {
  if (!sample.ends_with('\n')) return DumpLikeness::kNone;
  bool is_weighted = true;
  std::string_view previous;
  while (!sample.empty()) {
    const std::string_view line = sample.substr(0, sample.find('\n'));
    sample.remove_prefix(line.size() + 1);
    const std::string_view word = line.substr(0, line.find('\t'));
    const bool has_weight = word.size() < line.size();
    if (word <= previous || line.ends_with('\r') ||
        (has_weight && !ParseDecimal<uint64_t>(line.substr(word.size() + 1)))) {
      return DumpLikeness::kNone;
    }
    is_weighted &= has_weight;
    previous = word;
  }
  return is_weighted ? DumpLikeness::kWeighted : DumpLikeness::kSorted;
}

std::optional<TableShape> DetectTable(std::string_view sample, const TableHints& hints) {
  if (const char separator = hints.separator != 0 ? hints.separator : DeclaredSeparator(sample)) {
    return Reading(sample, separator, hints).Shape();
  }
  const DumpLikeness likeness =
      hints.evidence == TableHints::kCertain ? DumpLikeness::kNone : LikenessToDump(sample);
  const std::vector<std::string_view> lines = FilledLines(sample, kSampledRows);
  // The words of a list with weights may contain any other separator.
  const bool has_weights = std::ranges::count_if(lines, HasFigureAfterTab) * 2 > std::ssize(lines);
  std::optional<TableShape> shape;
  std::tuple<bool, size_t> best;
  for (const char separator : {'\t', ';', ',', '|', ' ', kNoSeparator}) {
    const bool is_last_resort = separator == ' ' || separator == kNoSeparator;
    if ((shape && is_last_resort) || (has_weights && separator != '\t')) break;
    if (separator != kNoSeparator && sample.find(separator) == std::string_view::npos) continue;
    const Reading reading(sample, separator, hints);
    if ((shape && reading.Score() <= best) || !reading.IsTable(likeness)) continue;
    shape = reading.Shape(likeness);
    best = reading.Score();
  }
  if (!shape && hints.evidence == TableHints::kCertain) return Reading(sample, '\t', hints).Shape();
  return shape;
}

}  // namespace trifecta
