// Processes jobs from a queue created by goroutine-kit's NatsQueue, using
// the Go client (github.com/nats-io/nats.go), until you press Ctrl-C.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/signal"

	"github.com/nats-io/nats.go"
)

type job struct {
	URL string `json:"url"`
}

func handle(msg *nats.Msg) {
	var j job
	if err := json.Unmarshal(msg.Data, &j); err != nil {
		log.Print(err)
		msg.Term() // never deliver this message again
		return
	}
	fmt.Println(j.URL)
	msg.Ack() // without this, the job would go back into the queue
}

func main() {
	connection, err := nats.Connect(os.Getenv("NATS_URL"), nats.MaxReconnects(-1))
	if err != nil {
		log.Fatal(err)
	}
	defer connection.Drain()
	js, err := connection.JetStream()
	if err != nil {
		log.Fatal(err)
	}
	worker, err := js.PullSubscribe("queue.jobs", "workers", nats.Bind("jobs", "workers"))
	if err != nil {
		log.Fatal(err)
	}

	jobs := make(chan *nats.Msg)
	go func() {
		defer close(jobs)
		for !connection.IsClosed() {
			messages, err := worker.Fetch(16)
			if err != nil && err != nats.ErrTimeout {
				log.Print(err)
			}
			for _, message := range messages {
				jobs <- message
			}
		}
	}()

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt)
	for {
		select {
		case message, ok := <-jobs:
			if !ok {
				return
			}
			handle(message)
		case <-stop:
			return
		}
	}
}
