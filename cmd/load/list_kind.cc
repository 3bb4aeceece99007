#include "cmd/load/list_kind.h"

#include <algorithm>
#include <span>
#include <vector>

#include "cmd/cli/output.h"
#include "cmd/load/csv_kind.h"
#include "cmd/load/dictionary_kind.h"
#include "cmd/load/encoding.h"
#include "cmd/load/json_kind.h"
#include "cmd/load/store_output_kind.h"
#include "cmd/load/text_line.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"

namespace trifecta::cmd {
namespace {

struct KnownBeginning {
  std::string_view bytes;
  const char* name;
  const char* command;
};

// Files that people take for lists, or get instead of one. Text is compared in lower case.
constexpr KnownBeginning kKnownBeginnings[] = {
    {"pk\x03\x04", "a zip archive or an office document", "unzip -p %"},
    {"7z\xbc\xaf\x27\x1c", "a 7z archive", "7z x -so %"},
    {"rar!\x1a\x07", "a RAR archive", "unrar p -inul %"},
    {"\x1f\x8b", "gzip data", "gzip -dc %"},
    // Without a checksum: what is cut off could not be told from what is whole.
    {{"]\0\0", 3}, "legacy lzma data", "xz -dc %"},
    {"%pdf-", "a PDF document", "pdftotext % -"},
    {"sqlite format 3", "an SQLite database", "sqlite3 % 'SELECT word FROM words'"},
    {R"({"trifecta_backup":1,)", "a backup, which 'trifecta restore' reads", "sed '1d;$d' %"},
    {R"({"trifecta_backup":)", "a backup, which 'trifecta restore' reads", ""},
    {"redis0", "a Redis dump", ""},
    {"pgdmp", "a PostgreSQL dump", ""},
    {"-- postgresql database dump", "a PostgreSQL dump", ""},
    {"--\n-- postgresql database dump", "a PostgreSQL dump", ""},
    {"-- mysql dump", "a MySQL dump", ""},
    {"-- mariadb dump", "a MariaDB dump", ""},
    {"pragma foreign_keys=", "an SQLite dump", ""},
    {"insert into ", "SQL statements", ""},
    {"create table ", "SQL statements", ""},
    {"['", "a Python list", ""},
    {"{'", "a Python set", ""},
    {"<!doctype html", "an HTML page", ""},
    {"<html", "an HTML page", ""},
    {"<?xml", "an XML document", ""},
    {"version https://git-lfs.github.com/spec/", "a Git LFS pointer", "git lfs smudge < %"},
};

bool BeginsWith(std::string_view text, std::string_view lower_case) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; };
  return text.size() >= lower_case.size() &&
         std::equal(lower_case.begin(), lower_case.end(), text.begin(),
                    [&](char expected, char c) { return expected == lower(c); });
}

bool IsControl(char c) { return (static_cast<uint8_t>(c) < 0x20 && c != '\t') || c == 0x7f; }
bool IsAscii(char c) { return static_cast<uint8_t>(c) < 0x80; }

std::string_view TrimFront(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(' ')));
  return text;
}

// "      2 trial"
bool HasCountBefore(std::string_view line) {
  line = TrimFront(line);
  const size_t end = line.find_first_of(" \t");
  return end != std::string_view::npos && IsCount(line.substr(0, end)) && end + 1 < line.size();
}

// "trial 2", but not behind a tab, where a weight stands. Columns may be filled up with blanks.
bool HasCountBehind(std::string_view line) {
  line = line.substr(0, line.find_last_not_of(' ') + 1);
  const size_t blank = line.find_last_of(" \t");
  return blank != std::string_view::npos && blank > 0 && line[blank] == ' ' &&
         IsCount(line.substr(blank + 1));
}

// "trial", a tab and "2", or nothing where it has none.
bool HasWeight(std::string_view line) {
  const size_t tab = line.find('\t');
  if (tab == std::string_view::npos) return false;
  return tab + 1 == line.size() || IsCount(line.substr(tab + 1));
}

// A number behind the last blank or tab.
bool HasAnyCountBehind(std::string_view line) {
  const size_t blank = line.find_last_of(" \t");
  return blank != std::string_view::npos && blank > 0 && IsCount(line.substr(blank + 1));
}

// With a count before its word, or behind it; a count alone stands for an empty line.
bool HasCount(std::string_view line, bool behind) {
  return IsEmptyWithCount(line, behind) ||
         (behind ? HasAnyCountBehind(line) : HasCountBefore(line));
}

// "- trial", "* trial" or "1. trial", or the line above such a list of YAML.
bool IsItem(std::string_view line) {
  if (line == "---") return true;
  const size_t digits = std::min(line.size(), line.find_first_not_of("0123456789"));
  const std::string_view marks = digits > 0 ? ".)" : "-*";
  return digits + 2 < line.size() && marks.find(line[digits]) != std::string_view::npos &&
         line[digits + 1] == ' ';
}

// The lines of a sample, counted by what could be wrong with them. Empty lines do not count.
struct Lines {
  std::vector<std::string_view> first;  // kJudgedLines at most
  uint64_t all = 0;
  uint64_t control = 0;                  // with control characters other than tabs
  uint64_t not_utf8 = 0, not_ascii = 0;  // the latter valid UTF-8
  uint64_t tabs = 0;                     // that have some
  uint64_t odd_tabs = 0;                 // that have a tab without a weight behind it
  uint64_t blank_before = 0, blank_behind = 0;
  uint64_t decomposed = 0;                      // see CountLetterParts
  uint64_t flagged = 0;                         // see HasFlags
  uint64_t count_before = 0, count_behind = 0;  // see HasCount

  template <typename Predicate>
  bool EachOfFirst(Predicate predicate) const {
    return !first.empty() && std::all_of(first.begin(), first.end(), predicate);
  }
};

Lines CountLines(std::string_view sample, bool whole, char terminator) {
  Lines lines;
  while (!sample.empty()) {
    const size_t end = sample.find(terminator);
    std::string_view line = sample.substr(0, end);
    // The rest of a line that is cut off may say otherwise.
    if (end == std::string_view::npos && !whole && lines.all > 0) break;
    sample.remove_prefix(end == std::string_view::npos ? sample.size() : end + 1);
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty()) continue;
    ++lines.all;
    if (lines.first.size() < kJudgedLines) lines.first.push_back(line);
    const bool control = std::any_of(line.begin(), line.end(), IsControl);
    const bool tab = line.find('\t') != std::string_view::npos;
    lines.control += control;
    lines.tabs += tab;
    lines.odd_tabs += tab && !HasWeight(line);
    lines.flagged += HasFlags(line);
    lines.count_before += HasCount(line, false);
    lines.count_behind += HasCount(line, true);
    lines.blank_before += line.front() == ' ';
    lines.blank_behind += line.back() == ' ';
    if (control || std::all_of(line.begin(), line.end(), IsAscii)) continue;
    // Without tabs, and by parts where it is too long, only the encoding can be wrong.
    std::string text(line.substr(0, kWordBytesMax));
    std::replace(text.begin(), text.end(), '\t', ' ');
    const bool cut = line.size() > kWordBytesMax;
    lines.decomposed += CountLetterParts(text) > 0;
    ++(cut || ValidateWord(text).ok() ? lines.not_ascii : lines.not_utf8);
  }
  return lines;
}

// Text in two bytes a character, or four, has a NUL in most of them; words that end with NUL have
// no newlines; what has both is no text.
std::optional<ListKind> JudgeNuls(std::string_view sample, bool null) {
  constexpr std::string_view kUtf32Marks[] = {{"\xff\xfe\0\0", 4}, {"\0\0\xfe\xff", 4}};
  if (sample.starts_with(kUtf32Marks[0]) || sample.starts_with(kUtf32Marks[1])) {
    return NotAList("text in UTF-32", "iconv -f UTF-32 -t UTF-8 %");
  }
  if (sample.starts_with("\xff\xfe") || sample.starts_with("\xfe\xff")) {
    return NotAList("text in UTF-16", "iconv -f UTF-16 -t UTF-8 %");
  }
  uint64_t nuls_of_4[4] = {0, 0, 0, 0}, newlines = 0;
  for (size_t i = 0; i < sample.size(); ++i) {
    nuls_of_4[i % 4] += sample[i] == '\0';
    newlines += sample[i] == '\n';
  }
  const uint64_t nuls[2] = {nuls_of_4[0] + nuls_of_4[2], nuls_of_4[1] + nuls_of_4[3]};
  const uint64_t all = nuls[0] + nuls[1];
  if (null) {
    if (all > 0 || newlines < 2) return std::nullopt;
    return NotAList("newline-terminated words, not NUL-terminated", "", "Omit -0.");
  }
  if (all <= newlines) return std::nullopt;
  // No character is above U+10FFFF, so one byte of four is always NUL, and the next one nearly so.
  const uint64_t characters = sample.size() / 4;
  for (const bool little : {true, false}) {
    const uint64_t top = nuls_of_4[little ? 3 : 0], next = nuls_of_4[little ? 2 : 1];
    if (characters > 1 && top >= characters && next * 10 > characters * 9 &&
        nuls_of_4[little ? 0 : 3] * 20 < characters) {
      return NotAList(little ? "text in UTF-32LE" : "text in UTF-32BE",
                      little ? "iconv -f UTF-32LE -t UTF-8 %" : "iconv -f UTF-32BE -t UTF-8 %");
    }
  }
  for (const int parity : {0, 1}) {
    if (nuls[parity] * 5 > sample.size() * 2 && nuls[1 - parity] * 20 < sample.size()) {
      return NotAList(
          parity == 1 ? "text in UTF-16LE" : "text in UTF-16BE",
          parity == 1 ? "iconv -f UTF-16LE -t UTF-8 %" : "iconv -f UTF-16BE -t UTF-8 %");
    }
  }
  const Lines words = CountLines(sample, true, '\0');
  if (words.control * 10 > words.all || words.not_utf8 * 2 > words.all || words.all == 0) {
    return NotAList("binary data", "");
  }
  return NotAList("NUL-terminated words, not newline-terminated", "", "Add -0 to load them.");
}

// The command without its file: for what a pipe brings.
std::string Piped(std::string command) {
  const size_t file = command.find(" %");
  if (file == std::string::npos) return command;
  command.erase(file, 2);
  return command.ends_with(" <") ? command.substr(0, command.size() - 2) : command;
}

// "1,a", "2,b" and so on.
bool HasLineNumbers(std::span<const std::string_view> lines, char separator) {
  uint64_t number = 0;
  for (const std::string_view line : lines) {
    const auto given = ParseWeight(line.substr(0, line.find(separator)));
    if (!given.ok() || (number > 0 && *given != number + 1)) return false;
    number = *given;
  }
  return true;
}

// Many words with one kind of separator between them: more than a name or a title has.
const char* SplitOneLine(std::string_view line) {
  constexpr int64_t kSeparatorsMin = 10, kBlanksMin = 20;
  for (const auto& [separator, command] :
       {std::pair(',', R"(sed 's/, */\n/g' %)"), std::pair(';', R"(sed 's/; */\n/g' %)")}) {
    if (std::count(line.begin(), line.end(), separator) >= kSeparatorsMin) return command;
  }
  const bool many = std::count(line.begin(), line.end(), ' ') >= kBlanksMin;
  return many || line.size() > kWordBytesMax ? R"(tr -s '[:space:]' '\n' < %)" : nullptr;
}

// Something else than words that stands in lines, of which `command` makes a list.
ListKind JudgeTable(const Lines& lines) {
  if (auto kind = RecogniseStoreOutput(lines.first)) return *kind;
  if (auto kind = RecogniseCsv(lines.first)) return *kind;
  if (lines.EachOfFirst(IsItem)) {
    return NotAList("a bulleted or numbered list", R"(sed -E 's/^([-*]|[0-9]+[.)]) +//' %)");
  }
  // Words may begin with numbers: "7 up", a tab and a weight is what it says. A line with another
  // number, or with none, costs that line alone.
  if (lines.EachOfFirst(HasWeight)) return {};
  const std::span<const std::string_view> first = lines.first;
  const bool names = HasColumnNames(first, '\t');
  if (names && lines.tabs * 2 > lines.all && (lines.odd_tabs - 1) * 2 <= lines.all - 1) {
    return NotAList("tab-separated words and weights with a header row", "tail -n +2 %");
  }
  if (lines.tabs * 2 > lines.all && lines.odd_tabs * 2 <= lines.all) return {};
  if (lines.EachOfFirst([](std::string_view line) { return HasCount(line, false); }) &&
      std::any_of(lines.first.begin(), lines.first.end(), HasCountBefore)) {
    ListKind kind = NotAList("a number and a word per line, as from uniq -c",
                             R"(sed -E 's/^ *[^[:blank:]]+[[:blank:]]//' %)",
                             "To load the numbers as weights: --format counts");
    kind.command_with_counts = R"(sed -E 's/^ *([^[:blank:]]+)[[:blank:]](.*)/\2\t\1/' %)";
    return kind;
  }
  if (lines.EachOfFirst(HasCountBehind)) {
    ListKind kind =
        NotAList("a word and a number per line", R"(sed -E 's/ +[^ ]+ *$//' %)",
                 lines.blank_behind > 0 ? "" : "To load the numbers as weights: --format counts");
    kind.command_with_counts = R"(sed -E 's/ +([^ ]+) *$/\t\1/' %)";
    return kind;
  }
  if (lines.tabs * 2 > lines.all) {
    const std::string cut = StrCat("cut -f", WordColumnOf(first, '\t'));
    return NotAList("tab-separated columns",
                    names ? StrCat("tail -n +2 % | ", cut) : StrCat(cut, " %"));
  }
  if (lines.flagged >= kJudgedLines && lines.flagged * 5 > lines.all) {
    return NotAList("words with dictionary affix flags", "sed 's,/[A-Za-z]*$,,' %");
  }
  // Two separators or more in each of ten lines are no accident, as one may be, but not behind
  // numbers that count the lines.
  const Separators separators = SeparatorsOf(lines.first);
  if (separators.count > 0 && lines.first.size() == kJudgedLines &&
      (separators.count > 1 || HasLineNumbers(lines.first, separators.character))) {
    return NotAList(StrCat("columns separated by '", separators.character, "'"),
                    StrCat("cut -d '", separators.character, "' -f",
                           WordColumnOf(lines.first, separators.character), " %"));
  }
  return {};
}

std::string NoteOn(const Lines& lines, bool whole) {
  const auto share = [&](uint64_t count) {
    return StrCat(Thousands(count), " of ", whole ? "" : "the first ", Thousands(lines.all),
                  " words ");
  };
  if (lines.odd_tabs > 1 && lines.odd_tabs < lines.tabs) {
    return share(lines.odd_tabs) + "have an invalid weight after a tab and are rejected";
  }
  if (lines.odd_tabs > 1) {
    return share(lines.odd_tabs) +
           "contain a tab and are rejected; cut -f1 extracts the first column";
  }
  if (lines.decomposed > 1 && lines.decomposed * 50 > lines.all) {
    return share(lines.decomposed) +
           "are in decomposed form (NFD) and will not match typed text (NFC); normalize them with: "
           "perl "
           "-CS -MUnicode::Normalize -pe '$_ = NFC($_)'";
  }
  if (lines.flagged > kJudgedLines) {
    return share(lines.flagged) +
           "end with dictionary affix flags; sed 's,/[A-Z]*$,,' removes them";
  }
  if (lines.blank_before * 5 > lines.all) {
    return share(lines.blank_before) + "begin with a space and are stored unchanged";
  }
  if (lines.blank_behind * 5 > lines.all) {
    return share(lines.blank_behind) + "end with a space and are stored unchanged";
  }
  if (const Separators separators = SeparatorsOf(lines.first); separators.count > 0) {
    const size_t column = WordColumnOf(lines.first, separators.character);
    return StrCat("each line has a '", separators.character, "' and is stored whole; cut -d '",
                  separators.character, "' -f", column, " extracts column ", column);
  }
  return "";
}

// By all lines, since the first ones of a sorted list may all begin with numbers.
ListKind JudgeCounts(const Lines& lines) {
  if (std::max(lines.count_before, lines.count_behind) * 2 <= lines.all) {
    return NotAList("lines do not consist of a word and a number", "");
  }
  ListKind kind;
  kind.format = LoadFormat::kCounts;
  const bool is_padded = std::min(lines.count_before, lines.blank_before) * 2 > lines.all;
  if (is_padded) return kind;  // as uniq -c prints it
  kind.count_behind = lines.count_behind > lines.count_before;
  if (lines.count_behind != lines.count_before) return kind;
  kind.count_behind = lines.tabs * 2 > lines.all;
  kind.note = StrCat("lines have a number on both sides; the ",
                     kind.count_behind ? "last" : "first", " one is used as the count");
  return kind;
}

// `counts`: each line must have a number beside its word.
ListKind JudgeLines(std::string_view sample, bool whole, std::string_view file_name,
                    char terminator, bool counts) {
  const Lines lines = CountLines(sample, whole, terminator);
  if (lines.all == 0) return {};
  const uint64_t returns = std::count(sample.begin(), sample.end(), '\r');
  if (terminator == '\n' && returns > 1 && sample.find('\n') == std::string_view::npos) {
    return NotAList("lines that end with CR alone", R"(tr '\r' '\n' < %)");
  }
  if (lines.control > 1 && lines.control * 2 > lines.all) {
    const bool colours = lines.first[0].find("\x1b[") != std::string_view::npos;
    return colours
               ? NotAList("text with terminal color codes", R"(sed 's/\x1b\[[0-9;]*[A-Za-z]//g' %)")
               : NotAList("binary data", "");
  }
  ListKind kind;
  if (counts) {
    kind = JudgeCounts(lines);
    if (kind.refused) return kind;
  } else if (terminator == '\n') {
    const auto dictionary = RecogniseDictionary(sample, whole, file_name);
    kind = dictionary ? *dictionary : JudgeTable(lines);
  }
  // By the whole list: a bad line among thousands costs that line alone.
  if (lines.not_utf8 > 1 && lines.not_utf8 > lines.not_ascii && lines.not_utf8 * 1000 > lines.all) {
    const std::string iconv = StrCat("iconv -f ", GuessEncoding(sample), " -t UTF-8 %");
    if (kind.refused) {
      if (!kind.command.empty()) kind.command = StrCat(iconv, " | ", Piped(kind.command));
      return kind;
    }
    return NotAList(StrCat("text that is not UTF-8; it looks like ", GuessEncoding(sample)), iconv,
                    "If the list uses a different encoding, specify that instead.");
  }
  if (!kind.refused && terminator == '\n' && lines.all == 1) {
    if (const char* command = SplitOneLine(lines.first[0])) {
      return NotAList("one long line", command);
    }
  }
  if (!kind.refused && !counts) {
    kind.name = terminator == '\0'           ? "NUL-terminated words"
                : lines.tabs * 2 > lines.all ? "a word, a tab and a weight per line"
                                             : "one word per line";
    kind.note = NoteOn(lines, whole);
  }
  return kind;
}

// What begins a comment, where the first line is one: '#', and "//" and others that stand before a
// blank. "" for "#trial", which is a word.
std::string_view CommentMarkOf(std::string_view sample) {
  sample.remove_prefix(std::min(sample.size(), sample.find_first_not_of("\r\n")));
  for (const std::string_view mark : {"#", "//", "%", ";"}) {
    if (!sample.starts_with(mark)) continue;
    const char next = sample.size() > mark.size() ? sample[mark.size()] : '\n';
    if (std::string_view(" \t\r\n!").find(next) != std::string_view::npos || next == mark[0]) {
      return mark;
    }
  }
  return "";
}

std::string WithoutComments(std::string_view sample, std::string_view mark) {
  std::string rest;
  while (!sample.empty()) {
    const std::string_view line = sample.substr(0, sample.find('\n'));
    if (!line.starts_with(mark)) rest.append(line).push_back('\n');
    sample.remove_prefix(std::min(sample.size(), line.size() + 1));
  }
  return rest;
}

// A list that begins with a comment is judged without its comments, which are no words.
std::optional<ListKind> JudgeCommented(std::string_view sample, bool whole,
                                       std::string_view file_name) {
  const std::string_view mark = CommentMarkOf(sample);
  if (mark.empty()) return std::nullopt;
  const std::string rest = WithoutComments(sample, mark);
  if (rest.find_first_not_of("\r\n") == std::string::npos) return std::nullopt;
  ListKind kind = JudgeLines(rest, whole, file_name, '\n', false);
  if (kind.refused && kind.command.empty()) return kind;
  // Text in another encoding is binary data to grep.
  const bool encoded = kind.refused && kind.command.starts_with("iconv");
  const std::string grep = StrCat("grep ", encoded ? "-av" : "-v", " '^", mark, "' %");
  if (!kind.refused) return NotAList("a list with comments", grep);
  kind.name += ", and comments";
  kind.command = StrCat(grep, " | ", Piped(kind.command));
  return kind;
}

bool IsNamedNdjson(std::string_view name) {
  return name.ends_with(".ndjson") || name.ends_with(".jsonl");
}

}  // namespace

std::string_view WithoutPacking(std::string_view name) {
  for (std::string_view suffix : {".gz", ".zst", ".xz", ".bz2", ".lz4", ".lz"}) {
    if (name.ends_with(suffix)) name.remove_suffix(suffix.size());
  }
  return name;
}

ListKind NotAList(std::string name, std::string command, std::string advice) {
  ListKind kind;
  kind.name = std::move(name);
  kind.refused = true;
  kind.command = std::move(command);
  kind.advice = std::move(advice);
  return kind;
}

ListKind RecogniseList(std::string_view sample, bool whole, std::string_view file_name,
                       const LoadOptions& options) {
  ListKind as_told;
  as_told.format = options.format;
  if (options.format == LoadFormat::kLines) return as_told;
  if (options.format == LoadFormat::kNdjson) {
    as_told.items = HasItemLines(sample, options);
    return as_told;
  }
  if (sample.empty()) return {};
  const bool json = options.format == LoadFormat::kJson;
  file_name = WithoutPacking(file_name);
  if (file_name.ends_with(".cwl") && sample[0] < ' ') {
    return NotAList("a compressed aspell word list", "prezip-bin -d < %");
  }
  if (!options.null) {
    for (const KnownBeginning& known : kKnownBeginnings) {
      if (BeginsWith(sample, known.bytes)) return NotAList(known.name, known.command);
    }
  }
  if (auto kind = JudgeNuls(sample, options.null)) return *kind;
  const bool counts = options.format == LoadFormat::kCounts;
  if (!options.null && !counts) {
    if (auto kind = RecogniseJson(sample, whole, options)) return *kind;
    if (json || !options.field.empty()) return NotAList("not JSON", "");
    if (IsNamedNdjson(file_name)) {
      as_told.format = LoadFormat::kNdjson;
      as_told.items = HasItemLines(sample, options);
      return as_told;
    }
    if (auto kind = JudgeCommented(sample, whole, file_name)) return *kind;
  }
  return JudgeLines(sample, whole, file_name, options.null ? '\0' : '\n', counts);
}

}  // namespace trifecta::cmd
