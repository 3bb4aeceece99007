#include "storage/record/field_path.h"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <vector>

#include "storage/json/json.h"
#include "storage/json/json_source.h"

namespace trifecta {
namespace {

// Paths by their letters, each with a final dot. A name is looked up in one pass over its own
// letters, however many paths there are.
class PathTrie {
 public:
  // Stands for an object of the record. It is the node at which the names of its members begin, or
  // says that the paths cover all of them, or none.
  using Place = uint32_t;
  static constexpr Place kCovered = UINT32_MAX, kUntouched = 0;

  explicit PathTrie(std::span<const std::string> paths) : paths_(paths.begin(), paths.end()) {
    for (const std::string& path : paths) {
      Place place = kRoot;
      for (const wchar_t letter : path == kEveryPath ? L"" : LowerLetters(path) + L'.') {
        if (ChildOf(place, letter) == kUntouched) {
          nodes_.push_back({letter, kUntouched, nodes_[place].child});
          nodes_[place].child = static_cast<Place>(nodes_.size() - 1);
        }
        place = ChildOf(place, letter);
      }
      nodes_[place].ends_path = true;
    }
  }

  bool IsOf(std::span<const std::string> paths) const { return std::ranges::equal(paths_, paths); }
  Place root() const { return nodes_[kRoot].ends_path ? kCovered : kRoot; }
  // The place of a member's value. The name may have dots.
  Place Below(Place place, std::string_view name) const {
    for (bool is_done = false; !is_done && place != kCovered && place != kUntouched;) {
      is_done = name.empty();
      place = ChildOf(place, is_done ? L'.' : TakeLowerLetter(&name));
      if (nodes_[place].ends_path) return kCovered;
    }
    return place;
  }

 private:
  static constexpr Place kRoot = 1;
  struct Node {
    wchar_t letter = 0;
    Place child = kUntouched, sibling = kUntouched;
    bool ends_path = false;
  };

  Place ChildOf(Place place, wchar_t letter) const {
    assert(place != kUntouched && place < nodes_.size());
    place = nodes_[place].child;
    while (place != kUntouched && nodes_[place].letter != letter) place = nodes_[place].sibling;
    return place;
  }

  std::vector<std::string> paths_;
  std::vector<Node> nodes_ = std::vector<Node>(kRoot + 1);
};

// Copies JSON in one pass, without the members that paths cover.
class PathFilter {
 public:
  // `paths` and `json` must outlive this object.
  PathFilter(const PathTrie* paths, std::string_view json)
      : paths_(*paths), rest_(json), copy_(json.size(), '\0'), end_(copy_.data()) {}

  std::string Run(PathTrie::Place place) && {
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

  void CopyValue(PathTrie::Place place, int arrays) {
    const bool is_array = rest_.starts_with('[');
    if (place == PathTrie::kUntouched || !(is_array || rest_.starts_with('{')))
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

  void CopyMember(PathTrie::Place place, int arrays) {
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
    if (place == PathTrie::kCovered) return void(Take(EndOfPart(rest_)));
    Put(quoted);
    *end_++ = ':';
    CopyValue(place, arrays);
  }

  static std::string Unescaped(std::string_view quoted) {
    const Result<JsonValue> name = ParseJson(quoted);
    return std::string(name.ok() ? name->string() : quoted.substr(1, quoted.size() - 2));
  }

  const PathTrie& paths_;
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

std::string WithoutPaths(std::string_view json, std::span<const std::string> paths,
                         std::string_view at) {
  thread_local PathTrie trie(paths);  // the same paths apply to item after item
  if (!trie.IsOf(paths)) trie = PathTrie(paths);
  return PathFilter(&trie, WithoutJsonSpace(json))
      .Run(at.empty() ? trie.root() : trie.Below(trie.root(), at));
}

}  // namespace trifecta
