// Measures a real file system for tests/programs/kernel/power_cuts.txt, which describes the method.
//
//   power_cutter DEVICE TYPE FOLDER TRIALS <power_cuts.txt
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iostream>

#include "tests/programs/guests/file_steps.h"

namespace {

struct Volume {
  const char *device, *type, *folder;

  void Mount() const {
    if (mount(device, folder, type, 0, nullptr) != 0 || chdir(folder) != 0) throw std::runtime_error("cannot mount");
  }
  void Unmount() const {
    if (chdir("/") != 0 || umount(folder) != 0) throw std::runtime_error("cannot unmount");
  }
  // EXT4_IOC_SHUTDOWN, which is also XFS_IOC_GOINGDOWN, without a flush of the journal.
  void CutPower() const {
    const std::uint32_t no_flush = 2;
    const int root = open(folder, O_RDONLY);
    if (ioctl(root, _IOR('X', 125, std::uint32_t), &no_flush) != 0) throw std::runtime_error("cannot shut down");
    close(root);
  }
};

std::int64_t RealCall(std::uint64_t number, const FileSteps::Arguments& a) {
  return syscall(static_cast<long>(number), a[0], a[1], a[2], a[3], a[4], a[5]);
}

// A third of the trials has a commit of another process, and a third also has an eager write-back.
std::string Try(const Volume& volume, const std::string& before, const std::string& steps, int trial) {
  static int folders = 0;
  const std::string folder = std::to_string(++folders);
  FileSteps files(RealCall);
  if (mkdir(folder.c_str(), 0755) != 0 || chdir(folder.c_str()) != 0) throw std::runtime_error("cannot make a folder");
  files.Perform(before);
  files.CloseAll();
  sync();
  for (const char* setting : {"/proc/sys/vm/dirty_expire_centisecs", "/proc/sys/vm/dirty_writeback_centisecs"})
    std::ofstream(setting) << (trial % 3 == 2 ? 1 : 3000);
  files.Perform(steps);
  if (trial % 3 == 2) usleep(trial * 600);
  if (trial % 3 != 0) files.Perform("fsync ../other" + folder);
  volume.CutPower();
  files.CloseAll();
  volume.Unmount();
  volume.Mount();
  if (chdir(folder.c_str()) != 0) throw std::runtime_error("the folder is lost");
  std::string seen = files.Look();
  return chdir("..") == 0 ? seen : "";
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 5) return 2;
  const Volume volume{argv[1], argv[2], argv[3]};
  volume.Mount();
  for (std::string line; std::getline(std::cin, line);) {
    if (!line.starts_with("steps ")) continue;
    const std::size_t bar = line.find('|');
    std::map<std::string, int> counts;
    for (int trial = 0; trial < std::atoi(argv[4]); ++trial)
      ++counts[Try(volume, line.substr(5, bar - 5), line.substr(bar + 1), trial)];
    std::cout << line << "\n";
    for (const auto& [seen, count] : counts) std::cout << volume.type << " " << seen << " : " << count << "\n";
  }
} catch (const std::runtime_error& error) {
  std::perror(error.what());
  return 1;
}
