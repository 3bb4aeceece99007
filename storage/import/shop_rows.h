// Which records of a shop's export are no products that the shop shows: drafts, the rows of
// variants and images, and translations.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "storage/format/csv_reader.h"
#include "storage/import/record_sample.h"
#include "storage/import/table_plan.h"

namespace trifecta {

// Only a known export's drafts are omitted. If another private column has a few values, of which
// one is such as "draft", this says so. `source` may be null.
Finding FindUnpublished(const RecordSample& sample, const SampledColumn& column,
                        const KnownExport* source);

// Knows WooCommerce by its cells, which are English under any headers. If the table is such an
// export, this sets the source of `plan` and its columns.
bool FindTranslatedExport(TablePlan* plan);

// Takes the records of one input, in their order. Each omission has a note. One thread.
class ShopRows {
 public:
  // For JSON, whose first objects tell the export.
  ShopRows() = default;
  explicit ShopRows(const TablePlan& plan);

  // These two come before the conversion. `json` is valid.
  bool OmitsRow(const CsvRow& row, const Fields& fields, const NoteSink& note);
  bool OmitsObject(std::string_view json, const Fields& fields, const NoteSink& note);
  // After it: whether the item has no text, and belongs to the product above.
  bool OmitsVariant(const Item& item, const NoteSink& note);

 private:
  // Returns the cell or member of that name; empty if there is none.
  using Cells = std::function<std::string_view(std::string_view name)>;

  bool Omits(const Cells& cell, const Fields& fields, bool is_json, const NoteSink& note);

  const KnownExport* source_ = nullptr;
  std::map<std::string_view, size_t> indexes_;  // of the columns that `source_` names
  size_t objects_ = 0;
  std::set<std::string, std::less<>> drafts_;  // as their variants name them
  std::string previous_id_;                    // of the last item with a text
  bool follows_draft_ = false, has_default_store_ = false;
};

}  // namespace trifecta
