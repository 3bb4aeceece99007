#include "storage/base/mapped_file.h"

#include <sys/mman.h>

#include <algorithm>
#include <boost/interprocess/file_mapping.hpp>
#include <boost/interprocess/mapped_region.hpp>
#include <exception>
#include <filesystem>
#include <utility>

namespace trifecta::storage {

namespace ipc = boost::interprocess;

// The mapping outlives the descriptor, which would be one for each of thousands of tablets.
struct MappedFile::Mapping {
  explicit Mapping(const std::string& path)
      : region(ipc::file_mapping(path.c_str(), ipc::read_only), ipc::read_only) {}

  ipc::mapped_region region;
};

MappedFile::MappedFile(std::unique_ptr<Mapping> mapping)
    : mapping_(std::move(mapping)),
      bytes_(static_cast<const char*>(mapping_->region.get_address()),
             mapping_->region.get_size()) {}

MappedFile::~MappedFile() = default;

void MappedFile::ExpectRandomReads() const {
  mapping_->region.advise(ipc::mapped_region::advice_random);
}

void MappedFile::ReadAhead(uint64_t offset, uint64_t bytes) const {
  constexpr uint64_t kStepBytes = 128 << 10;  // the kernel may cut a larger request short
  char* const start = static_cast<char*>(mapping_->region.get_address());
  const uint64_t end = std::min<uint64_t>(offset + bytes, bytes_.size());
  for (offset -= offset % ipc::mapped_region::get_page_size(); offset < end; offset += kStepBytes) {
    madvise(start + offset, std::min(kStepBytes, end - offset), MADV_WILLNEED);
  }
}

Result<std::unique_ptr<MappedFile>> MappedFile::Open(const std::string& path) {
  std::error_code error;
  const auto size = std::filesystem::file_size(path, error);
  if (error) return ErrnoStatus(error.value(), "cannot map " + path);
  if (size == 0) return Status(StatusCode::kDataDamaged, path + ": offset 0: the file is empty");
  try {
    return std::unique_ptr<MappedFile>(new MappedFile(std::make_unique<Mapping>(path)));
  } catch (const ipc::interprocess_exception& failure) {
    return ErrnoStatus(failure.get_native_error(), "cannot map " + path);
  } catch (const std::exception& failure) {
    return Status(StatusCode::kIoError, "cannot map " + path + ": " + failure.what());
  }
}

}  // namespace trifecta::storage
