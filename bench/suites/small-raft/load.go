// Package smallraft is the load driver for a small Raft in Go. go.ts joins it to a program through adapter.go; README.md
// has the options and the method.
package smallraft

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"goroutine-kit/bench/harness/measure"
)

// The program may define flags of the same names.
var flags = flag.NewFlagSet("load", flag.ExitOnError)

var (
	what      = flags.String("measure", "commits", "commits or failover")
	nodeCount = flags.Int("nodes", 3, "the number of nodes")
	clients   = flags.Int("clients", 16, "the number of clients")
	delayMs   = flags.Float64("delay-ms", 0, "the time that a message takes")
	isQueued  = flags.Bool("queued", false, "deliver through a queue for each node, unless there is a delay")
	warmMs    = flags.Float64("warm-ms", 250, "the duration of the warm-up")
	runMs     = flags.Float64("run-ms", 500, "the duration of the measurement")
	osThreads = flags.Bool("os-threads", false, "lock each node and each client to a thread of the operating system")
)

// This runs before any code of the program, which sees no arguments, as if it ran alone. Its own output must not mix with
// the results.
func init() {
	flags.Parse(os.Args[1:])
	os.Args, os.Stdout = os.Args[:1], os.Stderr
}

// The program may silence or redirect the standard logger.
var failure = log.New(os.Stderr, "", 0)

// A Cluster is the part of a program that the driver calls.
type Cluster struct {
	Start, Stop func(id int)
	Update      func(command string) int
	Value       any // the program's own cluster
}

// NewCluster is set while the program's package is initialized.
var NewCluster func(size int, apply func(id, index int, command string)) Cluster

var messages, drops atomic.Uint64

// Network returns the network of a cluster, which counts its messages and delays or queues them if asked to.
func Network[Message any](deliver func(Message) bool, receiver func(Message) int) func(Message) {
	network := func(m Message) {
		messages.Add(1)
		if !deliver(m) {
			drops.Add(1)
		}
	}
	if *delayMs > 0 {
		return measure.Delayed(time.Duration(*delayMs*1e6), network)
	}
	if *isQueued {
		return measure.Queued(*nodeCount, receiver, network)
	}
	return network
}

type result map[string]any

type driver struct {
	Cluster
	applied  [][]string // by node, the commands between "first" and "last"
	ended    []bool
	caughtUp sync.WaitGroup
	sent     []int // by client
	// The indexes of "first" and "last" in the log of node 0.
	firstIndex, lastIndex int
	indexes               []int       // by node, the index that it applied last
	hasReapplied          atomic.Bool // set once a node's index has failed to increase
}

func (d *driver) record(id, index int, command string) {
	if index <= d.indexes[id] {
		d.hasReapplied.Store(true)
	}
	d.indexes[id] = index
	switch {
	case d.ended[id]:
	case command == "first":
		d.applied[id] = nil
		if id == 0 {
			d.firstIndex = index
		}
		if *osThreads {
			runtime.LockOSThread() // a node applies commands on the goroutine that receives its messages
		}
	case command == "last":
		d.ended[id] = true
		if id == 0 {
			d.lastIndex = index
		}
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
			d.Update(strconv.Itoa(client) + " " + strconv.Itoa(sequence))
			return nil
		},
		Traffic: func() (uint64, uint64) { return messages.Load(), drops.Load() },
	}
	loads, _ := loaded.FollowOrders(time.Duration(*warmMs*1e6), time.Duration(*runMs*1e6))
	d.Update("last")
	for _, load := range loads {
		lines = append(lines, load)
	}
	return lines
}

func (d *driver) measureFailover(first int, electMs float64) result {
	d.Stop(first)
	d.indexes[first] = 0
	defer d.Start(first)
	begun := time.Now()
	d.Update("last")
	return result{"electMs": electMs, "failoverMs": msSince(begun)}
}

// ordered returns the clients' commands among those that a node has applied, each only once, since a node may or may not
// apply a retried command again. Any other command is a no-op.
func (d *driver) ordered(applied []string) (commands []string, hasNoOp bool) {
	counts := make([]int, len(d.sent))
	for _, command := range applied {
		left, right, _ := strings.Cut(command, " ")
		client, err := strconv.Atoi(left)
		sequence, _ := strconv.Atoi(right)
		if err != nil || client < 0 || client >= len(counts) || sequence < 1 {
			hasNoOp = true
		} else if sequence == counts[client]+1 {
			counts[client]++
			commands = append(commands, command)
		}
	}
	return commands, hasNoOp
}

// hadOneTerm reports whether one leader appended both "first" and "last". The nodes must have stopped. It uses
// reflection so that a program without the contract's disks still compiles, and reports false for such a program.
func (d *driver) hadOneTerm() (isSame bool) {
	defer func() { _ = recover() }()
	field := func(of reflect.Value, name string) reflect.Value { return reflect.Indirect(of).FieldByName(name) }
	entries := field(field(reflect.ValueOf(d.Value), "disks").Index(0), "log")
	termAt := func(index int) int64 {
		return field(entries.Index(index), "term").Convert(reflect.TypeOf(int64(0))).Int()
	}
	return termAt(d.firstIndex) == termAt(d.lastIndex)
}

// reject ends the process because its results are wrong. The line on the output tells this from a crash.
func reject(reason string) {
	json.NewEncoder(measure.Output).Encode(result{"wrong": reason})
	failure.Fatal(reason)
}

// finish stops the cluster and checks that all nodes have applied every command in the same order.
func (d *driver) finish() (leaderChanged bool) {
	d.caughtUp.Wait()
	for id := range d.applied {
		d.Stop(id)
	}
	first, _ := d.ordered(d.applied[0])
	for _, applied := range d.applied {
		commands, hasNoOp := d.ordered(applied)
		// A retried command has a new index. Without one, a repeat is an entry applied twice, and must not be overlooked.
		if !reflect.DeepEqual(commands, first) || d.hasReapplied.Load() && !reflect.DeepEqual(applied, d.applied[0]) {
			reject("the nodes applied different commands")
		}
		leaderChanged = leaderChanged || hasNoOp
	}
	expected := 0
	for _, count := range d.sent {
		expected += count
	}
	if len(first) != expected {
		reject(fmt.Sprintf("%d commands were applied, not %d", len(first), expected))
	}
	return leaderChanged && !d.hadOneTerm()
}

// Run measures the program and prints the results.
func Run() {
	rand.Seed(time.Now().UnixNano()) // before Go 1.20, every run would draw the same timeouts
	d := &driver{applied: make([][]string, *nodeCount), ended: make([]bool, *nodeCount), sent: make([]int, *clients)}
	d.indexes = make([]int, *nodeCount)
	d.caughtUp.Add(*nodeCount)
	d.Cluster = NewCluster(*nodeCount, d.record)
	started := time.Now()
	for id := range d.applied {
		d.Start(id)
	}
	var lines []any
	switch first := d.Update("first"); *what {
	case "commits":
		lines = d.measureCommits()
	case "failover":
		lines = []any{d.measureFailover(first, msSince(started))}
	default:
		failure.Fatalf("no measure %s: commits or failover", *what)
	}
	if d.finish() && *what == "commits" {
		lines = append(lines, result{"interrupted": "the leader changed"})
	}
	for _, line := range lines {
		json.NewEncoder(measure.Output).Encode(line)
	}
}
