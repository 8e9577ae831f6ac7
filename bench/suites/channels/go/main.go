// Command channels runs the workloads of the channel benchmark in Go and prints a line of JSON for
// each, like bench/suites/channels/child.ts.
//
//	channels -effort brief "ping-pong>=80"
//	channels -effort quick "ping-pong>=80" spawn=80
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strings"

	"goroutine-kit/bench/harness/measure"
)

// A parkProgram parks count goroutines. The returned function wakes them and returns the sum of the
// numbers they received.
type parkProgram func(count int) func() int

// A workload has a name and exactly one program.
type workload struct {
	name       string
	operations func(size int) int
	program    measure.Program
	memory     parkProgram
	wake       parkProgram
	latency    func(durationMs int) (answer int, waitsMs []float64)
}

func oneEach(size int) int { return size }

var workloads = []workload{
	{name: "ping-pong", operations: oneEach, program: pingPong},
	{name: "ping-pong-context", operations: oneEach, program: pingPongWithContext},
	{name: "ping-pong-signal", operations: oneEach, program: pingPongWithContext},
	{name: "request", operations: oneEach, program: request},
	{name: "select-2", operations: oneEach, program: selectTwo(oneSenderEach)},
	{name: "select-16", operations: oneEach, program: selectSixteen(oneSenderEach)},
	{name: "select-2-one-sender", operations: oneEach, program: selectTwo(oneSenderInTurn)},
	{name: "select-16-one-sender", operations: oneEach, program: selectSixteen(oneSenderInTurn)},
	{name: "for-select-2", operations: oneEach, program: forSelect(2, serveTwo)},
	{name: "for-select-15", operations: oneEach, program: forSelect(15, serveFifteen)},
	{name: "spawn", operations: oneEach, program: spawnAtOnce},
	{name: "spawn-100", operations: oneEach, program: spawnByHundreds},
	{name: "sieve", operations: handOvers, program: sieve},
	{name: "mutex", operations: oneEach, program: mutexUncontended},
	{name: "mutex-contended", operations: oneEach, program: mutexContended},
	{name: "memory", operations: oneEach, memory: park},
	{name: "timer-latency", latency: timerLatency},
	{name: "stat-latency", latency: statLatency},
}

func main() {
	effort := flag.String("effort", "full", "full, brief (fewer and shorter batches) or quick (one run each)")
	flag.Parse()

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
	var capacity int
	if _, err := fmt.Sscanf(name, "stream-%d", &capacity); err == nil {
		return workload{name: name, operations: oneEach, program: stream(capacity)}
	}
	if strings.HasPrefix(name, "wake-") {
		return workload{name: name, operations: oneEach, wake: park}
	}
	for _, w := range workloads {
		if w.name == name {
			return w
		}
	}
	fmt.Fprintf(os.Stderr, "channels: unknown workload %q\n", name)
	os.Exit(2)
	return workload{}
}

func run(w workload, asked measure.Asked, effort string) measure.Line {
	// A quick run has no pace: everything is done once.
	pace := paces[effort]
	switch {
	case w.memory != nil:
		return measureMemory(w, asked.Size)
	case w.wake != nil:
		return measureWake(w, asked.Size, pace.Enough)
	case w.latency != nil:
		return measureLatency(w, asked.Size)
	case effort == "quick":
		return measure.Once(w.program, asked, w.operations)
	}
	return measure.Speed(w.program, asked, w.operations, pace)
}
