#include "storage/record/field_path.h"

#include <algorithm>
#include <cassert>

#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta {
namespace {

// Appends `json` without the members that `paths` cover, from `place` on.
void AppendUncovered(const PathSet& paths, PathSet::Place place, std::string_view json, int arrays,
                     std::string* copy) {
  // An array that lies deeper is omitted whole, which bounds the recursion.
  constexpr int kArraysMax = 32;
  const bool is_array = json.starts_with('[');
  if (place == PathSet::kUntouched || json.size() < 2 || !(is_array || json.starts_with('{')))
    return void(copy->append(json));
  copy->push_back(json.front());
  for (const std::string_view element : JsonParts(is_array && arrays < kArraysMax ? json : "")) {
    AppendUncovered(paths, place, element, arrays + 1, copy);
    copy->push_back(',');
  }
  for (const MemberText& member : MembersOf(json)) {
    const PathSet::Place below = paths.Below(place, member.name);
    if (below == PathSet::kCovered) continue;
    AppendUncovered(paths, below, member.value, arrays,
                    &copy->append(member.quoted_name).append(":"));
    copy->push_back(',');
  }
  if (copy->back() == ',') copy->pop_back();
  copy->push_back(is_array ? ']' : '}');
}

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
  std::string copy;
  copy.reserve(json.size());
  AppendUncovered(*this, at.empty() ? root : Below(root, at), WithoutJsonSpace(json), 0, &copy);
  return copy;
}

}  // namespace trifecta
