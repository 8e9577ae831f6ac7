//go:build ignore

// The Go cluster under faults, in real time. It prints the events that safety.ts checks, one a line.
package main

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const size, rounds = 5, 8

type event map[string]any

var printing sync.Mutex

func emit(e event) {
	printing.Lock()
	defer printing.Unlock()
	json.NewEncoder(os.Stdout).Encode(e)
}

var reported [size][]entry

// Only a node's own goroutine may report it while it runs. It reports the changes to its log: printing all of it would
// slow the node down as retries make it longer, until no commit meets its client's timeout.
func report(c *cluster, id int, e event) {
	log, kept, added := c.disks[id].log, 0, []event{}
	for kept < len(log) && kept < len(reported[id]) && log[kept] == reported[id][kept] {
		kept++
	}
	for _, each := range log[kept:] {
		added = append(added, event{"term": each.term, "command": each.command})
	}
	reported[id] = append(reported[id][:kept], log[kept:]...)
	e["id"], e["term"], e["kept"], e["added"] = id, c.disks[id].term, kept, added
	emit(e)
}

func eventOf(m message) event {
	switch body := m.body.(type) {
	case appendEntries:
		return event{"kind": "lead"}
	case requestVote:
		return event{"kind": "vote", "candidate": m.from}
	case voteReply:
		if body.granted {
			return event{"kind": "vote", "candidate": m.to}
		}
	}
	return event{"kind": "send"}
}

func upTo(ms int) time.Duration { return time.Duration(rand.Intn(ms)) * time.Millisecond }

func TestMain(*testing.M) {
	rand.Seed(time.Now().UnixNano())
	var cutOff [size]atomic.Bool
	var last [size]sync.Once
	var pending sync.WaitGroup // nodes that have not caught up, and clients
	pending.Add(size)
	var c *cluster
	c = newCluster(size, func(id, index int, command string) {
		report(c, id, event{"kind": "apply", "index": index, "command": command})
		if command == "last" {
			last[id].Do(pending.Done)
		}
	})
	c.network = func(m message) {
		report(c, m.from, eventOf(m))
		if cutOff[m.from].Load() != cutOff[m.to].Load() || rand.Intn(10) == 0 {
			return
		}
		time.AfterFunc(upTo(30), func() { c.deliver(m) })
		if rand.Intn(10) == 0 {
			time.AfterFunc(upTo(600), func() { c.deliver(m) })
		}
	}
	start := func(id int) {
		report(c, id, event{"kind": "start"})
		c.start(id)
	}
	update := func(command string) int {
		id := c.update(command)
		emit(event{"kind": "acknowledge", "command": command})
		return id
	}

	for id := 0; id < size; id++ {
		start(id)
	}
	for round := 0; round < rounds; round++ {
		// The leader ends up in a minority, where it takes commands that it cannot commit.
		old, other := update(fmt.Sprint(round)), rand.Intn(size)
		for id := range cutOff {
			cutOff[id].Store(id == old || id == other)
		}
		for client := 0; client < 3; client++ {
			pending.Add(1)
			go func(command string) {
				defer pending.Done()
				update(command)
			}(fmt.Sprint(round, " of ", client))
		}
		time.Sleep(upTo(300))
		id := rand.Intn(size)
		c.stop(id)
		start(id)
	}
	for id := range cutOff {
		cutOff[id].Store(false)
	}
	update("last")
	pending.Wait()
	for id := 0; id < size; id++ {
		c.stop(id)
	}
}
