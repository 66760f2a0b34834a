// The edits of Go's standard library. They depend on its internals, so driver/go_lab.cpp warns
// about a Go that is newer than those with which the check raftcheck-go-lab has passed.
//
// testing/synctest cannot replace them: it does not count a goroutine that waits for a mutex as
// blocked, does not reveal the next deadline, and leaves select random.

package main

import (
	"go/ast"
	"os"
	"path/filepath"
	"strings"
)

// Each statement becomes the first of its function.
var prologues = []struct{ file, function, statement string }{
	// One goroutine runs at a time.
	{"runtime/proc.go", "procresize", "$1 = 1"},
	// The collector gets no background goroutines, whose timers would become the node's deadlines.
	{"runtime/mgc.go", "gcenable", "memstats.enablegc = true; return"},
	// The lab's tester waits for Ctrl-C, which would need further threads.
	{"os/signal/signal.go", "Notify", "return"},
	{"runtime/time.go", "timers.check", "if !sim.isTick { return $2, 0, false }"},
	// These two functions decide the order of maps and the results of math/rand.
	{"runtime/rand.go", "bootstrapRand", "return simRandom()"},
	{"runtime/rand.go", "rand", "return simRandom()"},
	// Nodes that shared one generator in the lab's process must not all draw the same numbers.
	{"math/rand/rng.go", "rngSource.Seed", "$2 ^= int64(runtime_rand())"},
	// The build tag faketime would put a binary header before all output.
	{"runtime/time_fake.go", "write", "return write1($1, $2, $3)"},
	// A test starts thousands of processes, which need not all verify the linker's tables.
	{"runtime/symtab.go", "moduledataverify", "return"},
	// The node reports busy loops and panics itself.
	{"runtime/signal_unix.go", "sighandler", "if $1 == _SIGVTALRM { simAlarm(getg().m.curg); return }"},
	{"runtime/panic.go", "preprintpanics", "if sim.onPanic != nil { sim.onPanic($1.arg) }"},
}

var replacements = []struct{ file, old, new string }{
	// Without the monitor thread, a goroutine runs until it blocks.
	{"runtime/proc.go", "haveSysmon = ", "haveSysmon = false && "},
	// The choices of select follow the seed.
	{"runtime/select.go", "cheaprandn(", "randn("},
}

func makeDeterministic(files overlay, goRoot string) {
	unknown := "--go-lab does not support this Go, because it cannot edit %s; set " + testedToolchain
	files[filepath.Join(goRoot, "src/runtime/simulation.go")] = files.read("runtime/simulation.go")
	for _, edit := range prologues {
		path := filepath.Join(goRoot, "src", edit.file)
		statements := map[string]string{edit.function: edit.statement}
		if !exists(path) || !files.prepend(path, func(function *ast.FuncDecl) string { return statements[nameOf(function)] }) {
			refuse(unknown, path)
		}
	}
	for _, edit := range replacements {
		path := filepath.Join(goRoot, "src", edit.file)
		if !exists(path) || strings.Count(files.read(path), edit.old) != 1 {
			refuse(unknown, path)
		}
		files[path] = strings.Replace(files.read(path), edit.old, edit.new, 1)
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
