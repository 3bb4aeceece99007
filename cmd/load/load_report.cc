#include "cmd/load/load_report.h"

#include <utility>

#include "cmd/load/plan_notes.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

// Words that a dry run shows.
constexpr size_t kShownWords = 10;

}  // namespace

LoadReport::LoadReport(Context* context, const LoadOptions& options)
    : context_(*context),
      out_(context->out()),
      options_(options),
      position_{0, options.start_line},
      rejects_([this](std::string_view line) {
        if (!out_.json()) progress_->Print(StrCat("trifecta: ", line));
      }) {}

void LoadReport::Start(std::function<void(ProgressState* state)> describe) {
  start_ = std::chrono::steady_clock::now();
  progress_.emplace(&out_, options_.progress, [this, describe = std::move(describe)] {
    ProgressState state;
    state.words = words_;
    if (totals_.of_items) state.noun = "items";
    state.rejected = rejected_;
    state.seconds = Elapsed();
    describe(&state);
    return state;
  });
}

double LoadReport::Elapsed() const {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
}

void LoadReport::KeepNote(std::string sentence) {
  Note("note: " + totals_.notes.emplace_back(std::move(sentence)));
}

void LoadReport::Show(std::string_view word, uint64_t weight) {
  if (shown_.size() < kShownWords)
    shown_.push_back({std::string(word), options_.op == net::BulkOp::kDelete ? kNoWeight : weight});
}

void LoadReport::RejectTaken(size_t input, const RejectedLine& line) {
  rejects_.Take(InputName(options_, input), line);
  ++rejected_;
  --words_;
}

void LoadReport::Note(std::string_view line) {
  if (out_.json() || out_.quiet()) return;
  progress_ ? progress_->Print(line) : out_.Note(line);
}

void LoadReport::NoteFinding(std::string_view input, const Finding& finding) {
  const MutexLock lock(&findings_mutex_);
  const bool is_loss = finding.kind == Finding::kLoss;
  if (!findings_.Add(finding) || (options_.terse && !is_loss)) return;
  totals_.notes.push_back(
      StrCat(Escaped(input), ":", finding.line, ": ", Escaped(WithAdvice(finding))));
  if (!is_loss) return Note("note: " + totals_.notes.back());
  if (!out_.json()) progress_->Print("trifecta: " + totals_.notes.back());
}

void LoadReport::CountNumbers(const ItemObject& entry) {
  if (entry.unread_numbers.empty() && entry.item.field(kNumbersMember.number).empty()) return;
  const MutexLock lock(&findings_mutex_);
  findings_.CountNumbers(entry);
}

void LoadReport::TakeResult(const Batch& batch, const net::BulkSummary& summary) {
  for (const RejectedLine& line : batch.rejected) {
    rejects_.Take(InputName(options_, batch.input), line);
  }
  std::vector<Finding> findings;
  for (const auto& [lines_before, json] : summary.findings) {
    Finding& found = findings.emplace_back(FindingOfJson(json));
    found.line = batch.LineOf(lines_before + std::max<uint64_t>(found.line, 1) - 1);
  }
  if (summary.lines > 0 && batch.has_records) {
    const MutexLock lock(&findings_mutex_);
    findings_.BeginPart(findings);
  }
  for (const Finding& found : findings) NoteFinding(InputName(options_, batch.input), found);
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

int LoadReport::Finish(std::optional<LoadFailure> failure,
                       const std::optional<Error>& not_replaced) {
  progress_->Stop();
  if (failure) failure->stored = position_;
  totals_.words = words_;
  totals_.items = totals_.of_items ? totals_.words : 0;
  totals_.rejected = rejected_;
  totals_.seconds = Elapsed();
  const std::vector<Finding> unread = findings_.OfNumbers();
  uint64_t faults = 0;
  for (const Finding& one : findings_.All())
    faults += one.topic == Finding::kInvalidPart ? one.count : 0;
  for (const Finding& one : unread) {
    totals_.notes.push_back(Escaped(one.sentence));
    if (one.topic != Finding::kNoNumbers && !out_.json())
      out_.Note("note: " + totals_.notes.back());
  }
  if (out_.json()) {
    out_.Data(SummaryJson(totals_, options_, failure ? failure->GoOnAt() : position_, rejects_,
                          !failure && !not_replaced, shown_));
  } else {
    for (const ShownWord& shown : shown_)
      out_.Word(shown.word, options_.terminator(), shown.weight);
    out_.Flush();
    if (totals_.of_items && totals_.unchanged > totals_.blocked && !options_.terse &&
        options_.op == net::BulkOp::kAdd && !options_.deletes_unlisted())
      out_.Note("note: items that were already present are overwritten");
    if (faults > 0)
      out_.Note(StrCat("note: ", Thousands(faults), " invalid optional ",
                       faults == 1 ? "cell was" : "cells were", " left out"));
    if (totals_.published && totals_.former) out_.Note(ReplacedText(*totals_.former));
    out_.Note(SummaryText(totals_, options_, !failure));
    for (const Finding& one : unread) {
      if (one.topic == Finding::kNoNumbers) out_.Warn("warning: " + Escaped(one.sentence));
    }
  }
  const Status written = rejects_.Finish();
  if (failure) return out_.Fail(ExplainLoad(context_, *failure, options_));
  if (not_replaced) return out_.Fail(*not_replaced);
  if (!written.ok()) return out_.Fail({kExitPartial, "rejects", written.message(), ""});
  return ExitStatusOf();
}

int LoadReport::ExitStatusOf() const {
  const uint64_t taken = totals_.changed + totals_.unchanged;
  if (totals_.rejected > 0) return options_.terse && taken == 0 ? kExitRefused : kExitPartial;
  if (findings_.has_loss()) return kExitPartial;
  const bool none_deleted =
      options_.op == net::BulkOp::kDelete && totals_.changed == 0 && totals_.unchanged > 0;
  return options_.terse && none_deleted ? kExitNo : kExitDone;
}

}  // namespace trifecta::cmd
