#include "storage/check/check_node_files.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "storage/base/crc32c.h"
#include "storage/base/file_names.h"
#include "storage/base/text.h"

namespace trifecta::storage {
namespace {

constexpr std::string_view kNodeMagic = "trifecta-node ";
constexpr std::string_view kIncarnationMagic = "trifecta-incarnation ";
constexpr size_t kChecksumLineBytes = std::string_view("crc32c 01234567\n").size();

constexpr std::string_view kClockMagic = "TRIFCLK1";
constexpr size_t kClockRecordBytes = 20;
constexpr size_t kClockSlotOffset = 4096;  // of the second slot

constexpr std::string_view kNames[] = {kNodeFile,  kClockFile, kIncarnationFile,   kRingFile,
                                       kMarksFile, kTimeFile,  kDecommissionedFile};
constexpr std::string_view kUnfinished = ".new";

bool TextIsWhole(std::string_view bytes, std::string_view magic) {
  if (!bytes.starts_with(magic) || bytes.size() < kChecksumLineBytes) return false;
  return bytes == WithCrc32cLine(bytes.substr(0, bytes.size() - kChecksumLineBytes));
}

bool ClockSlotIsWhole(std::string_view bytes, size_t offset) {
  if (bytes.size() < offset + kClockRecordBytes) return false;
  const std::string_view slot = bytes.substr(offset, kClockRecordBytes);
  return slot.starts_with(kClockMagic) && EndsWithCrc32c(slot);
}

Status CheckWhole(CheckReport* report, std::string_view name, std::string_view fault,
                  bool (*is_whole)(std::string_view bytes)) {
  const std::string path = PathIn(report->folder(), name);
  auto bytes = report->Read(path);
  if (!bytes.ok()) return bytes.status();
  if (bytes->has_value() && !is_whole(**bytes)) report->AddFault(path, 0, fault);
  return Status::Ok();
}

}  // namespace

bool IsNodeFile(std::string_view name) {
  return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

bool IsUnfinishedNodeFile(std::string_view name) {
  if (!name.ends_with(kUnfinished)) return false;
  name.remove_suffix(kUnfinished.size());
  return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

Status CheckNodeFile(CheckReport* report) {
  return CheckWhole(report, kNodeFile, "the node identity is corrupt",
                    [](std::string_view bytes) { return TextIsWhole(bytes, kNodeMagic); });
}

Status CheckIncarnationFile(CheckReport* report) {
  return CheckWhole(report, kIncarnationFile, "the incarnation number is corrupt",
                    [](std::string_view bytes) { return TextIsWhole(bytes, kIncarnationMagic); });
}

Status CheckRingFile(CheckReport* report) {
  return CheckWhole(report, kRingFile, "the saved ring is corrupt", EndsWithCrc32c);
}

Status CheckMarksFile(CheckReport* report) {
  return CheckWhole(report, kMarksFile, "the peers' high-water marks are corrupt", EndsWithCrc32c);
}

Status CheckClockFile(CheckReport* report) {
  const std::string path = PathIn(report->folder(), kClockFile);
  auto bytes = report->Read(path);
  if (!bytes.ok()) return bytes.status();
  if (!bytes->has_value()) return Status::Ok();
  if ((*bytes)->size() < kClockSlotOffset + kClockRecordBytes) {
    report->AddNote(path, "an incompletely created file; the next startup recreates it");
    return Status::Ok();
  }
  const bool first = ClockSlotIsWhole(**bytes, 0);
  const bool second = ClockSlotIsWhole(**bytes, kClockSlotOffset);
  if (!first && !second) {
    report->AddFault(path, 0, "both slots of the clock ceiling are corrupt");
  } else if (!first || !second) {
    report->AddNote(path, StrCat("the slot at offset ", first ? kClockSlotOffset : 0,
                                 " is torn, which a power loss can cause; the other slot is used"));
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
