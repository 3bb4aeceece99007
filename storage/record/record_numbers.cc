#include "storage/record/record_numbers.h"

#include <algorithm>
#include <cassert>
#include <forward_list>
#include <string>
#include <utility>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/json/json_source.h"
#include "storage/record/cell_list.h"

namespace trifecta {
namespace {

constexpr size_t kNumberDepthMax = 8, kNumberExampleBytes = 40;

class RecordNumbers {
 public:
  RecordNumbers(const Record& record, const RecordRules& fields, const NoteSink& note,
                ItemObject* entry)
      : record_(record), fields_(fields), note_(note), entry_(*entry) {}

  void Set() {
    const std::vector<RecordField>& parts = record_.members[kNumbersMember];
    values_.reserve(parts.size());
    for (const RecordField& field : parts) {
      if (!field.content.empty() && field.problem.ok()) ReadField(field);
    }
    // The names that the fields list get room first.
    for (size_t i = 0; i < objects_.size(); ++i) ReadLeaves(objects_[i]);
    std::string encoded = EncodeNumbers(std::move(values_));
    if (encoded.size() > kNumberListBytesMax) encoded = WithoutOverlongLists(encoded);
    if (encoded.size() > kItemNumberBytesMax) encoded = NumbersThatFit(encoded);
    entry_.item.set_field(kNumbersMember.number, encoded);
  }

 private:
  struct Object {
    std::string_view name, json;
    size_t depth;
  };

  void ReadField(const RecordField& field) {
    // A header may differ from the path in its letter case.
    name_ = FindName(fields_.members[kNumbersMember], field.name);
    if (name_.empty()) name_ = field.name;
    if (record_.is_json || field.is_json) return ReadJson(field.content, 0);
    const std::string_view cell = Trim(field.content);
    if (cell.empty()) return;
    auto list = cell.find_first_of("[{") == 0 ? TextsOfArrayCell(cell) : std::nullopt;
    // Beside a number that has the separator, such as 9,50, a list cannot be told.
    const std::string& separator = fields_.list_separator;
    if (!list && !separator.empty() && separator.find_first_of(" ,./-:") == std::string::npos)
      list = SplitCell(cell, separator);
    if (!list || !list->ok()) return Read(cell, false);
    for (const std::string& one : **list) Read(one, false);
  }

  void ReadJson(std::string_view json, size_t depth) {
    if (depth > kNumberDepthMax || json == "null" || json == "\"\"") return;
    if (json.starts_with('[')) {
      for (const std::string_view part : JsonParts(json)) ReadJson(part, depth + 1);
    } else if (!json.starts_with('{') || TextsOfJson(json).ok()) {
      Read(json, true);
    } else if (fields_.gives_leaves && fields_.IsExact(name_)) {
      objects_.push_back({name_, json, depth});
    }
  }

  void ReadLeaves(Object object) {
    for (const MemberText& member : MembersOf(object.json)) {
      name_ = leaf_names_.emplace_front(StrCat(object.name, '.', member.name));
      if (fields_.HasLeafNumber(name_)) ReadJson(member.value, object.depth + 1);
    }
  }

  void Read(std::string_view text, bool is_json) {
    const char usual = record_.is_json ? '.' : fields_.decimal;
    const auto read_by = [&](const NumberStyle& style) {
      return (is_json ? NumberOfJson : NumberOfCell)(text, style, usual);
    };
    ReadNumber read = read_by(fields_.styles[name_]);
    if (const NumberStyle* const own = fields_.file_styles.Find(name_)) {
      const std::optional<double> by_fields = std::exchange(read, read_by(*own)).value;
      if (read.value != by_fields && std::ranges::count(entry_.restyled_numbers, name_) == 0)
        entry_.restyled_numbers.emplace_back(name_);
    }
    if (read.value) Add(*read.value);
    if ((!read.value || read.doubt != ReadNumber::kNone) && !(is_json && IsFacet()))
      NoteDoubt(is_json && text.starts_with('"') ? text.substr(1, text.size() - 2) : text, read);
  }

  // Algolia's routes read each facet as a number too, although most facets are texts.
  bool IsFacet() const {
    return !FindName(fields_.tags(), name_).empty() || fields_.IsExact(name_);
  }

  void Add(double value) {
    if (std::find(names_.rbegin(), names_.rend(), name_) == names_.rend()) {
      if (const Status valid = ValidateNumberName(name_); !valid.ok())
        return NoteLoss(valid.message() + "; other numbers are skipped");
      if (names_.size() == kItemNumbersMax) {
        return NoteLoss(
            StrCat("an item has at most ", names_.size(), " numbers; further ones are skipped"));
      }
      names_.push_back(name_);
    }
    values_.push_back({name_, {value, value}});
  }

  std::string WithoutOverlongLists(std::string_view encoded) {
    std::vector<NamedNumber> numbers = NumbersIn(encoded);
    std::erase_if(numbers, [this](const NamedNumber& one) {
      if (one.inner.size() <= kNumberListBytesMax) return false;
      name_ = one.name;
      NoteLoss(StrCat("the values of a number take at most ", kNumberListBytesMax, " bytes, so '",
                      name_, "' is skipped where its list is longer"));
      return true;
    });
    return EncodeNumbers(std::move(numbers));
  }

  // Drops whole names. The earlier ones get room first.
  std::string NumbersThatFit(std::string_view encoded) {
    const std::vector<NamedNumber> all = NumbersIn(encoded);
    std::vector<NamedNumber> kept;
    size_t room = kItemNumberBytesMax;
    for (const std::string_view name : names_) {
      const auto one = std::ranges::lower_bound(all, name, {}, &NamedNumber::name);
      if (one == all.end() || one->name != name) continue;
      if (const size_t bytes = EncodeNumbers({*one}).size(); bytes <= room) {
        room -= bytes;
        kept.push_back(*one);
        continue;
      }
      name_ = name;
      NoteLoss(StrCat("the numbers of an item take at most ", kItemNumberBytesMax,
                      " bytes; further ones are skipped"));
    }
    return EncodeNumbers(std::move(kept));
  }

  // Nobody has asked for the number of an index's facet, so its loss must not fail a write.
  void NoteLoss(std::string sentence) const {
    note_(Finding::OfRole(std::move(sentence), kNumbersMember.name,
                          fields_.IsExact(name_) ? Finding::kRemark : Finding::kLoss));
  }

  void NoteDoubt(std::string_view text, const ReadNumber& read) {
    std::string sentence = StrCat('\'', name_, "' ");
    if (read.doubt == ReadNumber::kMark) {
      StrAppend(&sentence, "has numbers such as 1.299 or 1,299, whose mark may separate ",
                "thousands; if it always does, add ",
                NumberStyle{NumberStyle::kNeither}.SettingFor(name_), " to the fields");
    } else if (read.doubt == ReadNumber::kOrderOfDate) {
      StrAppend(&sentence, "gives no number where a date such as 03/04/2027 may have its day or ",
                "its month first; write 2027-04-03, or add ",
                NumberStyle{.dates = NumberStyle::kDayFirst}.SettingFor(name_),
                R"( or "mdy" to the fields)");
    } else {
      sentence += "gives no number where it is not one amount or date, such as $4.99 or 2027-01-31";
    }
    // Where a point is the decimal mark, a comma before three digits separates thousands.
    const bool has_two_readings =
        !IsFacet() &&
        (read.doubt == ReadNumber::kOrderOfDate ||
         (read.doubt == ReadNumber::kMark &&
          text.find_first_of(StrCat('.', record_.is_json ? '.' : fields_.decimal)) < text.size()));
    note_({std::move(sentence),
           has_two_readings ? Finding::kAmbiguity : Finding::kRemark,
           {},
           kNumbersMember.name,
           std::string(name_)});
    if (!read.value)
      entry_.unread_numbers.emplace_back(name_, FirstBytesOf(text, kNumberExampleBytes));
  }

  const Record& record_;
  const RecordRules& fields_;
  const NoteSink& note_;
  ItemObject& entry_;
  std::string_view name_;  // that is being read
  std::vector<std::string_view> names_;
  std::vector<NamedNumber> values_;  // each has one
  std::vector<Object> objects_;      // whose leaves are numbers
  std::forward_list<std::string> leaf_names_;
};

}  // namespace

void SetRecordNumbers(const Record& record, const RecordRules& fields, const NoteSink& note,
                      ItemObject* entry) {
  assert(entry->unread_numbers.empty() && entry->restyled_numbers.empty());
  RecordNumbers(record, fields, note, entry).Set();
}

}  // namespace trifecta
