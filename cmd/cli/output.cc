#include "cmd/cli/output.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "storage/base/text.h"
#include "storage/base/utf8.h"
#include "storage/json/json.h"

namespace trifecta::cmd {
namespace {

// Enough that writing costs little, little enough that a reader sees words come.
constexpr size_t kBufferBytes = 64 * 1024;

bool IsReadable(int fd) {
  pollfd readable{fd, POLLIN, 0};
  return fd >= 0 && poll(&readable, 1, 0) == 1;
}

Status WriteAll(int fd, std::string_view bytes, int cancel_fd) {
  while (!bytes.empty()) {
    const ssize_t written = write(fd, bytes.data(), bytes.size());
    if (written >= 0) {
      bytes.remove_prefix(static_cast<size_t>(written));
      // A signal cuts a write short without an error.
      if (!bytes.empty() && IsReadable(cancel_fd)) return {StatusCode::kCancelled, "interrupted"};
      continue;
    }
    if (errno == EPIPE) return {StatusCode::kCancelled, "the reader closed the pipe"};
    if (errno == EAGAIN) {  // the descriptor was made non-blocking by someone else
      pollfd writable{fd, POLLOUT, 0};
      poll(&writable, 1, -1);
    } else if (errno == EINTR && IsReadable(cancel_fd)) {
      return {StatusCode::kCancelled, "interrupted"};
    } else if (errno != EINTR) {
      return ErrnoStatus(errno, "standard output");
    }
  }
  return Status::Ok();
}

int ColumnsOf(int fd) {
  winsize size{};
  return ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

// U+0080 to U+009F: control characters that words may hold. Some terminals obey them.
bool BeginsWithC1Control(std::string_view text) {
  return text.size() >= 2 && text[0] == '\xc2' && (static_cast<uint8_t>(text[1]) & 0xe0) == 0x80;
}

// JSON text in which these characters are escaped as \u00NN, which means the same.
std::string WithoutC1Controls(std::string_view json) {
  std::string text;
  for (size_t at = json.find('\xc2'); at != std::string_view::npos; at = json.find('\xc2')) {
    text.append(json.substr(0, at));
    json.remove_prefix(at);
    if (BeginsWithC1Control(json)) {
      char escape[8];
      std::snprintf(escape, sizeof escape, "\\u%04x", static_cast<uint8_t>(json[1]));
      text.append(escape);
      json.remove_prefix(2);
    } else {
      text.push_back(json[0]);
      json.remove_prefix(1);
    }
  }
  return text.append(json);
}

// Whether a shell takes it as it is.
bool IsPlain(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("-._/+,=:@%").find(c) != std::string_view::npos;
}

}  // namespace

Output::Output(OutputOptions options)
    : options_(options), out_is_terminal_(isatty(options.out_fd) == 1) {}

bool Output::Data(std::string_view text) {
  if (!status_.ok()) return false;
  if (options_.json && out_is_terminal_) {
    buffer_.append(WithoutC1Controls(text));
  } else {
    buffer_.append(text);
  }
  return buffer_.size() < kBufferBytes || Flush();
}

bool Output::Json(std::string_view json) {
  return out_is_terminal_ ? Data(WithoutC1Controls(json)) : Data(json);
}

bool Output::Word(std::string_view word, char terminator, uint64_t weight) {
  if (!status_.ok()) return false;
  if (out_is_terminal_) {
    buffer_.append(Escaped(word));
  } else {
    buffer_.append(word);
  }
  if (weight != kNoWeight) buffer_.append(StrCat("\t", weight));
  buffer_.push_back(terminator);
  return buffer_.size() < kBufferBytes || Flush();
}

bool Output::Flush() {
  if (status_.ok()) status_ = WriteAll(options_.out_fd, buffer_, options_.cancel_fd);
  buffer_.clear();
  return status_.ok();
}

void Output::Note(std::string_view line) {
  if (!options_.quiet) RawError(StrCat(line, "\n"));
}

void Output::Warn(std::string_view line) { RawError(StrCat("trifecta: ", line, "\n")); }

void Output::Trace(std::string_view line) {
  if (options_.verbose) RawError(StrCat("trifecta: ", line, "\n"));
}

void Output::RawError(std::string_view bytes) {
  // Whoever reads no errors needs none: there is nowhere left to tell this one.
  (void)WriteAll(options_.err_fd, bytes, -1);
}

int Output::Fail(const Error& error) {
  Flush();
  if (!options_.json) {
    Warn(error.message);
    if (!error.hint.empty()) RawError(error.hint + "\n");
    return error.exit_status;
  }
  JsonWriter json;
  json.BeginObject().Key("error").BeginObject();
  json.Key("code").String(error.code);
  json.Key("message").String(error.message);
  if (!error.hint.empty()) json.Key("hint").String(error.hint);
  if (error.http_status != 0) {
    json.Key("http_status").Number(static_cast<uint64_t>(error.http_status));
  }
  json.Key("exit_status").Number(static_cast<uint64_t>(error.exit_status));
  RawError(json.EndObject().EndObject().Take() + "\n");
  return error.exit_status;
}

std::string Output::Colour(std::string_view text, std::string_view sgr) const {
  if (!options_.colour || !out_is_terminal()) return std::string(text);
  return StrCat("\x1b[", sgr, "m", text, "\x1b[0m");
}

bool Output::err_is_terminal() const { return isatty(options_.err_fd) == 1; }
int Output::columns() const { return ColumnsOf(options_.out_fd); }
int Output::err_columns() const { return ColumnsOf(options_.err_fd); }

std::string Escaped(std::string_view text) {
  constexpr char kHex[] = "0123456789abcdef";
  std::string escaped;
  while (!text.empty()) {
    size_t length = PrintableBytes(text);
    if (text[0] == '\\') {
      escaped += "\\\\";
    } else if (length > 0) {
      escaped.append(text.substr(0, length));
    } else {
      const auto byte = static_cast<uint8_t>(text[0]);
      escaped.append({'\\', 'x', kHex[byte >> 4], kHex[byte & 15]});
    }
    text.remove_prefix(length > 0 ? length : 1);
  }
  return escaped;
}

std::string ShellWord(const std::string& text) {
  bool plain = !text.empty();
  for (const char c : text) plain &= IsPlain(c);
  if (plain) return text;
  std::string quoted = "'";
  for (std::string_view rest = text; !rest.empty();) {
    const size_t length = PrintableBytes(rest);
    const auto byte = static_cast<uint8_t>(rest[0]);
    if (length == 0) {
      // A shell without such quotes takes this as text.
      StrAppend(&quoted, "'$'\\", byte >> 6, byte >> 3 & 7, byte & 7, "''");
    } else if (byte == '\'' ||
               (byte == '\\' && (rest.size() == 1 || rest[1] == '\\' || rest[1] == '\''))) {
      StrAppend(&quoted, "'\\", rest[0], '\'');  // fish reads those backslashes even in quotes
    } else {
      quoted += rest.substr(0, length);
    }
    rest.remove_prefix(std::max<size_t>(length, 1));
  }
  return quoted + "'";
}

std::string Quoted(std::string_view word) {
  constexpr size_t kShownBytes = 60;
  const std::string_view shown = FirstBytesOf(word, kShownBytes);
  return StrCat("'", Escaped(shown), shown.size() < word.size() ? "...'" : "'");
}

std::string Thousands(uint64_t number) {
  std::string digits = std::to_string(number);
  for (size_t at = digits.size(); at > 3;) digits.insert(at -= 3, 1, ',');
  return digits;
}

std::string CountedNoun(uint64_t count, std::string_view noun, std::string_view plural) {
  if (count == 1) return StrCat("1 ", noun);
  return StrCat(Thousands(count), ' ', plural.empty() ? StrCat(noun, 's') : plural);
}

std::string Formatted(const char* format, double number) {
  char text[64];
  std::snprintf(text, sizeof text, format, number);
  return text;
}

std::string Bytes(uint64_t bytes) {
  constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB"};
  if (bytes < 1024) return StrCat(bytes, " B");
  auto number = static_cast<double>(bytes);
  size_t unit = 0;
  for (; number >= 1024 && unit + 1 < std::size(kUnits); ++unit) number /= 1024;
  return StrCat(Formatted("%.1f ", number), kUnits[unit]);
}

std::string Rounded(double number) {
  if (number >= 1e6) return Formatted("%.2f M", number / 1e6);
  if (number >= 1e4) return Formatted("%.1f k", number / 1e3);
  return Formatted("%.0f", number);
}

std::string Seconds(double seconds) {
  const auto whole = static_cast<uint64_t>(seconds + 0.5);
  if (seconds < 60) return Formatted(seconds < 10 ? "%.2f s" : "%.1f s", seconds);
  if (whole < 3600) return StrCat(whole / 60, " min ", whole % 60, " s");
  return StrCat(whole / 3600, " h ", whole % 3600 / 60, " min");
}

}  // namespace trifecta::cmd
