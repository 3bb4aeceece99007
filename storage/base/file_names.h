// The names of the files in a data folder, built and parsed in this one place, so that recovery and
// `trifecta check` share one view of it. docs/internals/disk-format.md, "Data directory".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace trifecta {

enum class FileKind {
  kLock,         // LOCK
  kLog,          // log-<segment number>
  kManifest,     // manifest-<generation>
  kBase,         // base-<file number>
  kDamaged,      // base-<file number>.damaged
  kSpare,        // log-<segment number>.spare
  kSegment,      // index-<number>
  kSegmentList,  // index
};

struct FileName {
  FileKind kind;
  uint64_t number = 0;  // 0 for the lock
  bool operator==(const FileName&) const = default;
};

inline constexpr std::string_view kLockName = "LOCK";
inline constexpr std::string_view kSegmentListName = "index";

// What a node keeps beside its store.
inline constexpr std::string_view kNodeFile = "node";                // its id
inline constexpr std::string_view kClockFile = "clock";              // the ceiling of its versions
inline constexpr std::string_view kIncarnationFile = "incarnation";  // net/membership
inline constexpr std::string_view kRingFile = "ring";                // net/ring/ring_register.h
inline constexpr std::string_view kMarksFile = "marks";              // daemon/topology/peer_marks.h
inline constexpr std::string_view kHintsFolder = "hints";            // daemon/repair/hint_store.h
inline constexpr std::string_view kTimeFile = "time";                // daemon/cluster/time_file.h
inline constexpr std::string_view kDecommissionedFile = "decommissioned";

// "log-00000000000000ff": numbers are 16 lower-case hexadecimal digits, so that names sort like
// numbers.
std::string LogName(uint64_t segment);
std::string ManifestName(uint64_t generation);
std::string BaseName(uint64_t file_number);
std::string SegmentName(uint64_t number);
// The name that a damaged base file gets when it is given up. No start reads it.
std::string DamagedName(uint64_t file_number);

// The name of a log segment that is kept to be used again, under another number.
std::string SpareName(uint64_t segment);

// What a name (not a path) stands for; nothing for a file that is not ours. Only names exactly as
// the functions above spell them are ours.
std::optional<FileName> ParseFileName(std::string_view name);

// folder + "/" + name.
std::string PathIn(std::string_view folder, std::string_view name);

}  // namespace trifecta
