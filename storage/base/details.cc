#include "storage/base/details.h"

#include <algorithm>
#include <cassert>
#include <map>

#include "storage/base/coding.h"
#include "storage/base/text.h"

namespace trifecta {
namespace {

// Below the length of a detail. DO NOT CHANGE.
enum DetailFlag : uint8_t { kIsPrivateDetail = 1, kContinuesName = 2 };
constexpr unsigned kDetailFlagBits = 2;

// Keeps the order of the names, and of the details of each.
void GroupByName(std::vector<Detail>* details) {
  constexpr size_t kFewDetails = 16;
  const auto is_apart = [details](const Detail& one) {
    const Detail* const first = details->data();
    return &one != first && (&one)[-1].name != one.name &&
           std::ranges::find(first, &one, one.name, &Detail::name) != &one;
  };
  if (details->size() <= kFewDetails && std::ranges::none_of(*details, is_apart)) return;
  std::map<std::string, size_t> places;
  for (const Detail& one : *details) places.try_emplace(one.name, places.size());
  std::ranges::stable_sort(*details, {}, [&](const Detail& one) { return places.at(one.name); });
}

}  // namespace

void ReadDetails(std::string_view joined, std::string_view names,
                 std::vector<DetailView>* details) {
  details->clear();
  if (joined.empty()) return;
  Decoder from(names);
  size_t begin = 0;
  while (!from.empty() && from.ok() && begin < joined.size()) {
    const uint64_t head = from.Varint(), bytes = head >> kDetailFlagBits;
    const bool continues = (head & kContinuesName) != 0 && begin > 0;
    if (bytes == 0 || bytes > joined.size() - begin || (begin > 0 && joined[begin - 1] != ' '))
      break;
    details->push_back({continues ? details->back().name : from.LengthPrefixed(),
                        joined.substr(begin, bytes), (head & kIsPrivateDetail) != 0});
    begin += bytes + 1;
  }
  if (!from.ok() || !from.empty() || begin != joined.size() + 1)
    details->assign(1, {{}, joined, !names.empty()});
}

std::vector<Detail> CopyOfDetails(const Item& item) {
  std::vector<Detail> details;
  for (const auto& [name, text, is_private] : DetailsOf(item))
    details.push_back({std::string(name), std::string(text), is_private});
  return details;
}

std::vector<std::string_view> PrivateNamesOf(std::span<const DetailView> details) {
  std::vector<std::string_view> names;
  for (const DetailView& one : details) {
    if (one.is_private && (names.empty() || names.back() != one.name)) names.push_back(one.name);
  }
  return names;
}

void SetDetails(std::vector<Detail> details, Item* item) {
  GroupByName(&details);
  for (auto first = details.begin(); first != details.end();) {
    const auto end = std::find_if(first, details.end(),
                                  [first](const Detail& one) { return one.name != first->name; });
    const bool is_private = std::ranges::any_of(first, end, &Detail::is_private);
    for (; first != end; ++first) first->is_private = is_private;
  }
  std::erase_if(details, [](const Detail& one) { return one.text.empty(); });
  std::string joined, names;
  for (const Detail& one : details) {
    const bool continues = !joined.empty() && (&one)[-1].name == one.name;
    StrAppend(&joined, joined.empty() ? "" : " ", one.text);
    PutVarint(&names, one.text.size() << kDetailFlagBits | (continues ? kContinuesName : 0) |
                          (one.is_private ? kIsPrivateDetail : 0));
    if (!continues) PutBytes(&names, one.name);
  }
  if (details.size() == 1 && details[0].name.empty() && !details[0].is_private) names.clear();
  item->set_field(kDetailsMember.number, joined);
  item->set_field(kDetailNamesField, names);
  assert(DetailsOf(*item).size() == details.size());
}

}  // namespace trifecta
