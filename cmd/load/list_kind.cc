#include "cmd/load/list_kind.h"

#include <algorithm>
#include <span>
#include <vector>

#include "cmd/cli/output.h"
#include "cmd/load/dictionary_kind.h"
#include "cmd/load/json_kind.h"
#include "cmd/load/store_output_kind.h"
#include "cmd/load/table_kind.h"
#include "cmd/load/text_line.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/weight.h"
#include "storage/base/word.h"
#include "storage/format/encoding.h"
#include "storage/record/column_names.h"

namespace trifecta::cmd {
namespace {

struct KnownBeginning {
  std::string_view bytes;
  const char* name;
  const char* command;
};

// Files that people take for lists, or get instead of one. Text is compared in lower case.
constexpr KnownBeginning kKnownBeginnings[] = {
    {"\xd0\xcf\x11\xe0", "an xls or encrypted workbook; save it as CSV or xlsx", ""},
    {"{\\rtf", "an RTF document; save it as plain text", ""},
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

// "trial 2", but not behind a tab, where a weight stands, nor "July 4, 1776". Columns may be filled
// up with blanks.
bool HasCountBehind(std::string_view line) {
  line = line.substr(0, line.find_last_not_of(' ') + 1);
  const size_t blank = line.find_last_of(" \t");
  return blank != std::string_view::npos && blank > 0 && line[blank] == ' ' &&
         line[blank - 1] != ',' && IsCount(line.substr(blank + 1));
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
  uint64_t quoted = 0;                          // words
  uint64_t json = 0;                            // that begin like JSON
  uint64_t commas = 0;                          // that have a separator and no space after it
  uint64_t decomposed = 0;                      // see CountLetterParts
  uint64_t flagged = 0;                         // see HasFlags
  uint64_t count_before = 0, count_behind = 0;  // see HasCount
  uint64_t spaced_count_behind = 0;             // see HasCountBehind
  uint64_t listed = 0;                          // see IsItem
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
    lines.odd_tabs += line.find('\t') < line.size() - 1 && !HasFigureAfterTab(line);
    lines.flagged += HasFlags(line);
    lines.count_before += HasCount(line, false);
    lines.count_behind += HasCount(line, true);
    lines.spaced_count_behind += HasCountBehind(line);
    lines.listed += IsItem(line);
    lines.blank_before += line.front() == ' ';
    lines.blank_behind += line.back() == ' ';
    const std::string_view word = line.substr(0, line.find('\t'));
    lines.quoted += word.size() > 1 && word.starts_with('"') && word.ends_with('"');
    lines.json += line.front() == '{' || line.front() == '[' || line.front() == '"';
    lines.commas += !tab && HasTightSeparator(line);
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

ListKind NotUtf8(std::string_view encoding) {
  if (encoding.empty()) return NotAList("text that is not UTF-8", "", "Add --encoding NAME.");
  ListKind kind = NotAList(StrCat("text that is not UTF-8; it looks like ", encoding), "",
                           "If it has a different encoding, specify that instead.");
  kind.flags = StrCat(" --encoding ", encoding);
  return kind;
}

// Text in two bytes a character, or four, has a NUL in most of them; words that end with NUL have
// no newlines; what has both is no text.
std::optional<ListKind> JudgeNuls(std::string_view sample, bool null) {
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
      return NotUtf8(little ? "UTF-32LE" : "UTF-32BE");
    }
  }
  for (const int parity : {0, 1}) {
    if (nuls[parity] * 5 > sample.size() * 2 && nuls[1 - parity] * 20 < sample.size()) {
      return NotUtf8(parity == 1 ? "UTF-16LE" : "UTF-16BE");
    }
  }
  const Lines words = CountLines(sample, true, '\0');
  if (words.control * 10 > words.all || words.not_utf8 * 2 > words.all || words.all == 0) {
    return NotAList("binary data", "");
  }
  return NotAList("NUL-terminated words, not newline-terminated", "", "Add -0 to load them.");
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

// Whether nearly all lines have a count, or all but a title or header. In what may be a dump, all
// lines must: many words begin or end with a number.
bool AreCounted(const Lines& lines, uint64_t count, bool behind, bool may_be_dump) {
  constexpr uint64_t kTitlesMax = 3;
  const uint64_t others = lines.all - count;
  if (others == 0 || may_be_dump) return others == 0;
  const auto has_count = [behind](std::string_view line) { return HasCount(line, behind); };
  const auto titles = std::ranges::find_if(lines.first, has_count) - lines.first.begin();
  return others * 10 <= lines.all ||
         (others <= std::min<uint64_t>(titles, kTitlesMax) && count > others);
}

// Something else than words or a table that stands in lines, of which `command` makes a list.
ListKind JudgeLayout(const Lines& lines, bool may_be_dump) {
  // Words may begin with numbers: "7 up", a tab and a weight is what it says. A line with another
  // number, or with none, costs that line alone.
  if (lines.tabs * 2 > lines.all && lines.odd_tabs * 2 <= lines.all) return {};
  if (lines.all == lines.listed) {
    return NotAList("a bulleted or numbered list", R"(sed -E 's/^([-*]|[0-9]+[.)]) +//' %)");
  }
  if (AreCounted(lines, lines.count_before, false, may_be_dump) &&
      std::ranges::any_of(lines.first, HasCountBefore)) {
    ListKind kind = NotAList("a number and a word per line, as from uniq -c", "",
                             "The numbers become weights.");
    kind.flags = " --format counts";
    return kind;
  }
  if (AreCounted(lines, lines.spaced_count_behind, true, may_be_dump)) {
    const bool is_padded = lines.blank_behind > 0;
    ListKind kind = NotAList("a word and a number per line",
                             is_padded ? R"(sed -E 's/ +([^ ]+) *$/\t\1/' %)" : "",
                             "The numbers become weights.");
    kind.flags = is_padded ? "" : " --format counts";
    return kind;
  }
  if (lines.tabs * 2 > lines.all) return NotAList("tab-separated columns", "cut -f1 %");
  if (lines.flagged >= kJudgedLines && lines.flagged * 5 > lines.all && !may_be_dump) {
    return NotAList("words with dictionary affix flags", "sed 's,/[A-Za-z]*$,,' %");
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
  if (lines.commas * 2 > lines.all) {
    return share(lines.commas) +
           "contain a separator and are stored whole; --field 1 reads the "
           "first column of a table";
  }
  if (lines.tabs == 0 && lines.spaced_count_behind * 2 > lines.all) {
    return share(lines.spaced_count_behind) +
           "end with a number and are stored whole; --format counts reads such numbers as weights";
  }
  if (lines.quoted > 0) {
    return share(lines.quoted) +
           "are in quotes and are stored with them; --format csv removes them";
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

// The weights of a list, judged by its sample. Fails if most of them are invalid.
Status SampleWeights(std::string_view sample, ListKind* kind) {
  std::vector<std::string> first;
  for (const std::string_view line : FilledLines(sample)) {
    const std::string_view number = SplitTextLine(line, kind->format, kind->count_behind).second;
    if (number.empty()) continue;
    kind->weights.Observe(number);
    if (first.size() < kJudgedWeights) first.emplace_back(number);
  }
  return kind->weights.CheckMost(first);
}

// By the whole list: a bad line among thousands costs that line alone.
bool IsNotUtf8(const Lines& lines) {
  return lines.not_utf8 > 1 && lines.not_utf8 > lines.not_ascii &&
         lines.not_utf8 * 1000 > lines.all;
}

// A sample that is not JSON or a table.
struct ListSample {
  std::string_view text;
  bool whole;
  std::string_view file_name;
  char terminator;
  bool counts;       // each line must have a number beside its word
  bool may_be_dump;  // then the first lines prove nothing
};

ListKind JudgeLines(const ListSample& sample, const Lines& lines) {
  if (lines.all == 0) return {};
  if (lines.control > 1 && lines.control * 2 > lines.all) {
    const bool colours = lines.first[0].find("\x1b[") != std::string_view::npos;
    return colours
               ? NotAList("text with terminal color codes", R"(sed 's/\x1b\[[0-9;]*[A-Za-z]//g' %)")
               : NotAList("binary data", "");
  }
  if (IsNotUtf8(lines)) return NotUtf8(GuessEncoding(sample.text));
  if (sample.counts) {
    ListKind kind = JudgeCounts(lines);
    (void)SampleWeights(sample.text, &kind);
    return kind;
  }
  ListKind kind;
  if (sample.terminator == '\n') {
    kind = JudgeLayout(lines, sample.may_be_dump);
    if (kind.refused) return kind;
    const bool is_alone = lines.all == 1 && lines.tabs == 0;
    if (const char* command = is_alone ? SplitOneLine(lines.first[0]) : nullptr) {
      return NotAList("one long line", command);
    }
    const Status weights = SampleWeights(sample.text, &kind);
    if (!weights.ok() && lines.tabs * 2 > lines.all) {
      return NotAList(StrCat("most weights are invalid: ", Escaped(weights.message())), "",
                      "To load the words without weights, add --field 1 --weight-field none.");
    }
  }
  kind.name = sample.terminator == '\0'    ? "NUL-terminated words"
              : lines.tabs * 2 > lines.all ? "a word, a tab and a weight per line"
                                           : "one word per line";
  kind.note = NoteOn(lines, sample.whole);
  if (kind.note.empty() && lines.all > 1 && !sample.may_be_dump &&
      MatchWordName(lines.first[0]) == NameMatch::kWhole) {
    kind.note = "the first line is stored as a word; if it is a header, add --format csv";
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
std::optional<ListKind> JudgeCommented(ListSample sample) {
  const std::string_view mark = CommentMarkOf(sample.text);
  if (mark.empty()) return std::nullopt;
  const std::string rest = WithoutComments(sample.text, mark);
  if (rest.find_first_not_of("\r\n") == std::string::npos) return std::nullopt;
  sample.text = rest;
  const Lines lines = CountLines(rest, sample.whole, '\n');
  const auto dictionary = RecogniseDictionary(rest, sample.whole, sample.file_name, false);
  ListKind kind = dictionary && !IsNotUtf8(lines) ? *dictionary : JudgeLines(sample, lines);
  if (IsNotUtf8(lines) || (kind.refused && kind.command.empty() && kind.flags.empty())) return kind;
  const std::string grep = StrCat("grep -v '^", mark, "' %");
  if (kind.command.empty()) return NotAList("a list with comments", grep);
  kind.name += ", and comments";
  kind.command = StrCat(grep, " | ", WithFile(kind.command, ""));
  return kind;
}

bool HasFencedJson(const Lines& lines) {
  const auto opens = [](std::string_view line, std::string_view next) {
    return (line.starts_with("```") || line.starts_with("~~~")) &&
           TrimFront(next).find_first_of("[{") == 0;
  };
  return std::ranges::adjacent_find(lines.first, opens) != lines.first.end();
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

std::string WithFile(std::string command, const std::string& file) {
  size_t at = command.find(" %");  // "grep -v '^%' %" has another one
  if (at++ == std::string::npos) return command;
  if (!file.empty()) return command.replace(at, 1, file);
  const size_t end = command.find_last_not_of(" <", at - 1) + 1;
  return command.erase(end, at + 1 - end);
}

ListKind RecogniseList(std::string_view sample, bool whole, std::string_view file_name,
                       const LoadOptions& options, const TextOrigin& origin) {
  const LoadFormat format = options.format;
  const std::string_view text = WholeLinesOf(sample, whole);
  if (format == LoadFormat::kLines) {
    ListKind kind;
    kind.keeps_marks = true;
    (void)SampleWeights(text, &kind);
    return kind;
  }
  const JsonInput json{options, origin.reread ? origin.reread : [text] { return SourceOf(text); }};
  if (format == LoadFormat::kNdjson && !origin.sheet) return JudgeNdjson(text, json);
  if (format == LoadFormat::kXlsx && !origin.sheet) return NotAList("not an xlsx workbook", "");
  if (sample.empty()) return {};
  file_name = WithoutPacking(file_name);
  if (file_name.ends_with(".cwl") && sample[0] < ' ') {
    return NotAList("a compressed aspell word list", "prezip-bin -d < %");
  }
  const char terminator = options.terminator();
  const Lines lines = CountLines(sample, whole, terminator);
  if (origin.sheet) return RecogniseTable(text, file_name, options, origin).value_or(ListKind());

  // Two lines are in order too often by accident.
  const bool is_sorted = LikenessToDump(text) != DumpLikeness::kNone;
  const bool all_weighted = lines.tabs == lines.all && lines.odd_tabs == 0 && lines.control == 0;
  const bool may_be_dump = all_weighted || (is_sorted && lines.all > 2);
  if (!options.null && !may_be_dump) {
    for (const KnownBeginning& known : kKnownBeginnings) {
      if (BeginsWith(sample, known.bytes)) return NotAList(known.name, known.command);
    }
  }
  if (auto kind = JudgeNuls(sample, options.null)) return *kind;
  const ListSample list{sample,     whole, file_name, terminator, format == LoadFormat::kCounts,
                        may_be_dump};
  if (options.null || list.counts) return JudgeLines(list, lines);

  const bool is_told_table = format == LoadFormat::kCsv || format == LoadFormat::kTsv;
  const bool may_be_json = !all_weighted && (!may_be_dump || lines.json * 2 > lines.all) &&
                           !(IsNamedTable(file_name) && sample.starts_with('"') && lines.all > 1);
  if (format == LoadFormat::kJson || (may_be_json && !is_told_table)) {
    if (auto kind = RecogniseJson(sample, whole, json)) return *kind;
  }
  if (!may_be_dump && HasFencedJson(lines)) {
    return NotAList("JSON within a Markdown code fence",
                    R"(awk '/^(```|~~~)/ { inside = !inside; next } inside' %)");
  }
  if (format == LoadFormat::kJson) return NotAList("not JSON", "");
  if (IsNamedNdjson(file_name) && !is_told_table) return JudgeNdjson(text, json);
  if (!all_weighted && lines.all > 0) {
    if (auto kind = RecogniseStoreOutput(lines.first)) return *kind;
  }
  const bool may_be_dictionary = !all_weighted && !is_told_table && options.fields.empty();
  if (may_be_dictionary && lines.control * 2 <= lines.all) {
    if (auto kind = RecogniseDictionary(sample, whole, file_name, may_be_dump)) {
      return IsNotUtf8(lines) ? NotUtf8(GuessEncoding(sample)) : *kind;
    }
  }
  if (lines.control * 2 <= lines.all) {
    if (auto table = RecogniseTable(text, file_name, options, origin)) {
      if (origin.code_page == kWesternCodePage) table->decode_as = *origin.code_page;
      return !origin.code_page || !table->decode_as.empty() ? std::move(*table)
                                                            : NotUtf8(*origin.code_page);
    }
  }
  if (auto kind = may_be_dump ? std::nullopt : JudgeCommented(list)) return *kind;
  ListKind kind = JudgeLines(list, lines);
  kind.keeps_marks = is_sorted && !origin.has_mark;
  if (kind.note.empty() && !all_weighted && !CommentMarkOf(sample).empty()) {
    kind.note = "the list is sorted like a dump, so lines that look like comments are stored too";
  }
  return kind;
}

}  // namespace trifecta::cmd
