#include "cmd/synonyms_file.h"

#include <algorithm>
#include <span>
#include <utility>

#include "cmd/load/decoded_input.h"
#include "cmd/load/encoding.h"
#include "cmd/load/zip_file.h"
#include "net/http_text.h"
#include "net/table/csv_reader.h"
#include "storage/base/text.h"
#include "storage/base/word.h"

namespace trifecta::cmd {
namespace {

Result<std::string> ReadSynonymsText(Input* input) {
  std::string text;
  while (text.size() <= net::kSynonymsJsonBytesMax) {
    const Result<std::string_view> piece = input->Read();
    if (!piece.ok()) return piece.status();
    if (piece->empty()) return text;
    text += *piece;
  }
  return InvalidArgument(StrCat(input->name(), ": too large for synonyms; remove some"));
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
std::string_view EncodingOfSynonyms(std::string_view text) {
  if (!EncodingOfMark(text).empty() || IsValidUtf8(text)) return EncodingOfMark(text);
  const bool has_utf8 = std::ranges::any_of(SplitAtLineEnds(text), [](std::string_view line) {
    return IsValidUtf8(line) && CountCharacters(line) < line.size();
  });
  return !has_utf8 && !text.starts_with(kByteOrderMark) && GuessCodePage(text) == kWesternCodePage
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

struct SynonymRow {
  std::string_view text, comment;
  std::vector<std::string> members;

  bool Has(std::string_view part) const { return text.find(part) != std::string_view::npos; }
  bool Quotes(std::string_view member) const { return Has(QuotedMember(member)); }
};

// The line, if its comment begins at `end`.
Result<SynonymRow> SynonymRowUpTo(std::string_view line, size_t end, char separator) {
  SynonymRow row{line.substr(0, end), line.substr(end), {}};
  net::CsvReader reader(net::SourceOf(row.text), separator);
  if (!reader.Next()) return row;
  TRIFECTA_RETURN_IF_ERROR(reader.row().problem);
  for (const std::string_view cell : reader.row().cells) {
    if (cell.starts_with('"') && !row.Quotes(cell)) return InvalidArgument("a quote is not closed");
    if (!cell.empty()) row.members.emplace_back(cell);  // spreadsheets pad short rows
  }
  return row;
}

// A '#' within quotes or within a word, as in "c#", begins no comment.
Result<SynonymRow> SynonymRowOf(std::string_view line, char separator) {
  if (line.starts_with(kByteOrderMark)) line.remove_prefix(kByteOrderMark.size());
  for (size_t at = line.find('#'); at != std::string_view::npos; at = line.find('#', at + 1)) {
    const char before = at == 0 ? ' ' : line[at - 1];
    if (before != ' ' && before != '\t' && before != separator && before != '"') continue;
    Result<SynonymRow> row = SynonymRowUpTo(line, at, separator);
    if (row.ok() && (before != '"' || row->members.empty() || row->Quotes(row->members.back())))
      return row;
  }
  return SynonymRowUpTo(line, line.size(), separator);
}

// The separators that make groups of the most lines. The first one is used.
std::string BestSynonymSeparators(std::span<const std::string_view> lines) {
  std::string best;
  ptrdiff_t most = 0;
  for (const char separator : {',', '\t', ';', '|'}) {
    const ptrdiff_t groups = std::ranges::count_if(lines, [separator](std::string_view line) {
      if (line.find(separator) == std::string_view::npos) return false;
      const Result<SynonymRow> row = SynonymRowOf(line, separator);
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

constexpr std::string_view kLabelMarks[] = {"=", ":", "："};

// The mark by which an unquoted member seems to be several; empty if there is none.
std::string_view DividingMark(std::string_view member, bool is_first, std::string_view separators) {
  for (const std::string_view mark : {",", "，", "、", " = "}) {
    if (IsDividedBy(member, mark)) return mark;
  }
  if (const size_t at = member.find_first_of(separators); at != std::string_view::npos)
    return member.substr(at, 1);
  if (!is_first || IsDividedBy(member, "::") || IsDividedBy(member, "://")) return {};
  for (const std::string_view mark : kLabelMarks) {
    if (IsDividedBy(member, mark) && !member.starts_with(mark) && !member.ends_with(mark))
      return mark;
  }
  return {};
}

// Refuses what its author did not mean as these members. Names such as "Mission: Impossible" and
// "Washington, DC" look like lists too, so those notations only set `doubt`.
Status CheckSynonymNotation(const SynonymRow& row, std::string_view separators,
                            std::string* doubt) {
  const char separator = separators[0];
  const std::string remedy =
      StrCat("separate all members by ", separator == ','    ? "commas"
                                         : separator == '\t' ? "tabs"
                                                             : StrCat("'", separator, "'"));
  const bool continues_list = row.comment.find_first_of("# \t", 1) != 1 &&
                              row.comment.find(separator) != std::string_view::npos &&
                              !net::Trim(row.text).ends_with(separator);
  if (HasDigitAt(row.comment, 1) || continues_list) {
    return InvalidArgument(
        "'#' may belong to a member; quote that member, or begin the comment with '# '");
  }
  for (const std::string& member : row.members) {
    if (row.Quotes(member)) continue;
    if (const std::string_view arrow = ArrowIn(member); !arrow.empty())
      return InvalidArgument(StrCat("one-way synonyms (", arrow, ") are not supported; ", remedy));
    const std::string_view mark = DividingMark(member, &member == row.members.data(), separators);
    if (mark.empty()) continue;
    *doubt = StrCat("a member contains '", mark, "'; ", remedy, ", or quote it");
    if (std::ranges::count(kLabelMarks, mark) == 0) return InvalidArgument(*doubt);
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

Status ValidateSynonyms(const std::vector<std::string>& group) {
  if (group.size() < 2) return InvalidArgument("expected two or more members");
  for (const std::string& member : group) TRIFECTA_RETURN_IF_ERROR(ValidateWord(member));
  return Status::Ok();
}

Status AddSynonymLine(std::string_view line, std::string_view separators,
                      net::SynonymGroups* groups, std::string* doubt) {
  Result<SynonymRow> row = SynonymRowOf(line, separators[0]);
  if (!row.ok() || row->members.empty()) return row.status();
  if (!IsValidUtf8(row->text)) return InvalidArgument("not valid UTF-8; save the file as UTF-8");

  TRIFECTA_RETURN_IF_ERROR(CheckSynonymNotation(*row, separators, doubt));
  return ValidateSynonyms(groups->emplace_back(std::move(row->members)));
}

Result<net::SynonymGroups> ParseSynonymTable(std::string_view text, SynonymSource* read) {
  const std::vector<std::string_view> lines = SplitAtLineEnds(text);
  constexpr std::string_view kExcelHint = "sep=";
  const bool has_hint = text.starts_with(kExcelHint) && lines[0].size() == kExcelHint.size() + 1;
  const std::string separators =
      has_hint ? std::string(1, lines[0].back()) : BestSynonymSeparators(lines);
  net::SynonymGroups groups;
  for (size_t i = has_hint ? 1 : 0; i < lines.size(); ++i) {
    std::string doubt;
    if (const Status added = AddSynonymLine(lines[i], separators, &groups, &doubt); !added.ok())
      return added.WithContext(StrCat("line ", i + 1));
    if (read == nullptr) continue;
    read->numbers.resize(groups.size(), i + 1);
    if (!doubt.empty()) read->doubts.push_back(StrCat("line ", i + 1, ": ", doubt));
  }
  return groups;
}

// Brackets and then a string, or nothing but brackets.
bool AreSynonymsInJson(std::string_view text) {
  const size_t content = text.find_first_not_of("[]{} \t\r\n");
  return text.find_first_of("[{") < content &&
         (content == std::string_view::npos || text[content] == '"');
}

Result<net::SynonymGroups> ParseSynonymJson(std::string_view text) {
  const auto json = net::ParseJson(
      text.find('[') < text.find('{') ? StrCat(R"({"synonyms":)", text, '}') : std::string(text));
  Result<net::SynonymGroups> groups = json.ok() ? net::SynonymsOfJson(*json) : json.status();
  if (!groups.ok())
    return InvalidArgument(
        R"(looks like JSON, but is not of the form {"synonyms":[["sofa","couch"]]})");
  for (size_t i = 0; i < groups->size(); ++i) {
    if (const Status valid = ValidateSynonyms((*groups)[i]); !valid.ok())
      return valid.WithContext(StrCat("group ", i + 1));
  }
  return groups;
}

}  // namespace

Result<net::SynonymGroups> ReadSynonymsFile(Input* input, SynonymSource* lines) {
  Result<std::string> text = ReadSynonymsText(input);
  if (!text.ok()) return text.status();
  if (text->starts_with(kZipMagic))
    return InvalidArgument(
        StrCat(input->name(), ": a workbook or zip archive; save the table as CSV"));
  if (const std::string encoding(EncodingOfSynonyms(*text)); !encoding.empty()) {
    const auto decoded = Decode(input, *text, encoding);
    text = decoded.ok() ? ReadSynonymsText(decoded->get()) : decoded.status();
    if (!text.ok()) return text.status();
  }
  if (text->starts_with(kByteOrderMark)) text->erase(0, kByteOrderMark.size());
  Result<net::SynonymGroups> groups =
      AreSynonymsInJson(*text) ? ParseSynonymJson(*text) : ParseSynonymTable(*text, lines);
  if (!groups.ok()) return groups.status().WithContext(input->name());
  return groups;
}

std::string SynonymsLine(const std::vector<std::string>& group) {
  std::string line;
  for (const std::string& member : group) {
    const bool is_plain = DividingMark(member, line.empty(), ",;|\"#>[{").empty() &&
                          ArrowIn(member).empty() && net::Trim(member) == member &&
                          !member.starts_with(kByteOrderMark);
    StrAppend(&line, line.empty() ? "" : ", ", is_plain ? member : QuotedMember(member));
  }
  return line;
}

}  // namespace trifecta::cmd
