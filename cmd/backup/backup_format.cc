#include "cmd/backup/backup_format.h"

#include <ctime>

#include "net/json.h"
#include "storage/base/crc32c.h"
#include "storage/base/text.h"

namespace trifecta::cmd {
namespace {

constexpr std::string_view kVersionKey = "trifecta_backup";
constexpr uint64_t kVersion = 1;

// What stands around the eight digits of the checksum, which covers everything before them.
constexpr std::string_view kBeforeCrc = R"(,"crc32c":")", kBehindCrc = R"("})";

// The digits for all bytes up to them, and what closes the line.
std::string Seal(std::string_view line, uint32_t crc) {
  return StrCat(ToHex(Crc32c(line, crc), 8), kBehindCrc);
}

}  // namespace

std::string HeadLine(const BackupHead& head) {
  net::JsonWriter json;
  json.BeginObject().Key(kVersionKey).Number(kVersion);
  json.Key("cluster").String(head.cluster).Key("cluster_id").String(head.cluster_id);
  json.Key("started").String(head.started).EndObject();
  return json.Take() + "\n";
}

std::string EndLine(const BackupEnd& end, uint32_t crc) {
  net::JsonWriter json;
  json.BeginObject().Key("words").Number(end.words).Key("finished").String(end.finished);
  const std::string line = json.Take().append(kBeforeCrc);
  return StrCat(line, Seal(line, crc), "\n");
}

Result<BackupHead> ParseHeadLine(std::string_view line) {
  const auto json = net::ParseJson(line);
  if (!json.ok() || (*json)[kVersionKey].is_null()) {
    return InvalidArgument("not a Trifecta backup");
  }
  if (const uint64_t version = (*json)[kVersionKey].number(); version != kVersion) {
    return InvalidArgument(StrCat("the backup has format ", version,
                                  ", but this version supports only format ", kVersion,
                                  "; restore it with a newer trifecta"));
  }
  return BackupHead{std::string((*json)["cluster"].string()),
                    std::string((*json)["cluster_id"].string()),
                    std::string((*json)["started"].string())};
}

Result<BackupEnd> ParseEndLine(std::string_view line, uint32_t crc) {
  const size_t crc_at = line.rfind(kBeforeCrc);
  const auto json = net::ParseJson(line);
  if (crc_at == std::string_view::npos || !json.ok()) {
    return Status(StatusCode::kDataDamaged, "the backup is truncated or corrupt");
  }
  const size_t covered = crc_at + kBeforeCrc.size();
  if (line.substr(covered) != Seal(line.substr(0, covered), crc)) {
    return Status(StatusCode::kDataDamaged, "checksum mismatch");
  }
  return BackupEnd{(*json)["words"].number(), std::string((*json)["finished"].string())};
}

std::string UtcText(uint64_t milliseconds_since_1970) {
  const auto seconds = static_cast<time_t>(milliseconds_since_1970 / 1000);
  tm parts = {};
  gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%SZ", &parts)};
}

}  // namespace trifecta::cmd
