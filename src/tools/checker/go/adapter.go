//go:build ignore

// Hands a program's cluster to the checker's driver. This file joins the program's package, so it has everything that
// the checker needs of a Go program, and each of its own names has the prefix that package.ts makes unique.
package main

import goroutineKitDriver "raft/driver"

func init() {
	goroutineKitDriver.NewCluster = func(size int, apply func(id, index int, command string)) goroutineKitDriver.Cluster {
		var c *cluster = newCluster(size, apply)
		return goroutineKitDriver.Cluster{
			Value:  c,
			Start:  func(id int) { c.start(id) },
			Stop:   func(id int) { c.stop(id) },
			Update: func(command string) int { return c.update(command) },
			SetNetwork: func(send func(goroutineKitDriver.Message)) {
				c.network = func(m message) {
					send(goroutineKitDriver.Message{
						From: int(m.from), To: int(m.to), Term: int(m.term), Body: m.body,
						Deliver: func() { c.deliver(m) },
					})
				}
			},
			ProposeOf: func(node interface{}) func(command string) bool {
				if proposer, ok := node.(interface{ propose(string) bool }); ok {
					return proposer.propose
				}
				return nil
			},
			ReadDisk: goroutineKitDriver.DiskReader(size,
				func(id int, to []entry) (term, length int) { return goroutineKitCopyDisk(c, id, to) },
				func(a, b *entry) bool { return a.term == b.term && a.command == b.command },
				func(e *entry) goroutineKitDriver.Entry {
					return goroutineKitDriver.Entry{Term: e.term, Command: e.command}
				},
			),
		}
	}
}

// Returns a node's term and the number of its entries, and copies the entries if they fit.
//
// The caller may be a goroutine that does not own the node's state, such as an applier. The copy is consistent all the
// same, because the process has one processor and a nosplit function is never preempted. The read is not the program's,
// so it is hidden from the race detector.
//
//go:norace
//go:nosplit
//go:noinline
func goroutineKitCopyDisk(c *cluster, id int, to []entry) (term, length int) {
	entries := c.disks[id].log[1:]
	if len(entries) <= len(to) {
		for i := range entries {
			to[i].term, to[i].command = entries[i].term, entries[i].command
		}
	}
	return int(c.disks[id].term), len(entries)
}
