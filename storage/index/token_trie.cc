#include "storage/index/token_trie.h"

#include <algorithm>
#include <utility>

#include "storage/match/letter_kinds.h"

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
  node.lists = from.rest();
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

std::optional<TokenTrie::Node> TokenTrie::Descend(MarkedToken prefix) {
  for (Node node = Root(prefix.mark);;) {
    const size_t i = ChildToward(node, &prefix.text);
    if (i == kNoWay) return std::nullopt;
    if (i == kArrived) return node;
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
  if (node && node->depth == token.size()) AppendOwn(*node, lists);
}

void TokenTrie::AppendPrefix(MarkedToken prefix, PostingLists* lists) {
  if (const std::optional<Node> node = Descend(prefix)) AppendBelow(*node, lists);
}

void TokenTrie::AppendRun(MarkedToken prefix, PostingLists* lists) {
  const std::optional<Node> node = Descend(prefix);
  if (!node) return;
  const auto ends_run = [&](char next) {
    return IsAsciiDigit(next) != IsAsciiDigit(prefix.text.back());
  };
  if (const size_t beyond = node->depth - prefix.size(); beyond > 0) {
    if (beyond <= node->label.size() && ends_run(node->label[node->label.size() - beyond]))
      AppendBelow(*node, lists);
    return;
  }
  AppendOwn(*node, lists);
  for (size_t i = 0; i < node->first_bytes.size(); ++i) {
    if (ends_run(node->first_bytes[i])) AppendBelow(Child(*node, i), lists);
  }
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

void TokenTrie::AppendMatches(char mark, TermAutomaton* automaton, PostingLists* lists,
                              Variants* variants) {
  const Node& root = Root(kTermMark);
  if (mark == kTermMark) {
    Enqueue({part_.root, 0, TermAutomaton::kStart});
  } else if (const size_t i = root.first_bytes.find(mark); i != std::string_view::npos) {
    Enqueue({OffsetOf(root, i), 1, TermAutomaton::kStart});
  }
  Walk(automaton, lists, variants);
}

void TokenTrie::AppendMatchesIn(std::string_view branches, TermAutomaton* automaton,
                                PostingLists* lists, Variants* variants) {
  for (Decoder from(branches); !from.empty();) {
    Reached node{from.Varint(), static_cast<uint32_t>(from.Varint()), TermAutomaton::kStart,
                 from.LengthPrefixed()};
    for (size_t i = 0; i < node.before.size() && node.state != TermAutomaton::kDead; ++i)
      node.state = automaton->Next(node.state, node.before[i]);
    if (node.state != TermAutomaton::kDead) Enqueue(node);
  }
  Walk(automaton, lists, variants);
}

inline void TokenTrie::Enqueue(const Reached& node) {
  constexpr size_t kUsualNodes = 512;
  if (queue_.empty()) queue_.reserve(kUsualNodes);
  part_.segment->Prefetch(part_.nodes + node.offset);
  queue_.push_back(node);
}

std::string TokenTrie::PathTo(uint32_t index) const {
  const Reached& node = queue_[index];
  if (node.parent == Reached::kNoParent) return std::string(node.before);
  std::string path = PathTo(node.parent);
  path.append(queue_[node.parent].label).append(node.before);
  return path;
}

void TokenTrie::Walk(TermAutomaton* automaton, PostingLists* lists, Variants* variants) {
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
        AppendBelow(node, lists);
        if (variants == nullptr) break;
        std::string& prefix = variants->prefixes.emplace_back(PathTo(at));
        PutVarint(&variants->branches, queue_[at].offset);
        PutVarint(&variants->branches, queue_[at].depth);
        PutBytes(&variants->branches, prefix);
        prefix.append(node.label, 0, read);
      }
      if (read == node.label.size()) break;
    }
    if (state == TermAutomaton::kDead || (appended && variants == nullptr)) continue;
    if (appended && automaton->IsNear(state) && AppendOwn(node, &variants->word_lists))
      variants->words.emplace_back(PathTo(at)).append(node.label);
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
  const std::optional<Node> node = Descend(prefix);
  if (!node || node->depth < prefix.size()) return true;
  const size_t beyond = std::min(node->depth - prefix.size(), node->label.size());
  token_.assign(prefix.text).append(node->label.substr(node->label.size() - beyond));
  return VisitTokensBelow(*node, visit);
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
