"""The times, the ports and the view on which the replicas and their coordinator agree."""
COORDINATOR_PORT = 7001
HEARTBEAT = 0.1
LEASE = 0.8

# (version, epoch, primary, the primary's process, members). Each member has every acknowledged write.
# Every change raises the version, and a new primary also raises the epoch.
View = tuple[int, int, str | None, bytes, list[str]]
# (the version to replace, the new members)
Proposal = tuple[int, list[str]]
