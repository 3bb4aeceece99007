#include "storage/base/file_names.h"

#include <algorithm>
#include <charconv>

#include "storage/base/text.h"

namespace trifecta {
namespace {

constexpr size_t kDigits = 16;

struct NumberedName {
  FileKind kind;
  std::string_view prefix, suffix;
};
constexpr NumberedName kNumberedNames[] = {
    {FileKind::kLog, "log-", ""},
    {FileKind::kSpare, "log-", ".spare"},
    {FileKind::kManifest, "manifest-", ""},
    {FileKind::kBase, "base-", ""},
    {FileKind::kDamaged, "base-", ".damaged"},
    {FileKind::kSegment, "index-", ""},
};

std::string Name(FileKind kind, uint64_t number) {
  const NumberedName& form = *std::ranges::find(kNumberedNames, kind, &NumberedName::kind);
  return StrCat(form.prefix, ToHex(number, kDigits), form.suffix);
}

}  // namespace

std::string LogName(uint64_t segment) { return Name(FileKind::kLog, segment); }
std::string ManifestName(uint64_t generation) { return Name(FileKind::kManifest, generation); }
std::string BaseName(uint64_t file_number) { return Name(FileKind::kBase, file_number); }
std::string SegmentName(uint64_t number) { return Name(FileKind::kSegment, number); }
std::string DamagedName(uint64_t file_number) { return Name(FileKind::kDamaged, file_number); }
std::string SpareName(uint64_t segment) { return Name(FileKind::kSpare, segment); }

std::optional<FileName> ParseFileName(std::string_view name) {
  if (name == kLockName) return FileName{FileKind::kLock};
  if (name == kSegmentListName) return FileName{FileKind::kSegmentList};
  for (const NumberedName& form : kNumberedNames) {
    if (!name.starts_with(form.prefix)) continue;
    const std::string_view digits = name.substr(form.prefix.size(), kDigits);
    uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    if (Name(form.kind, number) == name) return FileName{form.kind, number};
  }
  return std::nullopt;
}

std::string PathIn(std::string_view folder, std::string_view name) {
  return StrCat(folder, folder.ends_with('/') ? "" : "/", name);
}

}  // namespace trifecta
