//go:build ignore

// Package sync stands in for the standard one in virtual time. The clock of testing/synctest stands still while a
// goroutine waits for a standard mutex, so a sleep under a lock would never end, and a deadlock would never time out.
// These mutexes wait on a sync.Cond, which lets time pass.
package sync

import (
	"runtime"
	"sync"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

func NewCond(l Locker) *Cond                             { return sync.NewCond(l) }
func OnceFunc(f func()) func()                           { return sync.OnceFunc(f) }
func OnceValue[T any](f func() T) func() T               { return sync.OnceValue(f) }
func OnceValues[T, U any](f func() (T, U)) func() (T, U) { return sync.OnceValues(f) }

// The top of a stack.
type site [3]uintptr

type waiter struct {
	site      site
	isWriter  bool
	isGranted bool
	granted   sync.Cond
}

var (
	state     sync.Mutex // guards all mutexes
	contended = map[*RWMutex]bool{}
)

// An RWMutex is granted in order of arrival, so a waiting writer blocks new readers, as in the standard one.
type RWMutex struct {
	readers   int
	hasWriter bool
	holder    site
	waiters   []*waiter
}

func (m *RWMutex) take(w *waiter) bool {
	if m.hasWriter || w.isWriter && m.readers > 0 {
		return false
	}
	if m.hasWriter = w.isWriter; !w.isWriter {
		m.readers++
	}
	m.holder, w.isGranted = w.site, true
	return true
}

func (m *RWMutex) acquire(isWriter, mayWait bool) bool {
	w := &waiter{isWriter: isWriter, granted: sync.Cond{L: &state}}
	runtime.Callers(3, w.site[:])
	if mayWait {
		pauseAt(w.site[0])
	}
	state.Lock()
	defer state.Unlock()
	if len(m.waiters) == 0 && m.take(w) || !mayWait {
		return w.isGranted
	}
	m.waiters, contended[m] = append(m.waiters, w), true
	for !w.isGranted {
		w.granted.Wait()
	}
	return true
}

func (m *RWMutex) release(isWriter bool) {
	state.Lock()
	defer state.Unlock()
	switch {
	case isWriter && m.hasWriter:
		m.hasWriter = false
	case !isWriter && m.readers > 0:
		m.readers--
	default:
		panic("sync: unlock of unlocked mutex")
	}
	for len(m.waiters) > 0 && m.take(m.waiters[0]) {
		m.waiters[0].granted.Signal()
		m.waiters = m.waiters[1:]
	}
}

func (m *RWMutex) Lock()           { m.acquire(true, true) }
func (m *RWMutex) TryLock() bool   { return m.acquire(true, false) }
func (m *RWMutex) Unlock()         { m.release(true) }
func (m *RWMutex) RLock()          { m.acquire(false, true) }
func (m *RWMutex) TryRLock() bool  { return m.acquire(false, false) }
func (m *RWMutex) RUnlock()        { m.release(false) }
func (m *RWMutex) RLocker() Locker { return readLocker{m} }

type readLocker struct{ mutex *RWMutex }

func (r readLocker) Lock()   { r.mutex.RLock() }
func (r readLocker) Unlock() { r.mutex.RUnlock() }

type Mutex struct{ inner RWMutex }

func (m *Mutex) Lock()         { m.inner.acquire(true, true) }
func (m *Mutex) TryLock() bool { return m.inner.acquire(true, false) }
func (m *Mutex) Unlock()       { m.inner.release(true) }

// A Contention is a wait for a mutex, with the call that took it.
type Contention struct{ Waiter, Holder site }

func Contentions() (all []Contention) {
	state.Lock()
	defer state.Unlock()
	for m := range contended {
		for _, w := range m.waiters {
			all = append(all, Contention{w.site, m.holder})
		}
	}
	return all
}
