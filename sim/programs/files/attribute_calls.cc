// The calls for a file's mode, owner, times and extended attributes.
#include <linux/limits.h>
#include <sys/time.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <utime.h>

#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/kernel.h"

namespace sim::programs::files {
namespace {

using TimePair = std::array<timespec, 2>;  // of the last access and the last modification
constexpr TimePair kBothNow = {{{0, UTIME_NOW}, {0, UTIME_NOW}}};

Place ByPath(Call& call) { return Find(call, AT_FDCWD, call[0], 0); }
Place ByLink(Call& call) { return Find(call, AT_FDCWD, call[0], AT_SYMLINK_NOFOLLOW); }
Place ByFolder(Call& call, int flags) {
  if ((flags & ~(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)) != 0) return {EINVAL};
  return Find(call, call.Int(0), call[1], flags);
}

Inode& Owned(const Place& place) {
  if (!place.Get()->writable()) throw Errno{place.inode->store == Store::kHost ? EROFS : EPERM};
  return *place.inode;
}

Result AttributesChanged(Call& call, Inode& inode) {
  StateOf(call).disk.Touch(inode);
  StateOf(call).watchers.Used(inode, IN_ATTRIB);
  return 0;
}

Result ChangeMode(Call& call, const Place& place, mode_t mode) {
  if (place.other) return 0;  // with one user, the mode of a pipe or socket has no effect
  Inode& inode = Owned(place);
  if (inode.is_link()) return -EOPNOTSUPP;
  StateOf(call).disk.SetMode(inode, (inode.mode & S_IFMT) | (mode & ALLPERMS));
  return AttributesChanged(call, inode);
}

Result ChangeOwner(Call& call, const Place& place, int user, int group) {
  Inode* const inode = place.other ? nullptr : &Owned(place);
  if ((user != -1 && user != kUser) || (group != -1 && group != kUser)) return -EPERM;
  return inode == nullptr ? 0 : AttributesChanged(call, *inode);
}

Duration NewTime(const Call& call, timespec time, Duration before) {
  if (time.tv_nsec == UTIME_OMIT) return before;
  if (time.tv_nsec == UTIME_NOW) return call.kernel.files.state().disk.Stamp();
  if (time.tv_nsec < 0 || Duration(time.tv_nsec) >= std::chrono::seconds(1)) throw Errno{EINVAL};
  constexpr time_t kLatest = kNever / std::chrono::seconds(1) - 1;
  return std::chrono::seconds(std::clamp<time_t>(time.tv_sec, INT32_MIN, kLatest)) + Duration(time.tv_nsec);
}

Result ChangeTimes(Call& call, const Place& place, const TimePair& times) {
  if (place.other || (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT)) return 0;
  if (place.Get()->device != Device::kNone && times[0].tv_nsec == UTIME_NOW) return 0;  // touch /dev/null
  Inode& inode = Owned(place);
  const Duration accessed = NewTime(call, times[0], inode.accessed);
  inode.modified = NewTime(call, times[1], inode.modified);
  inode.accessed = accessed;
  return AttributesChanged(call, inode);
}

Result ChangeSeconds(Call& call) {
  if (call[1] == 0) return ChangeTimes(call, ByPath(call), kBothNow);
  const auto times = call.memory().Get<utimbuf>(call[1]);
  return ChangeTimes(call, ByPath(call), {{{times.actime, 0}, {times.modtime, 0}}});
}

Result ChangeMicroseconds(Call& call, const Place& place, Address address) {
  TimePair times = kBothNow;
  for (std::size_t i = 0; address != 0 && i < times.size(); ++i) {
    const auto time = call.memory().Get<timeval>(address + i * sizeof(timeval));
    if (time.tv_usec < 0 || time.tv_usec >= 1'000'000) return -EINVAL;
    times[i] = {time.tv_sec, time.tv_usec * 1000};
  }
  return ChangeTimes(call, place, times);
}

Result ChangeNanoseconds(Call& call) {
  const TimePair times = call[2] == 0 ? kBothNow : call.memory().Get<TimePair>(call[2]);
  return ChangeTimes(call, call[1] == 0 ? PlaceOfDescriptor(call) : ByFolder(call, call.Int(3)), times);
}

// xattr(7). Only the class "user" can be set, as on a file system without access control lists.
std::string AttributeName(Call& call) {
  std::string name = call.memory().Text(call[1]);
  if (name.empty() || name.size() > XATTR_NAME_MAX) throw Errno{ERANGE};
  if (!name.starts_with("user.") && !name.starts_with("security.")) throw Errno{EOPNOTSUPP};
  return name;
}

Result PutAttributeText(Call& call, std::string_view text, Address answer, std::uint64_t size) {
  if (size != 0 && size < text.size()) return -ERANGE;
  if (size != 0 && !text.empty()) call.memory().Write(answer, text);
  return std::ssize(text);
}

Result GetAttribute(Call& call, const Place& place) {
  if (place.other) return -ENODATA;
  const Attributes& attributes = place.Get()->attributes;
  const auto found = attributes.find(AttributeName(call));
  return found == attributes.end() ? -ENODATA : PutAttributeText(call, found->second, call[2], call[3]);
}

Result ListAttributes(Call& call, const Place& place) {
  if (place.other) return 0;
  const InodeRef inode = place.Get();
  std::string names;
  for (const auto& attribute : inode->attributes) names.append(attribute.first).push_back('\0');
  return PutAttributeText(call, names, call[1], call[2]);
}

Result SetAttribute(Call& call, const Place& place) {
  Inode& inode = Owned(place);
  const std::string name = AttributeName(call);
  const int flags = call.Int(4);
  if ((flags & ~(XATTR_CREATE | XATTR_REPLACE)) != 0) return -EINVAL;
  if (call[3] > XATTR_SIZE_MAX) return -E2BIG;
  if (!name.starts_with("user.") || (!inode.is_regular() && !inode.is_folder())) return -EPERM;
  if (const int error = inode.Denies(W_OK)) return -error;
  const bool exists = inode.attributes.contains(name);
  if ((flags & (exists ? XATTR_CREATE : XATTR_REPLACE)) != 0) return exists ? -EEXIST : -ENODATA;
  std::size_t total = name.size() + call[3];
  for (const auto& [other, text] : inode.attributes) total += other == name ? 0 : other.size() + text.size();
  if (total > kPageBytes) return -ENOSPC;  // on ext4, all must fit into one block
  std::string value(call[3], '\0');
  if (!value.empty()) call.memory().Read(call[2], value);
  Attributes changed = inode.attributes;
  changed[name] = value;
  StateOf(call).disk.SetAttributes(inode, std::move(changed));
  return AttributesChanged(call, inode);
}

Result RemoveAttribute(Call& call, const Place& place) {
  Inode& inode = Owned(place);
  Attributes changed = inode.attributes;
  if (changed.erase(AttributeName(call)) == 0) return -ENODATA;
  StateOf(call).disk.SetAttributes(inode, std::move(changed));
  return AttributesChanged(call, inode);
}

// The numbers of getxattr, lgetxattr and fgetxattr are consecutive, and so are those of the other three families.
template <Result (*kHandler)(Call&, const Place&)>
void AddAttributeFamily(CallTable& table, std::size_t first) {
  table[first] = [](Call& call) { return kHandler(call, ByPath(call)); };
  table[first + 1] = [](Call& call) { return kHandler(call, ByLink(call)); };
  table[first + 2] = [](Call& call) { return kHandler(call, PlaceOfDescriptor(call)); };
}

}  // namespace

void AddAttributeCalls(CallTable& table) {
  table[SYS_chmod] = [](Call& call) { return ChangeMode(call, ByPath(call), call[1]); };
  table[SYS_fchmod] = [](Call& call) { return ChangeMode(call, PlaceOfDescriptor(call), call[1]); };
  table[SYS_fchmodat] = [](Call& call) { return ChangeMode(call, ByFolder(call, 0), call[2]); };
  table[SYS_chown] = [](Call& call) { return ChangeOwner(call, ByPath(call), call.Int(1), call.Int(2)); };
  table[SYS_lchown] = [](Call& call) { return ChangeOwner(call, ByLink(call), call.Int(1), call.Int(2)); };
  table[SYS_fchown] = [](Call& call) { return ChangeOwner(call, PlaceOfDescriptor(call), call.Int(1), call.Int(2)); };
  table[SYS_fchownat] = [](Call& call) {
    return ChangeOwner(call, ByFolder(call, call.Int(4)), call.Int(2), call.Int(3));
  };
  table[SYS_utime] = ChangeSeconds;
  table[SYS_utimes] = [](Call& call) { return ChangeMicroseconds(call, ByPath(call), call[1]); };
  table[SYS_futimesat] = [](Call& call) {
    return ChangeMicroseconds(call, call[1] == 0 ? PlaceOfDescriptor(call) : ByFolder(call, 0), call[2]);
  };
  table[SYS_utimensat] = ChangeNanoseconds;
  AddAttributeFamily<SetAttribute>(table, SYS_setxattr);
  AddAttributeFamily<GetAttribute>(table, SYS_getxattr);
  AddAttributeFamily<ListAttributes>(table, SYS_listxattr);
  AddAttributeFamily<RemoveAttribute>(table, SYS_removexattr);
}

}  // namespace sim::programs::files
