"""What a node keeps on disk: the files `term`, `snapshot` and `log`.

An entry is (index, term, key, value). In the log file, it replaces all earlier entries from its index on.
"""
import os

from wire import pack, unpack


class Storage:
    def __init__(self, bug):
        self.bug = bug
        self.folder = os.open(".", os.O_RDONLY)
        self.term, self.vote = load("term", (0, None))
        if bug == "forgotten_vote":
            self.vote = None
        self.base, self.base_term, self.base_values = load("snapshot", (0, 0, {}))
        self.recovered_base = self.base
        if bug == "term_after_snapshot":
            assert self.term >= self.base_term, "the term is older than the snapshot"
        self.entries = []  # those after `base`
        data = read("log") if os.path.exists("log") else b""
        records, intact = unpack(data)
        if bug == "fatal_torn_tail":
            assert intact == len(data), "the log file is damaged"
        self.replay(records)
        # After a kill or a failed sync, these entries may be only in the page cache. So they are written again.
        tail = data[intact:] if bug == "kept_torn_tail" else b""
        if not (bug == "trusted_page_cache" and records and records == self.entries and intact == len(data)):
            self.replace("log", pack_all(self.entries) + tail)
        self.log = os.open("log", os.O_WRONLY | os.O_APPEND)

    def replay(self, records):
        continues_snapshot = True
        for entry in records:
            index, term = entry[:2]
            if index <= self.base and self.bug == "revived_tail":
                continue
            elif index <= self.base:
                self.entries = []
                continues_snapshot = (index, term) == (self.base, self.base_term)
            elif index <= self.last() and self.bug == "first_record_wins":
                continue
            elif continues_snapshot:
                self.put(entry)

    def last(self):
        return self.base + len(self.entries)

    def entry(self, index):
        return self.entries[index - self.base - 1]

    def after(self, index):
        return self.entries[index - self.base:]

    def term_at(self, index):
        return self.base_term if index == self.base else self.entry(index)[1]

    def has(self, index, term):
        return index < self.base or (index <= self.last() and self.term_at(index) == term)

    def put(self, entry):
        assert entry[0] <= self.last() + 1, "the log has a gap"
        self.entries[entry[0] - self.base - 1:] = [entry]

    def append(self, entries):
        for entry in entries:
            self.put(entry)
        try:
            self.write(self.log, pack_all(entries))
        except OSError:
            if self.bug != "ignored_write_error":
                raise

    def sync(self):
        os.fdatasync(self.log)

    def save_term(self, term, vote):
        self.term, self.vote = term, vote
        save = self.overwrite if self.bug == "term_in_place" else self.replace
        save("term", pack((term, vote)))

    def save_snapshot(self, index, term, values):
        keeps_log = self.has(index, term)
        self.entries = self.after(index) if keeps_log else []
        self.base, self.base_term, self.base_values = index, term, dict(values)
        files = [("snapshot", pack((index, term, values))), ("log", pack_all(self.entries))]
        if self.bug == "early_compaction":
            files.reverse()
        for name, data in files:
            self.replace(name, data)
        if self.bug == "stale_log_handle" and not keeps_log:
            return
        os.close(self.log)
        self.log = os.open("log", os.O_WRONLY | os.O_APPEND)

    def replace(self, name, data):
        self.overwrite(name + ".new", data)
        if self.bug == "remove_before_rename" and os.path.exists(name):
            os.remove(name)
        os.rename(name + ".new", name)
        if self.bug == "unsynced_rename":
            return
        os.fsync(self.folder)

    def overwrite(self, name, data):
        if_present = os.O_EXCL if self.bug == "leftover_file" else os.O_TRUNC
        if self.bug == "appended_leftover":
            if_present = os.O_APPEND
        file = os.open(name, os.O_WRONLY | os.O_CREAT | if_present, 0o644)
        self.write(file, data)
        if not (self.bug == "unsynced_snapshot" and name == "snapshot.new"):
            os.fsync(file)
        os.close(file)

    def write(self, file, data):
        while data:
            data = data[os.write(file, data):]
            if self.bug == "short_write":
                break


def pack_all(entries):
    return b"".join(map(pack, entries))


def read(name):
    with open(name, "rb", buffering=0) as file:
        return file.read()


def load(name, default):
    if not os.path.exists(name):
        return default
    records, _ = unpack(read(name))
    assert records, f"the {name} file is damaged"
    return records[0]
