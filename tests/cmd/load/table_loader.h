// Loads tables and JSON into a real node.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/base/text.h"
#include "storage/record/cell_list.h"
#include "tests/cmd/bulk_node.h"
#include "tests/cmd/live_node.h"
#include "tests/cmd/load/three_ways.h"

namespace trifecta::cmd {

// Loads each input into a collection of its own.
class TableLoader {
 public:
  struct Loaded {
    int status = 0;
    std::string said, dump;

    bool Says(std::string_view text) const { return said.find(text) != std::string::npos; }
    // The roles and the visibility in the column's row of the table, such as "id, text: yes".
    std::string RolesOf(const std::string& column) const {
      const size_t begin = said.find('\n' + column + "  ");
      if (begin == std::string::npos) return "";
      const std::vector<std::string> cells =
          SplitCell(said.substr(begin + 1, said.find('\n', begin + 1) - begin - 1), "  ");
      return cells[cells.size() - 2] + ": " + cells.back();
    }
  };

  // An empty name stands for standard input.
  Loaded Load(const std::string& name, const std::string& text,
              std::vector<std::string> flags = {}) {
    const std::string collection = StrCat("c", ++collections_);
    const bool is_plain = flags == std::vector<std::string>{"--items"};
    Loaded loaded = Again(name, text, std::move(flags));
    // Lists of words and the API's own items have no records, and only the CLI reads them so.
    if (is_plain && loaded.Says("created collection") &&
        node.Ok({"-C", collection, "dump", "--records"}).find(R"("record":)") !=
            std::string::npos) {
      CheckPreviewAndUpload(&node, collection, text);
      ++compared;
    }
    return loaded;
  }

  // Into a new collection that has an item and no fields, where no flag implies --items.
  Loaded LoadWithoutFields(const std::string& text, std::vector<std::string> flags) {
    const std::string collection = StrCat("c", ++collections_);
    node.Ok({"-C", collection, "add", "placeholder", "--id", "placeholder"});
    Loaded loaded = Again("", text, std::move(flags));
    node.Ok({"-C", collection, "del", "placeholder"});
    loaded.dump = node.Run({"-C", collection, "dump", "-w"}).output;
    return loaded;
  }

  // Into the collection of the last Load.
  Loaded Again(const std::string& name, const std::string& text, std::vector<std::string> flags) {
    const std::string collection = StrCat("c", collections_);
    flags.insert(flags.begin(), {"-C", collection, "load"});
    if (!name.empty()) flags.push_back(files.Write(name, text));
    const ToolResult result = node.Run(flags, {.input = name.empty() ? text : ""});
    return {result.status, result.error, node.Run({"-C", collection, "dump", "-w"}).output};
  }

  // That of the last Load.
  std::string collection() const { return StrCat("c", collections_); }

  Files files;
  LiveNode node;
  size_t compared = 0;  // files that were also previewed and uploaded

 private:
  size_t collections_ = 0;
};

class CatalogLoader : public TableLoader {
 public:
  // A load with --items that must end with `status`.
  Loaded Items(const std::string& text, std::vector<std::string> flags = {}, int status = 0) {
    flags.emplace_back("--items");
    Loaded loaded = Load("", text, std::move(flags));
    INFO(loaded.said);
    CHECK(loaded.status == status);
    return loaded;
  }
};

inline std::string DumpedItem(std::string_view id, std::string_view text,
                              std::string_view rest = "", int weight = 0) {
  return StrCat(R"({"id":")", id, R"(","text":")", text, R"(","weight":)", weight,
                rest.empty() ? "" : ",", rest, "}\n");
}

// The members of a dumped item with these names and texts, one for each.
inline std::string DumpedDetails(
    std::initializer_list<std::pair<std::string_view, std::string_view>> details) {
  std::vector<std::string> texts, members;
  for (const auto& [name, text] : details) {
    texts.emplace_back(text);
    members.push_back(StrCat('"', name, R"(":")", text, '"'));
  }
  return StrCat(R"("details":")", StrJoin(texts, " "), R"(","named_details":{)",
                StrJoin(members, ","), '}');
}

// A cell is text, unless it is XML.
inline std::string SheetRows(const std::vector<std::vector<const char*>>& rows) {
  std::string xml;
  for (const auto& row : rows) {
    xml += "<row>";
    for (const std::string_view cell : row) {
      xml +=
          cell.starts_with('<') ? std::string(cell) : StrCat(R"(<c t="str"><v>)", cell, "</v></c>");
    }
    xml += "</row>";
  }
  return xml;
}

}  // namespace trifecta::cmd
