//go:build ignore

package driver

import (
	checkersyscall "syscall"
	"time"
)

// Returns the CPU time of the process.
func checkerCPU() time.Duration {
	var usage checkersyscall.Rusage
	checkersyscall.Getrusage(checkersyscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
