// The monitor waits for a heartbeat or a timeout. Each
// round creates a new timer, so each heartbeat restarts
// the timeout.
package main

import (
	"fmt"
	"time"
)

const (
	interval = 10 * time.Millisecond
	timeout  = time.Second
)

func worker(beats chan<- int) {
	for n := 1; n <= 3; n++ {
		time.Sleep(interval)
		beats <- n
	}
	// After that it hangs, or has crashed.
}

func main() {
	beats := make(chan int)
	go worker(beats)

	for {
		select {
		case n := <-beats:
			fmt.Println("beat", n)
		case <-time.After(timeout):
			fmt.Println("no beat for a second: the worker is dead")
			return
		}
	}
}
