#include "storage/record/detail_fit.h"

#include <algorithm>
#include <cassert>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/origin.h"
#include "storage/base/text.h"
#include "storage/record/cell_list.h"

namespace trifecta {
namespace {

// What is left of the three limits: for the texts, for their names, and for both in the body.
class DetailRoom {
 public:
  explicit DetailRoom(size_t room) : body_(room) {}

  // The longest text that still fits under this name.
  size_t For(std::string_view name) const {
    const size_t head = HeadOf(name);
    if (head > names_ || head >= body_ || texts_ == 0) return 0;
    return std::min(texts_, body_ - head) - 1;
  }
  // The name must outlive this object.
  void Take(std::string_view name, size_t bytes) {
    assert(bytes <= For(name));
    const size_t head = HeadOf(name);
    texts_ -= bytes + 1;
    names_ -= head;
    body_ -= head + bytes + 1;
    taken_.insert(name);
  }

 private:
  size_t HeadOf(std::string_view name) const { return NameBytesOf(name, !taken_.contains(name)); }

  // Each text is followed by a space, except the last.
  size_t texts_ = kDetailsMember.bytes_max + 1, names_ = kDetailNamesBytesMax, body_;
  std::set<std::string_view> taken_;
};

// The words that are not among those `seen`, which they join.
std::string NewWordsOf(std::string_view text, std::unordered_set<std::string>* seen) {
  std::string kept;
  for (const std::string& word : SplitCell(text, " ")) {
    if (seen->insert(LowerCase(word)).second) StrAppend(&kept, kept.empty() ? "" : " ", word);
  }
  return kept;
}

// A word is divided only if it is the first, as in a script without spaces.
std::string_view FirstWordsOf(std::string_view text, size_t bytes) {
  if (text.size() <= bytes) return text;
  const size_t space = text.rfind(' ', bytes);
  return space < bytes / 2 || space > bytes ? Trim(FirstBytesOf(text, bytes))
                                            : text.substr(0, space);
}

// Of their texts and of their names, at most.
std::pair<size_t, size_t> BytesOfDetails(std::span<const Detail> details) {
  size_t texts = 0, names = 0;
  for (const Detail& one : details) {
    texts += one.text.size() + 1;
    names += NameBytesOf(one.name, &one == details.data() || (&one)[-1].name != one.name);
  }
  return {texts, names};
}

}  // namespace

size_t RoomForDetails(const Item& item, std::span<const Detail> details, size_t record_bytes) {
  assert(item.field(kDetailsMember.number).empty());
  // The numbers and lengths of the fields, and a location that is set later.
  constexpr size_t kFramingBytes = 32;
  const size_t location = item.field(kLocationMember.number).size();
  const size_t taken = BodyBytesOf(item) - location + kFramingBytes + kOriginSlackBytes;
  const size_t room = kItemBodyBytesMax - std::min(taken, kItemBodyBytesMax);
  const size_t least = std::min(BytesOfDetails(details).first, kAssuredDetailsBytes);
  return room >= record_bytes + least ? room - record_bytes : room;
}

bool DetailsFit(std::span<const Detail> details, size_t room) {
  const auto [texts, names] = BytesOfDetails(details);
  return texts <= kDetailsMember.bytes_max + 1 && names <= kDetailNamesBytesMax &&
         texts + names <= room;
}

bool FitDetails(size_t room, std::vector<Detail>* details) {
  if (DetailsFit(*details, room)) return false;
  DetailRoom left(room);
  bool has_lost = false;
  std::vector<Detail*> prose;
  for (Detail& one : *details) {
    if (one.is_prose()) {
      prose.push_back(&one);
    } else if (one.text.size() <= left.For(one.name)) {
      left.Take(one.name, one.text.size());
    } else {
      has_lost = true;
      one.text.clear();
    }
  }
  // A text stays whole if it needs no more than an equal share.
  std::ranges::stable_sort(prose, {}, [](const Detail* one) { return one->text.size(); });
  std::span<Detail*> rest(prose);
  for (; !rest.empty() && rest[0]->text.size() <= left.For(rest[0]->name) / rest.size();
       rest = rest.subspan(1))
    left.Take(rest[0]->name, rest[0]->text.size());
  std::ranges::sort(rest);
  std::unordered_set<std::string> seen;
  for (Detail* const one : rest) {
    const std::string words = NewWordsOf(one->text, &seen);
    one->text = FirstWordsOf(words, left.For(one->name));
    one->is_private = true;
    has_lost |= one->text.size() < words.size();
    if (!one->text.empty()) left.Take(one->name, one->text.size());
  }
  return has_lost;
}

}  // namespace trifecta
