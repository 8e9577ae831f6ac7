package measure

import (
	"fmt"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A Cluster takes the load that the parent orders for each turn, as in src/tools/benchmark/raft/load.ts.
type Cluster struct {
	// Propose returns once the client's command with this number is applied.
	Propose func(client, sequence int) error
	// RunAll, if set, takes the place of Propose and of the clients' goroutines. It returns some latencies.
	RunAll func(clients, each int) (latenciesUs []float64)
	// Traffic returns the messages so far, and how many of them found an inbox full.
	Traffic func() (messages, drops uint64)
	// Sequences has the number of commands of each client so far.
	Sequences []int

	// By client: the number of commands in its next turn. The goroutine of a client stays from turn to turn, since a
	// new one would have to grow its stack again.
	orders  []chan int
	running sync.WaitGroup
	failed  atomic.Bool
	err     error
	isShort bool
	// The mutex guards the latencies of this turn.
	mutex       sync.Mutex
	latenciesUs []float64
}

// Commits is the line that a process prints for each load.
type Commits struct {
	Clients        int       `json:"clients"`
	Commits        int       `json:"commits"`
	CommitsASecond float64   `json:"commitsASecond"`
	ProcessorMs    float64   `json:"processorMs"`
	Messages       uint64    `json:"messages"`
	Drops          uint64    `json:"drops"`
	Bytes          uint64    `json:"bytes,omitempty"`
	PeakBytes      uint64    `json:"peakBytes,omitempty"`
	LatencyUs      []float64 `json:"latencyUs"`
}

var latencyShares = []float64{0, 0.01, 0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1}

// One command in this many has its latency measured, or all of a shorter turn.
const sampledEvery = 17

// FollowOrders carries out the order of each turn until there are no more, and returns a line for each report.
// A process that was started by hand warms up and runs for the given times instead.
func (c *Cluster) FollowOrders(warm, run time.Duration) ([]Commits, error) {
	next := Turn
	if isAlone() {
		next = ownOrders(len(c.Sequences), warm, run)
	}
	var lines []Commits
	var w *window
	for order, more := next(); more; order, more = next() {
		var kind string
		var clients, each int
		_, _ = fmt.Sscan(order, &kind, &clients, &each)
		if kind == "report" {
			lines, w = append(lines, w.close(c)), nil
			continue
		}
		if kind == "run" && w == nil {
			w = &window{clients: clients, began: ProcessorTime()}
			w.messages, w.drops = c.Traffic()
		}
		wall, latenciesUs, err := c.Load(clients, each)
		if err != nil {
			return nil, err
		}
		if kind == "run" {
			w.commits, w.wall = w.commits+clients*each, w.wall+wall
			w.latenciesUs = append(w.latenciesUs, latenciesUs...)
		}
	}
	return lines, nil
}

// Load lets each client propose so many commands. It returns the wall time, and some latencies that are valid until the
// next call.
func (c *Cluster) Load(clients, each int) (wall time.Duration, latenciesUs []float64, err error) {
	if c.RunAll != nil {
		began := time.Now()
		latenciesUs = c.RunAll(clients, each)
		return time.Since(began), latenciesUs, nil
	}
	for client := len(c.orders); client < clients; client++ {
		c.orders = append(c.orders, make(chan int, 1))
		go c.serve(client, c.orders[client])
	}
	c.latenciesUs = c.latenciesUs[:0]
	c.isShort = clients*each < sampledEvery
	began := time.Now()
	c.running.Add(clients)
	for _, orders := range c.orders[:clients] {
		orders <- each
	}
	c.running.Wait()
	return time.Since(began), c.latenciesUs, c.err
}

// serve is the goroutine of a client.
func (c *Cluster) serve(client int, orders <-chan int) {
	for each := range orders {
		for i := 0; i < each && !c.failed.Load(); i++ {
			c.Sequences[client]++
			var at time.Time
			if (client+c.Sequences[client])%sampledEvery == 0 || c.isShort {
				at = time.Now()
			}
			if err := c.Propose(client, c.Sequences[client]); err != nil {
				if !c.failed.Swap(true) {
					c.err = err
				}
			} else if !at.IsZero() {
				c.mutex.Lock()
				c.latenciesUs = append(c.latenciesUs, time.Since(at).Seconds()*1e6)
				c.mutex.Unlock()
			}
		}
		c.running.Done()
	}
}

// Proposed returns the number of commands of all clients so far.
func (c *Cluster) Proposed() (total int) {
	for _, count := range c.Sequences {
		total += count
	}
	return total
}

// A window is the measured turns of one load.
type window struct {
	clients, commits int
	began, wall      time.Duration
	messages, drops  uint64
	latenciesUs      []float64
}

func (w *window) close(c *Cluster) Commits {
	spent := ProcessorTime() - w.began
	peak := peakBytes()
	messages, drops := c.Traffic()
	sort.Float64s(w.latenciesUs)
	quantiles := make([]float64, len(latencyShares))
	for i, share := range latencyShares {
		if len(w.latenciesUs) > 0 {
			quantiles[i] = w.latenciesUs[int(share*float64(len(w.latenciesUs)-1))]
		}
	}
	return Commits{
		Clients: w.clients, Commits: w.commits, CommitsASecond: float64(w.commits) / w.wall.Seconds(),
		ProcessorMs: spent.Seconds() * 1000, Messages: messages - w.messages, Drops: drops - w.drops, LatencyUs: quantiles,
		PeakBytes: peak,
	}
}

// peakBytes returns the most resident memory that this process has had so far, or 0 outside Linux. The figure of
// getrusage would not do, since it starts at the size of the parent.
func peakBytes() uint64 {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes uint64
	_, _ = fmt.Sscan(rest, &kibibytes)
	return 1024 * kibibytes
}

func ownOrders(clients int, warm, run time.Duration) func() (string, bool) {
	began, last := time.Now(), ""
	return func() (string, bool) {
		switch elapsed := time.Since(began); {
		case last == "report":
			return "", false
		case elapsed < warm:
			last = "warm"
		case elapsed < warm+run || last != "run":
			last = "run"
		default:
			last = "report"
		}
		return fmt.Sprintln(last, clients, 1+1000/clients), true
	}
}
