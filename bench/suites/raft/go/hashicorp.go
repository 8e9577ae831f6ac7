//go:build hashicorp

package main

import (
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-msgpack/codec"
	"github.com/hashicorp/raft"
)

// hashicorp's raft, with its own in-memory transport, and a log in an array (hashicorp_log.go). The library forms
// its batches itself, so its counts of messages differ from ours.

func init() {
	newCluster = func(s settings) cluster { return &hashicorpCluster{settings: s} }
}

type hashicorpNode struct {
	raft   *raft.Raft
	ledger *ledger
}

type hashicorpCluster struct {
	settings settings
	nodes    []*hashicorpNode
	leader   atomic.Pointer[hashicorpNode]
	counted  traffic
}

func (c *hashicorpCluster) start() error {
	var servers []raft.Server
	var transports []*raft.InmemTransport
	for i := 1; i <= c.settings.nodes; i++ {
		address, transport := raft.NewInmemTransportWithTimeout(
			raft.ServerAddress(fmt.Sprint("node-", i)), waitTimeout)
		servers = append(servers, raft.Server{ID: raft.ServerID(address), Address: address})
		transports = append(transports, transport)
	}
	for i, transport := range transports {
		for j, peer := range transports {
			if i != j {
				transport.Connect(servers[j].Address, peer)
			}
		}
	}
	for i, transport := range transports {
		node, err := c.newNode(servers[i].ID, transport, raft.Configuration{Servers: servers})
		if err != nil {
			return err
		}
		c.nodes = append(c.nodes, node)
	}
	return c.awaitLeader()
}

func (c *hashicorpCluster) newNode(id raft.ServerID, transport *raft.InmemTransport,
	members raft.Configuration) (*hashicorpNode, error) {
	config := raft.DefaultConfig()
	config.LocalID = id
	config.HeartbeatTimeout = c.settings.electionTimeout
	config.ElectionTimeout = c.settings.electionTimeout
	config.LeaderLeaseTimeout = c.settings.electionTimeout
	config.CommitTimeout = c.settings.electionTimeout / 3
	config.MaxAppendEntries = 1
	if c.settings.batching {
		config.MaxAppendEntries = largestBatch
	}
	config.SnapshotInterval = 10 * time.Millisecond // how often it looks at the threshold
	config.SnapshotThreshold = uint64(c.settings.snapshotEvery)
	// It does not keep entries for a follower that is behind, and would send it a snapshot.
	config.TrailingLogs = uint64(keptEntries + 2*c.settings.clients)
	config.LogOutput = io.Discard
	logs, store := &hashicorpLog{}, raft.NewInmemStore()
	snapshots := raft.NewInmemSnapshotStore()
	if err := raft.BootstrapCluster(config, logs, store, snapshots, transport, members); err != nil {
		return nil, err
	}
	l := newLedger(c.settings.clients)
	counting := &countingTransport{transport, &c.counted}
	node, err := raft.NewRaft(config, machine{l}, logs, store, snapshots, counting)
	return &hashicorpNode{node, l}, err
}

func (c *hashicorpCluster) propose(_ int, command []byte) (uint64, error) {
	future := c.leader.Load().raft.Apply(command, 0) // a timeout would cost a timer, which our callers do not pay
	switch err := future.Error(); err {
	case nil:
		return future.Response().(uint64), nil
	case raft.ErrNotLeader, raft.ErrLeadershipLost:
		return 0, errLeaderLost
	default:
		return 0, err
	}
}

func (c *hashicorpCluster) stopLeader() {
	leader := c.leader.Load()
	leader.raft.Shutdown()
	var rest []*hashicorpNode
	for _, node := range c.nodes {
		if node != leader {
			rest = append(rest, node)
		}
	}
	c.nodes = rest
}

func (c *hashicorpCluster) awaitLeader() error {
	for deadline := time.Now().Add(waitTimeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		for _, node := range c.nodes {
			if node.raft.State() == raft.Leader && node.raft.VerifyLeader().Error() == nil {
				c.leader.Store(node)
				return nil
			}
		}
	}
	return fmt.Errorf("no leader within %v", waitTimeout)
}

func (c *hashicorpCluster) ledgers() []*ledger {
	var ledgers []*ledger
	for _, node := range c.nodes {
		ledgers = append(ledgers, node.ledger)
	}
	return ledgers
}

func (c *hashicorpCluster) traffic() *traffic { return &c.counted }

// A machine adapts the ledger to the library, which applies commands in batches if possible.
type machine struct{ ledger *ledger }

func (m machine) Apply(log *raft.Log) interface{} { return m.ledger.apply(log.Data) }

func (m machine) ApplyBatch(logs []*raft.Log) []interface{} {
	answers := make([]interface{}, len(logs))
	m.ledger.mutex.Lock()
	defer m.ledger.mutex.Unlock()
	for i, log := range logs {
		if log.Type == raft.LogCommand {
			answers[i] = m.ledger.applyLocked(log.Data)
		}
	}
	return answers
}

func (m machine) Snapshot() (raft.FSMSnapshot, error) { return captured(m.ledger.capture()), nil }

func (m machine) Restore(state io.ReadCloser) error {
	defer state.Close()
	bytes, err := io.ReadAll(state)
	if err == nil {
		m.ledger.restore(bytes)
	}
	return err
}

type captured []byte

func (c captured) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(c); err != nil {
		_ = sink.Cancel()
		return err
	}
	return sink.Close()
}

func (c captured) Release() {}

// A countingTransport counts appends and their responses, and their size in the encoding of the library's
// TCP transport.
type countingTransport struct {
	*raft.InmemTransport
	counted *traffic
}

func (t *countingTransport) AppendEntries(id raft.ServerID, to raft.ServerAddress,
	request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	t.counted.add(weightOf(request))
	err := t.InmemTransport.AppendEntries(id, to, request, response)
	t.counted.add(weightOf(response))
	return err
}

func (t *countingTransport) AppendEntriesPipeline(id raft.ServerID,
	to raft.ServerAddress) (raft.AppendPipeline, error) {
	pipeline, err := t.InmemTransport.AppendEntriesPipeline(id, to)
	return &countingPipeline{pipeline, t.counted}, err
}

type countingPipeline struct {
	raft.AppendPipeline
	counted *traffic
}

func (p *countingPipeline) AppendEntries(request *raft.AppendEntriesRequest,
	response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	p.counted.add(weightOf(request))
	// The response is not filled in yet, but all responses have the same size.
	p.counted.add(weightOf(&raft.AppendEntriesResponse{Term: request.Term, Success: true}))
	return p.AppendPipeline.AppendEntries(request, response)
}

func weightOf(value interface{}) func() int {
	return func() int {
		var bytes []byte
		if err := codec.NewEncoderBytes(&bytes, &codec.MsgpackHandle{}).Encode(value); err != nil {
			panic(err)
		}
		return len(bytes)
	}
}
