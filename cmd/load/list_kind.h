// What an input is, judged by its beginning: a list of words and how it is written, or something
// else, with the command that makes a list of it. What is not recognised as something else is a
// word a line, so these rules keep sentences, tables and archives from being stored as words.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/load/load_job.h"
#include "cmd/load/role_table.h"
#include "storage/format/file_text.h"
#include "storage/import/json_layout.h"

namespace trifecta::cmd {

// Lines of which each must look alike before a file is taken for a table.
inline constexpr size_t kJudgedLines = 10;

// At the beginning of ListKind::flags, this excludes some options of the load that was refused.
inline constexpr std::string_view kUpdateFlag = " --update";

// What was converted to give a text.
struct TextOrigin {
  std::string encoding{};               // empty: UTF-8
  std::optional<std::string> sheet{};   // a description; then the text is the sheet as CSV
  const OpenedSheet* opened = nullptr;  // with `sheet`
  bool has_other_sheets = false;
  std::optional<std::string> code_page{};  // see FileText::GuessEncoding
  bool has_mark = false;                   // it began with a byte order mark
  // Gives the text from its start to beyond the sample. The source fails where it stops early.
  std::function<ByteSource()> reread{};
};

struct ListKind {
  LoadFormat format = LoadFormat::kLines;  // not kAuto
  std::string json_member;                 // for JsonReader, with kJson
  bool count_behind = false;               // with kCounts: the numbers stand behind the words
  bool items = false;                      // the objects or rows are items
  RecordRules fields;                      // with kJson or kNdjson: the user's, or the usual ones
  std::optional<TablePlan> table;          // with kCsv
  WeightColumn weights;                    // with kLines or kCounts
  std::string setting;  // `fields` for a collection that remembers this input; may be empty
  std::string chosen;   // the same, even if the collection's own were recalled
  std::vector<ColumnExample> columns;  // empty unless ShowsRoleTable
  std::string brief_name;              // then: `name` without the roles
  std::string unsearched;              // see UnsearchedColumn
  std::vector<std::string> offered;    // see OfferedNumbers
  bool reads_dumped_records = false;   // the fields apply to the records in the lines of a dump
  std::vector<std::string> sampled_members;  // sorted; empty unless later objects may have others
  bool is_table = false;                     // also if it is refused
  bool keeps_marks = false;                  // a word may begin with U+FEFF, as in a dump
  std::string decode_as;                     // an encoding in which it must be judged again
  std::string name;                          // "a JSON array of strings"
  // Why it is not a list of words; empty when it is one. Then `name` says what it is instead.
  bool refused = false;
  bool is_unfit = false;  // it is refused for lack of the collection's id or text
  // With a refusal: the shell command that makes a list of it, "cut -f1 %", where % is the file;
  // may be empty.
  std::string command;
  std::string flags;                  // or the flags that make it load, each after a space
  std::string advice;                 // another way, as a sentence; may be empty
  std::vector<std::string> warnings;  // each gets a line of its own
  std::string note;                   // on a list that may not be what the user wants; may be empty

  Layout layout() const {
    return {table                         ? Layout::kTable
            : format == LoadFormat::kJson ? Layout::kJsonValues
                                          : Layout::kLines,
            json_member};
  }
  void AddNote(std::string_view sentence) {
    note.append(note.empty() ? "" : "; ").append(sentence);
  }
};

// A file name without its compression suffix, such as ".gz".
std::string_view WithoutPacking(std::string_view name);

// Puts `file`, as a shell takes it, in the place of the % of a command; without one, the command
// reads what a pipe brings.
std::string WithFile(std::string command, const std::string& file);

// The kind of something else, see ListKind::refused.
ListKind NotAList(std::string name, std::string command, std::string advice = "");

// `sample`: the beginning, without a byte order mark; `whole`: there is no more. `file_name` tells
// NDJSON and tables by its ending.
ListKind RecogniseList(std::string_view sample, bool whole, std::string_view file_name,
                       const LoadOptions& options, const TextOrigin& origin = {});

}  // namespace trifecta::cmd
