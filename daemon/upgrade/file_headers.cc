#include "daemon/upgrade/file_headers.h"

#include <charconv>
#include <optional>
#include <string>

#include "storage/base/coding.h"
#include "storage/base/crc32c.h"
#include "storage/log/log_format.h"
#include "storage/tablet/base_format.h"

namespace trifecta::upgrade {
namespace {

constexpr size_t kCrcBytes = sizeof(uint32_t);

uint32_t VersionIfChecksumIs(uint32_t checksum, std::string_view file) {
  const bool intact = LoadFixed<uint32_t>(file.data() + kChecksumOffset) == checksum;
  return intact ? LoadFixed<uint32_t>(file.data() + kVersionOffset) : 0;
}

// 0 if `text` does not start with a number.
uint32_t LeadingNumber(std::string_view text, int base) {
  uint32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number, base);
  return number;
}

}  // namespace

uint32_t ManifestChecksum(std::string_view manifest) {
  return Crc32c(manifest.substr(kChecksumOffset + kCrcBytes),
                Crc32c(manifest.substr(0, kChecksumOffset)));
}

uint32_t BaseHeaderChecksum(std::string_view file) {
  std::string page(file.substr(0, storage::kBasePageBytes));
  StoreFixed<uint32_t>(page.data() + kChecksumOffset, 0);
  return Crc32c(page);
}

uint32_t ManifestVersion(std::string_view file) {
  if (file.size() < kManifestHeaderBytes || !file.starts_with("TRIFMAN\n")) return 0;
  return VersionIfChecksumIs(ManifestChecksum(file), file);
}

uint32_t BaseFileVersion(std::string_view first_page) {
  if (first_page.size() < storage::kBasePageBytes ||
      LoadFixed<uint64_t>(first_page.data()) != storage::kBaseMagic) {
    return 0;
  }
  return VersionIfChecksumIs(BaseHeaderChecksum(first_page), first_page);
}

uint32_t LogVersion(std::string_view first_page) {
  const std::optional<storage::SegmentHeader> header = storage::DecodeSegmentHeader(first_page);
  return header ? header->version : 0;
}

uint32_t ClockVersion(std::string_view first_page) {
  constexpr std::string_view kMagic = "TRIFCLK";
  constexpr size_t kSlotBytes = 20;
  const std::string_view slot = first_page.substr(0, kSlotBytes);
  if (slot.size() < kSlotBytes || !slot.starts_with(kMagic) || !EndsWithCrc32c(slot)) return 0;
  return LeadingNumber(slot.substr(kMagic.size(), 1), 10);
}

uint32_t TextFileVersion(std::string_view file) {
  constexpr std::string_view kLabel = "crc32c ";
  const size_t label = file.rfind(kLabel);
  if (!file.starts_with("trifecta-") || label == std::string_view::npos ||
      LeadingNumber(file.substr(label + kLabel.size()), 16) != Crc32c(file.substr(0, label))) {
    return 0;
  }
  return LeadingNumber(file.substr(file.find(' ') + 1), 10);
}

uint32_t StateFileVersion(std::string_view file) {
  return EndsWithCrc32c(file) ? static_cast<uint8_t>(file.front()) : 0;
}

}  // namespace trifecta::upgrade
