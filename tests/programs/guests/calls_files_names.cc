// Paths, links, folders and attributes.
#include <dirent.h>
#include <sys/inotify.h>
#include <sys/time.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

#include "tests/programs/guests/files.h"

namespace {

void Opening() {
  close(MakeFile("file", "text"));
  SHOW(mkdir("folder/", 0777));
  SHOW(mkdir("folder", 0777));
  SHOW(mkdir("none/below", 0777));
  SHOW(mkdir("/usr", 0777));
  SHOW(TryOpen("", O_RDONLY));
  SHOW(TryOpen("none/../file", O_RDONLY));
  SHOW(TryOpen("folder/.././/file", O_RDONLY));
  SHOW(TryOpen("/../dev/null", O_WRONLY | O_TRUNC));
  SHOW(TryOpen("file/", O_RDONLY));
  SHOW(TryOpen("file/..", O_RDONLY));
  SHOW(TryOpen("file", O_DIRECTORY));
  SHOW(TryOpen("file", O_CREAT | O_EXCL));
  SHOW(TryOpen("new/", O_CREAT));
  SHOW(TryOpen("folder", O_WRONLY));
  SHOW(TryOpen("folder", O_CREAT));
  SHOW(TryOpen("folder", O_TMPFILE));
  SHOW(TryOpen("file", O_RDONLY, 999));
  SHOW(TryOpen("/", O_RDONLY, 999));
  SHOW(TryOpen("below", O_RDONLY, open("file", O_RDONLY)));
  SHOW(TryOpen("../file", O_RDONLY, open("folder", O_PATH)));
  char long_name[257] = {};
  memset(long_name, 'x', 256);
  SHOW(TryOpen(long_name, O_CREAT));
  SHOW(fcntl(open("file", O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0), F_GETFL));
  SHOW(fsync(open("file", O_PATH)));
}

void Links() {
  char target[8] = {};
  SHOW(symlink("loop", "loop"));
  SHOW(TryOpen("loop", O_RDONLY));
  SHOW(symlink("made", "dangling"));
  SHOW(TryOpen("dangling", O_CREAT | O_EXCL));
  SHOW(TryOpen("dangling", O_CREAT | O_NOFOLLOW));
  SHOW(TryOpen("dangling", O_CREAT));
  SHOW(StatusOf("made").st_mode);
  SHOW(readlink("dangling", target, 3));
  puts(target);
  SHOW(readlink("file", target, 3));
  SHOW(symlink("folder", "to_folder"));
  SHOW(StatusOf("to_folder").st_mode);
  SHOW(S_ISDIR(StatusOf("to_folder/").st_mode));
  SHOW(rmdir("to_folder/"));
  SHOW(link("file", "second"));
  SHOW(link("file", "second"));
  SHOW(link("folder", "third"));
  SHOW(StatusOf("file").st_nlink);
  SHOW(StatusOf("file").st_ino == StatusOf("second").st_ino);
  SHOW(rename("file", "second"));
  SHOW(unlink("second"));
  SHOW(StatusOf("file").st_nlink);
  SHOW(mkfifo("fifo", 0666));
  SHOW(StatusOf("fifo").st_mode);
}

void Renaming() {
  SHOW(mkdir("folder/inner", 0777));
  SHOW(mkdir("empty", 0777));
  SHOW(rename("none", "other"));
  SHOW(rename("file", "empty"));
  SHOW(rename("file", "other/"));
  SHOW(rename("empty", "file"));
  SHOW(rename("empty", "folder"));
  SHOW(rename("folder", "folder/inner/below"));
  SHOW(rename("folder/inner", "folder"));
  SHOW(rename("folder/.", "other"));
  SHOW(rename("file", "/proc/file"));
  SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "made", RENAME_NOREPLACE));
  SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "none", RENAME_EXCHANGE));
  SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "made", RENAME_EXCHANGE));
  ShowFile("made");
  SHOW(unlink("folder"));
  SHOW(unlink("file/"));
  SHOW(rmdir("file"));
  SHOW(rmdir("folder"));
  SHOW(rmdir("empty/."));
}

void WorkingDirectory() {
  char path[4096];
  SHOW(chdir("file"));
  SHOW(chdir("to_folder/inner"));
  SHOW(rename("../inner", "../../empty"));
  if (getcwd(path, sizeof path) != nullptr) puts(strrchr(path, '/'));
  SHOW(getcwd(path, 2) == nullptr ? -1 : 0);
  SHOW(rmdir("../empty"));
  SHOW(getcwd(path, sizeof path) == nullptr ? -1 : 0);
  SHOW(TryOpen("new", O_CREAT));
  SHOW(chdir(".."));
  dirent** entries = nullptr;
  const int count = scandir(".", &entries, nullptr, alphasort);
  for (int i = 0; i < count; ++i) printf("%s %d\n", entries[i]->d_name, entries[i]->d_type);
  SHOW(getdents64(open(".", O_RDONLY), path, 8));
  SHOW(getdents64(open("file", O_RDONLY), path, sizeof path));
}

void Attributes() {
  SHOW(access("file", X_OK));
  SHOW(access("file", 8));
  SHOW(chmod("file", 0710));
  SHOW(access("file", R_OK | W_OK | X_OK));
  SHOW(chown("file", getuid(), -1));
  SHOW(lchown("none", -1, -1));
  const timeval both[2] = {{5, 6}, {7, 8}};
  const timespec one[2] = {{0, UTIME_OMIT}, {9, 10}};
  const timespec wrong[2] = {{0, -5}, {}};
  SHOW(utimes("file", both));
  SHOW(futimens(open("file", O_RDONLY), one));
  SHOW(utimensat(AT_FDCWD, "file", wrong, 0));
  struct statx status {};
  SHOW(statx(AT_FDCWD, "file", 0, STATX_BASIC_STATS, &status));
  printf("%o %u %lld\n", status.stx_mode, status.stx_atime.tv_nsec, status.stx_mtime.tv_sec);
  SHOW(getxattr("none", "user.a", nullptr, 0));
  struct statfs system {};
  SHOW(statfs("/proc/self", &system));
  SHOW(system.f_type);
}

void Watching() {
  const int watcher = inotify_init1(IN_NONBLOCK);
  alignas(inotify_event) char events[1024];
  SHOW(inotify_add_watch(watcher, "file", IN_CREATE | IN_ONLYDIR));
  SHOW(inotify_add_watch(watcher, "folder", IN_CREATE | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVE | IN_DELETE));
  SHOW(read(watcher, events, sizeof events));
  close(MakeFile("folder/a", "text"));
  SHOW(rename("folder/a", "folder/b"));
  SHOW(unlink("folder/b"));
  SHOW(mkdir("folder/c", 0777));
  SHOW(inotify_rm_watch(watcher, 1));
  SHOW(inotify_rm_watch(watcher, 1));
  SHOW(read(watcher, events, 4));
  const long size = read(watcher, events, sizeof events);
  for (const char* at = events; at < events + size;) {
    const auto* event = reinterpret_cast<const inotify_event*>(at);
    printf("%x %d %.*s\n", event->mask, event->cookie != 0, static_cast<int>(event->len), event->name);
    at += sizeof *event + event->len;
  }
}

}  // namespace

int main() {
  const Scratch scratch;
  Opening();
  Links();
  Renaming();
  WorkingDirectory();
  Attributes();
  Watching();
}
