#include "cmd/cli/shell_line.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kSpecialUnquoted = " !\"#$&'()*;<>?[\\]^`{|}~";
constexpr std::string_view kSpecialInDoubleQuotes = "\"$\\`";

bool IsOneOf(char c, std::string_view characters) {
  return characters.find(c) != std::string_view::npos;
}

std::string QuoteCharacter(char c, char open_quote) {
  // Neither has an escape inside these quotes, so the quotes are closed around it.
  if ((open_quote == '\'' && c == '\'') || (open_quote == '"' && c == '!')) {
    return {open_quote, '\\', c, open_quote};
  }
  const bool special = (open_quote == 0 && IsOneOf(c, kSpecialUnquoted)) ||
                       (open_quote == '"' && IsOneOf(c, kSpecialInDoubleQuotes));
  return special ? std::string{'\\', c} : std::string{c};
}

}  // namespace

ShellLine ParseShellLine(std::string_view line) {
  ShellLine parsed;
  std::string word;
  bool in_word = false;
  for (size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    char& quote = parsed.open_quote;
    if (quote == 0 && IsOneOf(c, " \t\n")) {
      if (in_word) parsed.words.push_back(word);
      word.clear();
      in_word = parsed.expands = false;
      continue;
    }
    in_word = true;
    if (quote == 0 && IsOneOf(c, "'\"")) {
      quote = c;
    } else if (quote != 0 && c == quote) {
      quote = 0;
    } else if (c == '\\' && quote != '\'') {
      if (++i == line.size()) break;
      if (quote == '"' && !IsOneOf(line[i], kSpecialInDoubleQuotes)) word += c;
      word += line[i];
    } else {
      parsed.expands = parsed.expands || (quote != '\'' && IsOneOf(c, "$`"));
      word += c;
    }
  }
  parsed.words.push_back(word);
  return parsed;
}

std::string QuoteForReadline(std::string_view text, char open_quote) {
  std::string quoted;
  for (const char c : text) quoted += QuoteCharacter(c, open_quote);
  if (open_quote == 0) return quoted;
  // readline takes a leading quote for the opening one, and a trailing quote for the closing one.
  if (quoted.starts_with(open_quote)) quoted.insert(0, 1, open_quote);
  if (quoted.ends_with(open_quote)) quoted += open_quote;
  return quoted;
}

}  // namespace trifecta::cmd
