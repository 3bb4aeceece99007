#include "cmd/load/store_output_kind.h"

#include <algorithm>

namespace trifecta::cmd {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr char kRawReply[] = "redis-cli --raw prints only the words.";

// `"trial"`, which is no JSON where bytes are escaped as in "caf\xc3\xa9".
bool IsQuoted(std::string_view line) {
  return line.size() > 1 && line.starts_with('"') && line.ends_with('"');
}

// `1) "trial"`
bool IsNumberedReply(std::string_view line) {
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(' ')));
  const size_t digits = std::min(line.size(), line.find_first_not_of(kDigits));
  return digits > 0 && line.substr(digits).starts_with(") ") && IsQuoted(line.substr(digits + 2));
}

// What stands between the heads of a table and its rows: "-------+-------", "-----  -----" or
// "|-----|-----|".
bool IsRuleOfColumns(std::string_view line) {
  return line.find("--") != std::string_view::npos &&
         line.find_first_not_of("-+ |") == std::string_view::npos &&
         line.find_first_of("+ |") != std::string_view::npos;
}

// As mdb_dump and db_dump write: a head, then a key and its value in turn, each behind a blank.
ListKind JudgeDump(std::string_view format) {
  // With -p only bytes that cannot be printed are in hexadecimal.
  if (format == "format=print") {
    return NotAList("an LMDB or Berkeley DB dump",
                    R"~(perl -ne 'if (/^ (.*)/ && ($n ^= 1)) { $_ = $1; )~"
                    R"~(s/\\([0-9a-f]{2})/chr hex $1/ge; print "$_\n" }' %)~");
  }
  return NotAList("an LMDB or Berkeley DB dump",
                  R"~(perl -ne 'print pack("H*", $1), "\n" if /^ (.*)/ && ($n ^= 1)' %)~");
}

}  // namespace

std::optional<ListKind> RecogniseStoreOutput(std::span<const std::string_view> lines) {
  const std::string_view second = lines.size() > 1 ? lines[1] : "";
  if (lines[0] == "VERSION=3" && second.starts_with("format=")) return JudgeDump(second);
  const bool framed = lines[0].starts_with("+-") && lines[0].ends_with("-+");
  if (framed || lines[0].starts_with("┌─") || IsRuleOfColumns(second)) {
    return NotAList("a table formatted for display", "",
                    "psql -At, mysql -NB and sqlite3 -list print only the words.");
  }
  if (lines[0].starts_with("\"ClusterID\" : ")) {
    return NotAList("etcdctl field output", "",
                    "etcdctl get --prefix '' --keys-only prints only the keys.");
  }
  const bool escaped = std::any_of(lines.begin(), lines.end(), [](std::string_view line) {
    return line.find('\\') != std::string_view::npos;
  });
  if (std::all_of(lines.begin(), lines.end(), IsNumberedReply)) {
    return NotAList("a numbered redis-cli reply",
                    escaped ? "" : R"~(sed -E 's/^ *[0-9]+\) "(.*)"$/\1/' %)~", kRawReply);
  }
  if (escaped && std::all_of(lines.begin(), lines.end(), IsQuoted)) {
    return NotAList("quoted words with \\x.. escapes", "", kRawReply);
  }
  return std::nullopt;
}

}  // namespace trifecta::cmd
