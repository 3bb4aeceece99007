#include "cmd/load/sync.h"

#include <algorithm>
#include <utility>

#include "cmd/load/begun_input.h"
#include "cmd/load/bulk_queue.h"
#include "cmd/load/load_failure.h"
#include "cmd/load/loss_guard.h"
#include "storage/base/text.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

// An origin is the index of an input times this, plus the line.
constexpr uint64_t kOriginsPerInput = uint64_t{1} << 40;
constexpr uint64_t kRowsPerInterruptCheck = 4096;

}  // namespace

Sync::Sync(Context* context, const LoadOptions& options, bool of_items, bool rewrites_all,
           Reject reject)
    : context_(*context),
      options_(options),
      of_items_(of_items),
      reject_(std::move(reject)),
      client_(OptionsForComparison(context->client().options(), of_items_)),
      plan_({options.sync.keep_weights, options.sync.tag, options.sync.expect, rewrites_all,
             options.replace},
            options.target.half_life(), TemporaryDirectory(context->process())),
      originals_(TemporaryDirectory(context->process())),
      phase_start_(std::chrono::steady_clock::now()) {}

Status Sync::Add(size_t input, const Line& line, SyncRow row) {
  row.origin = input * kOriginsPerInput + line.number;
  row.original = originals_.bytes();
  if (!options_.rejects.empty()) TRIFECTA_RETURN_IF_ERROR(originals_.Append(line.text));
  return plan_.AddInput(row);
}

std::optional<Error> Sync::Plan(uint64_t rows, uint64_t rejected) {
  rejected_ = rejected;
  if (auto refusal = CheckExpectedRows(options_.sync.expect, rows, "Nothing was changed."))
    return refusal;
  BeginPhase("comparing", rows);
  const auto step = [this] {
    const bool ends = done_++ % kRowsPerInterruptCheck == 0 && context_.interrupted();
    return ends ? Status(StatusCode::kCancelled, "") : Status::Ok();
  };
  const Status status = plan_.Compare(&client_, &problem_, step,
                                      [this](const SyncRow& row) { return RejectForeign(row); });
  if (!status.ok()) return ExplainIncomplete(context_, problem_, status, "Nothing was changed.");
  // This also holds if rejected lines prevent the deletions: a wrong file must not be added.
  if (auto objection = Objection(); objection && !options_.dry_run) return objection;
  if (options_.stop && rejected_ > 0) {
    return Error{kExitPartial, "stopped", "stopped at a rejected line", "Nothing was changed."};
  }
  return std::nullopt;
}

std::optional<Error> Sync::Objection() const {
  const std::string& name = context_.settings().collection;
  const uint64_t deletions = plan_.deletions.count();
  net::Loss loss{name, options_.target.max_loss(), plan_.in_scope(), deletions};
  if (options_.replace) loss.lost -= std::min(deletions, plan_.additions.count());
  if (!options_.sync.tag.empty()) StrAppend(&loss.what, " with the tag '", options_.sync.tag, "'");
  if (auto refusal = CheckMaxLoss(context_, loss, "Nothing was changed.")) return refusal;
  // One failed export among several may stay within the limit.
  if (options_.yes || deletions == 0 || !empty_input_ || options_.files.size() == 1 ||
      !options_.syncs)
    return std::nullopt;
  return Error{
      kExitUsage, "too_many_deletions",
      StrCat(Escaped(InputName(options_, *empty_input_)), " has no rows, and ",
             Thousands(deletions), " of the ", of_items_ ? "items" : "words", " would be deleted"),
      "Nothing was changed. If the input is right, add --yes."};
}

Status Sync::RejectForeign(const SyncRow& row) {
  const Result<std::string_view> original = originals_.ReadAt(row.original);
  if (!original.ok()) return original.status();
  TakeRejected({row.origin, std::string(*original), "conflict",
                StrCat("the id '", row.key, "' is stored without the tag '", options_.sync.tag,
                       "'; use another id, or add the tag to that item")});
  return Status::Ok();
}

void Sync::TakeRejected(RejectedLine line) {
  ++rejected_;
  const size_t input = line.line / kOriginsPerInput;
  line.line %= kOriginsPerInput;
  reject_(input, line);
}

std::optional<Error> Sync::Apply(const SendOptions& send) {
  result_ = {.unchanged = plan_.unchanged, .blocked = plan_.blocked, .repeated = plan_.repeated};
  BeginPhase("writing", plan_.additions.count() + plan_.changes.count());
  Status status = Send(&plan_.additions, send, net::BulkOp::kAdd, &result_.added);
  if (status.ok()) status = Send(&plan_.changes, send, net::BulkOp::kAdd, &result_.changed);
  if (!status.ok())
    return ExplainIncomplete(context_, problem_, status,
                             "Nothing was deleted. Run the same command again.");
  if (rejected_ > 0 && !(options_.replace && options_.skip_named)) {
    return Error{
        kExitPartial, "rejected",
        StrCat("nothing ", options_.dry_run ? "would be" : "was", " deleted, because ",
               Thousands(rejected_), rejected_ == 1 ? " line was" : " lines were", " rejected"),
        StrCat("Fix the input and run the same command again",
               options_.replace ? ", or add --on-error skip to ignore such lines." : ".")};
  }
  BeginPhase("deleting", plan_.deletions.count());
  status = Send(&plan_.deletions, send, net::BulkOp::kDelete, &result_.deleted);
  if (status.ok()) return std::nullopt;
  return ExplainIncomplete(context_, problem_, status,
                           "Run the same command again to delete the rest.");
}

Status Sync::Send(Spool* rows, SendOptions send, net::BulkOp op, uint64_t* count) {
  if (options_.dry_run) *count = rows->count();
  if (options_.dry_run || rows->count() == 0 || (send.stop && rejected_ > 0)) return Status::Ok();
  const bool deletes = op == net::BulkOp::kDelete;
  const auto done = [&](Batch& batch, const net::BulkSummary& summary) {
    for (RejectedLine& line : batch.rejected) TakeRejected(std::move(line));
    *count +=
        deletes ? DeletedBy(batch, summary) : summary.changed + summary.unchanged - summary.blocked;
    result_.blocked += summary.blocked;
    done_ += batch.words;
  };
  send.op = op;
  send.all_rejects = true;
  BulkQueue queue(client_.options(), send, options_.batch_lines, done);
  Result<std::string_view> read = rows->Next();
  for (; read.ok() && !read->empty(); read = rows->Next()) {
    const SyncRow row = SyncRow::Decode(*read);
    read = deletes ? std::string_view() : originals_.ReadAt(row.original);
    if (!read.ok() || !queue.Add(LineOf(row), row.origin, *read)) break;
  }
  problem_ = queue.Finish();
  return problem_ ? Status(StatusCode::kUnavailable, problem_->detail) : read.status();
}

std::string Sync::LineOf(const SyncRow& row) const {
  if (row.json.empty()) {
    const std::string key(row.key);
    return of_items_ ? ItemJson({{key, {}}}) : WordJson({key, {}, {}});
  }
  if (row.weight == kNoWeight) return std::string(row.json);
  return StrCat(R"({"weight":)", row.weight, ',', row.json.substr(1));
}

void Sync::BeginPhase(const char* name, uint64_t entries) {
  done_ = 0;
  total_ = entries;
  phase_start_ = std::chrono::steady_clock::now();
  phase_ = name;
}

void Sync::Describe(ProgressState* state) const {
  if (phase_ == nullptr) return;
  state->name = phase_;
  state->words = done_;
  state->words_in_all = std::max(total_.load(), state->words);
  state->size = 0;
  state->seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - phase_start_.load()).count();
}

}  // namespace trifecta::cmd
