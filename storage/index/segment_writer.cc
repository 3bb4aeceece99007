#include "storage/index/segment_writer.h"

#include <utility>

#include "storage/base/crc32c.h"
#include "storage/base/word_head.h"

namespace trifecta::storage {

SegmentWriter::SegmentWriter(IndexDirectory* directory)
    : directory_(directory),
      file_(std::make_unique<SpillFile>(directory)),
      block_offsets_(std::make_unique<SpillFile>(directory)),
      nodes_(std::make_unique<SpillFile>(directory)),
      positions_(std::make_unique<SpillFile>(directory)) {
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

// Notes where the next block begins, or the last one ends.
void SegmentWriter::PutBlock() {
  Put(block_.append(sketches_));
  sketches_.clear();
  block_.clear();
  const uint64_t offset = file_->size();
  block_offsets_->Append({reinterpret_cast<const char*>(&offset), kBlockOffsetBytes});
}

void SegmentWriter::AddRow(const SortKey& row, const ForwardRecord& record) {
  if (record.position.is_set() || positions_->size() > 0) {
    for (uint64_t rank = positions_->size() / sizeof(Position); rank < part_rows_; ++rank)
      positions_->Append(ForwardRecord().position_bytes());
    positions_->Append(record.position_bytes());
  }
  const bool begins_block = part_rows_++ % kRowsPerBlock == 0;
  if (begins_block) PutBlock();
  PutVarint(&block_, begins_block ? row.score : weight_ - row.score);
  weight_ = row.score;
  PutVarint(&block_, row.length);
  PutBytes(&block_, row.key);
  PutFixed(&block_, static_cast<uint8_t>(record.sketch.size()));
  sketches_.insert(0, record.sketch);
}

void SegmentWriter::EndRows() {
  if (open_ > 0) return;
  PutBlock();
  Push(0);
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
  for (std::string* bytes : {&node.own, &node.first_bytes, &node.child_offsets, &node.children})
    bytes->clear();
  return node;
}

void SegmentWriter::AddToken(std::string_view token, RankSet* ranks) {
  if (ranks->empty()) return;
  EndRows();
  CloseDownTo(SharedLength(token_, token));
  token_ = token;
  OpenNode& node = Push(token.size());
  node.lists = 1;
  PutList(ranks, &node.own);
  node.below.TakeAll(ranks);
}

void SegmentWriter::CloseDownTo(size_t depth) {
  for (; path_[open_ - 1].depth > depth; --open_) {
    if (path_[open_ - 2].depth < depth) {
      Push(depth);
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
  }
}

// Siblings are adjacent, which is how a search for typos reads them.
void SegmentWriter::AppendNode(OpenNode* node, std::string_view label, bool has_union,
                               std::string* to) {
  PutBytes(to, label);
  PutBytes(to, node->first_bytes);
  if (!node->first_bytes.empty()) {
    PutVarint(&to->append(node->child_offsets), nodes_->size());
    nodes_->Append(node->children);
    has_union ? PutList(&node->below, to) : PutVarint(to, 0);
  }
  to->append(node->own);
  if (node->own.empty()) PutVarint(to, 0);
}

Status SegmentWriter::EndPart(std::string_view lead) {
  if (part_rows_ == 0) return status();
  EndRows();
  CloseDownTo(0);
  std::string root, descriptor;
  AppendNode(&path_.front(), {}, false, &root);
  PutBytes(&descriptor, lead);
  PutFixed(&descriptor, rows_);
  PutFixed(&descriptor, part_rows_);
  PutVarint(&descriptor, file_->size());
  TRIFECTA_RETURN_IF_ERROR(PutAll(&block_offsets_));
  PutVarint(&descriptor, file_->size());
  PutVarint(&descriptor, nodes_->size());
  TRIFECTA_RETURN_IF_ERROR(PutAll(&nodes_));
  Put(root);
  PutVarint(&descriptor, positions_->size() == 0 ? 0 : file_->size());
  TRIFECTA_RETURN_IF_ERROR(PutAll(&positions_));
  PutFixed(&part_offsets_, file_->size());
  Put(descriptor);

  rows_ += std::exchange(part_rows_, 0);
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
