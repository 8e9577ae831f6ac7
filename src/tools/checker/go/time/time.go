//go:build ignore

// Package time stands in for the standard one in virtual time, to keep the properties of a real clock that
// testing/synctest lacks: the time is past a timer's deadline when it fires, and past any time that was read before,
// even during the initialization of the program.
package time

import (
	"math"
	"sync/atomic"
	"time"
)

type (
	Duration   = time.Duration
	Location   = time.Location
	Month      = time.Month
	ParseError = time.ParseError
	Time       = time.Time
	Weekday    = time.Weekday
)

const (
	Nanosecond, Microsecond, Millisecond     = time.Nanosecond, time.Microsecond, time.Millisecond
	Second, Minute, Hour                     = time.Second, time.Minute, time.Hour
	January, February, March, April          = time.January, time.February, time.March, time.April
	May, June, July, August                  = time.May, time.June, time.July, time.August
	September, October, November, December   = time.September, time.October, time.November, time.December
	Sunday, Monday, Tuesday, Wednesday       = time.Sunday, time.Monday, time.Tuesday, time.Wednesday
	Thursday, Friday, Saturday               = time.Thursday, time.Friday, time.Saturday
	Layout, ANSIC, UnixDate, RubyDate        = time.Layout, time.ANSIC, time.UnixDate, time.RubyDate
	RFC822, RFC822Z, RFC850                  = time.RFC822, time.RFC822Z, time.RFC850
	RFC1123, RFC1123Z, RFC3339, RFC3339Nano  = time.RFC1123, time.RFC1123Z, time.RFC3339, time.RFC3339Nano
	Stamp, StampMilli, StampMicro, StampNano = time.Stamp, time.StampMilli, time.StampMicro, time.StampNano
	Kitchen, DateTime, DateOnly, TimeOnly    = time.Kitchen, time.DateTime, time.DateOnly, time.TimeOnly
)

var (
	Date, Unix, UnixMicro, UnixMilli      = time.Date, time.Unix, time.UnixMicro, time.UnixMilli
	Parse, ParseDuration, ParseInLocation = time.Parse, time.ParseDuration, time.ParseInLocation
	FixedZone, Local, UTC                 = time.FixedZone, time.Local, time.UTC
	LoadLocation, LoadLocationFromTZData  = time.LoadLocation, time.LoadLocationFromTZData
)

const (
	maxLead  = Microsecond           // of Now over virtual time, so that polling cannot move the clock
	lateness = maxLead + Microsecond // visible to a program that counts microseconds
)

var lastReading atomic.Int64

var (
	started = time.Now().Truncate(Second)
	// Shortly before the start of virtual time.
	eve = time.Date(1999, December, 31, 23, 59, 58, 0, UTC).Local()
)

func Now() Time {
	now := time.Now()
	if isReal := !now.Before(started); isReal {
		return eve.Add(now.Sub(started))
	}
	for {
		last := lastReading.Load()
		lead := min(max(0, Duration(last+1-now.UnixNano())), maxLead)
		if reading := now.Add(lead); lastReading.CompareAndSwap(last, reading.UnixNano()) {
			return reading
		}
	}
}

func Since(t Time) Duration { return Now().Sub(t) }
func Until(t Time) Duration { return t.Sub(Now()) }

// Late lengthens a wait, so that it ends after its deadline.
func Late(d Duration) Duration {
	if d < 0 || d > math.MaxInt64-lateness {
		return d
	}
	return d + lateness
}

// Keeps a period of zero invalid.
func latePeriod(d Duration) Duration {
	if d == 0 {
		return d
	}
	return Late(d)
}

func Sleep(d Duration)             { time.Sleep(Late(d)) }
func After(d Duration) <-chan Time { return time.After(Late(d)) }
func Tick(d Duration) <-chan Time  { return time.Tick(latePeriod(d)) }

type Timer struct {
	C     <-chan Time
	timer *time.Timer
}

func NewTimer(d Duration) *Timer {
	timer := time.NewTimer(Late(d))
	return &Timer{timer.C, timer}
}

func AfterFunc(d Duration, f func()) *Timer { return &Timer{nil, time.AfterFunc(Late(d), f)} }
func (t *Timer) Reset(d Duration) bool      { return t.timer.Reset(Late(d)) }
func (t *Timer) Stop() bool                 { return t.timer.Stop() }

type Ticker struct {
	C      <-chan Time
	ticker *time.Ticker
}

func NewTicker(d Duration) *Ticker {
	ticker := time.NewTicker(latePeriod(d))
	return &Ticker{ticker.C, ticker}
}

func (t *Ticker) Reset(d Duration) { t.ticker.Reset(latePeriod(d)) }

func (t *Ticker) Stop() {
	if t.ticker != nil {
		t.ticker.Stop()
	}
}
