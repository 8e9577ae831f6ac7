// A ticker sends the time on its channel once per
// interval, so a receive waits for the next turn.
package main

import (
	"fmt"
	"time"
)

const interval = 10 * time.Millisecond

func main() {
	requests := make(chan int, 5)
	go func() {
		defer close(requests)
		for n := 1; n <= 5; n++ {
			requests <- n
		}
	}()

	begun := time.Now()
	limiter := time.NewTicker(interval)
	defer limiter.Stop()
	for n := range requests {
		<-limiter.C
		fmt.Println("request", n)
	}
	if time.Since(begun) < 4*interval {
		panic("a request was sent too early")
	}
}
