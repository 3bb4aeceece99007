#include "storage/index/token_trie.h"

#include <algorithm>
#include <utility>

namespace trifecta::storage {

const TokenTrie::Node& TokenTrie::Root(char mark) {
  // The root is the last node, so a walk that reads more of them than this is going in circles.
  visits_max_ = visits_ + part_.root + 1;
  std::optional<Node>& node = roots_[static_cast<uint8_t>(mark)];
  if (node) return *node;
  if (mark == kTermMark) return node.emplace(ReadNode(part_.root, 0));
  const Node& root = Root(kTermMark);
  const size_t i = root.first_bytes.find(mark);
  return node.emplace(i == std::string_view::npos ? Node() : Child(root, i));
}

TokenTrie::Node TokenTrie::Child(const Node& parent, size_t i) {
  const uint32_t offset =
      LoadFixed<uint32_t>(parent.child_offsets + i * kChildOffsetBytes) & 0xffffff;
  return ReadNode(parent.children + offset, parent.depth + 1);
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
  node.lists = from.rest();
  if (++visits_ <= visits_max_ && from.ok() && node.depth <= kTokenBytesMax) return node;
  part_.segment->MarkCorrupt();
  return {};
}

std::optional<TokenTrie::Node> TokenTrie::Descend(MarkedToken prefix) {
  std::string_view rest = prefix.text;
  for (Node node = Root(prefix.mark);;) {
    if (!node.label.starts_with(rest.substr(0, node.label.size()))) return std::nullopt;
    if (rest.size() <= node.label.size()) return node;
    const size_t i = node.first_bytes.find(rest[node.label.size()]);
    if (i == std::string_view::npos) return std::nullopt;
    rest.remove_prefix(node.label.size() + 1);
    node = Child(node, i);
  }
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
  Decoder from(node.lists);
  if (!node.first_bytes.empty()) ReadList(&from, nullptr);
  return ReadList(&from, lists);
}

void TokenTrie::AppendBelow(const Node& node, PostingLists* lists) {
  Decoder from(node.lists);
  if (ReadList(&from, lists) || node.first_bytes.empty()) return;  // a union, or a leaf's own list
  ReadList(&from, lists);
  for (size_t i = 0; i < node.first_bytes.size(); ++i) AppendBelow(Child(node, i), lists);
}

void TokenTrie::AppendToken(MarkedToken token, PostingLists* lists) {
  const std::optional<Node> node = Descend(token);
  if (node && node->depth == token.text.size() + (token.mark == kTermMark ? 0 : 1))
    AppendOwn(*node, lists);
}

void TokenTrie::AppendPrefix(MarkedToken prefix, PostingLists* lists) {
  if (const std::optional<Node> node = Descend(prefix)) AppendBelow(*node, lists);
}

void TokenTrie::AppendMatches(char mark, TermAutomaton* automaton, PostingLists* lists,
                              Variants* variants) {
  Walk walk{automaton, lists, variants, mark == kTermMark ? 0U : 1U};
  Visit(Root(mark), TermAutomaton::kStart, false, &walk);
}

void TokenTrie::Visit(const Node& node, TermAutomaton::State state, bool appended, Walk* walk) {
  TermAutomaton& automaton = *walk->automaton;
  size_t depth = node.depth - node.label.size();
  const auto path = [&] {
    return std::string(walk->path.data(), depth).erase(0, walk->mark_bytes);
  };
  for (std::string_view label = node.label;; label.remove_prefix(1)) {
    if (automaton.IsNear(state) && !std::exchange(appended, true)) {
      AppendBelow(node, walk->lists);
      if (walk->variants == nullptr) return;
      walk->variants->prefixes.push_back(path());
    }
    if (label.empty()) break;
    state = automaton.Next(state, walk->path[depth++] = label.front());
    if (state == TermAutomaton::kDead) return;
  }
  if (automaton.IsNear(state) && AppendOwn(node, nullptr)) walk->variants->words.push_back(path());
  for (size_t i = 0; i < node.first_bytes.size(); ++i) {
    const TermAutomaton::State next = automaton.Next(state, node.first_bytes[i]);
    if (next == TermAutomaton::kDead || static_cast<uint8_t>(node.first_bytes[i]) <= kLastTokenMark)
      continue;
    walk->path[depth] = node.first_bytes[i];
    Visit(Child(node, i), next, appended, walk);
  }
}

bool TokenTrie::NextToken() {
  if (visits_ == 0) path_.push_back({Root(kTermMark)});
  list_.clear();
  while (!path_.empty() && list_.empty()) {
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
  }
  return !list_.empty();
}

}  // namespace trifecta::storage
