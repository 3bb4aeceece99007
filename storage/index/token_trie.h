// The dictionary of a segment part: a radix trie from terms and tags to their posting lists.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/index/posting_list.h"
#include "storage/index/segment.h"
#include "storage/index/term_automaton.h"

namespace trifecta::storage {

inline constexpr char kTermMark = 0;  // stands for no mark
struct MarkedToken {
  char mark;
  std::string_view text;

  size_t size() const { return text.size() + (mark == kTermMark ? 0 : 1); }
};

// One thread. The part outlives it.
class TokenTrie {
 public:
  explicit TokenTrie(const SegmentPart* part) : part_(*part) {}

  // What an automaton for whole words has found, without marks.
  struct Variants {
    std::vector<std::string> prefixes;  // the shortest ones
    std::vector<std::string> words;
    PostingLists word_lists;
    std::string branches;  // where the prefixes are in the trie: see AppendMatchesIn
  };

  // These append the lists whose union is the items with the token, with one that begins with
  // `prefix`, or with one whose beginning the automaton matches.
  void AppendToken(MarkedToken token, PostingLists* lists);
  void AppendPrefix(MarkedToken prefix, PostingLists* lists);
  void AppendMatches(char mark, TermAutomaton* automaton, PostingLists* lists,
                     Variants* variants = nullptr);
  // As AppendPrefix, but only where its last run of digits, or of other letters, does not go on.
  void AppendRun(MarkedToken prefix, PostingLists* lists);
  bool HasPrefix(MarkedToken prefix) { return Descend(prefix).has_value(); }
  // As AppendToken or AppendPrefix for each text, but the lookups wait for memory together.
  void AppendEach(char mark, std::span<const std::string> texts, bool whole, PostingLists* lists);
  // As AppendMatches, but only in the branches where an earlier walk found its prefixes. Whatever
  // matches "lond" with a typo also matches "lon" with one, so the next keystroke need not start at
  // the root.
  void AppendMatchesIn(std::string_view branches, TermAutomaton* automaton, PostingLists* lists,
                       Variants* variants);
  bool HasMark(char mark) {
    return Root(kTermMark).first_bytes.find(mark) != std::string_view::npos;
  }
  // Visits the tokens that begin with `prefix` in byte order, without their mark. The list is not
  // started. Returns false as soon as the visitor does.
  using TokenVisitor = std::function<bool(std::string_view token, PostingCursor list)>;
  bool VisitTokens(MarkedToken prefix, const TokenVisitor& visit);
  // How many nodes have been read.
  size_t visits() const { return visits_; }

  // Moves to the next token in byte order, at first to the least. False at the end.
  bool NextToken();
  const std::string& token() const { return token_; }
  // Not started yet.
  PostingCursor list() const { return list_.front(); }

 private:
  struct Node {
    size_t depth = 0;        // the length of its path
    std::string_view label;  // the end of its path, after the byte by which its parent knows it
    std::string_view first_bytes;  // of its children
    const char* child_offsets = nullptr;
    uint64_t children = 0;  // the offset of the first one
    std::string_view lists;
  };
  struct Step {
    Node node;
    size_t next_child = 0;
  };
  // A node that a walk for typos has reached.
  struct Reached {
    static constexpr uint32_t kNoParent = UINT32_MAX;

    uint64_t offset;
    uint32_t depth;               // before its label
    TermAutomaton::State state;   // likewise
    std::string_view before{};    // its path between the labels of its parent and itself
    uint32_t parent = kNoParent;  // in `queue_`
    bool appended = false;        // so are all lists below it
    std::string_view label{};
  };

  // The root is the last node, so a walk that reads more nodes than its offset goes in circles.
  void BeginWalk() { visits_max_ = visits_ + part_.root + 1; }
  // The highest node of the tokens with a mark; an empty one if there are none.
  const Node& Root(char mark);
  static uint64_t OffsetOf(const Node& parent, size_t child);
  Node Child(const Node& parent, size_t i);
  Node ReadNode(uint64_t offset, size_t depth);
  // One step of a descent. Returns the child that leads on, and takes the way there off `rest`.
  // kArrived if `rest` ends within the node's label, and kNoWay if no token has it.
  static constexpr size_t kNoWay = std::string_view::npos, kArrived = kNoWay - 1;
  static size_t ChildToward(const Node& node, std::string_view* rest);
  // The highest node whose path begins with `prefix`.
  std::optional<Node> Descend(MarkedToken prefix);
  // Reads a reference to a list, and appends the list unless `lists` is null. False: it is empty.
  bool ReadList(Decoder* from, PostingLists* lists) const;
  bool AppendOwn(const Node& node, PostingLists* lists) const;
  void AppendBelow(const Node& node, PostingLists* lists);
  // `token_` is the path of the node.
  bool VisitTokensBelow(const Node& node, const TokenVisitor& visit);
  // Visits the nodes of `queue_` and those below. It goes breadth first, so that a node is
  // prefetched long before it is read.
  void Walk(TermAutomaton* automaton, PostingLists* lists, Variants* variants);
  void Enqueue(const Reached& node);
  // Up to the label of a node of `queue_`, without a mark.
  std::string PathTo(uint32_t index) const;

  const SegmentPart& part_;
  std::array<std::optional<Node>, kLastTokenMark + 1> roots_;  // by mark, once they are read
  size_t visits_ = 0, visits_max_ = 0;
  std::vector<Reached> queue_;
  std::vector<Step> path_;
  std::string token_;
  PostingLists list_;
};

}  // namespace trifecta::storage
