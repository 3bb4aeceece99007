#include "storage/check/check_node_files.h"

#include <algorithm>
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

// The clock's ceiling has two slots, of which power loss may have torn one.
void CheckClock(CheckReport* report, const std::string& path, std::string_view bytes) {
  if (bytes.size() < kClockSlotOffset + kClockRecordBytes) {
    return report->AddNote(path, "an incompletely created file; the next startup recreates it");
  }
  const bool first = ClockSlotIsWhole(bytes, 0);
  const bool second = ClockSlotIsWhole(bytes, kClockSlotOffset);
  if (!first && !second) {
    report->AddFault(path, 0, "both slots of the clock ceiling are corrupt");
  } else if (!first || !second) {
    report->AddNote(path, StrCat("the slot at offset ", first ? kClockSlotOffset : 0,
                                 " is torn, which a power loss can cause; the other slot is used"));
  }
}

// The other files end with their checksum; in those of text, it is the last line.
void CheckContents(CheckReport* report, std::string_view name, const std::string& path,
                   std::string_view bytes) {
  if (name == kClockFile) {
    CheckClock(report, path, bytes);
  } else if (name == kNodeFile && !TextIsWhole(bytes, kNodeMagic)) {
    report->AddFault(path, 0, "the node identity is corrupt");
  } else if (name == kIncarnationFile && !TextIsWhole(bytes, kIncarnationMagic)) {
    report->AddFault(path, 0, "the incarnation number is corrupt");
  } else if (name == kRingFile && !EndsWithCrc32c(bytes)) {
    report->AddFault(path, 0, "the saved ring is corrupt");
  } else if (name == kMarksFile && !EndsWithCrc32c(bytes)) {
    report->AddFault(path, 0, "the peers' high-water marks are corrupt");
  }
}

}  // namespace

bool IsNodeFile(std::string_view name) { return std::ranges::count(kNames, name) > 0; }

bool IsUnfinishedNodeFile(std::string_view name) {
  return name.ends_with(kUnfinished) &&
         IsNodeFile(name.substr(0, name.size() - kUnfinished.size()));
}

Status CheckNodeFiles(CheckReport* report, std::span<const std::string> names) {
  for (const std::string_view name :
       {kNodeFile, kClockFile, kIncarnationFile, kRingFile, kMarksFile}) {
    if (std::ranges::count(names, name) == 0) continue;
    const std::string path = PathIn(report->folder(), name);
    const auto bytes = report->Read(path);
    if (!bytes.ok()) return bytes.status();
    if (bytes->has_value()) CheckContents(report, name, path, **bytes);
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
