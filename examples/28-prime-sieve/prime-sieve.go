// A filter ends when its input is closed.
package main

import (
	"fmt"
)

func generate(out chan<- int) {
	for n := 2; n <= 30; n++ {
		out <- n
	}
	close(out)
}

func filter(numbers <-chan int, out chan<- int, prime int) {
	for n := range numbers {
		if n%prime != 0 {
			out <- n
		}
	}
	close(out)
}

func main() {
	numbers := make(chan int)
	go generate(numbers)
	for {
		prime, ok := <-numbers
		if !ok {
			return
		}
		fmt.Println(prime)
		filtered := make(chan int)
		go filter(numbers, filtered, prime)
		numbers = filtered
	}
}
