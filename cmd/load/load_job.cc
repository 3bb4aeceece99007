#include "cmd/load/load_job.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>

#include "cmd/load/batch.h"
#include "cmd/load/batch_sender.h"
#include "cmd/load/field_notes.h"
#include "cmd/load/index_wait.h"
#include "cmd/load/inputs.h"
#include "cmd/load/json_kind.h"
#include "cmd/load/load_failure.h"
#include "cmd/load/load_fields.h"
#include "cmd/load/load_summary.h"
#include "cmd/load/loss_guard.h"
#include "cmd/load/publication.h"
#include "cmd/load/record_parser.h"
#include "cmd/load/rejects.h"
#include "cmd/load/replacement.h"
#include "cmd/load/sync.h"
#include "net/api/rejection_code.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

using std::chrono::steady_clock;

// Words that a dry run shows.
constexpr size_t kShownWords = 10;

// What a value grows by when it becomes {"word":"...","weight":...}.
constexpr size_t kWordObjectBytes = 16 + 28;

constexpr size_t kNotesMax = 100;

class LoadJob final : RecordParser::Sink {
 public:
  LoadJob(Context* context, const LoadOptions& options)
      : context_(*context),
        out_(context->out()),
        options_(options),
        inputs_(options_, &context->process(),
                [context](std::string_view word) {
                  const auto weight = context->client().Find(word);
                  return weight.ok() && weight->has_value();
                }),
        fields_(context, options_,
                [this](std::string note) {
                  Note("note: " + totals_.notes.emplace_back(std::move(note)));
                }),
        position_{0, options.start_line},
        rejects_([this](std::string_view line) {
          if (!out_.json()) progress_->Print(StrCat("trifecta: ", line));
        }) {}

  int Run() {
    const std::optional<net::Problem>& problem = options_.target.problem;
    // The choice of columns depends on the collection, so advice on them could be wrong.
    if (problem && (problem->http_status == 401 || problem->http_status == 403))
      return out_.Fail(ExplainProblem(*problem, context_.settings().nodes_named));
    // A fault in a file is reported even if there is no node. Pipes are read only if there is one,
    // so that words are not typed in vain.
    if (const auto refused = inputs_.Check(Inputs::Which::kFiles, &out_))
      return out_.Fail(*refused);
    if (const auto refused = RefuseItemsWithoutCollection()) return *refused;
    if (!options_.rejects.empty()) {
      const Status opened = rejects_.OpenFile(options_.rejects, options_.files,
                                              context_.process().in_fd, Terminator());
      if (!opened.ok()) return FailRejects(opened);
    }
    if (problem) {
      const bool offline =
          options_.dry_run && !options_.deletes_unlisted() && problem->code == "unreachable";
      if (!offline) return out_.Fail(ExplainProblem(*problem, context_.settings().nodes_named));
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
    parser_.ExpectFields(fields_.InForce());
    if (const auto refused = ResolveType()) return *refused;
    if (Status begun = rejects_.Begin(options_.continues); !begun.ok()) return FailRejects(begun);
    if (options_.atomic &&
        !publication_.emplace(&context_, options_, fields_.ChangesWithReads()).Begin()) {
      return context_.FailCall();
    }
    start_ = steady_clock::now();
    if (options_.syncs) BeginSync();
    progress_.emplace(&out_, options_.progress, [this] { return State(); });
    sender_.emplace(
        MakeSendOptions(options_.op), [this](size_t worker) { return MakeClient(worker); },
        [this](Batch& batch, const net::BulkSummary& summary) { Done(batch, summary); });
    if (options_.replace && !options_.atomic) {
      replacement_.emplace(&context_, options_, MakeSendOptions(net::BulkOp::kDelete));
    }
    ReadAll();
    sender_->Drain();
    if (sync_ && IsStored()) not_replaced_ = FinishSync();
    if (replacement_ && IsStored()) not_replaced_ = Replace();
    if (IsStored() && totals_.of_items && options_.awaits_index && !options_.dry_run)
      AwaitIndex(&context_, context_.settings().collection);
    if (publication_ && IsStored()) not_replaced_ = Publish();
    if (IsStored() && !not_replaced_) fields_.Describe(first_item_);
    progress_->Stop();
    return Report();
  }

 private:
  // --- setting out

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
    half_life_ = net::kHalfLifeSetting.In(found->settings);
    if (options_.fields.merges && !options_.target.keeps_records &&
        !fields_.InForce().value_or(RecordRules()).whole_record) {
      return out_.Fail({kExitRefused, "conflict",
                        StrCat("collection '", name, "' keeps no records to merge into"),
                        "Nothing was sent. Use --update without --records."});
    }
    return options_.deletes_unlisted() || fields_.Store() ? std::nullopt
                                                          : std::optional(context_.FailCall());
  }

  bool CreateItems(const std::string& name) {
    if (!fields_.Create()) return false;
    Note(options_.fields.items
             ? StrCat("created collection '", name, "' of items, ranked by relevance")
             : StrCat("note: '", name,
                      "' ranks by weight; for relevance, create collections with load "
                      "--items, or run: trifecta collection set ",
                      name, " ranking relevance"));
    return true;
  }

  // After an atomic load.
  std::optional<Error> Publish() {
    constexpr std::string_view kUnchanged = "The collection is unchanged.";
    if (auto refusal = CheckExpectedRows(options_.sync.expect, parser_.rows(), kUnchanged))
      return refusal;
    if (auto refusal = publication_->Refusal(rejected_)) return refusal;
    if (auto refusal = ConfirmReplacement(&context_, publication_->Measure(), kUnchanged,
                                          &*progress_, &totals_.notes))
      return refusal;
    return publication_->Publish(&totals_, [this](std::string_view line) { Note(line); });
  }

  void BeginSync() {
    const net::CollectionInfo collection{
        "", {{"type", totals_.of_items ? "items" : "words"}, {"half_life", half_life_}}};
    sync_ = std::make_unique<Sync>(&context_, options_, collection, fields_.WithholdsItems(),
                                   [this](size_t input, const RejectedLine& line) {
                                     rejects_.Take(InputName(options_, input), line);
                                     ++rejected_;
                                     --words_;
                                   });
  }

  void Note(std::string_view line) {
    if (out_.json() || out_.quiet()) return;
    progress_ ? progress_->Print(line) : out_.Note(line);
  }

  void NoteOnLine(uint64_t line, std::string_view sentence) override {
    if (options_.terse || totals_.notes.size() >= kNotesMax) return;
    totals_.notes.push_back(StrCat(Escaped(input_->name()), ":", line, ": ", Escaped(sentence)));
    Note("note: " + totals_.notes.back());
  }

  void ReportFault(uint64_t line, std::string_view sentence) override {
    ++faults_;
    if (totals_.notes.size() >= kNotesMax) return;
    totals_.notes.push_back(StrCat(Escaped(input_->name()), ":", line, ": ", Escaped(sentence)));
    if (!out_.json()) progress_->Print("trifecta: " + totals_.notes.back());
  }

  char Terminator() const { return options_.null ? '\0' : '\n'; }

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
    send.patience = context_.settings().timeout * kPatienceTimeouts;
    send.renew_basis = fields_.BasisRenewal();
    return send;
  }

  std::unique_ptr<net::Client> MakeClient(size_t worker) {
    auto client = context_.MakeClient();
    client->PreferNode(worker);
    if (publication_) client->Use(publication_->scope());
    return client;
  }

  ProgressState State() const {
    ProgressState state;
    state.name = replacing_ ? "deleting all other words" : InputName(options_, reading_);
    state.words = words_;
    if (totals_.of_items) state.noun = "items";
    state.rejected = rejected_;
    state.bytes = bytes_;
    state.size = inputs_.size();
    state.seconds = std::chrono::duration<double>(steady_clock::now() - start_).count();
    if (sync_) sync_->Describe(&state);
    return state;
  }

  // --- reading

  void ReadAll() {
    for (size_t i = 0; i < options_.files.size(); ++i) {
      reading_ = i;
      const uint64_t rows_before = parser_.rows();
      if (!ReadInput(i)) return;
      if (sync_ && parser_.rows() == rows_before) sync_->NoteEmptyInput(i);
    }
    complete_ = true;
  }

  // False when the load ends here.
  bool ReadInput(size_t index) {
    auto begun = inputs_.Take(index);
    if (!begun.ok()) {
      failure_ = begun.status();
      return false;
    }
    input_ = &begun->input();
    bytes_before_ = bytes_;
    lines_before_ = 0;
    const uint64_t first = index == 0 ? options_.start_line : 1;
    NewBatch(index, first);
    // The lines of an archive are counted through all its files.
    Result<bool> more = true;
    while (more.ok() && *more) {
      if (!ReadList(*begun, first)) return false;
      more = inputs_.Next(&*begun);
    }
    failure_ = more.status();
    if (failure_.ok() && lines_before_ < first) NoteNothingThere(index, lines_before_);
    return failure_.ok();
  }

  bool ReadList(const BegunInput& begun, uint64_t first) {
    RecordReader reader(begun.Take(), parser_.Begin(begun.kind, totals_.of_items, input_->name()));
    reader.OnOverlong([this](std::string_view piece) { TakePiece(piece); });
    reader.on_finding = [this](const Finding& found) {
      parser_.Note(lines_before_ + found.line, WithAdvice(found));
    };
    if (!ReadLines(&reader, first)) return false;
    failure_ = inputs_.CheckNoTable(begun, parser_.sample());
    // The beginning, by which the input was judged, had no such object.
    if (!reader.found_beside().empty() && options_.fields.word.empty()) {
      const ListKind both = JsonWithBoth(reader.found_beside(), begun.kind.json_member);
      failure_ = InvalidArgument(StrCat(input_->name(), ": ", both.name, "; ", both.advice));
    }
    return failure_.ok();
  }

  bool ReadLines(RecordReader* reader, uint64_t first) {
    Line line;
    while (reader->Next()) {
      line = reader->line();
      line.number += lines_before_;
      if (line.number < first) {
        reader->Skip();
        continue;
      }
      if (!HasRoom(line) && !Submit()) return false;
      const Status parsed = parser_.Parse(reader, line);
      if (!parsed.ok()) Reject(line, parsed);
      if (sync_ && parser_.IsCutOff(line, parsed)) {
        failure_ = InvalidArgument(
            StrCat(input_->name(), ":", line.number, ": the input ends in the middle of this row",
                   parsed.ok() ? "; if it is complete, end it with a line break" : ""));
      }
      batch_->end_line = line.number + line.more + 1;
      if (!failure_.ok()) return false;
      if (rejected_stop_) {
        batch_->end_line = line.number;  // where to go on
        Submit();
        return false;
      }
      if (IsFull() && !Submit()) return false;
    }
    if (!Submit()) return false;
    failure_ = reader->status();
    lines_before_ = std::max(lines_before_, line.number + line.more);
    return failure_.ok();
  }

  // A start line behind the end is a mistake. One that is just behind the last line is not: an
  // interrupted load that had stored everything says so.
  void NoteNothingThere(size_t input, uint64_t lines) {
    if (out_.json() || lines + 1 >= options_.start_line) return;
    out_.Note(StrCat("note: ", Escaped(InputName(options_, input)), " has ", Thousands(lines),
                     lines == 1 ? " line" : " lines", ": --start-line ", options_.start_line,
                     " is past its end"));
  }

  void NewBatch(size_t input, uint64_t first_line) {
    batch_ = std::make_unique<Batch>();
    batch_->input = input;
    batch_->first_line = batch_->end_line = first_line;
  }

  // Whether the body stays below kBulkBatchBytes with this line.
  bool HasRoom(const Line& line) const {
    const size_t copies = totals_.of_items ? 2 : 1;  // a text may also become the id
    return batch_->body.size() + copies * line.text.size() + kWordObjectBytes <
           net::kBulkBatchBytes;
  }

  // With eight batches queued or under way, a load holds some 10 MB.
  bool IsFull() const {
    return batch_->end_line - batch_->first_line >= options_.batch_lines ||
           batch_->rejected_bytes >= net::kBulkBatchBytes;
  }

  bool Submit() {
    const size_t input = batch_->input;
    const uint64_t next_line = batch_->end_line;
    batch_->ndjson = parser_.EncodesJson();
    bytes_ = bytes_before_ + input_->consumed();
    if (options_.dry_run) Done(*batch_, {});
    const bool queued = options_.dry_run || sender_->Submit(std::move(batch_));
    NewBatch(input, next_line);
    return queued;
  }

  void SkipEmpty() override { ++batch_->empty; }

  void Take(const Line& line, const LoadEntry& entry) override {
    if (first_item_.empty() && !entry.text.empty()) first_item_ = entry.encoded;
    if (sync_) {
      ++batch_->kept;
      failure_ = sync_->Add(batch_->input, line, entry);
      return;
    }
    const bool json = parser_.EncodesJson();
    // Blocks go in batches of their own, because a response counts them like added words. After a
    // failure here, the next Submit fails too.
    if (json && entry.blocks != std::exchange(in_blocks_, entry.blocks) && Submit())
      sender_->Drain();
    // A row's record also has the names of its columns.
    if (batch_->body.size() + entry.encoded.size() >= net::kBulkBatchBytes) Submit();
    batch_->blocks = entry.blocks;
    batch_->Add(entry.encoded, line.number);
    if (rejects_.has_file()) {
      batch_->originals.emplace_back(line.text);
      // Rows may be long.
      if (parser_.format() == LoadFormat::kCsv || totals_.of_items)
        batch_->rejected_bytes += line.text.size();
    }
    if (entry.blocks) return;
    const std::string_view word = entry.key, text = entry.text.empty() ? word : entry.text;
    const bool sets = entry.weight != kNoWeight || json || totals_.of_items;
    if (sets && options_.op == net::BulkOp::kAdd) {
      batch_->keys.push_back(std::hash<std::string_view>()(word));
    }
    const bool has_spaces = !totals_.of_items && (text.starts_with(' ') || text.ends_with(' '));
    if (has_spaces && !std::exchange(noted_spaces_, true)) {
      NoteOnLine(line.number,
                 "this word begins or ends with a space; such words are stored unchanged");
    }
    if (options_.dry_run && shown_.size() < kShownWords) {
      const bool deletes = options_.op == net::BulkOp::kDelete;
      shown_.push_back({std::string(text), deletes ? kNoWeight : entry.weight});
    }
    if (replacement_ && failure_.ok()) failure_ = replacement_->Keep(word);
    if (publication_) publication_->Keep(word);
  }

  void Reject(const Line& line, const Status& reason) {
    RejectedLine rejected{line.number, "", std::string(net::CodeOfRejection(reason)),
                          reason.message()};
    if (line.overlong() && parser_.format() == LoadFormat::kJson) {
      rejected.written = true;  // a part of a JSON value is of no use in the file
    } else if (line.overlong() && rejects_.has_file()) {
      // Its bytes are in the file already, and everything before it has been handed back.
      rejects_.EndPieces();
      rejected.written = true;
    } else if (!line.overlong()) {
      rejected.bytes = line.text;
    }
    in_pieces_ = false;
    batch_->Reject(std::move(rejected));
    rejected_stop_ = options_.stop;
  }

  // A piece of a line that is too long to be kept. Earlier rejected lines must be in the file
  // first.
  void TakePiece(std::string_view piece) {
    if (!rejects_.has_file()) return;
    if (!in_pieces_) {
      in_pieces_ = true;
      if (!Submit()) return;
      sender_->Drain();
    }
    rejects_.WritePiece(piece);
  }

  // --- what became of it

  // Called by the sender, in order, one at a time; while overlong lines are written nothing is
  // under way.
  void Done(Batch& batch, const net::BulkSummary& summary) {
    for (const RejectedLine& line : batch.rejected) {
      rejects_.Take(InputName(options_, batch.input), line);
    }
    uint64_t end_line = batch.end_line;
    const uint64_t taken = options_.dry_run
                               ? batch.words + batch.kept
                               : summary.changed + summary.unchanged + summary.missing + batch.kept;
    if (summary.stopped && !batch.rejected.empty()) {
      end_line = batch.rejected.back().line;
    }
    const uint64_t unlisted = summary.rejected > summary.errors.size() && options_.rejects.empty()
                                  ? summary.rejected - summary.errors.size()
                                  : 0;
    totals_.lines += end_line - batch.first_line;
    totals_.empty += batch.empty;
    rejected_ += batch.rejected.size() + unlisted;
    position_ = {batch.input, end_line};
    if (batch.blocks) {
      totals_.blocks += taken;
      return;
    }
    totals_.changed += summary.changed;
    totals_.repeated |= summary.repeated;
    totals_.unchanged += summary.unchanged + batch.kept;
    totals_.blocked += summary.blocked;
    totals_.missing += summary.missing;
    words_ += taken;
  }

  // Whether every input was read to its end, and all that was sent is stored.
  bool IsStored() const { return complete_ && !sender_->problem() && !sender_->stopped(); }

  std::optional<Error> Replace() {
    const std::string_view consequence =
        options_.dry_run ? "Nothing was sent." : "The list is stored, but no word was deleted.";
    if (auto refusal = CheckExpectedRows(options_.sync.expect, parser_.rows(), consequence))
      return refusal;
    if (auto refusal = replacement_->Refusal(rejected_)) return refusal;
    // The count includes the list. Without a count, the load goes on as it does in a script.
    if (const auto count = options_.dry_run ? uint64_t{0} : context_.client().Count("");
        count.ok()) {
      const SizeChange change{"", "", *count - std::min(*count, totals_.changed), words_};
      if (auto refusal =
              ConfirmReplacement(&context_, change, consequence, &*progress_, &totals_.notes))
        return refusal;
    }
    replacing_ = true;
    if (auto failure = replacement_->DeleteOthers()) return failure;
    const Replaced& replaced = totals_.replaced.emplace(replacement_->replaced());
    totals_.former = totals_.kept() + replaced.deleted;
    NoteMaxLoss(*totals_.former, replaced.both + replaced.listed);
    return std::nullopt;
  }

  // For a dry run.
  void NoteMaxLoss(uint64_t before, uint64_t after) {
    const SizeChange change{context_.settings().collection, options_.target.max_loss(), before,
                            after};
    if (const std::optional<Error> refusal = CheckMaxLoss(context_, change, ""))
      NoteObjection(refusal->message);
  }

  void NoteObjection(const std::string& objection) {
    Note("note: " + totals_.notes.emplace_back("a real run needs --yes, because " + objection));
  }

  std::optional<Error> FinishSync() {
    if (auto refusal = sync_->Plan(parser_.rows(), rejected_)) return refusal;
    if (const std::optional<Error> objection = sync_->Objection())
      NoteObjection(objection->message);
    if ((sync_->adds() || (options_.fields.has_policy() && !sync_creates_)) &&
        !(sync_creates_ ? CreateItems(context_.settings().collection) : fields_.Store())) {
      return ExplainProblem(context_.client().problem(), context_.settings().nodes_named);
    }
    if (!sync_->adds() && !fields_.NoteEdits())
      return ExplainProblem(context_.client().problem(), context_.settings().nodes_named);
    std::optional<Error> error = sync_->Apply(MakeSendOptions(net::BulkOp::kAdd));
    totals_.synced = sync_->result();
    totals_.blocked = sync_->result().blocked;
    return error;
  }

  int Report() {
    totals_.words = words_;
    totals_.items = totals_.of_items ? totals_.words : 0;
    totals_.rejected = rejected_;
    totals_.seconds = std::chrono::duration<double>(steady_clock::now() - start_).count();
    const bool failed = !IsStored();
    const std::vector<Finding> unread = parser_.numbers().Findings();
    for (const Finding& one : unread) {
      totals_.notes.push_back(Escaped(one.sentence));
      if (one.kind != Finding::kNoNumbers && !out_.json())
        out_.Note("note: " + totals_.notes.back());
    }
    if (out_.json()) {
      out_.Data(SummaryJson(totals_, options_, Failure().GoOnAt(), rejects_,
                            !failed && !not_replaced_, shown_));
    } else {
      for (const ShownWord& shown : shown_) out_.Word(shown.word, Terminator(), shown.weight);
      out_.Flush();
      if (totals_.of_items && totals_.unchanged > totals_.blocked && !options_.terse &&
          options_.op == net::BulkOp::kAdd && !options_.deletes_unlisted())
        out_.Note("note: items that were already present are overwritten");
      if (faults_ > 0)
        out_.Note(StrCat("note: ", Thousands(faults_), " invalid optional ",
                         faults_ == 1 ? "cell was" : "cells were", " left out"));
      if (totals_.published && totals_.former) out_.Note(ReplacedText(*totals_.former));
      out_.Note(SummaryText(totals_, options_));
      for (const Finding& one : unread) {
        if (one.kind == Finding::kNoNumbers) out_.Warn("warning: " + Escaped(one.sentence));
      }
    }
    const Status written = rejects_.Finish();
    if (failed) {
      return out_.Fail(ExplainLoad(Failure(), options_, context_.settings().nodes_named));
    }
    if (not_replaced_) return out_.Fail(*not_replaced_);
    if (!written.ok()) return out_.Fail({kExitPartial, "rejects", written.message(), ""});
    return ExitStatusOf();
  }

  LoadFailure Failure() const {
    return {failure_, sender_->problem(), sender_->failed(), position_};
  }

  int ExitStatusOf() const {
    const uint64_t taken = totals_.changed + totals_.unchanged;
    if (totals_.rejected > 0) return options_.terse && taken == 0 ? kExitRefused : kExitPartial;
    if (faults_ > 0) return kExitPartial;
    const bool none_deleted =
        options_.op == net::BulkOp::kDelete && totals_.changed == 0 && totals_.unchanged > 0;
    return options_.terse && none_deleted ? kExitNo : kExitDone;
  }

  Context& context_;
  Output& out_;
  const LoadOptions options_;
  Inputs inputs_;
  LoadFields fields_;
  steady_clock::time_point start_;

  // The reader's.
  std::unique_ptr<Batch> batch_;
  Input* input_ = nullptr;  // that is being read
  RecordParser parser_{&options_, this};
  uint64_t lines_before_ = 0;     // in the files before, of an archive
  uint64_t bytes_before_ = 0;     // of the inputs before it
  std::vector<ShownWord> shown_;  // the first words of a dry run
  std::string first_item_;        // as JSON
  uint64_t faults_ = 0;           // parts that items were taken without
  bool in_pieces_ = false;        // an overlong line is being written to the rejects
  bool rejected_stop_ = false;    // a bad line was met that ends the load
  bool in_blocks_ = false;        // the last JSON value was a block
  bool noted_spaces_ = false;
  bool complete_ = false;
  Status failure_;  // of reading
  std::atomic<size_t> reading_ = 0;
  std::atomic<uint64_t> bytes_ = 0;  // read, of all inputs

  // Done's; read by others once the sender is drained, the counters at any time.
  LoadTotals totals_;
  LoadPosition position_;
  Rejects rejects_;
  std::atomic<uint64_t> words_ = 0, rejected_ = 0;

  std::optional<Publication> publication_;  // with an atomic --replace
  std::optional<Replacement> replacement_;  // with any other
  std::optional<Error> not_replaced_;       // why other words are still there
  std::atomic<bool> replacing_ = false;
  std::unique_ptr<Sync> sync_;
  bool sync_creates_ = false;  // the collection, once the guards have passed
  std::string half_life_;

  std::optional<Progress> progress_;
  std::optional<BatchSender> sender_;  // last: its threads end before what they use
};

}  // namespace

int RunLoadJob(Context& context, const LoadOptions& options) {
  LoadOptions all = options;
  all.prints_json = context.out().json();
  all.target = FindLoadTarget(context.client(), context.settings().collection, options);
  all.fields.splits_all = all.target.splits_tags;
  all.fields.search_gives_aliases = all.target.search_gives_aliases;
  all.fields.gives_leaves = all.target.gives_leaves;
  all.fields.has_early_limits = all.target.has_early_limits;
  const bool adds = options.op == net::BulkOp::kAdd;
  all.fields.keeps_records = all.target.keeps_records && (adds || options.fields.patches);
  if (adds && !options.stop) all.fields.leniency = Leniency::kOptional;
  return LoadJob(&context, all).Run();
}

}  // namespace trifecta::cmd
