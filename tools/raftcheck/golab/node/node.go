// Package node runs a threaded Raft that has the interface of MIT's lab 6.5840 as a node of
// raftcheck. A step hands one input to the Raft, and ends when every goroutine is blocked.
//
// The package needs no locks, because the runtime of ../runtime runs one goroutine at a time and
// switches only when that goroutine blocks. The main goroutine must never block, so it calls the
// learner's code only through other goroutines. Every restart is a new process.
package node

import (
	cryptorand "crypto/rand"
	"encoding/binary"
	"math/rand/v2"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
)

const (
	// Garbage is collected between steps, and at the same steps in every replay.
	trafficPerCollection = 512 << 10 // bytes of input and output
	// Above this size, as in a busy loop that allocates, the collector also runs during a step.
	maxHeapBytes = 512 << 20
)

type labRaft interface {
	GetState() (term int, isLeader bool)
	Start(command any) (index, term int, isLeader bool)
}

var (
	setup body    // The first input.
	now   int64   // The virtual time in milliseconds.
	raft  labRaft // It is nil until Make has returned.

	compacts bool // Whether the service takes snapshots.
)

// The learner's global variables may use the clock and random numbers, so the first step begins
// before they are initialized.
func init() {
	runtime.MemProfileRate = 0
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(maxHeapBytes)
	reserveOutput()
	first := readInput()
	setup, now = first.Body, first.Now
	runtime.SimStart(setup.Seed, reportPanic)
	runtime.SimStep(now, false)
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], setup.Seed)
	cryptorand.Reader = rand.NewChaCha8(seed)
}

// Run serves the tester until the input ends. It takes the learner's function Make, the learner's
// constant for a candidate or nil, the milestone of --until or "", whether raftcheck ignores the
// state reports, and whether the service should call CondInstallSnapshot if that method exists.
func Run(makeRaft, candidate any, milestone string, ignoresState, asksBeforeInstall bool) {
	constructor := reflect.ValueOf(makeRaft)
	locateSources(constructor)
	checkInterface(constructor.Type())
	// Before the lab's last part, a Raft may hold its mutex while it sends on applyCh, and a call
	// of Snapshot would then deadlock.
	compacts = (milestone == "" || milestone == "snapshots") && hasSnapshots(constructor.Type())
	if milestone == "snapshots" && !compacts {
		unsupported("declares Snapshot or ApplyMsg differently from the labs since 2021", "use --until persistence")
	}
	checksLog = !ignoresState && milestone != "elections"
	features := `["persistence"]`
	if compacts {
		features = `["persistence","snapshots"]`
	}
	send("tester", `"type":"init_ok","in_reply_to":1,"features":%s`, features)
	go func() {
		applyCh := start(constructor)
		locateState(candidate, milestone)
		if asksBeforeInstall {
			installer, _ = raft.(conditionalInstaller)
		}
		applyAll(applyCh)
	}()
	for {
		finishStep()
		beginStep(readInput())
	}
}

func checkInterface(constructor reflect.Type) {
	required := constructor.NumIn()
	if constructor.IsVariadic() {
		required--
	}
	if required != 4 || constructor.NumOut() != 1 ||
		constructor.In(0).Kind() != reflect.Slice || constructor.In(0).Elem().Kind() != reflect.Pointer ||
		constructor.In(1) != reflect.TypeFor[int]() ||
		constructor.In(2).Kind() != reflect.Pointer ||
		!constructor.In(2).Implements(reflect.TypeFor[labPersister]()) ||
		constructor.In(3).Kind() != reflect.Chan ||
		!hasFields(constructor.In(3).Elem(), "CommandValid", "Command", "CommandIndex") ||
		!constructor.Out(0).Implements(reflect.TypeFor[labRaft]()) {
		unsupported("does not have the lab's interface",
			"restore the lab's declarations of Make, GetState, Start, ApplyMsg and Persister")
	}
}

// In 2020, each learner designed the interface for snapshots.
func hasSnapshots(constructor reflect.Type) bool {
	return constructor.Out(0).Implements(reflect.TypeFor[compactor]()) &&
		hasFields(constructor.In(3).Elem(), "SnapshotValid", "Snapshot", "SnapshotTerm", "SnapshotIndex")
}

func hasFields(record reflect.Type, names ...string) bool {
	return record.Kind() == reflect.Struct && !slices.ContainsFunc(names, func(name string) bool {
		_, exists := record.FieldByName(name)
		return !exists
	})
}

// start calls Make, whose parameters have different types in each year, and returns applyCh.
func start(constructor reflect.Value) reflect.Value {
	defer watch("Make")()
	parameter := constructor.Type().In
	me := reflect.ValueOf(slices.Index(setup.NodeIDs, setup.NodeID))
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, parameter(3).Elem()), 0)
	arguments := []reflect.Value{makePeers(parameter(0)), me, loadPersister(parameter(2)), applyCh}
	if saved.store.Index > 0 {
		applied, snapshotIndex = findStore(saved.snapshot, saved.state), saved.store.Index
	}
	raft = constructor.Call(arguments)[0].Interface().(labRaft)
	return applyCh
}

func beginStep(next input) {
	if traffic > trafficPerCollection {
		traffic = 0
		runtime.SimStep(now, false) // no timer may expire during the collection
		runtime.GC()
	}
	now = next.Now
	runtime.SimStep(now, next.Src == "tester")
	switch {
	case next.Src == "tester":
		ticks++
	case next.Body.Answers != "":
		finishCall(next.Body)
	case raft == nil: // the input is lost
	case next.Body.Call != "":
		go serveCall(next.Src, next.Body)
	default:
		go propose(next.Src, next.Body)
	}
}

func finishStep() {
	settle()
	state := reportState()
	wake, hasTimer := runtime.SimDeadline()
	checkDeadlock(hasTimer)
	if hasTimer {
		send("tester", `"type":"done","wake":%d,"state":%s`, wake, state)
	} else {
		send("tester", `"type":"done","state":%s`, state)
	}
	flush()
}
