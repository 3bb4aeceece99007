#include "storage/import/detection.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/encoding.h"
#include "storage/import/json_plan.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"

namespace trifecta {
namespace {

// Files that people take for lists, or get instead of one. Text is compared in any letter case.
constexpr std::pair<std::string_view, std::string_view> kOtherFiles[] = {
    {"\xd0\xcf\x11\xe0", "an xls or encrypted workbook; save it as CSV or xlsx"},
    {"{\\rtf", "an RTF document; save it as plain text"},
    {"%pdf-", "a PDF document; save its text"},
    {"<!doctype html", "an HTML page"},
    {"<html", "an HTML page"},
    {"<?xml", "an XML document"},
    {R"({"trifecta_backup":)", "a backup, which 'trifecta restore' reads"},
    {"-- postgresql database dump", "SQL statements"},
    {"--\n-- postgresql database dump", "SQL statements"},
    {"-- mysql dump", "SQL statements"},
    {"-- mariadb dump", "SQL statements"},
    {"pragma foreign_keys=", "SQL statements"},
    {"insert into ", "SQL statements"},
    {"create table ", "SQL statements"},
    {"┌─", "a table that is drawn for reading; export it as CSV"},
    {"+---", "a table that is drawn for reading; export it as CSV"},
    {"version=3\nformat=", "a dump of LMDB; trifecta-clients(7) shows how to convert it"},
    {"['", "a Python list; save it as JSON"},
    {"{'", "a Python set or dictionary; save it as JSON"},
    {"version https://git-lfs.github.com/spec/", "a Git LFS pointer; fetch the file with git lfs"},
};

ImportPlan RefuseArchive(const ZipFile& zip) {
  constexpr size_t kNamedMax = 20;
  if (IsOfficeDocument(zip))
    return Refused({"an office document, but no xlsx workbook; save the table as CSV or xlsx"});
  std::vector<std::string> names;
  for (const auto& [path, size] : zip.members()) {
    if (!path.starts_with("__MACOSX/") && IsValidUtf8(path) && names.size() < kNamedMax)
      names.push_back(path);
  }
  return Refused({"a zip archive; unpack it, and load one of its files: " + StrJoin(names, ", ")});
}

// Whether most of the parts that `terminator` ends have a control character other than a tab.
bool IsBinary(std::string_view bytes, char terminator) {
  size_t all = 0, binary = 0;
  while (!bytes.empty()) {
    const std::string_view line = bytes.substr(0, bytes.find(terminator));
    bytes.remove_prefix(std::min(bytes.size(), line.size() + 1));
    all += line.empty() ? 0 : 1;
    binary +=
        std::ranges::any_of(line, [](char c) { return IsControl(c) && c != '\t' && c != '\r'; })
            ? 1
            : 0;
  }
  return binary > 1 && binary * 2 > all;
}

// Why the sample is no text; empty if it is one.
Finding CheckIsText(const FileSample& sample) {
  const std::string_view bytes = sample.bytes;
  const auto nuls = std::ranges::count(bytes, '\0'), newlines = std::ranges::count(bytes, '\n');
  if (sample.options.terminator == '\0') {
    if (nuls > 0 || newlines < 2) return {};
    return {"newline-terminated words, not NUL-terminated"};
  }
  for (const auto& [beginning, name] : kOtherFiles) {
    const std::string_view first = WithoutJsonSpace(bytes).substr(0, beginning.size());
    if (!sample.may_be_dump && EqualsIgnoringCase(first, beginning)) return {std::string(name)};
  }
  if (nuls <= newlines && !IsBinary(bytes, '\n')) return {};
  if (nuls * 2 < std::ssize(bytes) && newlines == 0 && !IsBinary(bytes, '\0') &&
      IsValidUtf8(bytes.substr(0, bytes.rfind('\0'))))
    return Finding::OfOption("NUL-terminated words, not newline-terminated", "null", "");
  return {"binary data, or text in UTF-16 without a byte order mark, whose encoding must be named"};
}

// Whether the sample is sorted, as a dump is, and most of its lines are stored words. Such lines
// are words, however much they look like rows.
bool IsDumpOfStoredWords(const FileSample& sample) {
  constexpr size_t kLookups = 16;
  if (!sample.is_sorted || !sample.options.has_word) return false;
  const std::vector<std::string_view> lines = FilledLines(sample.lines);
  const size_t lookups = std::min(lines.size(), kLookups);
  size_t missing = 0;
  for (size_t i = 0; i < lookups && missing * 2 < lookups; ++i) {
    const std::string_view line = lines[i * lines.size() / lookups];
    missing += sample.options.has_word(line.substr(0, line.find('\t'))) ? 0 : 1;
  }
  return missing * 2 < lookups;
}

ImportPlan DetectLayout(const FileSample& sample) {
  const ImportOptions& options = sample.options;
  const FileFormat format = options.format;
  if (sample.text.sheet()) return DetectColumns(sample).value_or(ImportPlan());
  if (format == FileFormat::kXlsx) return Refused({"not an xlsx workbook"});
  if (format == FileFormat::kNdjson) return PlanNdjson(sample);
  if (format == FileFormat::kJsonArray && !WithoutJsonSpace(sample.bytes).starts_with('{'))
    return PlanJsonValues({}, sample, {.layout = {Layout::kJsonArray}});
  if (options.terminator == '\0' || format == FileFormat::kCounts) return DetectList(sample);
  if (format != FileFormat::kCsv && format != FileFormat::kTsv) {
    if (std::optional<ImportPlan> json = DetectJson(sample)) return std::move(*json);
    if (format == FileFormat::kJson) return Refused({"not JSON"});
  }
  std::optional<ImportPlan> table = DetectColumns(sample);
  return table ? std::move(*table) : DetectList(sample);
}

// The guards of a file whose layout is a guess.
void CheckGuess(const FileSample& sample, ImportPlan* plan) {
  const ImportOptions& options = sample.options;
  const LoadHistory& history = options.history;
  const bool is_list = !plan->is_refused() && std::holds_alternative<WordLines>(plan->shape);
  std::string_view first = WithoutJsonSpace(sample.bytes);
  if (first.starts_with('[')) first = WithoutJsonSpace(first.substr(1));
  // Each text of a list would also be an id, and so rename or duplicate an item.
  if (history.must_fit && !history.stored->id.empty()) {
    if (is_list || (!plan->is_refused() && plan->table() == nullptr && first.starts_with('"'))) {
      plan->name = "a list of texts";
      plan->Refuse({StrCat("it lacks the collection's id '", history.stored->id, "'")});
      plan->choice.is_unfit = plan->choice.lacks_id = true;
    }
    return;
  }
  if (options.format != FileFormat::kAuto || options.terminator != '\n') return;
  if (is_list && options.deletes_unlisted && HasRowLikeLines(sample)) {
    *plan =
        Refused({"looks like a table, not a word list: each row would be stored as one word, "
                 "and all other words would be deleted"});
    plan->choice.lacks_text = true;
  }
  const TablePlan* const table = plan->table();
  if ((table != nullptr ? !table->shape.has_header : plan->is_refused()) && options.given.empty() &&
      IsDumpOfStoredWords(sample)) {
    *plan = {.shape = WordLines{.is_exact = true, .keeps_marks = true},
             .name = "a dump of stored words"};
  }
}

}  // namespace

FileSample::FileSample(FileText* file, const ImportOptions& how)
    : text(*file),
      options(how),
      bytes(file->sample()),
      is_whole(file->is_whole()),
      lines(WholeLinesOf(bytes, is_whole)),
      file_name(how.name) {
  for (const std::string_view suffix : {".gz", ".zst", ".xz", ".bz2", ".lz4", ".lz"}) {
    if (file_name.ends_with(suffix)) file_name.remove_suffix(suffix.size());
  }
  const std::vector<std::string_view> filled = FilledLines(lines);
  is_weighted = std::ranges::all_of(filled, HasFigureAfterTab);
  is_sorted = LikenessToDump(lines) != DumpLikeness::kNone;
  // Two lines are in order too often by accident.
  may_be_dump = is_weighted || (is_sorted && filled.size() > 2);
}

bool FileSample::is_named_table() const {
  const std::string lower = LowerCase(file_name);
  return lower.ends_with(".csv") || lower.ends_with(".tsv");
}

Result<ImportPlan> DetectPlan(FileText* text, const ImportOptions& options) {
  if (text->archive() != nullptr) return RefuseArchive(*text->archive());
  const bool is_array = options.format == FileFormat::kJsonArray;
  if (FilledLines(text->sample(), 1).empty() && !text->sheet() && !is_array) return ImportPlan();
  const FileSample sample(text, options);
  if (options.format == FileFormat::kLines) return DetectList(sample);
  if (Finding other = text->sheet() ? Finding() : CheckIsText(sample); !other.empty())
    return Refused(std::move(other));
  const bool may_be_json = WithoutJsonSpace(sample.bytes).find_first_of("[{") == 0;
  if (const std::optional<std::string> guess = may_be_json ? std::nullopt : text->GuessEncoding()) {
    if (guess->empty()) return Refused({"text that is not UTF-8, whose encoding must be named"});
    if (guess != kWesternCodePage)
      return Refused(
          Finding::OfOption("text that is not UTF-8, but probably " + *guess, "encoding", *guess));
    TRIFECTA_RETURN_IF_ERROR(text->Decode(*guess));
    return DetectPlan(text, options);
  }
  ImportPlan plan = DetectLayout(sample);
  if (!options.followed && !options.are_records) CheckGuess(sample, &plan);
  return plan;
}

}  // namespace trifecta
