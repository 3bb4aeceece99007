#include <chrono>

#include "cmd/backup/backup_reader.h"
#include "cmd/backup/restore_job.h"
#include "cmd/cli/command.h"
#include "cmd/load/load_failure.h"
#include "cmd/load/load_summary.h"
#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

class Restore {
 public:
  explicit Restore(Context* context) : context_(*context), out_(context->out()) {
    const Arguments& arguments = context->arguments();
    options_.files = arguments.positional;
    options_.is_backup = true;
    options_.progress = ParseProgress(arguments.Value("progress"));
    // What an interrupted restore has stored is there when it goes on.
    options_.command =
        CommandOf(arguments, {"merge"}) + (arguments.Has("replace") ? "" : " --merge");
  }

  int Run() {
    const bool merge = context_.arguments().Has("merge");
    const bool replace = context_.arguments().Has("replace");
    if (merge && replace)
      return context_.FailUsage(InvalidArgument("--merge and --replace cannot be used together"));
    const bool replace_policy = context_.arguments().Has("replace-policy");
    if (replace_policy && !replace)
      return context_.FailUsage(InvalidArgument("--replace-policy requires --replace"));
    if (context_.arguments().Has("yes") && !replace)
      return context_.FailUsage(InvalidArgument("--yes requires --replace"));
    const RestoreMode mode = merge            ? RestoreMode::kMerge
                             : replace_policy ? RestoreMode::kReplacePolicy
                             : replace        ? RestoreMode::kReplace
                                              : RestoreMode::kIntoEmpty;
    if (context_.arguments().Has("dry-run")) {
      const auto refused = Verify();
      return refused ? out_.Fail(*refused) : Tell();
    }
    if (!context_.client().Ping().ok()) return context_.FailCall();
    context_.client().LearnNodes();
    // A missing file or a directory is left for Verify to report.
    if (path() == "-" || IsPipe(path(), context_.process().in_fd))
      return RunRestoreJob(context_, options_, mode, std::nullopt);
    if (auto refused = Verify()) {
      refused->hint = StrCat("Nothing was sent.", refused->hint.empty() ? "" : " ", refused->hint);
      return out_.Fail(*refused);
    }
    return RunRestoreJob(context_, options_, mode, contents_);
  }

 private:
  const std::string& path() const { return options_.files[0]; }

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
    LineReader lines((*input)->source(), '\n');
    BackupReader backup((*input)->name(), &lines);
    const std::string& selected = context_.settings().collection;
    bool counts = selected.empty();
    for (BackupItem item; backup.Next(&item);) {
      if (item.kind == BackupItem::Kind::kCollection) {
        counts = selected.empty() || item.collection.name == selected;
        if (counts) contents_.push_back(item.collection);
        if (counts) ++end_.collections;
      } else if (counts) {
        if (contents_.empty()) contents_.emplace_back();
        ++(item.kind == BackupItem::Kind::kBlock ? end_.blocks : end_.words);
        if (item.item && item.kind == BackupItem::Kind::kWord) ++items_;
        ++words;
      }
    }
    progress.Stop();
    head_ = backup.head();
    end_.finished = backup.end().finished;
    const Status& status = backup.status();
    if (status.ok() && !selected.empty() && contents_.empty()) return NotInBackup(context_);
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
      JsonWriter json;
      json.BeginObject().Key("cluster").String(head_.cluster);
      json.Key("cluster_id").String(head_.cluster_id).Key("started").String(head_.started);
      json.Key("finished").String(end_.finished).Key("words").Number(end_.words);
      json.Key("blocks").Number(end_.blocks).Key("collections").BeginArray();
      for (const BackupCollection& collection : contents_) {
        if (!collection.name.empty()) json.String(collection.name);
      }
      json.EndArray();
      out_.Data(json.EndObject().Take() + "\n");
    } else {
      out_.Data(StrCat(
          "a complete backup of ", ContentsText(end_.words, items_, end_.blocks, end_.collections),
          " from cluster '", Escaped(head_.cluster), "' (", Escaped(head_.cluster_id),
          "), taken from ", Escaped(head_.started), " to ", Escaped(end_.finished), "\n"));
    }
    return kExitDone;
  }

  Context& context_;
  Output& out_;
  LoadOptions options_;
  BackupHead head_;
  BackupEnd end_;       // with -C, the counts are those of that collection
  uint64_t items_ = 0;  // of its words
  BackupContents contents_;
};

}  // namespace

int RunRestore(Context& context) { return Restore(&context).Run(); }

}  // namespace trifecta::cmd
