// The fields by which a bulk request derives its items, and the guards that depend on them.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "daemon/api/bulk/bulk_body.h"
#include "daemon/api/bulk/bulk_call.h"
#include "daemon/api/bulk/bulk_writer.h"

namespace trifecta::daemon {

class BulkFields {
 public:
  // The arguments must outlive this object.
  BulkFields(const ApiContext& context, const BulkCall& call, BodyType type, BulkWriter* writer)
      : context_(context), call_(call), type_(type), writer_(*writer) {}

  // Says how the body is read, or why the collection cannot take it. Call it after the writer's
  // Begin. `is_new`: the collection does not exist.
  Result<ImportOptions> Adopt(bool has_items, bool is_new);
  // Null unless the collection has items, and fields.
  const std::shared_ptr<const RecordRules>& rules() const { return fields_; }
  // Call it for each piece of the body. Each line then follows the fields that were in force when
  // it arrived, however long the body lasts.
  void Reread();
  // Call it for each line, before the line is stored.
  Status CheckTextStays(const Importer& importer) const;

 private:
  Status CheckNumberedIdsStay() const;
  void TakeStoredFields();
  Status TakeGivenFields();
  Result<Lookup> FindStored(std::string_view id) const;

  const ApiContext& context_;
  const BulkCall& call_;
  const BodyType type_;
  BulkWriter& writer_;
  std::string given_;  // the setting that `call_.fields` makes
  std::shared_ptr<const RecordRules> fields_;
  bool follows_ = false;  // the collection's fields
};

}  // namespace trifecta::daemon
