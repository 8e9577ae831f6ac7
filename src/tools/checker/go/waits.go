//go:build ignore

// Lists the program's goroutines with their nodes, operations and lines. A goroutine inherits the profiler label of
// the one that starts it, so a label on each call of the checker assigns all of them to nodes.
package driver

import (
	checkercontext "context"
	"fmt"
	"os"
	checkerfilepath "path/filepath"
	checkerruntime "runtime"
	checkerpprof "runtime/pprof"
	checkerstrconv "strconv"
	"strings"
)

type checkerFrame struct {
	Path     string `json:"path"`
	Line     int    `json:"line"`
	Function string `json:"function"`
}

type checkerWait struct {
	Key       string         `json:"key"`
	Node      any            `json:"node"`
	Call      any            `json:"call"`
	Operation string         `json:"operation"`
	Frames    []checkerFrame `json:"frames"`
	HeldAt    *checkerFrame  `json:"heldAt"`
	HoldsLock bool           `json:"holdsLock"`
}

var checkerProgram = os.Getenv("RAFT_PROGRAM")

var checkerOperations = map[string]string{
	"runtime.gopark":         "a wait",
	"runtime.chansend":       "chan send",
	"runtime.chanrecv":       "chan receive",
	"runtime.selectgo":       "select",
	"runtime.block":          "select (no cases)",
	"time.Sleep":             "sleep",
	"sync.(*Cond).Wait":      "sync.Cond.Wait",
	"sync.(*Mutex).Lock":     "sync.Mutex.Lock",
	"sync.(*RWMutex).Lock":   "sync.RWMutex.Lock",
	"sync.(*RWMutex).RLock":  "sync.RWMutex.RLock",
	"sync.(*WaitGroup).Wait": "sync.WaitGroup.Wait",
}

func checkerLabel(id int, call string) {
	labels := checkerpprof.Labels("owner", checkerstrconv.Itoa(id)+" "+call+" ")
	checkerpprof.SetGoroutineLabels(checkerpprof.WithLabels(checkercontext.Background(), labels))
}

// Also reports whether the stack is that of a call of the checker.
func checkerReadStack(stack []uintptr) (wait checkerWait, isCall bool) {
	wait = checkerWait{Operation: "running", Frames: []checkerFrame{}}
	frames := checkerruntime.CallersFrames(stack)
	for more := true; more; {
		var frame checkerruntime.Frame
		frame, more = frames.Next()
		operation, isKnown := checkerOperations[strings.TrimPrefix(frame.Function, "raft/")]
		isParked := wait.Operation != "running" || frame.Function == "runtime.gopark"
		isMain := strings.HasPrefix(frame.Function, "raft.") || strings.HasPrefix(frame.Function, "main.")
		switch {
		case isMain && checkerfilepath.Base(frame.File) == checkerfilepath.Base(checkerProgram):
			wait.Frames = append(wait.Frames, checkerFrame{checkerProgram, frame.Line, frame.Function})
		case isKnown && isParked && len(wait.Frames) == 0:
			wait.Operation = operation
		case strings.HasSuffix(frame.Function, "(*checkerDriver).perform"):
			isCall = true
		}
	}
	return wait, isCall
}

func checkerCallers() []checkerFrame {
	stack := make([]uintptr, 32)
	wait, _ := checkerReadStack(stack[:checkerruntime.Callers(1, stack)])
	return wait.Frames
}

func checkerWaits() []checkerWait {
	var profile strings.Builder
	checkerpprof.Lookup("goroutine").WriteTo(&profile, 1)
	waits := []checkerWait{}
	// A record starts with "COUNT @ ADDRESS ADDRESS ...", and its next line has the labels.
	for _, record := range strings.Split(profile.String(), " @ ")[1:] {
		addresses, rest, _ := strings.Cut(record, "\n")
		var stack []uintptr
		for _, text := range strings.Fields(addresses) {
			address, _ := checkerstrconv.ParseUint(text, 0, 64)
			stack = append(stack, uintptr(address))
		}
		wait, isCall := checkerReadStack(stack)
		if len(wait.Frames) == 0 {
			continue
		}
		id, call := -1, ""
		fmt.Sscanf(rest, `# labels: {"owner":"%d %s`, &id, &call)
		if id >= 0 {
			wait.Node = id
		}
		if isCall {
			wait.Call = call
		}
		wait.Key = fmt.Sprint(id, call, wait.Operation)
		if wait.Operation != "running" {
			wait.Key += addresses
		}
		wait.HeldAt = checkerHolder(wait.Frames[0])
		waits = append(waits, wait)
	}
	for i := range waits {
		waits[i].HoldsLock = checkerHoldsLock(waits[i], waits)
	}
	return waits
}

// A mutex has no owner, so this looks for a goroutine that has got past the line that took an awaited one.
func checkerHoldsLock(wait checkerWait, all []checkerWait) bool {
	for _, other := range all {
		if other.HeldAt == nil || wait.Node != nil && wait.Node != other.Node {
			continue
		}
		for _, frame := range wait.Frames {
			if frame.Function == other.HeldAt.Function && frame.Line > other.HeldAt.Line {
				return true
			}
		}
	}
	return false
}
