// The signal cancels a context. The select in serve
// notices this and closes a channel, which tells all
// callers of submit.
package main

import (
	"context"
	"fmt"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
)

type server struct {
	requests chan int
	closed   chan struct{}
	atWork   sync.WaitGroup
	finished atomic.Int32
}

func (s *server) serve(ctx context.Context) {
	defer close(s.closed)
	for {
		select {
		case <-s.requests:
			s.atWork.Go(func() {
				<-ctx.Done()
				s.finished.Add(1)
			})
		case <-ctx.Done():
			return
		}
	}
}

func (s *server) submit(n int) {
	select {
	case s.requests <- n:
		fmt.Printf("request %d accepted\n", n)
	case <-s.closed:
		fmt.Printf("request %d refused\n", n)
	}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()

	s := server{requests: make(chan int), closed: make(chan struct{})}
	go s.serve(ctx)
	for n := 1; n <= 3; n++ {
		s.submit(n)
	}

	// Cancels ctx, as the signal that kill sends would.
	stop()
	<-s.closed
	fmt.Println("shutting down")
	s.submit(4)
	s.atWork.Wait()
	fmt.Printf("%d requests finished\n", s.finished.Load())
}
