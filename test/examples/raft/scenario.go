//go:build ignore

// Plays a scenario of scenarios.long.test.ts. The arguments are the size of the cluster and the steps.
package main

import (
	"fmt"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func TestMain(*testing.M) {
	rand.Seed(time.Now().UnixNano())
	size, _ := strconv.Atoi(os.Args[1])
	var mutex sync.Mutex
	applied := make([]map[string]int, size)
	c := newCluster(size, func(id, index int, command string) {
		mutex.Lock()
		defer mutex.Unlock()
		if index == 1 {
			applied[id] = map[string]int{}
		}
		applied[id][command]++
	})
	count := func(id int, command string) int {
		mutex.Lock()
		defer mutex.Unlock()
		return applied[id][command]
	}
	var isCut atomic.Bool
	var former, sent atomic.Int64
	former.Store(nobody)
	c.network = func(m message) {
		if isCut.Load() || !c.deliver(m) {
			return
		}
		if request, ok := m.body.(appendEntries); ok && int64(m.to) == former.Load() {
			sent.Add(int64(len(request.entries)))
		}
	}
	named := map[string]int{}
	for _, step := range os.Args[2:] {
		words := append(strings.Fields(step), "", "")
		id, isNamed := named[words[1]]
		if !isNamed {
			id, _ = strconv.Atoi(words[1])
		}
		number, _ := strconv.Atoi(words[2])
		switch words[0] {
		case "start":
			c.start(id)
		case "stop":
			c.stop(id)
		case "update":
			named["leader"] = c.update(words[1])
		case "repeat":
			for i := 0; i < id; i++ {
				c.update("old")
			}
		case "propose":
			fmt.Println(c.nodes[id].Load().propose(words[2]))
		case "cut":
			isCut.Store(true)
		case "mend":
			named["former"] = named["leader"]
			former.Store(int64(named["leader"]))
			isCut.Store(false)
		case "sent":
			fmt.Println(sent.Load())
		case "strand":
			for i := 0; i < number; i++ {
				go c.nodes[id].Load().propose("lost")
			}
			time.Sleep(20 * time.Millisecond)
		case "applied":
			for count(id, words[2]) == 0 {
				time.Sleep(5 * time.Millisecond)
			}
			fmt.Println(count(id, words[2]))
		case "fill":
			for _, d := range c.disks {
				d.term = number
				for i := 0; i < id; i++ {
					d.log = append(d.log, entry{1 + i*number/id, "old"})
				}
			}
		}
	}
	for id := range applied {
		c.stop(id)
	}
}
