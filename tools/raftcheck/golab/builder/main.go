// The builder compiles a learner's threaded Raft, the package ../node and a deterministic variant
// of Go's runtime into one program that speaks raftcheck's protocol.
//
// Usage: builder LAB MILESTONE PROGRAM
//
// driver/go_lab.cpp runs it in a temporary copy of golab/, and it writes only there: `go build
// -overlay` reads edited copies in place of the learner's and Go's files.
// Tested by tools/book/tests/raftcheck/test_go_lab.py.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

func main() {
	directory, milestone, program := os.Args[1], os.Args[2], os.Args[3]
	goRoot := pinToolchain()
	lab := findLab(directory)
	files := overlay{}
	makeDeterministic(files, goRoot)
	mainFile := lab.connect(files, milestone)
	runGo(lab.raft, "build", "-tags=faketime", "-overlay="+files.write(),
		"-ldflags=-compressdwarf=false", "-o", program, mainFile)
}

// pinToolchain keeps the learner's go.mod from selecting another Go, and returns GOROOT.
func pinToolchain() string {
	paths := strings.Split(runGo(".", "env", "GOROOT", "GOMODCACHE"), "\n")
	root, moduleCache := paths[0], paths[1]
	// A toolchain that Go has downloaded is in the module cache, where overlays are not allowed.
	if moduleCache != "" && strings.HasPrefix(root, moduleCache+"/") {
		check(os.Symlink(root, "goroot"))
		root = must(filepath.Abs("goroot"))
	}
	os.Setenv("GOROOT", root)
	os.Setenv("GOTOOLCHAIN", "local")
	os.Setenv("PATH", filepath.Join(root, "bin")+":"+os.Getenv("PATH"))
	return root
}

func runGo(directory string, arguments ...string) string {
	command := exec.Command("go", arguments...)
	command.Dir, command.Stderr = directory, os.Stderr
	output, err := command.Output()
	if err != nil {
		refuse("the code in %s does not build; fix the errors above", directory)
	}
	return string(output)
}

// refuse ends the build. The driver shows standard output as its one line.
func refuse(format string, arguments ...any) {
	fmt.Printf(format, arguments...)
	os.Exit(2)
}

func check(err error) {
	if err != nil {
		refuse("%v; correct that, and test again", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
