// A key-value store on hashicorp/raft. A client sends the line "write KEY VALUE" or "read KEY", and gets "+VALUE" or
// "-ERROR". Reads go through the log too.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb"
)

const raftPort, clientPort = ":8300", ":8400"

var (
	self       = flag.String("self", "", "this node's address")
	members    = flag.String("members", "", "the addresses of all nodes, with commas between them")
	entries    = flag.Uint64("entries", 8192, "how many entries lie between two snapshots")
	heartbeats = flag.String("heartbeats", "fast", "fast: on a thread of their own, as usual; slow: on the main thread")
)

// The library calls its methods from one thread.
type store map[string]string

func (s *store) Apply(entry *raft.Log) interface{} {
	words := strings.Fields(string(entry.Data))
	if words[0] == "read" {
		return (*s)[words[1]]
	}
	(*s)[words[1]] = words[2]
	return ""
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	bytes, err := json.Marshal(s)
	return snapshot(bytes), err
}

func (s *store) Restore(reader io.ReadCloser) error {
	*s = store{}
	return json.NewDecoder(reader).Decode(s)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}

// Without a handler, the transport passes heartbeats to the main thread.
type slowHeartbeats struct{ *raft.NetworkTransport }

func (slowHeartbeats) SetHeartbeatHandler(func(raft.RPC)) {}

func start() *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(*self), "INFO"
	config.HeartbeatTimeout, config.ElectionTimeout = 300*time.Millisecond, 300*time.Millisecond
	config.LeaderLeaseTimeout = 300 * time.Millisecond
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = time.Second, *entries, *entries
	bolt, err := boltdb.NewBoltStore("raft.db")
	must(err)
	snapshots, err := raft.NewFileSnapshotStore(".", 3, os.Stderr)
	must(err)
	tcp, err := raft.NewTCPTransport(*self+raftPort, nil, 3, time.Second, os.Stderr)
	must(err)
	var transport raft.Transport = tcp
	if *heartbeats == "slow" {
		transport = slowHeartbeats{tcp}
	}
	var cluster raft.Configuration
	for _, address := range strings.Split(*members, ",") {
		server := raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address + raftPort)}
		cluster.Servers = append(cluster.Servers, server)
	}
	if err := raft.BootstrapCluster(config, bolt, bolt, snapshots, tcp, cluster); err != raft.ErrCantBootstrap {
		must(err)
	}
	disk := watch(bolt, snapshots)
	node, err := raft.NewRaft(config, watchedMachine{&store{}, disk}, disk, disk, snapshots, transport)
	must(err)
	disk.watchElections(node)
	return node
}

// A follower passes the command to its leader, with a mark so that it is passed on only once.
func execute(node *raft.Raft, line string) (string, error) {
	command := strings.TrimPrefix(line, ">")
	if node.State() != raft.Leader && command == line {
		leader, _, err := net.SplitHostPort(string(node.Leader()))
		if err != nil {
			return "", errors.New("no leader")
		}
		return ask(leader, ">"+line)
	}
	if command == "transfer" {
		return "", transfer(node)
	}
	result := node.Apply([]byte(command), time.Second)
	if err := result.Error(); err != nil {
		return "", err
	}
	return result.Response().(string), nil
}

// It asks the library to hand over to any other node.
func transfer(node *raft.Raft) error {
	all := strings.Split(*members, ",")
	place := int(time.Now().UnixMilli()) % len(all)
	if all[place] == *self {
		place = (place + 1) % len(all)
	}
	return node.LeadershipTransferToServer(raft.ServerID(all[place]), raft.ServerAddress(all[place]+raftPort)).Error()
}

func ask(address, line string) (string, error) {
	connection, err := net.DialTimeout("tcp", address+clientPort, time.Second)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	connection.SetDeadline(time.Now().Add(time.Second))
	fmt.Fprintln(connection, line)
	reply, err := bufio.NewReader(connection).ReadString('\n')
	if err != nil {
		return "", err
	}
	if reply[0] == '-' {
		return "", errors.New(strings.TrimSpace(reply[1:]))
	}
	return strings.TrimSpace(reply[1:]), nil
}

func serve(node *raft.Raft, connection net.Conn) {
	defer connection.Close()
	for lines := bufio.NewReader(connection); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		if reply, err := execute(node, strings.TrimSpace(line)); err != nil {
			fmt.Fprintf(connection, "-%v\n", err)
		} else {
			fmt.Fprintf(connection, "+%s\n", reply)
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	if flag.Arg(0) == "transfer" { // the operator's command; during faults, a transfer may well fail
		_, err := ask(*self, "transfer")
		log.Print("transfer: ", err)
		return
	}
	node := start()
	listener, err := net.Listen("tcp", *self+clientPort)
	must(err)
	for {
		connection, err := listener.Accept()
		must(err)
		go serve(node, connection)
	}
}
