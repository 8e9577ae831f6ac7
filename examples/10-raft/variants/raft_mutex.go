// The small Raft in Go, in Python's idiom. A node is state
// under one mutex. Its two goroutines lock it for each
// message and each timeout. Clients lock it too, to append
// their command, and then wait for a reply.
//
// From onTimeout on, this file is the same as raft.go.
package main

import (
	"fmt"
	"math/rand"
	"runtime"
	"sort"
	"sync"
	"sync/atomic"
	"time"
)

const (
	minTimeout    = 150 * time.Millisecond
	heartbeat     = 50 * time.Millisecond
	clientTimeout = 300 * time.Millisecond
	retry         = 10 * time.Millisecond
	maxEntries    = 16 // in one message
	inboxSize     = 1024
	noOp, nobody  = "", -1
)

type entry struct {
	term    int
	command string
}

// The state that survives a restart. A real node would
// flush each change before it sends its next message.
type disk struct {
	term, votedFor int
	log            []entry // real entries start at 1
}

type message struct {
	from, to, term int
	body           any // one of the next four types
}

type requestVote struct{ lastIndex, lastTerm int }
type voteReply struct{ granted bool }

type appendEntries struct {
	prevIndex, prevTerm, commitIndex int
	entries                          []entry
}

type appendReply struct {
	success bool
	index   int // the leader continues after this entry
}

// A leader's view of another node's log.
type peer struct{ id, nextIndex, matchIndex int }

const follower, candidate, leader = 0, 1, 2

func electionTimeout() time.Duration {
	return minTimeout + time.Duration(rand.Int63n(int64(minTimeout)))
}

// Unlike time.Now, this reads only one clock.
func monotonic() time.Duration { return time.Since(origin) }

var origin = time.Now()

type node struct {
	id           int
	cluster      *cluster
	inbox        chan message  // Go's queue
	timerChanged chan struct{} // since sync.Cond has no timeout
	running      sync.WaitGroup

	// The mutex guards the rest.
	mutex sync.Mutex
	*disk
	peers             map[int]*peer
	votes             map[int]bool
	waiting           map[int]chan bool // clients by log index
	timeout, deadline time.Duration
	stopping          bool
	role, commitIndex int
}

func newNode(id int, d *disk, c *cluster) *node {
	n := &node{
		id: id, disk: d, cluster: c, timeout: electionTimeout(),
		inbox: make(chan message, inboxSize), timerChanged: make(chan struct{}, 1),
		peers: map[int]*peer{}, waiting: map[int]chan bool{},
	}
	n.deadline = monotonic() + n.timeout
	n.running.Add(2)
	for other := range c.disks {
		n.peers[other] = &peer{id: other}
	}
	delete(n.peers, id)
	return n
}

func (n *node) stop() {
	n.mutex.Lock()
	n.stopping = true
	n.becomeFollower()
	n.mutex.Unlock()
	n.wakeTimer()
	n.deliver(message{}) // wakes the receiving goroutine
	n.running.Wait()
}

// The sender holds its own mutex. If it locked this node's
// too, two nodes could wait for each other forever.
func (n *node) deliver(m message) bool {
	select {
	case n.inbox <- m:
		return true
	default:
		return false // lost if the inbox is full
	}
}

func (n *node) run() {
	defer n.running.Done()
	go n.keepTime()
	for m := range n.inbox {
		n.mutex.Lock()
		if n.stopping {
			n.mutex.Unlock()
			return
		}
		n.onMessage(m)
		n.mutex.Unlock()
		if len(n.inbox) == 0 {
			runtime.Gosched() // or on one core, two nodes starve the third
		}
	}
}

func (n *node) keepTime() {
	defer n.running.Done()
	n.mutex.Lock()
	defer n.mutex.Unlock()
	for !n.stopping {
		left := n.deadline - monotonic()
		if left <= 0 {
			n.onTimeout()
			continue
		}
		n.mutex.Unlock()
		select {
		case <-time.After(left):
		case <-n.timerChanged:
		}
		n.mutex.Lock()
	}
}

func (n *node) wakeTimer() {
	select {
	case n.timerChanged <- struct{}{}:
	default:
	}
}

func (n *node) resetTimer(d time.Duration) {
	deadline := monotonic() + d
	// keepTime finds a later deadline by itself.
	if deadline < n.deadline {
		n.wakeTimer()
	}
	n.deadline = deadline
}

// Waits for the command to commit. After false, it may
// still commit later, or never.
func (n *node) propose(command string) bool {
	committed := make(chan bool, 1)
	n.mutex.Lock()
	if n.role != leader {
		n.mutex.Unlock()
		return false
	}
	n.waiting[n.lastIndex()+1] = committed
	n.append(command)
	n.mutex.Unlock()

	timeout := time.NewTimer(clientTimeout)
	defer timeout.Stop()
	select {
	case ok := <-committed:
		return ok
	case <-timeout.C:
		return false
	}
}

// All methods of node from here on run with the mutex locked.

func (n *node) onTimeout() {
	if n.role != leader {
		n.becomeCandidate()
		return
	}
	for _, p := range n.peers {
		n.replicate(p)
	}
	n.resetTimer(heartbeat)
}

func (n *node) onMessage(m message) {
	if m.term > n.term {
		n.term, n.votedFor = m.term, nobody
		n.becomeFollower()
	}
	if m.term < n.term {
		n.refuse(m.from, m.body)
		return
	}
	switch body := m.body.(type) {
	case requestVote:
		n.send(m.from, n.onRequestVote(m.from, body))
	case voteReply:
		n.onVoteReply(m.from, body)
	case appendEntries:
		n.send(m.from, n.onAppendEntries(body))
	case appendReply:
		n.onAppendReply(m.from, body)
	}
}

// A refusal tells the sender that its term is over (§5.1).
func (n *node) refuse(from int, body any) {
	switch body.(type) {
	case requestVote:
		n.send(from, voteReply{false})
	case appendEntries:
		n.send(from, appendReply{false, n.lastIndex()})
	}
}

func (n *node) becomeFollower() {
	if n.role == leader {
		n.resetTimer(n.timeout)
	}
	n.role = follower
	for index, client := range n.waiting {
		client <- false
		delete(n.waiting, index)
	}
}

func (n *node) becomeCandidate() {
	n.role, n.term, n.votedFor = candidate, n.term+1, n.id
	n.timeout = electionTimeout() // a new draw breaks a tie
	n.resetTimer(n.timeout)
	for id := range n.peers {
		n.send(id, requestVote{n.lastIndex(), n.termAt(n.lastIndex())})
	}
	n.votes = map[int]bool{}
	n.onVoteReply(n.id, voteReply{true})
}

func (n *node) becomeLeader() {
	n.role = leader
	for _, p := range n.peers {
		p.nextIndex, p.matchIndex = n.lastIndex()+1, 0
	}
	n.resetTimer(heartbeat)
	// Entries of earlier terms commit with this one (§8).
	n.append(noOp)
}

// One vote a term (§5.2), and none for a candidate whose
// log is behind: it may lack a committed entry (§5.4.1).
func (n *node) onRequestVote(from int, request requestVote) voteReply {
	lastTerm := n.termAt(n.lastIndex())
	upToDate := request.lastTerm > lastTerm ||
		request.lastTerm == lastTerm && request.lastIndex >= n.lastIndex()
	granted := (n.votedFor == nobody || n.votedFor == from) && upToDate
	if granted {
		n.votedFor = from
		n.resetTimer(n.timeout)
	}
	return voteReply{granted}
}

func (n *node) onVoteReply(from int, reply voteReply) {
	if n.role != candidate || !reply.granted {
		return
	}
	n.votes[from] = true
	if len(n.votes) >= n.cluster.majority {
		n.becomeLeader()
	}
}

func (n *node) append(command string) {
	n.log = append(n.log, entry{n.term, command})
	for _, p := range n.peers {
		n.replicate(p)
	}
	n.advanceCommit()
}

// Sends the next entries, or none as a heartbeat. If they
// are lost, the peer refuses the message after them.
func (n *node) replicate(p *peer) {
	entries := make([]entry, min(len(n.log)-p.nextIndex, maxEntries))
	copy(entries, n.log[p.nextIndex:]) // a slice would share the log
	prev := p.nextIndex - 1
	n.send(p.id, appendEntries{prev, n.termAt(prev), n.commitIndex, entries})
	p.nextIndex += len(entries)
}

func (n *node) onAppendEntries(request appendEntries) appendReply {
	n.becomeFollower()
	n.resetTimer(n.timeout)
	index := request.prevIndex
	if index > n.lastIndex() {
		return appendReply{false, n.lastIndex()}
	}
	if n.termAt(index) != request.prevTerm {
		// Go back by one message. Committed entries never differ.
		return appendReply{false, index - min(maxEntries, index-n.commitIndex)}
	}
	for _, e := range request.entries {
		index++
		// Only a conflict cuts the log; a late copy must not (§5.3).
		if index > n.lastIndex() || n.termAt(index) != e.term {
			n.log = append(n.log[:index], e)
		}
	}
	n.commit(min(request.commitIndex, index))
	return appendReply{true, index}
}

func (n *node) onAppendReply(from int, reply appendReply) {
	if n.role != leader {
		return
	}
	p := n.peers[from]
	if !reply.success {
		p.nextIndex = min(reply.index, n.lastIndex()) + 1
	} else if reply.index > p.matchIndex {
		p.matchIndex = reply.index
		n.advanceCommit()
	}
	if p.nextIndex <= n.lastIndex() {
		n.replicate(p)
	}
}

func (n *node) advanceCommit() {
	stored := []int{n.lastIndex()}
	for _, p := range n.peers {
		stored = append(stored, p.matchIndex)
	}
	sort.Ints(stored)
	index := stored[len(stored)-n.cluster.majority]
	// An entry of an earlier term can be overwritten even
	// though a majority has it (§5.4.2, Figure 8).
	if n.termAt(index) == n.term {
		n.commit(index)
	}
}

func (n *node) commit(upTo int) {
	for n.commitIndex < upTo {
		n.commitIndex++
		n.cluster.apply(n.id, n.commitIndex, n.log[n.commitIndex].command)
		if client, ok := n.waiting[n.commitIndex]; ok {
			client <- true
			delete(n.waiting, n.commitIndex)
		}
	}
}

func (n *node) send(to int, body any) {
	n.cluster.network(message{n.id, to, n.term, body})
}

func (n *node) lastIndex() int       { return len(n.log) - 1 }
func (n *node) termAt(index int) int { return n.log[index].term }

func min(a, b int) int { // built in from Go 1.21
	if a < b {
		return a
	}
	return b
}

// The state machine. Each node calls it in log order, and
// from index 1 again after a restart.
type applyFunc func(id, index int, command string)

type cluster struct {
	disks    []*disk
	majority int
	apply    applyFunc
	nodes    []atomic.Pointer[node]
	running  []atomic.Bool
	network  func(message) // replace it to lose, delay or repeat messages
	leader   atomic.Int64  // a guess
}

func newCluster(size int, apply applyFunc) *cluster {
	c := &cluster{majority: size/2 + 1, apply: apply}
	c.nodes, c.running = make([]atomic.Pointer[node], size), make([]atomic.Bool, size)
	c.network = func(m message) { c.deliver(m) }
	for range c.nodes {
		c.disks = append(c.disks, &disk{votedFor: nobody, log: []entry{{}}})
	}
	return c
}

func (c *cluster) start(id int) {
	if !c.running[id].Load() {
		c.nodes[id].Store(newNode(id, c.disks[id], c))
		c.running[id].Store(true)
		go c.nodes[id].Load().run()
	}
}

func (c *cluster) stop(id int) {
	if c.running[id].Swap(false) {
		c.nodes[id].Load().stop()
	}
}

// Returns false if the message is lost.
func (c *cluster) deliver(m message) bool {
	return c.running[m.to].Load() && c.nodes[m.to].Load().deliver(m)
}

// Tries node after node, and returns the one that commits
// the command. A retry can commit it a second time.
func (c *cluster) update(command string) int {
	for id := int(c.leader.Load()); ; id = (id + 1) % len(c.nodes) {
		if n := c.nodes[id].Load(); n != nil && n.propose(command) {
			c.leader.Store(int64(id))
			return id
		}
		time.Sleep(retry)
	}
}

func main() {
	type report struct {
		id, term int
		status   string
	}
	applied := make(chan report, 64)
	var c *cluster
	c = newCluster(3, func(id, _ int, status string) {
		applied <- report{id, c.disks[id].term, status}
	})
	var statuses [3]string
	// Prints and returns the next node to reach the status.
	showNext := func(verb, status string) int {
		for {
			if r := <-applied; r.status == status && statuses[r.id] != status {
				statuses[r.id] = status
				fmt.Printf("term %d: node %d %s %s\n", r.term, r.id, verb, status)
				return r.id
			}
		}
	}

	for id := range statuses {
		c.start(id)
	}
	fmt.Println("three nodes start")
	fmt.Println("a client sets the status to green")
	c.update("green")
	// The first node to apply an entry is always the leader.
	first := showNext("leads and commits", "green")
	showNext("applies", "green")
	showNext("applies", "green")

	c.stop(first)
	fmt.Println("node", first, "stops")
	fmt.Println("a client sets the status to red")
	c.update("red")
	showNext("leads and commits", "red")
	showNext("applies", "red")

	c.start(first)
	fmt.Println("node", first, "restarts")
	showNext("catches up to", "red")
	for id := range statuses {
		c.stop(id)
	}
	fmt.Println("all nodes have stopped")
}
