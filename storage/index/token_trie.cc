#include "storage/index/token_trie.h"

#include <algorithm>

namespace trifecta::storage {

const TokenTrie::Node& TokenTrie::Root(char mark) {
  BeginWalk();
  std::optional<Node>& node = roots_[static_cast<uint8_t>(mark)];
  if (node) return *node;
  if (mark == kTermMark) return node.emplace(ReadNode(part_.root, 0));
  const Node& root = Root(kTermMark);
  const size_t i = root.first_bytes.find(mark);
  return node.emplace(i == std::string_view::npos ? Node() : Child(root, i));
}

uint64_t TokenTrie::OffsetOf(const Node& parent, size_t child) {
  return parent.children +
         (LoadFixed<uint32_t>(parent.child_offsets + child * kChildOffsetBytes) & 0xffffff);
}

TokenTrie::Node TokenTrie::Child(const Node& parent, size_t i) {
  return ReadNode(OffsetOf(parent, i), parent.depth + 1);
}

[[gnu::flatten]] TokenTrie::Node TokenTrie::ReadNode(uint64_t offset, size_t depth) {
  Decoder from(part_.segment->Read(part_.nodes + offset, kNodeBytesMax));
  Node node;
  node.label = from.LengthPrefixed();
  node.depth = depth + node.label.size();
  node.first_bytes = from.LengthPrefixed();
  if (!node.first_bytes.empty()) {
    node.child_offsets = from.Bytes(node.first_bytes.size() * kChildOffsetBytes).data();
    node.children = from.Varint();
  }
  node.rest = from.rest();
  if (++visits_ <= visits_max_ && from.ok() && node.depth <= kTokenBytesMax) return node;
  part_.segment->MarkCorrupt();
  return {};
}

inline size_t TokenTrie::ChildToward(const Node& node, std::string_view* rest) {
  if (!node.label.starts_with(rest->substr(0, node.label.size()))) return kNoWay;
  if (rest->size() <= node.label.size()) return kArrived;
  const char next = (*rest)[node.label.size()];
  rest->remove_prefix(node.label.size() + 1);
  return node.first_bytes.find(next);
}

TokenTrie::Spot TokenTrie::Start(char mark) {
  Spot spot;
  spot.node_ = Root(mark);
  return spot;
}

bool TokenTrie::Follow(std::string_view bytes, Spot* spot) {
  for (Node& node = spot->node_;;) {
    const size_t i = ChildToward(node, &bytes);
    if (i == kNoWay) return false;
    if (i == kArrived) {
      node.label.remove_prefix(bytes.size());
      return true;
    }
    node = Child(node, i);
  }
}

[[gnu::flatten]] TokenTrie::NodeWords TokenTrie::WordsOf(const Node& node) {
  Decoder from(node.rest);
  const auto count = static_cast<uint32_t>(from.Varint());
  if (count == 0) return {{}, {}, from};
  const auto first = static_cast<uint32_t>(from.Varint());
  const uint32_t own = node.first_bytes.empty() ? count : static_cast<uint32_t>(from.Varint());
  return {{first, first + count}, {first, first + own}, from};
}

[[gnu::flatten]] bool TokenTrie::ReadList(Decoder* from, PostingLists* lists) const {
  const auto count = static_cast<uint32_t>(std::min<uint64_t>(from->Varint(), part_.rows));
  if (count == 0) return false;
  const size_t size = ListShape(count, part_.rows).bytes;
  const bool is_inline = size <= kInlineListBytesMax;
  const uint64_t offset = is_inline ? 0 : from->Varint();
  const std::string_view inside = from->Bytes(is_inline ? size : 0);
  if (lists == nullptr) return true;
  const std::string_view bytes = is_inline ? inside : part_.segment->Read(offset, size);
  if (bytes.size() == size) {
    lists->emplace_back(bytes.data(), count, part_.rows);
  } else {
    part_.segment->MarkCorrupt();
  }
  return true;
}

bool TokenTrie::AppendOwn(const Node& node, PostingLists* lists) const {
  Decoder from = WordsOf(node).lists;
  if (!node.first_bytes.empty()) ReadList(&from, nullptr);
  return ReadList(&from, lists);
}

void TokenTrie::AppendBelow(const Node& node, PostingLists* lists) {
  Decoder from = WordsOf(node).lists;
  if (ReadList(&from, lists) || node.first_bytes.empty()) return;  // a union, or a leaf's own list
  ReadList(&from, lists);
  for (size_t i = 0; i < node.first_bytes.size(); ++i) AppendBelow(Child(node, i), lists);
}

void TokenTrie::AppendPrefix(MarkedToken prefix, PostingLists* lists) {
  if (Spot spot = Start(prefix.mark); Follow(prefix.text, &spot)) AppendBelow(spot.node_, lists);
}

void TokenTrie::AppendEach(char mark, std::span<const std::string> texts, bool whole,
                           PostingLists* lists) {
  struct Descent {
    std::string_view rest;
    uint64_t offset;
    size_t depth;
  };
  std::vector<Descent> descents;
  const auto advance = [&](const Node& node, std::string_view rest) {
    const size_t i = ChildToward(node, &rest);
    if (i == kNoWay) return;
    if (i != kArrived) {
      descents.push_back({rest, OffsetOf(node, i), node.depth + 1});
      part_.segment->Prefetch(part_.nodes + descents.back().offset);
    } else if (!whole) {
      AppendBelow(node, lists);
    } else if (rest.size() == node.label.size()) {
      AppendOwn(node, lists);
    }
  };
  descents.reserve(8 * texts.size());
  for (const std::string& text : texts) advance(Root(mark), text);
  for (size_t next = 0; next < descents.size();) {
    const Descent descent = descents[next++];
    BeginWalk();
    advance(ReadNode(descent.offset, descent.depth), descent.rest);
  }
}

void TokenTrie::AppendMatches(TermAutomaton* automaton, PostingLists* lists) {
  Enqueue({part_.root, 0, TermAutomaton::kStart});
  Walk(automaton, lists, nullptr);
}

TokenTrie::NearWords TokenTrie::FindNearWords(char mark, TermAutomaton* automaton,
                                              const std::string* earlier) {
  if (earlier == nullptr && mark == kTermMark) {
    Enqueue({part_.root, 0, TermAutomaton::kStart});
  } else if (earlier == nullptr) {
    const Node& root = Root(kTermMark);
    if (const size_t child = root.first_bytes.find(mark); child != std::string_view::npos)
      Enqueue({OffsetOf(root, child), 0, TermAutomaton::kStart});
  }
  for (Decoder from(earlier == nullptr ? std::string_view() : *earlier); !from.empty();) {
    Reached node{from.Varint(), 0, TermAutomaton::kStart, from.LengthPrefixed()};
    node.depth = static_cast<uint32_t>(node.before.size());
    for (size_t i = 0; i < node.before.size() && node.state != TermAutomaton::kDead; ++i)
      node.state = automaton->Next(node.state, node.before[i]);
    if (node.state != TermAutomaton::kDead) Enqueue(node);
  }
  NearWords near;
  Walk(automaton, nullptr, &near);
  return near;
}

inline void TokenTrie::Enqueue(const Reached& node) {
  constexpr size_t kUsualNodes = 512;
  if (queue_.empty()) queue_.reserve(kUsualNodes);
  part_.segment->Prefetch(part_.nodes + node.offset);
  queue_.push_back(node);
}

void TokenTrie::AppendPath(uint32_t index, std::string* to) const {
  const Reached& node = queue_[index];
  if (node.parent != Reached::kNoParent) {
    AppendPath(node.parent, to);
    to->append(queue_[node.parent].label);
  }
  to->append(node.before);
}

void TokenTrie::Walk(TermAutomaton* automaton, PostingLists* lists, NearWords* near) {
  BeginWalk();
  for (uint32_t at = 0; at < queue_.size(); ++at) {
    const Node node = ReadNode(queue_[at].offset, queue_[at].depth);
    queue_[at].label = node.label;
    TermAutomaton::State state = queue_[at].state;
    bool appended = queue_[at].appended;
    for (size_t read = 0; state != TermAutomaton::kDead;
         state = automaton->Next(state, node.label[read++])) {
      if (!appended && automaton->IsNear(state)) {
        appended = true;
        if (near == nullptr) {
          AppendBelow(node, lists);
          break;
        }
        near->begun.push_back(WordsOf(node).all);
        PutVarint(&near->branches, queue_[at].offset);
        PutVarint(&near->branches, queue_[at].depth);  // which is the length of its path
        AppendPath(at, &near->branches);
      }
      if (read == node.label.size()) break;
    }
    if (state == TermAutomaton::kDead || (appended && near == nullptr)) continue;
    if (appended && automaton->IsNear(state)) near->whole.push_back(WordsOf(node).own);
    for (size_t i = 0; i < node.first_bytes.size(); ++i) {
      const TermAutomaton::State next = automaton->Next(state, node.first_bytes[i]);
      if (next != TermAutomaton::kDead &&
          static_cast<uint8_t>(node.first_bytes[i]) > kLastTokenMark)
        Enqueue({OffsetOf(node, i),
                 static_cast<uint32_t>(node.depth + 1),
                 next,
                 {&node.first_bytes[i], 1},
                 at,
                 appended});
    }
  }
  queue_.clear();
}

bool TokenTrie::VisitTokens(MarkedToken prefix, const TokenVisitor& visit) {
  Spot spot = Start(prefix.mark);
  if (!Follow(prefix.text, &spot)) return true;
  token_.assign(prefix.text).append(spot.node_.label);
  return VisitTokensBelow(spot.node_, visit);
}

bool TokenTrie::VisitTokensBelow(const Node& node, const TokenVisitor& visit) {
  list_.clear();
  AppendOwn(node, &list_);
  if (!list_.empty() && !visit(token_, list_.front())) return false;
  for (size_t i = 0, size = token_.size(); i < node.first_bytes.size(); ++i) {
    const Node child = Child(node, i);
    token_.erase(size).push_back(node.first_bytes[i]);
    token_.append(child.label);
    if (!VisitTokensBelow(child, visit)) return false;
  }
  return true;
}

bool TokenTrie::NextToken() {
  if (visits_ == 0) path_.push_back({Root(kTermMark)});
  list_.clear();
  while (!path_.empty()) {
    Step& step = path_.back();
    if (step.next_child == step.node.first_bytes.size()) {
      path_.pop_back();
      continue;
    }
    const Node child = Child(step.node, step.next_child);
    token_.resize(step.node.depth);
    token_.append(1, step.node.first_bytes[step.next_child++]).append(child.label);
    AppendOwn(child, &list_);
    path_.push_back({child});
    if (!list_.empty() || !word().empty()) return true;
  }
  return false;
}

}  // namespace trifecta::storage
