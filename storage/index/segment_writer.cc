#include "storage/index/segment_writer.h"

#include <algorithm>
#include <utility>

#include "storage/base/crc32c.h"
#include "storage/base/word_head.h"

namespace trifecta::storage {

SegmentWriter::SegmentWriter(IndexDirectory* directory)
    : directory_(directory),
      file_(std::make_unique<SpillFile>(directory)),
      row_offsets_(std::make_unique<SpillFile>(directory)),
      nodes_(std::make_unique<SpillFile>(directory)),
      postings_(std::make_unique<SpillFile>(directory)),
      positions_(std::make_unique<SpillFile>(directory)),
      numbers_(directory) {
  std::string header(kSegmentMagic);
  PutFixed(&header, kIndexVersion);
  Put(header);
}

void SegmentWriter::Put(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view piece =
        bytes.substr(0, kSegmentPageBytes - file_->size() % kSegmentPageBytes);
    bytes.remove_prefix(piece.size());
    file_->Append(piece);
    page_checksum_ = Crc32c(piece, page_checksum_);
    if (file_->size() % kSegmentPageBytes == 0)
      PutFixed(&checksums_, std::exchange(page_checksum_, 0));
  }
}

Status SegmentWriter::PutAll(std::unique_ptr<SpillFile>* scratch) {
  TRIFECTA_RETURN_IF_ERROR((*scratch)->Finish());
  Put((*scratch)->bytes());
  *scratch = std::make_unique<SpillFile>(directory_);
  return status();
}

void SegmentWriter::BeginPart(uint32_t rows) {
  part_rows_ = rows;
  Push(0);
}

// Where the next row begins, or the last one ends.
void SegmentWriter::NoteRowOffset() {
  const uint64_t offset = file_->size();
  row_offsets_->Append({reinterpret_cast<const char*>(&offset), kRowOffsetBytes});
}

void SegmentWriter::AddRow(const SortKey& row, const ForwardRecord& record) {
  CloseDownTo(0);
  if (record.position.is_set() || positions_->size() > 0) {
    for (uint64_t rank = positions_->size() / sizeof(Position); rank < added_rows_; ++rank)
      positions_->Append(ForwardRecord().position_bytes());
    positions_->Append(record.position_bytes());
  }
  numbers_.AddRow(added_rows_++, record.numbers);
  NoteRowOffset();
  bytes_.clear();
  PutVarint(&bytes_, row.score);
  PutVarint(&bytes_, row.length);
  PutBytes(&bytes_, row.key);
  Put(bytes_.append(record.words));
}

void SegmentWriter::PutList(RankSet* ranks, std::string* reference) {
  PutVarint(reference, ranks->Encode(&list_));
  if (list_.size() <= kInlineListBytesMax) {
    reference->append(list_);
  } else {
    PutVarint(reference, file_->size());
    Put(list_);
  }
}

SegmentWriter::OpenNode& SegmentWriter::Push(size_t depth) {
  if (open_ == path_.size()) path_.push_back({RankSet(part_rows_)});
  OpenNode& node = path_[open_++];
  node.depth = depth;
  node.lists = 0;
  node.word = {next_word(), next_word()};
  for (std::string* bytes : {&node.own, &node.first_bytes, &node.child_offsets, &node.children})
    bytes->clear();
  return node;
}

void SegmentWriter::AddToken(std::string_view token, RankSet* ranks,
                             std::span<const uint32_t> postings) {
  if (ranks->empty() && postings.empty()) return;
  CloseDownTo(SharedLength(token_, token));
  token_ = token;
  OpenNode& node = Push(token.size());
  node.lists = 1;
  if (!ranks->empty()) PutList(ranks, &node.own);
  node.below.TakeAll(ranks);

  const size_t width = PostingBytes(part_rows_);
  bytes_.resize(postings.size() * width + sizeof(uint32_t));
  for (size_t i = 0; i < postings.size(); ++i) StoreFixed(&bytes_[i * width], postings[i]);
  postings_->Append({bytes_.data(), postings.size() * width});
  node.word.end = static_cast<uint32_t>(posting_count_ += postings.size());
  NoteUnions(node.word, true);
}

// Only whole words make a name.
void SegmentWriter::NoteUnions(WordSpan words, bool is_one_word) {
  if (words.postings() < StoredUnionPostingsMin(part_rows_)) return;
  if (!unions_.empty() && unions_.back() == StoredUnion::KeyOf(words, kMayHaveAccents)) return;
  for (const WordFlag flag : {kAnyWord, kBeginsText, kBeginsName, kEndsName, kMayHaveAccents}) {
    if (is_one_word || (flag != kBeginsName && flag != kEndsName))
      unions_.push_back(StoredUnion::KeyOf(words, flag));
  }
}

std::string SegmentWriter::PutUnions(std::string_view postings) {
  const size_t width = PostingBytes(part_rows_);
  const uint32_t mask = UINT32_MAX >> (32 - 8 * width);
  std::string table;
  RankSet ranks(part_rows_);
  for (const StoredUnion::Key& key : std::exchange(unions_, {})) {
    for (size_t at = ~key.inverted_begin * width; at < key.end * width; at += width) {
      const uint32_t posting = LoadFixed<uint32_t>(&postings[at]) & mask;
      if ((posting & key.flag) == key.flag) ranks.Add(posting >> kWordFlagBits);
    }
    PutFixed(&table, StoredUnion{key, ranks.Encode(&list_), file_->size()});
    Put(list_);
    ranks.Clear();
  }
  return table;
}

void SegmentWriter::CloseDownTo(size_t depth) {
  for (; path_[open_ - 1].depth > depth; --open_) {
    if (path_[open_ - 2].depth < depth) {
      const uint32_t first = path_[open_ - 1].word.begin;
      Push(depth).word = {first, first};
      std::swap(path_[open_ - 1], path_[open_ - 2]);
    }
    OpenNode& node = path_[open_ - 1];
    OpenNode& parent = path_[open_ - 2];
    const bool by_prefix = HasUnions(token_.front());
    const bool has_union = by_prefix && node.lists > kListsPerPrefixMax;
    const size_t offset = parent.children.size();
    parent.first_bytes.push_back(token_[parent.depth]);
    parent.child_offsets.append(reinterpret_cast<const char*>(&offset), kChildOffsetBytes);
    AppendNode(&node, std::string_view(token_).substr(0, node.depth).substr(parent.depth + 1),
               has_union, &parent.children);
    parent.lists += has_union ? 1 : node.lists;
    if (by_prefix && parent.depth > 0) parent.below.TakeAll(&node.below);
    node.below.Clear();
    if (!node.first_bytes.empty()) NoteUnions({node.word.begin, next_word()}, false);
  }
}

// Siblings are adjacent, which is how a search for typos reads them.
void SegmentWriter::AppendNode(OpenNode* node, std::string_view label, bool has_union,
                               std::string* to) {
  PutBytes(to, label);
  PutBytes(to, node->first_bytes);
  const bool has_children = !node->first_bytes.empty();
  if (has_children) {
    PutVarint(&to->append(node->child_offsets), nodes_->size());
    nodes_->Append(node->children);
  }
  PutVarint(to, posting_count_ - node->word.begin);
  if (posting_count_ > node->word.begin) {
    PutVarint(to, node->word.begin);
    if (has_children) PutVarint(to, node->word.postings());
  }
  if (has_children) has_union ? PutList(&node->below, to) : PutVarint(to, 0);
  to->append(node->own);
  if (node->own.empty()) PutVarint(to, 0);
}

Status SegmentWriter::EndPart(std::string_view lead) {
  if (posting_count_ > UINT32_MAX)
    return {StatusCode::kTooLarge, "a segment of the index would have too many postings"};
  NoteRowOffset();
  std::string root, descriptor;
  AppendNode(&path_.front(), {}, false, &root);
  PutBytes(&descriptor, lead);
  PutFixed(&descriptor, rows_);
  PutFixed(&descriptor, part_rows_);
  PutVarint(&descriptor, file_->size());
  TRIFECTA_RETURN_IF_ERROR(PutAll(&row_offsets_));
  PutVarint(&descriptor, file_->size());
  PutVarint(&descriptor, nodes_->size());
  TRIFECTA_RETURN_IF_ERROR(PutAll(&nodes_));
  Put(root);
  PutVarint(&descriptor, positions_->size() == 0 ? 0 : file_->size());
  TRIFECTA_RETURN_IF_ERROR(PutAll(&positions_));
  postings_->Append(std::string(sizeof(uint32_t), '\0'));  // for loads of four bytes
  TRIFECTA_RETURN_IF_ERROR(postings_->Finish());
  PutVarint(&descriptor, file_->size());
  PutVarint(&descriptor, std::exchange(posting_count_, 0));
  Put(postings_->bytes());
  const std::string unions = PutUnions(postings_->bytes());
  postings_ = std::make_unique<SpillFile>(directory_);
  PutVarint(&descriptor, file_->size());
  PutVarint(&descriptor, unions.size() / sizeof(StoredUnion));
  Put(unions);
  const Result<std::string> numbers = numbers_.EndPart(part_rows_, [this](std::string_view bytes) {
    const uint64_t offset = file_->size();
    Put(bytes);
    return offset;
  });
  if (!numbers.ok()) return numbers.status();
  PutVarint(&descriptor, numbers->empty() ? 0 : file_->size());
  PutVarint(&descriptor, numbers->size());
  Put(*numbers);
  PutFixed(&part_offsets_, file_->size());
  Put(descriptor);

  rows_ += std::exchange(added_rows_, 0);
  token_.clear();
  path_.clear();
  open_ = 0;
  return status();
}

Result<SegmentPtr> SegmentWriter::Finish() {
  Put(part_offsets_);
  std::string trailer = std::move(checksums_);
  if (file_->size() % kSegmentPageBytes != 0) PutFixed(&trailer, page_checksum_);
  PutFixed(&trailer, file_->size());
  PutFixed(&trailer, static_cast<uint32_t>(part_offsets_.size() / sizeof(uint64_t)));
  PutFixed(&trailer, rows_);
  PutFixed(&trailer, Crc32c(trailer));
  file_->Append(trailer);
  TRIFECTA_RETURN_IF_ERROR(file_->Finish(true));
  return Segment::Open(std::move(file_));
}

}  // namespace trifecta::storage
