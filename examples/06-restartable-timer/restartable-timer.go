// A single select waits for the next heartbeat or the
// timer, whichever comes first.
package main

import (
	"fmt"
	"time"
)

var timeouts = []time.Duration{time.Hour, time.Hour, 10 * time.Millisecond}

func leader(heartbeats chan<- time.Duration) {
	for _, timeout := range timeouts {
		heartbeats <- timeout
	}
}

func main() {
	heartbeats := make(chan time.Duration)
	go leader(heartbeats)

	timer := time.NewTimer(time.Hour)
	for {
		select {
		case timeout := <-heartbeats:
			fmt.Println("heartbeat")
			timer.Reset(timeout)
		case <-timer.C:
			fmt.Println("the leader is silent: election")
			return
		}
	}
}
