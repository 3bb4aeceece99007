#include "storage/check/check.h"

#include <algorithm>
#include <map>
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
#include "storage/tablet/base_file.h"
#include "storage/tablet/manifest.h"
#include "storage/tablet/tablet_cursor.h"
#include "storage/tablet/tablet_salvage.h"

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
    return CheckNodeFiles(report_, node_files_);
  }

 private:
  struct SharedFile {
    size_t last_tablet = 0;  // that has it as a layer
    BaseFilePtr file;        // from its first tablet until then
  };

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
      if (!parsed) {
        node_files_.push_back(name);
        continue;
      }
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
    for (size_t i = 0; i < manifest_.tablets.size(); ++i) {
      for (const LayerFile& file : manifest_.tablets[i].Files())
        files_[file.number].last_tablet = i;
    }
    for (size_t i = 0; i < manifest_.tablets.size(); ++i) {
      TRIFECTA_RETURN_IF_ERROR(CheckTablet(i, &index));
    }
    index.Finish(segments_);
    if (manifest_.tablets.empty()) CountWords(nullptr, "", "");
    for (const std::string& name : bases_) {
      if (files_.contains(ParseFileName(name)->number)) continue;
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
      const Result<BaseFilePtr> file = ReadBase(path);
      if (!file.ok()) return file.status();
      if ((*file)->damaged()) continue;
      BaseCursor cursor(file->get());
      for (cursor.Seek(""); cursor.valid(); cursor.Next()) {
        newer_.Apply({cursor.word(), cursor.state()}, {});
      }
      if (!cursor.status().ok()) report_->AddFault(path, cursor.status());
    }
    CountWords(nullptr, "", "");
    return Status::Ok();
  }

  static BaseFilePtr Unreadable(const std::string& path) {
    return BaseFile::Unreadable(path, {StatusCode::kDataDamaged, "the file is unreadable"});
  }

  // A file that cannot be read is reported, and comes back as damaged.
  Result<BaseFilePtr> ReadBase(const std::string& path) {
    auto bytes = report_->Read(path);
    if (!bytes.ok()) return bytes.status();
    if (!bytes->has_value()) return Unreadable(path);
    auto file = BaseFile::FromString(path, std::move(**bytes));
    if (file.ok()) return BaseFilePtr(std::move(*file));
    report_->AddFault(path, file.status());
    return Unreadable(path);
  }

  Result<BaseFilePtr> CheckFile(const LayerFile& layer) {
    const std::string name = BaseName(layer.number), path = PathOf(name);
    if (!std::binary_search(bases_.begin(), bases_.end(), name)) {
      report_->AddFault(path, 0, "listed in the manifest but missing");
      return Unreadable(path);
    }
    Result<BaseFilePtr> file = ReadBase(path);
    if (!file.ok() || (*file)->damaged()) return file;
    if (!layer.Matches((*file)->header())) {
      report_->AddFault(path, 0, "does not match its entry in the manifest");
    }
    (*file)->Verify(
        [&](uint64_t offset, const std::string& what) { report_->AddFault(path, offset, what); });
    return file;
  }

  std::string_view EndOf(size_t i) const {
    return i + 1 < manifest_.tablets.size() ? std::string_view(manifest_.tablets[i + 1].low) : "";
  }

  Status CheckTablet(size_t i, IndexCheck* index) {
    const TabletRecord& record = manifest_.tablets[i];
    ++report_->summary().tablets;
    const uint64_t faults = report_->summary().faults;
    Tablet tablet{record, nullptr};
    for (const LayerFile& layer : record.Files()) {
      SharedFile& shared = files_[layer.number];
      const Result<BaseFilePtr> file = shared.file != nullptr ? shared.file : CheckFile(layer);
      if (!file.ok()) return file.status();
      tablet.AddLayer(*file);
      shared.file = shared.last_tablet == i ? nullptr : *file;
    }
    if (faults == report_->summary().faults && !tablet.damaged()) CheckCounts(tablet);
    CheckRange(*tablet.file, tablet.file->name(), record.low, EndOf(i));
    index->AddTablet(tablet, EndOf(i));
    // A corrupt page costs only its own entries. Verify has reported it.
    CountWords(SalvageTablet(tablet, EndOf(i)).rest.get(), record.low, EndOf(i));
    return Status::Ok();
  }

  void CheckCounts(const Tablet& tablet) {
    const TabletRecord& record = tablet.record;
    const BaseHeader& header = tablet.file->header();
    if (header.live != record.live || header.tombstones != record.tombstones) {
      return report_->AddFault(tablet.file->name(), 0,
                               "the word counts in the manifest and the file header differ");
    }
    if (tablet.deltas.empty()) return;
    auto missing = static_cast<int64_t>(record.live);
    for (const DeltaRecord& slice : record.deltas) missing += slice.live_change;
    TabletCursor cursor(&tablet);
    for (cursor.Seek(""); cursor.valid(); cursor.Next())
      missing -= cursor.entry().tombstone() ? 0 : 1;
    if (missing == 0) return;
    report_->AddFault(tablet.deltas.back()->name(), 0,
                      "the word count in the manifest does not match the layers of its tablet");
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
  // the log or the tablet.
  void CountWords(const Tablet* tablet, std::string_view low, std::string_view end) {
    MemtableCursor newer(&newer_);
    newer.Seek(low);
    const auto newer_valid = [&] { return newer.valid() && (end.empty() || newer.word() < end); };
    TabletCursor older(tablet);
    for (older.Seek(""); older.valid(); older.Next()) {
      for (; newer_valid() && newer.word() < older.word(); newer.Next())
        Count({newer.word(), newer.state()});
      Entry entry(older.word(), older.entry().state());
      if (newer_valid() && newer.word() == entry.word) {
        entry = {entry.word, Merged(newer.state(), entry)};
        newer.Next();
      }
      Count(entry);
    }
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
    const Lookup own = RememberedBy(entry);
    if (own.known || remembered != remembered_.end()) {
      const WordState contents = own.known ? IndexedContents(own) : remembered->second;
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
  std::vector<std::string> manifests_, logs_, bases_, segments_, node_files_;  // names, sorted
  bool has_manifest_ = false;
  Manifest manifest_;
  std::map<uint64_t, SharedFile> files_;  // by number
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
