#include "cmd/load/dictionary_kind.h"

#include <algorithm>

#include "storage/base/text.h"
#include "storage/import/table_shape.h"

namespace trifecta::cmd {
namespace {

// "trial/MS", or a field such as "po:noun" behind the word.
bool HasFlagsOrFields(std::string_view line) {
  const size_t slash = line.find('/');
  const size_t field = line.find(':');
  return (slash != std::string_view::npos && slash > 0 && slash + 1 < line.size() &&
          line.find('/', slash + 1) == std::string_view::npos) ||
         (field != std::string_view::npos && field > 3 && line[field - 3] == ' ');
}

// The number of words, then the words; most dictionaries have flags behind many of them.
bool IsHunspell(std::string_view sample, bool whole, std::string_view file_name, bool sorted) {
  std::string_view first = NextFilledLine(&sample);
  if (file_name.ends_with(".dic")) first = first.substr(0, first.find_first_of(" \t"));
  const auto count = ParseDecimal<uint64_t>(first);
  std::string_view rest = sample;
  if (!count || rest.empty() || ParseDecimal<uint64_t>(NextFilledLine(&rest))) return false;
  if (file_name.ends_with(".dic")) return true;
  uint64_t lines = 0, flagged = 0;
  for (std::string_view line = NextFilledLine(&sample); !line.empty();
       line = NextFilledLine(&sample)) {
    ++lines;
    flagged += sorted ? HasFlags(line) || line.find(" po:") != std::string_view::npos
                      : HasFlagsOrFields(line);
  }
  return (flagged * 5 > lines && *count * 2 > lines) || (whole && !sorted && *count == lines);
}

bool IsEncodingName(std::string_view line) {
  return line == "UTF-8" || line.starts_with("ISO8859-") || line.starts_with("ISO-8859-") ||
         line.starts_with("KOI8-") || line.starts_with("microsoft-cp");
}

// "犬 [いぬ] /(n) dog/", as in EDICT, CEDICT and SKK.
bool HasGlosses(std::string_view sample) {
  size_t lines = 0;
  for (; lines < kJudgedLines && !sample.empty(); ++lines) {
    const std::string_view line = NextFilledLine(&sample);
    if (line.empty()) break;
    const size_t gloss = line.find(" /");
    if (gloss == 0 || gloss == std::string_view::npos || gloss + 2 >= line.size() ||
        line.back() != '/') {
      return false;
    }
  }
  return lines > 1;
}

std::optional<ListKind> JudgeWordNet(std::string_view sample) {
  // Its files begin with the licence, whose lines are numbered.
  if (!sample.starts_with("  1 This software and database is being provided")) return std::nullopt;
  std::string_view line;
  do {
    line = NextFilledLine(&sample);
  } while (line.starts_with("  "));
  if (ParseDecimal<uint64_t>(line.substr(0, line.find(' ')))) {
    return NotAList("WordNet definitions", "", "Its words are in the files index.*");
  }
  return NotAList("a WordNet index", R"(sed -e '/^  /d' -e 's/ .*//' -e 'y/_/ /' %)");
}

}  // namespace

bool HasFlags(std::string_view line) {
  const size_t slash = line.rfind('/');
  if (slash == std::string_view::npos || slash == 0) return false;
  if (line.find("://") != std::string_view::npos) return false;  // a URL
  const auto before = static_cast<uint8_t>(line[slash - 1]);
  const std::string_view flags = line.substr(slash + 1);
  if (flags.empty() || (before < 0x80 && !(before >= 'a' && before <= 'z'))) return false;
  size_t capitals = 0;
  for (size_t i = 0; i < flags.size(); ++i) {
    const bool capital = flags[i] >= 'A' && flags[i] <= 'Z';
    if (!capital && !(flags[i] >= 'a' && flags[i] <= 'z')) return false;
    if (flags.find(flags[i], i + 1) != std::string_view::npos) return false;
    capitals += capital;
  }
  return flags.size() == 1 || capitals > 1;
}

std::optional<ListKind> RecogniseDictionary(std::string_view sample, bool whole,
                                            std::string_view file_name, bool sorted) {
  if (IsHunspell(sample, whole, file_name, sorted)) {
    return NotAList("a Hunspell dictionary",
                    R"(sed -E -e 1d -e 's/(^|[^\\])(\/|\t| [a-z]{2}:).*/\1/' -e 's,\\/,/,g' %)");
  }
  if (auto kind = JudgeWordNet(sample)) return kind;
  if (HasGlosses(sample)) {
    return NotAList("words with definitions between slashes", "sed 's, .*,,' %");
  }
  std::string_view rest = sample;
  const std::string_view first = NextFilledLine(&rest), second = NextFilledLine(&rest);
  if (first.starts_with("00-database-")) {
    return NotAList("dictd definitions", "",
                    "Its words are in the file with the same name and the suffix .index.");
  }
  if (first.starts_with("SET ") && IsEncodingName(first.substr(4))) {
    return NotAList("a Hunspell affix file", "",
                    "Its words are in the file with the same name and the suffix .dic.");
  }
  if (!IsEncodingName(first)) return std::nullopt;
  if (second.starts_with("LEFTHYPHENMIN")) return NotAList("hyphenation patterns", "");
  if (ParseDecimal<uint64_t>(second) && NextFilledLine(&rest).find('|') != std::string_view::npos) {
    return NotAList("a thesaurus index", "sed -e 1,2d -e 's/|.*//' %");
  }
  if (second.find('|') != std::string_view::npos) {
    return NotAList("a thesaurus", R"(sed -n -E '2,$s/^([^(|-][^|]*)\|[0-9]+$/\1/p' %)");
  }
  return std::nullopt;
}

}  // namespace trifecta::cmd
