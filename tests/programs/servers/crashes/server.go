// In its second life, a goroutine of this server crashes: server null|panic.
package main

import (
	"os"
	"time"
)

var entry *int

func applyEntry(way string) {
	if way == "panic" {
		panic("the entry is missing")
	}
	*entry = 1
}

func main() {
	if os.Mkdir("data", 0o700) != nil {
		go func() { applyEntry(os.Args[1]) }()
	}
	time.Sleep(time.Hour)
}
