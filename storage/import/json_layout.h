// Where the records of a JSON text are: in its lines, in an array, or in an array inside an object.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/record/record_rules.h"

namespace trifecta {

// How a text is divided into records.
struct Layout {
  enum Form {
    kLines,
    kJsonValues,  // as JsonReader finds them
    kJsonArray,   // exactly one, which must be well-formed
    kTable,
  };
  Form form = kLines;
  std::string member{};  // with kJsonValues: see JsonReader
  char terminator = '\n';
};

// What a load would make of the first values of a layout.
struct LayoutFit {
  bool is_refused = false;
  bool lacks_text = false;   // that is the reason for a refusal or for a guess
  bool is_recalled = false;  // they have the collection's stored fields
  bool is_update = false;    // they are refused, but have the stored id
  bool are_items = false;
  bool is_named = false;  // no guess was needed for their text or id
  bool has_id_and_text = false;
};
using LayoutJudge = std::function<LayoutFit(const Layout&, const std::vector<std::string>& values)>;

struct ChosenLayout {
  Layout layout;
  // The arrays that could equally have the items. If there are any, `layout` is the longest.
  std::vector<std::string> rivals{};
};

// The first lines that are JSON objects; none unless `few_suffice`, or most lines are.
std::vector<std::string> ObjectLines(std::string_view text, bool few_suffice);
// The same, if `text` is to be read as such lines.
std::vector<std::string> LinesOfRecords(std::string_view text);

// For a sample with the objects `lines` of LinesOfRecords, or one that begins with a brace. Nothing
// if it has no valid object. `judge` is called at most once for each member, and for the result.
//
// In {"id":1,"name":"Drill","images":[{"url":"a"}]} the object is the record, because its array has
// no text. In {"id":"c","name":"Tools","products":[{"id":1,"name":"Saw"}]} it wraps the records.
std::optional<ChosenLayout> ChooseJsonLayout(std::string_view text,
                                             const std::vector<std::string>& lines,
                                             const RecordRules& given, const LayoutJudge& judge);

}  // namespace trifecta
