#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>

#include "cmd/backup/backup_writer.h"
#include "cmd/backup/collection_export.h"
#include "cmd/backup/whole_file.h"
#include "cmd/cli/client_pool.h"
#include "cmd/cli/command.h"
#include "cmd/cluster_document.h"
#include "cmd/load/begun_input.h"
#include "cmd/load/load_summary.h"
#include "cmd/load/progress.h"
#include "cmd/load/spool.h"
#include "net/protocol_version.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

// Small collections are read concurrently, into at most 64 MiB.
constexpr size_t kPrefetchThreads = 8;
constexpr uint64_t kPrefetchCollections = 64;
constexpr size_t kPrefetchBytes = size_t{1024} * 1024;

constexpr int kCollectionAttemptsMax = 5;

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
    if (const Status valid = CheckMetricsFile(); !valid.ok()) return context_.FailUsage(valid);
    if (const auto failed = InspectCluster()) return *failed;
    int status = Attempt();
    while (starts_over()) status = Attempt();
    if (status != kExitDone || !context_.arguments().Has("metrics-file")) return status;
    const Status noted = WriteMetricsFile();
    if (noted.ok()) return kExitDone;
    return out_.Fail({kExitPartial, "output", Escaped(noted.message()),
                      "The backup is complete, but --metrics-file was not written."});
  }

 private:
  // A collection, read ahead by another thread.
  struct Prefetched {
    std::vector<WordObject> entries;
    bool complete = false;  // false: it is large, or a request failed
  };

  Status CheckMetricsFile() const {
    if (!context_.arguments().Has("metrics-file")) return Status::Ok();
    const auto resolved = [](const std::string& path) {
      std::error_code error;
      return std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
    };
    const std::string path = context_.arguments().Value("metrics-file");
    if (path.empty() || path == "-" ||
        (!resolved(path).empty() && resolved(path) == resolved(path_)))
      return InvalidArgument("--metrics-file must name a file other than the backup");
    return Status::Ok();
  }

  // For the textfile collector of Prometheus's node exporter, which runs as another user.
  Status WriteMetricsFile() const {
    constexpr std::string_view kName = "trifecta_backup_time_seconds";
    const std::string path = context_.arguments().Value("metrics-file");
    const auto file = WholeFile::Create(PosixFileSystem(), path);
    if (!file.ok()) return file.status();
    TRIFECTA_RETURN_IF_ERROR((*file)->Append(
        StrCat("# HELP ", kName, " Unix time at which the last complete backup ended.\n# TYPE ",
               kName, " gauge\n", kName, ' ', SystemClock()->WallMilliseconds() / 1000, '\n')));
    TRIFECTA_RETURN_IF_ERROR((*file)->Publish());
    return chmod(path.c_str(), 0644) == 0 ? Status::Ok() : ErrnoStatus(errno, path);
  }

  // The backup names its cluster; the progress line shows a share of its number of words. Returns
  // the exit status of a failure.
  std::optional<int> InspectCluster() {
    net::Client& client = context_.client();
    const bool is_whole = context_.settings().collection.empty();
    const Result<uint64_t> protocol = client.Protocol();
    if (!protocol.ok()) return context_.FailCall();
    if (*protocol > net::kProtocolVersion) {
      (void)client.Outdated(StrCat("the cluster has protocol ", *protocol,
                                   ", and a backup would lack what is newer than protocol ",
                                   unsigned{net::kProtocolVersion}));
      return FailRead(0);
    }
    const auto document = client.Cluster();
    head_ = {"", client.options().cluster, Now()};
    // The former release can then restore it.
    if (*protocol <= net::kProtocolFloor) head_.format = kAbsenceBackupFormat - 1;
    if (!document.ok()) {
      // A token for some collections may not read that.
      if (!is_whole && client.problem().http_status == 403) return std::nullopt;
      return context_.FailCall();
    }
    const auto cluster = ParseCluster(*document);
    if (!cluster.ok()) return FailAnswer(cluster.status());
    client.LearnNodes();
    head_.cluster = cluster->name;
    words_in_all_ = is_whole ? cluster->words.value_or(0) : 0;
    return std::nullopt;
  }

  bool starts_over() const { return holds_ != held_at_start_; }

  Result<BackupCollection> WithRules(const net::CollectionInfo& info) {
    net::PerRuleList<net::RuleGroups> rules;
    for (const net::RuleList& list : net::kRuleLists) {
      if (!info.has_items()) continue;
      Result<net::RuleGroups> groups = context_.client().Rules(info.name, list);
      if (!groups.ok()) return groups.status();
      rules[list.index] = std::move(*groups);
    }
    // A path may be hidden only after the restore, so the backup has all that items may hold.
    net::SettingValues settings = info.settings;
    if (!info.fields().empty()) {
      const auto shown = context_.client().ShowCollection(info.name, true);
      if (!shown.ok()) return shown.status();
      if (!shown->former.empty()) settings["withheld"] = shown->former;
      if (info.withholds_details) settings["private_details"] = "true";
    }
    const bool is_raw = net::HalfLifeSeconds(info.settings) != 0;
    return BackupCollection{info.name, settings, std::move(rules),
                            is_raw ? SystemClock()->WallMilliseconds() : 0};
  }

  int Attempt() {
    taken_ = Status::Ok();
    held_at_start_ = holds_;
    if (!is_output()) {
      file_.reset();
      auto file = WholeFile::Create(PosixFileSystem(), path_);
      if (!file.ok()) return out_.Fail({kExitUsage, "file", Escaped(file.status().message()), ""});
      file_ = std::move(*file);
    }
    BackupWriter writer(head_, [this](std::string_view bytes) { return written_ = Write(bytes); });
    const auto seconds = [&] {
      return std::chrono::duration<double>(steady_clock::now() - start_).count();
    };
    Progress progress(&out_, ParseProgress(context_.arguments().Value("progress")), [&] {
      return ProgressState{.name = is_output() ? "standard output" : path_,
                           .words = writer.words(),
                           .bytes = writer.bytes(),
                           .seconds = seconds(),
                           .words_in_all = words_in_all_};
    });
    const Status read = WriteAll(&writer);
    if (read.ok()) taken_ = writer.Finish(Now());
    if (read.ok() && taken_.ok() && file_) written_ = file_->Publish();
    progress.Stop();
    if (starts_over()) return kExitServerError;  // the caller begins again
    if (is_output() && written_.ok() && !out_.Flush()) written_ = out_.status();
    if (!written_.ok()) return FailWrite();
    if (!taken_.ok()) return FailAnswer(taken_);
    if (!read.ok()) return FailRead(std::max(words_read_, writer.words()));
    Report(writer, seconds());
    return kExitDone;
  }

  Status WriteEntry(BackupWriter* writer, const WordObject& entry) {
    const bool blocked = entry.blocked.value_or(false);
    return taken_ = writer->Add(entry.word, entry.weight.value_or(kNoWeight), entry.value, blocked,
                                entry.lifetime.expires);
  }

  // Each page of words is read by quorum, and after the start: so of every word the backup has
  // what was acknowledged when it began, or something newer.
  Status WriteAll(BackupWriter* writer) {
    net::Client& client = context_.client();
    if (const std::string& selected = context_.settings().collection; !selected.empty())
      return WriteLatest(writer, selected);
    const auto write = [&](const WordObject& entry) { return WriteEntry(writer, entry); };
    TRIFECTA_RETURN_IF_ERROR(ExportCollection(&client, "", write));
    ClientPool pool(&context_, kPrefetchThreads);
    std::string after;
    do {
      const auto page = client.ListCollections("", after, kPrefetchCollections);
      if (!page.ok()) return page.status();
      std::vector<Prefetched> fetched(page->collections.size());
      // After a failure the rest is streamed, which retries and reports it.
      pool.ForEach(fetched.size(), [&](net::Client& worker, size_t i) {
        return Prefetch(&worker, page->collections[i], &fetched[i]);
      });
      for (size_t i = 0; i < fetched.size(); ++i) {
        TRIFECTA_RETURN_IF_ERROR(WriteCollection(writer, page->collections[i], fetched[i]));
      }
      after = page->next;
    } while (!after.empty());
    return Status::Ok();
  }

  // False if a request failed.
  static bool Prefetch(net::Client* client, const net::CollectionInfo& listed, Prefetched* to) {
    if (listed.settings != net::ShownSettings({})) return true;  // its settings must be read anew
    size_t bytes = 0;
    const Status read = ExportCollection(client, listed.name, [&](const WordObject& entry) {
      to->entries.push_back(entry);
      bytes += sizeof entry + entry.word.size() + entry.value.size();
      return bytes <= kPrefetchBytes ? Status::Ok() : Status(StatusCode::kTooLarge, "");
    });
    to->complete = read.ok();
    return read.ok() || bytes > kPrefetchBytes || IsCollectionGone(client->problem());
  }

  Status WriteCollection(BackupWriter* writer, const net::CollectionInfo& listed,
                         const Prefetched& fetched) {
    if (fetched.complete) {
      TRIFECTA_RETURN_IF_ERROR(taken_ = writer->BeginCollection({listed.name}));
      for (const auto& entry : fetched.entries) TRIFECTA_RETURN_IF_ERROR(WriteEntry(writer, entry));
      return Status::Ok();
    }
    const uint64_t before = writer->collections();
    Status read = WriteLatest(writer, listed.name);
    const bool is_dropped = !read.ok() && taken_.ok() && writer->collections() == before &&
                            context_.client().problem().code == "collection_not_found";
    return is_dropped ? Status::Ok() : read;
  }

  // Reads the collection again if it is replaced meanwhile. What has been written cannot be taken
  // back, so the text waits in a temporary file. A file spares that space until a collection is
  // replaced, and then starts over.
  Status WriteLatest(BackupWriter* writer, const std::string& name) {
    const uint64_t before = writer->collections();
    bool holds = holds_;
    for (int attempt = 1;; ++attempt) {
      Spool spool(TemporaryDirectory(context_.process()));
      Status spooled;
      const auto aside = [&](std::string_view piece) {
        return context_.interrupted() ? written_ = Write({}) : spooled = spool.Append(piece);
      };
      if (holds) TRIFECTA_RETURN_IF_ERROR(writer->Hold(aside));
      bool is_outdated = false;
      const Status read = ReadOnce(writer, name, &is_outdated);
      const bool is_last = attempt >= kCollectionAttemptsMax;
      if (read.ok() && (!is_outdated || is_last))
        return taken_ = writer->Commit([&spool] { return spool.Next(); });
      words_read_ = std::max(words_read_, writer->words());
      writer->Undo();
      if (!spooled.ok()) {
        // Without temporary space, only a collection that stays as it is can be written.
        holds = false;
        taken_ = Status::Ok();
        continue;
      }
      if (!is_outdated || is_last) return read;
      if (writer->collections() == before) continue;
      if (holds_) return read;
      holds_ = true;
      return {StatusCode::kCancelled, "the backup starts over"};
    }
  }

  // Sets `*is_outdated` if the collection was replaced or dropped meanwhile, or got other fields.
  Status ReadOnce(BackupWriter* writer, const std::string& name, bool* is_outdated) {
    net::Client& client = context_.client();
    const auto shown = client.ShowCollection(name);
    if (!shown.ok()) return shown.status();
    Status read = StreamCollection(writer, *shown);
    if (!read.ok()) {
      *is_outdated = taken_.ok() && IsCollectionGone(client.problem());
    } else if (shown->has_items()) {
      // A publish just before the export would pair its items with the former hidden paths.
      const auto now = client.FindCollection(name);
      *is_outdated = now.ok() && *now && (*now)->fields() != shown->fields();
    }
    return read;
  }

  Status StreamCollection(BackupWriter* writer, const net::CollectionInfo& info) {
    const Result<BackupCollection> collection = WithRules(info);
    if (!collection.ok()) return collection.status();
    bool begun = false;
    const auto begin = [&] {
      if (std::exchange(begun, true)) return Status::Ok();
      return taken_ = writer->BeginCollection(*collection);
    };
    const auto write = [&](const WordObject& entry) {
      TRIFECTA_RETURN_IF_ERROR(begin());
      return WriteEntry(writer, entry);
    };
    if (info.type() == "words" || info.has_items()) {
      TRIFECTA_RETURN_IF_ERROR(
          ExportCollection(&context_.client(), info.name, write, collection->raw_weights_at != 0));
    } else if (info.count > 0) {
      return taken_ = {StatusCode::kInternal,
                       StrCat("collection '", info.name, "' has entries of type ", info.type(),
                              "; use a newer trifecta")};
    }
    return begin();
  }

  bool is_output() const { return path_ == "-"; }

  static std::string Now() { return FormatUtcTime(SystemClock()->WallMilliseconds() / 1000); }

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
    Error error = context_.Explain(context_.client().problem());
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

  void Report(const BackupWriter& writer, double seconds) {
    const uint64_t words = writer.words();
    const double rate = seconds > 0 ? static_cast<double>(words) / seconds : 0;
    if (out_.json()) {
      JsonWriter json;
      json.BeginObject().Key("file").String(Escaped(path_)).Key("cluster").String(head_.cluster);
      json.Key("cluster_id").String(head_.cluster_id).Key("started").String(head_.started);
      json.Key("words").Number(words).Key("bytes").Number(writer.bytes());
      json.Key("blocks").Number(writer.blocks()).Key("collections").Number(writer.collections());
      json.Key("seconds").Number(seconds, 3).Key("words_per_second").Number(rate, 0);
      out_.Data(json.EndObject().Take() + "\n");
    } else {
      out_.Note(StrCat("backed up ",
                       ContentsText(words, writer.items(), writer.blocks(), writer.collections()),
                       " in ", Seconds(seconds), " (", Rounded(rate),
                       writer.items() == 0       ? " words/s): "
                       : writer.items() == words ? " items/s): "
                                                 : " entries/s): ",
                       Bytes(writer.bytes()), is_output() ? "" : StrCat(" in ", Escaped(path_))));
    }
  }

  Context& context_;
  Output& out_;
  const std::string path_;
  const steady_clock::time_point start_ = steady_clock::now();
  BackupHead head_;
  uint64_t words_in_all_ = 0;
  uint64_t words_read_ = 0;          // the most before a collection was taken back
  bool holds_ = is_output();         // each collection back until it is complete; see WriteLatest
  bool held_at_start_ = false;       // of the current attempt
  std::unique_ptr<WholeFile> file_;  // null: standard output
  Status written_, taken_;           // by the file, and by the writer
};

}  // namespace

int RunBackup(Context& context) { return Backup(&context).Run(); }

}  // namespace trifecta::cmd
