#include "storage/check/check_log.h"

#include <algorithm>
#include <optional>

#include "storage/base/text.h"
#include "storage/log/log_reader.h"

namespace trifecta::storage {
namespace {

class CheckLogReporter : public LogReporter {
 public:
  CheckLogReporter(CheckReport* report, const std::function<void(std::span<const Entry>)>& take)
      : report_(report), take_(take) {}

  Result<std::optional<std::string>> Read(const std::string& path) override {
    auto bytes = report_->Read(path);
    found_fault_ |= bytes.ok() && !bytes->has_value();
    return bytes;
  }
  Status Replay(uint64_t, std::span<const Entry> entries) override {
    ++report_->summary().log_frames;
    report_->summary().log_entries += entries.size();
    take_(entries);
    return Status::Ok();
  }
  Status Damaged(const LogDamage& damage) override {
    report_->AddFault(damage.path, damage.offset, damage.what);
    found_fault_ = true;
    return Status::Ok();
  }
  bool found_fault() const { return found_fault_; }

 private:
  CheckReport* const report_;
  const std::function<void(std::span<const Entry>)>& take_;
  bool found_fault_ = false;
};

}  // namespace

Status CheckLog(CheckReport* report, const std::vector<std::string>& names,
                const Manifest& manifest, const std::function<void(std::span<const Entry>)>& take) {
  report->summary().log_segments = names.size();
  CheckLogReporter reporter(report, take);
  const auto log = ReadLog(report->folder(), names, manifest.covered, &reporter);
  if (!log.ok()) return log.status();
  const bool empty = std::ranges::all_of(log->segments, &LogSegment::empty);
  if (manifest.has_log && empty && !reporter.found_fault()) {
    report->AddFault(report->folder(), 0, "the log is missing (no log-* file contains a write)");
  }
  for (const std::string& path : log->unfinished) {
    report->AddNote(path, "an incompletely created log segment; the next startup removes it");
  }
  if (log->torn) {
    report->AddNote(
        log->torn->path,
        StrCat(log->torn->bytes, " bytes at offset ", log->torn->offset,
               " are an incomplete final write: either the node stopped before acknowledging it, "
               "or the end of the log was corrupted later; the next startup discards them"));
  }
  return Status::Ok();
}

}  // namespace trifecta::storage
