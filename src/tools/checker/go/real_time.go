//go:build ignore

// Runs the driver on the real clock. It defines the same functions as virtual_time.go.
package driver

import (
	"testing"
	"time"
)

// On the test's own goroutine, package testing would recover a panic and raise it again, with its own frames on top.
func Run(*testing.T) {
	go checkerServe(func() {})
	select {}
}

// A run in real time cannot be replayed, so its random numbers need not repeat.
func checkerSeed(int64) int64 { return time.Now().UnixNano() }

func checkerSettle() {}

func checkerStagger() {}

func checkerHolder(checkerFrame) *checkerFrame { return nil }
