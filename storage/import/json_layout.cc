#include "storage/import/json_layout.h"

#include <algorithm>

#include "storage/format/json_reader.h"
#include "storage/import/table_shape.h"
#include "storage/json/json.h"

namespace trifecta {
namespace {

struct JudgedArray {
  std::string member;
  size_t size;
  LayoutFit fit;
};

// The likeliest arrays of objects in the objects at the top. `may_be_record`: those objects could
// be loaded themselves.
std::vector<JudgedArray> JudgeArrays(std::string_view text, const RecordRules& given,
                                     bool may_be_record, const LayoutJudge& judge) {
  std::vector<std::string> members = NamesOfArrays(text);
  if ((may_be_record && given.items) ||
      (given.word.empty() && !std::ranges::all_of(members, IsAsideName)))
    std::erase_if(members, IsAsideName);
  std::vector<JudgedArray> arrays;
  for (const std::string& member : members) {
    const std::vector<std::string> values = FirstValues(text, member);
    if (!values.empty())
      arrays.push_back({member, values.size(), judge({Layout::kJsonValues, member}, values)});
  }
  const auto prefer = [&arrays](const auto& predicate) {
    if (std::ranges::any_of(arrays, predicate)) std::erase_if(arrays, std::not_fn(predicate));
  };
  prefer([](const JudgedArray& array) { return array.fit.is_recalled; });
  if (!given.word.empty()) prefer([](const JudgedArray& array) { return !array.fit.lacks_text; });
  prefer([](const JudgedArray& array) { return !IsAsideName(array.member); });
  return arrays;
}

}  // namespace

std::vector<std::string> ObjectLines(std::string_view text, bool few_suffice) {
  const std::vector<std::string_view> lines = FilledLines(text, kJudgedValues);
  std::vector<std::string> objects;
  for (const std::string_view line : lines) {
    if (line.starts_with('{') && CheckJson(line).ok()) objects.emplace_back(line);
  }
  if (!few_suffice && objects.size() * 2 <= lines.size()) objects.clear();
  return objects;
}

std::vector<std::string> LinesOfRecords(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('\n'));
  if (first == "[" || first == "[\r") return {};
  return ObjectLines(text, text.starts_with('{') && CheckJson(first).ok());
}

std::optional<ChosenLayout> ChooseJsonLayout(std::string_view text,
                                             const std::vector<std::string>& lines,
                                             const RecordRules& given, const LayoutJudge& judge) {
  const ChosenLayout top{{lines.empty() ? Layout::kJsonValues : Layout::kLines}};
  const std::vector<std::string> values = lines.empty() ? FirstValues(text, "") : lines;
  std::optional<LayoutFit> own;
  if (!values.empty()) {
    own = judge(top.layout, values);
    // One object with a title is more likely the wrapper of its rows than a record.
    if (own->is_refused ? !own->lacks_text && values.size() > 1
                        : values.size() > 1 || own->is_named)
      return top;
  }
  const std::vector<JudgedArray> arrays = JudgeArrays(text, given, own && !own->is_refused, judge);
  if (arrays.empty()) return own ? std::optional(top) : std::nullopt;
  const bool has_rivals = arrays.size() > 1 && arrays[0].fit.are_items;
  const LayoutFit inner = has_rivals ? LayoutFit() : arrays[0].fit;
  // Rows without a text are a part of their record, such as its images.
  if (own && (own->is_recalled || own->is_update ? !inner.is_recalled
                                                 : inner.lacks_text && own->has_id_and_text))
    return top;
  if (!has_rivals) return ChosenLayout{{Layout::kJsonValues, arrays[0].member}};
  ChosenLayout chosen{
      {Layout::kJsonValues, std::ranges::max_element(arrays, {}, &JudgedArray::size)->member}};
  for (const JudgedArray& array : arrays) chosen.rivals.push_back(array.member);
  return chosen;
}

}  // namespace trifecta
