#include "cmd/load/replacement.h"

#include "cmd/load/begun_input.h"
#include "net/limits.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

std::string LineCount(uint64_t count) {
  return count == 1 ? "1 line" : StrCat(Thousands(count), " lines");
}

}  // namespace

Status Replacement::Keep(std::string_view word) {
  if (words_ == nullptr) {
    auto words = SortedWords::Begin(TemporaryDirectory(context_.process()));
    if (!words.ok()) return words.status();
    words_ = std::move(*words);
  }
  return words_->Add(word);
}

std::optional<Error> Replacement::Refusal(uint64_t rejected) const {
  if (options_.dry_run) return std::nullopt;
  if (rejected > 0 && !options_.skip_named) {
    return Error{
        kExitPartial, "rejected",
        StrCat("no word was deleted because ", LineCount(rejected),
               " of the list could not be stored"),
        "Fix the list and run the command again, or add --on-error skip to ignore such lines."};
  }
  if (words_ == nullptr && !options_.yes) {
    return Error{kExitUsage, "empty_list", "the list is empty, so every word would be deleted",
                 "Nothing was deleted. If that is what you want, add --yes."};
  }
  return std::nullopt;
}

std::optional<Error> Replacement::DeleteOthers(uint64_t rejected) {
  if (auto refusal = Refusal(rejected)) return refusal;
  batch_ = std::make_unique<Batch>();
  sender_.emplace(
      send_,
      [this](size_t worker) {
        auto client = context_.MakeClient();
        client->PreferNode(worker);
        return client;
      },
      [this](const Batch& batch, const net::BulkSummary& summary) {
        // They were there a moment ago: those that are missing now went with the first attempt.
        replaced_.deleted += summary.repeated ? batch.words : summary.changed;
      });
  const bool complete = Compare() && Submit();
  sender_->Drain();
  if (complete && !sender_->problem()) return std::nullopt;
  return Explain();
}

bool Replacement::Compare() {
  if (words_ != nullptr && !Advance()) return false;
  const Status exported =
      context_.client().ExportAll("", false, [this](const net::WordObject& word) {
        // Why it ends is known to failure_, or to the sender.
        return TakeStored(word.word) ? Status::Ok() : Status(StatusCode::kCancelled, "");
      });
  // Only a dry run compares a named collection, which a real run would create.
  const bool absent = !exported.ok() && context_.client().problem().code == "collection_not_found";
  if (!exported.ok() && !absent) return false;
  while (!listed_.empty()) {
    ++replaced_.listed;
    if (!Advance()) return false;
  }
  return true;
}

bool Replacement::TakeStored(std::string_view word) {
  // In another order than the list's, words would be missed in it, and deleted.
  if (word <= last_) {
    failure_ = {StatusCode::kInternal, "the cluster returned words out of order"};
    return false;
  }
  last_ = word;
  while (!listed_.empty() && listed_ < word) {
    ++replaced_.listed;
    if (!Advance()) return false;
  }
  if (listed_ != word) return Delete(word);
  ++replaced_.both;
  return Advance();
}

bool Replacement::Advance() {
  const auto next = words_->Next();
  failure_ = next.status();
  if (next.ok()) listed_ = *next;
  return next.ok();
}

bool Replacement::Delete(std::string_view word) {
  if (options_.dry_run) {
    ++replaced_.deleted;
    return true;
  }
  const bool full = batch_->words >= options_.batch_lines ||
                    batch_->body.size() + word.size() + 1 >= net::kBulkBatchBytes;
  if (full && !Submit()) return false;
  batch_->Add(word, batch_->words + 1);
  return true;
}

bool Replacement::Submit() {
  return batch_->words == 0 || sender_->Submit(std::exchange(batch_, std::make_unique<Batch>()));
}

Error Replacement::Explain() {
  Error error{kExitServerError, "incomplete", failure_.message(), ""};
  if (context_.interrupted()) {
    error = {kExitInterrupted, "interrupted", "interrupted", ""};
  } else if (failure_.ok()) {
    error = ExplainProblem(sender_->problem().value_or(context_.client().problem()),
                           context_.settings().nodes_named);
  }
  if (options_.dry_run) return error;
  error.hint +=
      StrCat(error.hint.empty() ? "" : "\n", "The whole list is stored; ",
             replaced_.deleted == 0 ? "none" : Thousands(replaced_.deleted),
             " of the other words were deleted. Run the same command again to delete the rest.");
  return error;
}

}  // namespace trifecta::cmd
