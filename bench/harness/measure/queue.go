package measure

import (
	"runtime"
	"sync"
)

// Queued returns a network that never waits. Each node has an unbounded queue, and a goroutine that delivers from it in
// order.
func Queued[Message any](nodes int, receiver func(Message) int, deliver func(Message)) func(Message) {
	queues := make([]queue[Message], nodes)
	for id := range queues {
		queues[id].filled.L = &queues[id].mutex
		go queues[id].drain(deliver)
	}
	return func(message Message) { queues[receiver(message)].put(message) }
}

type queue[Message any] struct {
	mutex    sync.Mutex
	filled   sync.Cond
	messages []Message
}

func (q *queue[Message]) put(message Message) {
	q.mutex.Lock()
	q.messages = append(q.messages, message)
	q.mutex.Unlock()
	q.filled.Signal()
}

func (q *queue[Message]) drain(deliver func(Message)) {
	var taken []Message
	for {
		q.mutex.Lock()
		for len(q.messages) == 0 {
			q.filled.Wait()
		}
		taken, q.messages = q.messages, taken[:0]
		q.mutex.Unlock()
		for _, message := range taken {
			deliver(message)
		}
		runtime.Gosched() // or on one core, two nodes starve the third
	}
}
