#include "cmd/backup/stored_words.h"

namespace trifecta::cmd {

Result<bool> StoredWords::Has(std::string_view word) {
  Result<bool> is_live = Has(word, &live_);
  return !is_live.ok() || *is_live ? is_live : Has(word, &blocks_);
}

Result<bool> StoredWords::Has(std::string_view word, List* list) {
  for (;;) {
    while (list->at < list->page.words.size() && list->page.words[list->at] < word) ++list->at;
    if (list->at < list->page.words.size()) return list->page.words[list->at] == word;
    if (list->ended) return false;
    TRIFECTA_RETURN_IF_ERROR(client_.scope().items || list->of_blocks ? ReadIds(list)
                                                                      : ReadWords(list));
    list->at = 0;
    list->after = list->page.next;
    list->ended = list->after.empty();
  }
}

Status StoredWords::ReadWords(List* list) {
  net::SearchRequest request;
  request.after = list->after;
  request.limit = net::kSearchLimitMax;
  request.order = "asc";
  request.exact = true;
  auto page = client_.Search(request);
  if (page.ok()) list->page = std::move(*page);
  return page.status();
}

// Only an export lists blocks, and items by id. Abandoning it wastes what the node sent ahead, so
// pages are large.
Status StoredWords::ReadIds(List* list) {
  constexpr size_t kPageIds = 20'000;
  list->page = {};
  const auto keep = [list](const WordObject& entry) {
    list->page.words.push_back(entry.word);
    if (list->page.words.size() < kPageIds) return Status::Ok();
    list->page.next = entry.word;
    return Status(StatusCode::kCancelled, "");
  };
  const Status read = client_.ExportAll("", false, keep, list->of_blocks, list->after);
  return list->page.next.empty() ? read : Status::Ok();
}

}  // namespace trifecta::cmd
