#include "storage/search/pins.h"

#include <algorithm>
#include <utility>

#include "storage/base/item.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/base/word_head.h"
#include "storage/match/fold_table.h"

namespace trifecta::storage {
namespace {

// Keeps one space between words, and none around them.
std::string WithSingleSpaces(std::string_view text) {
  std::string kept;
  for (const char byte : text) {
    if (byte != ' ' || (!kept.empty() && kept.back() != ' ')) kept += byte;
  }
  if (kept.ends_with(' ')) kept.pop_back();
  return kept;
}

std::string KeyOfPin(std::string_view query) { return WithSingleSpaces(Fold(query)); }

Status ValidatePin(std::span<const std::string> group) {
  if (group.size() < 2 || group.size() > 1 + kPinIdsMax)
    return InvalidArgument(StrCat("expected a query and 1 to ", kPinIdsMax, " ids"));
  TRIFECTA_RETURN_IF_ERROR(ValidatePrefix(group[0]).WithContext("query"));
  if (KeyOfPin(group[0]).empty()) return InvalidArgument("the query is empty");
  for (const std::string& id : group.subspan(1))
    TRIFECTA_RETURN_IF_ERROR(ValidateItemId(id).WithContext("ids"));
  return Status::Ok();
}

}  // namespace

Result<std::shared_ptr<const Pins>> Pins::Compile(Groups groups) {
  auto pins = std::make_shared<Pins>();
  size_t bytes = 0;
  for (size_t group = 0; group < groups.size(); ++group) {
    for (const std::string& member : groups[group]) bytes += member.size();
    if (bytes > kRuleBytesMax) {
      return Status(StatusCode::kTooLarge,
                    StrCat("the pins exceed the limit of ", kRuleBytesMax, " bytes; remove some"));
    }
    if (const Status valid = ValidatePin(groups[group]); !valid.ok())
      return Status(StatusCode::kInvalidCollection,
                    StrCat("pin ", group + 1, ": ", valid.message()));
    const std::string key = KeyOfPin(groups[group][0]);
    pins->pins_.push_back({WordHead(key), key, group});
  }
  std::ranges::sort(pins->pins_, {}, &Pin::key);
  pins->groups_ = std::move(groups);
  return std::shared_ptr<const Pins>(std::move(pins));
}

std::span<const std::string> Pins::For(std::string_view query) const {
  constexpr size_t kBeginningCharactersMin = 3;
  const std::string key = KeyOfPin(query);
  const auto first =
      std::ranges::partition_point(pins_, [&key, head = WordHead(key)](const Pin& pin) {
        return pin.head != head ? pin.head < head : pin.key < key;
      });
  if (first == pins_.end() || !first->key.starts_with(key)) return {};
  // Folding drops accents, but also splits Korean syllables.
  const bool may_begin = std::min(CountCharacters(key), CountCharacters(WithSingleSpaces(query))) >=
                         kBeginningCharactersMin;
  const auto end = std::find_if_not(first, pins_.end(), [&](const Pin& pin) {
    return may_begin ? pin.key.starts_with(key) : pin.key == key;
  });
  if (first == end) return {};
  return std::span(groups_[std::ranges::min_element(first, end, {}, &Pin::group)->group])
      .subspan(1);
}

}  // namespace trifecta::storage
