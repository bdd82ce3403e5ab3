// The adapter. The library tells neither suspicions nor incarnations, so this reads its private table of members.
//
// The library counts each accepted message in a metric, while it holds the table's lock. The adapter compares the table
// then, and again once the lock is free, so it misses no change.
package main

import (
	"encoding/json"
	"log"
	"net"
	"os"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	metrics "github.com/armon/go-metrics"
	"github.com/hashicorp/memberlist"
)

type fact map[string]interface{}

// Outside faultline the variable is unset, and nothing is written.
var facts, _ = os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_WRONLY|os.O_APPEND, 0)

var (
	began     = time.Now()
	statuses  = []string{"alive", "suspect", "dead", "left"}
	decisions = regexp.MustCompile(`memberlist: (Suspect|Marking) (\S+) (has|as) failed`)
)

func announce(f fact) {
	if line, err := json.Marshal(f); err == nil && facts != nil {
		facts.Write(append(line, '\n'))
	}
}

// private returns a pointer to a field that the library does not export.
func private(of reflect.Value, name string) interface{} {
	field := of.Elem().FieldByName(name)
	return reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Interface()
}

type watcher struct {
	memberlist.Transport
	metrics.BlackholeSink
	created chan struct{} // until it is closed, the library gets no message, and `list` is unset
	list    reflect.Value

	order       sync.Mutex // of the facts, and of the fields below
	told        map[string][2]uint64
	incarnation uint32
}

func createWatched(config *memberlist.Config) (*memberlist.Memberlist, error) {
	w := &watcher{created: make(chan struct{}), told: map[string][2]uint64{}, incarnation: 1}
	config.Logger = log.New(w, "", 0)
	transport, err := memberlist.NewNetTransport(&memberlist.NetTransportConfig{
		BindAddrs: []string{config.BindAddr}, BindPort: config.BindPort, Logger: config.Logger})
	if err != nil {
		return nil, err
	}
	w.Transport, config.Transport, config.Ping = transport, w, w
	metrics.NewGlobal(&metrics.Config{FilterDefault: true}, w)
	announce(fact{"fact": "incarnation", "incarnation": 1})
	list, err := memberlist.Create(config)
	w.list = reflect.ValueOf(list)
	close(w.created)
	return list, err
}

func (w *watcher) PacketCh() <-chan *memberlist.Packet { <-w.created; return w.Transport.PacketCh() }
func (w *watcher) StreamCh() <-chan net.Conn           { <-w.created; return w.Transport.StreamCh() }

// A new incarnation is announced before any other node can hear of it.
func (w *watcher) WriteTo(packet []byte, address string) (time.Time, error) {
	w.announceIncarnation()
	return w.Transport.WriteTo(packet, address)
}

func (w *watcher) announceIncarnation() {
	<-w.created
	w.order.Lock()
	defer w.order.Unlock()
	// The field is a uint32, and from 0.6.0 on an atomic.Uint32 with the same layout.
	field := reflect.ValueOf(private(w.list, "incarnation")).UnsafePointer()
	if now := atomic.LoadUint32((*uint32)(field)); now != w.incarnation {
		w.incarnation = now
		announce(fact{"fact": "incarnation", "incarnation": now})
	}
}

// The caller holds the table's lock.
func (w *watcher) announceTable() {
	w.order.Lock()
	defer w.order.Unlock()
	nodes := reflect.ValueOf(private(w.list, "nodes")).Elem()
	for i := 0; i < nodes.Len(); i++ {
		node := nodes.Index(i).Elem()
		name, state := node.FieldByName("Name").String(), node.FieldByName("State").Int()
		belief := [2]uint64{node.FieldByName("Incarnation").Uint(), uint64(state)}
		if belief != w.told[name] {
			w.told[name] = belief
			at := node.FieldByName("StateChange").Interface().(time.Time).Sub(began).Milliseconds()
			announce(fact{"fact": "member", "member": name, "incarnation": belief[0], "status": statuses[state], "at_ms": at})
		}
	}
}

func (w *watcher) lockAndAnnounce() {
	lock := private(w.list, "nodeLock").(*sync.RWMutex)
	lock.RLock()
	defer lock.RUnlock()
	w.announceTable()
}

func (w *watcher) IncrCounterWithLabels(key []string, _ float32, _ []metrics.Label) {
	select {
	case <-w.created:
		if len(key) == 3 && key[1] == "msg" {
			w.announceTable()
			go w.lockAndAnnounce()
		}
	default:
	}
}

// Write gets the library's log. The library logs its own decisions just before it acts on them.
func (w *watcher) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "Refuting") {
		w.announceIncarnation()
	}
	if words := decisions.FindStringSubmatch(string(line)); words != nil && words[1] == "Suspect" {
		announce(fact{"fact": "accuse", "member": words[2]})
	} else if words != nil {
		announce(fact{"fact": "declare", "member": words[2], "at_ms": time.Since(began).Milliseconds()})
	}
	return os.Stderr.Write(line)
}

func (w *watcher) AckPayload() []byte { return nil }
func (w *watcher) NotifyPingComplete(other *memberlist.Node, _ time.Duration, _ []byte) {
	announce(fact{"fact": "answered", "member": other.Name})
}
