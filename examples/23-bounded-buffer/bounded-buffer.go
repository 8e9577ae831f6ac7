// The buffer is a channel with room for two values.
package main

import (
	"fmt"
	"sync"
)

func main() {
	buffer := make(chan int, 2)

	var producers sync.WaitGroup
	for _, first := range []int{1, 4} {
		producers.Go(func() {
			for n := first; n < first+3; n++ {
				buffer <- n
			}
		})
	}
	go func() {
		producers.Wait()
		close(buffer)
	}()

	var mu sync.Mutex
	sum := 0
	var consumers sync.WaitGroup
	for range 2 {
		consumers.Go(func() {
			for n := range buffer {
				mu.Lock()
				sum += n
				mu.Unlock()
			}
		})
	}
	consumers.Wait()
	fmt.Printf("1 to 6 add up to %d\n", sum)
}
