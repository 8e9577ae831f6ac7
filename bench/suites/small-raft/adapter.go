//go:build ignore

// Hands a program's cluster to the driver in load.go. This file joins the program's package, so it uses only what
// docs/raft-checker.md asks of a program, and its import has the prefix that src/tools/checker/go/package.ts makes unique.
package main

import goroutineKitDriver "goroutine-kit/bench/suites/small-raft"

func init() {
	goroutineKitDriver.NewCluster = func(size int, apply func(id, index int, command string)) goroutineKitDriver.Cluster {
		c := newCluster(size, apply)
		// Only a deliver that returns a bool tells of the messages that it drops.
		deliver, ok := interface{}(c.deliver).(func(message) bool)
		if !ok {
			deliver = func(m message) bool { c.deliver(m); return true }
		}
		c.network = goroutineKitDriver.Network(deliver, func(m message) int { return int(m.to) })
		return goroutineKitDriver.Cluster{
			Value:  c,
			Start:  func(id int) { c.start(id) },
			Stop:   func(id int) { c.stop(id) },
			Update: func(command string) int { return int(c.update(command)) },
		}
	}
}
