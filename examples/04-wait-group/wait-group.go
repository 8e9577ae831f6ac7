// Call Add before the goroutine starts, so that Wait
// cannot return too early, and Done when the goroutine
// ends.
package main

import (
	"fmt"
	"sync"
)

func main() {
	squares := make([]int, 5)
	var wg sync.WaitGroup

	for i := range squares {
		wg.Go(func() {
			squares[i] = i * i
		})
	}

	wg.Wait()
	for i, square := range squares {
		fmt.Printf("%d squared is %d\n", i, square)
	}
}
