#include <sys/stat.h>

#include <chrono>

#include "cmd/cli/command.h"
#include "cmd/load/backup_reader.h"
#include "cmd/load/load_failure.h"
#include "cmd/load/load_job.h"
#include "net/json.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

class Restore {
 public:
  explicit Restore(Context* context) : context_(*context), out_(context->out()) {
    const Arguments& arguments = context->arguments();
    options_.files = arguments.positional;
    options_.format = LoadFormat::kBackup;
    options_.merge = arguments.Has("merge");
    options_.progress = ParseProgress(arguments.Value("progress"));
    // What an interrupted restore has stored is there when it goes on.
    options_.command = CommandOf(arguments, {"merge"}) + " --merge";
  }

  int Run() {
    if (context_.arguments().Has("dry-run")) {
      const auto refused = Verify();
      return refused ? out_.Fail(*refused) : Tell();
    }
    if (const auto refused = CheckCluster()) return out_.Fail(*refused);
    if (!IsPipe()) {
      if (auto refused = Verify()) {
        refused->hint = "Nothing was sent.";
        return out_.Fail(*refused);
      }
    } else if (!out_.json()) {
      out_.Note(
          "note: piped input is restored as it is read; its integrity is verified only at the end");
    }
    return RunLoadJob(context_, options_);
  }

 private:
  const std::string& path() const { return options_.files[0]; }

  // What cannot be read twice. A missing file or a directory is left for Verify to report.
  bool IsPipe() const {
    struct stat file = {};
    return path() == "-" ||
           (stat(path().c_str(), &file) == 0 && !S_ISREG(file.st_mode) && !S_ISDIR(file.st_mode));
  }

  std::optional<Error> CheckCluster() {
    if (options_.merge) return std::nullopt;
    const auto words = context_.client().Count("");
    if (!words.ok()) {
      return ExplainProblem(context_.client().problem(), context_.settings().nodes_named);
    }
    if (*words == 0) return std::nullopt;
    return Error{
        kExitRefused, "not_empty",
        StrCat("the cluster already has ", Thousands(*words), *words == 1 ? " word" : " words"),
        "Nothing was sent. Use --merge to add only the missing words; existing words stay "
        "unchanged."};
  }

  // Reads the whole backup. Why it is none, or not whole.
  std::optional<Error> Verify() {
    const Process& process = context_.process();
    const auto input = Input::Open(path(), process.in_fd, process.cancel_fd);
    if (!input.ok()) {
      return Error{kExitUsage, "input", Escaped(input.status().message()), ""};
    }
    std::atomic<uint64_t> words = 0;
    const auto start = steady_clock::now();
    Progress progress(&out_, options_.progress, [&] {
      return ProgressState{
          .name = "checking " + (*input)->name(),
          .words = words,
          .bytes = (*input)->consumed(),
          .size = (*input)->size(),
          .seconds = std::chrono::duration<double>(steady_clock::now() - start).count()};
    });
    LineReader lines(input->get(), '\n');
    BackupReader backup((*input)->name(), &lines);
    for (Line line; backup.Next(&line);) ++words;
    progress.Stop();
    head_ = backup.head();
    end_ = backup.end();
    const Status& status = backup.status();
    if (status.ok()) return std::nullopt;
    if (status.code() == StatusCode::kCancelled) {
      return Error{kExitInterrupted, "interrupted", "interrupted", ""};
    }
    const bool damaged = status.code() == StatusCode::kDataDamaged;
    return Error{damaged ? kExitPartial : kExitUsage, damaged ? "damaged" : "input",
                 Escaped(status.message()), ""};
  }

  // Says what is in a whole backup.
  int Tell() {
    if (out_.json()) {
      net::JsonWriter json;
      json.BeginObject().Key("cluster").String(head_.cluster);
      json.Key("cluster_id").String(head_.cluster_id).Key("started").String(head_.started);
      json.Key("finished").String(end_.finished).Key("words").Number(end_.words);
      out_.Data(json.EndObject().Take() + "\n");
    } else {
      out_.Data(StrCat("a complete backup of ", Thousands(end_.words),
                       end_.words == 1 ? " word" : " words", " from cluster '",
                       Escaped(head_.cluster), "' (", Escaped(head_.cluster_id), "), taken from ",
                       Escaped(head_.started), " to ", Escaped(end_.finished), "\n"));
    }
    return kExitDone;
  }

  Context& context_;
  Output& out_;
  LoadOptions options_;
  BackupHead head_;
  BackupEnd end_;
};

}  // namespace

int RunRestore(Context& context) { return Restore(&context).Run(); }

}  // namespace trifecta::cmd
