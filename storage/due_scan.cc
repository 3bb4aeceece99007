#include "storage/due_scan.h"

#include <algorithm>
#include <utility>

#include "storage/base/expiry.h"
#include "storage/base/hash.h"
#include "storage/view/view.h"

namespace trifecta::storage {
namespace {

void VisitExpiringRecords(const View& view, const auto& visit) {
  if (view.frozen != nullptr) visit(view.frozen->expiring());
  for (const MemtableSet::Part& part : view.active.parts()) visit(part.memtable->expiring());
}

// Reads no entry of the file. Corruption is left to the caller's lookup.
bool HasNewestState(const View& view, const BaseFile& file, std::string_view key) {
  const Tablet& tablet = view.tablets.For(key);
  if (tablet.damaged() || view.FindRecord(key, HashBytes(key)) != nullptr) return false;
  const Result<bool> is_newest = tablet.IsNewestIn(&file, key);
  return is_newest.ok() && *is_newest;
}

}  // namespace

Status DueScan::Next(const View& view, uint64_t through, size_t limit, Page* keys) {
  // Only the places of layers that still exist are taken over.
  DueScan earlier = std::exchange(*this, {});
  if (through < earlier.through_) earlier = {};
  through_ = through;
  keys->Clear();
  Status status;
  for (const auto& [number, file] : FilesOf(view.tablets.tablets())) {
    if (file->header().earliest_expiry == 0 || file->header().earliest_expiry > through) continue;
    files_.insert(earlier.files_.extract(number));
    if (Status read = ScanFile(view, *file, limit, &files_[number], keys); !read.ok())
      status = std::move(read);
  }
  VisitExpiringRecords(view, [&](const ExpiringRecords& records) {
    if (records.earliest() > through) return;
    memtables_.insert(earlier.memtables_.extract(records.id()));
    ExpiringRecords::Cursor& cursor = memtables_[records.id()];
    records.Scan(through, limit, &cursor, keys);
    left_ += cursor.left;
  });
  return status;
}

Status DueScan::ScanFile(const View& view, const BaseFile& file, size_t limit, FilePlace* place,
                         Page* keys) {
  Result<bool> more = true;
  while (more.ok() && *more) more = place->counted.Next(file, through_);
  WordState expiring;
  uint64_t expiry = 0;
  while (place->yielded.rows() < place->counted.rows() && keys->size() < limit) {
    TRIFECTA_RETURN_IF_ERROR(place->yielded.Next(file, through_).status());
    const ExpiryCursor& row = place->yielded;
    if (std::exchange(expiry, row.expiry()) != row.expiry())
      expiring.value = WithExpiry({}, expiry);
    keys->Add({row.key(), HasNewestState(view, file, row.key()) ? expiring : WordState()});
  }
  left_ += place->counted.rows() - place->yielded.rows();
  return more.status();
}

uint64_t EarliestExpiryIn(const View& view) {
  uint64_t earliest = view.tablets.earliest_expiry();
  VisitExpiringRecords(view, [&earliest](const ExpiringRecords& records) {
    earliest = std::min(earliest, records.earliest());
  });
  return earliest;
}

}  // namespace trifecta::storage
