// Uses files that existed before it started: "file" of 5,000 bytes, "empty", "link" to the first, and
// "folder/inner/leaf". Each part begins with untouched files, since a test's checkout copies a file at its first
// change.
#include <dirent.h>
#include <sys/mman.h>
#include <sys/sendfile.h>

#include <array>
#include <string_view>

#include "tests/programs/guests/files.h"

namespace {

void Holes() {
  const int fd = open("file", O_RDONLY);
  SHOW(StatusOf("file").st_blocks);
  SHOW(StatusOf("empty").st_blocks);
  SHOW(StatusOf("link").st_blocks);
  SHOW(StatusOf("link").st_size);
  SHOW(lseek(fd, 0, SEEK_DATA));
  SHOW(lseek(fd, 4500, SEEK_DATA));
  SHOW(lseek(fd, 0, SEEK_HOLE));
  SHOW(lseek(fd, 5000, SEEK_HOLE));
  SHOW(lseek(open("empty", O_RDONLY), 0, SEEK_DATA));
}

void Listings() {
  int equal = 0;
  DIR* const folder = opendir(".");
  while (const dirent* entry = readdir(folder)) {
    if (entry->d_name[0] != '.') equal += entry->d_ino == StatusOf(entry->d_name).st_ino ? 1 : 0;
  }
  SHOW(equal);
  // find(1) takes any other number for that of the subfolders.
  SHOW(StatusOf("folder").st_nlink == 1 || StatusOf("folder").st_nlink == 3);
}

void Changes() {
  const int reader = open("file", O_RDONLY);
  SHOW(link("file", "second"));
  SHOW(pwrite(open("second", O_WRONLY), "new", 3, 2));
  ShowFile("file");
  std::array<char, 8> bytes{};
  SHOW(read(reader, bytes.data(), bytes.size() - 1));
  puts(bytes.data());
  SHOW(truncate("link", 20000));
  SHOW(lseek(reader, 0, SEEK_HOLE));
  SHOW(StatusOf("file").st_nlink);
  SHOW(write(open("empty", O_WRONLY | O_APPEND), "x", 1));
  ShowFile("empty");
}

void Copies() {
  const int from = open("file", O_RDONLY), to = MakeFile("copy");
  SHOW(copy_file_range(from, nullptr, to, nullptr, 10, 0));
  SHOW(sendfile(to, from, nullptr, 9000));
  ShowFile("copy");
  printf("%.5s\n", static_cast<char*>(mmap(nullptr, 5000, PROT_READ, MAP_SHARED, from, 0)));
  *static_cast<char*>(mmap(nullptr, 5000, PROT_WRITE, MAP_SHARED, open("file", O_RDWR), 0)) = '!';
  ShowFile("file");
}

void Names() {
  SHOW(mkdir("new", 0777));
  SHOW(rename("new", "folder"));
  SHOW(rmdir("folder/inner"));
  SHOW(rename("folder", "moved"));
  ShowFile("moved/inner/leaf");
  SHOW(TryOpen("folder", O_RDONLY));
  SHOW(rename("file", "empty"));
  SHOW(StatusOf("empty").st_size);
  SHOW(TryOpen("link", O_RDONLY));
  SHOW(TryOpen("empty", O_CREAT | O_EXCL | O_WRONLY));
  SHOW(chmod("empty", 0400));
  SHOW(StatusOf("empty").st_mode);
  SHOW(unlink("moved/inner/leaf"));
  SHOW(rmdir("moved/inner"));
}

}  // namespace

int main(int count, char** arguments) {
  const std::string_view part = count > 1 ? arguments[1] : "";
  if (part == "holes") Holes();
  if (part == "listings") Listings();
  if (part == "changes") Changes();
  if (part == "copies") Copies();
  if (part == "names") Names();
}
