#include <cstdint>
#include <optional>
#include <string>

#include "cmd/load/bulk_queue.h"
#include "cmd/load/load_failure.h"
#include "cmd/tag_option.h"
#include "cmd/words.h"
#include "net/limits.h"
#include "storage/base/tags.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/record/entry_json.h"

namespace trifecta::cmd {
namespace {

// Returns why not all of them were deleted.
std::optional<Error> DeleteSelected(Context& context, const std::string& prefix,
                                    uint64_t* deleted) {
  net::Client& client = context.client();
  if (client.scope().tags.empty()) {
    const Status status = client.DeletePrefix(prefix, deleted);
    if (status.ok()) return std::nullopt;
    return ExplainIncomplete(context, client.problem(), status,
                             *deleted > 0 || client.unsure()
                                 ? "Some may have been deleted. Run the same command again."
                                 : "Nothing was deleted.");
  }
  const auto count = [deleted](const Batch& batch, const net::BulkSummary& summary) {
    *deleted += DeletedBy(batch, summary);
  };
  std::optional<BulkQueue> queue;
  client.mutable_scope().repairs = "deletions";
  const Status read = client.ExportAll(prefix, false, [&](const net::ExportedEntry& entry) {
    // If a node or proxy ignored the filter, everything would be deleted.
    if (!entry.item || !PassesTagFilter(entry.item->tags, client.scope().tags)) return Status::Ok();
    if (!queue) {
      // In a replacement of the collection, these ids may have other tags.
      net::ClientOptions options = client.options();
      options.scope.generation = client.exported_generation();
      queue.emplace(options, SendOptions{.op = net::BulkOp::kDelete}, net::kBulkBatchWords, count);
    }
    return queue->Add(ItemJson({{entry.word, {}}})) ? Status::Ok()
                                                    : Status(StatusCode::kCancelled, "");
  });
  const std::optional<net::Problem> problem = queue ? queue->Finish() : std::nullopt;
  if (read.ok() && !problem) return std::nullopt;
  return ExplainIncomplete(
      context, problem.value_or(client.problem()), read,
      queue ? StrCat(Thousands(*deleted), " deleted so far. Run the same command again.")
            : "Nothing was deleted.");
}

int DeleteByFilter(Context& context, const std::string& prefix) {
  if (const Status valid = SelectByTags(context); !valid.ok()) return context.FailUsage(valid);
  net::Client& client = context.client();
  bool has_any = true;
  if (!context.arguments().Has("yes")) {
    const Result<uint64_t> count = client.Count(prefix);
    const Result<bool> items = !count.ok()                   ? count.status()
                               : client.scope().tags.empty() ? context.HoldsItems()
                                                             : true;
    if (!items.ok()) return context.FailCall();
    has_any = *count > 0;
    const std::string& name = context.settings().collection;
    std::string action = "delete " + CountedNoun(*count, *items ? "item" : "word");
    if (!prefix.empty()) StrAppend(&action, " with the prefix ", Quoted(prefix));
    if (!client.scope().tags.empty())
      StrAppend(&action, " tagged ", Escaped(StrJoin(client.scope().tags, ", ")));
    const auto declined =
        has_any ? context.Confirm(name.empty() ? action : StrCat(action, " from '", name, "'"))
                : std::nullopt;
    if (declined) return *declined;
  }
  client.LearnNodes();
  Output& out = context.out();
  uint64_t deleted = 0;
  if (const auto error = has_any ? DeleteSelected(context, prefix, &deleted) : std::nullopt)
    return out.Fail(*error);
  if (out.json()) {
    out.Data(
        StrCat(R"({"deleted":)", deleted, client.unsure() ? R"(,"exhaustive":false)" : "", "}\n"));
  } else {
    out.Note(StrCat(client.unsure() ? "at least " : "", Thousands(deleted), " deleted"));
  }
  return deleted > 0 || client.unsure() ? kExitDone : kExitNo;
}

}  // namespace

int RunDel(Context& context) {
  const Arguments& arguments = context.arguments();
  const bool by_filter = arguments.Has("prefix") || arguments.Has("tag");
  if (by_filter != arguments.positional.empty()) {
    return context.FailUsage(
        InvalidArgument(!by_filter             ? "'del' needs WORD... | -, or --tag or --prefix"
                        : arguments.Has("tag") ? "--tag cannot be given together with ids"
                                               : "--prefix cannot be given together with words"));
  }
  if (!by_filter) return ChangeWords(context, WordChange::kDelete);
  const std::string prefix = arguments.Value("prefix");
  if (arguments.Has("prefix") && (prefix.empty() || arguments.Values("prefix").size() > 1))
    return context.FailUsage(InvalidArgument("--prefix must be given once, and must not be empty"));
  if (const Status valid = ValidatePrefix(prefix); !valid.ok()) {
    return context.FailWord(prefix, valid);
  }
  return DeleteByFilter(context, prefix);
}

}  // namespace trifecta::cmd
