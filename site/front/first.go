// The program on the home page: it asks two servers and uses the first answer.

package main

import (
	"fmt"
	"time"
)

func main() {
	// Room for both, so the loser can end too.
	answers := make(chan string, 2)
	ask := func(who string, ms time.Duration) {
		time.Sleep(ms * time.Millisecond)
		answers <- who
	}
	go ask("near", 20)
	go ask("far", 900)

	select {
	case who := <-answers:
		fmt.Println(who, "was first")
	case <-time.After(500 * time.Millisecond):
		fmt.Println("too late")
	}
}
