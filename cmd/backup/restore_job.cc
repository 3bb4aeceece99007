#include "cmd/backup/restore_job.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "cmd/backup/backup_reader.h"
#include "cmd/cli/client_pool.h"
#include "cmd/load/batch_sender.h"
#include "cmd/load/comparison.h"
#include "cmd/load/index_wait.h"
#include "cmd/load/load_failure.h"
#include "cmd/load/load_summary.h"
#include "cmd/load/load_target.h"
#include "cmd/load/loss_guard.h"
#include "cmd/load/rejects.h"
#include "net/api/lasting_lists.h"
#include "storage/base/clock.h"
#include "storage/base/text.h"
#include "storage/record/fields_setting.h"
#include "storage/record/veil.h"

namespace trifecta::cmd {
namespace {

// Small collections take a request each, so latency and not bandwidth limits their rate.
constexpr size_t kRestoreSendersMax = 8;
// A publish or a change of settings mostly waits for leases to expire.
constexpr size_t kPublishersMax = 256;

std::string BulkLineOf(const BackupItem& entry, uint64_t weight, bool marks_ends) {
  const auto blocked = entry.kind == BackupItem::Kind::kBlock ? std::optional(true) : std::nullopt;
  if (!entry.item) {
    if (entry.is_absent) return WordJson({std::string(entry.word), {}, {}, "", blocked});
    return WordJson(
        {std::string(entry.word), weight, {}, std::string(entry.value), blocked, {entry.expiry}});
  }
  Item item = *entry.item;
  if (marks_ends)
    item.set_field(kNumbersMember.number, WithoutInnerValues(item.field(kNumbersMember.number)));
  const auto given = item.text.empty() ? std::nullopt : std::optional(weight);
  return ItemJson({std::move(item), given, {}, blocked});
}

class RestoreJob {
 public:
  RestoreJob(Context* context, const LoadOptions& options, RestoreMode mode)
      : context_(*context),
        client_(context->client()),
        out_(context->out()),
        options_(options),
        selected_(context->settings().collection),
        mode_(mode),
        rejects_([this](std::string_view line) {
          if (!out_.json() && progress_) progress_->Print(StrCat("trifecta: ", line));
        }) {}

  int Run(const std::optional<BackupContents>& contents) {
    const Process& process = context_.process();
    auto input = Input::Open(options_.files[0], process.in_fd, process.cancel_fd);
    if (!input.ok()) return out_.Fail({kExitUsage, "input", Escaped(input.status().message()), ""});
    input_ = std::move(*input);
    LineReader lines(input_->source(), '\n');
    BackupReader backup(input_->name(), &lines);
    BackupItem item;
    bool more = backup.Next(&item);
    precedes_names_ = backup.head().format < kDetailsBackupFormat;
    precedes_surveys_ = backup.head().format < kAbsenceBackupFormat;
    marks_ends_ = backup.head().format == kDetailsBackupFormat;
    if (backup.status().ok() && !Prepare(contents)) return FailEarly();
    if (!contents && !out_.json()) {
      out_.Note(
          "note: piped input is restored as it is read; its integrity is verified only at the end");
    }

    progress_ = std::make_unique<Progress>(&out_, options_.progress, [this] { return State(); });
    sender_ = std::make_unique<BatchSender>(
        client_.options(), SendOptions{.parallel = kRestoreSendersMax},
        [this](Batch& batch, const net::BulkSummary& summary) { Done(batch, summary); });
    NewBatch(1);
    const auto take = [&](const net::ExportedEntry* stored, bool is_blocked) {
      if (!Take(item, stored != nullptr || is_blocked)) return Status(StatusCode::kCancelled, "");
      more = backup.Next(&item);
      return Status::Ok();
    };
    const auto key = [&] { return more && item.kind == BackupItem::Kind::kWord ? item.word : ""; };
    while (more && (begun_ || item.kind == BackupItem::Kind::kCollection || BeginCollection({}))) {
      const Status taken = merger_ && !key().empty()
                               ? Comparison{key, take}.Run(&*merger_, &problem_)
                               : take(nullptr, false);
      if (taken.ok()) continue;
      if (!problem_ && taken.code() != StatusCode::kCancelled)
        refusal_ = ExplainIncomplete(context_, {}, taken, "Run the same command again.");
      break;
    }
    if (!more && backup.status().ok()) EndCollection();
    sender_->Drain();
    reading_ = backup.status();
    if (!problem_) problem_ = sender_->problem();
    if (reading_.ok() && !problem_ && !refusal_) Finish();
    for (const Pending& one : pending_) {
      if (one.generation) one.generation->Abandon(client_.options());
    }
    progress_->Stop();
    return Report();
  }

 private:
  // What remains to be done when all batches are stored.
  struct Pending {
    BackupCollection collection;
    // To publish. Without one, the collection is only created.
    std::optional<StagedGeneration> generation{};
  };

  struct Configured {
    BackupCollection collection;
    bool has_settings;  // it keeps them, or its publish sets them
  };

  bool IsSelected(const BackupCollection& collection) const {
    return selected_.empty() || collection.name == selected_;
  }

  // Always false, like the functions below when the restore cannot continue.
  bool FailCall() {
    problem_ = client_.problem();
    return false;
  }

  bool Prepare(const std::optional<BackupContents>& contents) {
    const Result<uint64_t> protocol = client_.Protocol();
    if (!protocol.ok()) return FailCall();
    knows_whole_ = *protocol > net::kProtocolFloor;
    std::string after;
    do {
      const auto page = client_.ListCollections(selected_, after);
      if (!page.ok()) return FailCall();
      for (const auto& collection : page->collections) existing_.insert(collection.name);
      after = page->next;
    } while (!after.empty());
    if (!contents) return true;
    checked_ = true;
    return std::ranges::all_of(*contents, [this](const BackupCollection& collection) {
      return !IsSelected(collection) || CheckTarget(collection);
    });
  }

  bool CheckTarget(const BackupCollection& collection) {
    const std::string& name = collection.name;
    std::string subject = "the default collection";
    uint64_t words = 0;
    if (existing_.contains(name)) {
      subject = StrCat("collection '", name, "'");
      const auto shown = client_.ShowCollection(name);
      if (!shown.ok()) return FailCall();
      const auto conflicts = [&](const net::Setting& one) {
        return !one.can_change() && one.In(shown->settings) != one.In(collection.settings);
      };
      if (std::ranges::any_of(net::kSettings, conflicts)) {
        refusal_ = {kExitRefused, "conflict",
                    StrCat(subject, " exists with other settings than in the backup"),
                    "Drop it first, or restore other collections with -C."};
        return false;
      }
      // It may have been turned off, or an earlier restore may have ended before its last step.
      if (const std::string_view log = net::kQueryLogSetting.In(collection.settings);
          merge_ && !log.empty() && net::kQueryLogSetting.In(shown->settings).empty() &&
          !out_.json()) {
        out_.Warn(
            StrCat("--merge leaves the setting query_log unchanged; to log queries as in the "
                   "backup, run 'trifecta "
                   "collection set ",
                   name, " query_log ", log, "'"));
      }
      if (!(merge_ ? CheckMerge(collection, *shown) : CheckPolicy(collection, shown->fields())))
        return false;
      words = shown->count;
    } else if (name.empty() && !merge_) {
      client_.Use({});
      const Result<uint64_t> count = client_.Count("");
      if (!count.ok()) return FailCall();
      words = *count;
    }
    if (merge_ || words == 0 || (replace_ && !name.empty())) return true;
    const std::string_view noun = collection.has_items() ? "item" : "word";
    refusal_ = {
        kExitRefused, "not_empty", StrCat(subject, " already has ", CountedNoun(words, noun)),
        StrCat("Use --merge to add only the missing ", noun, "s; existing ", noun,
               "s stay unchanged.",
               !name.empty() ? " To replace them all, use --replace."
               : replace_    ? " --replace applies only to named collections; select one with -C."
                             : "")};
    return false;
  }

  // Tells what becomes of the paths that only the `present` fields hide, discard or take exactly.
  bool CheckPolicy(const BackupCollection& collection, std::string_view present) {
    const std::string_view own = net::kFieldsSetting.In(collection.settings);
    if (own.empty() && !replace_) return true;
    const Result<std::string> both = net::WithLastingListsOf(own, present);
    if (both.ok() && *both == own) return true;
    const std::string subject = StrCat("the backup of '", collection.name, "' ");
    if (mode_ != RestoreMode::kReplacePolicy && !both.ok()) {
      refusal_ = {kExitRefused, "conflict",
                  Escaped(StrCat(subject, "cannot keep the present hidden, discard and exact: ",
                                 own.empty() ? "it has no fields" : both.status().message())),
                  "To use the backup's lists alone, use --replace --replace-policy."};
      return false;
    }
    const std::string paths = StrJoin(LastingPathsBeyond(present, own), ", ");
    std::string note =
        Escaped(mode_ == RestoreMode::kReplacePolicy
                    ? StrCat(subject, "lacks ", paths, ", which --replace-policy removes")
                    : StrCat("the collection keeps ", paths, ", which ", subject,
                             "does not have; to remove them, use --replace --replace-policy"));
    if (mode_ != RestoreMode::kReplacePolicy) note += Escaped(UsesOfHiddenPaths(own, *both));
    Warn(std::move(note));
    return true;
  }

  // Tells what a merge does with the backup's settings.
  bool CheckMerge(const BackupCollection& collection, const net::CollectionInfo& present) {
    const std::string_view own = net::kFieldsSetting.In(collection.settings);
    const std::string subject = StrCat("the backup of '", collection.name, '\'');
    const Result<std::string> both = MergedFields(own, present.fields());
    if (!both.ok()) {
      refusal_ = {kExitRefused, "conflict",
                  Escaped(StrCat("the items of ", subject,
                                 " need its hidden, discard and exact: ", both.status().message())),
                  "Change the collection's fields first, or use --replace."};
      return false;
    }
    if (*both != present.fields()) {
      Warn(Escaped(
          StrCat("if ", subject, " adds an item, the collection gets ",
                 StrJoin(LastingPathsBeyond(own, present.fields()), ", "),
                 UsesOfHiddenPaths(present.fields().empty() ? own : present.fields(), *both))));
    }
    if (const auto names = SettingsNotMerged(collection, present); !names.empty()) {
      Warn(StrCat("--merge keeps the present ", StrJoin(names, ", "), ", unlike in ", subject,
                  "; --replace restores all settings"));
    }
    return true;
  }

  void Warn(std::string note) {
    if (!out_.json()) out_.Warn(note);
    totals_.notes.push_back(std::move(note));
  }

  int FailEarly() {
    if (!refusal_) return context_.FailCall();
    refusal_->hint.insert(0, "Nothing was sent. ");
    return out_.Fail(*refusal_);
  }

  double Elapsed() const {
    return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
  }

  ProgressState State() const {
    return {.name = input_->name(),
            .words = words_,
            .rejected = rejected_,
            .bytes = input_->consumed(),
            .size = input_->size(),
            .seconds = Elapsed()};
  }

  // --merge leaves an entry that `is_stored` as the cluster has it. A blocked one counts, because a
  // write would change what its block remembers.
  bool Take(const BackupItem& item, bool is_stored) {
    if (item.kind == BackupItem::Kind::kCollection) {
      return EndCollection() && BeginCollection(item.collection);
    }
    if (!IsSelected(collection_)) return true;
    if (!written_ && batch_->words == 0 && !CreateWithSettings()) return false;
    const bool blocked = item.kind == BackupItem::Kind::kBlock;
    sends_json_ |= blocked || !item.value.empty() || item.expiry != 0;
    const std::string json =
        sends_json_ ? BulkLineOf(item, collection_.WeightAt(item.weight, begun_at_), marks_ends_)
                    : "";
    const std::string_view line = sends_json_ ? json : item.line.text;
    const bool full = batch_->words + batch_->kept >= options_.batch_lines ||
                      batch_->body.size() + line.size() + 1 >= net::kBulkBatchBytes;
    if (full && !BeginGeneration()) return false;
    if ((full || blocked != batch_->blocks || sends_json_ != batch_->ndjson) && !Submit())
      return false;
    batch_->blocks = blocked;
    batch_->ndjson = sends_json_;
    if (merger_ && blocked) {
      const auto entry = client_.Get(item.word, true);
      if (!entry.ok()) return FailCall();
      is_stored = entry->found || entry->blocked;
    }
    if (is_stored) {
      ++batch_->kept;
    } else {
      batch_->Add(line, item.line.number);
    }
    batch_->end_line = item.line.number + 1;
    return true;
  }

  // Visitors must not see the details that the backup's release has kept from them.
  void KeepDetailsPrivate(BackupCollection* collection) {
    if (!precedes_names_ || DetailsOnceConcealedBy(collection->info().fields()).empty()) return;
    collection->settings.emplace(net::kPrivateDetailsSetting.name, "true");
  }

  // The nodes decide whether its stale items can be derived unasked. Before the protocol switch,
  // they do so for every collection at the switch.
  void AskForSurvey(BackupCollection* collection) const {
    const std::string name(net::kStaleItemsSetting.name);
    collection->may_await_survey = knows_whole_;
    const bool awaits = collection->settings.erase(name) > 0 ||
                        (precedes_surveys_ && NeedsSurvey(collection->info().fields()));
    if (awaits && knows_whole_) collection->settings[name] = "check";
  }

  bool BeginCollection(BackupCollection collection) {
    begun_ = true;
    if (IsSelected(collection)) KeepDetailsPrivate(&collection);
    AskForSurvey(&collection);
    collection_ = collection;
    scope_ = {collection.name, "", collection.has_items(), collection.raw_weights_at != 0};
    scope_.is_whole = knows_whole_;
    begun_at_ = SystemClock()->WallMilliseconds();
    written_ = false;
    sends_json_ = collection.has_items() || collection.raw_weights_at != 0;
    merger_.reset();
    if (!IsSelected(collection)) return true;
    if (!checked_ && !CheckTarget(collection)) return false;
    if (!collection.name.empty()) ++collections_;
    client_.Use(scope_);
    const bool exists = collection.name.empty() || existing_.contains(collection.name);
    const bool keeps_settings = exists && (merge_ || collection.name.empty());
    // A query log is named last, since that creates it, and the backup may have it too.
    const auto log = collection.settings.find(net::kQueryLogSetting.name);
    if (log != collection.settings.end() && !keeps_settings)
      logged_.push_back({collection.name, {*log}});
    const bool is_replaced = exists && !keeps_settings && replace_;
    if (collection.has_items() || (exists && !keeps_settings))
      configured_.push_back({collection, keeps_settings || is_replaced});
    if (is_replaced && !BeginGeneration(SettingsToRestore(collection, mode_, false))) return false;
    if (exists && !keeps_settings && !replace_ && collection.has_items() &&
        !ChangeSettings(&client_, collection.name, SettingsToRestore(collection, mode_, true)))
      return FailCall();
    if (exists && !is_replaced && HasLastingLists(collection.info().fields()) &&
        !std::exchange(has_awaited_leases_, true))
      AwaitLeases(&client_, collection.name);
    merges_items_ = merge_ && exists && collection.has_items();
    if (merge_ && exists) merger_.emplace(OptionsForComparison(client_.options(), false));
    return true;
  }

  // The first write would create the collection, but without its settings.
  bool CreateWithSettings() {
    const bool has_settings =
        collection_.has_items() || SettingsToCreate(collection_).settings.size() > 1;
    if (!has_settings || existing_.contains(collection_.name)) return true;
    if (!client_.CreateCollection(SettingsToCreate(collection_)).ok()) return FailCall();
    existing_.insert(collection_.name);
    return true;
  }

  bool BeginGeneration(SettingsFor settings_for = nullptr) {
    if (merge_ || written_ || collection_.name.empty() || !scope_.generation.empty()) return true;
    if (settings_for && !ClearPolicy(&client_, collection_, mode_)) return FailCall();
    StagedGeneration generation(collection_.name, std::move(settings_for));
    if (!generation.Begin(&client_)) return FailCall();
    scope_.generation = generation.scope().generation;
    pending_.push_back({collection_, std::move(generation)});
    return true;
  }

  bool EndCollection() {
    if (!Submit()) return false;
    const std::string& name = collection_.name;
    if (!written_ && !name.empty() && IsSelected(collection_) && !existing_.contains(name)) {
      pending_.push_back({collection_});
    }
    return true;
  }

  void NewBatch(uint64_t first_line) {
    batch_ = std::make_unique<Batch>();
    batch_->first_line = batch_->end_line = first_line;
  }

  bool MergeSettings() {
    if (!ChangeSettings(&client_, collection_.name, SettingsToMerge(collection_))) return false;
    const auto merged = client_.FindCollection(collection_.name);
    if (const std::string note = merged.ok() && *merged ? WithheldNote(**merged) : "";
        !note.empty())
      Warn(StrCat("in '", collection_.name, "', ", note));
    return true;
  }

  bool Submit() {
    if (batch_->words + batch_->kept == 0) return true;
    // A merge that adds nothing must not make the present items stale.
    if (batch_->words > 0 && std::exchange(merges_items_, false) && !MergeSettings())
      return FailCall();
    written_ = true;
    batch_->scope = scope_;
    const uint64_t next_line = batch_->end_line;
    const bool queued = sender_->Submit(std::move(batch_));
    NewBatch(next_line);
    return queued;
  }

  // Called by the sender, in order, one at a time.
  void Done(const Batch& batch, const net::BulkSummary& summary) {
    for (const RejectedLine& line : batch.rejected) rejects_.Take(input_->name(), line);
    rejected_ += summary.rejected;
    totals_.lines += batch.end_line - batch.first_line;
    stored_.line = batch.end_line;
    const uint64_t taken = summary.changed + summary.unchanged + batch.kept;
    if (batch.blocks) {
      totals_.blocks += taken;
      totals_.skipped_blocks += batch.kept;
      return;
    }
    words_ += taken;
    if (batch.scope && batch.scope->items) totals_.items += taken;
    totals_.changed += summary.changed;
    totals_.unchanged += summary.unchanged + batch.kept;
    totals_.blocked += summary.blocked;
    totals_.repeated |= summary.repeated;
  }

  // All replacements pass their guards before the first is published.
  bool PreparePublishes() {
    const auto indexed = std::ranges::find_if(
        pending_, [](const Pending& one) { return one.generation && one.collection.has_items(); });
    if (indexed != pending_.end()) AwaitIndex(&context_, indexed->collection.name);
    std::vector<net::Loss> changes(replace_ ? pending_.size() : 0);
    ClientPool(&context_, kPublishersMax)
        .ForEach(changes.size(), [&](net::Client& client, size_t i) {
          if (auto& generation = pending_[i].generation) changes[i] = generation->Measure(&client);
          return true;
        });
    for (const net::Loss& change : changes) {
      if (refusal_) break;
      refusal_ = CheckMaxLoss(context_, change, "No collection was replaced.");
    }
    return !refusal_;
  }

  void Finish() {
    if (!selected_.empty() && collections_ == 0) refusal_ = NotInBackup(context_);
    if (replace_ && rejected_ > 0) {
      refusal_ = {kExitPartial, "rejected", "nothing was replaced, because lines were rejected",
                  ""};
      return;
    }
    if (!PreparePublishes()) return;
    const bool force = context_.arguments().Has("yes");
    const auto finish = [this, force](net::Client& client, size_t index) {
      auto& [collection, generation] = pending_[index];
      return generation ? generation->Publish(&client, force, context_.switch_patience())
                        : client.CreateCollection(SettingsToCreate(collection)).ok();
    };
    problem_ = ClientPool(&context_, kPublishersMax).ForEach(pending_.size(), finish);
    for (const auto& [collection, generation] : pending_) {
      if (replace_ && !problem_ && generation && generation->replaced())
        totals_.former = totals_.former.value_or(0) + generation->replaced().value_or(0);
    }
    const auto configure = [this](net::Client& client, size_t index) {
      const auto& [collection, has_settings] = configured_[index];
      return (has_settings || RestoreSettings(&client, collection, mode_)) &&
             RestoreRules(&client, collection, mode_);
    };
    const auto name_log = [this](net::Client& client, size_t index) {
      return client.ChangeCollection(logged_[index].name, logged_[index].settings).ok();
    };
    if (!problem_)
      problem_ = ClientPool(&context_, kPublishersMax).ForEach(configured_.size(), configure);
    if (!problem_)
      problem_ = ClientPool(&context_, kPublishersMax).ForEach(logged_.size(), name_log);
  }

  int Report() {
    const bool complete = reading_.ok() && !problem_ && !refusal_;
    totals_.words = words_;
    totals_.rejected = rejected_;
    totals_.collections = collections_;
    totals_.seconds = Elapsed();
    if (out_.json()) {
      out_.Data(SummaryJson(totals_, options_, stored_, rejects_, complete, {}));
    } else if (!refusal_ || !replace_ || rejected_ > 0) {  // a guard lets nothing be restored
      if (totals_.former) out_.Note(ReplacedText(*totals_.former));
      out_.Note(SummaryText(totals_, options_));
    }
    if (complete) return totals_.rejected > 0 ? kExitPartial : kExitDone;
    if (refusal_) return out_.Fail(*refusal_);
    // With hidden generations, no line number says what is restored.
    Error error = ExplainLoad(context_, {reading_, problem_, {}, {}}, options_);
    if (error.code == "input" && stored_.line > 1) {
      error.hint = "Part of the backup may be stored; some of that may be corrupt.";
    }
    return out_.Fail(error);
  }

  Context& context_;
  net::Client& client_;
  Output& out_;
  const LoadOptions& options_;
  const std::string selected_;  // empty: all collections
  const RestoreMode mode_;
  const bool merge_ = mode_ == RestoreMode::kMerge, replace_ = Replaces(mode_);
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  bool merges_items_ = false;  // the collection has yet to learn what they may hold
  bool has_awaited_leases_ = false;
  std::unique_ptr<Input> input_;
  bool precedes_names_ = false;    // it may be from a release whose details had no names
  bool precedes_surveys_ = false;  // its release derived items again only if asked
  bool marks_ends_ = false;  // its lists have only their ends, and the cluster must be told so
  bool sends_json_ = false;  // until an entry needs it, the backup's own lines load faster
  bool checked_ = false;     // all target collections were checked in advance
  std::set<std::string> existing_;  // named collections that the cluster is known to have
  std::vector<Pending> pending_;
  // What to set at the end.
  std::vector<Configured> configured_;
  std::vector<net::CollectionInfo> logged_;
  uint64_t collections_ = 0;

  // The collection that is being read.
  bool begun_ = false;
  uint64_t begun_at_ = 0;  // milliseconds since 1970
  BackupCollection collection_;
  net::Scope scope_;
  bool knows_whole_ = false;           // the cluster; see Scope::is_whole
  bool written_ = false;               // a batch of it was submitted
  std::optional<net::Client> merger_;  // reads what it is merged with, if anything
  std::unique_ptr<Batch> batch_;

  Status reading_;
  std::optional<net::Problem> problem_;
  std::optional<Error> refusal_;

  // Written by Done, and read once the sender is drained; the counters at any time.
  LoadTotals totals_;
  LoadPosition stored_;
  Rejects rejects_;
  std::atomic<uint64_t> words_ = 0, rejected_ = 0;

  std::unique_ptr<Progress> progress_;
  std::unique_ptr<BatchSender> sender_;  // last: its threads end before what they use
};

}  // namespace

int RunRestoreJob(Context& context, const LoadOptions& options, RestoreMode mode,
                  const std::optional<BackupContents>& contents) {
  return RestoreJob(&context, options, mode).Run(contents);
}

Error NotInBackup(const Context& context) {
  return {kExitUsage, "not_in_backup",
          StrCat("the backup has no collection '", context.settings().collection, "'"),
          "Without -C, all of the backup is restored."};
}

}  // namespace trifecta::cmd
