// The tokens of a segment part: a radix trie from terms and tags to their posting lists, and from
// words to their numbers.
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

struct MarkedToken {
  char mark;
  std::string_view text;
};

// One thread. The part outlives it.
class TokenTrie {
  struct Node {
    size_t depth = 0;        // the length of its path
    std::string_view label;  // the end of its path, after the byte by which its parent knows it
    std::string_view first_bytes;  // of its children
    const char* child_offsets = nullptr;
    uint64_t children = 0;  // the offset of the first one
    std::string_view rest;  // its words and lists
  };

 public:
  // The end of some bytes that begin a token.
  class Spot {
   public:
    // With which tokens go on.
    std::string_view next_bytes() const {
      return node_.label.empty() ? node_.first_bytes : node_.label.substr(0, 1);
    }
    // The words that begin with those bytes, and the one that has no more.
    WordSpan words() const { return WordsOf(node_).all; }
    WordSpan word() const { return node_.label.empty() ? WordsOf(node_).own : WordSpan(); }

   private:
    friend class TokenTrie;
    Node node_;  // with what is left of its label
  };
  // The words whose beginnings an automaton for whole words accepts, and those that it accepts.
  struct NearWords {
    std::vector<WordSpan> begun, whole;  // in no order
    std::string branches;                // where the beginnings are in the trie
  };

  explicit TokenTrie(const SegmentPart* part) : part_(*part) {}

  // These append the lists whose union is the items with a token that begins with `prefix`, or with
  // a term whose beginning the automaton matches.
  void AppendPrefix(MarkedToken prefix, PostingLists* lists);
  void AppendMatches(TermAutomaton* automaton, PostingLists* lists);
  // The same for each of some tokens, or of some prefixes. The lookups wait for memory together.
  void AppendEach(char mark, std::span<const std::string> texts, bool whole, PostingLists* lists);

  // Begins a lookup.
  Spot Start(char mark);
  // Returns false if no token goes on so. The spot is then of no use.
  bool Follow(std::string_view bytes, Spot* spot);
  // Looks only in the `earlier` branches, unless that is null. Whatever matches "lond" with a typo
  // also matches "lon" with one, so the next keystroke need not start at the root.
  NearWords FindNearWords(char mark, TermAutomaton* automaton, const std::string* earlier);

  // Visits the tokens that begin with `prefix` in byte order, without their mark. The list is not
  // started. Returns false as soon as the visitor does.
  using TokenVisitor = std::function<bool(std::string_view token, PostingCursor list)>;
  bool VisitTokens(MarkedToken prefix, const TokenVisitor& visit);
  // How many nodes have been read.
  size_t visits() const { return visits_; }

  // Moves to the next token in byte order, at first to the least. False at the end.
  bool NextToken();
  const std::string& token() const { return token_; }
  // Its list, if it has one, which is not started yet; its postings, if it is a word.
  const PostingLists& lists() const { return list_; }
  WordSpan word() const { return WordsOf(path_.back().node).own; }

 private:
  struct NodeWords {
    WordSpan all, own;
    Decoder lists;  // what follows them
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
    bool appended = false;        // so is all that is below it
    std::string_view label{};
  };

  static NodeWords WordsOf(const Node& node);
  // The root is the last node, so a walk that reads far more nodes than its offset goes in circles.
  void BeginWalk() { visits_max_ = visits_ + 8 * (part_.root + 64); }
  // The highest node of the tokens with a mark; an empty one if there are none.
  const Node& Root(char mark);
  static uint64_t OffsetOf(const Node& parent, size_t child);
  Node Child(const Node& parent, size_t i);
  Node ReadNode(uint64_t offset, size_t depth);
  // One step of a descent. Returns the child that leads on, and takes the way there off `rest`.
  // kArrived if `rest` ends within the node's label, and kNoWay if no token has it.
  static constexpr size_t kNoWay = std::string_view::npos, kArrived = kNoWay - 1;
  static size_t ChildToward(const Node& node, std::string_view* rest);
  // Reads a reference to a list, and appends the list unless `lists` is null. False: it is empty.
  bool ReadList(Decoder* from, PostingLists* lists) const;
  bool AppendOwn(const Node& node, PostingLists* lists) const;
  void AppendBelow(const Node& node, PostingLists* lists);
  // `token_` is the path of the node.
  bool VisitTokensBelow(const Node& node, const TokenVisitor& visit);
  // Visits the nodes of `queue_` and those below. It goes breadth first, so that a node is
  // prefetched long before it is read. One of the last two is null.
  void Walk(TermAutomaton* automaton, PostingLists* lists, NearWords* near);
  void Enqueue(const Reached& node);
  // Up to the label of a node of `queue_`.
  void AppendPath(uint32_t index, std::string* to) const;

  const SegmentPart& part_;
  std::array<std::optional<Node>, kLastTokenMark + 1> roots_;  // by mark, once they are read
  size_t visits_ = 0, visits_max_ = 0;
  std::vector<Reached> queue_;
  std::vector<Step> path_;
  std::string token_;
  PostingLists list_;
};

}  // namespace trifecta::storage
