// The builder compiles a learner's threaded Raft, the package ../node and a deterministic variant
// of Go's runtime into one program that speaks raftcheck's protocol.
//
// Usage: builder LAB MILESTONE IGNORES_STATE TOOLCHAIN PROGRAM
//
// IGNORES_STATE is true or false, and TOOLCHAIN is the setting that selects a tested Go.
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
	"regexp"
	"strings"
)

var newerGo = regexp.MustCompile(`requires go >= (\S+) \(running go ([^;)]+)`)

var testedToolchain string

func main() {
	directory, milestone, ignoresState, program := os.Args[1], os.Args[2], os.Args[3] == "true", os.Args[5]
	testedToolchain = os.Args[4]
	goRoot := pinToolchain()
	lab := findLab(directory)
	files := overlay{}
	makeDeterministic(files, goRoot)
	mainFile := lab.connect(files, milestone, ignoresState)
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
	var errors strings.Builder
	command.Dir, command.Stderr = directory, &errors
	output, err := command.Output()
	if err != nil {
		refuseBuild(directory, errors.String())
	}
	return string(output)
}

// refuseBuild blames the learner's code only if it also fails to build without our edits and settings.
func refuseBuild(directory, errors string) {
	if versions := newerGo.FindStringSubmatch(errors); versions != nil {
		needed := versions[1]
		if strings.Count(needed, ".") == 1 && !strings.Contains(needed, "rc") {
			needed += ".0" // go.mod may omit this part, but a toolchain's name may not
		}
		refuse("go.mod requires Go %s, and --go-lab does not switch from Go %s by itself; "+
			"set GOTOOLCHAIN=go%[1]s", needed, versions[2])
	}
	plain := exec.Command("go", "build", "-o", os.DevNull, ".")
	plain.Dir = directory
	plain.Env = append(plain.Environ(), "CGO_ENABLED=", "GOWORK=")
	if ownErrors, err := plain.CombinedOutput(); err != nil {
		os.Stderr.Write(ownErrors)
		refuse("the code in %s does not build; fix the errors above", directory)
	}
	os.Stderr.WriteString(errors)
	refuse("the code in %s builds, but --go-lab does not support its layout or this Go; "+
		"use one go.mod without cgo, go.work or GOPATH, or set %s", directory, testedToolchain)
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
