// The program on the home page: it writes rows in batches of three, or after 200 ms.

package main

import (
	"fmt"
	"strings"
	"time"
)

func main() {
	rows := make(chan string)
	go func() {
		for _, row := range "abcd" {
			rows <- string(row)
		}
		time.Sleep(time.Second)
		rows <- "e"
		close(rows)
	}()

	for first := range rows {
		batch := []string{first}
		timeout := time.After(200 * time.Millisecond)
	fill:
		for len(batch) < 3 {
			select {
			case row, ok := <-rows:
				if !ok {
					break fill
				}
				batch = append(batch, row)
			case <-timeout:
				break fill
			}
		}
		fmt.Println("write", strings.Join(batch, " "))
	}
}
