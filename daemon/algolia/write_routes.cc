// Algolia's batch route, which checks all operations and then stores them like a bulk request, and
// its task route.
#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "daemon/algolia/write_request.h"
#include "daemon/api/bulk_writer.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "net/http_text.h"
#include "net/record/rederive.h"
#include "storage/base/expiry.h"
#include "storage/base/text.h"

namespace trifecta::daemon {
namespace algolia {
namespace {

// One batch, from its body to its response.
class BatchWriter {
 public:
  BatchWriter(const ApiContext& context, std::string index, const CallOptions& options)
      : context_(context),
        options_(options),
        // Like patches, a batch creates no collection.
        writer_(context.coordinator, context.bulk_window, context.clock, {std::move(index)},
                {WriteCall::kPatch}, options, context.request_timeout) {}

  Status Begin() {
    TRIFECTA_RETURN_IF_ERROR(context_.coordinator->CheckProtocol(kNeedOfRecords));
    const Status found = writer_.Begin();
    if (!found.ok() && found.code() != StatusCode::kCollectionNotFound) return found;
    fields_ = *writer_.scope().record.mapping().Parse();
    if (fields_.whole_record && fields_.id_parts.empty() &&
        net::EqualsIgnoringCase(fields_.id, kRecordIdName))
      return Status::Ok();
    return {found.ok() ? StatusCode::kInvalidArgument : found.code(),
            StrCat(found.ok() ? "the collection does not keep whole records by objectID"
                              : found.message(),
                   "; a batch needs a collection of items with a setting such as ",
                   R"("fields":{"id":"objectID","text":"name","value":"*"})")};
  }

  Status Check(std::string_view body) {
    Result<std::vector<RecordWrite>> writes = ParseWrites(body, fields_);
    if (!writes.ok()) return writes.status();
    writes_ = std::move(*writes);
    const auto lexicon = context_.members->lexicon();
    for (size_t i = 0; i < writes_.size(); ++i) {
      if (KindAt(i) == MutationKind::kDelete) continue;
      const Status allowed = lexicon->Check(writes_[i].record.item.text);
      if (!allowed.ok()) return InvalidWrite(i, IdAt(i), allowed);
    }
    return CheckMerges();
  }

  net::Response Store() {
    const Status stored = StoreAll();
    writer_.AddTotalsTo(context_.metrics);
    if (!stored.ok()) return WriteProblem(stored, false);
    ReportLosses();
    // Only a write that came between the check and the merge leads here.
    if (const std::vector<RejectedLine> rejected = writer_.TakeRejected(); !rejected.empty()) {
      const size_t i = rejected.front().line;
      return net::ResponseFor(
          InvalidWrite(i, IdAt(i), rejected.front().reason)
              .WithContext(StrCat("all operations but ", rejected.size(), " are stored")));
    }
    net::JsonWriter json;
    json.BeginObject().Key("taskID").Number(uint64_t{1}).Key("objectIDs").BeginArray();
    for (const RecordWrite& write : writes_) json.String(write.record.item.id);
    net::Response response;
    response.body = json.EndArray().EndObject().Take();
    return response;
  }

 private:
  MutationKind KindAt(size_t i) const { return writes_[i].checked.kind; }
  const std::string& IdAt(size_t i) const { return writes_[i].record.item.id; }

  // Algolia's response has no place for notes.
  void ReportLosses() const {
    const auto is_lossy = [](const RecordWrite& write) { return !write.loss.empty(); };
    const auto first = std::ranges::find_if(writes_, is_lossy);
    if (first == writes_.end()) return;
    const auto count = static_cast<uint64_t>(std::ranges::count_if(writes_, is_lossy));
    *context_.incomplete_records += count;
    context_.logger->Log(LogLevel::kWarning,
                         StrCat("a batch for collection '", writer_.scope().name,
                                "' lost parts of ", count, count == 1 ? " record" : " records",
                                "; objectID ", Shown(first->record.item.id), ": ", first->loss));
  }

  // Whether a merged record is valid depends on the stored one, so this takes a dry run.
  Status CheckMerges() {
    std::map<std::string, std::vector<size_t>, std::less<>> by_key;
    for (size_t i = 0; i < writes_.size(); ++i) by_key[writer_.scope().KeyOf(IdAt(i))].push_back(i);
    std::vector<std::string_view> keys;
    for (const auto& [key, indexes] : by_key) {
      if (std::ranges::any_of(indexes, [this](size_t i) { return IsMerge(KindAt(i)); }))
        keys.push_back(key);
    }
    constexpr size_t kKeysPerRead = 250;
    for (size_t next = 0; next < keys.size();) {
      CallOptions options = options_.ForPart(context_.request_timeout);
      options.consistency = Consistency::kQuorum;
      const Result<std::vector<Lookup>> states = context_.coordinator->States(
          std::span(keys).subspan(next, std::min(kKeysPerRead, keys.size() - next)), options);
      if (!states.ok()) return states.status();
      for (Lookup state : *states) {
        ExpireIfDue(keys[next], context_.clock->ReachedMilliseconds(), &state);
        const std::vector<size_t>& indexes = by_key.find(keys[next++])->second;
        if (!state.blocked) TRIFECTA_RETURN_IF_ERROR(DryRun(indexes, state));
      }
    }
    return Status::Ok();
  }

  // Applies the writes of one id. An item without a text stands for an absent one.
  Status DryRun(std::span<const size_t> indexes, const Lookup& state) {
    const Item absent{IdAt(indexes.front()), {}};
    Item item = state.live() ? ItemView(absent.id, state.value.bytes()).ToItem() : absent;
    for (const size_t i : indexes) {
      const net::ItemObject& record = writes_[i].record;
      if (!IsMerge(KindAt(i))) {
        item = KindAt(i) == MutationKind::kDelete ? absent : record.item;
      } else if (!item.text.empty() || MayCreate(KindAt(i))) {
        net::StoredItem stored{std::move(item)};
        const Status merged =
            net::MergeRecord({record.patch->text}, fields_, &stored, writes_[i].LossSink());
        if (!merged.ok()) return InvalidWrite(i, absent.id, merged);
        item = std::move(stored.item);
      }
    }
    return Status::Ok();
  }

  Status StoreAll() {
    for (size_t i = 0; i < writes_.size(); ++i) {
      if (writer_.IsFull(context_.batch_words)) TRIFECTA_RETURN_IF_ERROR(writer_.Submit(i));
      writer_.Add(i, IdAt(i), writes_[i].record, writes_[i].checked);
    }
    TRIFECTA_RETURN_IF_ERROR(writer_.Submit(writes_.size()));
    return writer_.Wait();
  }

  const ApiContext& context_;
  const CallOptions options_;
  BulkWriter writer_;
  net::Fields fields_;
  std::vector<RecordWrite> writes_;
};

Result<std::string> WrittenIndexOf(const net::Request& request) {
  std::string index = net::LowerCase(request.segments.front());
  if (const Status valid = ValidateCollectionName(index); !valid.ok())
    return InvalidArgument(valid.message());
  return index;
}

std::optional<net::Response> OversizedBatchProblem(const net::HttpHead& head) {
  if (head.content_length.value_or(0) <= kBatchWriteBytesMax) return std::nullopt;
  return net::ProblemResponse(
      413, "too_large",
      StrCat("a batch has at most ", kBatchWriteBytesMax, " bytes, so send smaller ones"));
}

void WriteRecords(const ApiContext& context, const net::Request& request, net::Response& response) {
  const Result<std::string> index = WrittenIndexOf(request);
  const Result<CallOptions> options = CallOptionsOf(request);
  if (Refuses(&response, index.status(), options.status(), CheckTakesWords(context))) return;
  BatchWriter batch(context, *index, *options);
  {
    std::string room;
    const auto body = SmallBodyOf(request, &room, &response, kBatchWriteBytesMax);
    if (!body || Refuses(&response, batch.Begin()) || Refuses(&response, batch.Check(*body)))
      return;
  }
  response = batch.Store();
}

// A batch is searchable when it is acknowledged, so no task is ever pending.
void ShowTask(const ApiContext& /*context*/, const net::Request& request, net::Response& response) {
  if (!Refuses(&response, WrittenIndexOf(request).status()))
    response.body = R"({"status":"published"})";
}

}  // namespace
}  // namespace algolia

std::vector<ApiRoute> AlgoliaWriteRoutes() {
  // Neither lists the parameter of the API key, which would open it to search keys.
  ApiRoute batch{"POST",          "/1/indexes/*/batch", algolia::WriteRecords,
                 {"consistency"}, net::Lane::kStream,   true};
  ApiRoute task{"GET", "/1/indexes/*/task/*", algolia::ShowTask, {}};
  batch.problem_of = algolia::OversizedBatchProblem;
  batch.any_parameters = task.any_parameters = true;
  return OnCollection({batch, task});
}

}  // namespace trifecta::daemon
