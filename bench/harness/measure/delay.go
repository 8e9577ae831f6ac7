package measure

import "time"

type parcel[Message any] struct {
	due     time.Time
	message Message
}

// Delayed returns a network that delivers each message after a fixed delay: in order, never early, and hardly late.
func Delayed[Message any](delay time.Duration, deliver func(Message)) func(Message) {
	// A sender may hold its node's lock, so there is room for far more messages than all inboxes hold.
	inFlight := make(chan parcel[Message], 1<<16)
	sleep := preciseSleep()
	go func() {
		for next := range inFlight {
			for left := time.Until(next.due); left > 0; left = time.Until(next.due) {
				sleep(left)
			}
			deliver(next.message)
		}
	}()
	return func(message Message) { inFlight <- parcel[Message]{time.Now().Add(delay), message} }
}
