#include "daemon/algolia/highlighter.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

#include "storage/base/html.h"
#include "storage/json/json.h"
#include "storage/match/fold_table.h"
#include "storage/match/graphemes.h"
#include "storage/match/letter_kinds.h"
#include "storage/record/markup.h"

namespace trifecta::daemon::algolia {
namespace {

// Beside matching and the written bytes.
constexpr size_t kStringSteps = 16, kTagSteps = 4, kPieceSteps = 8;

// In scripts without spaces, each letter counts as a word.
void SplitSnippetWords(std::string_view text, std::vector<std::string_view>* words) {
  const auto is_space = [text](size_t at) { return static_cast<uint8_t>(text[at]) <= ' '; };
  const auto is_unspaced_letter = [text](size_t at) {
    constexpr uint8_t kLeadOfThreeBytes = 0xe0;
    return static_cast<uint8_t>(text[at]) >= kLeadOfThreeBytes &&
           storage::IsGraphemeBoundary(text, at) && storage::BeginsUnspaced(text.substr(at));
  };
  words->clear();
  for (size_t end = 0; end < text.size();) {
    const size_t begin = end++;
    if (is_space(begin)) continue;
    while (end < text.size() && !is_space(end) && !is_unspaced_letter(end)) ++end;
    words->push_back(text.substr(begin, end - begin));
  }
}

// An upper bound.
size_t EscapedSizeOf(std::string_view tag) {
  constexpr size_t kEscapeBytes = 5;
  const auto is_escaped = [](uint8_t byte) { return byte < ' ' || byte == '"' || byte == '\\'; };
  return tag.size() + kEscapeBytes * std::ranges::count_if(tag, is_escaped);
}

}  // namespace

Highlighter::Highlighter(const Query& query, const storage::TermQuery& terms, ResponseMeter* meter)
    : query_(query),
      meter_(*meter),
      is_html_(query.pre_tag.find('<') != std::string::npos ||
               query.post_tag.find('<') != std::string::npos),
      tag_bytes_(EscapedSizeOf(query.pre_tag) + EscapedSizeOf(query.post_tag)),
      matcher_(terms.parsed.get(), terms.typos.allowed) {}

Highlighter::Pieces Highlighter::MarkOutsideTags(std::string_view text) {
  if (text.find('&') == std::string_view::npos && !HasMarkup(text)) return matcher_.Mark(text);
  DecodeWithOffsets(text, &decoded_, &offsets_);
  pieces_.clear();
  size_t at = 0, taken = 0;
  for (const std::string_view piece : matcher_.Mark(decoded_)) {
    // A piece that ends inside a reference gets all of it.
    size_t end = at += piece.size();
    while (end > 0 && offsets_[end] == offsets_[end - 1]) ++end;
    pieces_.push_back(text.substr(taken, offsets_[end] - taken));
    taken = offsets_[end];
  }
  return pieces_;
}

void Highlighter::Append(std::string_view text, size_t words, std::string* json) {
  if (is_refused_) return void(json->append("{}"));
  const Pieces pieces = MarkOutsideTags(text);
  const bool is_snippet = words != Attributes::kWhole;
  const std::string_view shown = is_snippet ? SnippetOf(text, pieces, words) : text;
  // The tags can make it hundreds of times as long as the text, so they are charged beforehand.
  const auto is_shown = [shown](std::string_view piece) {
    return piece.end() > shown.begin() && piece.begin() < shown.end();
  };
  const size_t tags = std::ranges::count_if(pieces, is_shown) / 2;
  const size_t steps =
      kStringSteps + kTagSteps * tags + (is_snippet ? kPieceSteps * pieces.size() : 0);
  is_refused_ = !meter_.Spend(steps + matcher_.TakeSteps(), json->size() + tags * tag_bytes_);
  if (is_refused_) return void(json->append("{}"));
  marked_.clear();
  if (shown.begin() != text.begin()) marked_.append(query_.ellipsis);
  AppendMarked(pieces, shown);
  if (shown.end() != text.end()) marked_.append(query_.ellipsis);

  AppendJsonString(&json->append(R"({"value":)"), marked_);
  json->append(R"(,"matchLevel":)");
  if (pieces.size() == 1) {
    json->append(R"("none")");
  } else {
    json->append(matcher_.marked_all_terms() ? R"("full")" : R"("partial")");
  }
  if (!is_snippet) {
    json->append(R"(,"matchedWords":[)");
    for (size_t i = 1; i < pieces.size(); i += 2) {
      if (i > 1) json->push_back(',');
      AppendJsonString(json, pieces[i]);
    }
    json->push_back(']');
  }
  json->push_back('}');
}

std::string_view Highlighter::Mark(std::string_view text) {
  marked_.clear();
  AppendMarked(MarkOutsideTags(text), text);
  return marked_;
}

std::string_view Highlighter::SnippetOf(std::string_view text, Pieces pieces, size_t words) {
  SplitSnippetWords(text, &words_);
  if (words_.size() <= words) return text;
  const auto words_before = [this](std::string_view piece) {
    const auto is_before = [piece](std::string_view word) { return word.end() <= piece.begin(); };
    return static_cast<size_t>(std::ranges::partition_point(words_, is_before) - words_.begin());
  };
  // The first run of matches that fits and has the most different ones is centered, unless the
  // text's beginning has it.
  std::map<std::string, size_t> run;  // how often each match is among the pieces from i up to next
  size_t first = 0, most = 0;
  for (size_t i = 1, next = 1, end = 0; i < pieces.size(); i += 2) {
    const size_t begin = words_before(pieces[i]);
    for (; next < pieces.size(); next += 2) {
      const size_t last =
          words_before(pieces[next].substr(std::max<size_t>(pieces[next].size(), 1) - 1));
      if (last >= begin + words && next > i) break;
      end = last < begin + words ? last + 1 : begin + 1;
      ++run[storage::Fold(pieces[next])];
    }
    if (run.size() > most) {
      most = run.size();
      first = end > words ? std::min((begin + end + 1 - words) / 2, words_.size() - words) : 0;
    }
    if (const auto own = run.find(storage::Fold(pieces[i])); --own->second == 0) run.erase(own);
  }
  return {first == 0 ? text.begin() : words_[first].begin(),
          first + words == words_.size() ? text.end() : words_[first + words - 1].end()};
}

void Highlighter::AppendMarked(Pieces pieces, std::string_view shown) {
  for (size_t i = 0; i < pieces.size(); ++i) {
    const auto begin = std::max(pieces[i].begin(), shown.begin());
    const auto end = std::min(pieces[i].end(), shown.end());
    if (begin >= end) continue;
    if (i % 2 == 1) marked_.append(query_.pre_tag);
    if (is_html_) {
      AppendHtmlEscaped(&marked_, {begin, end}, query_.schema->is_native_index());
    } else {
      marked_.append(begin, end);
    }
    if (i % 2 == 1) marked_.append(query_.post_tag);
  }
}

}  // namespace trifecta::daemon::algolia
