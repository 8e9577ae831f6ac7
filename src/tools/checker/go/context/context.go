//go:build ignore

// Package context stands in for the standard one in virtual time, so that a context expires just after the requested
// time, like the timers in ../time.
package context

import (
	"context"
	"raft/time"
)

type (
	CancelCauseFunc = context.CancelCauseFunc
	CancelFunc      = context.CancelFunc
	Context         = context.Context
)

var (
	AfterFunc, Background, TODO       = context.AfterFunc, context.Background, context.TODO
	Canceled, Cause, DeadlineExceeded = context.Canceled, context.Cause, context.DeadlineExceeded
	WithCancel, WithCancelCause       = context.WithCancel, context.WithCancelCause
	WithValue, WithoutCancel          = context.WithValue, context.WithoutCancel
)

func WithTimeoutCause(parent Context, d time.Duration, cause error) (Context, CancelFunc) {
	return context.WithTimeoutCause(parent, time.Late(d), cause)
}

func WithTimeout(parent Context, d time.Duration) (Context, CancelFunc) {
	return WithTimeoutCause(parent, d, nil)
}

func WithDeadlineCause(parent Context, t time.Time, cause error) (Context, CancelFunc) {
	return WithTimeoutCause(parent, time.Until(t), cause)
}

func WithDeadline(parent Context, t time.Time) (Context, CancelFunc) {
	return WithDeadlineCause(parent, t, nil)
}
