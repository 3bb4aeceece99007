// The columns of a collection, each with an example, its roles, and whether visitors see it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "storage/json/json.h"
#include "storage/record/column_roles.h"
#include "storage/record/fields.h"

namespace trifecta::cmd {

struct ColumnExample {
  std::string name, example;
  std::string exposure{};  // as a node has named it, which also knows the stored items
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
    std::vector<std::string_view> roles;
    std::string_view visible;  // "yes", "partly", "searched" or "no"
  };

  std::vector<Row> rows_;
};

}  // namespace trifecta::cmd
