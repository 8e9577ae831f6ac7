//go:build etcd

package main

// The experiment of bench/suites/raft/loss with etcd's raft. The nodes are those of etcd.go, but one loop drives them all in
// virtual time. Each step is a millisecond, which is also the delay of a message.

import (
	"encoding/json"
	"flag"
	"time"

	"go.etcd.io/etcd/raft/raftpb"
)

// See bench/suites/raft/loss/conditions.ts for both types.
type lossConditions struct {
	Nodes, Clients, WritesEach, HeartbeatMs, ElectionTimeoutMs int
	Loss                                                       float64
	Seed                                                       uint32
}

type lossResult struct {
	ElapsedMs int `json:"elapsedMs"`
	Messages  int `json:"messages"`
	Lost      int `json:"lost"`
}

type lossyCluster struct {
	*etcdCluster
	lossConditions
	now time.Duration
	// By link: the number of messages since the losses began; nil while there are none.
	sent   []uint32
	result lossResult
}

func init() {
	conditions := flag.String("conditions", "", "the conditions of -measure loss, as JSON")
	measureLoss = func() (any, error) {
		var c lossyCluster
		if err := json.Unmarshal([]byte(*conditions), &c.lossConditions); err != nil {
			return nil, err
		}
		return &c.result, c.measure()
	}
}

func (c *lossyCluster) measure() error {
	c.etcdCluster = newEtcdCluster(settings{
		nodes:           c.Nodes,
		clients:         c.Clients,
		batching:        true,
		snapshotEvery:   c.Clients*c.WritesEach + 100,
		electionTimeout: time.Duration(c.ElectionTimeoutMs) * time.Millisecond,
		heartbeat:       time.Duration(c.HeartbeatMs) * time.Millisecond,
	})
	if err := c.createNodes(); err != nil {
		return err
	}
	c.settle()
	if err := c.nodes[0].raw.Campaign(); err != nil {
		return err
	}
	c.settle()
	c.sent = make([]uint32, c.Nodes*c.Nodes)
	if err := c.runClients(c.nodes[0]); err != nil {
		return err
	}
	c.sent = nil
	c.settle()
	return settled(c.ledgers(), uint64(c.Clients*c.WritesEach))
}

// runClients lets each client propose its next command in the step in which the previous one is applied.
func (c *lossyCluster) runClients(leader *etcdNode) error {
	sequences := make([]int, c.Clients)
	for answered := 0; ; c.result.ElapsedMs++ {
		for client, answers := range c.answers {
			if len(answers) > 0 {
				if err := (<-answers).err; err != nil {
					return err
				}
				answered++
			}
			if !leader.waiting[client] && sequences[client] < c.WritesEach {
				sequences[client]++
				leader.propose(proposal{client, commandOf(client, uint32(sequences[client]))})
			}
		}
		if answered == c.Clients*c.WritesEach {
			return nil
		}
		c.advance()
	}
}

func (c *lossyCluster) settle() {
	for ms := 0; ms < 4*c.HeartbeatMs; ms++ {
		c.advance()
	}
}

// advance ends the turn of every node, lets a millisecond pass, and delivers the messages that are not lost.
func (c *lossyCluster) advance() {
	for _, node := range c.nodes {
		node.finishTurn()
	}
	c.now += time.Millisecond
	// A node sends only in carryOutAll, so no reply arrives within this step.
	for _, node := range c.nodes {
		for len(node.inbox) > 0 {
			if message := <-node.inbox; !c.loses(message) {
				node.step(message)
			}
		}
	}
	for _, node := range c.nodes {
		if c.now%tick == 0 {
			node.raw.Tick()
		}
		node.carryOutAll()
	}
}

// loses counts the message, and draws its fate as drawOf in src/tools/benchmark/raft/faulty.ts does.
func (c *lossyCluster) loses(message *raftpb.Message) bool {
	if c.sent == nil {
		return false
	}
	link := uint32(message.From-1)*uint32(c.Nodes) + uint32(message.To-1)
	isLost := float64(mixed(mixed(mixed(c.Seed)+link)+c.sent[link]))/(1<<32) < c.Loss
	c.sent[link]++
	c.result.Messages++
	if isLost {
		c.result.Lost++
	}
	return isLost
}

// mixed is the finalizer of MurmurHash3.
func mixed(word uint32) uint32 {
	word = (word ^ word>>16) * 0x85ebca6b
	word = (word ^ word>>13) * 0xc2b2ae35
	return word ^ word>>16
}
