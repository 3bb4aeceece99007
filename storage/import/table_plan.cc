#include "storage/import/table_plan.h"

#include <algorithm>
#include <set>
#include <utility>

#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/csv_reader.h"
#include "storage/format/failed_cell.h"
#include "storage/record/column_names.h"

namespace trifecta {
namespace {

// Text from the table for a message, which may also be JSON.
std::string Excerpt(std::string_view text) {
  constexpr size_t kBytesMax = 40;
  size_t size = std::min(text.size(), kBytesMax);
  while (!IsValidUtf8(text.substr(0, size))) --size;
  return StrCat(text.substr(0, size), size < text.size() ? "..." : "");
}

class Planner {
 public:
  Planner(TablePlan* plan, TableUse use)
      : plan_(*plan), columns_(plan->shape.columns), fields_(plan->fields), use_(use) {}

  void ChooseColumns() {
    if (!fields_.word.empty()) plan_.word = Find(fields_.word).index;
    if (!fields_.id.empty()) plan_.id = Find(fields_.id).index;
    if (!fields_.weight.empty() && (fields_.weight != kNoWeightField || Has(kNoWeightField))) {
      plan_.weight = Find(fields_.weight).index;
    }
    for (const ItemMember& member : kItemMembers) {
      for (const std::string& field : fields_.members[member]) {
        const std::string path(Has(field) ? field : FieldPath(member, field));
        NamedColumn& column = plan_.members[member].emplace_back(Find(path));
        if (path != field) column.name = field.substr(0, field.find('='));
      }
    }
    for (const std::string& field : fields_.joined) plan_.joined.push_back(Find(field));
    for (const std::string& field : fields_.id_parts) plan_.id_parts.push_back(Find(field));
    if (fields_.whole_record) KeepAllColumns();
    if (!plan_.problem.empty()) return;
    if (!fields_.is_chosen && fields_.weight.empty() && use_ != TableUse::kDelete) ChooseWeight();
    if (!fields_.is_chosen && fields_.word.empty() && !ChooseLinks()) ChooseWord();
    if (!fields_.is_chosen && fields_.word.empty() && fields_.weight.empty()) CheckWeight();
    if (use_ == TableUse::kDelete) plan_.weight.reset();
  }

  void SampleWeights(std::string_view sample) {
    if (!plan_.weight) return;
    using Point = WeightColumn::Point;
    plan_.weights = WeightColumn(plan_.is_workbook              ? Point::kLikelyDecimal
                                 : plan_.shape.separator == ';' ? Point::kLikelyGroups
                                                                : Point::kUnknown,
                                 fields_.items || fields_.weight_scale, fields_.WeightScale());
    std::vector<std::string> first;
    for (CsvReader reader(SourceOf(sample), plan_.shape.separator); reader.Next();) {
      const CsvRow& row = reader.row();
      if (row.line < plan_.shape.first_line || *plan_.weight >= row.cells.size()) continue;
      const std::string_view cell = row.cells[*plan_.weight];
      if (plan_.is_workbook && IsFailedCell(cell)) continue;
      if (fields_.items && IsWeightPlaceholder(cell)) continue;
      plan_.weights.Observe(cell);
      if (!cell.empty() && first.size() < kJudgedWeights) first.emplace_back(cell);
    }
    const Status valid = plan_.weights.CheckMost(first);
    if (valid.ok() || !plan_.problem.empty()) return;
    plan_.problem = plan_.weights.Refusal(
        StrCat("most weights in ", plan_.Label(*plan_.weight), " are invalid: ", valid.message()));
    plan_.problem.column = columns_[*plan_.weight].name;
  }

 private:
  template <typename Predicate>
  std::vector<size_t> Select(const Predicate& predicate) const {
    std::vector<size_t> found;
    for (size_t i = 0; i < columns_.size(); ++i) {
      if (predicate(columns_[i])) found.push_back(i);
    }
    return found;
  }

  bool Has(std::string_view name) const {
    return !Select([name](const ColumnSample& one) { return IsSameName(one.name, name); }).empty();
  }

  NamedColumn Find(const std::string& field) {
    auto found = Select([&](const ColumnSample& one) { return one.name == field; });
    if (found.empty()) {
      found = Select([&](const ColumnSample& one) { return IsSameName(one.name, field); });
    }
    if (found.size() == 1) return {field, found[0]};
    const size_t number = ParseDecimal<size_t>(field).value_or(0);
    if (found.empty() && number >= 1 && number <= columns_.size()) {
      const std::string& name = columns_[number - 1].name;
      return {name.empty() ? field : name, number - 1};
    }
    if (plan_.problem.empty()) {
      plan_.problem.sentence =
          found.empty() ? StrCat("the table has no column '", field, "'")
                        : StrCat("several columns are named '", field, "'; use a number");
    }
    return {field, 0};
  }

  void Doubt(std::string problem) {
    if (plan_.problem.empty()) plan_.problem.sentence = std::move(problem);
    plan_.is_guess = true;
  }

  // Takes the column with the best name. One that only ends with a usual name must also `fit`.
  std::optional<size_t> ChooseByName(std::string_view role, NameMatch (*match)(std::string_view),
                                     bool (ColumnSample::*fit)() const,
                                     std::optional<size_t> taken) {
    for (const NameMatch wanted : {NameMatch::kWhole, NameMatch::kLastWord}) {
      std::vector<size_t> found = Select([&](const ColumnSample& one) {
        const bool may_fit = (one.*fit)() || one.example == kUncalculatedCell;
        return match(one.name) == wanted && (wanted == NameMatch::kWhole || may_fit);
      });
      std::erase(found, taken);
      if (found.size() > 1) {
        Doubt(StrCat("both ", plan_.Label(found[0]), " and ", plan_.Label(found[1]),
                     " could be the ", role));
      }
      if (!found.empty()) return found[0];
    }
    return std::nullopt;
  }

  void KeepAllColumns() {
    plan_.fields.is_object_value = true;
    std::set<std::string_view> names;
    for (size_t i = 0; i < columns_.size(); ++i) {
      const std::string& name = columns_[i].name;
      if (name.empty() && columns_[i].filled == 0 && plan_.shape.has_header) continue;
      if (AnyCovers(fields_.discarded_paths(), name)) continue;
      const bool is_usable = !name.empty() && names.insert(name).second;
      plan_.members[kValueMember].push_back({is_usable ? name : StrCat(i + 1), i});
    }
  }

  void ChooseWeight() {
    plan_.weight = ChooseByName("weight", MatchWeightName, &ColumnSample::has_figures, plan_.word);
    if (!plan_.weight)
      plan_.weight =
          ChooseByName("weight", MatchReportedCount, &ColumnSample::has_figures, plan_.word);
  }

  // A weight that no usual header names may be a rank, or the first row may be no header.
  void CheckWeight() {
    if (!plan_.weight || !plan_.problem.empty()) return;
    const ColumnSample& column = columns_[*plan_.weight];
    if (plan_.shape.has_header && !plan_.shape.is_header_certain &&
        MatchWeightName(column.name) == NameMatch::kNone &&
        MatchReportedCount(column.name) == NameMatch::kNone)
      Doubt(StrCat("its first line may be a header, or have the invalid weight ",
                   plan_.Label(*plan_.weight)));
  }

  // A table of short links or redirects would lose its targets. But search keys can read values, so
  // the user must ask for them.
  bool ChooseLinks() {
    const std::vector<size_t> links =
        Select([](const ColumnSample& one) { return one.has_links(); });
    if (links.empty() || links.back() == 0 || use_ != TableUse::kAdd || !fields_.values().empty())
      return false;
    const bool has_paths = links.size() > 1 && (links[0] == 0 || !plan_.shape.has_header);
    if (!has_paths && (links[0] != 1 || !columns_[0].has_text() ||
                       MatchWordName(columns_[0].name) != NameMatch::kNone ||
                       MatchIdName(columns_[0].name) == NameMatch::kWhole))
      return false;
    plan_.word = has_paths ? links[0] : 0;
    plan_.target = links[has_paths ? 1 : 0];
    Doubt(StrCat(plan_.Label(*plan_.target), " seems to have the target of each link"));
    return true;
  }

  // "Brand name" is not the word if "Product" stands before it. A code, such as "A1", is no rival.
  void CheckPartlyNamedWord(size_t word) {
    if (MatchWordName(columns_[word].name) == NameMatch::kWhole) return;
    for (size_t i = 0; i < word; ++i) {
      const bool is_code = columns_[i].example.find_first_of("0123456789") != std::string::npos;
      if (!columns_[i].has_text() || is_code || i == plan_.id) continue;
      plan_.word = i;
      return Doubt(
          StrCat("both ", plan_.Label(i), " and ", plan_.Label(word), " could be the word"));
    }
  }

  void ChooseWord() {
    if (plan_.id && use_ == TableUse::kDelete) return;
    plan_.word = ChooseByName("word", MatchWordName, &ColumnSample::has_text, plan_.weight);
    if (plan_.word) return CheckPartlyNamedWord(*plan_.word);
    if (plan_.id && use_ == TableUse::kIncrement) return;
    if (columns_.size() == 1 || (columns_.size() == 2 && plan_.weight)) {
      plan_.word = columns_.size() == 2 && plan_.weight == 0 ? 1 : 0;
      return;
    }
    std::vector<size_t> texts = Select([](const auto& one) { return one.has_text(); });
    size_t most_distinct = 0;
    for (const size_t i : texts) most_distinct = std::max(most_distinct, columns_[i].distinct);
    const auto varied = std::ranges::find_if(texts, [&](size_t i) {
      return columns_[i].distinct * 2 > most_distinct && !IsFigure(columns_[i].example);
    });
    plan_.word = varied != texts.end() ? *varied : texts.empty() ? 0 : texts[0];

    std::vector<size_t> counts = Select([](const ColumnSample& one) {
      return one.has_counts() && (one.distinct > 1 || one.example != "0");
    });
    std::erase(counts, plan_.word);
    std::erase(counts, plan_.id);
    const bool needs_weight = !plan_.weight && fields_.weight.empty() && !counts.empty();
    const auto likeliest = std::ranges::find_if(
        counts, [this](size_t i) { return !NamesOtherNumbers(columns_[i].name); });
    if (needs_weight && likeliest != counts.end() && (counts.size() == 1 || plan_.shape.has_header))
      plan_.weight = *likeliest;
    const TableShape& shape = plan_.shape;
    // A number before the word, with no header above it, is as likely an id or a rank.
    const bool is_pair = columns_.size() == 2 && needs_weight &&
                         !NamesOtherNumbers(columns_[counts[0]].name) &&
                         (shape.has_header || (plan_.word == 0 && shape.is_regular));
    const bool is_labeled = !needs_weight && (shape.has_header || !fields_.weight.empty());
    if (texts.size() == 1 && (is_pair || is_labeled)) return;
    Doubt(shape.has_header ? "no column has a usual name for words"
                           : "the table has no header with a usual name for words");
  }

  TablePlan& plan_;
  const std::vector<ColumnSample>& columns_;
  const RecordRules& fields_;
  const TableUse use_;
};

}  // namespace

std::string TablePlan::Label(size_t index) const {
  const std::string& name = shape.columns[index].name;
  return name.empty() ? StrCat("column ", index + 1) : StrCat("'", Excerpt(name), "'");
}

bool TablePlan::Reads(size_t index) const {
  const auto has = [index](const std::vector<NamedColumn>& columns) {
    return std::ranges::count(columns, index, &NamedColumn::index) > 0;
  };
  return index == word || index == weight || index == id || has(joined) || has(id_parts) ||
         std::ranges::any_of(members, has);
}

std::vector<size_t> TablePlan::Unused() const {
  std::vector<size_t> unused;
  for (size_t i = 0; i < shape.columns.size(); ++i) {
    const bool is_empty = shape.columns[i].filled == 0 && shape.columns[i].name.empty();
    if (!is_empty && !Reads(i)) unused.push_back(i);
  }
  return unused;
}

std::string TablePlan::ListColumns() const {
  constexpr size_t kListedMax = 50;
  std::vector<std::string> listed;
  for (size_t i = 0; i < std::min(shape.columns.size(), kListedMax); ++i) {
    const ColumnSample& column = shape.columns[i];
    listed.push_back(StrCat(i + 1, column.name.empty() ? "" : " ", Excerpt(column.name), " (",
                            Excerpt(column.example), ")"));
  }
  if (shape.columns.size() > kListedMax) listed.emplace_back("...");
  return StrJoin(listed, ", ");
}

TablePlan PlanTable(TableShape shape, std::string_view sample, const RecordRules& fields,
                    TableUse use, bool is_workbook) {
  TablePlan plan{.shape = std::move(shape), .fields = fields, .is_workbook = is_workbook};
  Planner planner(&plan, use);
  planner.ChooseColumns();
  planner.SampleWeights(sample);
  return plan;
}

}  // namespace trifecta
