// The offline check of a whole data folder: whatever one of its files holds, the check comes to its
// end, and every damage to a sound folder is a fault, a note, or changes nothing that is counted.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "storage/base/file_names.h"
#include "storage/base/key.h"
#include "storage/check/check.h"
#include "tests/support/folder_image.h"
#include "tests/support/memory_file_system.h"
#include "tests/support/small_store.h"
#include "tests/support/temp_dir.h"

namespace {

using namespace trifecta;  // NOLINT: the target is about nothing else

// A store with base files and a log, made once.
const test::FolderImage& SoundFolder() {
  static const test::FolderImage image = [] {
    const test::TempDir folder;
    const auto store = test::MustOpen(test::SmallStore(PosixFileSystem(), folder.path()));
    for (int i = 0; i < 300; ++i) {
      if (!test::WriteOne(store.get(), "word" + std::to_string(i), {1, 1}).ok()) std::abort();
      const test::EntryMap extended = {
          {LeadOfWords("shop", 1) + std::to_string(i), WordState::Added({1, 1}, 2, Value("17"))},
          {"blocked" + std::to_string(i), WordState::Blocked({1, 1})}};
      if (i % 10 == 0 && !test::WriteAll(store.get(), extended).ok()) std::abort();
      if (i == 200 && !store->Checkpoint().ok()) std::abort();
    }
    return test::ReadFolder(folder.path());
  }();
  return image;
}

}  // namespace

// The first byte chooses the file; the second where the rest is put into it: from there on it is
// overwritten, or, for 255, replaced as a whole.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size < 2) return 0;
  test::FolderImage folder = SoundFolder();
  for (const char* name : {"node", "clock", "incarnation", "ring", "marks"}) folder[name];
  const std::string bytes(reinterpret_cast<const char*>(data + 2), size - 2);
  auto file = folder.begin();
  std::advance(file, data[0] % folder.size());
  if (data[1] == 255) {
    file->second = bytes;
  } else {
    const size_t at = file->second.size() * data[1] / 255;
    file->second.replace(at, bytes.size(), bytes);
  }
  test::MemoryFileSystem disk;
  for (const auto& [name, content] : folder) disk.Put("/none/" + name, content);
  storage::CheckSummary summary;
  uint64_t faults = 0;
  const Status status =
      storage::CheckFolder(&disk, "/none", [&faults](const storage::Fault&) { ++faults; }, &summary,
                           {[](const Entry&) {}, size % 2 == 0 ? "" : "shop"});
  if (status.ok() && faults != summary.faults) std::abort();
  return 0;
}
