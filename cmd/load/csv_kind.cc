#include "cmd/load/csv_kind.h"

#include <algorithm>
#include <string>
#include <vector>

#include "cmd/load/text_line.h"
#include "net/http_text.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// The separator that each of the first lines has, where one has a quoted field beside it, as in
// "trial",3; else 0.
char QuotedSeparatorOf(std::span<const std::string_view> lines) {
  for (const char separator : {',', ';'}) {
    const std::string behind{'"', separator}, before{separator, '"'};
    const bool quoted = std::any_of(lines.begin(), lines.end(), [&](auto line) {
      return line.find(behind) != std::string_view::npos ||
             line.find(before) != std::string_view::npos;
    });
    const auto separates = [&](auto line) {
      return line.find(separator) != std::string_view::npos;
    };
    if (quoted && std::all_of(lines.begin(), lines.end(), separates)) return separator;
  }
  return 0;
}

// The fields of a line, without the quotes around them.
std::vector<std::string_view> FieldsOf(std::string_view line, char separator) {
  std::vector<std::string_view> fields;
  for (bool more = true; more;) {
    size_t end = line.find(separator);
    if (line.starts_with('"')) {
      const size_t quote = line.find(std::string{'"', separator}, 1);
      end = quote == std::string_view::npos ? quote : quote + 1;
    }
    std::string_view field = line.substr(0, end);
    more = end != std::string_view::npos;
    if (more) line.remove_prefix(end + 1);
    if (field.size() > 1 && field.front() == '"' && field.back() == '"') {
      field = field.substr(1, field.size() - 2);
    }
    fields.push_back(field);
  }
  return fields;
}

// "120", "-3" or "12.50".
bool IsNumber(std::string_view text) {
  return ParseDecimal<double>(text) && text.find_first_of("0123456789") != std::string_view::npos;
}

// What people call the column with what others search for, the likeliest first.
constexpr std::string_view kWordColumns[] = {"word", "name",  "title", "term",
                                             "text", "label", "query", "keyword"};

bool IsNamed(std::string_view field, std::string_view name) {
  return std::equal(field.begin(), field.end(), name.begin(), name.end(),
                    [](char c, char expected) { return (c | 0x20) == expected; });
}

// A name of a column, as people and databases give: without digits and punctuation, which chemical
// names have beside their commas.
bool IsColumnName(std::string_view field) {
  return !field.empty() && std::all_of(field.begin(), field.end(), [](char c) {
    return c == '_' || c == ' ' || static_cast<uint8_t>(c) >= 0x80 ||
           ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
  });
}

// What the columns of a table hold, by its first lines.
struct Columns {
  std::vector<std::string_view> first;  // the fields of the first line
  std::vector<bool> numbers;            // nothing else below the first line, and some there
  std::vector<bool> counts;             // these are whole

  bool EndsWith(const std::vector<bool>& kind) const {
    return first.size() > 1 && kind.size() == first.size() && kind.back();
  }
};

Columns ColumnsOf(std::span<const std::string_view> lines, char separator) {
  Columns columns{FieldsOf(lines[0], separator), {}, {}};
  std::vector<bool> filled(columns.first.size());
  columns.numbers = columns.counts = std::vector<bool>(columns.first.size(), true);
  for (const std::string_view line : lines.subspan(1)) {
    const std::vector<std::string_view> fields = FieldsOf(line, separator);
    for (size_t i = 0; i < std::min(fields.size(), filled.size()); ++i) {
      if (fields[i].empty()) continue;  // a database has no number there
      filled[i] = true;
      if (!IsNumber(fields[i])) columns.numbers[i] = false;
      if (!IsCount(fields[i])) columns.counts[i] = false;
    }
  }
  for (size_t i = 0; i < filled.size(); ++i) {
    if (!filled[i]) columns.numbers[i] = columns.counts[i] = false;
  }
  return columns;
}

// A number as reports print it: "900", "1,234.5", "+250%", "<1", "$12".
bool IsFigure(std::string_view text) {
  return text.find_first_not_of("0123456789 .,+-%<>$") == std::string_view::npos &&
         text.find_first_of("0123456789") != std::string_view::npos;
}

// A figure, perhaps at the end of a tuple: "900)".
bool IsCell(std::string_view field) {
  return IsFigure(field.substr(0, field.find_last_not_of(")] ") + 1));
}

// Whether a figure stands between other columns: "lamp   900  up", "lamp 900 n", "lamp，900".
bool HasInnerFigure(std::string_view line) {
  for (const std::string_view gap : {"  ", "\uff0c"}) {
    for (size_t at = line.find(gap); at != std::string_view::npos; at = line.find(gap, at + 1)) {
      const std::string_view rest = net::Trim(line.substr(at + gap.size()));
      if (IsFigure(rest.substr(0, std::min(rest.find(' '), rest.find(gap))))) return true;
    }
  }
  // A word, its count and a short tag, as in frequency dictionaries.
  constexpr size_t kTagBytesMax = 2;
  const std::vector<std::string_view> fields = FieldsOf(line, ' ');
  return fields.size() == 3 && IsCount(fields[1]) && fields[2].size() <= kTagBytesMax;
}

std::vector<std::string_view> FilledLinesOf(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.find_first_not_of(" \t") != std::string_view::npos) lines.push_back(line);
  }
  return lines;
}

// Joins the lines of each record that has a line break in a quoted cell. Such a record starts and
// ends with a line that has an odd number of quotes. The lines must be views of one text.
std::vector<std::string_view> RecordsOf(std::span<const std::string_view> lines, char separator) {
  const auto is_unbalanced = [](std::string_view line) {
    return std::count(line.begin(), line.end(), '"') % 2 == 1;
  };
  const std::string opening{separator, '"'}, closing{'"', separator};
  std::vector<std::string_view> records;
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    records.push_back(*line);
    const bool opens_later_cell = line->find(opening) != std::string_view::npos;
    if (!is_unbalanced(*line) || !(opens_later_cell || line->starts_with('"'))) continue;
    const auto last = std::find_if(line + 1, lines.end(), is_unbalanced);
    if (last == lines.end()) continue;
    if (last->find(closing) != std::string_view::npos ||
        (opens_later_cell && last->ends_with('"'))) {
      records.back() = {line->data(), last->data() + last->size()};
      line = last;
    }
  }
  return records;
}

// Whether the lines are mostly rows with this separator; with `one_is_enough`, whether any is.
bool HasRows(std::span<const std::string_view> lines, char separator, bool one_is_enough) {
  const std::vector<std::string_view> records = RecordsOf(lines, separator);
  std::vector<std::string_view> separated;
  size_t rows = 0, with_figure = 0;
  for (const std::string_view record : records) {
    const std::vector<std::string_view> fields = FieldsOf(record, separator);
    if (fields.size() < 2) continue;
    separated.push_back(record);
    // A word and its count, unlike "10,000".
    const bool figure = std::any_of(fields.begin() + 1, fields.end(), IsCell) && !IsFigure(record);
    // Prose has a space after its commas: "Paris, TX".
    const bool tight = std::any_of(fields.begin() + 1, fields.end(),
                                   [](std::string_view field) { return !field.starts_with(' '); });
    rows += figure || tight;
    with_figure += figure;
  }
  if (rows * 2 > records.size() || (one_is_enough && rows > 0)) return true;
  // Short reports have nearly as many headings as rows.
  if (with_figure > 1 && with_figure * 3 >= records.size()) return true;
  if (!records.empty() && records[0] == StrCat("sep=", separator)) return true;
  if (separated.size() * 2 <= records.size()) return false;
  separated.resize(std::min(separated.size(), kJudgedLines));
  return one_is_enough || HasColumnNames(separated, separator);
}

bool HasSuffix(std::string_view name, std::string_view suffix) {
  return name.size() >= suffix.size() &&
         net::EqualsIgnoringCase(name.substr(name.size() - suffix.size()), suffix);
}

// What kind of table the lines look like; "" for a list of words.
std::string TableNameOf(std::span<const std::string_view> lines, std::string_view file_name) {
  const bool csv = HasSuffix(file_name, ".csv"), tsv = HasSuffix(file_name, ".tsv");
  size_t weighted = 0, other_tabs = 0, quoted = 0, number_first = 0, number_last = 0;
  size_t number_inside = 0;
  for (std::string_view line : lines) {
    const size_t tab = line.find('\t');
    const std::string_view word = line.substr(0, tab);
    quoted += word.size() > 1 && word.starts_with('"') && word.ends_with('"');
    if (tab != std::string_view::npos) {
      ++(tab + 1 == line.size() || IsCount(line.substr(tab + 1)) ? weighted : other_tabs);
      continue;
    }
    line = net::Trim(line);
    number_inside += HasInnerFigure(line);
    if (line.find(' ') == std::string_view::npos) continue;
    number_first += IsFigure(line.substr(0, line.find(' ')));
    number_last += IsFigure(line.substr(line.rfind(' ')));
  }
  const auto most = [&](size_t count) { return count * 2 > lines.size(); };
  if (most(quoted) || (csv && quoted > 0)) return "quoted cells";
  if ((csv || tsv) && other_tabs > 0) return "tab-separated columns";
  if (most(weighted)) return "";  // the words themselves may contain any separator
  for (const char separator : {',', ';', '|'}) {
    if (HasRows(lines, separator, csv)) return StrCat("columns separated by '", separator, "'");
  }
  // Keys such as "user:123" are words, unless a header or the file name says otherwise.
  for (const char separator : {':', '='}) {
    const size_t counted = std::ranges::count_if(lines, [separator](std::string_view line) {
      const size_t at = line.rfind(separator);
      return at != std::string_view::npos && IsFigure(line.substr(at + 1));
    });
    const auto first = lines.first(std::min(lines.size(), kJudgedLines));
    if (most(counted) && (csv || tsv || HasColumnNames(first, separator))) {
      return StrCat("columns separated by '", separator, "'");
    }
  }
  const bool counts = most(number_first) || most(number_last) || most(number_inside);
  return counts ? "a word and a number per line" : "";
}

}  // namespace

bool IsDumpOfStoredWords(std::string_view sample,
                         const std::function<bool(std::string_view word)>& is_stored) {
  constexpr size_t kLookups = 16;
  std::vector<std::string_view> words = FilledLinesOf(sample.substr(0, sample.rfind('\n') + 1));
  for (std::string_view& word : words) word = word.substr(0, word.find('\t'));
  if (words.empty() || !std::ranges::is_sorted(words)) return false;
  const size_t lookups = std::min(words.size(), kLookups);
  size_t stored = 0;
  for (size_t i = 0; i < lookups; ++i) stored += is_stored(words[i * words.size() / lookups]);
  return stored * 2 > lookups;
}

std::optional<ListKind> RecogniseIrregularTable(std::string_view sample,
                                                std::string_view file_name) {
  const std::string name = TableNameOf(FilledLinesOf(sample), file_name);
  if (name.empty()) return std::nullopt;
  return NotAList(StrCat("looks like a table (", name, "), not a word list"), "",
                  "--replace would store each row as one word and delete all other words. Convert "
                  "it to a file with one word per line, optionally followed by a tab and a weight, "
                  "and load that file.");
}

Separators SeparatorsOf(std::span<const std::string_view> lines) {
  for (const char character : {',', ';', '|'}) {
    const auto count = [&](std::string_view line) {
      return std::count(line.begin(), line.end(), character);
    };
    if (lines.size() < 2 || count(lines[0]) == 0) continue;
    const int64_t first = count(lines[0]);
    if (std::all_of(lines.begin(), lines.end(), [&](auto line) { return count(line) == first; })) {
      return {character, first};
    }
  }
  return {};
}

bool HasColumnNames(std::span<const std::string_view> lines, char separator) {
  if (lines.size() < 2) return false;
  const Columns columns = ColumnsOf(lines, separator);
  const std::vector<std::string_view>& first = columns.first;
  if (first.size() < 2) return false;
  // A name above numbers at the end is enough, whatever it looks like.
  if (columns.EndsWith(columns.numbers) && !first.back().empty() && !IsNumber(first.back())) {
    return true;
  }
  if (std::any_of(first.begin(), first.end(), IsNumber)) return false;
  const bool has_numbers =
      std::find(columns.numbers.begin(), columns.numbers.end(), true) != columns.numbers.end();
  if (has_numbers && std::all_of(first.begin(), first.end(), IsColumnName)) return true;
  return std::any_of(first.begin(), first.end(), [](std::string_view field) {
    return std::any_of(std::begin(kWordColumns), std::end(kWordColumns),
                       [&](std::string_view name) { return IsNamed(field, name); });
  });
}

size_t WordColumnOf(std::span<const std::string_view> lines, char separator) {
  const Columns columns = ColumnsOf(lines, separator);
  if (HasColumnNames(lines, separator)) {
    // "name" comes before "product_name", since "brand_name" may stand beside it.
    for (const bool whole : {true, false}) {
      for (const std::string_view name : kWordColumns) {
        for (size_t i = 0; i < columns.first.size(); ++i) {
          std::string_view field = columns.first[i];
          if (!whole) field.remove_prefix(field.find_last_of("_ ") + 1);
          if (IsNamed(field, name) && !columns.numbers[i]) return i + 1;
        }
      }
    }
  }
  const auto found = std::find(columns.numbers.begin(), columns.numbers.end(), false);
  return found == columns.numbers.end() ? 1
                                        : 1 + static_cast<size_t>(found - columns.numbers.begin());
}

std::optional<ListKind> RecogniseCsv(std::span<const std::string_view> lines) {
  const char quoted = QuotedSeparatorOf(lines);
  const char separator = quoted != 0 ? quoted : SeparatorsOf(lines).character;
  if (separator == 0) return std::nullopt;
  const Columns columns = ColumnsOf(lines, separator);
  const bool names = HasColumnNames(lines, separator);
  if (quoted == 0 && !names && !columns.EndsWith(columns.numbers)) return std::nullopt;
  const size_t column = WordColumnOf(lines, separator) - 1;
  // Numbers at the end of each line are taken for weights.
  const std::string_view weight = columns.EndsWith(columns.counts) ? ", row[-1], sep=\"\\t\"" : "";
  // Quotes may come in later lines, too, so this takes more than cut.
  return NotAList(
      quoted != 0 ? "CSV with quoted fields" : StrCat("columns separated by '", separator, "'"),
      StrCat("python3 -c 'import csv, sys; ", names ? "next(sys.stdin); " : "", "[print(row[",
             column, "]", weight, ") for row in csv.reader(sys.stdin, delimiter=\"", separator,
             "\") if row]' < %"),
      weight.empty()
          ? ""
          : StrCat("The last column is used as the weight. To load only the words, remove '",
                   weight, "'."));
}

}  // namespace trifecta::cmd
