#include "cmd/load/stored_words.h"

namespace trifecta::cmd {

Result<bool> StoredWords::Has(std::string_view word) {
  for (;;) {
    while (at_ < page_.words.size() && page_.words[at_] < word) ++at_;
    if (at_ < page_.words.size()) return page_.words[at_] == word;
    if (ended_) return false;
    TRIFECTA_RETURN_IF_ERROR(client_.scope().items ? ReadIds() : ReadWords());
    at_ = 0;
    after_ = page_.next;
    ended_ = after_.empty();
  }
}

Status StoredWords::ReadWords() {
  net::SearchRequest request;
  request.after = after_;
  request.limit = net::kSearchLimitMax;
  request.order = "asc";
  request.exact = true;
  auto page = client_.Search(request);
  if (page.ok()) page_ = std::move(*page);
  return page.status();
}

// Only an export lists items by id. Abandoning it wastes what the node sent ahead, so pages are
// large.
Status StoredWords::ReadIds() {
  constexpr size_t kPageIds = 20'000;
  page_ = {};
  const auto keep = [this](const net::WordObject& entry) {
    page_.words.push_back(entry.word);
    if (page_.words.size() < kPageIds) return Status::Ok();
    page_.next = entry.word;
    return Status(StatusCode::kCancelled, "");
  };
  const Status read = client_.ExportAll("", false, keep, false, after_);
  return page_.next.empty() ? read : Status::Ok();
}

}  // namespace trifecta::cmd
