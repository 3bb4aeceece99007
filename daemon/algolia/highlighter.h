// One string of a hit as a member of _highlightResult or _snippetResult.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/algolia/request.h"
#include "daemon/api/search/search_response.h"
#include "storage/query/item_matcher.h"
#include "storage/query/search_plan.h"

namespace trifecta::daemon::algolia {

// One thread. It reuses its memory from string to string.
class Highlighter {
 public:
  // The arguments outlive it.
  Highlighter(const Query& query, const storage::TermQuery& terms, ResponseMeter* meter);

  // Precedes the strings of an entry. If that matches without typos, none are marked: "drill" then
  // leaves "grill" in its description alone.
  void BeginEntry(const ItemView& item, const storage::Grading* grading) {
    matcher_.MarkLike(item, grading);
  }

  // Appends {"value":...}: a highlight for Attributes::kWhole, and otherwise a snippet. If the
  // meter refuses it, the object is empty, and the caller's next check fails.
  void Append(std::string_view text, size_t words, std::string* json);
  // Only the value of a highlight. Valid until the next call.
  std::string_view Mark(std::string_view text);
  // The work of BeginEntry and Mark that Append has not charged, in the steps of Deadline.
  size_t TakeSteps() { return matcher_.TakeSteps(); }

 private:
  using Pieces = std::span<const std::string_view>;  // of a text; every second one matched

  Pieces MarkOutsideTags(std::string_view text);
  // Up to `words` words of `text`, which include the beginning of the first match.
  std::string_view SnippetOf(std::string_view text, Pieces pieces, size_t words);
  // Appends to `marked_` what `shown` has of the pieces.
  void AppendMarked(Pieces pieces, std::string_view shown);

  const Query& query_;
  ResponseMeter& meter_;
  const bool is_html_;
  const size_t tag_bytes_;  // of both tags, in JSON
  storage::ItemMatcher matcher_;
  bool is_refused_ = false;  // the rest of the hit is then not matched
  std::string marked_, decoded_;
  std::vector<size_t> offsets_;  // of the bytes of `decoded_`
  std::vector<std::string_view> pieces_;
  std::vector<std::string_view> words_;
};

}  // namespace trifecta::daemon::algolia
