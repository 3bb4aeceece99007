#include "cmd/rules_file.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "storage/base/ascii.h"
#include "storage/base/group_id.h"
#include "storage/base/text.h"
#include "storage/base/word.h"
#include "storage/format/csv_reader.h"
#include "storage/format/decoded_text.h"
#include "storage/format/encoding.h"
#include "storage/format/zip_file.h"

namespace trifecta::cmd {
namespace {

Result<std::string> ReadRulesText(const net::RuleList& list, const ByteSource& source,
                                  const std::string& name) {
  std::string text;
  while (text.size() <= net::kRulesJsonBytesMax) {
    const Result<std::string_view> piece = source();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return text;
    text += *piece;
  }
  return InvalidArgument(StrCat(name, ": too large for ", list.name, "; remove some"));
}

std::vector<std::string_view> SplitAtLineEnds(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    text.remove_prefix(lines.emplace_back(text.substr(0, text.find_first_of("\r\n"))).size());
    if (text.starts_with('\r')) text.remove_prefix(1);
    if (text.starts_with('\n')) text.remove_prefix(1);
  }
  return lines;
}

// Empty if the text is to be read as UTF-8.
std::string_view EncodingOfRules(std::string_view text) {
  if (!EncodingOfMark(text).empty() || IsValidUtf8(text)) return EncodingOfMark(text);
  const bool has_utf8 = std::ranges::any_of(SplitAtLineEnds(text), [](std::string_view line) {
    return IsValidUtf8(line) && CountCharacters(line) < line.size();
  });
  return !has_utf8 && !text.starts_with(kByteOrderMark) && GuessEncoding(text) == kWesternCodePage
             ? kWesternCodePage
             : "";
}

std::string QuotedMember(std::string_view member) {
  std::string quoted = "\"";
  for (const char byte : member) quoted.append(byte == '"' ? 2 : 1, byte);
  return quoted + '"';
}

bool HasDigitAt(std::string_view text, size_t at) {
  return at < text.size() && text[at] >= '0' && text[at] <= '9';
}

// Whether the mark occurs other than within a number, such as 1,000 or 16:9.
bool IsDividedBy(std::string_view member, std::string_view mark) {
  for (size_t at = member.find(mark); at != std::string_view::npos;
       at = member.find(mark, at + 1)) {
    if (at == 0 || !HasDigitAt(member, at - 1) || !HasDigitAt(member, at + mark.size()))
      return true;
  }
  return false;
}

struct RuleRow {
  std::string_view text, comment;
  std::vector<std::string> members;
  bool begins_empty = false;  // its first cell

  bool Has(std::string_view part) const { return text.find(part) != std::string_view::npos; }
  bool Quotes(std::string_view member) const { return Has(QuotedMember(member)); }
};

// The line, if its comment begins at `end`.
Result<RuleRow> RuleRowUpTo(std::string_view line, size_t end, char separator) {
  RuleRow row{line.substr(0, end), line.substr(end), {}};
  CsvReader reader(SourceOf(row.text), separator);
  if (!reader.Next()) return row;
  TRIFECTA_RETURN_IF_ERROR(reader.row().problem);
  for (const std::string_view cell : reader.row().cells) {
    if (cell.starts_with('"') && !row.Quotes(cell)) return InvalidArgument("a quote is not closed");
    row.begins_empty |= cell.empty() && row.members.empty();
    if (!cell.empty()) row.members.emplace_back(cell);  // spreadsheets pad short rows
  }
  return row;
}

// A '#' within quotes or within a word, as in "c#", begins no comment.
Result<RuleRow> RuleRowOf(std::string_view line, char separator) {
  if (line.starts_with(kByteOrderMark)) line.remove_prefix(kByteOrderMark.size());
  for (size_t at = line.find('#'); at != std::string_view::npos; at = line.find('#', at + 1)) {
    const char before = at == 0 ? ' ' : line[at - 1];
    if (before != ' ' && before != '\t' && before != separator && before != '"') continue;
    Result<RuleRow> row = RuleRowUpTo(line, at, separator);
    if (row.ok() && (before != '"' || row->members.empty() || row->Quotes(row->members.back())))
      return row;
  }
  return RuleRowUpTo(line, line.size(), separator);
}

// The separators that make groups of the most lines. The first one is used.
std::string BestRuleSeparators(std::span<const std::string_view> lines) {
  std::string best;
  ptrdiff_t most = 0;
  for (const char separator : {',', '\t', ';', '|'}) {
    const ptrdiff_t groups = std::ranges::count_if(lines, [separator](std::string_view line) {
      if (line.find(separator) == std::string_view::npos) return false;
      const Result<RuleRow> row = RuleRowOf(line, separator);
      return row.ok() && row->members.size() > 1;
    });
    if (groups > most) best.clear();
    if (groups >= most) best += separator;
    most = std::max(most, groups);
  }
  return best;
}

std::string_view ArrowIn(std::string_view member) {
  for (const std::string_view arrow : {"=>", "->", "→", "⇒"}) {
    if (member.find(arrow) != std::string_view::npos) return arrow;
  }
  return {};
}

bool EndsWithWildcard(std::string_view member) {
  return member.ends_with('*') && !member.ends_with("**");
}

// The mark by which an unquoted member seems to be several; empty if there is none.
std::string_view DividingMark(std::string_view member, bool is_first, std::string_view separators) {
  for (const std::string_view mark : {",", "，", "、", " = "}) {
    if (IsDividedBy(member, mark)) return mark;
  }
  if (const size_t at = member.find_first_of(separators); at != std::string_view::npos)
    return member.substr(at, 1);
  if (!is_first || IsDividedBy(member, "::") || IsDividedBy(member, "://")) return {};
  for (const std::string_view mark : {"=", ":", "："}) {
    if (IsDividedBy(member, mark) && !member.starts_with(mark) && !member.ends_with(mark))
      return mark;
  }
  return {};
}

Status CheckRuleComment(const RuleRow& row, char separator) {
  const bool continues_list = row.comment.find_first_of("# \t", 1) != 1 &&
                              row.comment.find(separator) != std::string_view::npos &&
                              !Trim(row.text).ends_with(separator);
  if (HasDigitAt(row.comment, 1) || continues_list) {
    return InvalidArgument(
        "'#' may belong to a member; quote that member, or begin the comment with '# '");
  }
  return Status::Ok();
}

// Members such as "a -> b", "Mission: Impossible" and "Washington, DC" look like lists but may be
// meant, so they only set `doubt`. Every line that 0.3.0 accepted must pass.
Status CheckSynonymNotation(const RuleRow& row, std::string_view separators, std::string* doubt) {
  const char separator = separators[0];
  const std::string remedy =
      StrCat("separate all members by ", separator == ','    ? "commas"
                                         : separator == '\t' ? "tabs"
                                                             : StrCat("'", separator, "'"));
  for (const std::string& member : row.members) {
    if (row.Quotes(member)) continue;
    if (member.find("=>") != std::string::npos)
      return InvalidArgument("one-way synonyms (=>) are not supported; " + remedy);
    std::string_view mark = ArrowIn(member);
    if (mark.empty()) mark = DividingMark(member, &member == row.members.data(), separators);
    if (!mark.empty()) *doubt = StrCat("a member contains '", mark, "'; ", remedy, ", or quote it");
  }
  if (row.members.size() == 1) return InvalidArgument("expected two or more members; " + remedy);
  // A spreadsheet with a term in one column, and its synonyms in the other.
  if (row.members.size() == 2 && IsDividedBy(row.members[1], ",") &&
      !IsDividedBy(row.members[0], ",") && row.Has(separator + QuotedMember(row.members[1]))) {
    *doubt = StrCat("the quoted cell looks like a list; remove the quotes and ", remedy,
                    ", or put a space before them if it is one member");
  }
  return Status::Ok();
}

Status ValidateSynonyms(std::span<const std::string> members) {
  if (members.size() < 2) return InvalidArgument("expected two or more members");
  for (const std::string& member : members) TRIFECTA_RETURN_IF_ERROR(ValidateWord(member));
  return Status::Ok();
}

// "Product ID 2" becomes "productid".
std::string LettersOfHeader(std::string_view cell) {
  std::string letters = LowerCase(cell);
  std::erase_if(letters, [](char c) { return c < 'a' || c > 'z'; });
  return letters;
}

bool IsQueryHeader(std::string_view cell) {
  constexpr std::string_view kNames[] = {"query",       "queries", "q",      "keyword",
                                         "keywords",    "term",    "search", "searchterm",
                                         "searchquery", "phrase"};
  return std::ranges::count(kNames, LettersOfHeader(cell)) > 0;
}

bool IsIdHeader(std::string_view cell) {
  constexpr std::string_view kNames[] = {"id",        "sku",      "item", "itemid", "product",
                                         "productid", "objectid", "pin",  "pinned", "pinnedid"};
  std::string letters = LettersOfHeader(cell);
  if (letters.ends_with('s')) letters.pop_back();
  return std::ranges::count(kNames, letters) > 0;
}

bool IsPinHeader(std::span<const std::string> cells) {
  return std::ranges::any_of(cells, IsQueryHeader) && std::ranges::any_of(cells, IsIdHeader);
}

Status ValidatePinRow(const std::vector<std::string>& group) {
  if (group.size() < 2)
    return InvalidArgument("expected a query and its ids, as in: iphone case, 42, 7");
  for (const std::string& member : group) TRIFECTA_RETURN_IF_ERROR(ValidateWord(member));
  return Status::Ok();
}

// Turns lines into groups.
class RuleTable {
 public:
  RuleTable(const net::RuleList& list, std::string separators)
      : has_pins_(list == net::kPinList),
        has_terms_(list == net::kBlockedTermList),
        separators_(std::move(separators)) {}

  Status Add(std::string_view line, std::string* doubt) {
    Result<RuleRow> row = RuleRowOf(line, separators_[0]);
    if (!row.ok()) return row.status();
    if (row->members.empty()) {
      if (has_pins_ && !CheckRuleComment(*row, separators_[0]).ok())
        *doubt = "skipped as a comment; if '#' begins the query, quote it";
      if (has_terms_ && row->comment.find_first_not_of("# \t") == 1)
        *doubt = "skipped as a comment; if '#' begins the term, quote it";
      return Status::Ok();
    }
    if (!IsValidUtf8(row->text)) return InvalidArgument("not valid UTF-8; save the file as UTF-8");
    if (Status comment = CheckRuleComment(*row, separators_[0]); !comment.ok()) {
      if (has_pins_ || row->members.size() == 1) return comment;
      *doubt = comment.message();
    }
    if (has_pins_) return AddPin(*row, doubt);
    if (has_terms_) return AddTerm(*row);
    TRIFECTA_RETURN_IF_ERROR(CheckSynonymNotation(*row, separators_, doubt));
    return ValidateSynonyms(groups_.emplace_back(std::move(row->members)));
  }

  net::RuleGroups& groups() { return groups_; }

 private:
  // Several terms, or a pattern, would block nothing if they were taken for one phrase.
  Status AddTerm(const RuleRow& row) {
    const std::string& term = row.members[0];
    if (row.members.size() > 1 || (!row.Quotes(term) && !DividingMark(term, false, ";|").empty()))
      return InvalidArgument("expected one term on each line, and no other column; or quote it");
    if (!row.Quotes(term) && EndsWithWildcard(term))
      return InvalidArgument("'*' is no wildcard here; list each word, or quote the term");
    return ValidateWord(groups_.emplace_back(row.members)[0]);
  }

  // The rows of one query make one pin.
  Status AddPin(const RuleRow& row, std::string* doubt) {
    const std::string& query = row.members[0];
    const auto ids = std::span(row.members).subspan(1);
    if (std::exchange(is_first_, false) && IsPinHeader(row.members)) {
      if (std::ranges::all_of(ids, IsIdHeader)) return Status::Ok();
      return InvalidArgument("expected the query in the first column, and only ids in the others");
    }
    if (row.begins_empty) return InvalidArgument("the query is missing; repeat it in each row");
    TRIFECTA_RETURN_IF_ERROR(ValidatePinRow(row.members));
    for (const std::string& cell : row.members) {
      if (!row.Quotes(cell) &&
          (!ArrowIn(cell).empty() || cell.find_first_of(separators_) != cell.npos))
        return InvalidArgument("separate the query and all ids in the same way, or quote them");
      if (&cell != &query && cell.find_first_of(",;|") != cell.npos &&
          !row.Has(" " + QuotedMember(cell)))
        *doubt =
            StrCat('\'', cell, "' is taken as one id; give each id a cell or a row of its own");
    }
    const auto [place, is_new] = places_.emplace(query, groups_.size());
    if (is_new) groups_.push_back({query});
    std::vector<std::string>& group = groups_[place->second];
    group.insert(group.end(), ids.begin(), ids.end());
    return Status::Ok();
  }

  const bool has_pins_, has_terms_;
  const std::string separators_;
  net::RuleGroups groups_;
  bool is_first_ = true;
  std::map<std::string, size_t> places_;  // of the pins in `groups_`
};

Result<net::RuleGroups> ParseRuleTable(const net::RuleList& list, std::string_view text,
                                       RuleSource* read) {
  const std::vector<std::string_view> lines = SplitAtLineEnds(text);
  constexpr std::string_view kExcelHint = "sep=";
  const bool has_hint = text.starts_with(kExcelHint) && lines[0].size() == kExcelHint.size() + 1;
  RuleTable table(list, has_hint ? std::string(1, lines[0].back()) : BestRuleSeparators(lines));
  for (size_t i = has_hint ? 1 : 0; i < lines.size(); ++i) {
    std::string doubt;
    if (const Status added = table.Add(lines[i], &doubt); !added.ok())
      return added.WithContext(StrCat("line ", i + 1));
    if (read == nullptr) continue;
    read->numbers.resize(table.groups().size(), i + 1);
    if (!doubt.empty()) read->doubts.push_back(StrCat("line ", i + 1, ": ", doubt));
  }
  return std::move(table.groups());
}

// Brackets and then a string, or nothing but brackets.
bool AreRulesInJson(std::string_view text) {
  const size_t content = text.find_first_not_of("[]{} \t\r\n");
  return text.find_first_of("[{") < content &&
         (content == std::string_view::npos || text[content] == '"');
}

Result<net::RuleGroups> ParseRuleJson(const net::RuleList& list, std::string_view text) {
  const auto json =
      ParseJson(text.find('[') < text.find('{') ? StrCat("{\"", list.name, "\":", text, '}')
                                                : std::string(text));
  Result<net::RuleGroups> groups = json.ok() ? list.Parse(*json) : json.status();
  if (!groups.ok())
    return InvalidArgument(
        StrCat("looks like JSON, but is not of the form {\"", list.name, "\":", list.example, '}'));
  for (size_t i = 0; i < groups->size(); ++i) {
    const std::vector<std::string>& group = (*groups)[i];
    const Status valid = list == net::kPinList       ? ValidatePinRow(group)
                         : list == net::kSynonymList ? ValidateSynonyms(WithoutId(group))
                                                     : ValidateWord(group[0]);
    if (!valid.ok()) {
      return valid.WithContext(
          StrCat(list == net::kSynonymList ? "group" : list.group_noun, ' ', i + 1));
    }
  }
  return groups;
}

}  // namespace

Result<net::RuleGroups> ReadRulesFile(const net::RuleList& list, Input* input, RuleSource* lines) {
  Result<std::string> text = ReadRulesText(list, input->source(), input->name());
  if (!text.ok()) return text.status();
  if (text->starts_with(kZipMagic))
    return InvalidArgument(
        StrCat(input->name(), ": a workbook or zip archive; save the table as CSV"));
  if (const std::string encoding(EncodingOfRules(*text)); !encoding.empty()) {
    const auto decoded = DecodedText(*text, input->source(), encoding, input->name());
    text = decoded.ok() ? ReadRulesText(list, *decoded, input->name()) : decoded.status();
    if (!text.ok()) return text.status();
  }
  if (text->starts_with(kByteOrderMark)) text->erase(0, kByteOrderMark.size());
  Result<net::RuleGroups> groups =
      AreRulesInJson(*text) ? ParseRuleJson(list, *text) : ParseRuleTable(list, *text, lines);
  if (!groups.ok()) return groups.status().WithContext(input->name());
  return groups;
}

std::string RuleLine(const std::vector<std::string>& group) {
  std::string line;
  for (const std::string& member : WithoutId(group)) {
    const bool is_plain = DividingMark(member, line.empty(), ",;|\"#>[{").empty() &&
                          ArrowIn(member).empty() && Trim(member) == member &&
                          !member.starts_with(kByteOrderMark) && !EndsWithWildcard(member);
    StrAppend(&line, line.empty() ? "" : ", ", is_plain ? member : QuotedMember(member));
  }
  return line;
}

std::vector<std::string> RuleLines(const net::RuleList& list, const net::RuleGroups& groups) {
  const bool has_pins = list == net::kPinList;
  std::vector<std::string> lines;
  if (has_pins && !groups.empty() && IsPinHeader(groups[0])) lines.emplace_back("query, ids");
  std::set<std::string_view> queries;
  for (const auto& group : groups)
    lines.push_back((has_pins && !queries.insert(group[0]).second ? "# " : "") + RuleLine(group));
  return lines;
}

}  // namespace trifecta::cmd
