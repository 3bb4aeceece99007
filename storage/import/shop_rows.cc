#include "storage/import/shop_rows.h"

#include <algorithm>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"

namespace trifecta {
namespace {

constexpr std::string_view kShopIdName = "ID", kShopSkuName = "SKU";

// An owner who filters by a state wants its records. Tables never had that choice for the usual
// states, so such a tag must not publish their drafts now.
bool IsLeftToFilters(const KnownExport::State& state, const Fields& fields, bool is_json) {
  return (is_json || state.drafts != kUsualDraftStates) &&
         std::ranges::any_of(fields.tags(), [&state](std::string_view tag) {
           return IsSameName(FieldPath(kTagsMember, tag), state.column);
         });
}

}  // namespace

Finding FindUnpublished(const RecordSample& sample, const SampledColumn& column,
                        const KnownExport* source) {
  constexpr size_t kStatesMax = 8, kFlagsMax = 3;
  const auto is_it = [&column](const auto& state) {
    return IsSameName(state.column, column.field);
  };
  if (source != nullptr && std::ranges::any_of(source->states, is_it)) return {};
  // Shops also write 1, 0 and -1.
  const bool is_flag = column.unpublished.ends_with("-1");
  if (column.CountDistinct() > (is_flag ? kFlagsMax : kStatesMax) ||
      (is_flag && std::ranges::count(column.examples, "1") == 0))
    return {};
  return {
      StrCat('\'', column.field, "' is '", column.unpublished, "' in ", column.unpublished_count,
             " of ", sample.is_partial ? "the first " : "", sample.size(),
             " records, which visitors would find too; remove them from the file, or give that "
             "column a role"),
      Finding::kRemark,
      Finding::kUnpublished,
      kTagsMember.name,
      column.field,
      std::string(column.unpublished)};
}

bool FindTranslatedExport(TablePlan* plan) {
  constexpr size_t kPublishedMin = 4,
                   kPublishedMax = 5;  // a later release added a column before it
  const std::vector<ColumnSample>& columns = plan->shape.columns;
  const auto is_one_of = [&columns](size_t index, std::string_view values) {
    const std::string_view cell =
        index < columns.size() ? std::string_view(columns[index].example) : "";
    return values.find(StrCat('|', cell.substr(0, cell.find(',')), '|')) < values.size();
  };
  if (!is_one_of(1, "|simple|variable|variation|grouped|external|") &&
      (columns.empty() || columns[0].name != kShopIdName))
    return false;
  for (size_t published = kPublishedMin; published <= kPublishedMax; ++published) {
    if (!is_one_of(published, "|1|0|-1|'-1|") ||
        !is_one_of(published + 2, "|visible|catalog|search|hidden|"))
      continue;
    plan->source =
        FindKnownExport([](auto name) { return name == "Name" || name == "Regular price"; });
    plan->source_columns = {{kShopIdName, 0},
                            {kShopSkuName, 2},
                            {"Published", published},
                            {"Visibility in catalog", published + 2}};
    for (size_t i = 0; i < columns.size(); ++i) {
      if (columns[i].example.starts_with("id:"))
        plan->source_columns.try_emplace(plan->source->parent, i);
    }
    return true;
  }
  return false;
}

ShopRows::ShopRows(const TablePlan& plan) : source_(plan.source), indexes_(plan.source_columns) {
  if (source_ == nullptr) return;
  std::vector<std::string_view> names = {source_->parent, source_->store, kShopIdName,
                                         kShopSkuName};
  for (const KnownExport::State& state : source_->states) names.push_back(state.column);
  for (const std::string_view name : names) {
    for (size_t i = 0; i < plan.shape.columns.size() && !name.empty(); ++i) {
      if (IsSameName(name, plan.shape.columns[i].name)) indexes_[name] = i;
    }
  }
}

bool ShopRows::OmitsRow(const CsvRow& row, const Fields& fields, const NoteSink& note) {
  if (source_ == nullptr) return false;
  const auto cell = [&](std::string_view name) {
    const auto found = indexes_.find(name);
    return found != indexes_.end() && found->second < row.cells.size() ? row.cells[found->second]
                                                                       : std::string_view();
  };
  return Omits(cell, fields, false, note);
}

bool ShopRows::OmitsObject(std::string_view json, const Fields& fields, const NoteSink& note) {
  constexpr size_t kExaminedObjects = 100;
  const bool is_shop = source_ != nullptr && !source_->states[0].column.empty();
  if (!is_shop && objects_ == kExaminedObjects) return false;
  const std::vector<MemberText> members = MembersOf(json);
  const auto find = [&members](std::string_view name) {
    return std::ranges::find_if(members,
                                [name](const auto& one) { return IsSameName(one.name, name); });
  };
  if (!is_shop) {
    ++objects_;
    source_ = FindKnownExport([&](std::string_view name) { return find(name) != members.end(); });
  }
  const auto cell = [&](std::string_view name) {
    const auto found = find(name);
    if (name.empty() || found == members.end() || found->value == "null") return std::string_view();
    return found->value.starts_with('"') ? found->value.substr(1, found->value.size() - 2)
                                         : found->value;
  };
  return source_ != nullptr && Omits(cell, fields, true, note);
}

bool ShopRows::Omits(const Cells& cell, const Fields& fields, bool is_json, const NoteSink& note) {
  const bool is_default = cell(source_->store).empty();
  has_default_store_ |= is_default;
  if (!is_default && has_default_store_) {
    note({"this row translates a product for one store view, and is skipped, like any others"});
    return true;
  }
  const auto is_draft = [&](const KnownExport::State& state) {
    const std::string_view value = cell(state.column);
    return !value.empty() &&
           state.drafts.find(StrCat('|', LowerCase(value), '|')) < state.drafts.size() &&
           !IsLeftToFilters(state, fields, is_json);
  };
  if (!drafts_.contains(cell(source_->parent)) && std::ranges::none_of(source_->states, is_draft))
    return false;
  if (!source_->parent.empty()) {
    if (!cell(kShopIdName).empty()) drafts_.insert(StrCat("id:", cell(kShopIdName)));
    if (!cell(kShopSkuName).empty()) drafts_.emplace(cell(kShopSkuName));
  }
  note({StrCat("this ", source_->name,
               " product is a draft or not published, and is skipped, like any others")});
  return follows_draft_ = true;
}

bool ShopRows::OmitsVariant(const Item& item, const NoteSink& note) {
  if (!item.text.empty()) {
    previous_id_ = item.id;
    return follows_draft_ = false;
  }
  if (follows_draft_) return true;
  if (source_ != nullptr && source_->has_bare_variants && !previous_id_.empty()) {
    note({"this row is a variant without a text, and is skipped, like any others"});
    return true;
  }
  // Shops export a product's variants and images this way.
  if (item.id.empty() || item.id != previous_id_) return false;
  note({"this row repeats the previous id without a text, and is skipped, like any others"});
  return true;
}

}  // namespace trifecta
