// The fields by which a bulk request derives its items, and the guards that depend on them.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "daemon/api/bulk/bulk_call.h"
#include "daemon/api/bulk/bulk_reader.h"
#include "daemon/api/bulk/bulk_writer.h"

namespace trifecta::daemon {

class BulkFields {
 public:
  // The arguments must outlive this object.
  BulkFields(const ApiContext& context, const BulkCall& call, BodyType type, BulkReader* reader,
             BulkWriter* writer)
      : context_(context), call_(call), type_(type), reader_(*reader), writer_(*writer) {}

  // Gives the reader its fields, or says why the collection cannot take the body. Call it after the
  // writer's Begin, and before the reader's. `is_new`: the collection does not exist.
  Status Adopt(bool has_items, bool is_new);
  // Call it for each piece of the body. Each line then follows the fields that were in force when
  // it arrived, however long the body lasts.
  void Reread();
  // Call it for each line, before the line is stored.
  Status CheckTextStays();

 private:
  Status CheckNumberedIdsStay() const;
  Status FollowFields();
  void TakeStoredFields();
  Status TakeGivenFields();
  Result<Lookup> FindStored(std::string_view id) const;

  const ApiContext& context_;
  const BulkCall& call_;
  const BodyType type_;
  BulkReader& reader_;
  BulkWriter& writer_;
  std::string given_;                          // the setting that `call_.fields` makes
  std::shared_ptr<const RecordRules> fields_;  // null unless it has items, and fields
  bool follows_ = false;                       // the collection's fields
};

}  // namespace trifecta::daemon
