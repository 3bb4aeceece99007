// Deletes all words with a prefix, or all items with such an id, in the batches of a bulk request.
#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "daemon/api/audit_log.h"
#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "daemon/collections/block_list.h"
#include "storage/base/key.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace {

// Gives the writer the deletions of the live entries, and then of what the blocks remember. It
// stops early enough for the last batch to be stored, so that the count is exact.
Status DeleteBelow(const ApiContext& context, const std::string& prefix, const CallOptions& options,
                   BulkWriter* writer) {
  using std::chrono::steady_clock;
  const auto stop_at =
      options.deadline - std::min<steady_clock::duration>(
                             (options.deadline - steady_clock::now()) / 2, std::chrono::seconds(2));
  const Scope scope = writer->scope();
  const auto add = [&](const Result<storage::Page>& page) {
    for (size_t i = 0; page.ok() && i < page->size(); ++i)
      TRIFECTA_RETURN_IF_ERROR(writer->AddDeletion(TextOf(page->word(i)), context.batch_words));
    return page.status();
  };
  for (EntryPager pager(context.coordinator, scope, {prefix, {}}); !pager.has_ended();) {
    TRIFECTA_RETURN_IF_ERROR(
        add(pager.Next(false, options.ForPart(context.request_timeout).ForDeletion())));
    if (!pager.has_ended() && steady_clock::now() >= stop_at)
      return {StatusCode::kTimeout, "the deletion timed out; repeat it to delete the rest"};
  }
  for (std::string after;;) {
    const Result<storage::Page> blocks =
        BlockList(context.coordinator, scope.lead, options.ForPart(context.request_timeout))
            .List(prefix, after, kEntriesPerPage);
    TRIFECTA_RETURN_IF_ERROR(add(blocks));
    if (blocks->size() < kEntriesPerPage) return Status::Ok();
    after = TextOf(blocks->word(blocks->size() - 1));
  }
}

}  // namespace

void DeletePrefix(const ApiContext& context, const net::Request& request, net::Response& response) {
  const Result<CollectionRef> collection = CollectionOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  const Result<std::string_view> prefix = PrefixParameter(request, "prefix");
  if (Refuses(&response, collection.status(), options.status(), prefix.status(),
              CheckTakesWords(context)))
    return;
  std::string room;
  const std::optional<std::string_view> body = SmallBodyOf(request, &room, &response);
  if (!body) return;
  if (prefix->empty() || request.Query("word") || request.Query("id") || !body->empty()) {
    response = net::ResponseFor(InvalidArgument(
        prefix->empty() ? "prefix: it is empty, which would delete everything; drop or replace the "
                          "collection instead"
                        : "give a prefix or one entry, not both"));
    return;
  }
  BulkWriter writer(context, *collection, {WriteCall::kDelete}, *options);
  if (Refuses(&response, writer.Begin())) return;
  if (request.path.ends_with("/items") && !writer.scope().record.has_items()) {
    response = net::ResponseFor(
        {StatusCode::kWrongCollectionType, "this collection holds words; use the route words"});
    return;
  }
  const Status listed = DeleteBelow(context, std::string(*prefix), *options, &writer);
  (void)writer.Submit(0);  // also after a timeout, so that each repeat makes progress
  const Status stored = writer.Wait(), status = listed.ok() ? stored : listed;
  writer.AddTotalsTo(context.metrics);
  const uint64_t count = writer.totals().deleted;
  if (count > 0) {
    AuditLog(context, request)
        .Write(collection->name, StrCat("had a deletion by prefix: ", count, " deleted",
                                        status.ok() ? "" : " (incomplete)"));
  }
  // A part of a failed batch may be stored.
  const std::string deleted =
      StrCat(R"("deleted":)", count, stored.ok() ? "" : R"(,"exhaustive":false)");
  if (status.ok()) {
    response.body = StrCat('{', deleted, '}');
  } else if (count == 0 && stored.ok()) {
    response = net::ResponseFor(status, deleted);
  } else {
    response = WriteProblem(status, false, deleted);
  }
}

}  // namespace trifecta::daemon
