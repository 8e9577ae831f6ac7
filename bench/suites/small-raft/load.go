//go:build ignore

// The load driver for the Go programs of examples/27-raft. go.ts builds it with one of them as a package; README.md has
// the options and the method.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"goroutine-kit/bench/harness/measure"
)

var (
	what      = flag.String("measure", "commits", "commits or failover")
	nodeCount = flag.Int("nodes", 3, "the number of nodes")
	clients   = flag.Int("clients", 16, "the number of clients")
	warmMs    = flag.Float64("warm-ms", 250, "the duration of the warm-up")
	runMs     = flag.Float64("run-ms", 500, "the duration of the measurement")
	osThreads = flag.Bool("os-threads", false, "lock each node and each client to a thread of the operating system")
)

type result map[string]any

type driver struct {
	*cluster
	applied         [][]string // by node, the commands between "first" and "last"
	ended           []bool
	caughtUp        sync.WaitGroup
	sent            []int // by client
	messages, drops atomic.Uint64
}

func (d *driver) record(id, _ int, command string) {
	switch {
	case d.ended[id]:
	case command == "first":
		d.applied[id] = nil
		if *osThreads {
			runtime.LockOSThread() // a node applies commands on the goroutine that receives its messages
		}
	case command == "last":
		d.ended[id] = true
		d.caughtUp.Done()
	default:
		d.applied[id] = append(d.applied[id], command)
	}
}

func msSince(begun time.Time) float64 { return time.Since(begun).Seconds() * 1000 }

func (d *driver) measureCommits() (lines []any) {
	loaded := measure.Cluster{
		Sequences: d.sent,
		Propose: func(client, sequence int) error {
			if *osThreads {
				runtime.LockOSThread()
				defer runtime.UnlockOSThread()
			}
			d.update(strconv.Itoa(client) + " " + strconv.Itoa(sequence))
			return nil
		},
		Traffic: func() (uint64, uint64) { return d.messages.Load(), d.drops.Load() },
	}
	loads, _ := loaded.FollowOrders(time.Duration(*warmMs*1e6), time.Duration(*runMs*1e6))
	d.update("last")
	for _, load := range loads {
		lines = append(lines, load)
	}
	return lines
}

func (d *driver) measureFailover(first int, electMs float64) result {
	d.stop(first)
	defer d.start(first)
	begun := time.Now()
	d.update("last")
	return result{"electMs": electMs, "failoverMs": msSince(begun)}
}

// finish stops the cluster and checks that all nodes have applied every command in the same order.
func (d *driver) finish() (leaderChanged bool) {
	d.caughtUp.Wait()
	for id, commands := range d.applied {
		d.stop(id)
		if !reflect.DeepEqual(commands, d.applied[0]) {
			log.Fatal("the nodes applied different commands")
		}
	}
	distinct, expected := map[string]bool{}, 0
	for _, command := range d.applied[0] {
		distinct[command] = true
	}
	for _, count := range d.sent {
		expected += count
	}
	leaderChanged = distinct[noOp]
	delete(distinct, noOp)
	if len(distinct) != expected {
		log.Fatalf("%d commands were applied, not %d", len(distinct), expected)
	}
	return leaderChanged
}

func TestMain(*testing.M) {
	delayMs := flag.Float64("delay-ms", 0, "the time that a message takes")
	flag.Parse()

	// The program sees no arguments, as if it ran alone, and its own output must not mix with the results.
	os.Args, os.Stdout = os.Args[:1], os.Stderr

	rand.Seed(time.Now().UnixNano()) // before Go 1.20, every run would draw the same timeouts
	d := &driver{applied: make([][]string, *nodeCount), ended: make([]bool, *nodeCount), sent: make([]int, *clients)}
	d.caughtUp.Add(*nodeCount)
	d.cluster = newCluster(*nodeCount, d.record)
	d.network = func(m message) {
		d.messages.Add(1)
		if !d.deliver(m) {
			d.drops.Add(1)
		}
	}
	if *delayMs > 0 {
		d.network = measure.Delayed(time.Duration(*delayMs*1e6), d.network)
	}
	started := time.Now()
	for id := range d.nodes {
		d.start(id)
	}
	var lines []any
	switch first := d.update("first"); *what {
	case "commits":
		lines = d.measureCommits()
	case "failover":
		lines = []any{d.measureFailover(first, msSince(started))}
	default:
		log.Fatalf("no measure %s: commits or failover", *what)
	}
	if d.finish() && *what == "commits" {
		lines = append(lines, result{"interrupted": "the leader changed"})
	}
	for _, line := range lines {
		json.NewEncoder(measure.Output).Encode(line)
	}
}
