// A file system that a test can fill. It needs an isolated FaultNetwork.
#pragma once

#include <sys/mount.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace trifecta::faults {

// A disk for a node that is to run out of room; its data directory is a link to it.
class SmallDisk {
 public:
  explicit SmallDisk(const std::string& data_folder, int mebibytes = 64)
      : path_(data_folder + "-disk") {
    mkdir(path_.c_str(), 0755);
    const std::string size = "size=" + std::to_string(mebibytes) + "m";
    mounted_ = mount("trifecta-small", path_.c_str(), "tmpfs", 0, size.c_str()) == 0;
    std::filesystem::create_directory(path_ + "/data");
    std::filesystem::create_directory_symlink(path_ + "/data", data_folder);
  }
  ~SmallDisk() {
    if (mounted_) umount2(path_.c_str(), MNT_DETACH);
  }

  bool mounted() const { return mounted_; }

  // Leaves so many bytes free.
  void Fill(uintmax_t but = 0) {
    const std::vector<char> block(4096);
    std::ofstream file(path_ + "/ballast", std::ios::binary);
    while (std::filesystem::space(path_).free > but &&
           file.write(block.data(), static_cast<std::streamsize>(block.size())).flush()) {
    }
  }
  bool MakeRoom() {
    return mount("trifecta-small", path_.c_str(), "tmpfs", MS_REMOUNT, "size=1g") == 0;
  }

 private:
  const std::string path_;
  bool mounted_;
};

}  // namespace trifecta::faults
