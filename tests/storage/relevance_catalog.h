// A few items in a store's index, and their results as one string.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/query/ranker.h"
#include "tests/storage/item_model.h"

namespace trifecta::storage {

inline std::string Bracketed(std::span<const std::string_view> pieces) {
  std::string shown;
  for (size_t i = 0; i < pieces.size(); ++i)
    shown += i % 2 == 1 ? StrCat("[", pieces[i], "]") : std::string(pieces[i]);
  return shown;
}

class RelevanceCatalog {
 public:
  struct Row {
    std::string text;
    uint64_t weight = 0;
    std::vector<std::string> aliases{}, tags{};
    std::string details{};
    std::vector<Detail> named{};
  };

  RelevanceCatalog(std::initializer_list<Row> rows) {
    test::EntryMap entries;
    for (const Row& row : rows) {
      const std::string id = StrCat(entries.size());
      Item item{id, row.text, row.aliases, row.tags};
      item.Set(kDetailsMember, {row.details});
      if (!row.named.empty()) SetDetails(row.named, &item);
      entries[ItemLead() + id] = ItemState(1, row.weight, item);
    }
    REQUIRE(test::WriteAll(&model_.store(), entries).ok());
    REQUIRE(model_.store().Checkpoint().ok());
  }

  // The results, with their highlights in brackets and their missing terms after a minus.
  std::string Find(std::string_view typed, size_t limit = 10) {
    const auto query = *ItemQuery::Parse(typed, filters, options);
    Page page;
    const SearchPlan plan{ItemLead(), TermQuery{query, {typos}, tier_max}, {}, limit, true,
                          deadline};
    if (const Status status = model_.store().Search(plan, &page); !status.ok())
      return std::string(StatusCodeName(status.code()));
    ItemMatcher matcher(query.get(), typos);
    std::string shown;
    for (size_t i = 0; i < page.size(); ++i) {
      shown += i > 0 ? "; " : "";
      const ItemView item(TextOf(page.word(i)), page.state(i).value.bytes());
      shown += Bracketed(matcher.Highlight(item, page.grading(i), page.marks(i)));
      if (!item.field(kDetailNamesField).empty()) {
        matcher.HighlightEachDetail(item, page.marks(i), [&](std::string_view name, auto pieces) {
          StrAppend(&shown, " / ", name, "=", Bracketed(pieces));
        });
      } else if (const auto all = matcher.HighlightDetails(item, page.marks(i)); !all.empty()) {
        StrAppend(&shown, " / ", Bracketed(all));
      }
      for (const std::string_view term : matcher.Missing(page.marks(i)))
        StrAppend(&shown, " -", term);
    }
    return shown;
  }

  std::optional<RelevanceOptions> options = RelevanceOptions();
  std::vector<Clause> filters;
  unsigned typos = 2, tier_max = kQueryErrorsMax;
  Deadline::Limits deadline;

 private:
  ItemModel model_{1, 1, 1 << 20};
};

}  // namespace trifecta::storage
