// Words or items by the million: a body of lines, stored in batches as it arrives.
#include <algorithm>
#include <memory>
#include <utility>

#include "daemon/admin/cluster_snapshot.h"
#include "daemon/api/audit_log.h"
#include "daemon/api/bulk/bulk_body.h"
#include "daemon/api/bulk/bulk_call.h"
#include "daemon/api/bulk/bulk_fields.h"
#include "daemon/api/bulk/bulk_report.h"
#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/bulk/unlisted_items.h"
#include "daemon/api/bulk/upload_reader.h"
#include "daemon/api/collection_request.h"
#include "daemon/api/hidden_by.h"
#include "daemon/api/metrics.h"
#include "daemon/api/parameters.h"
#include "daemon/api/routes.h"
#include "net/limits.h"
#include "net/url.h"
#include "storage/base/limits.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/import/finding_log.h"
#include "storage/record/entry_json.h"

namespace trifecta::daemon {
namespace {

using net::Request;
using net::Response;

// What an NDJSON line makes of a collection that does not exist; nothing if it is of neither type.
std::optional<CollectionSettings> SettingsFor(std::string_view line) {
  const Result<JsonValue> json = ParseJson(line);
  const auto has = [&json](std::string_view name) {
    return json.ok() && json->object().contains(name);
  };
  if (has("word")) return CollectionSettings{CollectionType::kWords};
  if (has("text") || has("id")) return CollectionSettings{CollectionType::kItems};
  return std::nullopt;
}

Response Unsupported(std::string_view detail) {
  return net::ProblemResponse(415, "unsupported_media_type", detail);
}

Status BulkTimeout() {
  return {StatusCode::kTimeout,
          "the bulk request timed out; lines up to durable_through_line are stored"};
}

// One bulk request from its first line to its answer.
class Bulk {
 public:
  Bulk(const ApiContext& context, const Request& request, const BulkCall& call, BodyType type,
       net::BodyReader* body, const AuditLog& audit)
      : context_(context),
        audit_(audit),
        call_(call),
        type_(type),
        lexicon_(context.members->lexicon()),
        body_(body),
        request_(request),
        upload_(context, request),
        writer_(context, call.collection, call, call.options) {
    if (call.sync) unlisted_.emplace(context, request, call.options, *call.sync);
    // A dry run with other fields stands for a replacement, which keeps fewer clicks.
    if (!call.is_whole)
      writer_.CarryOverParts(call.sync && !(call.is_dry_run && !call.fields.empty()));
    if (call.is_dry_run) writer_.StoreNothing(&dry_run_);
  }

  Response Run() {
    if (const Status usable = writer_.Begin(); !usable.ok()) return net::ResponseFor(usable);
    if (const Status kept = CheckBasis(); !kept.ok()) return net::ResponseFor(kept);
    is_new_ = !writer_.settings();
    if (is_new_) unlisted_.reset();
    if (call_.patches() && !call_.records && !HasJsonObjects(type_)) {
      return Unsupported(
          "op=update requires application/x-ndjson or application/json, or records=true");
    }
    if (call_.records && is_sampling_) {
      return Unsupported(
          StrCat("records=true requires application/x-ndjson, application/json, text/csv, "
                 "application/octet-stream or ",
                 kWorkbookMediaType));
    }
    Result<ImportOptions> options =
        fields_.Adopt(is_new_ ? call_.is_dry_run && !call_.fields.empty()
                              : writer_.settings()->type == CollectionType::kItems,
                      is_new_);
    if (!options.ok()) return net::ResponseFor(options.status());
    importer_.emplace(std::move(*options)).Follow(fields_.rules());
    importer_->on_finding = [this](const Finding& found) { findings_.Add(found); };
    Result<bool> more = BeginBody();
    if (!more.ok() && (call_.records || type_ == BodyType::kFile))
      return BodyProblem(more.status());
    if (auto refusal = JudgePlan()) return std::move(*refusal);
    if (more.ok() && !*more) {
      return Unsupported(
          "the body is not a JSON array: put the objects in [ ], or send one per line with "
          "'Content-Type: application/x-ndjson'");
    }
    while (!stopped_ && failure_.ok() && more.ok() && (more = Next()).ok() && *more) {
      if (is_sampling_) StrAppend(&sample_, importer_->text().substr(0, kSampleBytes), '\n');
      // Nothing is stored before the sample is judged.
      if (is_sampling_ &&
          (sample_.size() >= kSampleBytes || writer_.IsFull(context_.batch_words))) {
        if (auto refusal = JudgeSample()) return std::move(*refusal);
      }
      if (!settings_) {
        const bool is_open = HasJsonObjects(type_) && importer_->outcome() == Importer::kRejected;
        Adopt(is_open ? SettingsFor(importer_->text()) : CollectionSettings());
      }
      if (const Status kept = fields_.CheckTextStays(*importer_); !kept.ok())
        return net::ResponseFor(kept);
      TakeLine();
    }
    if (auto refusal = is_sampling_ && more.ok() ? JudgeSample() : std::nullopt) {
      return std::move(*refusal);
    }
    if (more.ok()) AdviseOnCurl();
    if (more.ok() && failure_.ok()) failure_ = Finish();
    (void)writer_.Wait();  // so that the totals are final
    TakeRejectedPatches();
    if (!call_.is_dry_run) {
      writer_.AddTotalsTo(context_.metrics);
      LogDeletions(more.ok() && failure_.ok() && !stopped_);
    }
    if (stopped_ && failure_.ok())
      return Rejection(errors_.back(), "all earlier lines are stored, and no later ones", true);
    const bool adds_up = call_.operation == WriteCall::kIncrement;
    if (!more.ok() && TimedOut(more.status())) {
      return WriteProblem(submitted_ ? BulkTimeout() : BulkTimeout().WithNothingDone(), adds_up,
                          Counters(true));
    }
    if (!more.ok()) return BodyProblem(more.status(), Counters(true), adds_up && submitted_);
    if (TimedOut(failure_)) {
      failure_ = failure_.nothing_done() ? BulkTimeout().WithNothingDone() : BulkTimeout();
    }
    if (!failure_.ok()) {
      // What the batches before have counted, the same request would count again.
      const bool counted = adds_up && writer_.totals().words > 0;
      return WriteProblem(counted ? AfterPartStored(failure_) : failure_, adds_up, Counters(true));
    }
    return Done();
  }

 private:
  static constexpr size_t kSampleBytes = 16 * 1024;

  std::optional<Response> JudgePlan() const {
    const ImportPlan& plan = importer_->plan();
    if (plan.has_items && settings_ && !has_items_)
      return net::ResponseFor(
          {StatusCode::kWrongCollectionType, "the file has items, but the collection holds words"});
    if (!plan.is_refused()) return std::nullopt;
    JsonWriter finding;
    WriteFinding(plan.refusal, &finding);
    return BodyProblem(RefusalOf(*importer_), StrCat(R"("findings":[)", finding.Take(), ']'));
  }

  // Moves to the next line that is written or rejected. A status says that the body broke off.
  Result<bool> Next() {
    while (importer_->Next()) {
      line_ = importer_->line().number + importer_->line().more;
      if (importer_->outcome() <= Importer::kRejected) return true;
    }
    TRIFECTA_RETURN_IF_ERROR(importer_->status());
    return false;
  }

  std::optional<Response> JudgeSample() {
    is_sampling_ = false;
    const std::string other = OtherThanLines(sample_, type_);
    return other.empty() ? std::nullopt : std::optional(Unsupported(StrCat("the body is ", other)));
  }

  // For a form whose only line is too long or has many weights.
  void AdviseOnCurl() {
    if (type_ != BodyType::kForm || line_ != 1 || errors_.empty()) return;
    if (importer_->problem().ok() && sample_.size() <= kWordBytesMax + 1) return;
    Status& reason = errors_[0].reason;
    reason = {reason.code(),
              StrCat(reason.message(), "; curl -d strips line breaks, so use --data-binary")};
  }

  // Whether the cause is the request's own timeout, not a slow client or a slow batch.
  bool TimedOut(const Status& status) const {
    return status.code() == StatusCode::kTimeout && IsOverdue();
  }

  Status CheckBasis() const {
    const std::optional<std::string_view> basis = request_.Query("basis");
    if (!basis || !writer_.settings() || *basis == BasisOf(writer_.scope())) return Status::Ok();
    return Status(StatusCode::kPreconditionFailed,
                  "basis: the collection has other settings or was replaced, so nothing was "
                  "stored; read it again with former=true")
        .WithNothingDone();
  }

  void Adopt(const std::optional<CollectionSettings>& settings) {
    settings_ = settings;
    has_items_ = settings && settings->type == CollectionType::kItems;
    if (!has_items_) return;
    importer_->ReadItems();
    writer_.ExpectItems();
  }

  bool IsOverdue() const { return std::chrono::steady_clock::now() >= call_.options.deadline; }

  // Ends a text at the deadline. Every line passes through here after decompression, so this also
  // bounds the time spent on lines that never reach a batch: empty, rejected or overlong ones.
  ByteSource Guarded(ByteSource text) {
    return [this, text = std::move(text)]() -> Result<std::string_view> {
      if (IsOverdue()) return BulkTimeout();
      const Result<std::string_view> piece = text();
      fields_.Reread();
      importer_->Follow(fields_.rules());
      return piece;
    };
  }

  // False if the body is said to be an array, and is none. Begins no importer that refuses its
  // file.
  Result<bool> BeginBody() {
    constexpr size_t kTableSampleBytes = size_t{256} << 10;
    ByteSource bytes = SourceOfBody(body_);
    Adopt(fields_.rules() ? writer_.settings().value_or(CollectionSettings{CollectionType::kItems})
                          : writer_.settings());
    FileText* text = nullptr;
    if (call_.records || type_ == BodyType::kFile) {
      TRIFECTA_RETURN_IF_ERROR(upload_.Open(std::move(bytes), type_ != BodyType::kNdjson));
      text = &upload_.text();
    } else if (type_ == BodyType::kTable) {
      text = &table_.emplace(Guarded(std::move(bytes)),
                             FileText::Options{.repairs = FileText::Options::kNone,
                                               .sample_bytes = kTableSampleBytes});
      TRIFECTA_RETURN_IF_ERROR(table_->Open());
      TRIFECTA_RETURN_IF_ERROR(table_->failure());
    }
    // Lines of JSON may come slowly, so nothing waits for a sample of them.
    if (text != nullptr &&
        (type_ != BodyType::kNdjson || text->sheet() || text->archive() != nullptr)) {
      TRIFECTA_RETURN_IF_ERROR(importer_->Open(text));
      if (importer_->plan().is_refused()) return true;
      TakePlan(*text);
    }
    if (type_ == BodyType::kFile) {
      upload_.Import(Guarded(text->Take()), &*importer_);
    } else if (!importer_->Begin(
                   table_ ? table_->Take()
                          : Guarded(text != nullptr ? text->Take() : std::move(bytes)))) {
      TRIFECTA_RETURN_IF_ERROR(importer_->status());
      return false;
    }
    return true;
  }

  void TakePlan(const FileText& text) {
    const ImportPlan& plan = importer_->plan();
    if (!settings_ && plan.has_items) Adopt(CollectionSettings{CollectionType::kItems});
    if (const Finding sheets = NoteOnSheets(text); !sheets.empty()) findings_.Add(sheets);
    for (const Finding& remark : plan.remarks) findings_.Add(remark);
    const TablePlan* const table = plan.table();
    if (table == nullptr || table->fields.has_records()) return;
    for (const size_t index : table->Unused()) {
      const std::string& name = table->shape.columns[index].name;
      ignored_columns_.push_back(IsValidUtf8(name) ? name : "");
    }
  }

  void TakeLine() {
    const ItemObject& record = importer_->entry();
    Result<CheckedWrite> write = CheckLine();
    if (writer_.IsFull(context_.batch_words) || (write.ok() && !writer_.Takes(importer_->key()))) {
      if (!SubmitBefore(line_).ok() || stopped_) return;
      write = CheckLine();  // the lexicon may have changed
    }
    if (!write.ok()) return Reject({line_, write.status()});
    if (!record.hidden_by.empty() && call_.may_create()) {
      if (record.hidden_by != hidden_by_) FollowHiddenBy();
      if (!failure_.ok()) return;
      if (!hides_alike_.ok()) return Reject({line_, hides_alike_});
    }
    findings_.CountNumbers(record);
    writer_.Add(line_, importer_->key(), record, *write);
    if (unlisted_) failure_ = unlisted_->List(importer_->key());
  }

  void FollowHiddenBy() {
    hidden_by_ = importer_->entry().hidden_by;
    const Result<net::SettingValues> settings = SettingsOfHiddenBy(hidden_by_);
    if (call_.is_dry_run && !writer_.scope().schema->has_fields()) {
      hides_alike_ = settings.status();
      return;
    }
    if (settings.ok() && !call_.is_dry_run) failure_ = writer_.AdoptSettings(*settings);
    hides_alike_ = settings.ok() ? CheckHidesAlike(*settings, writer_.scope()) : settings.status();
  }

  Status FinishSync() {
    unlisted_->EndList(rejected_ > 0);
    TRIFECTA_RETURN_IF_ERROR(writer_.Wait());
    if (call_.is_dry_run) {
      const Status counted = unlisted_->Count(writer_.scope(), std::nullopt);
      loses_too_much_ = counted.code() == StatusCode::kTooMuchLoss;
      return counted.ok() || loses_too_much_ ? StoreRest() : counted;
    }
    const BulkWriter::Totals& totals = writer_.totals();
    TRIFECTA_RETURN_IF_ERROR(unlisted_->Count(
        writer_.scope(), submitted_ ? std::optional(totals.words - totals.existed) : std::nullopt));
    submitted_ = true;
    TRIFECTA_RETURN_IF_ERROR(StoreRest());
    return unlisted_->Delete(call_.collection, writer_.scope());
  }

  // The CLI runs its syncs and deletions by filter itself, and sends only the ids to delete.
  void LogDeletions(bool is_complete) const {
    constexpr uint64_t kManyDeletions = 100;
    const BulkWriter::Totals& totals = writer_.totals();
    const std::string_view end = is_complete ? "" : " (incomplete)";
    if (unlisted_ && submitted_) {
      audit_.Write(call_.collection.name,
                   StrCat("synced: ", totals.words - totals.existed, " added, ", totals.existed,
                          " existing, ", unlisted_->deleted(), " deleted", end));
    } else if (totals.deleted >= kManyDeletions) {
      audit_.Write(call_.collection.name,
                   StrCat("had a bulk deletion: ", totals.deleted, " deleted", end));
    }
  }

  Result<CheckedWrite> CheckLine() const {
    TRIFECTA_RETURN_IF_ERROR(importer_->problem());
    const ItemObject& record = importer_->entry();
    // Any other bulk request can be repeated after a failure.
    if (record.increment && call_.operation != WriteCall::kIncrement) {
      return InvalidArgument("\"increment\" in a bulk line requires op=increment");
    }
    TRIFECTA_RETURN_IF_ERROR(ValidateWord(importer_->key()));
    if (call_.operation != WriteCall::kDelete) {
      TRIFECTA_RETURN_IF_ERROR(lexicon_->Check(has_items_ ? record.item.text : importer_->key()));
    }
    return CheckWrite(record, call_, has_items_ ? CollectionType::kItems : CollectionType::kWords);
  }

  void Reject(RejectedLine rejected) {
    // A patch is rejected only when it is applied, and later lines may have been read by then.
    if (stopped_) errors_.clear();
    rejected_ = stopped_ ? 1 : rejected_ + 1;
    stopped_ = call_.stop_on_error;
    const auto place = std::ranges::upper_bound(errors_, rejected.line, {}, &RejectedLine::line);
    errors_.insert(place, std::move(rejected));
    if (errors_.size() > net::kBulkErrorsMax) errors_.pop_back();
  }

  void TakeRejectedPatches() {
    for (RejectedLine& rejected : writer_.TakeRejected()) Reject(std::move(rejected));
  }

  // Hands over the batch, which settles the lines before `line`.
  Status SubmitBefore(uint64_t line) {
    lexicon_ = context_.members->lexicon();  // a body may come for hours
    // A sync that loses too much should change nothing, so its rows wait for the end of the body.
    if (!submitted_ && !call_.is_dry_run && unlisted_ && unlisted_->IsGuarded(writer_.scope()) &&
        held_bytes_ < kUploadBytesMax) {
      const size_t bytes = writer_.Hold(line - 1);
      held_bytes_ += bytes;
      return failure_ = request_.Reserve(bytes);
    }
    failure_ = CheckTakesWords(context_);
    submitted_ = true;
    if (failure_.ok()) failure_ = writer_.Submit(line - 1);
    TakeRejectedPatches();
    return failure_;
  }

  Status Finish() { return unlisted_ && !stopped_ ? FinishSync() : StoreRest(); }

  Status StoreRest() {
    TRIFECTA_RETURN_IF_ERROR(writer_.Submit(line_));
    return writer_.Wait();
  }

  // The members of the answer, without braces.
  std::string Counters(bool cut_short) {
    const BulkWriter::Totals totals = writer_.totals();
    const uint64_t fresh = totals.words - totals.existed;
    JsonWriter json;
    json.BeginObject().Key("lines").Number(stopped_ ? errors_.back().line : line_);
    if (call_.operation == WriteCall::kDelete) {
      json.Key("deleted").Number(totals.existed).Key("missing").Number(fresh);
    } else {
      const uint64_t missing = totals.missing;
      const uint64_t added = call_.is_dry_run ? dry_run_.CountAdded() : fresh - missing;
      json.Key("added").Number(added).Key("existing").Number(totals.words - missing - added);
      if (!call_.may_create() || missing > 0) json.Key("missing").Number(missing);
    }
    if (unlisted_)
      json.Key("unlisted")
          .Number(unlisted_->unlisted())
          .Key("deleted")
          .Number(unlisted_->deleted());
    if (call_.is_dry_run)
      json.Key("changed")
          .Number(dry_run_.CountChanged())
          .Key("examples")
          .Strings(dry_run_.examples());
    if (loses_too_much_) json.Key("too_much_loss").Bool(true);
    if (totals.blocked > 0) json.Key("blocked").Number(totals.blocked);
    WriteRejectedLines(rejected_, errors_, &json);
    if (!ignored_columns_.empty()) json.Key("ignored_columns").Strings(ignored_columns_);
    if (const std::vector<Finding> found = findings_.All(); !cut_short && !found.empty())
      WriteFindings(found, &json);
    if (!cut_short && is_new_ && has_items_ && writer_.settings())
      json.Key("ranking").String(RankingSettingOf(writer_.scope()));
    if (cut_short && !call_.is_dry_run)
      json.Key("durable_through_line").Number(totals.through_line);
    const std::string object = json.EndObject().Take();
    return object.substr(1, object.size() - 2);
  }

  Response Done() {
    // Until the switch, the CLI of the previous release may send such a batch.
    if (rejected_ > 0 && writer_.totals().words == 0 &&
        context_.coordinator->protocol() > net::kProtocolFloor)
      return Rejection(errors_.front(), "no line was valid, so nothing was stored", false);
    Response response;
    response.body = StrCat("{", Counters(false), "}");
    return response;
  }

  Response Rejection(const RejectedLine& bad, std::string_view effect, bool cut_short) {
    const bool is_value = bad.reason.code() == StatusCode::kInvalidValue;
    return net::ProblemResponse(422,
                                is_value     ? "invalid_value"
                                : has_items_ ? "invalid_item"
                                             : "invalid_word",
                                StrCat("line ", bad.line, ": ", bad.reason.message(), "; ", effect),
                                Counters(cut_short));
  }

  const ApiContext& context_;
  const AuditLog& audit_;
  const BulkCall call_;
  const BodyType type_;
  std::shared_ptr<const Lexicon> lexicon_;
  net::BodyReader* const body_;
  const Request& request_;
  UploadReader upload_;            // of a file, or with records=true
  std::optional<FileText> table_;  // of any other table
  std::optional<Importer> importer_;
  uint64_t line_ = 0;  // the last one so far, empty or not
  FindingLog findings_;
  std::vector<std::string> ignored_columns_;  // of a table
  bool is_sampling_ =
      !HasJsonObjects(type_) && type_ != BodyType::kTable && type_ != BodyType::kFile;
  std::string sample_;  // the first lines
  DryRun dry_run_{request_};
  bool loses_too_much_ = false;  // of a dry run
  BulkWriter writer_;
  BulkFields fields_{context_, call_, type_, &writer_};
  std::optional<UnlistedItems> unlisted_;       // of a sync
  std::optional<CollectionSettings> settings_;  // none until a line decides a new collection's type
  bool has_items_ = false;
  bool is_new_ = false;     // the collection did not exist
  bool stopped_ = false;    // at a bad line, as asked
  bool submitted_ = false;  // a batch, whose increments the same request would count again
  size_t held_bytes_ = 0;   // of the batches that have waited for the check of max_loss
  uint64_t rejected_ = 0;
  std::vector<RejectedLine> errors_;
  Status failure_;         // of storing
  std::string hidden_by_;  // of the last line that had one
  Status hides_alike_;     // for that
};

// A client that is about to send gigabytes of another type hears so at once.
std::optional<Response> TypeProblem(const net::HttpHead& head) {
  Request request;
  request.headers = head.headers;
  if (Result<net::QueryParameters> query = net::ParseQuery(head.query); query.ok())
    request.query = std::move(*query);
  const Result<BodyType> type = BodyTypeOf(request);
  const Result<BodyCoding> coding = BodyCodingOf(request);
  if (type.ok() && MediaType(request.Header("content-type")) == kWorkbookMediaType &&
      head.content_length > kUploadBytesMax)
    return BodyProblem(UploadTooLarge());
  if (type.ok() && coding.ok()) return std::nullopt;
  return Unsupported(type.ok() ? coding.status().message() : type.status().message());
}

void RunBulk(const ApiContext& context, const Request& request, Response& response) {
  Result<BulkCall> call = ParseBulkCall(request);
  if (Refuses(&response, CheckTakesWords(context), call.status())) return;
  const AuditLog audit(context, request);
  call->options.observer = &audit;
  const Result<BodyType> type = BodyTypeOf(request);
  const Result<BodyCoding> coding = BodyCodingOf(request);  // both are good: TypeProblem
  if (*coding == BodyCoding::kNone) {
    response = Bulk(context, request, *call, *type, request.body, audit).Run();
  } else {
    DecompressingReader plain(request.body, *coding);
    response = Bulk(context, request, *call, *type, &plain, audit).Run();
  }
}

}  // namespace

std::vector<ApiRoute> BulkRoutes() {
  ApiRoute bulk{"POST",
                "/api/v1/bulk",
                RunBulk,
                {"op", "on_error", "on_repeat", "existing", "raw_weights", "sheet", "encoding",
                 "sync", "force", "dry_run", "consistency"},
                net::Lane::kStream,
                true};
  bulk.problem_of = TypeProblem;
  ApiRoute named = InCollection(bulk, "/api/v1/collections/*/bulk");
  named.parameters.insert(named.parameters.end(), {"records", "fields", "basis", "whole"});
  return {bulk, named};
}

}  // namespace trifecta::daemon
