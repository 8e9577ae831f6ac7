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
	applyBudgetInPauses = 8
)

// The pauses before locks, or those before apply.
type series struct {
	random          *rand.Rand
	longest, budget time.Duration
}

var pauses struct {
	sync.Mutex
	locks, applies series
	isSlow         map[uintptr]bool
	sleepers       int
	isSuspended    bool
}

// Pause starts pauses of up to the given lengths, or with 0 starts no more of them.
func Pause(seed int64, atLock, atApply time.Duration) {
	pauses.Lock()
	defer pauses.Unlock()
	if atLock == 0 {
		pauses.locks.budget, pauses.applies.budget = 0, 0
		return
	}
	pauses.isSlow = map[uintptr]bool{}
	pauses.locks = series{rand.New(rand.NewSource(seed)), atLock, budgetInPauses * atLock}
	pauses.applies = series{rand.New(rand.NewSource(^seed)), atApply, applyBudgetInPauses * atApply}
}

// WithoutPauses calls the action while no goroutine is paused. Its calls must not overlap.
func WithoutPauses(action func()) {
	for left := suspendPauses(true); left > 0; left = suspendPauses(true) {
		time.Sleep(left)
	}
	action()
	time.Sleep(time.Nanosecond) // for the goroutines that the action has woken
	suspendPauses(false)
}

// Returns 0 if no pause is in progress, or else the time after which to ask again.
func suspendPauses(isSuspended bool) time.Duration {
	pauses.Lock()
	defer pauses.Unlock()
	pauses.isSuspended = isSuspended
	if pauses.sleepers == 0 {
		return 0
	}
	return pauses.locks.longest
}

func pauseAt(line uintptr) {
	pauses.Lock()
	defer pauses.Unlock()
	if pauses.locks.budget <= 0 || pauses.isSuspended {
		return
	}
	if _, isKnown := pauses.isSlow[line]; !isKnown {
		pauses.isSlow[line] = pauses.locks.random.Intn(slowLineOdds) == 0
	}
	if pauses.isSlow[line] {
		pauses.locks.sleep()
	}
}

// PauseApply may pause a goroutine that is about to apply an entry.
func PauseApply() {
	pauses.Lock()
	defer pauses.Unlock()
	if pauses.applies.budget > 0 && !pauses.isSuspended && pauses.applies.random.Intn(slowApplyOdds) == 0 {
		pauses.applies.sleep()
	}
}

// Requires the lock of the pauses, and releases it meanwhile.
func (s *series) sleep() {
	if isInCallback() {
		return
	}
	pause := time.Duration(s.random.Int63n(int64(s.longest)))
	s.budget -= pause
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
