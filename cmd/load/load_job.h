// A load: reads inputs in one thread, checks each line by the rules of the server, sends batches in
// parallel, and reports the result. Memory stays flat whatever the size of the input.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/cli/command.h"
#include "cmd/load/load_target.h"
#include "cmd/load/progress.h"
#include "net/client/client.h"
#include "net/limits.h"
#include "storage/import/import_plan.h"

namespace trifecta::cmd {

struct SyncOptions {
  bool keep_weights = false;
  std::string tag;                 // empty: all entries are in scope
  std::optional<uint64_t> expect;  // rows; a replacement obeys it too
  bool rewrites_all = false;       // equal entries too
  bool writes_blocked = false;     // rows whose keys are blocked
};

struct LoadOptions {
  net::BulkOp op = net::BulkOp::kAdd;
  std::vector<std::string> files = {"-"};
  FileFormat format = FileFormat::kAuto;
  bool is_backup = false;                      // the file is what `trifecta backup` writes
  bool is_ranked = false, takes_last = false;  // see ImportOptions
  RecordRules fields;    // the columns of tables, or the members of JSON objects
  std::string encoding;  // of inputs without a byte order mark; empty: UTF-8
  std::string sheet;     // of workbooks: a name, or a number from 1; empty: the first with cells
  bool null = false;     // words end with NUL
  // What was typed, quoted for a shell, without --start-line and the files: for the line that says
  // how to go on.
  std::string command = "trifecta load";
  // The same without --encoding, --format and the fields: for converted input.
  std::string command_for_text = "trifecta load";
  std::string command_for_update = "trifecta load";  // without --sync, --replace and their options
  std::string command_to_drop;                       // the collection
  std::string
      cluster_options;  // that make another command ask the same cluster, each after a space
  uint64_t batch_lines = net::kBulkBatchWords;
  uint64_t parallel = 4;
  bool replace = false;     // delete every other word at the end
  bool yes = false;         // whatever is lost
  bool skip_named = false;  // with `replace`: even if lines were rejected
  bool atomic = false;      // with `replace`: through a hidden generation
  bool stop = false;        // at the first bad line
  std::string rejects;      // a file for rejected lines; empty: none
  bool continues = false;   // the file has those of the lines before `start_line`: keep them
  uint64_t start_line = 1;  // of the first file; of JSON that is not by line, the number of a word
  bool dry_run = false, prints_json = false;
  bool awaits_index = true;
  ProgressKind progress = ProgressKind::kAuto;
  bool terse = false;           // the summary is that of add and del
  uint64_t weight = kNoWeight;  // of each word whose line has none
  bool needs_records = false;   // see ImportOptions
  bool syncs = false;
  bool is_stream = false;  // an input is a pipe, and is stored as it comes; RunLoadJob finds out
  bool updates_words = false;    // likewise
  bool has_known_flags = false;  // likewise: flags have named columns, as the collection does
  bool names_policy = false;     // likewise: a flag has hidden, discarded or searched
  SyncOptions sync;
  LoadTarget target;  // RunLoadJob finds it

  char terminator() const { return null ? '\0' : '\n'; }
  bool deletes_unlisted() const { return replace || syncs; }
  // Whether nothing is written before the whole input has been compared with the collection.
  bool compares() const { return deletes_unlisted() && !atomic; }
};

// Runs a load, reports its result or failure, and returns the exit status.
int RunLoadJob(Context& context, const LoadOptions& options);

}  // namespace trifecta::cmd
