// Package measure times the Go programs of the benchmarks like bench/harness/measure.ts: it finds the size of a
// run, warms up, and measures batches, one per turn.
package measure

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"sort"
	"time"
)

// Output reaches the harness even after a driver has redirected os.Stdout.
var Output = os.Stdout

// A Program runs a workload of the given size and returns its answer.
type Program func(size int) int

// A Line is printed as JSON for the runner.
type Line struct {
	Workload string    `json:"workload"`
	Cannot   string    `json:"cannot,omitempty"`
	Size     int       `json:"size"`
	Answer   int       `json:"answer"`
	Value    float64   `json:"value"`
	Batches  []float64 `json:"batches"`
	// The value by processor time, over all batches.
	ProcessorValue float64 `json:"processorValue,omitempty"`
}

// A Pace is the durations of a measurement.
type Pace struct {
	// Run is long enough that reading the clock is negligible.
	Run, Batch, Warm, Enough time.Duration
	Batches                  int
}

const (
	sizeStep = 80
	// The number of times that a size is tried again before it is accepted.
	tries = 3
)

// Once runs the program once to check its answer; its speed means little.
func Once(p Program, a Asked, operations func(size int) int) Line {
	answer, elapsed := timed(p, a.Size)
	value := perOperation(elapsed, operations(a.Size))
	return Line{Workload: a.Name, Size: a.Size, Answer: answer, Value: value, Batches: []float64{value}}
}

// Speed finds the size of a run, warms up and measures batches.
func Speed(p Program, a Asked, operations func(size int) int, pace Pace) Line {
	size := a.Size
	if a.MayGrow {
		size = calibrate(p, size, pace.Run)
	}
	_, _, answer := batch(p, size, pace.Warm)
	result := Line{Workload: a.Name, Size: size, Answer: answer}
	processorBefore, total := ProcessorTime(), 0
	for begun := time.Duration(0); len(result.Batches) < pace.Batches && begun < pace.Enough; {
		Turn()
		runs, elapsed, answer := batch(p, size, pace.Batch)
		refuseChangedAnswer(size, result.Answer, answer)
		begun, total = begun+elapsed, total+runs*operations(size)
		result.Batches = append(result.Batches, perOperation(elapsed, runs*operations(size)))
	}
	result.Value = geometricMean(result.Batches)
	result.ProcessorValue = perOperation(ProcessorTime()-processorBefore, total)
	return result
}

var input = bufio.NewReader(os.Stdin)

// isAlone reports whether this process was started by hand.
func isAlone() bool { return os.Getenv("IN_TURN") == "" }

// Turn waits until the others are idle, as src/tools/benchmark/processes/slice.ts does. It returns the order for this turn, and
// false if there are no more turns.
func Turn() (order string, more bool) {
	if isAlone() {
		return "", true
	}
	fmt.Fprintln(Output, "turn")
	order, err := input.ReadString('\n')
	return order, err == nil
}

// batch repeats p for at least the given length, and returns the number of runs, their duration and their answer.
func batch(p Program, size int, length time.Duration) (runs int, elapsed time.Duration, answer int) {
	answer, elapsed = timed(p, size)
	for runs = 1; elapsed < length; runs++ {
		now, duration := timed(p, size)
		refuseChangedAnswer(size, answer, now)
		elapsed += duration
	}
	return runs, elapsed, answer
}

// calibrate increases the size until the fastest of several runs is long enough. A single run may have been
// delayed.
func calibrate(p Program, firstSize int, run time.Duration) int {
	for size := firstSize; ; {
		_, elapsed := timed(p, size)
		for try := 0; try < tries && elapsed >= run/2; try++ {
			if _, again := timed(p, size); again < elapsed {
				elapsed = again
			}
		}
		if elapsed >= run/2 {
			return size
		}
		factor := math.Min(10, math.Max(1.5, float64(run)/math.Max(1, float64(elapsed))))
		size = int(math.Ceil(float64(size)*factor/sizeStep)) * sizeStep
	}
}

func timed(p Program, size int) (int, time.Duration) {
	start := time.Now()
	answer := p(size)
	return answer, time.Since(start)
}

func refuseChangedAnswer(size, before, now int) {
	if now == before {
		return
	}
	fmt.Fprintf(os.Stderr, "the answer for size %d changed from %d to %d\n", size, before, now)
	os.Exit(1)
}

func perOperation(elapsed time.Duration, operations int) float64 {
	return float64(elapsed.Nanoseconds()) / float64(operations)
}

func geometricMean(values []float64) float64 {
	logs := 0.0
	for _, value := range values {
		logs += math.Log(value)
	}
	return math.Exp(logs / float64(len(values)))
}

// Quantile returns the quantile of a sample, with linear interpolation between neighbours.
func Quantile(sample []float64, share float64) float64 {
	sorted := append([]float64(nil), sample...)
	sort.Float64s(sorted)
	position := share * float64(len(sorted)-1)
	below, above := sorted[int(math.Floor(position))], sorted[int(math.Ceil(position))]
	return below + (above-below)*(position-math.Floor(position))
}
