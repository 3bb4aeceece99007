#include "storage/import/record_sample.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/failed_cell.h"
#include "storage/import/cell_kinds.h"
#include "storage/record/cell_list.h"
#include "storage/record/column_names.h"
#include "storage/record/json_fields.h"
#include "storage/record/weight_column.h"

namespace trifecta {
namespace {

// These bound the memory, whatever the records have.
constexpr size_t kHashedColumnsMax = 256, kNestedColumnsMax = 64, kSampledMembersMax = 2000;
constexpr size_t kJudgedCells = 500, kExamplesMax = 3, kExampleBytesMax = 100;

template <typename T>
size_t CountDifferent(std::vector<T> all) {
  std::sort(all.begin(), all.end());
  return static_cast<size_t>(std::unique(all.begin(), all.end()) - all.begin());
}

uint64_t HashOfCell(std::string_view cell) { return std::hash<std::string_view>()(cell) | 1U; }

// "A00", "MMM" or "red-oak-desk".
bool IsCodeCell(std::string_view cell) {
  const auto has = [cell](auto predicate) { return std::ranges::any_of(cell, predicate); };
  if (has([](char c) { return c == ' ' || static_cast<uint8_t>(c) >= 0x80; })) return false;
  return cell.find_first_of("0123456789_-") != std::string_view::npos ||
         !has([](char c) { return c >= 'a' && c <= 'z'; });
}

bool HasEmailAddress(std::string_view cell) {
  const size_t at = cell.find('@', 1);
  return at < cell.size() && cell[at - 1] != ' ' && cell.find('.', at) < cell.find(' ', at);
}

bool IsArrayLiteral(std::string_view quoted) {
  if (quoted.find_first_of("[{") != quoted.find_first_not_of(' ', 1)) return false;
  const auto texts = TextsOfJson(quoted);
  return texts.ok() && !texts->empty() && TextsOfArrayCell(texts->front()).has_value();
}

}  // namespace

size_t SampledColumn::CountDistinct() const {
  if (hashes.empty()) return filled;
  return CountDifferent(hashes) - (filled < hashes.size() ? 1 : 0);
}

bool SampledColumn::RepeatsPlaceholder() const {
  return std::ranges::any_of(kPlaceholders, [this](std::string_view cell) {
    return std::ranges::count(hashes, HashOfCell(cell)) > 1;
  });
}

bool SampledColumn::CountsRows() const {
  constexpr size_t kShuffledMin = 30;
  const bool is_in_order = judged > 1 && successors * 10 >= judged * 9;
  return (is_in_order ||
          (filled >= kShuffledMin && number_max <= filled && CountDistinct() == filled)) &&
         has_header && MatchIdName(name) == NameMatch::kNone;
}

RecordSample::RecordSample(std::vector<std::string> paths) : paths_(std::move(paths)) {
  std::erase_if(paths_, [](const auto& path) { return path.find('.') == std::string::npos; });
}

RecordSample::RecordSample(const TableShape& shape, ByteSource source, bool is_sheet)
    : usual_mark(shape.separator == ';' ? ',' : '.'),
      is_workbook(is_sheet),
      is_regular(shape.has_header || shape.is_regular),
      is_json_(false),
      has_names_(shape.has_header) {
  const std::vector<std::string> fields = shape.FieldNames();
  for (const ColumnSample& column : shape.columns) {
    columns_.push_back(
        {.field = fields[columns_.size()],
         .name = column.name,
         .has_counts = column.has_counts() && (column.distinct > 1 || column.example != "0"),
         .has_header = shape.has_header});
  }
  CsvReader reader(std::move(source), shape.separator);
  while (size_ < kSampledRecords && reader.Next()) {
    const CsvRow& row = reader.row();
    const size_t width = std::min(row.cells.size(), columns_.size());
    if (row.line < shape.first_line || width < std::min<size_t>(columns_.size(), 2) ||
        row.is_blank() || std::ranges::equal(row.cells, columns_, {}, {}, &SampledColumn::name))
      continue;
    // The rejection of a failed cell says more than ignoring its column would.
    for (size_t i = 0; i < width; ++i) {
      const std::string_view cell = IsFailedCell(row.cells[i]) ? "0" : row.cells[i];
      AddCell(i, cell, true);
      NumberEvidence& numbers = columns_[i].numbers;
      is_sheet&& IsSheetFraction(cell, row.text) ? numbers.ObserveJson(cell)
                                                 : numbers.Observe(cell);
    }
    ++size_;
  }
  is_partial = size_ == kSampledRecords || !reader.status().ok();
}

void RecordSample::AddObject(std::string_view json) {
  const std::vector<MemberText> members = MembersOf(json);
  if (members.empty()) return;
  for (const MemberText& member : members) {
    if (!member.name.ends_with(kVariantsSuffix) || !member.value.starts_with("[\"")) {
      AddMember(member.name, member.name, member.value);
      continue;
    }
    const std::string own = member.name.substr(0, member.name.size() - kVariantsSuffix.size());
    AddMember(own, own, "null");
    if (const auto found = indexes_.find(own); found != indexes_.end())
      columns_[found->second].numbers.ObserveJson(member.value);
  }
  for (const MemberText& member : members) {
    if (!member.value.starts_with('{') || member.name == "geometry" || member.name == "value")
      continue;
    // A GeoJSON feature keeps its own members there.
    const bool are_own = member.name == "properties" && indexes_.contains("geometry");
    for (const MemberText& inner : MembersOf(member.value)) {
      const std::string path = StrCat(member.name, '.', inner.name);
      if (inner.name.starts_with('$')) continue;
      if (are_own || indexes_.contains(path) || nested_++ < kNestedColumnsMax)
        AddMember(path, are_own ? inner.name : "", inner.value);
    }
  }
  for (const std::string& path : paths_) {
    const auto found = FindMembers(members, path);
    if (found.ok() && !found->empty()) AddMember(path, "", found->front());
  }
  ++size_;
}

void RecordSample::AddMember(const std::string& path, std::string_view name,
                             std::string_view json) {
  auto found = indexes_.find(path);
  if (found == indexes_.end()) {
    if (path.empty() || indexes_.size() == kSampledMembersMax) return;
    found = indexes_.emplace(path, columns_.size()).first;
    columns_.push_back({path, std::string(name), size_});
  }
  if (json == "null") return;
  columns_[found->second].numbers.ObserveJson(json);
  if (json.starts_with('"')) {
    columns_[found->second].strings += json.size() > 2 ? 1 : 0;
    columns_[found->second].array_literals += IsArrayLiteral(json) ? 1 : 0;
    return AddCell(found->second, json.substr(1, json.size() - 2), true);
  }
  if (json.starts_with('{')) {
    if (const auto texts = TextsOfJson(json); texts.ok() && !texts->empty())
      return AddCell(found->second, texts->front(), true);
  }
  AddCell(found->second, json, json.substr(0, 1).find_first_of("[{tf") != 0);
}

void RecordSample::AddCell(size_t index, std::string_view cell, bool is_scalar) {
  SampledColumn& column = columns_[index];
  if (cell.empty() || column.hashes.size() > size_) return;
  ++column.filled;
  if (index < kHashedColumnsMax) {
    column.hashes.resize(size_);
    column.hashes.push_back(HashOfCell(cell));
  }
  if (column.location_name >= LocationName::kUsual && !column.has_locations) {
    const RecordField field{column.field, cell};
    const auto location = LocationOfFields({&field, 1}, false, false, IgnoreNote);
    column.has_locations = location.ok() && location->has_value();
  }
  if (const std::string_view state = UnpublishedStateOf(column.name, cell); !state.empty()) {
    if (column.unpublished.empty()) column.unpublished = state;
    column.unpublished_count += state == column.unpublished ? 1 : 0;
  }
  if (const auto pair =
          JsonParts(cell.starts_with('[') && cell.size() < kExampleBytesMax ? cell : "");
      pair.size() == 2) {
    const std::optional<double> degrees[] = {ParseDecimal<double>(pair[0]),
                                             ParseDecimal<double>(pair[1])};
    column.pairs += degrees[0] && degrees[1] ? 1 : 0;
    for (const size_t i : {0, 1}) column.has_longitudes[i] |= std::abs(degrees[i].value_or(0)) > 90;
  }
  if (column.number_max != UINT64_MAX)
    column.number_max =
        std::max(column.number_max, ParseDecimal<uint64_t>(cell).value_or(UINT64_MAX));
  if (column.judged == kJudgedCells) return;
  ++column.judged;
  column.bytes_min = std::min(column.bytes_min, cell.size());
  column.bytes += cell.size();
  const std::string_view example = FirstBytesOf(cell, kExampleBytesMax);
  if (column.examples.size() < kExamplesMax && std::ranges::count(column.examples, example) == 0)
    column.examples.emplace_back(example);
  const auto has = [cell](std::string_view part) { return cell.find(part) < cell.size(); };
  const std::string_view first = cell.starts_with('[') ? WithoutJsonSpace(cell.substr(1)) : cell;
  column.objects += first.starts_with('{') && has(":") ? 1 : 0;
  column.emails += HasEmailAddress(cell) ? 1 : 0;
  column.lists += !is_scalar && first.find_first_of("\"]") == 0 && !has("://") ? 1 : 0;
  if (!is_scalar) return;
  const bool is_figure = IsFigure(cell);
  ++(is_figure ? column.figures : column.texts);
  column.fractions +=
      is_figure && (has(".") || has(",")) && !WeightColumn().Parse(cell).ok() ? 1 : 0;
  if (is_figure)
    column.figure_max = std::max(column.figure_max, NumberOfCell(cell, {}).value.value_or(0));
  column.part_codes += IsPartCode(cell) ? 1 : 0;
  column.code_lists += IsListOfCodes(cell) ? 1 : 0;
  column.hyphenated += is_figure && cell.find('-', 1) < cell.size() - 1 ? 1 : 0;
  // Lists also number their rows "1.", "2." and so on.
  if (const auto number =
          ParseDecimal<uint64_t>(cell.substr(0, cell.size() - (cell.ends_with('.') ? 1 : 0)))) {
    const bool follows = column.successors > 0 ? *number == column.last_number + 1 : *number <= 1;
    column.successors += follows ? 1 : 0;
    column.last_number = *number;
    column.padded += cell.size() > 1 && cell[0] == '0' ? 1 : 0;
  }
  column.codes += IsCodeCell(cell) ? 1 : 0;
  column.links += has("://") || cell.starts_with('/') ? 1 : 0;
}

void RecordSample::Conceal(size_t index) {
  SampledColumn& column = columns_[index];
  column = {.field = column.field,
            .name = "",
            .filled = column.filled,
            .judged = column.judged,
            .examples = column.examples,
            .is_concealed = true,
            .unpublished = column.unpublished,
            .unpublished_count = column.unpublished_count,
            .location_name = LocationName::kNone,
            .numbers = column.numbers,
            .hashes = column.hashes};
}

std::vector<std::string> RecordSample::ExamplesOf(const SampledColumn& column) const {
  std::vector<std::string> examples;
  for (const std::string& example : column.examples) {
    const Result<JsonValue> decoded = ParseJson(is_json_ ? StrCat('"', example, '"') : "");
    if (IsValidUtf8(example)) examples.emplace_back(decoded.ok() ? decoded->string() : example);
  }
  return examples;
}

const SampledColumn* RecordSample::Find(std::string_view field) const {
  auto found = std::ranges::find(columns_, field, &SampledColumn::field);
  if (found == columns_.end()) {
    found = std::ranges::find_if(columns_,
                                 [field](const auto& one) { return IsSameName(one.field, field); });
  }
  if (found != columns_.end()) return &*found;
  const size_t number = is_json_ ? 0 : ParseDecimal<size_t>(field).value_or(0);
  return number >= 1 && number <= columns_.size() ? &columns_[number - 1] : nullptr;
}

bool RecordSample::HasAnyAt(std::string_view path) const {
  return std::ranges::any_of(columns_,
                             [path](const auto& one) { return PathCovers(path, one.field); });
}

size_t RecordSample::CountLostTexts(const SampledColumn& id, const SampledColumn& text) const {
  std::unordered_map<uint64_t, uint64_t> last_texts;
  std::vector<uint64_t> all, kept;
  for (size_t record = 0; record < size_; ++record) {
    if (id.HashAt(record) == 0 || text.HashAt(record) == 0) continue;
    all.push_back(last_texts[id.HashAt(record)] = text.HashAt(record));
  }
  kept.reserve(last_texts.size());
  for (const auto& [key, last] : last_texts) kept.push_back(last);
  return CountDifferent(std::move(all)) - CountDifferent(std::move(kept));
}

RecordSample::KeyFaults RecordSample::CheckKey(const SampledColumns& key, const SampledColumn& text,
                                               const SampledColumn* ignored) const {
  const auto hashes_of = [&](const SampledColumns& some) {
    std::vector<uint64_t> hashes;
    for (size_t record = 0; record < size_; ++record) {
      if (text.HashAt(record) == 0 || key[0]->HashAt(record) == 0) continue;
      uint64_t& hash = hashes.emplace_back();
      for (const SampledColumn* column : some)
        hash = std::rotl(hash, 5) * 31 + column->HashAt(record);
    }
    return hashes;
  };
  const std::vector<uint64_t> keys = hashes_of(key);
  const size_t distinct = CountDifferent(keys);
  KeyFaults faults{.missing = text.filled - keys.size()};
  if (distinct == keys.size()) return faults;
  SampledColumns all = key;
  for (const SampledColumn& column : columns_) {
    // Further right, numbers that count up may be amounts.
    const bool numbers_rows = &column == columns_.data() && column.CountsRows();
    if (&column != ignored && !column.hashes.empty() && !numbers_rows) all.push_back(&column);
  }
  faults.merged = std::max(CountDifferent(hashes_of(all)), distinct) - distinct;
  return faults;
}

}  // namespace trifecta
