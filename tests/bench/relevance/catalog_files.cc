#include "tests/bench/relevance/catalog_files.h"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <sstream>

#include "cmd/load/input.h"
#include "storage/base/text.h"
#include "storage/format/decoded_text.h"
#include "storage/json/json.h"
#include "tests/bench/common/die.h"

namespace trifecta::bench {
namespace {

std::vector<std::string> Fields(const std::string& text, char separator = '\t') {
  std::vector<std::string> fields;
  std::istringstream stream(text);
  for (std::string field; std::getline(stream, field, separator);) fields.push_back(field);
  return fields;
}

std::string ReadToEnd(const ByteSource& source) {
  std::string text;
  for (auto part = Must(source()); !part.empty(); part = Must(source())) text += part;
  return text;
}

// Skips blank lines. `parse` returns false for a line that is not as `expected`.
void ParseLines(const std::string& path, std::string_view expected,
                const std::function<bool(const std::string&)>& parse) {
  const auto input = Must(cmd::Input::Open(path, STDIN_FILENO, -1));
  std::string text = ReadToEnd(input->source());
  if (const std::string encoding(EncodingOfMark(text)); !encoding.empty()) {
    text = ReadToEnd(Must(DecodedText(text, input->source(), encoding, path)));
  }
  if (text.starts_with(kByteOrderMark)) text.erase(0, kByteOrderMark.size());
  if (text.find_first_not_of(" \t\r\n") == std::string::npos) Die(path + ": the file is empty");
  size_t number = 0;
  for (std::string& line : Fields(text, '\n')) {
    ++number;
    line.erase(line.find_last_not_of(" \t\r") + 1);
    if (!line.empty() && !parse(line)) Die(StrCat(path, ":", number, ": expected ", expected));
  }
}

}  // namespace

std::map<std::string, AnnotatedNames> ReadAnnotations(const std::string& path) {
  std::map<std::string, AnnotatedNames> languages;
  std::map<std::string, std::map<std::string, Grades>> keywords;
  ParseLines(path, "a language, a name and keywords, with tabs", [&](const std::string& line) {
    const auto fields = Fields(line);
    if (fields.size() < 2) return false;
    Items& items = languages[fields[0]].items;
    WeightedItem& item = items.emplace_back();
    item.id = StrCat(items.size());
    item.text = fields[1];
    for (size_t i = 2; i < fields.size(); ++i) keywords[fields[0]][fields[i]][item.id] = 1;
    return true;
  });
  for (auto& [language, names] : languages) {
    for (const WeightedItem& item : names.items) keywords[language].erase(item.text);
    for (const auto& [text, grades] : keywords[language])
      names.queries.push_back({language, text, grades});
  }
  return languages;
}

Items ReadCatalog(const std::string& path) {
  Items items;
  std::set<std::string> ids;
  const auto parse = [&](const std::string& line) {
    const Result<JsonValue> parsed = ParseJson(line);
    if (!parsed.ok()) return false;
    const JsonValue &json = *parsed, &id = json["id"], &weight = json["weight"];
    const auto is_count = [](const JsonValue& value) {
      return value.number() > 0 ||
             (value.real() == 0 && (std::holds_alternative<int64_t>(value.value_) ||
                                    std::holds_alternative<uint64_t>(value.value_)));
    };
    WeightedItem& item = items.emplace_back();
    item.id = is_count(id) ? StrCat(id.number()) : StrCat(id.string());
    item.text = json["text"].string();
    item.weight = weight.number();
    for (const auto& alias : json["aliases"].array()) item.aliases.emplace_back(alias.string());
    return !item.id.empty() && ids.insert(item.id).second && !item.text.empty() &&
           (weight.is_null() || is_count(weight));
  };
  ParseLines(path, "a JSON object with a unique id, a text and optionally an integer weight",
             parse);
  return items;
}

ColumnCatalog ReadColumnCatalog(const std::string& path) {
  ColumnCatalog catalog;
  ParseLines(path, "a JSON object with a title and an author", [&](const std::string& line) {
    const Result<JsonValue> json = ParseJson(line);
    if (!json.ok() || (*json)["title"].string().empty()) return false;
    for (const auto& [name, value] : json->object()) {
      if (catalog.records.empty() && name != "title" && name != "author" && name != "weight" &&
          name != "id")
        catalog.others.push_back(name);
    }
    ColumnRecord& record = catalog.records.emplace_back();
    record.title = (*json)["title"].string();
    record.author = (*json)["author"].string();
    record.weight = (*json)["weight"].number();
    for (const std::string& name : catalog.others)
      record.others.emplace_back((*json)[name].string());
    return true;
  });
  return catalog;
}

std::vector<std::string> ReadPlainQueries(const std::string& path) {
  std::vector<std::string> queries;
  ParseLines(path, "one query, without tabs", [&](const std::string& line) {
    return queries.emplace_back(line).find('\t') == std::string::npos;
  });
  return queries;
}

JudgedQueries ReadQueries(const std::string& path) {
  JudgedQueries queries;
  ParseLines(path, "a kind (see --help), a query and ids, with tabs", [&](const std::string& line) {
    const auto fields = Fields(line);
    if (fields.size() != 3) return false;
    queries.push_back({fields[0], fields[1], {}});
    for (const std::string& id : Fields(fields[2], ',')) queries.back().grades[id] = 1;
    return std::ranges::count(kQueryKinds, fields[0]) > 0;
  });
  return queries;
}

JudgedQueries ReadGradedQueries(const std::string& path) {
  std::map<std::string, Grades> by_text;
  ParseLines(path, "a query, an id and a grade from 0, with tabs", [&](const std::string& line) {
    const auto fields = Fields(line);
    if (fields.size() != 3) return false;
    const double grade = ParseDecimal<double>(fields[2]).value_or(-1);
    by_text[fields[0]][fields[1]] = grade;
    return std::isfinite(grade) && grade >= 0;
  });
  JudgedQueries queries;
  for (const auto& [text, grades] : by_text) queries.push_back({StrCat(kGradedKind), text, grades});
  return queries;
}

Misspellings ReadMisspellings(const std::string& path) {
  Misspellings misspellings;
  ParseLines(path, "a misspelling, a tab and the right word", [&](const std::string& line) {
    const auto fields = Fields(line);
    if (fields.size() == 2) misspellings[fields[1]].push_back(fields[0]);
    return fields.size() == 2;
  });
  return misspellings;
}

}  // namespace trifecta::bench
