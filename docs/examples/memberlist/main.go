// A member of a group on hashicorp/memberlist. It does nothing but watch the others.
//
//	member ADDRESS PEER...
package main

import (
	"log"
	"os"
	"time"

	"github.com/hashicorp/memberlist"
)

func main() {
	address, peers := os.Args[1], os.Args[2:]
	config := memberlist.DefaultLANConfig()
	config.Name, config.BindAddr = address, address
	config.ProbeInterval, config.ProbeTimeout = 400*time.Millisecond, 200*time.Millisecond
	config.SuspicionMult = 4 // times the interval gives the scenario's min_suspicion
	config.PushPullInterval, config.TCPTimeout = 2*time.Second, time.Second
	// A node that forgets a dead member believes old gossip about it. SWIM has no such step.
	config.GossipToTheDeadTime = 24 * time.Hour
	list, err := createWatched(config)
	if err != nil {
		log.Fatal(err)
	}
	// The library does not look for dead members, so the two sides of a partition would stay apart.
	for ; ; time.Sleep(time.Second) {
		alive := map[string]bool{}
		for _, member := range list.Members() {
			alive[member.Name] = true
		}
		for _, peer := range peers {
			if !alive[peer] {
				list.Join([]string{peer})
			}
		}
	}
}
