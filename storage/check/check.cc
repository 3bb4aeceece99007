#include "storage/check/check.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>

#include "storage/base/file_names.h"
#include "storage/base/remembered.h"
#include "storage/base/text.h"
#include "storage/check/check_index.h"
#include "storage/check/check_log.h"
#include "storage/check/check_node_files.h"
#include "storage/check/check_report.h"
#include "storage/check/collection_tally.h"
#include "storage/folder_lock.h"
#include "storage/memtable/memtable.h"
#include "storage/tablet/base_cursor.h"
#include "storage/tablet/base_file.h"
#include "storage/tablet/base_salvage.h"
#include "storage/tablet/manifest.h"

namespace trifecta::storage {
namespace {

// The filter of the memtable that takes the log's entries, in bytes of entries: any size works.
constexpr uint64_t kLogBytesExpected = 16u << 20;

class FolderCheck {
 public:
  using Take = decltype(WordListing::take);

  // `take` gets the words under `lead`.
  FolderCheck(CheckReport* report, Take take, const std::string& lead)
      : report_(report),
        take_(std::move(take)),
        words_lead_(lead),
        blocks_lead_(LeadOfBlocks(lead)),
        newer_(&epoch_, kLogBytesExpected) {}

  Status Run() {
    TRIFECTA_RETURN_IF_ERROR(SortNames());
    TRIFECTA_RETURN_IF_ERROR(CheckManifests());
    TRIFECTA_RETURN_IF_ERROR(
        CheckLog(report_, logs_, manifest_, [this](std::span<const Entry> entries) {
          for (const Entry& entry : entries) newer_.Apply(entry, {});
        }));
    TRIFECTA_RETURN_IF_ERROR(CheckTablets());
    CheckSummary& summary = report_->summary();
    summary.collections = tally_.Summaries();
    for (const CollectionSummary& collection : summary.collections)
      summary.words += collection.words;
    if (has_node_) TRIFECTA_RETURN_IF_ERROR(CheckNodeFile(report_));
    if (has_clock_) TRIFECTA_RETURN_IF_ERROR(CheckClockFile(report_));
    if (has_incarnation_) TRIFECTA_RETURN_IF_ERROR(CheckIncarnationFile(report_));
    if (has_ring_) TRIFECTA_RETURN_IF_ERROR(CheckRingFile(report_));
    if (has_marks_) TRIFECTA_RETURN_IF_ERROR(CheckMarksFile(report_));
    return Status::Ok();
  }

 private:
  std::string PathOf(std::string_view name) const { return PathIn(report_->folder(), name); }

  Status SortNames() {
    auto names = report_->file_system()->List(report_->folder());
    if (!names.ok()) return names.status();
    std::vector<std::string> unknown;
    bool any = false;
    for (const std::string& name : *names) {
      const auto parsed = ParseFileName(name);
      if (IsUnfinishedNodeFile(name)) continue;
      if (!parsed && !IsNodeFile(name)) {
        unknown.push_back(name);
        continue;
      }
      any = true;
      has_node_ |= name == kNodeFile;
      has_clock_ |= name == kClockFile;
      has_incarnation_ |= name == kIncarnationFile;
      has_ring_ |= name == kRingFile;
      has_marks_ |= name == kMarksFile;
      if (!parsed) continue;
      if (parsed->kind == FileKind::kLog) logs_.push_back(name);
      if (parsed->kind == FileKind::kManifest) manifests_.push_back(name);
      if (parsed->kind == FileKind::kBase) bases_.push_back(name);
      if (parsed->kind == FileKind::kSegment) segments_.push_back(name);
      if (parsed->kind == FileKind::kDamaged) {
        report_->AddNote(PathOf(name),
                         "a corrupt base file that the node has quarantined; it can be deleted");
      }
    }
    if (!any) {
      return {StatusCode::kNotFound,
              StrCat(report_->folder(),
                     ": not a Trifecta data directory: it contains no Trifecta files")};
    }
    for (const std::string& name : unknown) {
      report_->AddNote(PathOf(name), "not a Trifecta file; not checked");
    }
    return Status::Ok();
  }

  Status CheckManifests() {
    for (const std::string& name : manifests_) {
      auto bytes = report_->Read(PathOf(name));
      if (!bytes.ok()) return bytes.status();
      if (!bytes->has_value()) return Status::Ok();  // reported; the others may be out of date
    }
    std::vector<std::string> skipped;
    auto manifest = ReadManifest(report_->file_system(), report_->folder(), &skipped);
    if (!manifest.ok()) {
      report_->AddFault(PathOf(manifests_.back()), manifest.status());
      return Status::Ok();
    }
    for (const std::string& name : skipped) {
      report_->AddNote(PathOf(name),
                       "an incompletely written manifest; the next startup removes it");
    }
    if (!manifest->has_value()) return CheckUnfounded();
    has_manifest_ = true;
    manifest_ = std::move(**manifest);
    for (const WordRange& range : manifest_.lost) {
      report_->AddFault(
          PathOf(ManifestName(manifest_.generation)), 0,
          StrCat("words from '", DescribeKey(range.low), "' ",
                 range.end.empty() ? "onward" : StrCat("up to '", DescribeKey(range.end), "'"),
                 " are missing and have not yet been fetched from other replicas"));
    }
    for (const std::string& name : manifests_) {
      if (ParseFileName(name)->number >= manifest_.generation) continue;
      report_->AddNote(PathOf(name), "an obsolete manifest; the next startup removes it");
    }
    return Status::Ok();
  }

  // A folder without a manifest. A new store writes its manifest before every other file.
  Status CheckUnfounded() {
    if (logs_.empty() && bases_.empty()) {
      report_->AddNote(report_->folder(), "no store has been created here yet");
    } else {
      report_->AddFault(report_->folder(), 0,
                        "contains log segments or base files but no manifest");
    }
    return Status::Ok();
  }

  Status CheckTablets() {
    if (!has_manifest_) return CountLoose();
    IndexCheck index(report_);
    std::set<uint64_t> named;
    for (size_t i = 0; i < manifest_.tablets.size(); ++i) {
      named.insert(manifest_.tablets[i].file_number);
      TRIFECTA_RETURN_IF_ERROR(CheckTablet(i, &index));
    }
    index.Finish(segments_);
    if (manifest_.tablets.empty()) CountWords(nullptr, "", "");
    for (const std::string& name : bases_) {
      if (named.contains(ParseFileName(name)->number)) continue;
      report_->AddNote(PathOf(name),
                       "a base file that is not in the manifest, left by an interrupted "
                       "checkpoint; the next startup removes it");
    }
    return Status::Ok();
  }

  // Nothing says which base files the store was made of: of each word the newest entry in any
  // counts.
  Status CountLoose() {
    for (const std::string& name : bases_) {
      const std::string path = PathOf(name);
      TRIFECTA_RETURN_IF_ERROR(ReadBase(path, [&](const BaseFile& file) {
        BaseCursor cursor(&file);
        for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
          newer_.Apply({cursor.word(), cursor.state()}, {});
        }
        if (!cursor.status().ok()) report_->AddFault(path, cursor.status());
      }));
    }
    CountWords(nullptr, "", "");
    return Status::Ok();
  }

  // Calls use(file), unless the file cannot be read: that is a fault.
  template <typename Use>
  Status ReadBase(const std::string& path, const Use& use) {
    auto bytes = report_->Read(path);
    if (!bytes.ok()) return bytes.status();
    if (!bytes->has_value()) return Status::Ok();
    const auto file = BaseFile::FromBytes(path, **bytes);
    if (file.ok()) {
      use(**file);
    } else {
      report_->AddFault(path, file.status());
    }
    return Status::Ok();
  }

  std::string_view EndOf(size_t i) const {
    return i + 1 < manifest_.tablets.size() ? std::string_view(manifest_.tablets[i + 1].low) : "";
  }

  Status CheckTablet(size_t i, IndexCheck* index) {
    const TabletRecord& record = manifest_.tablets[i];
    ++report_->summary().tablets;
    const std::string name = BaseName(record.file_number);
    const std::string path = PathOf(name);
    if (!std::binary_search(bases_.begin(), bases_.end(), name)) {
      report_->AddFault(path, 0, "listed in the manifest but missing");
      CountWords(nullptr, record.low, EndOf(i));
      return Status::Ok();
    }
    return ReadBase(path, [&](const BaseFile& file) {
      CheckAgainst(record, path, file.header());
      file.Verify(
          [&](uint64_t offset, const std::string& what) { report_->AddFault(path, offset, what); });
      CheckRange(file, path, record.low, EndOf(i));
      index->AddTablet(record, EndOf(i), file);
      CountWords(&file, record.low, EndOf(i));
    });
  }

  void CheckAgainst(const TabletRecord& record, const std::string& path, const BaseHeader& header) {
    if (header.file_number != record.file_number || header.header_crc != record.header_crc ||
        header.file_bytes != record.file_bytes || header.format != record.format) {
      report_->AddFault(path, 0, "does not match its entry in the manifest");
    } else if (header.live != record.live || header.tombstones != record.tombstones) {
      report_->AddFault(path, 0, "the word counts in the manifest and the file header differ");
    }
  }

  void CheckRange(const BaseFile& file, const std::string& path, std::string_view low,
                  std::string_view end) {
    BaseCursor cursor(&file);
    cursor.Seek("");
    const bool below = cursor.valid() && cursor.word() < low;
    bool beyond = false;
    if (!end.empty()) {
      cursor.Seek(end);
      beyond = cursor.valid();
    }
    if (below || beyond)
      report_->AddFault(path, 0, "the file contains words outside its tablet's range");
  }

  // Counts what a node would hold of the range after its start: of each word the newest entry, from
  // the log or the file.
  void CountWords(const BaseFile* file, std::string_view low, std::string_view end) {
    MemtableCursor newer(&newer_);
    newer.Seek(low);
    const auto newer_valid = [&] { return newer.valid() && (end.empty() || newer.word() < end); };
    const auto take_older = [&](const BaseCursor& older) {
      for (; newer_valid() && newer.word() < older.word(); newer.Next())
        Count({newer.word(), newer.state()});
      Entry entry(older.word(), older.state());
      if (newer_valid() && newer.word() == entry.word) {
        entry = {entry.word, Merged(newer.state(), entry)};
        newer.Next();
      }
      Count(entry);
    };
    // Along the trie, so that a corrupt page costs only its own entries. Verify has reported it.
    if (file != nullptr) BaseSalvage(file, take_older, [] {}).Run();
    for (; newer_valid(); newer.Next()) Count({newer.word(), newer.state()});
  }

  void Count(const Entry& entry) {
    ++report_->summary().entries;
    if (entry.tombstone) ++report_->summary().tombstones;
    tally_.Add(entry);
    if (take_) List(entry);
  }

  // A block list sorts before its words.
  void List(const Entry& entry) {
    const std::string_view lead = LeadOf(entry.word);
    Entry listed(entry.word.substr(lead.size()), entry);
    if (lead == blocks_lead_ && !entry.tombstone) remembered_.emplace(listed.word, entry);
    if (lead != words_lead_ || (entry.tombstone && !entry.blocked)) return;
    const auto remembered = entry.blocked ? remembered_.find(listed.word) : remembered_.end();
    Lookup contents = RememberedBy(entry);
    if (!contents.known && remembered != remembered_.end()) contents = Lookup(remembered->second);
    if (contents.known) {
      listed.weight = contents.weight;
      listed.value = contents.value;
    }
    take_(listed);
  }

  CheckReport* const report_;
  const Take take_;
  const std::string words_lead_, blocks_lead_;
  std::map<std::string, WordState, std::less<>> remembered_;  // the block list, by text
  CollectionTally tally_;
  std::vector<std::string> manifests_, logs_, bases_, segments_;  // names, sorted
  bool has_node_ = false, has_clock_ = false, has_incarnation_ = false, has_ring_ = false,
       has_marks_ = false;
  bool has_manifest_ = false;
  Manifest manifest_;
  Epoch epoch_;
  Memtable newer_;  // what the log holds above the base files
};

Result<CollectionSummary> FindCollection(FileSystem* file_system, const std::string& folder,
                                         const std::string& name) {
  CheckSummary summary;
  const std::function<void(const Fault&)> ignore = [](const Fault&) {};
  CheckReport report(file_system, folder, ignore, &summary);
  TRIFECTA_RETURN_IF_ERROR(FolderCheck(&report, nullptr, "").Run());
  const auto found = std::ranges::find(summary.collections, name, &CollectionSummary::name);
  if (found != summary.collections.end()) return *found;
  return Status(StatusCode::kNotFound, StrCat("cannot list collection '", name, "': ", folder,
                                              " has no readable entry of it; run 'trifecta check' "
                                              "on the directory to see its collections"));
}

}  // namespace

Status CheckFolder(FileSystem* file_system, const std::string& folder,
                   const std::function<void(const Fault&)>& report, CheckSummary* summary,
                   const WordListing& listing) {
  *summary = {};
  const Result<std::unique_ptr<FolderLock>> lock = FolderLock::AcquireShared(folder);
  if (!lock.ok()) return lock.status();
  std::string lead;
  if (listing.take && !listing.collection.empty()) {
    const auto found = FindCollection(file_system, folder, listing.collection);
    if (!found.ok()) return found.status();
    lead = LeadOfWords(found->name, found->generation);
    if (listing.begin) listing.begin(*found);
  }
  CheckReport check(file_system, folder, report, summary);
  return FolderCheck(&check, listing.take, lead).Run();
}

}  // namespace trifecta::storage
