// Command parallel runs the workloads of the thread benchmark in Go and prints a line of JSON for each,
// like bench/suites/parallel/child.ts. With -locked, each goroutine is locked to its own thread, as in the other
// programs; otherwise Go's scheduler is free to choose.
//
//	parallel -locked -effort brief "ping-pong>=320"
//	parallel -effort quick "ping-pong>=320" cpu-2=10000
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime"
	"time"

	"goroutine-kit/bench/harness/measure"
)

// A workload has a name and a program. Its value is in nanoseconds per operation, or in milliseconds for a
// whole job.
type workload struct {
	name        string
	whole       bool
	program     measure.Program
	whenLocked  string // why it cannot be run with locked threads
	measureOnce bool
}

const onlyFree = "a goroutine that is locked to a thread of its own is no warm call: it starts that thread"

var workloads = []workload{
	{name: "ping-pong", program: pingPong},
	{name: "stream-0-int", program: stream(0, numbers)},
	{name: "stream-0-bytes-64", program: stream(0, bytes(64))},
	{name: "stream-0-bytes-1024", program: stream(0, bytes(1024))},
	{name: "stream-0-object", program: stream(0, objects)},
	{name: "stream-128-int", program: stream(128, numbers)},
	{name: "stream-128-bytes-64", program: stream(128, bytes(64))},
	{name: "stream-128-bytes-1024", program: stream(128, bytes(1024))},
	{name: "stream-128-object", program: stream(128, objects)},
	{name: "stream-128-batches", program: batches},
	{name: "fan-out-2", program: fanOut(2)},
	{name: "fan-out-4", program: fanOut(4)},
	{name: "select-4-0", program: selectFour(0)},
	{name: "select-4-128", program: selectFour(32)},
	{name: "cpu-1", whole: true, program: primes(1)},
	{name: "cpu-2", whole: true, program: primes(2)},
	{name: "call", program: call, whenLocked: onlyFree},
	{name: "call-64", program: calls, whenLocked: onlyFree},
	{name: "start", whole: true, program: call, whenLocked: onlyFree, measureOnce: true},
}

// locked is true if each goroutine has its own thread.
var locked bool

func main() {
	effort := flag.String("effort", "full", "full, brief (fewer and shorter batches) or quick (one run each)")
	flag.BoolVar(&locked, "locked", false, "lock each goroutine to its own thread")
	flag.Parse()
	if locked {
		runtime.LockOSThread()
	}

	out := json.NewEncoder(os.Stdout)
	for _, argument := range flag.Args() {
		asked := measure.ReadAsked(argument)
		if err := out.Encode(run(workloadNamed(asked.Name), asked, *effort)); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

func workloadNamed(name string) workload {
	for _, w := range workloads {
		if w.name == name {
			return w
		}
	}
	fmt.Fprintf(os.Stderr, "parallel: unknown workload %q\n", name)
	os.Exit(2)
	return workload{}
}

// The same durations as in bench/suites/parallel/child.ts, with a shorter warm-up in brief runs.
var paces = map[string]measure.Pace{
	"full": {
		Run: 80 * time.Millisecond, Batch: 80 * time.Millisecond, Warm: 250 * time.Millisecond,
		Enough: time.Second, Batches: 8,
	},
	"brief": {
		Run: 15 * time.Millisecond, Batch: 30 * time.Millisecond, Warm: 60 * time.Millisecond,
		Enough: 300 * time.Millisecond, Batches: 6,
	},
}

func run(w workload, asked measure.Asked, effort string) measure.Line {
	if locked && w.whenLocked != "" {
		return measure.Line{Workload: w.name, Cannot: w.whenLocked}
	}
	operations := func(size int) int { return size }
	if w.whole {
		operations = func(int) int { return int(time.Millisecond) }
	}
	if effort == "quick" || w.measureOnce {
		return measure.Once(w.program, asked, operations)
	}
	return measure.Speed(w.program, asked, operations, paces[effort])
}

// start runs f as a goroutine, with its own thread if goroutines are locked.
func start(f func()) {
	go func() {
		if locked {
			runtime.LockOSThread()
		}
		f()
	}()
}
