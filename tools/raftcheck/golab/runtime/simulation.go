//go:build faketime

// The builder adds this file to Go's package runtime, and builder/runtime.go lists the edits that
// call it. Together they make the goroutines' order, the clock and all random numbers depend only
// on the node's inputs.

package runtime

const (
	// The clock runs slightly fast, so that a sleep of 10 ms lasts more than 10 ms, as a real one
	// does, and still ends in the tenth virtual millisecond.
	simNanosPerMilli = 1_000_101
	// A step is a busy loop if it is still running after a second of CPU time. A loop that starts
	// goroutines is stopped earlier, before it exhausts the memory.
	simAlarmMicros   = 50_000
	simMaxAlarms     = 20
	simMaxGoroutines = 50_000
)

var sim struct {
	epoch      int64
	seed       uint64
	random     uint64
	isTick     bool    // Timers expire only in a tick, so that the tester decides when they do.
	alarms     int     // The number of CPU alarms in this step.
	goroutines uintptr // Their number at the start of this step.
	spinning   uint64
	onPanic    func(value any)
}

// SimStart must precede the first step. An unrecovered panic calls onPanic in its goroutine.
func SimStart(seed uint64, onPanic func(value any)) {
	sim.seed, sim.onPanic = seed, onPanic
	sim.epoch = faketime + int64(seed%1e6) // the nanoseconds may serve as a random number
	// Each RPC has its own goroutine, whose stack encoding/gob would otherwise grow several times.
	startingStackSize, debug.adaptivestackstart, debug.gcshrinkstackoff = 16<<10, 0, 1
	var alarm itimerval
	alarm.it_value.set_usec(simAlarmMicros)
	alarm.it_interval = alarm.it_value
	setitimer(_ITIMER_VIRTUAL, &alarm, nil)
}

// SimStep begins a step at a virtual time. It seeds the random numbers again, so that removing an
// event from a schedule changes the later steps as little as possible.
func SimStep(millis int64, isTick bool) {
	faketime = max(faketime+1, sim.epoch+millis*simNanosPerMilli)
	sim.random = sim.seed<<32 ^ uint64(faketime)
	sim.isTick, sim.alarms, sim.goroutines = isTick, 0, allglen
	allp[0].schedtick = 0 // the scheduler's choices depend on it, and a collection changes it
}

// SimSettle runs the other goroutines until all of them are blocked. If that takes too long, it
// returns false and the number of the goroutine that it interrupted.
func SimSettle() (isSettled bool, spinning uint64) {
	for sim.alarms <= simMaxAlarms {
		Gosched()
		if runqempty(allp[0]) && sched.runq.empty() {
			return true, 0
		}
	}
	return false, sim.spinning
}

// SimDeadline returns the first virtual millisecond after the earliest timer, if there is a timer.
func SimDeadline() (millis int64, exists bool) {
	pending := &allp[0].timers
	systemstack(func() {
		pending.lock()
		pending.adjust(faketime, true) // removes the stopped timers
		pending.unlock()
	})
	when := pending.wakeTime()
	return (when-sim.epoch)/simNanosPerMilli + 1, when != 0
}

// simAlarm runs in the signal handler. It interrupts a busy loop, so that SimSettle can return.
func simAlarm(running *g) {
	sim.alarms++
	if allglen > sim.goroutines+simMaxGoroutines {
		sim.alarms += simMaxAlarms
	}
	if sim.alarms <= simMaxAlarms || running == nil {
		return
	}
	if sim.spinning == 0 {
		sim.spinning = running.goid
	}
	running.preempt, running.stackguard0 = true, stackPreempt
	preemptM(getg().m)
}

// simRandom is the generator SplitMix64.
//
//go:nosplit
func simRandom() uint64 {
	sim.random += 0x9e3779b97f4a7c15
	bits := sim.random
	bits = (bits ^ bits>>30) * 0xbf58476d1ce4e5b9
	bits = (bits ^ bits>>27) * 0x94d049bb133111eb
	return bits ^ bits>>31
}
