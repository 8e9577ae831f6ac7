// The data race is intentional: `go run -race` reports
// it. The scheduler decides the outcome.
package main

import (
	"fmt"
)

func main() {
	a, b := 1, 2

	go func() {
		b = a * b
	}()

	a = b * b

	fmt.Printf("a = %d, b = %d\n", a, b)
}
