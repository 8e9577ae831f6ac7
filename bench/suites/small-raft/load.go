//go:build ignore

// The load driver for examples/27-raft/raft.go. go.ts builds the two files as one package; README.md has the
// options and the method.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"reflect"
	"sort"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const turns = 10

var (
	shares    = []float64{0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1}
	measure   = flag.String("measure", "commits", "commits or failover")
	nodeCount = flag.Int("nodes", 3, "the number of nodes")
	clients   = flag.Int("clients", 16, "the number of clients")
	warmMs    = flag.Float64("warm-ms", 250, "the duration of the warm-up")
	runMs     = flag.Float64("run-ms", 500, "the duration of the measurement")
)

type result map[string]any

type driver struct {
	*cluster
	applied  [][]string // by node, the commands between "first" and "last"
	ended    []bool
	caughtUp sync.WaitGroup
	sent     []int // by client
	messages atomic.Int64
}

func (d *driver) record(id, _ int, command string) {
	switch {
	case d.ended[id]:
	case command == "first":
		d.applied[id] = nil
	case command == "last":
		d.ended[id] = true
		d.caughtUp.Done()
	default:
		d.applied[id] = append(d.applied[id], command)
	}
}

// load runs all clients for the duration, and returns the latency of each command by client.
func (d *driver) load(durationMs float64) [][]float64 {
	end := time.Now().Add(time.Duration(durationMs * 1e6))
	latencies := make([][]float64, *clients)
	var running sync.WaitGroup
	for client := range d.sent {
		running.Add(1)
		go func(client int) {
			defer running.Done()
			for now := time.Now(); latencies[client] == nil || now.Before(end); d.sent[client]++ {
				begun := now
				d.update(strconv.Itoa(client) + " " + strconv.Itoa(d.sent[client]))
				now = time.Now()
				latencies[client] = append(latencies[client], now.Sub(begun).Seconds()*1e6)
			}
		}(client)
	}
	running.Wait()
	return latencies
}

func msSince(begun time.Time) float64 { return time.Since(begun).Seconds() * 1000 }

func (d *driver) measureCommits() result {
	d.load(*warmMs)
	var latencies, latencyUs []float64
	ms, counted := 0.0, int64(0)
	for i := 0; i < turns; i++ {
		if os.Getenv("IN_TURN") != "" {
			fmt.Println("turn")
			fmt.Scanln(new(string))
		}
		before, begun := d.messages.Load(), time.Now()
		byClient := d.load(*runMs / turns)
		ms += msSince(begun)
		counted += d.messages.Load() - before
		for _, own := range byClient {
			latencies = append(latencies, own...)
		}
	}
	d.update("last")
	commits := float64(len(latencies))
	sort.Float64s(latencies)
	for _, share := range shares {
		latencyUs = append(latencyUs, latencies[int(share*(commits-1))])
	}
	return result{"commits": commits, "commitsASecond": commits / ms * 1000, "latencyUs": latencyUs, "messages": counted}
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
	flag.Parse()
	rand.Seed(time.Now().UnixNano()) // before Go 1.20, every run would draw the same timeouts
	d := &driver{applied: make([][]string, *nodeCount), ended: make([]bool, *nodeCount), sent: make([]int, *clients)}
	d.caughtUp.Add(*nodeCount)
	d.cluster = newCluster(*nodeCount, d.record)
	d.network = func(m message) {
		d.messages.Add(1)
		d.deliver(m)
	}
	started := time.Now()
	for id := range d.nodes {
		d.start(id)
	}
	var line result
	switch first := d.update("first"); *measure {
	case "commits":
		line = d.measureCommits()
	case "failover":
		line = d.measureFailover(first, msSince(started))
	default:
		log.Fatalf("no measure %s: commits or failover", *measure)
	}
	if d.finish() && *measure == "commits" {
		line = result{"interrupted": "the leader changed"}
	}
	json.NewEncoder(os.Stdout).Encode(line)
}
