#include "storage/tablet/base_walk.h"

#include <algorithm>

#include "storage/base/key.h"
#include "storage/tablet/base_ranking.h"
#include "storage/tablet/bucket_entry.h"

namespace trifecta::storage {
namespace {

constexpr int kFewBytes = 16;

}  // namespace

Status BaseWalk::Run(Deadline* deadline, std::string_view within) {
  if (deadline != nullptr) deadline_ = *deadline;
  TRIFECTA_RETURN_IF_ERROR(file_->UseIndex());
  lead_ = LeadOf(within);
  const Pattern::State& start = states_[lead_.size()] = pattern_.Start();
  if (pattern_.HasBegun(start)) matches_.beginnings.emplace_back(lead_);
  const bool finished = start.matches || VisitWithin(within);
  if (deadline != nullptr) *deadline = deadline_;
  if (!finished && cursor_.status_.ok()) return Deadline::Exceeded();
  return cursor_.status_;
}

// Reads the byte at `depth` of the cursor's word into the state behind it. False: nothing that
// begins so can match any more, or all does.
bool BaseWalk::Step(uint8_t byte, uint32_t depth) {
  if (depth < lead_.size()) return static_cast<char>(byte) == lead_[depth];
  Pattern::State& state = states_[depth + 1] = states_[depth];
  const bool goes_on = pattern_.Step(byte, &state);
  if (pattern_.HasBegun(state) && !pattern_.HasBegun(states_[depth])) {
    matches_.beginnings.emplace_back(cursor_.word_, depth + 1);
  }
  return goes_on && !state.matches;
}

bool BaseWalk::VisitWithin(std::string_view prefix) {
  using enum BaseRanking::Locus::Kind;
  const BaseRanking::Locus locus = BaseRanking(file_).Locate(prefix);
  if (locus.kind == kNowhere) return true;
  if (locus.kind == kDamaged) return cursor_.Fail("trie reference out of bounds");
  if (locus.depth > 0 && !cursor_.Append(0, prefix.substr(0, locus.depth))) return false;
  for (uint32_t depth = 0; depth < locus.depth; ++depth) {
    if (!Step(static_cast<uint8_t>(prefix[depth]), depth)) return true;
  }
  return Visit(locus.value, locus.depth);
}

// The subtrie at `value`, whose path of `depth` bytes is in the cursor's word. This and the others:
// false when damage was met or the deadline has passed.
bool BaseWalk::Visit(TrieValue value, uint32_t depth) {
  if (!deadline_.Spend(Deadline::kEntrySteps)) return false;
  if (value.is_leaf()) return ScanBucket(value.payload(), depth);
  uint32_t base = value.payload();
  if (value.is_chain()) {
    BaseFile::Chain chain;
    if (!file_->ReadChain(value, &chain)) return cursor_.Fail("trie chain out of bounds");
    if (!cursor_.Append(depth, chain.bytes) || !deadline_.Spend(chain.bytes.size())) return false;
    for (const char byte : chain.bytes) {
      if (!Step(static_cast<uint8_t>(byte), depth)) return true;
      ++depth;
    }
    base = chain.base;
  }
  if (!file_->GoodBase(base)) return cursor_.Fail("trie node out of bounds");
  return VisitChildren(base, depth);
}

// Goes through the bytes that may follow and the children that are there, and leaves out of each
// what the other one lacks.
bool BaseWalk::VisitChildren(uint32_t base, uint32_t depth) {
  const DoubleArray& array = file_->array_;
  const ByteSet bytes = pattern_.NextBytes(states_[depth]);
  int byte = bytes.Next(0);
  while (byte != ByteSet::kEnd) {
    // Words with this byte are below its own child, or in a bucket that begins before it with a
    // byte of the same kind.
    const uint8_t least = byte >= 0x80 ? 0x80 : byte >= 'A' && byte <= 'Z' ? 'A' : 0;
    const int label = array.ChildAtMost(base, static_cast<uint8_t>(byte), least);
    const TrieValue child =
        label == DoubleArray::kNone ? TrieValue() : array.Child(base, static_cast<uint8_t>(label));
    if (label == byte && !child.is_leaf()) {
      const char path = static_cast<char>(byte);
      if (!cursor_.Append(depth, {&path, 1})) return false;
      if (Step(static_cast<uint8_t>(byte), depth) && !Visit(child, depth + 1)) return false;
      byte = bytes.Next(byte + 1);
      continue;
    }
    const int next = array.ChildAbove(base, static_cast<uint8_t>(byte));
    const bool may_hold = label != DoubleArray::kNone && LabelKind(static_cast<uint8_t>(label)) ==
                                                             LabelKind(static_cast<uint8_t>(byte));
    if (may_hold && child.is_leaf()) {
      // Korean and Chinese words have hundreds of buckets here, each for a few last bytes of a
      // character. To try these takes less time than to read the bucket.
      const int end = next == DoubleArray::kNone ? ByteSet::kEnd : next;
      const bool has_few = states_[depth].bytes_left == 1 && end - byte <= kFewBytes;
      if (!(has_few && pattern_.NextByte(states_[depth], byte, end) == end) &&
          !ScanBucket(child.payload(), depth)) {
        return false;
      }
    }
    // A bucket without this capital may have the small letters behind it.
    const int kind_end = !may_hold && byte <= 'Z' ? 'Z' + 1 : ByteSet::kEnd;
    byte = bytes.Next(next == DoubleArray::kNone ? kind_end : std::min(next, kind_end));
  }
  return true;
}

// Decodes of each word only as much as it takes to tell whether it matches: half of the buckets
// that are read are those of characters beyond ASCII, of which mostly the first is another one.
bool BaseWalk::ScanBucket(uint32_t offset, uint32_t depth) {
  if (!cursor_.EnterBucket(offset, depth)) return false;
  char* const word = cursor_.word_;
  // After this many bytes it was clear whether the word before matches. A word that shares them
  // needs no look: it does not match either, or has the same beginning.
  size_t settled = 0;
  while (cursor_.bucket_.index < cursor_.bucket_.count) {
    BaseCursor::Raw raw;
    if (!cursor_.ReadRaw(&raw)) return false;
    if (settled > 0 && raw.shared >= settled) continue;
    const uint8_t* codes = raw.codes;
    const uint8_t* const codes_end = raw.codes + raw.count;
    char* end = word + raw.shared;  // of what is decoded
    // The bucket's first word repeats some of the path.
    const size_t from = std::max<size_t>(depth, raw.shared);
    settled = 0;
    for (size_t at = from; settled == 0; ++at) {
      while (word + at >= end && codes < codes_end) {
        end = file_->symbols_.DecodeOne(&codes, codes_end, end, word + kKeyBytesMax);
        if (end == nullptr) return cursor_.Fail("cannot decode a suffix");
      }
      const bool ends = word + at >= end;
      if (at < lead_.size()) {  // the bucket may hold several key spaces
        if (ends || word[at] != lead_[at]) settled = at + 1;
        continue;
      }
      Pattern::State state = states_[at];
      const bool had_begun = pattern_.HasBegun(state);
      const bool goes_on = pattern_.Step(ends ? 0 : static_cast<uint8_t>(word[at]), &state);
      if (!had_begun && pattern_.HasBegun(state)) {
        matches_.beginnings.emplace_back(word, ends ? at : at + 1);
      }
      if (goes_on && state.matches && ends) matches_.words.emplace_back(word, at);
      if (!goes_on || state.matches || ends) {
        settled = at + 1;
      } else {
        states_[at + 1] = state;
      }
    }
    if (!deadline_.Spend(settled - from)) return false;
  }
  return true;
}

}  // namespace trifecta::storage
