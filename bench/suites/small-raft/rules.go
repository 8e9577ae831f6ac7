//go:build ignore

// The driver for the rules of examples/10-raft/variants/raft_mutex.go alone: one loop hands each message to its node,
// with no goroutines, locks or timers. rules.py does the same in Python.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"os"
	"reflect"
	"strconv"
	"testing"
	"time"

	"goroutine-kit/bench/harness/measure"
)

var (
	nodeCount = flag.Int("nodes", 3, "the number of nodes")
	clients   = flag.Int("clients", 16, "the number of clients")
	warmMs    = flag.Float64("warm-ms", 250, "the duration of the warm-up")
	runMs     = flag.Float64("run-ms", 500, "the duration of the measurement")
)

// Node 0 leads, since nothing times out.
type driver struct {
	nodes       []*node
	applied     [][]string // by node
	sent        []int      // by client
	queue, idle []message  // the two swap, so that neither is allocated again
	messages    uint64
}

// deliverAll returns once no message is under way.
func (d *driver) deliverAll() {
	for len(d.queue) > 0 {
		arrived := d.queue
		d.queue = d.idle[:0]
		for _, m := range arrived {
			d.nodes[m.to].onMessage(m)
		}
		d.messages += uint64(len(arrived))
		d.idle = arrived
	}
}

// runAll lets all clients propose a command and delivers the messages that commit them, so many times.
func (d *driver) runAll(clients, each int) (latenciesUs []float64) {
	for i := 0; i < each; i++ {
		began := time.Now()
		for client := 0; client < clients; client++ {
			d.sent[client]++
			d.nodes[0].append(strconv.Itoa(client) + " " + strconv.Itoa(d.sent[client]))
		}
		d.deliverAll()
		if d.nodes[0].commitIndex != d.nodes[0].lastIndex() {
			log.Fatal("a command was not committed")
		}
		latenciesUs = append(latenciesUs, time.Since(began).Seconds()*1e6)
	}
	return latenciesUs
}

// finish checks that all nodes have applied every command in the same order.
func (d *driver) finish(expected int) {
	d.nodes[0].onTimeout() // a heartbeat tells the followers of the last commit
	d.deliverAll()
	for _, commands := range d.applied {
		if !reflect.DeepEqual(commands, d.applied[0]) {
			log.Fatal("the nodes applied different commands")
		}
	}
	distinct := map[string]bool{}
	for _, command := range d.applied[0] {
		distinct[command] = true
	}
	delete(distinct, noOp)
	if len(distinct) != expected {
		log.Fatalf("%d commands were applied, not %d", len(distinct), expected)
	}
}

func TestMain(*testing.M) {
	flag.Parse()
	d := &driver{applied: make([][]string, *nodeCount), sent: make([]int, *clients)}
	c := newCluster(*nodeCount, func(id, _ int, command string) { d.applied[id] = append(d.applied[id], command) })
	c.network = func(m message) { d.queue = append(d.queue, m) }
	for id, disk := range c.disks {
		d.nodes = append(d.nodes, newNode(id, disk, c))
	}
	d.nodes[0].becomeCandidate()
	d.deliverAll()
	loaded := measure.Cluster{
		Sequences: d.sent,
		RunAll:    d.runAll,
		Traffic:   func() (uint64, uint64) { return d.messages, 0 },
	}
	lines, _ := loaded.FollowOrders(time.Duration(*warmMs*1e6), time.Duration(*runMs*1e6))
	d.finish(loaded.Proposed())
	for _, line := range lines {
		json.NewEncoder(os.Stdout).Encode(line)
	}
}
