//go:build etcd

package main

import (
	"fmt"
	"io"
	"log"
	"runtime"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// etcd's raft. Each node is a goroutine that owns a RawNode and drives it as its documentation recommends,
// which is the fastest way. Messages travel over channels, and the log is in memory (etcd_log.go).
//
// The library leaves batching to its user. This one batches as src/raft/node/batching.ts says, so that a commit takes
// as many messages as in the TypeScript Rafts.

const (
	tick          = 10 * time.Millisecond
	inboxCapacity = 4096
)

func init() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	newCluster = func(s settings) cluster { return newEtcdCluster(s) }
}

type answer struct {
	value uint64
	err   error
}

type proposal struct {
	client  int
	command []byte
}

type etcdNode struct {
	id        uint64
	cluster   *etcdCluster
	raw       *raft.RawNode
	storage   *etcdLog
	ledger    *ledger
	confState raftpb.ConfState
	applied   uint64
	snapshot  uint64
	inbox     chan *raftpb.Message
	proposals chan proposal
	stopping  chan struct{}
	leads     atomic.Bool
	// Commands of this turn.
	proposed []raftpb.Entry
	// By follower: an append without entries, which only tells the commit index. The next batch may make it needless.
	notices []*raftpb.Message
	// The number of clients that got their result since the last batch.
	answered int
	// By client: whether its command was proposed here and has no result yet.
	waiting []bool
}

type etcdCluster struct {
	settings settings
	nodes    []*etcdNode
	leader   atomic.Pointer[etcdNode]
	answers  []chan answer
	counted  traffic
}

func newEtcdCluster(s settings) *etcdCluster {
	c := &etcdCluster{settings: s}
	for i := 0; i < s.clients; i++ {
		c.answers = append(c.answers, make(chan answer, 1))
	}
	return c
}

func (c *etcdCluster) start() error {
	if err := c.createNodes(); err != nil {
		return err
	}
	for _, node := range c.nodes {
		go node.run()
	}
	return c.awaitLeader()
}

func (c *etcdCluster) createNodes() error {
	var peers []raft.Peer
	for id := 1; id <= c.settings.nodes; id++ {
		peers = append(peers, raft.Peer{ID: uint64(id)})
	}
	for _, peer := range peers {
		node, err := c.newNode(peer.ID, peers)
		if err != nil {
			return err
		}
		c.nodes = append(c.nodes, node)
	}
	return nil
}

func (c *etcdCluster) newNode(id uint64, peers []raft.Peer) (*etcdNode, error) {
	storage := newEtcdLog()
	maxSize := uint64(1 << 20)
	if !c.settings.batching {
		maxSize = 0 // one entry a message
	}
	raw, err := raft.NewRawNode(&raft.Config{
		ID:                       id,
		ElectionTick:             int(c.settings.electionTimeout / tick),
		HeartbeatTick:            int(c.settings.heartbeat.Round(tick) / tick),
		Storage:                  storage,
		MaxSizePerMsg:            maxSize,
		MaxCommittedSizePerReady: allCommitted,
		MaxInflightMsgs:          256,
		CheckQuorum:              true,
		PreVote:                  true,
	})
	if err != nil {
		return nil, err
	}
	if err := raw.Bootstrap(peers); err != nil {
		return nil, err
	}
	return &etcdNode{
		id:        id,
		cluster:   c,
		raw:       raw,
		storage:   storage,
		ledger:    newLedger(c.settings.clients),
		inbox:     make(chan *raftpb.Message, inboxCapacity),
		proposals: make(chan proposal, c.settings.clients),
		stopping:  make(chan struct{}),
		notices:   make([]*raftpb.Message, c.settings.nodes),
		waiting:   make([]bool, c.settings.clients),
	}, nil
}

func (n *etcdNode) run() {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for {
		select {
		case <-n.stopping:
			return
		case <-ticker.C:
			n.raw.Tick()
		case message := <-n.inbox:
			n.step(message)
		case p := <-n.proposals:
			n.propose(p)
		}
		if n.cluster.settings.batching {
			n.gather()
		}
		n.finishTurn()
	}
}

func (n *etcdNode) finishTurn() {
	n.enter()
	n.carryOutAll()
	n.sendNotices()
}

// gather completes a batch: it handles all messages that arrive, and lets the clients that are ready propose.
func (n *etcdNode) gather() {
	for {
		// This goroutine is the only receiver, so it needs no select.
		for len(n.inbox) > 0 {
			// A follower stores each append at once, or the library would regrow its array of unstored entries.
			if !n.leads.Load() {
				n.carryOutAll()
			}
			n.step(<-n.inbox)
		}
		n.carryOutAll()
		if len(n.proposed) == 0 && n.answered == 0 {
			return
		}
		n.awaitClients()
		for len(n.proposed) < largestBatch && len(n.proposals) > 0 {
			n.propose(<-n.proposals)
		}
		if len(n.inbox) == 0 || len(n.proposed) == largestBatch {
			return
		}
	}
}

// awaitClients yields until the clients that were just answered have proposed again, or no more do. One Gosched is
// not enough, since it returns after 61 goroutines at most, and may return before any has run.
func (n *etcdNode) awaitClients() {
	wanted := largestBatch - len(n.proposed)
	if len(n.proposed) == 0 && n.answered < wanted {
		wanted = n.answered
	}
	n.answered = 0
	for idle := 0; idle < 2 && len(n.proposals) < wanted; idle++ {
		before := len(n.proposals)
		runtime.Gosched()
		if len(n.proposals) > before {
			idle = -1
		}
	}
}

func (n *etcdNode) carryOutAll() {
	for n.raw.HasReady() {
		n.carryOut(n.raw.Ready())
	}
}

// A refused message is dropped, since messages may be lost anyway.
func (n *etcdNode) step(message *raftpb.Message) { _ = n.raw.Step(*message) }

// propose collects a command. All commands of a turn are proposed together as several entries, since the
// library would otherwise send each separately.
func (n *etcdNode) propose(p proposal) {
	if !n.leads.Load() {
		n.cluster.answers[p.client] <- answer{err: errLeaderLost}
		return
	}
	n.proposed = append(n.proposed, raftpb.Entry{Data: p.command})
	n.waiting[p.client] = true
}

func (n *etcdNode) enter() {
	if len(n.proposed) == 0 {
		return
	}
	err := n.raw.Step(raftpb.Message{Type: raftpb.MsgProp, From: n.id, Entries: n.proposed})
	if err != nil {
		for _, entry := range n.proposed {
			client := clientOf(entry.Data)
			n.waiting[client] = false
			n.cluster.answers[client] <- answer{err: err}
		}
	}
	n.proposed = n.proposed[:0] // the log has copied them
}

func (n *etcdNode) carryOut(ready raft.Ready) {
	if ready.SoftState != nil {
		n.leads.Store(ready.SoftState.RaftState == raft.StateLeader)
		if n.leads.Load() {
			n.cluster.leader.Store(n)
		} else {
			n.giveUp()
		}
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		n.storage.hardState = ready.HardState
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		n.restore(ready.Snapshot)
	}
	n.storage.append(ready.Entries)
	for i := range ready.Messages {
		n.send(&ready.Messages[i])
	}
	n.ledger.mutex.Lock()
	for i := range ready.CommittedEntries {
		n.apply(&ready.CommittedEntries[i])
	}
	n.ledger.mutex.Unlock()
	n.raw.Advance(ready)
	n.compact()
}

// giveUp fails all pending commands, because their outcome will not be known.
func (n *etcdNode) giveUp() {
	for client, waits := range n.waiting {
		if waits {
			n.waiting[client] = false
			n.cluster.answers[client] <- answer{err: errLeaderLost}
		}
	}
}

func (n *etcdNode) send(message *raftpb.Message) {
	if message.Type == raftpb.MsgApp && n.cluster.settings.batching {
		if len(message.Entries) == 0 {
			n.notices[message.To-1] = message
			return
		}
		n.notices[message.To-1] = nil
	}
	n.transmit(message)
}

func (n *etcdNode) sendNotices() {
	for i, notice := range n.notices {
		if notice != nil {
			n.notices[i] = nil
			n.transmit(notice)
		}
	}
}

func (n *etcdNode) transmit(message *raftpb.Message) {
	n.cluster.counted.add(message.Size)
	select {
	case n.cluster.nodes[message.To-1].inbox <- message:
	default:
		atomic.AddUint64(&n.cluster.counted.drops, 1)
		n.raw.ReportUnreachable(message.To)
	}
}

func (n *etcdNode) apply(entry *raftpb.Entry) {
	n.applied = entry.Index
	if entry.Type == raftpb.EntryConfChange {
		var change raftpb.ConfChange
		must(change.Unmarshal(entry.Data))
		n.confState = *n.raw.ApplyConfChange(change)
		return
	}
	if len(entry.Data) == 0 {
		return
	}
	value := n.ledger.applyLocked(entry.Data)
	client := clientOf(entry.Data)
	if !n.waiting[client] {
		return
	}
	n.waiting[client] = false
	n.answered++
	n.cluster.answers[client] <- answer{value: value}
}

func (n *etcdNode) restore(snapshot raftpb.Snapshot) {
	n.storage.restore(snapshot)
	n.ledger.restore(snapshot.Data)
	n.confState = snapshot.Metadata.ConfState
	n.applied = snapshot.Metadata.Index
	n.snapshot = n.applied
}

func (n *etcdNode) compact() {
	if n.applied-n.snapshot < uint64(n.cluster.settings.snapshotEvery) {
		return
	}
	n.storage.compact(n.applied, n.confState, n.ledger.capture())
	n.snapshot = n.applied
}

func (c *etcdCluster) propose(client int, command []byte) (uint64, error) {
	c.leader.Load().proposals <- proposal{client, command}
	a := <-c.answers[client]
	return a.value, a.err
}

func (c *etcdCluster) stopLeader() {
	leader := c.leader.Load()
	close(leader.stopping)
	leader.leads.Store(false)
	for i, node := range c.nodes {
		if node == leader {
			// A substitute whose inbox nobody reads.
			c.nodes[i] = &etcdNode{inbox: make(chan *raftpb.Message)}
		}
	}
}

func (c *etcdCluster) awaitLeader() error {
	for deadline := time.Now().Add(waitTimeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if leader := c.leader.Load(); leader != nil && leader.leads.Load() {
			return nil
		}
	}
	return fmt.Errorf("no leader within %v", waitTimeout)
}

func (c *etcdCluster) ledgers() []*ledger {
	var ledgers []*ledger
	for _, node := range c.nodes {
		if node.raw != nil {
			ledgers = append(ledgers, node.ledger)
		}
	}
	return ledgers
}

func (c *etcdCluster) traffic() *traffic { return &c.counted }

func must(err error) {
	if err != nil {
		panic(err)
	}
}
