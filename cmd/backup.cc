#include <unistd.h>

#include <chrono>

#include "cmd/backup/backup_writer.h"
#include "cmd/backup/whole_file.h"
#include "cmd/cli/command.h"
#include "cmd/cluster_document.h"
#include "cmd/load/progress.h"
#include "net/json.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

class Backup {
 public:
  explicit Backup(Context* context)
      : context_(*context), out_(context->out()), path_(context->arguments().positional[0]) {}

  int Run() {
    if (is_output() && (out_.json() || out_.out_is_terminal())) {
      return context_.FailUsage(InvalidArgument(
          out_.json()
              ? "'-' and --json both need standard output"
              : "cannot write a backup to a terminal; name a file or redirect standard output"));
    }
    // The backup names its cluster; the progress line shows a share of its number of words.
    const auto document = context_.client().Cluster();
    if (!document.ok()) return context_.FailCall();
    const auto cluster = ParseCluster(*document);
    if (!cluster.ok()) return FailAnswer(cluster.status());
    context_.client().LearnNodes();
    if (!is_output()) {
      auto file = WholeFile::Create(PosixFileSystem(), path_);
      if (!file.ok()) return out_.Fail({kExitUsage, "file", Escaped(file.status().message()), ""});
      file_ = std::move(*file);
    }

    const BackupHead head{cluster->name, context_.client().options().cluster, Now()};
    BackupWriter writer(head, [this](std::string_view bytes) { return written_ = Write(bytes); });
    const auto start = steady_clock::now();
    const auto seconds = [&] {
      return std::chrono::duration<double>(steady_clock::now() - start).count();
    };
    Progress progress(&out_, ParseProgress(context_.arguments().Value("progress")), [&] {
      return ProgressState{.name = is_output() ? "standard output" : path_,
                           .words = writer.words(),
                           .bytes = writer.bytes(),
                           .seconds = seconds(),
                           .words_in_all = cluster->words.value_or(0)};
    });
    // Each page of words is read by quorum, and after the start: so of every word the backup has
    // what was acknowledged when it began, or something newer.
    const Status read = context_.client().ExportAll("", true, [&](const net::WordObject& word) {
      return taken_ = writer.Add(word.word, word.weight.value_or(0));
    });
    if (read.ok()) taken_ = writer.Finish(Now());
    if (read.ok() && taken_.ok() && file_) written_ = file_->Publish();
    progress.Stop();
    if (is_output() && written_.ok() && !out_.Flush()) written_ = out_.status();
    if (!written_.ok()) return FailWrite();
    if (!taken_.ok()) return FailAnswer(taken_);
    if (!read.ok()) return FailRead(writer.words());
    Report(head, writer, seconds());
    return kExitDone;
  }

 private:
  bool is_output() const { return path_ == "-"; }

  static std::string Now() { return UtcText(SystemClock()->WallMilliseconds()); }

  Status Write(std::string_view bytes) {
    // While words keep coming the client does not look.
    if (context_.interrupted()) return {StatusCode::kCancelled, "interrupted"};
    if (file_) return file_->Append(bytes);
    return out_.Data(bytes) ? Status::Ok() : out_.status();
  }

  int FailWrite() {
    if (context_.interrupted()) {
      return out_.Fail({kExitInterrupted, "interrupted", "interrupted", NoFile()});
    }
    // The caller knows then how the command ends.
    if (is_output()) return kExitPipeClosed;
    return out_.Fail({kExitPartial, "output", Escaped(written_.message()), NoFile()});
  }

  int FailAnswer(const Status& status) {
    return out_.Fail({kExitServerError, "incomplete", Escaped(status.message()), NoFile()});
  }

  int FailRead(uint64_t words) {
    Error error = ExplainProblem(context_.client().problem(), context_.settings().nodes_named);
    if (words > 0 && error.exit_status != kExitInterrupted) {
      error.exit_status = kExitServerError;
      error.code = "incomplete";
      error.message =
          StrCat("the backup is incomplete after ", Thousands(words), " words: ", error.message);
    }
    error.hint += StrCat(error.hint.empty() ? "" : "\n", NoFile());
    return out_.Fail(error);
  }

  // What became of the file, after a failure.
  std::string NoFile() const {
    if (is_output()) return "The output is not a complete backup, and restore will refuse it.";
    return StrCat(Escaped(path_),
                  access(path_.c_str(), F_OK) == 0 ? " is unchanged." : " was not written.");
  }

  void Report(const BackupHead& head, const BackupWriter& writer, double seconds) {
    const uint64_t words = writer.words();
    const double rate = seconds > 0 ? static_cast<double>(words) / seconds : 0;
    if (out_.json()) {
      net::JsonWriter json;
      json.BeginObject().Key("file").String(Escaped(path_)).Key("cluster").String(head.cluster);
      json.Key("cluster_id").String(head.cluster_id).Key("started").String(head.started);
      json.Key("words").Number(words).Key("bytes").Number(writer.bytes());
      json.Key("seconds").Number(seconds, 3).Key("words_per_second").Number(rate, 0);
      out_.Data(json.EndObject().Take() + "\n");
    } else {
      out_.Note(StrCat("backed up ", Thousands(words), words == 1 ? " word in " : " words in ",
                       Seconds(seconds), " (", Rounded(rate), " words/s): ", Bytes(writer.bytes()),
                       is_output() ? "" : StrCat(" in ", Escaped(path_))));
    }
  }

  Context& context_;
  Output& out_;
  const std::string path_;
  std::unique_ptr<WholeFile> file_;  // null: standard output
  Status written_, taken_;           // by the file, and by the writer
};

}  // namespace

int RunBackup(Context& context) { return Backup(&context).Run(); }

}  // namespace trifecta::cmd
