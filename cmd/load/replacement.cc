#include "cmd/load/replacement.h"

#include "cmd/load/begun_input.h"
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

std::optional<Error> Replacement::DeleteOthers() {
  deletions_ =
      std::make_unique<BulkQueue>(context_.client().options(), send_, options_.batch_lines, false,
                                  [this](const Batch& batch, const net::BulkSummary& summary) {
                                    replaced_.deleted += DeletedBy(batch, summary);
                                  });
  const bool complete = Compare();
  if (!complete) deletions_->Discard();
  std::optional<net::Problem> problem = deletions_->Finish();
  if (complete && !problem) return std::nullopt;
  return Explain(std::move(problem));
}

bool Replacement::Compare() {
  if (words_ != nullptr && !Advance()) return false;
  const Status exported = context_.client().ExportAll("", false, [this](const WordObject& word) {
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
  return deletions_->Add(word);
}

Error Replacement::Explain(std::optional<net::Problem> problem) {
  if (failure_.ok() && !problem) problem = context_.client().problem();
  const std::string consequence = StrCat(
      "The whole list is stored; ", replaced_.deleted == 0 ? "none" : Thousands(replaced_.deleted),
      " of the other words were deleted. Run the same command again to delete the rest.");
  return ExplainIncomplete(context_, problem, failure_, options_.dry_run ? "" : consequence);
}

}  // namespace trifecta::cmd
