// Writes a segment front to back. Its memory is a few bitmaps of the rows, however many rows and
// tokens there are.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/index/number_writer.h"
#include "storage/index/posting_list.h"
#include "storage/index/segment.h"

namespace trifecta::storage {

// For each collection in the order of leads: BeginPart, its tokens, its rows, and EndPart.
class SegmentWriter {
 public:
  // Null: the segment is built in memory.
  explicit SegmentWriter(IndexDirectory* directory);

  // `rows` is not 0.
  void BeginPart(uint32_t rows);
  // In ascending order. Empties `ranks`, whose universe is the number of rows of the part. The
  // postings ascend.
  void AddToken(std::string_view token, RankSet* ranks, std::span<const uint32_t> postings);
  // The number that the next token gets, if it has postings.
  uint32_t next_word() const { return static_cast<uint32_t>(posting_count_); }
  // Best first. The key is the item's id.
  void AddRow(const SortKey& row, const ForwardRecord& record);
  Status EndPart(std::string_view lead);
  // Why it is no use going on.
  const Status& status() const { return file_->status(); }
  Result<SegmentPtr> Finish();

 private:
  // A node on the path of the last token.
  struct OpenNode {
    RankSet below;  // all ranks under its prefix
    size_t depth = 0;
    uint32_t lists = 0;  // that a reader needs for those
    WordSpan word{};     // its own
    std::string own{}, first_bytes{}, child_offsets{}, children{};
  };

  void Put(std::string_view bytes);
  Status PutAll(std::unique_ptr<SpillFile>* scratch);
  void NoteRowOffset();
  // `postings` are those of the part. Returns the table.
  std::string PutUnions(std::string_view postings);
  // Writes the list, and appends the reference to it.
  void PutList(RankSet* ranks, std::string* reference);
  OpenNode& Push(size_t depth);
  // Closes the nodes that are deeper, and makes sure that there is one at `depth`.
  void CloseDownTo(size_t depth);
  void NoteUnions(WordSpan words, bool is_one_word);
  void AppendNode(OpenNode* node, std::string_view label, bool has_union, std::string* to);

  IndexDirectory* const directory_;
  std::unique_ptr<SpillFile> file_;
  std::string checksums_, part_offsets_;
  uint32_t page_checksum_ = 0, rows_ = 0;

  // Of the current part.
  std::unique_ptr<SpillFile> row_offsets_, nodes_, postings_, positions_;
  NumberWriter numbers_;
  uint32_t part_rows_ = 0, added_rows_ = 0;
  uint64_t posting_count_ = 0;
  std::vector<StoredUnion::Key> unions_;  // that are worth storing
  std::string bytes_, token_, list_;
  std::vector<OpenNode> path_;  // those from `open_` on are spare
  size_t open_ = 0;
};

}  // namespace trifecta::storage
