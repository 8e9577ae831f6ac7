//go:build ignore

// Runs the driver in the virtual time of testing/synctest, which needs Go 1.25.
package driver

import (
	"math/rand"
	"raft/sync"
	"sync/atomic"
	"testing"
	checkersynctest "testing/synctest"
	"time"
)

const (
	checkerSpinLimit       = 3 * time.Second // of CPU time in one turn
	checkerWatchInterval   = 250 * time.Millisecond
	checkerFrozenIntervals = 12
	checkerIdleCPU         = 50 * time.Millisecond
)

func Run(t *testing.T) {
	var phase atomic.Int64 // odd during a turn
	go checkerWatch(&phase)
	checkersynctest.Test(t, func(*testing.T) { checkerServe(func() { phase.Add(1) }) })
}

func checkerSeed(seed int64) int64 { return seed }

// Waits until the program has nothing left to do at this instant.
func checkerSettle() { checkersynctest.Wait() }

// Lets a moment pass, since nodes may seed their random numbers with the time.
func checkerStagger() { time.Sleep(time.Microsecond + time.Duration(rand.Intn(1000))) }

// Returns the line that took the lock for which a goroutine waits at the given line. Returns nil unless there is exactly
// one, since goroutines of several nodes may wait there.
func checkerHolder(waiting checkerFrame) (holder *checkerFrame) {
	for _, each := range sync.Contentions() {
		waiter, _ := checkerReadStack(each.Waiter[:])
		owner, _ := checkerReadStack(each.Holder[:])
		if len(waiter.Frames) == 0 || len(owner.Frames) == 0 || waiter.Frames[0] != waiting {
			continue
		}
		if holder != nil && *holder != owner.Frames[0] {
			return nil
		}
		holder = &owner.Frames[0]
	}
	return holder
}

// Ends the process if a turn does not. It counts CPU time and its own wake-ups, which a busy machine delays too.
func checkerWatch(phase *atomic.Int64) {
	var seen int64
	var turnCPU, recentCPU time.Duration
	for intervals := 0; ; intervals++ {
		time.Sleep(checkerWatchInterval)
		switch now, cpu := phase.Load(), checkerCPU(); {
		case now != seen || now%2 == 0:
			seen, turnCPU, recentCPU, intervals = now, cpu, cpu, 0
		case cpu-turnCPU > checkerSpinLimit:
			checkerEnd(checkerObject{"kind": "spinning", "frames": checkerRunning()})
		case cpu-recentCPU > checkerIdleCPU:
			recentCPU, intervals = cpu, 0
		case intervals > checkerFrozenIntervals:
			checkerEnd(checkerObject{"kind": "frozen", "frames": checkerRunning()})
		}
	}
}

func checkerRunning() []checkerFrame {
	for _, wait := range checkerWaits() {
		if wait.Operation == "running" {
			return wait.Frames
		}
	}
	return []checkerFrame{}
}
