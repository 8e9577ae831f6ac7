// A node is one goroutine that owns its state. One select
// waits for messages, the timer and the stop signal.
package main

import (
	"fmt"
	"math/rand"
	"sync"
	"time"
)

const (
	nodeCount       = 5
	majority        = 3
	electionTimeout = 100 * time.Millisecond
	heartbeatEvery  = 20 * time.Millisecond
	bufferSize      = 64
)

type message struct {
	kind string
	term int
	from *node
}

type leadership struct {
	term   int
	leader *node
	voters map[*node]bool // safe to share: each election has its own
}

func randomTimeout() time.Duration {
	return electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout)))
}

type node struct {
	peers    []*node
	elected  chan<- leadership
	inbox    chan message
	stopping chan struct{}
	running  sync.WaitGroup

	// Only the node's goroutine touches these.
	voters   map[*node]bool
	role     string
	term     int
	votedFor *node
	timeout  <-chan time.Time
}

func newNode(elected chan<- leadership) *node {
	return &node{
		elected:  elected,
		inbox:    make(chan message, bufferSize),
		stopping: make(chan struct{}),
		role:     "follower",
		timeout:  time.After(randomTimeout()),
	}
}

func (n *node) start() {
	n.running.Go(n.run)
}

func (n *node) stop() {
	close(n.stopping)
	n.running.Wait()
}

func (n *node) run() {
	for {
		select {
		case m := <-n.inbox:
			n.onMessage(m)
		case <-n.timeout:
			n.onTimeout()
		case <-n.stopping:
			return
		}
	}
}

func (n *node) resetTimer(d time.Duration) {
	n.timeout = time.After(d)
}

func (n *node) send(to *node, kind string) {
	trySend(to.inbox, message{kind, n.term, n})
}

func (n *node) announce() {
	trySend(n.elected, leadership{n.term, n, n.voters})
}

func trySend[T any](channel chan<- T, value T) {
	select {
	case channel <- value:
	default:
	}
}

func (n *node) onTimeout() {
	if n.role == "leader" {
		n.sendHeartbeats()
	} else {
		n.becomeCandidate()
	}
}

func (n *node) becomeCandidate() {
	n.role = "candidate"
	n.term++
	n.votedFor = n
	n.voters = map[*node]bool{}
	n.resetTimer(randomTimeout())
	for _, peer := range n.peers {
		n.send(peer, "vote request")
	}
	n.onVote(n)
}

func (n *node) onMessage(m message) {
	if m.term < n.term {
		return
	}
	if m.term > n.term {
		n.term = m.term
		n.votedFor = nil
		n.becomeFollower()
	}
	switch m.kind {
	case "heartbeat":
		n.becomeFollower()
	case "vote request":
		n.onVoteRequest(m.from)
	case "vote":
		n.onVote(m.from)
	}
}

func (n *node) becomeFollower() {
	n.role = "follower"
	n.resetTimer(randomTimeout())
}

func (n *node) onVoteRequest(from *node) {
	if n.votedFor != nil {
		return
	}
	n.votedFor = from
	n.send(from, "vote")
}

func (n *node) onVote(from *node) {
	if n.role != "candidate" {
		return
	}
	n.voters[from] = true
	if len(n.voters) >= majority {
		n.becomeLeader()
	}
}

func (n *node) becomeLeader() {
	n.role = "leader"
	n.sendHeartbeats()
	n.announce()
}

func (n *node) sendHeartbeats() {
	for _, peer := range n.peers {
		n.send(peer, "heartbeat")
	}
	n.resetTimer(heartbeatEvery)
}

func show(won leadership, ids map[*node]int) {
	say := func(n *node, what string) {
		fmt.Printf("term %d: node %d %s\n", won.term, ids[n], what)
	}
	say(won.leader, "asks for votes")
	for voter := range won.voters {
		if voter != won.leader {
			say(voter, "votes for it")
		}
	}
	say(won.leader, fmt.Sprintf("leads with %d of %d votes", len(won.voters), nodeCount))
}

func main() {
	elected := make(chan leadership, bufferSize)
	nodes := make([]*node, nodeCount)
	ids := map[*node]int{}
	for i := range nodes {
		nodes[i] = newNode(elected)
		ids[nodes[i]] = i
	}
	for _, n := range nodes {
		for _, peer := range nodes {
			if peer != n {
				n.peers = append(n.peers, peer)
			}
		}
		n.start()
	}
	fmt.Println("five nodes start")

	first := <-elected
	show(first, ids)
	first.leader.stop()
	fmt.Println("node", ids[first.leader], "stops")

	next := first
	for next.leader == first.leader || next.term <= first.term {
		next = <-elected
	}
	show(next, ids)

	for _, n := range first.leader.peers {
		n.stop()
	}
	fmt.Println("all nodes have stopped")
}
