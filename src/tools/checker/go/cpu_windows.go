//go:build ignore

package driver

import (
	checkersyscall "syscall"
	"time"
)

// Returns the CPU time of the process.
func checkerCPU() (total time.Duration) {
	var creation, exit, kernel, user checkersyscall.Filetime
	process, _ := checkersyscall.GetCurrentProcess()
	checkersyscall.GetProcessTimes(process, &creation, &exit, &kernel, &user)
	for _, each := range []checkersyscall.Filetime{kernel, user} {
		total += 100 * (time.Duration(each.HighDateTime)<<32 | time.Duration(each.LowDateTime))
	}
	return total
}
