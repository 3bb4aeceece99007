#include "daemon/algolia/write_request.h"

#include <algorithm>
#include <string>
#include <utility>

#include "daemon/api/parameters.h"
#include "net/limits.h"
#include "net/tls/hmac.h"
#include "storage/base/text.h"
#include "storage/format/json_reader.h"
#include "storage/json/json_source.h"
#include "storage/record/derive.h"
#include "storage/record/entry_member.h"
#include "storage/record/member_merge.h"

namespace trifecta::daemon::algolia {
namespace {

struct WriteAction {
  std::string_view name;
  WriteCall call;
};

constexpr WriteAction kWriteActions[] = {
    {"addObject", {}},
    {"updateObject", {}},
    {"partialUpdateObject", {.operation = WriteCall::kPatch, .records = true}},
    {"partialUpdateObjectNoCreate",
     {.operation = WriteCall::kPatch, .existing = true, .records = true}},
    {"deleteObject", {.operation = WriteCall::kDelete}},
};

// Its source text; empty if it is absent.
std::string_view MemberNamed(const std::vector<MemberText>& members, std::string_view name) {
  const auto found = std::ranges::find(members, name, &MemberText::name);
  return found == members.end() ? std::string_view() : found->value;
}

// Empty unless `json` is a string.
std::string StringOf(std::string_view json) {
  const Result<JsonValue> given = ParseJson(json.starts_with('"') ? json : "null");
  return std::string(given.ok() ? given->string() : "");
}

// As it is written. `json` need not be valid.
std::string_view IdAsWritten(std::string_view json) {
  return json.size() > 1 && json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
}

std::string WithRecordId(std::string_view record, std::string_view id) {
  return WithMembersReplaced(
      record, {JsonWriter().BeginObject().Key(kRecordIdName).String(id).EndObject().Take()});
}

Result<WriteCall> CallOfAction(std::string_view name) {
  std::vector<std::string_view> known;
  for (const WriteAction& action : kWriteActions) {
    if (action.name == name) return action.call;
    known.push_back(action.name);
  }
  return InvalidArgument(
      StrCat("the action ", Shown(name), " is not supported; use one of ", StrJoin(known, ", ")));
}

// A client sends a batch again if it gets no response.
Status CheckRepeatable(const std::vector<MemberText>& record) {
  if (MemberNamed(record, kRecordIdName).find_first_of("\"-0123456789") != 0) {
    return InvalidArgument("the body needs a string or an integer as its objectID");
  }
  for (const MemberText& member : record) {
    if (MemberNamed(MembersOf(member.value), "_operation").empty()) continue;
    return InvalidArgument(StrCat(
        Shown(member.name),
        ": _operation is not supported, because a retry would repeat it; send the new value"));
  }
  return Status::Ok();
}

// Sets `id` to the objectID as it is written, once that is known.
Result<RecordWrite> ReadWrite(std::string_view action, std::string_view body,
                              const RecordRules& fields, std::string_view* id) {
  constexpr size_t kGeneratedIdDigits = 32;
  const Result<WriteCall> call = CallOfAction(action);
  if (!call.ok()) return call.status();
  const std::vector<MemberText> members = MembersOf(body);
  const std::string_view id_json = MemberNamed(members, kRecordIdName);
  *id = IdAsWritten(id_json);
  if (action == "addObject" && body.starts_with('{') && (id_json.empty() || id_json == "null")) {
    // A retry gets the same id, and so adds nothing.
    const std::string hash = net::Sha256Hex(CompactJson(body)).substr(0, kGeneratedIdDigits);
    std::string_view generated;
    return ReadWrite(action, WithRecordId(body, hash), fields, &generated);
  }
  TRIFECTA_RETURN_IF_ERROR(CheckRepeatable(members));
  std::string only_id;
  if (call->operation == WriteCall::kDelete)
    body = only_id = StrCat("{\"", kRecordIdName, "\":", id_json, '}');
  RecordWrite write{};
  const NoteSink note = call->operation == WriteCall::kAdd ? write.LossSink() : nullptr;
  Result<ItemObject> record =
      call->operation == WriteCall::kPatch
          ? ReadPartialRecord({body}, fields)
          : ReadWholeRecord({body}, fields, call->operation == WriteCall::kAdd, note);
  if (!record.ok()) return record.status();
  const Result<CheckedWrite> checked = CheckWrite(*record, *call, CollectionType::kItems);
  if (!checked.ok()) return checked.status();
  write.record = std::move(*record);
  write.checked = *checked;
  return write;
}

Status NotABatchOfWrites() {
  return InvalidArgument(
      R"(request body: expected {"requests":[{"action":"addObject","body":{...}}]})");
}

// Splitting bounds the memory of the parser, which takes a multiple of the text that it is given.
Status VisitJsonParts(std::string_view text, JsonReader::Container container, size_t bytes_max,
                      const auto& visit) {
  JsonReader parts(SourceOf(text), container, bytes_max);
  if (!parts.Open()) return NotABatchOfWrites();
  for (Line part; parts.Next(&part);) TRIFECTA_RETURN_IF_ERROR(visit(part));
  return parts.status();
}

}  // namespace

Status InvalidWrite(size_t index, std::string_view id, const Status& cause) {
  return InvalidArgument(StrCat("requests[", index, "]",
                                id.empty() ? "" : StrCat(" (objectID ", Shown(id), ")"), ": ",
                                cause.message()));
}

Result<RecordWrite> ParseWrite(std::string_view action, std::string_view record,
                               const RecordRules& fields, std::string_view id) {
  TRIFECTA_RETURN_IF_ERROR(CheckJson(record).WithContext("request body"));
  record = WithoutJsonSpace(record);
  if (!record.starts_with('{')) return InvalidArgument("request body: expected an object");
  if (!id.empty()) TRIFECTA_RETURN_IF_ERROR(ValidateItemId(id));
  std::string_view written_id;
  Result<RecordWrite> write = ReadWrite(
      action, id.empty() ? std::string(record) : WithRecordId(record, id), fields, &written_id);
  return write.ok() ? std::move(write) : InvalidArgument(write.status().message());
}

Result<std::vector<RecordWrite>> ParseWrites(std::string_view body,
                                             const TargetOfIndex& target_of) {
  std::vector<RecordWrite> writes;
  const auto add = [&](const Line& element) {
    if (writes.size() == kBatchWritesMax)
      return InvalidArgument(
          StrCat("a batch has at most ", kBatchWritesMax, " operations; send smaller ones"));
    const Status valid =
        element.text.size() > net::kBulkLineBytesMax
            ? InvalidArgument(StrCat("it has more than ", net::kBulkLineBytesMax,
                                     " bytes, and the limit of a record is ", kItemValueBytesMax))
            : CheckJson(element.text);
    const std::vector<MemberText> operation = MembersOf(element.text);
    if (!valid.ok()) {
      const auto members = MembersOf(MemberNamed(operation, "body"));
      return InvalidWrite(writes.size(), IdAsWritten(MemberNamed(members, kRecordIdName)), valid);
    }
    const Result<WriteTarget> target = target_of(StringOf(MemberNamed(operation, "indexName")));
    if (!target.ok()) return target.status().WithContext(StrCat("requests[", writes.size(), "]"));
    std::string_view id;
    Result<RecordWrite> write = ReadWrite(StringOf(MemberNamed(operation, "action")),
                                          MemberNamed(operation, "body"), *target->fields, &id);
    if (!write.ok()) return InvalidWrite(writes.size(), id, write.status());
    write->target = target->number;
    writes.push_back(std::move(*write));
    return Status::Ok();
  };
  size_t lists = 0, other_bytes = 0;
  const auto read_member = [&](const Line& member) {
    const size_t colon = member.text.find(':');
    const std::string_view value = member.text.substr(colon + 1);
    if (WithoutJsonSpace(member.text.substr(0, colon)) == R"("requests")") {
      ++lists;
      return VisitJsonParts(value, JsonReader::kArray, value.size(), add);
    }
    other_bytes += member.text.size();  // some clients add their options
    return other_bytes > net::kBulkLineBytesMax ? NotABatchOfWrites()
                                                : CheckJson(StrCat('{', member.text, '}'));
  };
  TRIFECTA_RETURN_IF_ERROR(VisitJsonParts(body, JsonReader::kObject, body.size(), read_member));
  if (lists != 1) return NotABatchOfWrites();
  return writes;
}

}  // namespace trifecta::daemon::algolia
