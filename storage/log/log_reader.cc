#include "storage/log/log_reader.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "storage/base/file_names.h"
#include "storage/base/text.h"
#include "storage/log/log_format.h"

namespace trifecta::storage {
namespace {

class LogReader {
 public:
  LogReader(uint64_t covered, LogReporter* reporter) : covered_(covered), reporter_(reporter) {}

  Status ReadSegment(const std::string& folder, const std::string& name) {
    LogSegment segment{.number = ParseFileName(name)->number, .path = PathIn(folder, name)};
    const auto read = reporter_->Read(segment.path);
    if (!read.ok()) return read.status();
    if (!read->has_value()) {
      gap_reported_ = true;
      return Status::Ok();
    }
    const std::string& bytes = **read;
    const auto header = DecodeSegmentHeader(bytes);
    // The header is written last, so a segment whose making was cut short holds nothing but zeros.
    if (!header && bytes.find_first_not_of('\0') == std::string::npos) {
      log_.unfinished.push_back(segment.path);
      return Status::Ok();
    }
    if (!header) return Damaged({segment.path, 0, "the log segment header is corrupt"});
    if (!IsKnownLogVersion(header->version)) {
      return Damaged({segment.path, 8,
                      StrCat("log format version ", header->version,
                             "; this program reads versions 1 and 3 to ", kLogFormatVersion),
                      true});
    }
    if (header->number != segment.number) {
      return Damaged({segment.path, 24, "the segment number does not match the file name"});
    }
    segment.salt = header->salt;
    segment.version = header->version;
    segment.bytes = bytes.size();
    TRIFECTA_RETURN_IF_ERROR(ReadFrames(bytes, &segment));
    log_.segments.push_back(std::move(segment));
    return Status::Ok();
  }

  Result<FoundLog> Finish() {
    if (gap_at_end_) {
      log_.torn.reset();
      TRIFECTA_RETURN_IF_ERROR(reporter_->Damaged(*gap_at_end_));
    }
    log_.last_sequence = std::max(last_, covered_);
    return std::move(log_);
  }

 private:
  uint64_t next() const { return std::max(last_, covered_) + 1; }

  Status Damaged(const LogDamage& damage) {
    gap_reported_ = true;
    return reporter_->Damaged(damage);
  }

  Status ReadFrames(std::string_view bytes, LogSegment* segment) {
    SegmentReader reader(bytes, segment->salt);
    size_t last_offset = 0;
    while (true) {
      while (const auto frame = reader.Next()) {
        TRIFECTA_RETURN_IF_ERROR(CheckSequence(*segment, *frame));
        segment->last = last_ = frame->sequence;
        last_offset = frame->offset;
        if (last_ > covered_) TRIFECTA_RETURN_IF_ERROR(Replay(segment->path, *frame));
      }
      segment->end = reader.end();
      const auto beyond = reader.FindBeyond(last_ + 1, next());
      if (!beyond) break;
      TRIFECTA_RETURN_IF_ERROR(Damaged(
          {segment->path, segment->end, "a corrupt log frame is followed by valid frames"}));
      reader.GoOnAt(*beyond);
    }
    if (!segment->empty()) {
      log_.last_frame = bytes.substr(last_offset, segment->end - last_offset);
    }
    // What stands behind the frames is mostly left from an earlier use of the file. At the first
    // place of a segment it is the header of its own first frame, or of the first one of an earlier
    // use, which is covered: a sequence above the next one tells of frames missing in between,
    // unless the log goes on without a gap in a later segment.
    const uint64_t sequence = reader.SequenceAtEnd();
    if (sequence == next()) {
      log_.torn = {segment->path, segment->end, reader.TornEnd() - segment->end};
    } else if (segment->empty() && sequence > next() && !gap_reported_ && !gap_at_end_) {
      gap_at_end_ = Gap(*segment, segment->end, sequence);
      // No checksum vouches for that sequence, so it may itself be the damage.
      if (!log_.torn && gap_at_end_->path != segment->path) {
        gap_at_end_ = {segment->path, segment->end,
                       StrCat("the first log frame is corrupt, or ", gap_at_end_->path,
                              " is corrupt at offset ", gap_at_end_->offset)};
      }
    }
    return Status::Ok();
  }

  // Frames must follow each other, but those that base files hold may be missing: power loss may
  // undo the removal of some of the old segments.
  Status CheckSequence(const LogSegment& segment, const Frame& frame) {
    const bool covered_before =
        segment.empty() && frame.sequence > last_ && frame.sequence <= covered_ + 1;
    if (frame.sequence != last_ + 1 && !covered_before && !gap_reported_) {
      TRIFECTA_RETURN_IF_ERROR(reporter_->Damaged(Gap(segment, frame.offset, frame.sequence)));
    }
    gap_reported_ = false;
    gap_at_end_.reset();
    log_.torn.reset();
    return Status::Ok();
  }

  Status Replay(const std::string& path, const Frame& frame) {
    const auto entries = decoder_.Decode(frame);
    if (entries.ok()) return reporter_->Replay(frame.sequence, *entries);
    return reporter_->Damaged({path, frame.offset, entries.status().message(), true});
  }

  // What to report when a frame is there, whole or not, and the ones before it are not. Numbers of
  // segments have gaps only where making one failed, so the frames were at the end of the segment
  // before if that has the number before.
  LogDamage Gap(const LogSegment& segment, uint64_t offset, uint64_t sequence) const {
    const std::string goes_on = "a log frame is corrupt and the log continues in the next segment";
    if (log_.torn) return {log_.torn->path, log_.torn->offset, goes_on};
    std::string what = StrCat("found log frame ", sequence, " where ", next(), " was expected");
    if (!segment.empty()) return {segment.path, offset, what};
    what += ": the previous segment is missing";
    if (!log_.segments.empty()) {
      const LogSegment& before = log_.segments.back();
      if (before.number + 1 == segment.number) return {before.path, before.end, goes_on};
      what += StrCat(", or ", before.path, " is corrupt at offset ", before.end);
    }
    return {segment.path, offset, what};
  }

  const uint64_t covered_;
  LogReporter* const reporter_;
  FrameDecoder decoder_;
  FoundLog log_;
  uint64_t last_ = 0;          // the last frame seen
  bool gap_reported_ = false;  // the next frame need not follow the last one: that was reported
  std::optional<LogDamage> gap_at_end_;  // damage if no frame follows
};

}  // namespace

Result<bool> HasFrames(FileSystem* file_system, const std::string& folder,
                       std::span<const std::string> names) {
  for (const std::string& name : names) {
    const auto bytes = file_system->ReadAll(PathIn(folder, name));
    if (!bytes.ok()) return bytes.status();
    const auto header = DecodeSegmentHeader(*bytes);
    if (!header) continue;
    if (!IsKnownLogVersion(header->version)) return true;
    if (SegmentReader(*bytes, header->salt).Next()) return true;
  }
  return false;
}

Result<FoundLog> ReadLog(const std::string& folder, std::span<const std::string> names,
                         uint64_t covered, LogReporter* reporter) {
  LogReader reader(covered, reporter);
  for (const std::string& name : names) {
    TRIFECTA_RETURN_IF_ERROR(reader.ReadSegment(folder, name));
  }
  return reader.Finish();
}

}  // namespace trifecta::storage
