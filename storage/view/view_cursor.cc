#include "storage/view/view_cursor.h"

namespace trifecta::storage {

void TabletsCursor::SkipEmpty() {
  while (!cursor_->valid() && cursor_->status().ok() && index_ + 1 < tablets_->size()) {
    cursor_.emplace((*tablets_)[++index_].get());
    cursor_->Seek("");
    entered_ = true;
  }
}

void TabletsCursor::BeginSeek(std::string_view key) {
  entered_ = true;
  probe_.reset();
  if (tablets_->empty()) return;
  index_ = tablets_->IndexFor(key);
  const BaseFile* file = (*tablets_)[index_]->file.get();
  cursor_.emplace((*tablets_)[index_].get());
  if (key.size() <= kKeyBytesMax && file->UseIndex().ok()) probe_.emplace(file, key);
}

bool TabletsCursor::StepSeek() {
  if (!probe_.has_value() || probe_->state() != BaseProbe::State::kDescends) return false;
  probe_->Step();
  return true;
}

void TabletsCursor::FinishSeek(std::string_view key) {
  if (!cursor_.has_value()) return;
  cursor_->Seek(key, probe_.has_value() ? &*probe_ : nullptr);
  SkipEmpty();
}

void TabletsCursor::Next() {
  entered_ = false;
  cursor_->Next();
  if (!cursor_->valid()) [[unlikely]]
    SkipEmpty();
}

void ReverseTabletsCursor::SkipEmpty() {
  while (!cursor_->valid() && cursor_->status().ok() && index_ > 0) {
    cursor_.emplace((*tablets_)[--index_].get());
    cursor_->Seek(std::nullopt);
  }
}

void ReverseTabletsCursor::Seek(std::optional<std::string_view> key) {
  if (tablets_->empty()) return;
  index_ = key.has_value() ? tablets_->IndexFor(*key) : tablets_->size() - 1;
  cursor_.emplace((*tablets_)[index_].get());
  cursor_->Seek(key);
  SkipEmpty();
}

void ReverseTabletsCursor::Next() {
  cursor_->Next();
  if (!cursor_->valid()) SkipEmpty();
}

}  // namespace trifecta::storage
