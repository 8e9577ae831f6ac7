// Go spreads its goroutines over all cores, so ordinary
// goroutines and an ordinary channel are enough.
package main

import (
	"fmt"
)

const (
	limit    = 200_000
	parts    = 2
	partSize = (limit + parts - 1) / parts
)

func isPrime(n int) bool {
	for d := 2; d*d <= n; d++ {
		if n%d == 0 {
			return false
		}
	}
	return n >= 2
}

func countPrimes(start int) int {
	count := 0
	for n := start; n < start+partSize && n < limit; n++ {
		if isPrime(n) {
			count++
		}
	}
	return count
}

func work(part int, counts chan<- int) {
	counts <- countPrimes(part * partSize)
}

func main() {
	counts := make(chan int)
	for part := range parts {
		go work(part, counts)
	}

	total := 0
	for range parts {
		total += <-counts
	}
	fmt.Printf("%d primes below %d\n", total, limit)
}
