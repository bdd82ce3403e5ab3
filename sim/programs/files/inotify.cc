#include "sim/programs/files/inotify.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/programs/files/walk.h"
#include "sim/programs/kernel/process.h"

namespace sim::programs::files {

class Inotify final : public File {
 public:
  Inotify(State& state, int open_flags) : File(state.context, open_flags), watchers_(state.watchers) {
    watchers_.instances.push_back(this);
  }
  ~Inotify() override { std::erase(watchers_.instances, this); }

  Result Add(const Inode& inode, std::uint32_t mask) {
    Watch& watch = watches_[inode.number];
    if (watch.id != 0 && (mask & IN_MASK_CREATE) != 0) return -EEXIST;
    if (watch.id == 0) watch.id = ++last_id_;
    watch.mask = (mask & IN_MASK_ADD) != 0 ? watch.mask | mask : mask;
    return watch.id;
  }

  Result Remove(int id) {
    if (std::erase_if(watches_, [id](const auto& entry) { return entry.second.id == id; }) == 0) return -EINVAL;
    Queue({id, IN_IGNORED}, {});
    return 0;
  }

  void Hear(const Inode& inode, std::uint32_t event, std::string_view name) {
    const auto found = watches_.find(inode.number);
    if (found == watches_.end()) return;
    const Watch watch = found->second;
    const bool wanted = (watch.mask & event & IN_ALL_EVENTS) != 0;
    if (wanted) Queue({watch.id, event, (event & IN_MOVE) != 0 ? watchers_.renames : 0}, name);
    if (event == IN_DELETE_SELF || (wanted && (watch.mask & IN_ONESHOT) != 0)) Remove(watch.id);
  }

  Result Read(Call& call, const Buffers& buffers) override {
    if (events_.empty()) return call.Await(*this, POLLIN);
    std::string bytes;
    auto event = events_.begin();
    for (; event != events_.end() && bytes.size() + event->size() <= buffers.size(); ++event) bytes += *event;
    if (bytes.empty()) return -EINVAL;
    buffers.Write(0, bytes);
    events_.erase(events_.begin(), event);
    return std::ssize(bytes);
  }

  Result Ioctl(Call& call, std::uint32_t request, Address argument) override {
    if (request != FIONREAD) return -ENOTTY;
    std::size_t bytes = 0;
    for (const std::string& event : events_) bytes += event.size();
    call.memory().Put(argument, static_cast<int>(bytes));
    return 0;
  }

  [[nodiscard]] std::uint32_t Poll() const override { return events_.empty() ? 0 : POLLIN | POLLRDNORM; }
  [[nodiscard]] std::string Name() const override { return "anon_inode:inotify"; }

 private:
  static constexpr std::size_t kMostEvents = 16'384;  // fs.inotify.max_queued_events

  struct Watch {
    int id = 0;
    std::uint32_t mask = 0;
  };
  // struct inotify_event, without the name.
  struct Header {
    int watch;
    std::uint32_t mask;
    std::uint32_t cookie = 0;
    std::uint32_t length = 0;
  };

  void Queue(Header header, std::string_view name) {
    if (events_.size() >= kMostEvents) {
      header = {-1, IN_Q_OVERFLOW};
      name = {};
    }
    if (!name.empty()) header.length = (name.size() / sizeof header + 1) * sizeof header;
    std::string event(reinterpret_cast<const char*>(&header), sizeof header);
    event.append(name).resize(sizeof header + header.length);
    if (!events_.empty() && events_.back() == event) return;
    events_.push_back(std::move(event));
    Notify(POLLIN);
  }

  Watchers& watchers_;
  std::map<std::uint64_t, Watch> watches_;  // by inode
  std::vector<std::string> events_;
  int last_id_ = 0;
};

void Watchers::Used(const Inode& inode, std::uint32_t event) {
  if (instances.empty()) return;
  if (const InodeRef folder = inode.parent.lock()) EntryChanged(*folder, inode.name, inode, event);
  EntryChanged(inode, {}, inode, event);
}

void Watchers::EntryChanged(const Inode& folder, std::string_view name, const Inode& inode, std::uint32_t event) {
  if (event == IN_MOVED_FROM) ++renames;
  Tell(folder, inode.is_folder() ? event | IN_ISDIR : event, name);
}

void Watchers::Tell(const Inode& inode, std::uint32_t event, std::string_view name) {
  for (Inotify* instance : instances) instance->Hear(inode, event, name);
}

namespace {

constexpr std::size_t kMostInotifyInstances = 128;  // fs.inotify.max_user_instances

Result MakeInotify(Call& call, int flags) {
  if ((flags & ~(IN_NONBLOCK | IN_CLOEXEC)) != 0) return -EINVAL;
  if (StateOf(call).watchers.instances.size() == kMostInotifyInstances) return -EMFILE;
  return call.process.Install(std::make_shared<Inotify>(StateOf(call), flags & IN_NONBLOCK), flags);
}

Inotify& InotifyOf(Call& call) {
  auto* const instance = dynamic_cast<Inotify*>(&call.FileAt(0));
  if (instance == nullptr) throw Errno{EINVAL};
  return *instance;
}

Result AddWatch(Call& call) {
  const auto mask = static_cast<std::uint32_t>(call[2]);
  if (mask == 0 || ((mask & IN_MASK_ADD) != 0 && (mask & IN_MASK_CREATE) != 0)) return -EINVAL;
  Inotify& instance = InotifyOf(call);
  const InodeRef inode = Find(call, AT_FDCWD, call[1], (mask & IN_DONT_FOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0).Get();
  if ((mask & IN_ONLYDIR) != 0 && !inode->is_folder()) return -ENOTDIR;
  if (const int error = inode->Denies(R_OK)) return -error;
  return instance.Add(*inode, mask);
}

}  // namespace

void AddInotifyCalls(CallTable& table) {
  table[SYS_inotify_init] = [](Call& call) { return MakeInotify(call, 0); };
  table[SYS_inotify_init1] = [](Call& call) { return MakeInotify(call, call.Int(0)); };
  table[SYS_inotify_add_watch] = AddWatch;
  table[SYS_inotify_rm_watch] = [](Call& call) { return InotifyOf(call).Remove(call.Int(1)); };
}

}  // namespace sim::programs::files
