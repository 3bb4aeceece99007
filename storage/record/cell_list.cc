#include "storage/record/cell_list.h"

#include <algorithm>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/base/utc_time.h"
#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta {
namespace {

Status NestedList() { return {StatusCode::kInvalidItem, "not a string or a number"}; }

// `wrapper` receives the quoted name of the outermost one.
std::string_view WithoutMongoWrappers(std::string_view json, std::string_view* wrapper) {
  while ((json = WithoutJsonSpace(json)).starts_with('{')) {
    if (!WithoutJsonSpace(json.substr(1)).starts_with("\"$")) break;
    const std::vector<MemberText> members = MembersOf(json);
    if (members.size() != 1) break;
    if (wrapper->empty()) *wrapper = members[0].quoted_name;
    json = members[0].value;
  }
  return json;
}

// Of {"base64":"...","subType":"04"}: a UUID in its usual form, and other bytes in base64.
std::optional<std::string> TextOfMongoBinary(std::string_view json) {
  constexpr std::string_view kAlphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  constexpr size_t kUuidLetters = 22;
  const Result<JsonValue> binary = ParseJson(json);
  if (!binary.ok() || (*binary)["base64"].string().empty()) return std::nullopt;
  const std::string_view base64 = (*binary)["base64"].string();
  if (ParseDecimal<size_t>((*binary)["subType"].string()) != 4U ||
      base64.find_first_not_of(kAlphabet) != kUuidLetters)
    return std::string(base64);
  std::string uuid;
  for (size_t bit = 0; bit < 128; bit += 4) {
    if (bit >= 32 && bit <= 80 && bit % 16 == 0) uuid.push_back('-');
    const size_t two = kAlphabet.find(base64[bit / 6]) << 6 | kAlphabet.find(base64[bit / 6 + 1]);
    uuid.push_back("0123456789abcdef"[two >> (8 - bit % 6) & 15]);
  }
  return uuid;
}

// Milliseconds as the relaxed mode of Extended JSON prints them, which it does from 1970 to 9999.
std::string RelaxedMongoDate(std::string text) {
  constexpr uint64_t kYear10000 = 253'402'300'800'000;
  const uint64_t millis = ParseDecimal<uint64_t>(text).value_or(kYear10000);
  if (millis >= kYear10000) return text;
  text = FormatUtcTime(millis / 1000);
  if (millis % 1000 != 0)
    text.insert(text.size() - 1, StrCat('.', StrCat(1000 + millis % 1000).substr(1)));
  return text;
}

// The text between the quotes that enclose `element`, in which a backslash escapes any character.
std::optional<std::string> UnquotePostgres(std::string_view element) {
  std::string text;
  size_t i = 1;
  for (; i + 1 < element.size() && element[i] != '"'; ++i) {
    if (element[i] == '\\') ++i;
    text.push_back(element[i]);
  }
  return element.substr(i) == "\"" ? std::optional(text) : std::nullopt;
}

// `rest` is what the braces enclose.
std::optional<Result<std::vector<std::string>>> TextsOfPostgresArray(std::string_view rest) {
  std::vector<std::string> texts;
  while (!rest.empty()) {
    size_t end = 0;
    for (bool quoted = false; end < rest.size() && (quoted || rest[end] != ','); ++end) {
      if (rest[end] == '"') quoted = !quoted;
      if (rest[end] == '\\') ++end;
    }
    const std::string_view element = Trim(rest.substr(0, end));
    rest.remove_prefix(std::min(rest.size(), end + 1));
    if (element.starts_with('{')) return NestedList();
    if (element.starts_with('"')) {
      std::optional<std::string> text = UnquotePostgres(element);
      if (!text) return std::nullopt;
      texts.push_back(std::move(*text));
    } else if (element.find_first_of("{}\"\\") != std::string_view::npos) {
      return std::nullopt;
    } else if (element != "NULL") {
      texts.emplace_back(element);
    }
  }
  std::erase(texts, "");
  return texts;
}

}  // namespace

Result<std::vector<std::string>> TextsOfJson(std::string_view json) {
  std::vector<std::string> texts;
  for (std::string_view part : json.starts_with('[') ? JsonParts(json) : std::vector{json}) {
    std::string_view wrapper;
    part = WithoutMongoWrappers(part, &wrapper);
    if (auto text = wrapper == R"("$binary")" ? TextOfMongoBinary(part) : std::nullopt) {
      texts.push_back(std::move(*text));
      continue;
    }
    if (part.empty() || part == "null" || part == "\"\"") continue;
    if (part.starts_with('{') || part.starts_with('[')) return NestedList();
    if (part.find('\\') == std::string_view::npos) {
      texts.emplace_back(part.starts_with('"') ? part.substr(1, part.size() - 2) : part);
      if (wrapper == R"("$date")") texts.back() = RelaxedMongoDate(texts.back());
      continue;
    }
    const Result<JsonValue> parsed = ParseJson(part);
    if (!parsed.ok()) return parsed.status();
    texts.emplace_back(parsed->string());
  }
  return texts;
}

Result<std::vector<std::string>> NamesOfJson(std::string_view json) {
  Result<std::vector<std::string>> texts = TextsOfJson(json);
  if (texts.ok() || !json.starts_with('[')) return texts;
  std::vector<std::string> names;
  for (const std::string_view part : JsonParts(json)) {
    names.emplace_back(part);
    const std::vector<MemberText> members = MembersOf(part);
    for (const std::string_view usual : {"name", "title", "label", "value"}) {
      const auto found = std::ranges::find(members, usual, &MemberText::name);
      if (found == members.end()) continue;
      names.back() = found->value;
      break;
    }
  }
  return TextsOfJson(StrCat('[', StrJoin(names, ","), ']'));
}

std::optional<Result<std::vector<std::string>>> TextsOfArrayCell(std::string_view cell) {
  cell = WithoutJsonSpace(cell);
  if (cell.starts_with('[') && CheckJson(cell).ok()) return NamesOfJson(cell);
  if (cell.starts_with('[')) {
    // PostgreSQL prints the bounds of an array that does not begin at 1: [0:1]={a,b}.
    const size_t end = cell.find_first_not_of("[]:-0123456789");
    if (end < cell.size() && cell.substr(end - 1).starts_with("]={")) cell.remove_prefix(end + 1);
  }
  if (!cell.starts_with('{') || !cell.ends_with('}')) return std::nullopt;
  return TextsOfPostgresArray(cell.substr(1, cell.size() - 2));
}

std::vector<std::string> SplitCell(std::string_view cell, std::string_view separator) {
  std::vector<std::string> texts;
  while (!cell.empty()) {
    size_t end = separator.empty() ? cell.find_first_of(",;|") : cell.find(separator);
    while (separator.empty() && end < cell.size() && cell.substr(end).starts_with(", ")) {
      end = cell.find_first_of(",;|", end + 1);
    }
    if (const auto text = Trim(cell.substr(0, end)); !text.empty()) texts.emplace_back(text);
    cell.remove_prefix(end < cell.size() ? end + std::max<size_t>(separator.size(), 1)
                                         : cell.size());
  }
  return texts;
}

}  // namespace trifecta
