// Reports a panic, a busy loop or a deadlock, with its place in the learner's code.

package node

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
)

// While timers are running, a call is deadlocked once it exceeds both limits. Time alone proves
// nothing, because the tester may withhold the tick that a sleeping holder of the mutex needs.
const (
	maxBlockedMillis = 20_000
	maxBlockedTicks  = 100
)

const maxStackBytes = 8 << 20

type watchedCall struct {
	name         string
	since, ticks int64
}

var (
	ticks        int64
	watchedCalls []*watchedCall // The calls into the Raft that have not returned, oldest first.
	sources      string         // The directory of the learner's Raft.
)

func locateSources(function reflect.Value) {
	file, _ := runtime.FuncForPC(function.Pointer()).FileLine(function.Pointer())
	sources = filepath.Dir(file)
}

// watch records that a call into the Raft begins. Call its result when that call has returned.
func watch(name string) func() {
	call := &watchedCall{name, now, ticks}
	watchedCalls = append(watchedCalls, call)
	return func() {
		watchedCalls = slices.DeleteFunc(watchedCalls, func(other *watchedCall) bool { return other == call })
	}
}

func checkDeadlock(hasTimer bool) {
	if len(watchedCalls) == 0 {
		return
	}
	call := watchedCalls[0]
	if hasTimer && (now-call.since < maxBlockedMillis || ticks-call.ticks < maxBlockedTicks) {
		return
	}
	var lines []string
	for _, blocked := range goroutines(true) {
		lines = append(lines, fmt.Sprintf("blocked (%s) in %s", blocked.status, blocked.stack))
	}
	slices.Sort(lines)
	fmt.Fprintln(os.Stderr, strings.Join(slices.Compact(lines), "\n"))
	fail("is deadlocked: %s never returns; unlock the mutex on every path, "+
		"and before you lock it again, send on a channel or use Call", call.name)
}

// settle runs the other goroutines until all of them are blocked.
func settle() {
	isSettled, spinning := runtime.SimSettle()
	if isSettled {
		return
	}
	runtime.SimStep(now, false) // ends the interruptions
	place := ""
	for _, other := range goroutines(true) {
		if other.id == spinning || (place == "" && other.status == "runnable") {
			place = " in " + other.stack
		}
	}
	abandon("is in a busy loop%s; --go-lab supports only loops that wait, so make each round wait "+
		"in time.Sleep, on a channel or on a sync.Cond", place)
}

func reportPanic(value any) {
	if own := goroutines(false); len(own) > 0 {
		crash("panicked in %s: %v", own[0].stack, value)
	}
	if runsOnlyGlue() {
		unsupported(fmt.Sprintf("has a type or value that raftcheck cannot handle (%v)", value),
			"restore the lab's declarations of Make, ApplyMsg and Persister")
	}
	// The panic is in another package of the learner's, and Go's own report says more.
}

// runsOnlyGlue returns whether the caller's stack has only this package, reflect and the runtime.
func runsOnlyGlue() bool {
	callers := make([]uintptr, 100)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for frame, _ := frames.Next(); frame.PC != 0; frame, _ = frames.Next() {
		pkg, _, _ := strings.Cut(filepath.Base(frame.Function), ".")
		if pkg != "raftchecknode" && pkg != "reflect" && pkg != "runtime" {
			return false
		}
	}
	return true
}

type goroutine struct {
	id     uint64
	status string
	stack  string // For example, "termAt (log.go:12), called by AppendEntries (raft.go:80)".
}

// goroutines returns those that are in the learner's code: all of them, or only the caller.
func goroutines(all bool) (found []goroutine) {
	const maxFrames = 3
	dump := make([]byte, maxStackBytes)
	for _, text := range strings.Split(string(dump[:runtime.Stack(dump, all)]), "\n\n") {
		text, _, _ = strings.Cut(text, "\ncreated by ")
		lines := strings.Split(text, "\n")
		var frames []string
		for i := 2; i < len(lines) && len(frames) < maxFrames; i++ {
			place, _, _ := strings.Cut(strings.TrimPrefix(lines[i], "\t"), " +0x")
			if filepath.Dir(place) == sources {
				frames = append(frames, fmt.Sprintf("%s (%s)", functionIn(lines[i-1]), filepath.Base(place)))
			}
		}
		if len(frames) == 0 {
			continue
		}
		next := goroutine{stack: strings.Join(frames, ", called by ")}
		fmt.Sscanf(lines[0], "goroutine %d", &next.id)
		next.status = lines[0][strings.Index(lines[0], "[")+1 : strings.IndexAny(lines[0], ",]")]
		found = append(found, next)
	}
	return found
}

// functionIn returns "run.func1" for the line "example/raft.(*Raft).run.func1(0x1)".
func functionIn(line string) string {
	_, name, _ := strings.Cut(filepath.Base(line[:strings.LastIndex(line, "(")]), ".")
	if _, method, isMethod := strings.Cut(name, ")."); isMethod {
		return method
	}
	return name
}
