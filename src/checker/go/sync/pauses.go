//go:build ignore

// Code takes no virtual time, so no message could arrive between an Unlock and the next Lock. To open that gap, a run
// picks some of the lines that call Lock, and makes goroutines pause there first, as if they had been preempted.
// Some calls of apply pause too, so that a goroutine with later entries can overtake one with earlier ones.
//
// In real time, the program has the standard mutexes, and only apply pauses.
package sync

import (
	"math/rand"
	"runtime"
	"strings"
	"sync"
	"time"
)

const (
	// One line in this many is slow. If all were, no goroutine would overtake another.
	slowLineOdds = 4
	// The pauses of a run add up to about this many of the longest, which limits the backlog that they leave.
	budgetInPauses = 160
	// One call of apply in this many pauses. The calls have a budget of their own, so they take no pauses from the locks.
	slowApplyOdds       = 4
	applyBudgetInPauses = 40
)

var pauses struct {
	sync.Mutex
	random          *rand.Rand
	isSlow          map[uintptr]bool
	longest, budget time.Duration
	applyRandom     *rand.Rand
	applyBudget     time.Duration
	sleepers        int
	isSuspended     bool
}

// Pause starts pauses of up to the given length, or with 0 starts no more of them.
func Pause(seed int64, longest time.Duration) {
	pauses.Lock()
	defer pauses.Unlock()
	pauses.budget, pauses.applyBudget = budgetInPauses*longest, applyBudgetInPauses*longest
	if longest > 0 {
		pauses.longest, pauses.random, pauses.isSlow = longest, rand.New(rand.NewSource(seed)), map[uintptr]bool{}
		pauses.applyRandom = rand.New(rand.NewSource(^seed))
	}
}

// WithoutPauses calls the action while no goroutine is paused. Its calls must not overlap.
func WithoutPauses(action func()) {
	// In real time, a pause may end late.
	for left := suspendPauses(true); left > 0; left = suspendPauses(true) {
		time.Sleep(left)
	}
	action()
	time.Sleep(time.Nanosecond) // for the goroutines that the action has woken
	suspendPauses(false)
}

// Returns the time within which the pauses in progress end.
func suspendPauses(isSuspended bool) time.Duration {
	pauses.Lock()
	defer pauses.Unlock()
	pauses.isSuspended = isSuspended
	if pauses.sleepers == 0 {
		return 0
	}
	return pauses.longest
}

func pauseAt(line uintptr) {
	pauses.Lock()
	defer pauses.Unlock()
	if pauses.budget <= 0 || pauses.isSuspended {
		return
	}
	if _, isKnown := pauses.isSlow[line]; !isKnown {
		pauses.isSlow[line] = pauses.random.Intn(slowLineOdds) == 0
	}
	if pauses.isSlow[line] {
		sleep(pauses.random, &pauses.budget)
	}
}

// PauseApply may pause a goroutine that is about to apply an entry.
func PauseApply() {
	pauses.Lock()
	defer pauses.Unlock()
	if pauses.applyBudget > 0 && !pauses.isSuspended && pauses.applyRandom.Intn(slowApplyOdds) == 0 {
		sleep(pauses.applyRandom, &pauses.applyBudget)
	}
}

// Requires the lock of the pauses, and releases it meanwhile.
func sleep(random *rand.Rand, budget *time.Duration) {
	if isInCallback() {
		return
	}
	pause := time.Duration(random.Int63n(int64(pauses.longest)))
	*budget -= pause
	pauses.sleepers++
	pauses.Unlock()
	time.Sleep(pause)
	pauses.Lock()
	pauses.sleepers--
}

// Reports whether the program has called a library that has called it back. Such a library may hold a standard mutex, as
// sync.Once and log.Logger do, and a wait for that mutex would stop the clock.
func isInCallback() bool {
	var stack [64]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(1, stack[:])])
	entries, wasOwn := 0, false
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		isOwn := strings.HasPrefix(frame.Function, "raft.") || strings.HasPrefix(frame.Function, "main.")
		if isOwn && !wasOwn {
			entries++
		}
		wasOwn = isOwn
	}
	return entries > 1
}
