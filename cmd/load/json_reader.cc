#include "cmd/load/json_reader.h"

#include <algorithm>

#include "storage/base/text.h"
#include "storage/base/weight.h"

namespace trifecta::cmd {
namespace {

// Ends numbers, true, false and null, and stands between values.
bool IsJsonDelimiter(char c) {
  return std::string_view(" \t\r\n,:]}").find(c) != std::string_view::npos;
}

// As a number, as text, or as MongoDB writes a number with its type: {"$numberLong":"120"}.
Result<uint64_t> WeightOfJson(const net::JsonValue& value) {
  if (!value.string().empty()) return ParseWeight(value.string());
  const net::JsonValue::Object& object = value.object();
  if (object.size() == 1 && object.begin()->first.starts_with("$number")) {
    return ParseWeight(object.begin()->second.string());
  }
  if (!std::holds_alternative<int64_t>(value.value_) &&
      !std::holds_alternative<uint64_t>(value.value_) &&
      !std::holds_alternative<double>(value.value_)) {
    return Status(StatusCode::kInvalidWeight, "\"weight\" is not a number");
  }
  // As its digits, for the failure: as a double, a large one is not quite what the text says.
  if (const auto* whole = std::get_if<int64_t>(&value.value_)) {
    return ParseWeight(std::to_string(*whole));
  }
  return WeightOf(value.real());
}

}  // namespace

JsonReader::JsonReader(Source source, std::string_view member, size_t bytes_max)
    : source_(std::move(source)), member_(member), bytes_max_(bytes_max) {}

bool JsonReader::Next(Line* value) {
  for (;;) {
    if (text_.empty()) {
      auto piece = source_();
      if (!piece.ok()) {
        status_ = piece.status();
        return false;
      }
      text_ = *piece;
      if (text_.empty()) {
        if (in_value_ || in_array_ || !sought_.empty()) {
          status_ = {StatusCode::kDataDamaged, "unexpected end of JSON input"};
        }
        return false;
      }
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
      in_value_ = true;
      kind_ = c == '"' ? Kind::kString : c == '[' || c == '{' ? Kind::kNested : Kind::kOther;
      depth_ = 0;
      in_string_ = escaped_ = false;
      value_.clear();
      value_bytes_ = 0;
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
        complete = depth_ == 0;
      }
    } else if (c == '"') {
      in_string_ = true;
    } else if (kind_ == Kind::kOther && IsJsonDelimiter(c)) {
      complete = true;
      break;  // the delimiter is not part of the value
    } else if (c == '{' || c == '[') {
      ++depth_;
    } else if (c == '}' || c == ']') {
      complete = --depth_ == 0;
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

Result<net::WordObject> WordOfJson(std::string_view value, const std::string& field) {
  auto json = net::ParseJson(value);
  if (!json.ok()) return json.status();
  if (std::holds_alternative<std::string>(json->value_)) {
    return net::WordObject{std::string(json->string()), {}, {}};
  }
  if (json->object().empty()) return InvalidArgument("neither a string nor an object with a word");
  std::string_view name = field.empty() ? "word" : std::string_view(field);
  const net::JsonValue* object = &*json;  // the one that has the word
  for (size_t dot; (*object)[name].is_null() && (dot = name.find('.')) != std::string_view::npos;) {
    object = &(*object)[name.substr(0, dot)];
    name.remove_prefix(dot + 1);
  }
  const net::JsonValue& word = (*object)[name];
  if (!std::holds_alternative<std::string>(word.value_)) {
    return InvalidArgument(StrCat("no string field \"", field.empty() ? "word" : field, "\""));
  }
  net::WordObject found{std::string(word.string()), {}, {}};
  const net::JsonValue& number = (*object)["weight"];
  if (number.is_null()) return found;
  const Result<uint64_t> weight = WeightOfJson(number);
  if (!weight.ok()) return weight.status();
  found.weight = *weight;
  return found;
}

bool HasJsonMember(std::string_view value, std::string_view name) {
  if (value.find(StrCat("\"", name, "\"")) == std::string_view::npos) return false;
  const auto json = net::ParseJson(value);
  return json.ok() && !(*json)[name].is_null();
}

bool HasForeignMember(std::string_view value) {
  const auto json = net::ParseJson(value);
  return json.ok() && std::ranges::any_of(json->object(), [](const auto& member) {
           const std::string& name = member.first;
           return name != "word" && name != "weight" && name != "value" && name != "blocked";
         });
}

}  // namespace trifecta::cmd
