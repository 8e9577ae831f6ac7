package main

import "context"

// pingPongWithContext is pingPong in which a context can cancel every wait.
func pingPongWithContext(size int) int {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	ping, pong := make(chan int), make(chan int)
	go func() {
		for i := 0; i < size; i++ {
			sendUnder(ctx, pong, receiveUnder(ctx, ping)+1)
		}
	}()
	sum := 0
	for i := 0; i < size; i++ {
		sendUnder(ctx, ping, i)
		sum += receiveUnder(ctx, pong)
	}
	return sum
}

func sendUnder(ctx context.Context, to chan<- int, n int) {
	select {
	case to <- n:
	case <-ctx.Done():
	}
}

func receiveUnder(ctx context.Context, from <-chan int) (n int) {
	select {
	case n = <-from:
	case <-ctx.Done():
	}
	return n
}

// request sends each number with a new channel, over which a server returns it plus one.
func request(size int) int {
	type call struct {
		n     int
		reply chan int
	}
	requests := make(chan call)
	defer close(requests)
	go func() {
		for c := range requests {
			c.reply <- c.n + 1
		}
	}()
	sum := 0
	for n := 0; n < size; n++ {
		reply := make(chan int, 1)
		requests <- call{n, reply}
		sum += <-reply
	}
	return sum
}
