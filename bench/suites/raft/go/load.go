package main

import (
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"../../../harness/measure"
)

// A ledger is the state machine. It counts the commands, detects any that arrive out of their client's
// order, and combines all of them into a checksum. Two ledgers with the same checksum have applied the
// same commands in the same order. The ledger in src/tools/benchmark/raft/applied-commands.ts does the same.
type ledger struct {
	mutex    sync.Mutex
	count    uint64
	disorder uint64
	sum      uint32
	last     []uint32
}

func newLedger(clients int) *ledger { return &ledger{last: make([]uint32, clients)} }

// apply applies a command and returns how many have been applied.
func (l *ledger) apply(command []byte) uint64 {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.applyLocked(command)
}

// applyLocked is apply for a caller that holds the mutex for a whole batch. The ledger in TypeScript has no lock.
func (l *ledger) applyLocked(command []byte) uint64 {
	client := uint32(clientOf(command))
	sequence := sequenceOf(command)
	if sequence != l.last[client]+1 {
		l.disorder++
	}
	l.last[client] = sequence
	l.count++
	l.sum = l.sum*31 + client*7919 + sequence
	return l.count
}

func (l *ledger) read() (count, disorder uint64, sum uint32) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.count, l.disorder, l.sum
}

// capture returns the state of the ledger for restore.
func (l *ledger) capture() []byte {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	state := make([]byte, 20, 20+4*len(l.last))
	binary.LittleEndian.PutUint64(state, l.count)
	binary.LittleEndian.PutUint64(state[8:], l.disorder)
	binary.LittleEndian.PutUint32(state[16:], l.sum)
	for _, sequence := range l.last {
		state = binary.LittleEndian.AppendUint32(state, sequence)
	}
	return state
}

func (l *ledger) restore(state []byte) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.count = binary.LittleEndian.Uint64(state)
	l.disorder = binary.LittleEndian.Uint64(state[8:])
	l.sum = binary.LittleEndian.Uint32(state[16:])
	for client := range l.last {
		l.last[client] = binary.LittleEndian.Uint32(state[20+4*client:])
	}
}

// The length of a command. Its first eight bytes are the client and the sequence number.
var commandBytes int

// The memory of a command: "slab", as in src/tools/benchmark/raft/applied-commands.ts. Any other comes from make.
var allocation string

const slabBytes = 8_192

// A slab is memory for the commands of all clients.
type slab struct {
	bytes []byte
	used  atomic.Int64
}

var currentSlab atomic.Pointer[slab]

func cutFromSlab(length int) []byte {
	for {
		if s := currentSlab.Load(); s != nil {
			if end := int(s.used.Add(int64(length))); end <= len(s.bytes) {
				return s.bytes[end-length : end : end]
			}
		}
		currentSlab.Store(&slab{bytes: make([]byte, slabBytes)})
	}
}

func commandOf(client int, sequence uint32) []byte {
	var command []byte
	if allocation == "slab" && commandBytes <= slabBytes {
		command = cutFromSlab(commandBytes)
	} else {
		command = make([]byte, commandBytes)
	}
	binary.LittleEndian.PutUint32(command, uint32(client))
	binary.LittleEndian.PutUint32(command[4:], sequence)
	return command
}

func sequenceOf(command []byte) uint32 { return binary.LittleEndian.Uint32(command[4:]) }

func clientOf(command []byte) int { return int(binary.LittleEndian.Uint32(command)) }

// traffic counts the messages between nodes. Their bytes are counted only after the measurement, since
// messages are not encoded otherwise.
type traffic struct {
	messages, drops, bytes uint64
	weighing               atomic.Bool
}

func (t *traffic) add(size func() int) {
	atomic.AddUint64(&t.messages, 1)
	if !t.weighing.Load() {
		return
	}
	atomic.AddUint64(&t.bytes, uint64(size()))
}

// The least number of commands whose messages are weighed.
const weighedCommits = 200

func measureCommits(c cluster, clients int, warm, run time.Duration) ([]measure.Commits, error) {
	traffic := c.traffic()
	loaded := measure.Cluster{
		Sequences: make([]int, clients),
		Propose: func(client, sequence int) error {
			_, err := c.propose(client, commandOf(client, uint32(sequence)))
			return err
		},
		Traffic: func() (uint64, uint64) {
			return atomic.LoadUint64(&traffic.messages), atomic.LoadUint64(&traffic.drops)
		},
	}
	lines, err := loaded.FollowOrders(warm, run)
	if err != nil {
		return nil, err
	}
	traffic.weighing.Store(true)
	for i, line := range lines {
		atomic.StoreUint64(&traffic.bytes, 0)
		each := (weighedCommits + line.Clients - 1) / line.Clients
		if _, _, err := loaded.Load(line.Clients, each); err != nil {
			return nil, err
		}
		lines[i].Bytes = atomic.LoadUint64(&traffic.bytes) * uint64(line.Commits) / uint64(line.Clients*each)
	}
	return lines, settled(c.ledgers(), uint64(loaded.Proposed()))
}

// settled waits until every ledger has all confirmed commands, and compares them.
func settled(ledgers []*ledger, expected uint64) error {
	deadline := time.Now().Add(waitTimeout)
	var first uint32
	for i, l := range ledgers {
		count, disorder, sum := l.read()
		for count < expected && time.Now().Before(deadline) {
			time.Sleep(time.Millisecond)
			count, disorder, sum = l.read()
		}
		if i == 0 {
			first = sum
		}
		if count != expected || disorder > 0 || sum != first {
			return fmt.Errorf("a ledger of %d, %d out of order, of sum %d, where %d and sum %d are right",
				count, disorder, sum, expected, first)
		}
	}
	return nil
}
