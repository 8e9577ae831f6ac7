// A goroutine cannot be stopped from outside, so a long
// computation checks `ctx.Err()` as it goes.
package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
)

const (
	workers   = 2
	ranges    = 20
	rangeSize = 50_000
	notFound  = -1
)

var wanted = hash(123_456)

func hash(pin int) [sha256.Size]byte {
	return sha256.Sum256([]byte(strconv.Itoa(pin)))
}

type result struct{ pin, tried int }

func search(ctx context.Context, starts <-chan int) result {
	tried := 0
	for start := range starts {
		for pin := start; pin < start+rangeSize; pin++ {
			if ctx.Err() != nil {
				return result{notFound, tried}
			}
			tried++
			if hash(pin) == wanted {
				return result{pin, tried}
			}
		}
	}
	return result{notFound, tried}
}

func work(ctx context.Context, starts <-chan int, results chan<- result) {
	results <- search(ctx, starts)
}

func main() {
	starts := make(chan int, ranges)
	for i := range ranges {
		starts <- i * rangeSize
	}
	close(starts)

	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	results := make(chan result)
	for range workers {
		go work(ctx, starts, results)
	}

	tried := 0
	for range workers {
		r := <-results
		tried += r.tried
		if r.pin != notFound {
			cancel()
			fmt.Println("the PIN is", r.pin)
		}
	}
	fmt.Printf("of %d PINs, the workers tried %d\n", ranges*rangeSize, tried)
}
