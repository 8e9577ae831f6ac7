package measure

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

// preciseSleep returns a replacement for time.Sleep, for one goroutine. On Linux an idle runtime waits in whole
// milliseconds, which would give Go a slower network than Python. A timer file wakes it on time.
func preciseSleep() func(time.Duration) {
	const clockMonotonic = 1
	fd, _, errno := syscall.RawSyscall(syscall.SYS_TIMERFD_CREATE, clockMonotonic, syscall.O_NONBLOCK, 0)
	if errno != 0 {
		panic(os.NewSyscallError("timerfd_create", errno))
	}
	timer, expirations := os.NewFile(fd, "timer"), make([]byte, 8)
	return func(duration time.Duration) {
		once := [2]syscall.Timespec{1: syscall.NsecToTimespec(int64(duration))}
		_, _, errno := syscall.RawSyscall6(syscall.SYS_TIMERFD_SETTIME, fd, 0, uintptr(unsafe.Pointer(&once)), 0, 0, 0)
		if errno != 0 {
			panic(os.NewSyscallError("timerfd_settime", errno))
		}
		if _, err := timer.Read(expirations); err != nil {
			panic(err)
		}
	}
}
