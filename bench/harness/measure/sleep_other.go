//go:build !linux

package measure

import "time"

func preciseSleep() func(time.Duration) { return time.Sleep }
