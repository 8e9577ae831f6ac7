package main

import (
	"runtime"
	"sync"
	"sync/atomic"
)

func spawnAtOnce(size int) int { return spawn(size, size) }

func spawnByHundreds(size int) int { return spawn(size, 100) }

// spawn starts goroutines that each add a number, and waits for them after each group.
func spawn(size, group int) int {
	var all sync.WaitGroup
	var sum atomic.Int64
	for first := 0; first < size; first += group {
		for i := first; i < first+group; i++ {
			all.Add(1)
			go func(i int) {
				sum.Add(int64(i))
				all.Done()
			}(i)
		}
		all.Wait()
	}
	return int(sum.Load())
}

func mutexUncontended(size int) int {
	var mutex sync.Mutex
	counter := 0
	for i := 0; i < size; i++ {
		mutex.Lock()
		counter++
		mutex.Unlock()
	}
	return counter
}

const contenders = 10

// mutexContended yields inside the critical section, so that the others have to wait.
func mutexContended(size int) int {
	var all sync.WaitGroup
	var mutex sync.Mutex
	counter := 0
	for c := 0; c < contenders; c++ {
		all.Add(1)
		go func() {
			for i := 0; i < size/contenders; i++ {
				mutex.Lock()
				read := counter
				runtime.Gosched()
				counter = read + 1
				mutex.Unlock()
			}
			all.Done()
		}()
	}
	all.Wait()
	return counter
}
