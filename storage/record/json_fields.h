// The members of JSON objects that the column flags name. Members that are not used may hold
// anything that JSON allows, such as \u0000 or a repeated name.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/base/status.h"
#include "storage/json/json_source.h"
#include "storage/record/record.h"

namespace trifecta {

// The following take valid JSON.

// The member `path` as it is written; empty if it is absent or null. "a.b" is member b of object a,
// which `parent` then becomes, or else the member with that very name. Fails if the member is
// repeated.
Result<std::string_view> FindMember(std::string_view value, std::string_view path,
                                    std::string_view* parent = nullptr);
// The same, but `parent` is set only for a nested member.
Result<std::string_view> FindMember(const std::vector<MemberText>& members, std::string_view path,
                                    std::string_view* parent = nullptr);

// The same, but the path may lead through arrays, and finds a member in each of their objects.
Result<std::vector<std::string_view>> FindMembers(const std::vector<MemberText>& members,
                                                  std::string_view path);

// A number, a string that has one, or MongoDB's {"$numberLong":"120"}.
Result<uint64_t> WeightOfJson(std::string_view value);
// Leaves `weight` unchanged if the member is absent.
Status ReadJsonWeight(const Result<std::string_view>& member, std::optional<uint64_t>* weight);

// Adds the members that `fields` names, apart from the word, to `record`. Unless that `is_json`,
// they are a row's cells.
Status ApplyFields(const std::vector<MemberText>& members, const RecordRules& fields,
                   const NoteSink& note, Record* record);

// The item that the named fields give of a user's own record, which has `members`. `record` says
// how to read them. Below Leniency::kAll the item is valid, unless the record has no text.
Result<ItemObject> ItemOfRecord(std::string_view object, const std::vector<MemberText>& members,
                                const RecordRules& fields, const NoteSink& note,
                                Record record = {.is_json = true});

}  // namespace trifecta
