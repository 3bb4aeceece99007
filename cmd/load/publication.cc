#include "cmd/load/publication.h"

#include <algorithm>

#include "storage/base/text.h"

namespace trifecta::cmd {

bool Publication::Begin() {
  net::Client& client = context_.client();
  const auto keep = [this](const WordObject& block) {
    unlisted_blocks_.insert(block.word);
    return Status::Ok();
  };
  const Status read = client.ExportAll("", false, keep, true);
  return (read.ok() || client.problem().code == "collection_not_found") &&
         generation_.Begin(&client);
}

void Publication::Keep(std::string_view word) {
  if (const auto block = unlisted_blocks_.find(word); block != unlisted_blocks_.end()) {
    unlisted_blocks_.erase(block);
    ++listed_blocks_;
  }
}

std::optional<Error> Publication::Refusal(uint64_t rejected) {
  if (rejected > 0 && !options_.skip_named) {
    return Error{
        kExitPartial, "rejected",
        StrCat("the collection is unchanged because ", CountedNoun(rejected, "line"),
               " of the list could not be stored"),
        "Fix the list and run the command again, or add --on-error skip to ignore such lines."};
  }
  return CheckMaxLoss(context_, generation_.Measure(&context_.client(), listed_blocks_),
                      "The collection is unchanged.");
}

std::optional<Error> Publication::Publish(LoadTotals* totals,
                                          const std::function<void(std::string_view)>& note) {
  net::Client& client = context_.client();
  const auto patience = context_.switch_patience();
  const auto on_retry = [&] { note(RetryNote("publication", client.problem(), patience)); };
  if (!generation_.Publish(&client, options_.yes, patience, on_retry)) {
    Error error = context_.Explain(client.problem());
    error.hint += StrCat(error.hint.empty() ? "" : "\n",
                         client.unsure() ? "The list may or may not have been published."
                                         : "The list was not published.",
                         " Run the same command again.");
    return error;
  }
  const uint64_t blocked = std::min(listed_blocks_, totals->changed);
  totals->changed -= blocked;
  totals->unchanged += blocked;
  totals->blocked += blocked;
  totals->published = true;
  totals->former = generation_.replaced();
  return std::nullopt;
}

}  // namespace trifecta::cmd
