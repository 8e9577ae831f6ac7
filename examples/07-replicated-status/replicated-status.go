// A node is a goroutine that owns its status. It informs
// the others of an update before it does anything else.
package main

import (
	"fmt"
)

type node struct {
	reads, news, updates chan string
	stop                 chan bool
}

func (n node) run(nodes []node) {
	status := "off"
	for {
		select {
		case <-n.stop:
			return
		case n.reads <- status:
		case status = <-n.news:
		case status = <-n.updates:
			for _, other := range nodes {
				if other != n {
					other.news <- status
				}
			}
		}
	}
}

func main() {
	nodes := make([]node, 3)
	for i := range nodes {
		nodes[i] = node{make(chan string), make(chan string), make(chan string), make(chan bool)}
	}
	for _, n := range nodes {
		go n.run(nodes)
	}

	nodes[0].updates <- "on"

	for i, n := range nodes {
		fmt.Printf("node %d is %s\n", i, <-n.reads)
	}
	for _, n := range nodes {
		close(n.stop)
	}
}
