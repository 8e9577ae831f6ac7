// Any two goroutines may run at the same moment, and they
// can share any variable.
package main

import (
	"fmt"
	"sync"
	"sync/atomic"
)

const (
	workerCount = 2
	rounds      = 100_000
)

type shared struct {
	ready       sync.WaitGroup
	unprotected atomic.Int32
	locked      atomic.Int32
	mutex       sync.Mutex
	atomic      atomic.Int32
	amounts     chan int
}

func addUnprotected(s *shared) {
	s.unprotected.Store(s.unprotected.Load() + 1)
}

func addWithLock(s *shared) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.locked.Store(s.locked.Load() + 1)
}

func addAtomically(s *shared) {
	s.atomic.Add(1)
}

func askOwner(s *shared) {
	s.amounts <- 1
}

func own(s *shared) int {
	counter := 0
	for i := 0; i < workerCount*rounds; i++ {
		counter += <-s.amounts
	}
	return counter
}

func work(s *shared) {
	s.ready.Done()
	s.ready.Wait()
	for _, add := range []func(*shared){addUnprotected, addWithLock, addAtomically, askOwner} {
		for range rounds {
			add(s)
		}
	}
}

func main() {
	s := &shared{amounts: make(chan int, 1024)}
	s.ready.Add(workerCount)
	var workers sync.WaitGroup
	for range workerCount {
		workers.Go(func() {
			work(s)
		})
	}
	owned := own(s)
	workers.Wait()

	fmt.Println("expected:", workerCount*rounds)
	fmt.Println("unprotected:", s.unprotected.Load())
	fmt.Println("lock:", s.locked.Load())
	fmt.Println("atomic:", s.atomic.Load())
	fmt.Println("one owner:", owned)
}
