#include "storage/record/stale_parts.h"

#include <algorithm>
#include <cassert>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/details.h"
#include "storage/base/origin.h"
#include "storage/record/unsourced_edits.h"

namespace trifecta {

void DropStaleParts(const Fields& fields, const Item& current, Item* item) {
  assert(current.id == item->id && !current.text.empty());
  if (item->text == current.text && item->aliases == current.aliases &&
      item->tags == current.tags && item->HasSame(kDetailsMember, current))
    return;
  const HiddenScalars hidden(RecordOf(current), PathSet(fields.hidden));
  if (hidden.Include(item->text)) item->text = current.text;
  std::erase_if(item->aliases, [&](const std::string& alias) {
    return std::ranges::count(current.aliases, alias) == 0 && hidden.Include(alias);
  });
  std::erase_if(item->tags, [&](const std::string& tag) {
    return std::ranges::count(current.tags, tag) == 0 &&
           (fields.IsExact(tag) || hidden.Include(tag.substr(tag.find('=') + 1)));
  });
  const std::vector<DetailView> kept = DetailsOf(current);
  const auto is_stale = [&](const Detail& one) {
    return std::ranges::count(kept, one.text, &DetailView::text) == 0 &&
           (hidden.Include(one.text) ||
            (AnyCovers(fields.hidden, one.name) &&
             std::ranges::count(kept, one.name, &DetailView::name) == 0));
  };
  std::vector<Detail> details = CopyOfDetails(*item);
  if (std::erase_if(details, is_stale) > 0) SetDetails(std::move(details), item);
}

}  // namespace trifecta
