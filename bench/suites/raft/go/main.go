// Command raft measures a cluster of another Raft library like bench/suites/raft/child.ts, and prints the same lines
// of JSON. The build tag selects the library: etcd, etcdserver or hashicorp.
//
//	raft -measure commits -nodes 3 -clients 256 -batching on -warm-ms 500 -run-ms 1000
//	raft -measure failover -nodes 3
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"
)

// The time limit for elections and commits.
const waitTimeout = 20 * time.Second

// The defaults of the TypeScript Rafts: maxTurnInputs, and limits.keptEntries.
const (
	largestBatch = 256
	keptEntries  = 1_024
)

// A cluster is the interface of a measured cluster.
type cluster interface {
	// start starts the nodes and returns once one of them leads and has committed something.
	start() error
	// propose has the cluster apply the client's command, and returns the result of the leader's ledger.
	propose(client int, command []byte) (uint64, error)
	// stopLeader stops the leader without notifying the others.
	stopLeader()
	// awaitLeader returns once a running node is the leader.
	awaitLeader() error
	// ledgers returns the state machines of the running nodes.
	ledgers() []*ledger
	traffic() *traffic
}

// The settings of a cluster.
type settings struct {
	nodes    int
	clients  int
	batching bool
	// The number of entries between two snapshots.
	snapshotEvery   int
	electionTimeout time.Duration
	heartbeat       time.Duration
	// The directory for the nodes' files. The caller removes it.
	folder string
}

// Set by the file with the selected build tag.
var newCluster func(settings) cluster

// Set only for etcd's raft, which can run in virtual time.
var measureLoss func() (any, error)

func main() {
	what := flag.String("measure", "commits", "commits, failover or, for etcd's raft, loss")
	nodes := flag.Int("nodes", 3, "the number of nodes")
	clients := flag.Int("clients", 256, "the number of clients, each with one pending command")
	batching := flag.String("batching", "on", "on or off")
	electionMs := flag.Int("election-ms", 400, "the election timeout in milliseconds")
	warmMs := flag.Int("warm-ms", 500, "the duration of the warm-up in milliseconds")
	runMs := flag.Int("run-ms", 1000, "the duration of the measurement in milliseconds")
	snapshotEvery := flag.Int("snapshot-every", 10_000, "the number of entries between two snapshots")
	folder := flag.String("folder", ".", "the directory for the nodes' files")
	flag.IntVar(&commandBytes, "command-bytes", 16, "the length of a command, at least 8")
	flag.StringVar(&allocation, "allocation", "slab", "the memory of a command: slab, or buffer or plain for make")
	flag.Parse()

	c := newCluster(settings{
		nodes:           *nodes,
		clients:         *clients,
		batching:        *batching == "on",
		snapshotEvery:   *snapshotEvery,
		electionTimeout: time.Duration(*electionMs) * time.Millisecond,
		heartbeat:       time.Duration(*electionMs) * time.Millisecond / 3,
		folder:          *folder,
	})
	lines, err := run(c, *what, *clients, *warmMs, *runMs)
	if errors.Is(err, errLeaderLost) {
		lines, err = []any{interruption{err.Error()}}, nil
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	for _, line := range lines {
		if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	os.Exit(0)
}

func run(c cluster, what string, clients, warmMs, runMs int) ([]any, error) {
	if what == "loss" && measureLoss != nil {
		line, err := measureLoss()
		return []any{line}, err
	}
	begun := time.Now()
	if err := c.start(); err != nil {
		return nil, err
	}
	electMs := milliseconds(time.Since(begun))
	switch what {
	case "commits":
		loads, err := measureCommits(c, clients, time.Duration(warmMs)*time.Millisecond, time.Duration(runMs)*time.Millisecond)
		lines := make([]any, len(loads))
		for i, load := range loads {
			lines[i] = load
		}
		return lines, err
	case "failover":
		failoverMs, err := measureFailover(c)
		return []any{failover{electMs, failoverMs}}, err
	}
	return nil, fmt.Errorf("no measure %s; there are commits and failover", what)
}

// The cluster lost its leader under load, so the measurement is void.
var errLeaderLost = errors.New("the node does not lead any more")

type interruption struct {
	Interrupted string `json:"interrupted"`
}

type failover struct {
	ElectMs    float64 `json:"electMs"`
	FailoverMs float64 `json:"failoverMs"`
}

// measureFailover stops the leader and waits until another has committed a command.
func measureFailover(c cluster) (float64, error) {
	if _, err := c.propose(0, commandOf(0, 1)); err != nil {
		return 0, err
	}
	begun := time.Now()
	c.stopLeader()
	if err := c.awaitLeader(); err != nil {
		return 0, err
	}
	if _, err := c.propose(0, commandOf(0, 2)); err != nil {
		return 0, err
	}
	return milliseconds(time.Since(begun)), settled(c.ledgers(), 2)
}

func milliseconds(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
