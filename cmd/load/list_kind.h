// What an input is, judged by its beginning: a list of words and how it is written, or something
// else, with the command that makes a list of it. What is not recognised as something else is a
// word a line, so these rules keep sentences, tables and archives from being stored as words.
#pragma once

#include <string>
#include <string_view>

#include "cmd/load/load_job.h"

namespace trifecta::cmd {

// How much of an input is judged, unpacked: enough that a hundred thousand words tell their
// encoding, read in a millisecond.
inline constexpr size_t kSampleBytes = size_t{1024} * 1024;

// Lines of which each must look alike before a file is taken for a table.
inline constexpr size_t kJudgedLines = 10;

struct ListKind {
  LoadFormat format = LoadFormat::kLines;  // not kAuto
  std::string json_member;                 // for JsonReader, with kJson
  bool count_behind = false;               // with kCounts: the numbers stand behind the words
  bool items = false;                      // with kJson or kNdjson: the objects are items
  std::string name;                        // "a JSON array of strings"
  // Why it is not a list of words; empty when it is one. Then `name` says what it is instead.
  bool refused = false;
  // With a refusal: the shell command that makes a list of it, "cut -f1 %", where % is the file;
  // may be empty.
  std::string command;
  // The same for --increment, where `command` would drop the counts; empty if it keeps them.
  std::string command_with_counts;
  std::string advice;  // another way, as a sentence; may be empty
  std::string note;    // on a list that may not be what the user wants; may be empty
};

// A file name without its compression suffix, such as ".gz".
std::string_view WithoutPacking(std::string_view name);

// The kind of something else, see ListKind::refused.
ListKind NotAList(std::string name, std::string command, std::string advice = "");

// `sample`: the beginning, without a byte order mark; `whole`: there is no more. `file_name` tells
// NDJSON by its ending. Of `options` the format, the field and `null` count.
ListKind RecogniseList(std::string_view sample, bool whole, std::string_view file_name,
                       const LoadOptions& options);

}  // namespace trifecta::cmd
