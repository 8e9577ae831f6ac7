// A context closes its Done channel when it ends, and a
// select can wait for that along with other cases.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

func ask(ctx context.Context, answers <-chan int) string {
	select {
	case answer := <-answers:
		return fmt.Sprintf("the answer is %d", answer)
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return "timed out"
		}
		return "cancelled"
	}
}

func main() {
	answers := make(chan int)
	go func() { answers <- 42 }()
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	fmt.Println(ask(ctx, answers))
	cancel()

	ctx, cancel = context.WithTimeout(context.Background(), 10*time.Millisecond)
	fmt.Println(ask(ctx, answers))
	cancel()

	ctx, cancel = context.WithCancel(context.Background())
	go cancel()
	fmt.Println(ask(ctx, answers))
}
