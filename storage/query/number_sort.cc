#include "storage/query/number_sort.h"

#include <algorithm>
#include <cassert>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/key.h"

namespace trifecta::storage {

SortedNumbers NumberSort::NumbersOf(std::string_view field) const {
  assert(names.size() <= kSortNamesMax);
  SortedNumbers numbers{};
  for (size_t i = 0; i < names.size(); ++i)
    numbers[i] = names[i].Orient(FindNumber(field, names[i].name).span);
  return numbers;
}

SortedPlace NumberSort::PlaceOf(std::string_view id, uint64_t weight, std::string_view body) const {
  return {NumbersOf(ItemView(id, body).numbers()),
          Cursor::At({0, weight, TextLengthOf(id, body), id})};
}

void NumberSort::Select(Page* items) const {
  std::vector<std::pair<SortedPlace, size_t>> places;
  for (size_t i = 0; i < items->size(); ++i) {
    const WordState& state = items->state(i);
    SortedPlace place = PlaceOf(TextOf(items->word(i)), state.weight, state.value.bytes());
    if (!after || *after < place) places.emplace_back(std::move(place), i);
  }
  std::ranges::sort(places, [](const auto& a, const auto& b) { return a.first < b.first; });
  Page page;
  for (size_t i = 0; i < std::min(limit, places.size()); ++i)
    page.AddFrom(*items, places[i].second);
  *items = std::move(page);
}

}  // namespace trifecta::storage
