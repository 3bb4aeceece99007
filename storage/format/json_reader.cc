#include "storage/format/json_reader.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/text.h"
#include "storage/json/json.h"

namespace trifecta {
namespace {

// Ends numbers, true, false and null, and stands between values.
bool IsJsonDelimiter(char c) {
  return std::string_view(" \t\r\n,:]}").find(c) != std::string_view::npos;
}

}  // namespace

JsonReader::JsonReader(ByteSource source, std::string_view member, size_t bytes_max,
                       std::string_view name)
    : source_(std::move(source)), member_(member), bytes_max_(bytes_max), name_(name) {}

bool JsonReader::Fill() {
  if (!text_.empty() || !status_.ok()) return status_.ok();
  const Result<std::string_view> piece = source_();
  status_ = piece.status();
  if (piece.ok()) text_ = *piece;
  offset_ += text_.size();
  return !text_.empty();
}

bool JsonReader::SkipSpace() {
  while (Fill()) {
    text_.remove_prefix(std::min(text_.size(), text_.find_first_not_of(" \t\r\n")));
    if (!text_.empty()) return true;
  }
  return false;
}

bool JsonReader::Open() {
  assert(container_ != 0 && offset_ == 0);
  for (const char mark : Fill() && text_[0] == kByteOrderMark[0] ? kByteOrderMark : "") {
    if (!Fill() || text_[0] != mark) return false;
    text_.remove_prefix(1);
  }
  in_array_ = SkipSpace() && text_[0] == container_;
  if (in_array_) text_.remove_prefix(1);
  return in_array_;
}

bool JsonReader::FailAsMalformed(std::string_view cause) {
  status_ =
      InvalidArgument(StrCat("the JSON ", container_ == kArray ? "array" : "object",
                             " is malformed after ", offset_ - text_.size(), " bytes: ", cause));
  return false;
}

bool JsonReader::NextPart(Line* value) {
  if (SkipSpace() && !in_array_) return FailAsMalformed("text follows its end");
  if (!in_array_) return false;
  BeginValue(Kind::kPart);
  do {
    if (!Fill()) return status_.ok() && FailAsMalformed("it ends before its closing bracket");
  } while (!Scan());
  in_array_ = text_[0] == ',';
  if (!in_array_ && text_[0] != (container_ == kArray ? ']' : '}'))
    return FailAsMalformed("the brackets do not match");
  if (value_bytes_ == 0 && (number_ > 0 || in_array_)) return FailAsMalformed("a value is missing");
  text_.remove_prefix(1);
  if (value_bytes_ == 0) return NextPart(value);
  *value = {value_, ++number_, value_bytes_};
  return true;
}

void JsonReader::BeginValue(Kind kind) {
  in_value_ = true;
  kind_ = kind;
  depth_ = 0;
  in_string_ = escaped_ = false;
  value_.clear();
  value_bytes_ = 0;
}

bool JsonReader::Next(Line* value) {
  if (container_ != 0) return NextPart(value);
  for (;;) {
    if (!Fill()) {
      if (status_.ok() && (in_value_ || in_array_ || !sought_.empty())) {
        status_ = {StatusCode::kDataDamaged,
                   StrCat(name_, ": unexpected end of JSON input at value ", number_ + 1,
                          "; check that the file is complete")};
      }
      return false;
    }
    if (!in_value_ && !Begin()) {
      if (!std::exchange(lacks_array_, false)) continue;
      *value = {object_, ++number_, object_bytes_};
      return true;
    }
    if (!Scan()) continue;
    in_value_ = false;
    if (!IsWanted()) continue;
    *value = {value_, ++number_, value_bytes_};
    return true;
  }
}

bool JsonReader::Enters(char c) {
  if (in_array_) return false;
  if (member_.empty()) return in_array_ = c == '[';
  if (sought_.empty()) {
    if (c != '{') return in_array_ = c == '[';
    sought_.push_back(member_);
    object_.clear();
    object_bytes_ = 0;
    has_array_ = false;
    has_other_ = {};
    return true;
  }
  const std::string_view sought = sought_.back();
  if (!has_key_ || !sought.starts_with(key_)) return false;
  if (sought.size() == key_.size()) return in_array_ = c == '[';
  if (c != '{' || sought[key_.size()] != '.') return false;
  sought_.push_back(sought.substr(key_.size() + 1));
  return true;
}

bool JsonReader::Begin() {
  while (!text_.empty()) {
    const char c = text_.front();
    const bool enters = Enters(c);
    const bool leaves = !enters && (in_array_ ? c == ']' : !sought_.empty() && c == '}');
    if (!enters && !leaves && !IsJsonDelimiter(c)) {
      BeginValue(c == '"' ? Kind::kString : c == '[' || c == '{' ? Kind::kNested : Kind::kOther);
      return true;
    }
    if (enters || leaves) has_key_ = false;
    if (enters && in_array_ && !sought_.empty()) {
      has_array_ = true;
      if (beside_.empty()) beside_ = has_other_;
    }
    Use(1);
    if (!leaves || std::exchange(in_array_, false)) continue;
    sought_.pop_back();
    if (sought_.empty() && !has_array_) {
      lacks_array_ = true;
      return false;
    }
  }
  return false;
}

void JsonReader::Use(size_t bytes) {
  if (!sought_.empty() && !has_array_) {
    object_.append(text_.substr(0, std::min(bytes, bytes_max_ - object_.size())));
    object_bytes_ += bytes;
  }
  text_.remove_prefix(bytes);
}

bool JsonReader::Scan() {
  size_t end = 0;
  bool complete = false;
  for (; end < text_.size() && !complete; ++end) {
    const char c = text_[end];
    if (in_string_) {
      if (escaped_) {
        escaped_ = false;
      } else if (c == '\\') {
        escaped_ = true;
      } else if (c == '"') {
        in_string_ = false;
        complete = depth_ == 0 && kind_ != Kind::kPart;
      }
    } else if (c == '"') {
      in_string_ = true;
    } else if (kind_ == Kind::kPart ? depth_ == 0 && (c == ',' || c == ']' || c == '}')
                                    : kind_ == Kind::kOther && IsJsonDelimiter(c)) {
      complete = true;
      break;  // the delimiter is not part of the value
    } else if (c == '{' || c == '[') {
      ++depth_;
    } else if (c == '}' || c == ']') {
      complete = --depth_ == 0 && kind_ != Kind::kPart;
    }
  }
  value_.append(text_.substr(0, std::min(end, bytes_max_ - value_.size())));
  value_bytes_ += end;
  Use(end);
  return complete;
}

// In an object with the array that is sought, names and other members are passed over.
bool JsonReader::IsWanted() {
  if (in_array_ || sought_.empty()) return true;
  has_key_ = !has_key_;
  if (has_key_) {
    key_ = value_.size() < 2 ? "" : value_.substr(1, value_.size() - 2);  // the quotes
  } else if (sought_.size() == 1) {
    if (key_ == "word" && kind_ == Kind::kString) has_other_ = "word";
    if (key_ == "weights" && value_.starts_with('[') && value_ != "[]") has_other_ = "weights";
    if (has_array_ && beside_.empty()) beside_ = has_other_;
  }
  return false;
}

std::vector<std::string> FirstValues(std::string_view text, std::string_view member,
                                     std::string_view* beside) {
  JsonReader reader(SourceOf(text), member, text.size());
  std::vector<std::string> values;
  size_t count = 0;
  for (Line value; count < kJudgedValues && reader.Next(&value);) {
    if (!member.empty() && !reader.in_member()) continue;
    ++count;
    if (CheckJson(value.text).ok()) values.emplace_back(value.text);
  }
  if (values.size() * 2 <= count) values.clear();
  if (beside != nullptr) {
    for (Line value; reader.found_beside().empty() && reader.Next(&value);) {
    }
    *beside = reader.found_beside();
  }
  return values;
}

std::vector<std::string> NamesOfArrays(std::string_view text) {
  constexpr size_t kNamesMax = 10;
  std::vector<std::string> names;
  std::string_view name;
  int64_t depth = 0;
  for (size_t i = 0; i < text.size() && names.size() < kNamesMax; ++i) {
    const char c = text[i];
    if (c == '"') {
      const size_t begin = ++i;
      while (i < text.size() && text[i] != '"') i += text[i] == '\\' ? 2 : 1;
      name = text.substr(begin, i - begin);
    } else if (c == '[' && depth == 1 && !name.empty() && std::ranges::count(names, name) == 0) {
      const size_t first = text.find_first_not_of(" \t\r\n", i + 1);
      if (first < text.size() && (text[first] == '{' || text[first] == ']'))
        names.emplace_back(name);
    }
    depth += (c == '[' || c == '{') - (c == ']' || c == '}');
  }
  if (std::ranges::count(names, "features") > 0) return {"features"};
  return names;
}

bool IsAsideName(std::string_view name) {
  constexpr std::string_view kAsides[] = {"links",    "_links", "errors",   "warnings",
                                          "included", "facets", "tags",     "_tags",
                                          "aliases",  "images", "variants", "reviews"};
  return std::ranges::count(kAsides, name) > 0;
}

}  // namespace trifecta
