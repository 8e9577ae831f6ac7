// Command cores counts primes in one or more goroutines, and follows the same orders as bench/suites/cores/child.ts.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"time"

	"goroutine-kit/bench/harness/measure"
)

func countPrimes(limit, part, parts int) (count int) {
	for block := 100 * part; block < limit; block += 100 * parts {
		for n := block + 1; n < block+100; n += 2 {
			divisor := 3
			for divisor*divisor <= n && n%divisor != 0 {
				divisor += 2
			}
			if n > 1 && divisor*divisor > n {
				count++
			}
		}
	}
	return count
}

func countInParts(limit, parts int) (total int) {
	counts := make(chan int)
	for part := 0; part < parts; part++ {
		go func(part int) { counts <- countPrimes(limit, part, parts) }(part)
	}
	for part := 0; part < parts; part++ {
		total += <-counts
	}
	return total
}

func main() {
	for order, _ := measure.Turn(); order != ""; order, _ = measure.Turn() {
		var limit, parts int
		_, _ = fmt.Sscan(order, &limit, &parts)
		began := time.Now()
		answer := countInParts(limit, parts)
		ms := time.Since(began).Seconds() * 1000
		_ = json.NewEncoder(os.Stdout).Encode(map[string]any{"ms": ms, "answer": answer})
	}
}
