//go:build ignore

// Runs the driver on the real clock. It defines the same functions as virtual_time.go.
package driver

import (
	"testing"
	"time"
)

func Run(*testing.T) { checkerServe(func() {}) }

// A run in real time cannot be replayed, so its random numbers need not repeat.
func checkerSeed(int64) int64 { return time.Now().UnixNano() }

func checkerSettle() {}

func checkerStagger() {}

func checkerHolder(checkerFrame) *checkerFrame { return nil }
