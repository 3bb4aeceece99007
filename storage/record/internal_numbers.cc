#include "storage/record/internal_numbers.h"

#include <algorithm>
#include <bit>
#include <cassert>
#include <cmath>
#include <forward_list>
#include <optional>
#include <utility>
#include <vector>

#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/item_group.h"

namespace trifecta {
namespace {

// Collects the JSON numbers and booleans of a record, by their paths.
class UndeclaredNumbers {
 public:
  explicit UndeclaredNumbers(const RecordRules& fields) : fields_(fields) {
    values_.reserve(kUsualNumbers);
  }

  void Read(std::string_view json, size_t depth = 0) {
    constexpr size_t kDepthMax = 16;
    if (json.empty() || json[0] == '"' || json[0] == 'n') return;
    if (json[0] != '[' && json[0] != '{') return Add(json);
    if (depth == kDepthMax) return void(is_cut_ = true);
    if (json[0] == '[') {
      for (const std::string_view part : JsonParts(json)) Read(part, depth + 1);
      return;
    }
    const size_t outer = path_.size();
    for (const MemberText& member : MembersOf(json)) {
      path_.append(depth == 0 ? "" : ".").append(member.name);
      Read(member.value, depth + 1);
      path_.resize(outer);
    }
  }

  bool is_cut() const { return is_cut_; }
  // Valid as long as this object.
  std::vector<NamedNumber> Take() { return std::move(values_); }

 private:
  static constexpr size_t kUsualNumbers = 16;

  void Add(std::string_view json) {
    const std::optional<double> value = json == "true"    ? 1
                                        : json == "false" ? 0
                                                          : ParseDecimal<double>(json);
    if (!value || !std::isfinite(*value)) return;
    if (names_.empty() || std::string_view(names_.front()).substr(1) != path_) {
      if (fields_.Declares(path_)) return;
      std::string name = UndeclaredNumberName(path_);
      if (name.empty()) return void(is_cut_ = true);
      names_.push_front(std::move(name));
    }
    values_.push_back({names_.front(), {*value, *value}});
  }

  const RecordRules& fields_;
  std::string path_;
  std::forward_list<std::string> names_;
  std::vector<NamedNumber> values_;  // each has one
  bool is_cut_ = false;
};

// Drops whole names until the rest fits. The group stays first, and then the shortest lists. Hidden
// paths get only what is left, so that they change nothing for search keys.
std::string NumbersThatFit(std::string_view all, size_t room, const RecordRules& fields) {
  std::vector<NamedNumber> numbers = NumbersIn(all);
  std::ranges::stable_sort(numbers, {}, [&fields](const NamedNumber& one) {
    return std::pair(
        one.name[0] != kGroupNumberMark && AnyOverlaps(fields.hidden, one.name.substr(1)),
        one.inner.size());
  });
  std::erase_if(numbers, [&room](const NamedNumber& one) {
    const size_t bytes = EncodeNumbers({one}).size();
    if (bytes > room || one.inner.size() > kNumberListBytesMax) return true;
    room -= bytes;
    return false;
  });
  return EncodeNumbers(std::move(numbers));
}

}  // namespace

void SetInternalNumbers(const RecordRules& fields, Item* item) {
  item->set_field(kInternalNumbersField, "");
  if (!fields.has_internal_numbers()) return;
  UndeclaredNumbers undeclared(fields);
  const std::string_view record = RecordOf(*item).empty() ? item->value : RecordOf(*item);
  if (fields.all_numbers && record.starts_with('{')) undeclared.Read(record);
  std::vector<NamedNumber> numbers = undeclared.Take();
  std::optional<Grouping> grouping;
  if (!fields.group.empty()) grouping = GroupingBy(Grouping::kMember, fields.group);
  if (size_t steps = 0; grouping && !grouping->column.empty()) {
    // Without a mark, these bytes read as an item that has only the value.
    const auto hash = std::bit_cast<double>(grouping->Of({item->id, item->value}, &steps));
    numbers.push_back({grouping->column, {hash, hash}});
  }
  const std::string all = EncodeNumbers(std::move(numbers));
  const size_t used = BodyBytesOf(*item) + kOriginSlackBytes,
               room = std::min(
                   kItemBodyBytesMax - std::min(used, kItemBodyBytesMax),
                   kItemNumberBytesMax -
                       std::min(item->field(kNumbersMember.number).size(), kItemNumberBytesMax));
  const std::string kept =
      all.size() <= std::min(room, kNumberListBytesMax) ? all : NumbersThatFit(all, room, fields);
  const bool is_cut = undeclared.is_cut() || kept.size() < all.size();
  constexpr size_t kFramingBytes = 3;
  if ((is_cut || !kept.empty()) && BodyBytesOf(*item) + kFramingBytes <= kItemBodyBytesMax)
    item->set_field(kInternalNumbersField,
                    (is_cut ? kCutInternalNumbers : kAllInternalNumbers) + kept);
  assert(kept.empty() || BodyBytesOf(*item) <= kItemBodyBytesMax);
}

std::string UndeclaredNumberName(std::string_view path) {
  if (path.size() >= kNumberNameBytesMax || !ValidateNumberName(path).ok()) return "";
  return StrCat(kUndeclaredNumberMark, path);
}

}  // namespace trifecta
