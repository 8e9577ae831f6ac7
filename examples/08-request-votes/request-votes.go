// A WaitGroup waits for every goroutine. A channel delivers
// each vote as it arrives.
package main

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

const (
	majority = 3 // of the candidate and four peers
	reply    = 10 * time.Millisecond
	timeout  = time.Second
)

type peer func() bool

func willing() bool {
	time.Sleep(reply)
	return true
}

func silent() bool {
	time.Sleep(timeout)
	return false
}

func waitForAll(peers []peer) int {
	var granted atomic.Int32
	var requests sync.WaitGroup
	for _, ask := range peers {
		requests.Go(func() {
			if ask() {
				granted.Add(1)
			}
		})
	}
	requests.Wait()
	return 1 + int(granted.Load()) // and its own
}

func waitForMajority(peers []peer) int {
	// Buffered, so that a late reply does not block forever.
	replies := make(chan bool, len(peers))
	for _, ask := range peers {
		go func(ask peer) { replies <- ask() }(ask)
	}

	votes := 1
	for n := 0; n < len(peers) && votes < majority; n++ {
		if <-replies {
			votes++
		}
	}
	return votes
}

func report(title string, elect func([]peer) int, last peer) {
	start := time.Now()
	votes := elect([]peer{willing, willing, willing, last})
	seconds := time.Since(start).Seconds()
	fmt.Printf("%s: %d votes after %.0f s\n", title, votes, seconds)
}

func main() {
	report("wait for all", waitForAll, willing)
	report("wait for all, one silent", waitForAll, silent)
	report("wait for a majority, one silent", waitForMajority, silent)
}
