// The columns of a collection, each with an example, its roles, and whether visitors see it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/json/json.h"
#include "storage/record/fields.h"

namespace trifecta::cmd {

// The members of the setting `fields` that name columns.
inline constexpr std::string_view kRoles[] = {
    "id",      "text",   "weight",   "order",   "aliases", "tags",  "exact",  "split",
    "details", "search", "location", "numbers", "expires", "value", "hidden", "discard"};

// The column that an entry of a role reads: "cc" for the tag "country=cc", or for the order "-cc".
std::string_view ColumnOfEntry(std::string_view role, std::string_view entry);

struct ColumnExample {
  std::string name, example;
};

class RoleTable {
 public:
  // A column that only `fields` name gets a row without an example.
  RoleTable(std::vector<ColumnExample> columns, const Fields& fields);

  // Lines for a person, each with its newline.
  std::string Format() const;
  // An array of objects with the members name, example, roles and visible.
  void Write(JsonWriter* json) const;

 private:
  struct Row {
    ColumnExample column;
    std::vector<std::string> roles;
    std::string_view visible;  // "yes", "partly", "searched" or "no"
  };

  std::vector<Row> rows_;
};

}  // namespace trifecta::cmd
