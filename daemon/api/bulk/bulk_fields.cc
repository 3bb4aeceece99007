#include "daemon/api/bulk/bulk_fields.h"

#include <utility>

#include "daemon/api/bulk/trial_fields.h"
#include "daemon/api/entry_pages.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {

namespace {

ImportOptions OptionsOfBody(const BulkCall& call, BodyType type) {
  constexpr ImportOp kOps[] = {ImportOp::kAdd, ImportOp::kDelete, ImportOp::kIncrement,
                               ImportOp::kUpdate};
  ImportOptions options{.op = kOps[call.operation],
                        .format = type == BodyType::kFile     ? FileFormat::kAuto
                                  : type == BodyType::kTable  ? FileFormat::kCsv
                                  : type == BodyType::kArray  ? FileFormat::kJsonArray
                                  : type == BodyType::kNdjson ? FileFormat::kNdjson
                                                              : FileFormat::kLines,
                        .is_declared = type != BodyType::kFile,
                        .takes_last = call.takes_last};
  if (options.op == ImportOp::kAdd && !call.stop_on_error)
    options.given.leniency = Leniency::kOptional;
  return options;
}

}  // namespace

Result<ImportOptions> BulkFields::Adopt(bool has_items, bool is_new) {
  ImportOptions options = OptionsOfBody(call_, type_);
  options.has_items = has_items;
  follows_ = has_items && call_.fields.empty();
  if (follows_) TakeStoredFields();
  if (has_items && !follows_) TRIFECTA_RETURN_IF_ERROR(TakeGivenFields());
  const std::string_view setting = given_.empty() ? FieldsSettingOf(writer_.scope()) : given_;
  const bool may_have_records = type_ == BodyType::kTable || type_ == BodyType::kFile;
  if (!call_.records && (!may_have_records || setting.empty())) return options;
  if (setting.empty()) {
    return Status{
        is_new      ? StatusCode::kCollectionNotFound
        : has_items ? StatusCode::kInvalidArgument
                    : StatusCode::kWrongCollectionType,
        StrCat("records=true requires a collection of items with the setting fields; ",
               has_items ? "set it with PATCH {" : R"(create one with PUT {"type":"items",)",
               R"("fields":{"id":"sku","text":"name"}})")};
  }
  if (call_.patches() &&
      (fields_->id.empty() || !(fields_->whole_record || fields_->has_records()))) {
    return InvalidArgument(
        R"(op=update of records requires fields with "id", and kept records or "value":"*"; )"
        "send whole records, or patches of items without records=true");
  }
  TRIFECTA_RETURN_IF_ERROR(CheckNumberedIdsStay());
  options.are_records = call_.records || type_ == BodyType::kFile;
  options.given.patches = call_.patches();
  options.Follow(*fields_);
  options.history.is_stored = [this](std::string_view id) {
    const Result<Lookup> stored = FindStored(id);
    return !stored.ok() || stored->live();
  };
  return options;
}

// A part of a file would be numbered differently, and overwrite other items.
Status BulkFields::CheckNumberedIdsStay() const {
  if (!fields_->numbers_repeats || call_.operation != WriteCall::kAdd || call_.sync ||
      !writer_.settings())
    return Status::Ok();
  const Result<storage::Page> first =
      EntryPager(context_.coordinator, writer_.scope())
          .Next(false, call_.options.ForPart(context_.request_timeout), 1);
  if (!first.ok() || first->empty()) return first.status();
  return InvalidArgument(
      StrCat(kNumberedIdsCause,
             "; sync with the whole file (sync=true, or 'trifecta load --sync'), or "
             "replace all items through a new generation"));
}

void BulkFields::Reread() {
  if (!follows_) return;
  writer_.RereadSettings();
  TakeStoredFields();
}

void BulkFields::TakeStoredFields() {
  const Schema& schema = *writer_.scope().schema;
  if (schema.has_fields()) fields_ = schema.rules;
}

// The items get no revision, as those that a client has derived.
Status BulkFields::TakeGivenFields() {
  const Scope& scope = writer_.scope();
  Result<std::string> setting = SettingIn(scope, call_.fields);
  if (!setting.ok()) return InvalidArgument(StrCat("fields: ", setting.status().message()));
  given_ = std::move(*setting);
  Mapping mapping = scope.schema->mapping;
  mapping.fields = given_;
  mapping.splits_tags = WouldSplitTags(scope);
  mapping.revision = 0;
  fields_ = mapping.Parse();
  writer_.ExpectFields(fields_);
  if (!call_.is_dry_run) return Status::Ok();
  const auto settings = net::WithImpliedSettings({{"fields", given_}}, scope.record.Shown());
  if (settings.ok()) writer_.AssumeSettings(*settings);
  return settings.status();
}

Result<Lookup> BulkFields::FindStored(std::string_view id) const {
  if (!writer_.settings()) return Lookup();
  return context_.coordinator->Find(writer_.scope().KeyOf(id),
                                    call_.options.ForPart(context_.request_timeout));
}

// A plain line is both the id and the text of its item, so a list of ids would rename them all.
// The first lines tell, before anything is stored.
Status BulkFields::CheckTextStays(const Importer& importer) const {
  constexpr uint64_t kJudgedIdsMax = 16;
  const std::string_view id = importer.key();
  if (importer.line().number > kJudgedIdsMax || importer.options().format != FileFormat::kLines ||
      call_.operation != WriteCall::kAdd || importer.outcome() != Importer::kWrite ||
      !ValidateWord(id).ok() || fields_ == nullptr || fields_->id.empty()) {
    return Status::Ok();
  }
  const Result<Lookup> stored = FindStored(id);
  if (!stored.ok() || !stored->live() || ItemView(id, stored->value.bytes()).text() == id)
    return stored.status();
  return InvalidArgument(
      StrCat("line ", importer.line().number, " would replace the text of the item ", Shown(id),
             " by its id, so nothing was stored; send JSON or CSV with the collection's fields, or "
             "change parts of items with 'trifecta load --update'"));
}

}  // namespace trifecta::daemon
