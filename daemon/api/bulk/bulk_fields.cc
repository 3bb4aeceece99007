#include "daemon/api/bulk/bulk_fields.h"

#include <utility>

#include "daemon/api/bulk/trial_fields.h"
#include "daemon/api/entry_pages.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::daemon {

Status BulkFields::Adopt(bool has_items, bool is_new) {
  if (has_items) TRIFECTA_RETURN_IF_ERROR(FollowFields());
  const std::string_view setting = given_.empty() ? FieldsSettingOf(writer_.scope()) : given_;
  if (!call_.records && (type_ != BodyType::kTable || setting.empty())) return Status::Ok();
  if (setting.empty()) {
    return {is_new      ? StatusCode::kCollectionNotFound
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
  reader_.ReadRecords();
  reader_.is_stored = [this](std::string_view id) {
    const Result<Lookup> stored = FindStored(id);
    return !stored.ok() || stored->live();
  };
  return Status::Ok();
}

// A part of a file would be numbered differently, and overwrite other items.
Status BulkFields::CheckNumberedIdsStay() const {
  if (!fields_->numbers_repeats || call_.operation != WriteCall::kAdd || call_.sync)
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

Status BulkFields::FollowFields() {
  if (call_.operation == WriteCall::kAdd)
    reader_.AddWholeItems(call_.stop_on_error ? Leniency::kNone : Leniency::kOptional);
  if (!call_.fields.empty()) return TakeGivenFields();
  follows_ = true;
  TakeStoredFields();
  return Status::Ok();
}

void BulkFields::Reread() {
  if (!follows_) return;
  writer_.RereadSettings();
  TakeStoredFields();
}

void BulkFields::TakeStoredFields() {
  const Schema& schema = *writer_.scope().schema;
  if (schema.has_fields()) reader_.SetFields(fields_ = schema.rules);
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
  reader_.SetFields(fields_ = mapping.Parse());
  writer_.ExpectFields(fields_);
  return Status::Ok();
}

Result<Lookup> BulkFields::FindStored(std::string_view id) const {
  return context_.coordinator->Find(writer_.scope().KeyOf(id),
                                    call_.options.ForPart(context_.request_timeout));
}

// A plain line is both the id and the text of its item, so a list of ids would rename them all.
// The first lines tell, before anything is stored.
Status BulkFields::CheckTextStays() {
  constexpr uint64_t kJudgedIdsMax = 16;
  if (HasJsonObjects(type_) || type_ == BodyType::kTable || call_.records ||
      call_.operation != WriteCall::kAdd || reader_.line() > kJudgedIdsMax ||
      !reader_.problem().ok() || !ValidateWord(reader_.word()).ok() || fields_ == nullptr ||
      fields_->id.empty()) {
    return Status::Ok();
  }
  const std::string_view id = reader_.word();
  const Result<Lookup> stored = FindStored(id);
  if (!stored.ok() || !stored->live() || ItemView(id, stored->value.bytes()).text() == id)
    return stored.status();
  return InvalidArgument(
      StrCat("line ", reader_.line(), " would replace the text of the item ", Shown(id),
             " by its id, so nothing was stored; send JSON or CSV with the collection's fields, or "
             "change parts of items with 'trifecta load --update'"));
}

}  // namespace trifecta::daemon
