// Lines that are neither JSON nor a table: a list of words, unless they have a second reading.
#include <algorithm>
#include <utility>
#include <vector>

#include "storage/base/ascii.h"
#include "storage/base/text.h"
#include "storage/format/encoding.h"
#include "storage/import/detection.h"
#include "storage/import/word_line.h"
#include "storage/record/column_names.h"

namespace trifecta {
namespace {

bool HasTab(std::string_view line) { return line.find('\t') != std::string_view::npos; }

// A tab, and something else than a weight after it.
bool HasOddTab(std::string_view line) {
  return line.find('\t') < line.size() - 1 && !HasFigureAfterTab(line);
}

bool HasCountBefore(std::string_view line) {
  return IsCount(SplitWordLine(line, {WordLines::kBefore}).second);
}

bool HasCountBehind(std::string_view line) {
  const std::string_view number = SplitWordLine(line, {WordLines::kBehind}).second;
  return IsDigits(number.substr(0, 1)) && ParseDecimal<double>(number);
}

// "trial 2", but not after a tab, where a weight stands, nor "July 4, 1776".
bool HasSpacedCountBehind(std::string_view line) {
  const std::string_view word = SplitWordLine(line, {WordLines::kBehind}).first;
  return !HasTab(line) && !word.empty() && !word.ends_with(',') && HasCountBehind(line);
}

// "red fox$99". Keys such as "user:123" are words.
bool HasMarkedCount(std::string_view line) {
  const size_t mark = line.find_last_not_of("0123456789");
  return mark > 0 && mark < line.size() - 1 && line[mark - 1] != ' ' &&
         std::string_view("$^~*").find(line[mark]) != std::string_view::npos;
}

// "- trial", "* trial" or "1. trial", or the line above such a list of YAML.
bool HasBullet(std::string_view line) {
  const size_t digits = std::min(line.size(), line.find_first_not_of("0123456789"));
  const std::string_view marks = digits > 0 ? ".)" : "-*";
  return line == "---" || (digits + 2 < line.size() && line[digits + 1] == ' ' &&
                           marks.find(line[digits]) != std::string_view::npos);
}

// "trial/MS" of Hunspell, but neither "TCP/IP", "and/or" nor a path.
bool HasAffixFlags(std::string_view line) {
  const size_t slash = line.find('/');
  if (slash == 0 || slash >= line.size() - 1 || (line[slash - 1] & 0xe0) == 0x40) return false;
  const std::string_view flags = line.substr(slash + 1);
  const auto is_capital = [](char c) { return c >= 'A' && c <= 'Z'; };
  const auto is_flag = [&](char c) {
    return LowerCase(c) >= 'a' && LowerCase(c) <= 'z' && std::ranges::count(flags, c) == 1;
  };
  return std::ranges::all_of(flags, is_flag) &&
         (flags.size() == 1 || std::ranges::count_if(flags, is_capital) > 1);
}

// What begins a comment, if the first line is one. "#trial" is a word.
std::string_view CommentMarkOf(std::string_view first) {
  for (const std::string_view mark : {"#", "//", "%", ";"}) {
    const std::string_view next = first.substr(std::min(first.size(), mark.size()), 1);
    if (first.starts_with(mark) &&
        (next.empty() || next[0] == mark[0] || next.find_first_of(" \t!") == 0))
      return mark;
  }
  return "";
}

class ListDetector {
 public:
  explicit ListDetector(const FileSample& sample) : sample_(sample), options_(sample.options) {
    const char terminator = options_.terminator;
    std::string_view rest = terminator == '\n' ? sample.lines : sample.bytes;
    shape_.is_exact = options_.format == FileFormat::kLines || terminator == '\0' ||
                      (is_dump_ && options_.format == FileFormat::kAuto);
    shape_.keeps_marks =
        options_.format == FileFormat::kLines || (sample.is_sorted && !sample.text.has_mark());
    if (const auto first = FilledLines(rest, 1); !first.empty() && !HasFigureAfterTab(first[0]))
      shape_.comment_mark = CommentMarkOf(first[0]);
    for (uint64_t number = 1; !rest.empty(); ++number) {
      std::string_view line = rest.substr(0, rest.find(terminator));
      rest.remove_prefix(std::min(rest.size(), line.size() + 1));
      if (line.ends_with('\r')) line.remove_suffix(1);
      if (Trim(line).empty() || IsComment(line, shape_)) continue;
      if (lines_.empty()) first_number_ = number;
      if (lines_.size() == 1) second_number_ = number;
      last_number_ = number;
      lines_.push_back(line);
    }
  }

  ImportPlan Detect() {
    ImportPlan plan{.layout = {.terminator = options_.terminator}};
    const bool is_guess = options_.format == FileFormat::kAuto && options_.terminator == '\n';
    if (options_.format == FileFormat::kCounts || (is_guess && options_.is_ranked))
      FindNumbers(&plan);
    if (Finding other = is_guess && !lines_.empty() ? FindOtherReading() : Finding();
        !other.empty())
      return Refused(std::move(other));
    const Status weights = SampleWeights();
    plan.shape = shape_;
    const bool has_counts = options_.format == FileFormat::kCounts && !plan.is_refused();
    if (!weights.ok() && !options_.is_ranked &&
        (has_counts || (options_.format == FileFormat::kAuto && Most(HasTab))))
      return plan.Refuse(shape_.weights.Refusal("most weights are invalid: " + weights.message()));
    if (options_.format != FileFormat::kAuto || lines_.empty()) return plan;
    plan.name = !is_guess            ? "NUL-terminated words"
                : options_.is_ranked ? "a ranked list"
                : Most(HasTab)       ? "a word, a tab and a weight per line"
                                     : "one word per line";
    if (Finding remark = Remark(); !remark.empty()) plan.remarks.push_back(std::move(remark));
    return plan;
  }

 private:
  using Test = bool (*)(std::string_view line);

  size_t Count(Test test) const { return std::ranges::count_if(lines_, test); }
  bool Most(Test test) const { return Count(test) * 2 > lines_.size(); }

  // Whether nearly all lines pass, or all but a title or a header. In what may be a dump, all must:
  // many words begin or end with a number.
  bool NearlyAll(Test test) const {
    constexpr size_t kTitlesMax = 3;
    const size_t count = Count(test), others = lines_.size() - count;
    // The first lines of a slow stream prove nothing.
    if (!sample_.is_whole && lines_.size() < kJudgedLines) return false;
    if (others == 0 || sample_.may_be_dump) return others == 0;
    const size_t titles = std::ranges::find_if(lines_, test) - lines_.begin();
    const bool has_header =
        MatchWordName(lines_[0].substr(0, lines_[0].find(' '))) == NameMatch::kWhole;
    return others * 10 <= lines_.size() ||
           (others <= std::min(titles, kTitlesMax) && count + (has_header ? 1 : 0) > others);
  }

  // Whether the numbers on that side are 1, 2, 3 and so on.
  bool HasRanks(WordLines::Number side) const {
    size_t rank = 0;
    return lines_.size() > (options_.is_ranked ? 1 : 2) &&
           std::ranges::all_of(lines_, [&](std::string_view line) {
             std::string_view number = SplitWordLine(line, {side}).second;
             if (number.ends_with('.') || number.ends_with(')')) number.remove_suffix(1);
             return ParseDecimal<size_t>(number) == ++rank;
           });
  }

  // By all lines, since the first ones of a sorted list may all begin with numbers.
  void FindNumbers(ImportPlan* plan) {
    if (options_.format != FileFormat::kCounts) {
      for (const WordLines::Number side : {WordLines::kBefore, WordLines::kBehind}) {
        if (HasRanks(side)) shape_.number = side;
      }
      return;
    }
    const size_t before = Count(HasCountBefore), behind = Count(HasCountBehind);
    if (std::max(before, behind) * 2 <= lines_.size() && !lines_.empty())
      plan->Refuse({"lines do not consist of a word and a number"});
    const bool is_padded =
        Most([](auto line) { return line.starts_with(' ') && HasCountBefore(line); });
    const bool is_behind = !is_padded && (before == behind ? Most(HasTab) : behind > before);
    shape_.number = is_behind ? WordLines::kBehind : WordLines::kBefore;
    if (before != behind || is_padded || lines_.empty()) return;
    plan->remarks.push_back({StrCat("lines have a number on both sides; the ",
                                    is_behind ? "last" : "first", " one is used as the count")});
  }

  Finding FindOtherReading() const {
    if (shape_.number != WordLines::kAfterTab) return {};
    if (shape_.is_exact && !shape_.comment_mark.empty())
      return OfFilter("a sorted list whose first line may be a comment or a word",
                      StrCat("grep -v '^", shape_.comment_mark, '\''));
    // Hunspell's dictionaries begin with the number of their words.
    const bool has_number = IsDigits(lines_[0].substr(0, lines_[0].find_first_of(" \t")));
    const size_t flagged = Count(HasAffixFlags);
    if ((has_number && sample_.file_name.ends_with(".dic")) ||
        (flagged * 5 > lines_.size() && (has_number || (flagged >= kJudgedLines && !is_dump_)))) {
      return OfFilter("words with dictionary affix flags",
                      StrCat("sed -E ", has_number ? "-e 1d " : "",
                             R"(-e 's,(^|[^\\])/.*,\1,; s,(\t| [a-z]{2}:).*,,; s,\\/,/,g')"));
    }
    const bool has_weights = Most(HasTab) && !Most(HasOddTab);
    if (!(is_dump_ && has_weights) &&
        HasRanks(has_weights ? WordLines::kBehind : WordLines::kBefore))
      return Finding::OfOption("a word and its rank per line", "format", "ranked");
    if (has_weights) {
      const bool has_title = !HasFigureAfterTab(lines_[0]) && !HasOddTab(lines_[0]) &&
                             lines_.size() > 2 && Count(HasFigureAfterTab) + 1 == lines_.size();
      if (!has_title || is_dump_ || first_number_ < options_.first_line) return {};
      return Finding::OfOption("only the first line has no weight, so it may be a title",
                               "start-line", StrCat(first_number_ + 1));
    }
    if (HasTitle())
      return Finding::OfOption("the first line may be a title", "start-line",
                               StrCat(first_number_ + 1));
    if (Count(HasBullet) == lines_.size())
      return OfFilter("a bulleted or numbered list", R"(sed -E 's/^([-*]|[0-9]+[.)]) +//')");
    const bool has_counts =
        NearlyAll(HasCountBefore) && !Most([](auto line) { return IsCount(Trim(line)); });
    if (has_counts || NearlyAll(HasSpacedCountBehind)) {
      return Finding::OfOption(has_counts ? "a number and a word per line, as from uniq -c"
                                          : "a word and a number per line",
                               "format", "counts");
    }
    if (lines_.size() > 1 && NearlyAll(HasMarkedCount))
      return OfFilter("a word, a mark and a number per line",
                      R"(sed -E 's/[^0-9]([0-9]+)$/\t\1/')");
    if (Most(HasTab)) return OfFilter("tab-separated columns", "cut -f1");
    return sample_.is_whole && lines_.size() == 1 ? FindWordsInOneLine() : Finding();
  }

  // Whether only the first line ends with a colon, or is a phrase with an empty line below it.
  bool HasTitle() const {
    if (lines_.size() < 3 || is_dump_ || first_number_ < options_.first_line) return false;
    const Test has_colon = [](auto line) { return line.ends_with(':'); };
    if (has_colon(lines_[0])) return Count(has_colon) == 1;
    return lines_[0].find(' ') != std::string_view::npos && second_number_ > first_number_ + 1 &&
           last_number_ - second_number_ + 2 == lines_.size();
  }

  // More separators of one kind than a name or a title has.
  Finding FindWordsInOneLine() const {
    constexpr int64_t kSeparatorsMin = 10;
    for (const char separator : {',', ';', ' '}) {
      if (std::ranges::count(lines_[0], separator) >= kSeparatorsMin * (separator == ' ' ? 2 : 1))
        return OfFilter("one long line", StrCat("sed 's/", separator, R"( */\n/g')"));
    }
    return {};
  }

  // Fails if most weights are invalid.
  Status SampleWeights() {
    shape_.weights =
        WeightColumn(WeightColumn::Point::kUnknown, options_.given.weight_scale.has_value(),
                     options_.given.WeightScale());
    std::vector<std::string> first;
    for (const std::string_view line : lines_) {
      const std::string_view number = SplitWordLine(line, shape_).second;
      if (number.empty()) continue;
      shape_.weights.Observe(number);
      if (first.size() < kJudgedWeights) first.emplace_back(number);
    }
    return shape_.weights.CheckMost(first);
  }

  Finding Remark() const {
    const auto share = [this](Test test, std::string_view what) {
      return StrCat(Count(test), " of ", sample_.is_whole ? "" : "the first ", lines_.size(),
                    " words ", what);
    };
    const auto with = [](std::string sentence, std::string_view option, const char* value) {
      return Finding::OfOption(std::move(sentence), option, value, Finding::kRemark);
    };
    const Test is_decomposed = [](auto line) { return CountLetterParts(line) > 0; };
    const Test is_divided = [](auto line) { return !HasTab(line) && HasTightSeparator(line); };
    const Test is_quoted = [](auto line) {
      const std::string_view word = line.substr(0, line.find('\t'));
      return word.size() > 1 && word.starts_with('"') && word.ends_with('"');
    };
    if (Count(is_decomposed) > std::max<size_t>(1, lines_.size() / 50))
      return {share(is_decomposed, "are in decomposed form (NFD), and will not match typed text")};
    if (Count(HasAffixFlags) > std::max(kJudgedLines, lines_.size() / 50))
      return {share(HasAffixFlags, "end with dictionary affix flags, and are stored with them")};
    if (Most(is_divided))
      return with(share(is_divided, "contain a separator and are stored whole"), "field", "1");
    if (Most(HasSpacedCountBehind) && lines_.size() > 1 && shape_.number == WordLines::kAfterTab)
      return with(share(HasSpacedCountBehind, "end with a number and are stored whole"), "format",
                  "counts");
    if (Count(is_quoted) > 0)
      return with(share(is_quoted, "are in quotes and are stored with them"), "format", "csv");
    if (lines_.size() > 1 && !sample_.may_be_dump && MatchWordName(lines_[0]) == NameMatch::kWhole)
      return with("the first line is stored as a word, but may be a header", "format", "csv");
    return {};
  }

  const FileSample& sample_;
  const ImportOptions& options_;
  const bool is_dump_ = sample_.is_sorted && sample_.may_be_dump;
  WordLines shape_;
  std::vector<std::string_view> lines_;                              // neither empty nor comments
  uint64_t first_number_ = 0, second_number_ = 0, last_number_ = 0;  // of those
};

}  // namespace

ImportPlan DetectList(const FileSample& sample) { return ListDetector(sample).Detect(); }

}  // namespace trifecta
