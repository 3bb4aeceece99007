#include "storage/record/field_path.h"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <vector>

#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta {
namespace {

// Copies JSON in one pass, without the members that paths cover.
class PathFilter {
 public:
  // `paths` and `json` must outlive this object.
  PathFilter(const PathSet* paths, std::string_view json)
      : paths_(*paths), rest_(json), copy_(json.size(), '\0'), end_(copy_.data()) {}

  std::string Run(PathSet::Place place) && {
    CopyValue(place, 0);
    copy_.resize(end_ - copy_.data());
    return std::move(copy_);
  }

 private:
  // An array that lies deeper is omitted whole, which bounds the recursion.
  static constexpr int kArraysMax = 32;

  static bool IsSpace(char byte) { return static_cast<uint8_t>(byte) <= ' '; }
  // Takes so many bytes, and the white space after them.
  std::string_view Take(size_t bytes) {
    std::string_view taken = rest_.substr(0, bytes);
    rest_.remove_prefix(taken.size());
    while (!taken.empty() && IsSpace(taken.back())) taken.remove_suffix(1);
    while (!rest_.empty() && IsSpace(rest_.front())) rest_.remove_prefix(1);
    return taken;
  }
  void Put(std::string_view bytes) {
    assert(end_ + bytes.size() <= copy_.data() + copy_.size());
    end_ = std::ranges::copy(bytes, end_).out;
  }

  void CopyValue(PathSet::Place place, int arrays) {
    const bool is_array = rest_.starts_with('[');
    if (place == PathSet::kUntouched || !(is_array || rest_.starts_with('{')))
      return Put(Take(EndOfPart(rest_)));
    if (is_array && arrays == kArraysMax) return Put(Take(EndOfPart(rest_)).size() > 1 ? "[]" : "");
    Put(Take(1));
    for (const char* const begin = end_; !rest_.starts_with(']') && !rest_.starts_with('}');) {
      is_array ? CopyValue(place, arrays + 1) : CopyMember(place, arrays);
      if (!rest_.starts_with(',')) break;
      Take(1);
      if (end_ > begin && end_[-1] != ',') *end_++ = ',';
    }
    if (end_[-1] == ',') --end_;
    Put(Take(1));
  }

  void CopyMember(PathSet::Place place, int arrays) {
    size_t end = 1;
    bool has_escapes = false;
    for (; end < rest_.size() && rest_[end] != '"'; ++end) {
      if (rest_[end] != '\\') continue;
      has_escapes = true;
      ++end;
    }
    const std::string_view quoted = Take(end + 1), colon = Take(1);
    if (colon.empty()) return;
    place = has_escapes ? paths_.Below(place, Unescaped(quoted))
                        : paths_.Below(place, quoted.substr(1, quoted.size() - 2));
    if (place == PathSet::kCovered) return void(Take(EndOfPart(rest_)));
    Put(quoted);
    *end_++ = ':';
    CopyValue(place, arrays);
  }

  static std::string Unescaped(std::string_view quoted) {
    const Result<JsonValue> name = ParseJson(quoted);
    return std::string(name.ok() ? name->string() : quoted.substr(1, quoted.size() - 2));
  }

  const PathSet& paths_;
  std::string_view rest_;
  std::string copy_;  // each of its bytes stands for one that has been taken
  char* end_;
};

}  // namespace

std::string_view FindName(std::span<const std::string> names, std::string_view name) {
  const auto found =
      std::ranges::find_if(names, [name](const std::string& one) { return IsSameName(one, name); });
  return found == names.end() ? std::string_view() : *found;
}

std::string_view Renamed(const Renames& renames, std::string_view name) {
  const auto found = std::ranges::find_if(
      renames, [name](const auto& one) { return IsSameName(one.first, name); });
  return found == renames.end() ? name : found->second;
}

std::string WithMembersRenamed(const Renames& renames, std::string_view json) {
  const std::string_view object = WithoutJsonSpace(json);
  if (!object.starts_with('{') || !CheckJson(object).ok()) return std::string(json);
  JsonWriter renamed;
  renamed.BeginObject();
  for (const MemberText& member : MembersOf(object))
    renamed.Key(Renamed(renames, member.name)).Raw(member.value);
  return renamed.EndObject().Take();
}

bool PathCovers(std::string_view outer, std::string_view inner) {
  if (outer == kEveryPath) return true;
  SkipSameLetters(&outer, &inner);
  return outer.empty() && (inner.empty() || inner.front() == '.');
}

bool AnyCovers(std::span<const std::string> outers, std::string_view inner) {
  return std::ranges::any_of(outers, [inner](const auto& one) { return PathCovers(one, inner); });
}

bool AnyOverlaps(std::span<const std::string> paths, std::string_view path) {
  return std::ranges::any_of(
      paths, [path](const auto& one) { return PathCovers(one, path) || PathCovers(path, one); });
}

PathSet::PathSet(std::span<const std::string> paths) {
  for (std::string_view path : paths) {
    Place place = kRoot;
    for (bool is_done = path == kEveryPath; !is_done;) {
      is_done = path.empty();
      const wchar_t letter = is_done ? L'.' : TakeLowerLetter(&path);
      if (ChildOf(place, letter) == kUntouched) {
        nodes_.push_back({letter, kUntouched, nodes_[place].child});
        nodes_[place].child = static_cast<Place>(nodes_.size() - 1);
      }
      place = ChildOf(place, letter);
    }
    nodes_[place].ends_path = true;
  }
}

PathSet::Place PathSet::ChildOf(Place place, wchar_t letter) const {
  assert(place != kUntouched && place < nodes_.size());
  place = nodes_[place].child;
  while (place != kUntouched && nodes_[place].letter != letter) place = nodes_[place].sibling;
  return place;
}

PathSet::Place PathSet::Below(Place place, std::string_view name) const {
  for (bool is_done = false; !is_done && place != kCovered && place != kUntouched;) {
    is_done = name.empty();
    place = ChildOf(place, is_done ? L'.' : TakeLowerLetter(&name));
    if (nodes_[place].ends_path) return kCovered;
  }
  return place;
}

std::string PathSet::RemoveFrom(std::string_view json, std::string_view at) const {
  const Place root = nodes_[kRoot].ends_path ? kCovered : kRoot;
  return PathFilter(this, WithoutJsonSpace(json)).Run(at.empty() ? root : Below(root, at));
}

}  // namespace trifecta
