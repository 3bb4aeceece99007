// Shell quoting for tab completion: reads a partly typed command line, and quotes a match for the
// position at which bash inserts it. Stored words are untrusted, and must never become shell code.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace trifecta::cmd {

struct ShellLine {
  std::vector<std::string> words;  // unquoted; the last is the one being typed, and may be empty
  char open_quote = 0;             // ' or ", if the line ends inside quotes
  bool expands = false;            // the last word has a $ or ` that the shell would interpret
};

// Splits at unquoted whitespace. A trailing backslash, which escapes nothing yet, is dropped.
ShellLine ParseShellLine(std::string_view line);

// The text for readline to insert so that the shell reads exactly `text`. `open_quote` is the quote
// that is open at the insertion point, or 0.
std::string QuoteForReadline(std::string_view text, char open_quote);

}  // namespace trifecta::cmd
