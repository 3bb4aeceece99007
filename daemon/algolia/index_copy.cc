// Copies and moves of indexes. See docs/internals/algolia.md.
#include <algorithm>
#include <cassert>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "daemon/algolia/attributes.h"
#include "daemon/algolia/handlers.h"
#include "daemon/algolia/replicas.h"
#include "daemon/api/bulk/bulk_writer.h"
#include "daemon/api/current_weight.h"
#include "daemon/api/entry_pages.h"
#include "daemon/api/publishing.h"
#include "daemon/api/write_call.h"
#include "daemon/catalog/unpublished.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"
#include "storage/record/rederive.h"

namespace trifecta::daemon::algolia {
namespace {

// Reads the items of the source in the order of their ids, and sums up those that it has passed.
class SourceReader {
 public:
  // Both outlive it.
  SourceReader(const IndexCall& call, const Scope& scope)
      : call_(call), scope_(scope), pager_(call.context.coordinator, scope) {}

  // Visits up to `limit` further items. Their values are read only if they `are_copied`.
  Status Read(uint64_t limit, bool are_copied, const auto& visit) {
    while (limit > 0 && !pager_.has_ended()) {
      TRIFECTA_RETURN_IF_ERROR(call_.CheckGoesOn());
      const Result<storage::Page> page = pager_.Next(are_copied, call_.Part(), limit);
      if (!page.ok()) return page.status();
      TRIFECTA_RETURN_IF_ERROR(call_.collections().Confirm(&scope_, call_.Part()));
      for (size_t i = 0; i < page->size(); ++i) {
        const Entry entry = page->entry(i);
        // An update keeps the versions that it has read, and changes only the stamp.
        checksum_ =
            Crc32c(StrCat(entry.word, ' ', entry.version.time, ' ', entry.version.node, ' ',
                          entry.weight_version.time, ' ', entry.stamp.order(), ' ', entry.weight),
                   checksum_);
        ++items_;
        TRIFECTA_RETURN_IF_ERROR(visit(entry));
      }
      assert(page->size() <= limit);
      limit -= page->size();
    }
    return Status::Ok();
  }

  // Passes so many items, and sums up the whole source as well. It comes before any other call.
  Status Start(uint64_t items) {
    assert(items_ == 0);
    const auto pass = [](const Entry&) { return Status::Ok(); };
    TRIFECTA_RETURN_IF_ERROR(Read(items, false, pass));
    SourceReader rest = *this;
    TRIFECTA_RETURN_IF_ERROR(rest.Read(UINT64_MAX, false, pass));
    whole_checksum_ = rest.checksum_;
    return Status::Ok();
  }

  // Whether the source is as it was when `copy` began, and when that read the items it has stored.
  // Other attempts may have stored later ones too, so a change anywhere counts.
  Result<bool> Resume(const CopyProgress& copy) {
    TRIFECTA_RETURN_IF_ERROR(Start(copy.items));
    CopyProgress now = copy;
    NoteIn(&now);
    return now == copy;
  }

  void NoteIn(CopyProgress* copy) const {
    copy->items = items_;
    copy->checksum = Crc32c(StrCat(whole_checksum_), checksum_);
  }

 private:
  const IndexCall& call_;
  Scope scope_;
  EntryPager pager_;
  uint64_t items_ = 0;
  uint32_t checksum_ = 0, whole_checksum_ = 0;
};

// One attempt at a whole copy.
class IndexCopy {
 public:
  IndexCopy(const IndexCall& call, const Scope& source, const Index& destination)
      : call_(call),
        source_(source),
        destination_(destination),
        reader_(std::in_place, call, source) {}

  // Fails if the destination cannot take the source's settings.
  Status Check() const { return SettingsFor(call_.Preview(destination_)).status(); }

  // Returns once a generation of the destination has the source's items. If it `trusts` an earlier
  // attempt, it does only what that has left. A published one counts only for a sealed source.
  // If the source has changed since that attempt, it does nothing unless it `starts_over`.
  Status Run(bool trusts, bool starts_over = true) {
    TRIFECTA_RETURN_IF_ERROR(Check());
    const Result<CatalogRecord> record = call_.Establish(destination_);
    const Result<net::SettingValues> settings = SettingsFor(record);
    const auto last = settings.ok()
                          ? call_.collections().ReadCopy(destination_.collection, call_.Part())
                          : settings.status();
    if (!last.ok()) return last.status();
    const bool is_same =
        trusts && last->source == source_.name && last->source_generation == source_.generation;
    const bool is_published = source_.record.is_sealed() &&
                              last->generation == record->generation &&
                              settings->size() == settings->count(net::kWithheldSetting.name);
    const bool is_hidden =
        last->generation > record->generation &&
        !replication::Unpublished::Of(*record).abandoned.contains(last->generation);
    const bool is_pending =
        is_hidden && last->settings == *settings && last->basis == record->mapping().revision;
    Result<bool> resumes = is_same && (is_published || is_pending);
    if (*resumes) resumes = reader_->Resume(*last);
    if (!resumes.ok() || (*resumes && is_published)) return resumes.status();
    if (*resumes) {
      saved_ = progress_ = *last;
    } else if (is_same && is_pending && !starts_over) {
      return Status::Ok();
    } else {
      if (is_hidden && last->source == source_.name)
        (void)call_.collections().Abandon(destination_.collection, last->generation, call_.Part());
      (void)call_.collections().AbandonIdle(destination_.collection, call_.Part());
      TRIFECTA_RETURN_IF_ERROR(Begin(*record, *settings, last->generation));
    }
    return Fill(*record);
  }

  // After Run. Does nothing if an earlier attempt has published.
  Status Publish() {
    if (progress_.generation == 0) return Status::Ok();
    TRIFECTA_RETURN_IF_ERROR(call_.collections().CopyBlocks(source_, destination_.collection,
                                                            progress_.generation, call_.Part()));
    const PublishRequest publish{destination_.collection, progress_.generation,
                                 call_.Flag("force").value_or(false),
                                 [this] { return call_.CheckGoesOn(); }};
    TRIFECTA_RETURN_IF_ERROR(PreparePublish(call_.context, publish, QuorumOptions()).status());
    return call_.collections().Publish(
        destination_.collection, progress_.generation,
        progress_.may_expire ? std::nullopt : std::optional(progress_.items), call_.Part(), {},
        &progress_);
  }

 private:
  // Unlike IndexCall::Part, these have the time of the whole request.
  CallOptions QuorumOptions() const {
    CallOptions quorum = call_.options;
    quorum.consistency = Consistency::kQuorum;
    return quorum;
  }

  Result<net::SettingValues> SettingsFor(const Result<CatalogRecord>& record) const {
    auto changes =
        record.ok() ? SettingsFrom(call_, source_.record, destination_, *record) : record.status();
    // Deriving the copies again leaves some of their parts as they are.
    if (const std::string withheld = FieldsHistory(source_.record.provenance().history).AllReads();
        changes.ok() && !withheld.empty())
      changes->emplace(net::kWithheldSetting.name, withheld);
    return changes;
  }

  Status Begin(const CatalogRecord& record, const net::SettingValues& settings, Generation last) {
    const auto fresh = call_.collections().NewGeneration(destination_.collection, call_.Part());
    if (!fresh.ok()) return fresh.status();
    TRIFECTA_RETURN_IF_ERROR(reader_.emplace(call_, source_).Start(0));
    const Generation generation = std::max(*fresh, last + 1);
    progress_ = {.generation = generation,
                 .source_generation = source_.generation,
                 .basis = record.mapping().revision,
                 .revision = generation,
                 .source = source_.name,
                 .settings = settings};
    reader_->NoteIn(&progress_);
    progress_.revision = std::max(generation, record.last_revision() + 1);
    return Save(progress_);
  }

  // Fails if another attempt has published meanwhile, because later writes must not be overwritten.
  Status Save(const CopyProgress& progress) {
    const Result<Scope> current = call_.Read(destination_);
    if (!current.ok()) return current.status();
    if (current->generation >= progress.generation)
      return {StatusCode::kStaleGeneration, "the destination was replaced meanwhile; retry"};
    if (std::exchange(saved_, progress) == progress) return Status::Ok();
    return call_.collections().WriteCopy(destination_.collection, progress, call_.Part());
  }

  Status Fill(CatalogRecord record) {
    const ApiContext& context = call_.context;
    assert(progress_.generation > record.generation &&
           progress_.basis == record.mapping().revision);
    record.ChangeForGeneration(progress_.settings, progress_.revision);
    RecordRules fields = *record.mapping().Parse();
    fields.keeps_records = true;
    BulkWriter writer(context, {destination_.collection, progress_.generation}, {WriteCall::kPatch},
                      QuorumOptions());
    TRIFECTA_RETURN_IF_ERROR(writer.Begin());
    // A batch is stored while the next one is filled.
    CopyProgress submitted = progress_;
    const auto submit = [&] {
      reader_->NoteIn(&progress_);
      TRIFECTA_RETURN_IF_ERROR(writer.Submit(progress_.items));
      return Save(std::exchange(submitted, progress_));
    };
    TRIFECTA_RETURN_IF_ERROR(reader_->Read(UINT64_MAX, true, [&](const Entry& entry) {
      StoredItem stored{ItemView(TextOf(entry.word), entry.value.bytes()).ToItem(),
                        CurrentWeight(entry, context.clock->WallMilliseconds())};
      Rederive(fields, &stored);
      progress_.may_expire |= stored.item.expiry() != 0;
      const ItemObject item{std::move(stored.item), stored.weight};
      writer.Add(0, item.item.id, item, {MutationKind::kPut});
      return writer.IsFull(context.batch_words) ? submit() : Status::Ok();
    }));
    TRIFECTA_RETURN_IF_ERROR(submit());
    TRIFECTA_RETURN_IF_ERROR(writer.Wait());
    assert(submitted == progress_);
    return Save(progress_);
  }

  const IndexCall& call_;
  const Scope& source_;
  const Index& destination_;
  std::optional<SourceReader> reader_;
  CopyProgress progress_, saved_;
};

Status NoSource(const IndexCall& call) {
  return {StatusCode::kCollectionNotFound, StrCat("there is no source ", Shown(call.index.name))};
}

// A move's source is absent if an earlier attempt has finished.
Status CheckWasMoved(const IndexCall& call, const Index& destination) {
  const auto last = call.collections().ReadCopy(destination.collection, call.Part());
  const auto record = last.ok() ? call.collections().ReadRecord(destination.collection, call.Part())
                                : last.status();
  if (!record.ok() ||
      (last->source == call.index.collection && last->generation == record->generation))
    return record.status();
  return NoSource(call);
}

// A retry must not go by its lease on a source that another node has dropped. One that was dropped
// and filled again is another source: it lacks the origin of `first`, which is what an earlier step
// has seen. One that was cleared or replaced since then may be half filled by the next reindex.
Result<std::optional<Scope>> FindSource(const IndexCall& call, const Scope* first = nullptr) {
  const Result<CatalogRecord> record =
      call.collections().ReadRecord(call.index.collection, call.Part());
  if (!record.ok()) return record.status();
  if (!record->exists) return std::optional<Scope>();
  Result<std::optional<Scope>> source = call.FindWritable(call.index);
  if (!source.ok() || !*source || first == nullptr) return source;
  if (first->record.origin != std::max(record->origin, (*source)->record.origin))
    return std::optional<Scope>();
  if (first->generation == std::max(record->generation, (*source)->generation)) return source;
  return Status(StatusCode::kConflict,
                StrCat("the source ", Shown(call.index.name),
                       " was cleared or replaced during this request; repeat the request only if "
                       "the source's present records are complete"));
}

Status Replace(const IndexCall& call, const Scope& source, const Index& destination, bool trusts) {
  IndexCopy copy(call, source, destination);
  TRIFECTA_RETURN_IF_ERROR(copy.Run(trusts));
  TRIFECTA_RETURN_IF_ERROR(copy.Publish());
  return CopySynonyms(call, source, destination);
}

// The source takes no writes until this has finished, so it goes on if the client leaves.
Status MoveSealed(IndexCall call, HeldSeal seal, const Scope& first, const Index& destination,
                  bool trusts) {
  call.options.client = nullptr;
  call.seal = &seal;
  call.collections().AwaitLeases();
  const Result<std::optional<Scope>> source = FindSource(call, &first);
  if (source.ok() && !*source) return CheckWasMoved(call, destination);
  Status status = source.ok() ? Replace(call, **source, destination, trusts) : source.status();
  // It drops the source only if the seal has held since before the wait.
  if (status.ok()) status = call.collections().Retire(seal, call.Part());
  // After kStaleGeneration, another attempt may need the seal.
  if (!status.ok() && status.code() != StatusCode::kStaleGeneration)
    (void)call.collections().Unseal(seal, call.Part());
  return status;
}

// It copies before it seals, so that the source refuses writes only briefly. A retry that finds the
// source changed seals it first, or a client that gives up early would never get that far.
Status Move(const IndexCall& call, const Scope& source, const Index& destination, bool trusts) {
  if (!source.record.is_sealed()) {
    // Deriving items again changes their versions, just as writes do, and would void that copy.
    const Result<bool> is_deriving = call.HasStaleItems(source);
    if (!is_deriving.ok()) return is_deriving.status();
    IndexCopy copy(call, source, destination);
    TRIFECTA_RETURN_IF_ERROR(*is_deriving ? copy.Check()
                                          : copy.Run(std::exchange(trusts, true), false));
    // A seal would make the next reindex fail.
    TRIFECTA_RETURN_IF_ERROR(FindSource(call, &source).status());
  }
  const Result<HeldSeal> seal = call.collections().Seal(source.name, source.record.origin,
                                                        destination.collection, call.Part());
  return seal.ok() ? MoveSealed(call, *seal, source, destination, trusts) : seal.status();
}

// After a timeout or a node's failure, the client's retry resumes the copy. Otherwise none can.
Status AbandonUnlessResumable(const IndexCall& call, const Index& destination, Status status) {
  using enum StatusCode;
  constexpr StatusCode kResumable[] = {kOk, kTimeout, kUnavailable, kUnreachable, kStaleGeneration};
  if (std::ranges::count(kResumable, status.code()) > 0) return status;
  const auto last = call.collections().ReadCopy(destination.collection, call.Part());
  if (last.ok() && last->source == call.index.collection)
    (void)call.collections().Abandon(destination.collection, last->generation, call.Part());
  return status;
}

Status CopyAll(const IndexCall& call, const Index& destination, bool is_move) {
  std::optional<Scope> first;
  bool trusts = true;
  for (int retries = 2;; --retries) {
    const Result<std::optional<Scope>> source = FindSource(call, first ? &*first : nullptr);
    if (!source.ok()) return source.status();
    if (!*source) return is_move ? CheckWasMoved(call, destination) : NoSource(call);
    if (!first) first = **source;
    Status status = (is_move ? Move : Replace)(call, **source, destination, trusts);
    // Stale: another attempt has got further. A conflict: the generation has too many or few items.
    trusts = status.code() == StatusCode::kStaleGeneration;
    if (retries == 0 || (!trusts && status.code() != StatusCode::kConflict)) return status;
  }
}

Status CopyScope(const IndexCall& call, const Index& destination,
                 const std::vector<std::string>& scope) {
  for (const std::string& part : scope) {
    if (part != "settings" && part != "synonyms" && part != "rules")
      return InvalidArgument(
          StrCat("scope: expected settings, synonyms or rules, not ", Shown(part)));
  }
  const Result<std::optional<Scope>> source = FindSource(call);
  const Result<BulkWindow::Slot> turn = source.ok() ? call.AwaitTurn() : source.status();
  if (!turn.ok()) return turn.status();
  const Result<CatalogRecord> record = call.Establish(destination);
  if (!record.ok() || !*source) return record.status();
  if (std::ranges::count(scope, "settings") > 0) {
    TRIFECTA_RETURN_IF_ERROR(ChangeIndex(call, destination, [&](const CatalogRecord& latest) {
      return SettingsFrom(call, (*source)->record, destination, latest);
    }));
  }
  return std::ranges::count(scope, "synonyms") > 0 ? CopySynonyms(call, **source, destination)
                                                   : Status::Ok();
}

Status CheckReplicasStay(const IndexCall& call, const Index& destination, bool is_move) {
  for (const Index* const index : {&call.index, &destination}) {
    const Result<std::optional<Scope>> scope = call.Find(*index);
    if (!scope.ok() || !*scope) continue;  // the copy reports that
    TRIFECTA_RETURN_IF_ERROR(Collections::CheckIsNoReplica(**scope));
    if (is_move && index == &call.index && !(*scope)->schema->index.Replicas().empty())
      return InvalidArgument("the source has replicas; remove them from its settings first");
  }
  return Status::Ok();
}

}  // namespace

Result<std::string> CopyOrMove(IndexCall& call) {
  const Result<JsonValue> body = call.Json();
  if (!body.ok()) return body.status();
  const bool is_move = (*body)["operation"].string() == "move";
  if (!is_move && (*body)["operation"].string() != "copy")
    return InvalidArgument(R"(operation: expected "copy" or "move")");
  const auto needed = is_move ? net::Permission::kWrite : net::Permission::kRead;
  TRIFECTA_RETURN_IF_ERROR(call.Authorize(call.index.name, needed).status());
  const Result<Index> destination =
      call.Authorize((*body)["destination"].string(), net::Permission::kWrite);
  if (!destination.ok()) return destination.status().WithContext("destination");
  if (destination->collection == call.index.collection)
    return InvalidArgument("destination: it is the source");
  const auto scope =
      (*body)["scope"].is_null() ? std::vector<std::string>() : ParseNameList((*body)["scope"]);
  if (!scope.ok()) return scope.status().WithContext("scope");
  if (is_move && !scope->empty()) return InvalidArgument("scope: it applies only to a copy");
  TRIFECTA_RETURN_IF_ERROR(CheckReplicasStay(call, *destination, is_move));
  TRIFECTA_RETURN_IF_ERROR(
      scope->empty()
          ? AbandonUnlessResumable(call, *destination, CopyAll(call, *destination, is_move))
          : CopyScope(call, *destination, *scope));
  call.awaits_leases = true;
  return call.Task();
}

}  // namespace trifecta::daemon::algolia
