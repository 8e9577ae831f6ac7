package main

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"os"
	"sort"
	"sync"
	"sync/atomic"
	"time"
)

// A ledger is the state machine. It counts the commands, detects any that arrive out of their client's
// order, and combines all of them into a checksum. Two ledgers with the same checksum have applied the
// same commands in the same order. The ledger in src/measure/raft/ledger.ts does the same.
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
	client := uint32(clientOf(command))
	sequence := sequenceOf(command)
	l.mutex.Lock()
	defer l.mutex.Unlock()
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

const commandBytes = 16

func commandOf(client int, sequence uint32) []byte {
	command := make([]byte, commandBytes)
	binary.LittleEndian.PutUint32(command, uint32(client))
	binary.LittleEndian.PutUint32(command[4:], sequence)
	return command
}

func sequenceOf(command []byte) uint32 { return binary.LittleEndian.Uint32(command[4:]) }

func clientOf(command []byte) int { return int(binary.LittleEndian.Uint32(command)) }

// traffic counts the messages between nodes. Their bytes are counted only during the warm-up, since
// messages are not encoded otherwise.
type traffic struct {
	messages, bytes uint64
	weighing        atomic.Bool
}

func (t *traffic) add(size func() int) {
	atomic.AddUint64(&t.messages, 1)
	if !t.weighing.Load() {
		return
	}
	atomic.AddUint64(&t.bytes, uint64(size()))
}

type commits struct {
	Commits        uint64  `json:"commits"`
	CommitsASecond float64 `json:"commitsASecond"`
	Messages       uint64  `json:"messages"`
	Bytes          uint64  `json:"bytes"`
	// Microseconds at each of `shares`.
	LatencyUs []float64 `json:"latencyUs"`
}

// The reported quantiles of the latencies.
var shares = []float64{0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1}

// With several clients, one command in this many has its latency measured.
const sampledEvery = 16

// The number of parts of a measurement, one per turn.
const turns = 20

var input = bufio.NewReader(os.Stdin)

// turn waits until the others are idle, as src/measure/processes/turn.ts does.
func turn() {
	if os.Getenv("IN_TURN") == "" {
		return
	}
	fmt.Println("turn")
	_, _ = input.ReadString('\n')
}

func measureCommits(c cluster, clients, warmMs, runMs int) (*commits, error) {
	sequences := make([]uint32, clients)
	traffic := c.traffic()
	traffic.weighing.Store(true)
	warm, _, _, err := load(c, sequences, time.Duration(warmMs)*time.Millisecond)
	if err != nil {
		return nil, err
	}
	traffic.weighing.Store(false)
	weight := 0.0
	if warm > 0 {
		weight = float64(traffic.bytes) / float64(warm)
	}
	var measured, messages uint64
	var sample []time.Duration
	perSecond := 0.0
	for i := 0; i < turns; i++ {
		turn()
		before := atomic.LoadUint64(&traffic.messages)
		commits, rate, latencies, err := load(c, sequences, time.Duration(runMs)*time.Millisecond/turns)
		if err != nil {
			return nil, err
		}
		measured += commits
		messages += atomic.LoadUint64(&traffic.messages) - before
		sample = append(sample, latencies...)
		perSecond += rate / turns
	}
	if err := settled(c.ledgers(), warm+measured); err != nil {
		return nil, err
	}
	return &commits{
		Commits:        measured,
		CommitsASecond: perSecond,
		Messages:       messages,
		Bytes:          uint64(weight * float64(measured)),
		LatencyUs:      quantiles(sample),
	}, nil
}

// load runs all clients for the given time, each proposing one command after another. It returns the number of
// confirmed commands, their rate per second, and the latencies of some of them.
func load(c cluster, sequences []uint32, duration time.Duration) (uint64, float64, []time.Duration, error) {
	var total uint64
	var stopped atomic.Bool
	var failure atomic.Value
	var group sync.WaitGroup
	samples := make([][]time.Duration, len(sequences))
	start := time.Now()
	for client := range sequences {
		group.Add(1)
		go func(client int) {
			defer group.Done()
			for count := 0; !stopped.Load(); count++ {
				sequences[client]++
				sampled := len(sequences) == 1 || count%sampledEvery == 0
				var begun time.Time
				if sampled {
					begun = time.Now()
				}
				if _, err := c.propose(client, commandOf(client, sequences[client])); err != nil {
					failure.Store(err)
					stopped.Store(true)
					return
				}
				atomic.AddUint64(&total, 1)
				if sampled {
					samples[client] = append(samples[client], time.Since(begun))
				}
			}
		}(client)
	}
	timer := time.AfterFunc(duration, func() { stopped.Store(true) })
	group.Wait()
	timer.Stop()
	elapsed := time.Since(start)
	if err, ok := failure.Load().(error); ok {
		return 0, 0, nil, err
	}
	var all []time.Duration
	for _, sample := range samples {
		all = append(all, sample...)
	}
	return total, float64(total) / elapsed.Seconds(), all, nil
}

func quantiles(sample []time.Duration) []float64 {
	sort.Slice(sample, func(i, j int) bool { return sample[i] < sample[j] })
	found := make([]float64, len(shares))
	for i, share := range shares {
		at := int(share * float64(len(sample)-1))
		found[i] = float64(sample[at]) / float64(time.Microsecond)
	}
	return found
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
