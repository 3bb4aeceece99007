#include "cmd/load/load_job.h"

#include <unistd.h>

#include <algorithm>

#include "cmd/load/batch_reader.h"
#include "cmd/load/batch_sender.h"
#include "cmd/load/index_wait.h"
#include "cmd/load/inputs.h"
#include "cmd/load/load_failure.h"
#include "cmd/load/load_fields.h"
#include "cmd/load/load_report.h"
#include "cmd/load/loss_guard.h"
#include "cmd/load/publication.h"
#include "cmd/load/role_flags.h"
#include "cmd/load/sync.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

class LoadJob {
 public:
  LoadJob(Context* context, const LoadOptions& options)
      : context_(*context),
        out_(context->out()),
        options_(options),
        inputs_(options_, &context->process(),
                [context](std::string_view word) {
                  const auto entry = context->client().Get(word, true);
                  return entry.ok() && entry->found;
                }),
        report_(context, options_),
        fields_(context, options_, [this](std::string note) { report_.KeepNote(std::move(note)); }),
        reader_(options_, &inputs_, &report_) {}

  int Run() {
    const std::optional<net::Problem>& problem = options_.target.problem;
    // The choice of columns depends on the collection, so advice on them could be wrong.
    if (problem && (problem->http_status == 401 || problem->http_status == 403))
      return context_.Fail(*problem);
    if (const auto refused = RefuseRenamedSecrets(options_)) return out_.Fail(*refused);
    if (const LoadHistory& history = options_.target.history; history.stored && !history.is_first) {
      if (const auto refused = RefuseNewRoles(options_.fields, false, *history.stored,
                                              context_.settings().collection, options_))
        return out_.Fail(*refused);
    }
    // A fault in a file is reported even if there is no node. Pipes are read only if there is one,
    // so that words are not typed in vain.
    if (const auto refused = inputs_.Check(Inputs::Which::kFiles, &out_))
      return out_.Fail(*refused);
    if (const auto refused = RefuseItemsWithoutCollection()) return *refused;
    if (!options_.rejects.empty()) {
      const Status opened = report_.rejects().OpenFile(
          options_.rejects, options_.files, context_.process().in_fd, options_.terminator());
      if (!opened.ok()) return FailRejects(opened);
    }
    if (problem) {
      const bool offline =
          options_.dry_run && !options_.deletes_unlisted() && problem->code == "unreachable";
      if (!offline) return context_.Fail(*problem);
    }
    if (!options_.dry_run || options_.deletes_unlisted()) {
      if (!context_.client().Ping().ok()) return context_.FailCall();
      context_.client().LearnNodes();
    }
    const auto& files = options_.files;
    if (std::count(files.begin(), files.end(), "-") > 0 && isatty(context_.process().in_fd)) {
      out_.Note("reading words from the terminal, one per line; finish with Ctrl-D");
    }
    if (const auto refused = inputs_.Check(Inputs::Which::kPipes, &out_))
      return out_.Fail(*refused);
    if (const auto refused = RefuseItemsWithoutCollection()) return *refused;
    totals_.notes = inputs_.notes();
    if (const auto refused = fields_.Choose(inputs_)) return out_.Fail(*refused);
    if (const auto refused = ResolveType()) return *refused;
    if (Status begun = report_.rejects().Begin(options_.continues); !begun.ok())
      return FailRejects(begun);
    if (options_.atomic &&
        !publication_.emplace(&context_, options_, fields_.ChangesWithReads()).Begin()) {
      return context_.FailCall();
    }
    if (options_.compares()) BeginSync();
    report_.Start([this](ProgressState* state) { Describe(state); });
    net::ClientOptions client = context_.client().options();
    if (publication_) client.scope = publication_->scope();
    sender_.emplace(client, MakeSendOptions(options_.op),
                    [this](Batch& batch, const net::BulkSummary& summary) {
                      report_.TakeResult(batch, summary);
                    });
    reader_.ReadAll(&*sender_, sync_.get(), fields_.InForce(), [this](std::string_view key) {
      if (publication_) publication_->Keep(key);
    });
    sender_->Drain();
    if (sync_ && IsStored()) not_replaced_ = FinishSync();
    if (IsStored() && totals_.of_items && options_.awaits_index && !options_.dry_run)
      AwaitIndex(&context_, context_.settings().collection);
    if (publication_ && IsStored()) not_replaced_ = Publish();
    if (IsStored() && !not_replaced_) fields_.Describe(reader_.first_item());
    std::optional<LoadFailure> failure;
    if (!IsStored()) failure = {reader_.failure(), sender_->problem(), sender_->failed(), {}};
    return report_.Finish(std::move(failure), not_replaced_);
  }

 private:
  int FailRejects(const Status& status) {
    return out_.Fail({kExitUsage, "input", Escaped(status.message()), ""});
  }

  std::string_view AsWordsHint() const {
    return options_.fields.makes_items() || !options_.sync.tag.empty()
               ? "."
               : ", or add --field text to load only their texts as words.";
  }

  // These two return the exit status if the load must not begin.
  std::optional<int> RefuseItemsWithoutCollection() {
    if (inputs_.with_items().empty() || !context_.settings().collection.empty())
      return std::nullopt;
    return out_.Fail(
        {kExitUsage, "not_a_list",
         StrCat("cannot load the items of ", inputs_.with_items(),
                ": the default collection holds words"),
         StrCat("Nothing was sent. Add -C NAME to load them into a collection of items",
                AsWordsHint())});
  }

  // The collection's type decides how lines are sent; that of a new one follows from the inputs.
  std::optional<int> ResolveType() {
    const std::string& name = context_.settings().collection;
    if (name.empty()) return std::nullopt;
    const std::string items =
        options_.sync.tag.empty() ? inputs_.with_items() : Escaped(InputName(options_, 0));
    totals_.of_items = !items.empty();
    const std::optional<net::CollectionInfo>& found = options_.target.collection;
    if (!found) {
      const bool adds = options_.op == net::BulkOp::kAdd || options_.op == net::BulkOp::kIncrement;
      if (!totals_.of_items || !adds || options_.dry_run) return std::nullopt;
      sync_creates_ = options_.syncs;
      return sync_creates_ || CreateItems(name) ? std::nullopt : std::optional(context_.FailCall());
    }
    if (totals_.of_items && !found->has_items()) {
      return out_.Fail(
          {kExitRefused, "wrong_collection_type",
           StrCat("cannot load the items of ", items, ": collection '", name, "' holds words"),
           StrCat("Nothing was sent. Name a new collection with -C", AsWordsHint(),
                  " To delete this one and its words first, run:\n  ", options_.command_to_drop)});
    }
    totals_.of_items = found->has_items();
    if (options_.fields.merges && !options_.target.keeps_records &&
        !(fields_.InForce() && fields_.InForce()->whole_record)) {
      return out_.Fail({kExitRefused, "conflict",
                        StrCat("collection '", name, "' keeps no records to merge into"),
                        "Nothing was sent. Use --update without --records."});
    }
    return options_.deletes_unlisted() || fields_.Store() ? std::nullopt
                                                          : std::optional(context_.FailCall());
  }

  bool CreateItems(const std::string& name) {
    if (!fields_.Create()) return false;
    report_.Note(StrCat("created collection '", name, "' of items, ranked by relevance"));
    return true;
  }

  // After an atomic load.
  std::optional<Error> Publish() {
    if (auto refusal =
            CheckExpectedRows(options_.sync.expect, reader_.rows(), "The collection is unchanged."))
      return refusal;
    if (auto refusal = publication_->Refusal(report_.rejected())) return refusal;
    return publication_->Publish(&totals_, [this](std::string_view line) { report_.Note(line); });
  }

  void BeginSync() {
    sync_ = std::make_unique<Sync>(
        &context_, options_, totals_.of_items, fields_.KeepsStaleItems(),
        [this](size_t input, const RejectedLine& line) { report_.RejectTaken(input, line); });
  }

  SendOptions MakeSendOptions(net::BulkOp op) const {
    SendOptions send;
    send.op = op;
    send.stop = options_.stop;
    // Increments are sent once, one batch after the other: so that it is known which lines were
    // counted when an answer is lost.
    // Patches also keep their order.
    const bool counts = op >= net::BulkOp::kUpdate;
    send.all_rejects = !options_.rejects.empty() && !counts;
    send.parallel = options_.dry_run || counts ? 1 : options_.parallel;
    send.renew_basis = fields_.BasisRenewal();
    return send;
  }

  void Describe(ProgressState* state) const {
    state->name = InputName(options_, reader_.input());
    state->bytes = reader_.bytes();
    state->size = inputs_.size();
    if (sync_) sync_->Describe(state);
  }

  // Whether every input was read to its end, and all that was sent is stored.
  bool IsStored() const {
    return reader_.is_complete() && !sender_->problem() && !sender_->stopped();
  }

  std::optional<Error> FinishSync() {
    if (auto refusal = sync_->Plan(reader_.rows(), report_.rejected())) return refusal;
    if (const std::optional<Error> objection = sync_->Objection())
      report_.KeepNote("a real run needs --yes, because " + objection->message);
    if ((sync_->adds() || (options_.fields.has_policy() && !sync_creates_)) &&
        !(sync_creates_ ? CreateItems(context_.settings().collection) : fields_.Store())) {
      return context_.Explain(context_.client().problem());
    }
    std::optional<Error> error = sync_->Apply(MakeSendOptions(net::BulkOp::kAdd));
    totals_.synced = sync_->result();
    totals_.blocked = sync_->result().blocked;
    if (options_.replace && !error) totals_.former = sync_->stored();
    return error;
  }

  Context& context_;
  Output& out_;
  const LoadOptions options_;
  Inputs inputs_;
  LoadReport report_;
  LoadTotals& totals_ = report_.totals();
  LoadFields fields_;
  BatchReader reader_;

  std::optional<Publication> publication_;  // with an atomic --replace
  std::optional<Error> not_replaced_;       // why other words are still there
  std::unique_ptr<Sync> sync_;
  bool sync_creates_ = false;  // the collection, once the guards have passed

  std::optional<BatchSender> sender_;  // last: its threads end before what they use
};

// Rows are merged into the kept records, unless a flag gives their columns a role.
void ChooseKindOfUpdate(const std::string& collection, LoadOptions* options) {
  const LoadTarget& target = options->target;
  RecordRules& fields = options->fields;
  if (collection.empty() || (target.collection && !target.collection->has_items())) {
    options->updates_words = !fields.merges && !fields.has_item_parts();
    if (options->updates_words) fields.items = fields.patches = fields.is_object_value = false;
    return;
  }
  RecordRules roles = fields;
  roles.id.clear();
  fields.merges |= target.collection && target.collection->has_private_records() &&
                   target.history.stored && !target.history.stored->id.empty() &&
                   !roles.has_column_flags();
}

}  // namespace

int RunLoadJob(Context& context, const LoadOptions& options) {
  LoadOptions all = options;
  all.is_stream = !options.deletes_unlisted() && !options.dry_run &&
                  std::ranges::any_of(options.files, [&](const std::string& file) {
                    return IsPipe(file, context.process().in_fd);
                  });
  if (all.is_stream) context.FinishCallsDespiteInterrupts();
  all.prints_json = context.out().json();
  all.target = FindLoadTarget(context.client(), context.settings().collection, options);
  all.names_policy = options.fields.has_policy();
  ImplyItems(&all);
  FollowStoredFields(&all);
  all.fields.splits_all = all.target.splits_tags;
  all.fields.search_gives_aliases = all.target.search_gives_aliases;
  all.fields.gives_leaves = all.target.gives_leaves;
  if (options.op == net::BulkOp::kUpdate) ChooseKindOfUpdate(context.settings().collection, &all);
  if (all.fields.patches && !all.fields.merges && all.target.collection && !options.terse) {
    all.target.values = SampleValues(context.client());
    all.target.history.shown = all.target.values.Members();
  }
  const bool adds = options.op == net::BulkOp::kAdd;
  all.fields.keeps_records = all.target.keeps_records && (adds || options.fields.patches);
  if (adds && !options.stop) all.fields.leniency = Leniency::kOptional;
  return LoadJob(&context, all).Run();
}

}  // namespace trifecta::cmd
