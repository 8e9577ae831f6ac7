package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"goroutine-kit/bench/harness/measure"
)

// The same limits as bench/harness/measure.ts and latency.ts.
const wakeBatches = 6

var latencyShares = []float64{0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 1}

var paces = map[string]measure.Pace{
	"full": {
		Run: 2 * time.Millisecond, Batch: 60 * time.Millisecond, Warm: 250 * time.Millisecond,
		Enough: time.Second, Batches: 10,
	},
	"brief": {
		Run: 2 * time.Millisecond, Batch: 10 * time.Millisecond, Warm: 50 * time.Millisecond,
		Enough: 240 * time.Millisecond, Batches: 20,
	},
}

// measureWake measures how long it takes to wake parked goroutines. The first half of the measurements
// is warm-up.
func measureWake(w workload, count int, enough time.Duration) measure.Line {
	result := measure.Line{Workload: w.name, Size: count}
	for start := time.Now(); ; {
		release := w.wake(count)
		begun := time.Now()
		answer := release()
		elapsed := time.Since(begun)
		if len(result.Batches) > 0 && answer != result.Answer {
			fmt.Fprintf(os.Stderr, "the answer for waking %d changed from %d to %d\n", count, result.Answer, answer)
			os.Exit(1)
		}
		result.Answer = answer
		result.Batches = append(result.Batches, float64(elapsed.Nanoseconds())/float64(count))
		if wokenEnough(len(result.Batches), time.Since(start), enough) {
			break
		}
	}
	result.Batches = result.Batches[len(result.Batches)/2:]
	result.Value = measure.Quantile(result.Batches, 0.5)
	return result
}

// wokenEnough reports whether to stop measuring. Slow measurements are repeated less often.
func wokenEnough(batches int, elapsed, enough time.Duration) bool {
	if batches < wakeBatches {
		return elapsed >= 5*enough
	}
	return elapsed >= enough
}

// measureMemory measures the resident bytes that each parked goroutine adds.
func measureMemory(w workload, count int) measure.Line {
	w.memory(100)()
	before := residentAfterCollection()
	if before == 0 {
		return measure.Line{Workload: w.name, Cannot: "reading the resident memory needs /proc or ps"}
	}
	release := w.memory(count)
	value := float64(residentAfterCollection()-before) / float64(count)
	return measure.Line{Workload: w.name, Size: count, Answer: release(), Value: value, Batches: []float64{value}}
}

// residentAfterCollection returns 0 on a system that has neither /proc nor ps, such as Windows.
func residentAfterCollection() int {
	runtime.GC()
	debug.FreeOSMemory()
	if pages, err := os.ReadFile("/proc/self/statm"); err == nil {
		if fields := strings.Fields(string(pages)); len(fields) > 1 {
			if resident, err := strconv.Atoi(fields[1]); err == nil {
				return resident * os.Getpagesize()
			}
		}
	}
	// There is no /proc on macOS.
	kibibytes, err := exec.Command("ps", "-o", "rss=", "-p", strconv.Itoa(os.Getpid())).Output()
	if err == nil {
		if resident, err := strconv.Atoi(strings.TrimSpace(string(kibibytes))); err == nil {
			return resident * 1024
		}
	}
	return 0
}

// measureLatency returns the 99th percentile of the waits, and the quantiles at latencyShares.
func measureLatency(w workload, durationMs int) measure.Line {
	answer, waitsMs := w.latency(durationMs)
	result := measure.Line{Workload: w.name, Size: durationMs, Answer: answer, Value: measure.Quantile(waitsMs, 0.99)}
	for _, share := range latencyShares {
		result.Batches = append(result.Batches, measure.Quantile(waitsMs, share))
	}
	return result
}
