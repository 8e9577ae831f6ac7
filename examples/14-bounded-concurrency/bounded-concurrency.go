// A send takes one of the channel's places, and waits
// while none is free; a receive frees one. Starting a
// fixed number of workers also sets a limit.
package main

import (
	"fmt"
	"runtime"
	"sync"
)

const limit = 3

var (
	mu                 sync.Mutex
	active, most, done int
)

func download() {
	mu.Lock()
	active++
	if active > most {
		most = active
	}
	mu.Unlock()
	runtime.Gosched()
	mu.Lock()
	active--
	done++
	mu.Unlock()
}

func report(how string) {
	if most > limit {
		panic("too many at once")
	}
	fmt.Printf("%s: %d done, at most %d at once\n", how, done, limit)
	most, done = 0, 0
}

func withSemaphore() {
	places := make(chan struct{}, limit)
	var downloads sync.WaitGroup
	for range 10 {
		places <- struct{}{}
		downloads.Go(func() {
			download()
			<-places
		})
	}
	downloads.Wait()
}

func withLimit() {
	wanted := make(chan int)
	var workers sync.WaitGroup
	for range limit {
		workers.Go(func() {
			for range wanted {
				download()
			}
		})
	}
	for i := range 10 {
		wanted <- i
	}
	close(wanted)
	workers.Wait()
}

func main() {
	withSemaphore()
	report("semaphore")
	withLimit()
	report("limit")
}
