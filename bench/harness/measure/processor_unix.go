//go:build !windows

package measure

import (
	"syscall"
	"time"
)

// ProcessorTime returns the time that all threads of this process have run so far.
func ProcessorTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
