// The adapter: it wraps the library's stores, and announces each change once it is on disk.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

type fact map[string]interface{}

// Outside faultline the variable is unset, and nothing is written.
var facts, _ = os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_WRONLY|os.O_APPEND, 0)

// One write for each line, so that the lines of two threads do not mix.
func announce(f fact) {
	if line, err := json.Marshal(f); err == nil && facts != nil {
		facts.Write(append(line, '\n'))
	}
}

func aboutEntry(name string, entry *raft.Log) fact {
	return fact{"fact": name, "index": entry.Index, "term": entry.Term, "digest": crc32.ChecksumIEEE(entry.Data)}
}

type watchedDisk struct {
	*boltdb.BoltStore
	order    sync.Mutex // two threads save terms, and their facts must come in the order of their writes
	voteTerm uint64
	covered  uint64 // the index of the latest snapshot
}

// watch announces what the disk holds. It must come before the library starts.
func watch(bolt *boltdb.BoltStore, snapshots raft.SnapshotStore) *watchedDisk {
	disk := &watchedDisk{BoltStore: bolt}
	term, _ := bolt.GetUint64([]byte("CurrentTerm"))
	announce(fact{"fact": "term", "term": term})
	voteTerm, _ := bolt.GetUint64([]byte("LastVoteTerm"))
	if candidate, _ := bolt.Get([]byte("LastVoteCand")); len(candidate) > 0 {
		announce(fact{"fact": "vote", "term": voteTerm, "for": string(candidate)})
	}
	if all, _ := snapshots.List(); len(all) > 0 {
		disk.announceSnapshot(all[0])
	} else {
		disk.announceEntries(1)
	}
	announce(fact{"fact": "recovered"})
	return disk
}

// The library keeps the entries after a snapshot, so they are announced with it.
func (d *watchedDisk) announceSnapshot(meta *raft.SnapshotMeta) {
	atomic.StoreUint64(&d.covered, meta.Index)
	announce(fact{"fact": "snapshot", "index": meta.Index, "term": meta.Term})
	d.announceEntries(meta.Index + 1)
}

func (d *watchedDisk) announceEntries(from uint64) {
	for entry := new(raft.Log); d.GetLog(from, entry) == nil; from++ {
		announceAppended(entry)
	}
}

// The state machine gets only commands.
func announceAppended(entry *raft.Log) {
	f := aboutEntry("append", entry)
	f["hidden"] = entry.Type != raft.LogCommand
	announce(f)
}

func (d *watchedDisk) StoreLog(entry *raft.Log) error { return d.StoreLogs([]*raft.Log{entry}) }

func (d *watchedDisk) StoreLogs(entries []*raft.Log) error {
	err := d.BoltStore.StoreLogs(entries)
	for i := 0; err == nil && i < len(entries); i++ {
		announceAppended(entries[i])
	}
	return err
}

// A compaction deletes too, but only entries that a snapshot covers.
func (d *watchedDisk) DeleteRange(from, to uint64) error {
	last, _ := d.LastIndex()
	err := d.BoltStore.DeleteRange(from, to)
	if err == nil && to >= last && to > atomic.LoadUint64(&d.covered) {
		announce(fact{"fact": "truncate", "from": from})
	}
	return err
}

func (d *watchedDisk) SetUint64(key []byte, term uint64) error {
	d.order.Lock()
	defer d.order.Unlock()
	err := d.BoltStore.SetUint64(key, term)
	if err == nil && string(key) == "CurrentTerm" {
		announce(fact{"fact": "term", "term": term})
	} else if err == nil {
		atomic.StoreUint64(&d.voteTerm, term)
	}
	return err
}

// The library saves a vote's term, and then its candidate.
func (d *watchedDisk) Set(key, candidate []byte) error {
	err := d.BoltStore.Set(key, candidate)
	if err == nil {
		announce(fact{"fact": "vote", "term": atomic.LoadUint64(&d.voteTerm), "for": string(candidate)})
	}
	return err
}

// The library calls the filter of an observer in the thread that has just won the election.
func (d *watchedDisk) watchElections(node *raft.Raft) {
	node.RegisterObserver(raft.NewObserver(nil, false, func(seen *raft.Observation) bool {
		if state, ok := seen.Data.(raft.RaftState); ok && state == raft.Leader {
			announce(fact{"fact": "leader", "term": atomic.LoadUint64(&d.voteTerm)})
		}
		return false
	}))
}

type watchedMachine struct {
	raft.FSM
	disk *watchedDisk
}

func (m watchedMachine) Apply(entry *raft.Log) interface{} {
	announce(aboutEntry("apply", entry))
	return m.FSM.Apply(entry)
}

// The library does not tell Restore which snapshot it reads. So each one begins with its name: TERM-INDEX-TIME.
type namedSnapshot struct {
	raft.FSMSnapshot
	disk *watchedDisk
}

func (s namedSnapshot) Persist(sink raft.SnapshotSink) error {
	var term, index uint64
	if _, err := fmt.Sscanf(sink.ID(), "%d-%d-", &term, &index); err != nil {
		return err
	}
	atomic.StoreUint64(&s.disk.covered, index)
	if _, err := fmt.Fprintln(sink, sink.ID()); err != nil {
		return err
	}
	return s.FSMSnapshot.Persist(sink)
}

func (m watchedMachine) Snapshot() (raft.FSMSnapshot, error) {
	snapshot, err := m.FSM.Snapshot()
	return namedSnapshot{snapshot, m.disk}, err
}

func (m watchedMachine) Restore(reader io.ReadCloser) error {
	var meta raft.SnapshotMeta
	buffered := bufio.NewReader(reader)
	_, err := fmt.Fscanf(buffered, "%d-%d-%d\n", &meta.Term, &meta.Index, new(int64))
	if err == nil {
		err = m.FSM.Restore(io.NopCloser(buffered))
	}
	if err == nil {
		m.disk.announceSnapshot(&meta)
	}
	return err
}
