// Finds the parts of a learner's directory, and connects them to the package node.

package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const mainSource = `package main

import node %q
import raft %q

func main() { node.Run(raft.Make, raft.RaftcheckCandidate, %q, %t, %t) }
`

var makeFunction = regexp.MustCompile(`(?m)^\s*func\s+Make\s*\(`)
var conditionalInstall = regexp.MustCompile(`(?m)^[^/\n]*\.CondInstallSnapshot\(`)
var candidateName = regexp.MustCompile(`(?i)^(raft|server|node)?_?(state|role|status)?_?candidate_?(state|role|status)?$`)

// A goPackage is a part of the output of `go list`.
type goPackage struct {
	Dir, Name, ImportPath string
	GoFiles               []string
	Standard              bool
	Module                *struct{ Main bool }
}

type lab struct {
	raft     string      // The directory of the package that has Make.
	packages []goPackage // The learner's packages that it imports, and then that package itself.
}

func findLab(directory string) lab {
	for _, folder := range []string{"src/raft1", "src/raft", "raft1", "raft", "."} {
		if raft := filepath.Join(directory, folder); hasMake(raft) {
			raft = must(filepath.EvalSymlinks(raft))
			return lab{raft, listPackages(raft)}
		}
	}
	refuse("found no Go function Make(peers, me, persister, applyCh) in %s; "+
		"name the lab's directory, which contains src/raft1 or src/raft", directory)
	return lab{}
}

func hasMake(directory string) bool {
	entries, _ := os.ReadDir(directory)
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".go" {
			continue
		}
		// A parser could miss the function after a syntax error, which deserves its own message.
		if text, _ := os.ReadFile(filepath.Join(directory, entry.Name())); makeFunction.Match(text) {
			return true
		}
	}
	return false
}

func listPackages(raft string) (packages []goPackage) {
	if strings.TrimSpace(runGo(raft, "env", "GOMOD")) == os.DevNull {
		os.Setenv("GO111MODULE", "off") // the lab of 2020 has relative imports and no go.mod
	}
	listed := runGo(raft, "list", "-deps", "-json=Dir,Name,ImportPath,GoFiles,Standard,Module")
	for decoder := json.NewDecoder(strings.NewReader(listed)); decoder.More(); {
		var next goPackage
		check(decoder.Decode(&next))
		if !next.Standard && (next.Module == nil || next.Module.Main) {
			packages = append(packages, next)
		}
	}
	return packages
}

// connect adds the package node and a main package below the Raft, and returns the main file.
func (l lab) connect(files overlay, milestone string, ignoresState bool) string {
	node := filepath.Join(l.raft, "raftchecknode")
	for _, source := range must(filepath.Glob("node/*.go")) {
		// The constraint overrides the older language version of the learner's go.mod.
		files[filepath.Join(node, filepath.Base(source))] = "//go:build go1.23\n\n" + files.read(source)
	}
	hooked := map[string]bool{}
	for _, pkg := range l.packages {
		imported := l.importPath(pkg.Dir, node)
		for _, name := range pkg.GoFiles {
			source := filepath.Join(pkg.Dir, name)
			usesNode := false
			files.prepend(source, func(function *ast.FuncDecl) string {
				hook := hookFor(pkg, function)
				hooked[hook] = true
				usesNode = usesNode || hook == callHook || hook == saveHook
				return hook
			})
			if usesNode {
				files.addImport(source, "raftchecknode", imported)
			}
		}
		// The import makes the node read its seed before the package initializes its variables.
		added := fmt.Sprintf("package %s\nimport _ %q\n", pkg.Name, imported)
		if pkg.Dir == l.raft {
			added += "var RaftcheckCandidate interface{} = " + candidateConstant(files, pkg)
		}
		files[filepath.Join(pkg.Dir, "raftchecknode.go")] = added
	}
	if !hooked[callHook] || !hooked[saveHook] {
		refuse("the Raft in %s does not use the lab's ClientEnd.Call and Persister.Save, "+
			"which --go-lab needs; restore the lab's labrpc.go and persister.go", l.raft)
	}
	folder := filepath.Join(node, "main")
	mainFile := filepath.Join(folder, "main.go")
	files[mainFile] = fmt.Sprintf(mainSource, l.importPath(folder, node), l.importPath(folder, l.raft),
		milestone, ignoresState, l.asksBeforeInstall())
	return mainFile
}

// asksBeforeInstall returns false if the lab's tester never calls CondInstallSnapshot. A Raft of
// such a year may still have that method, either unused or for its own use.
func (l lab) asksBeforeInstall() bool {
	for _, name := range []string{"config.go", "server.go"} {
		text, _ := os.ReadFile(filepath.Join(l.raft, name))
		if strings.Contains(string(text), "SnapshotValid") {
			return conditionalInstall.Match(text)
		}
	}
	return true
}

// importPath returns the path by which the package in one directory imports that in another.
func (l lab) importPath(from, to string) string {
	raft := l.packages[len(l.packages)-1]
	if raft.Module != nil {
		return path.Join(raft.ImportPath, must(filepath.Rel(l.raft, to)))
	}
	relative := must(filepath.Rel(from, to))
	if strings.HasPrefix(relative, "..") {
		return relative
	}
	return "./" + relative
}

const (
	callHook = "return raftchecknode.Call($1, $2, $3, $4)"
	saveHook = "defer raftchecknode.Saved()"
)

func hookFor(pkg goPackage, function *ast.FuncDecl) string {
	name := nameOf(function)
	switch {
	case name == "ClientEnd.Call" && len(parametersOf(function)) == 4:
		return callHook
	case strings.HasPrefix(name, "Persister.Save"):
		return saveHook
	// The learner may have added a method that saves, under any name.
	case strings.HasPrefix(name, "Persister.") && function.Name.IsExported() &&
		function.Type.Params.NumFields() > 0 && function.Type.Results == nil:
		return saveHook
	// A Raft may annotate the timeline of the lab's tester, which is not running.
	case pkg.Name == "tester" && strings.Contains(name, "Annotat") && function.Type.Results == nil:
		return "return"
	case pkg.Name == "tester" && name == "GetAnnotatorTimestamp":
		return "return 0"
	}
	return ""
}

// candidateConstant returns the name of the constant for the role of a candidate, or "nil".
func candidateConstant(files overlay, pkg goPackage) string {
	for _, source := range pkg.GoFiles {
		for _, declaration := range files.parse(filepath.Join(pkg.Dir, source)).Decls {
			group, ok := declaration.(*ast.GenDecl)
			if !ok || group.Tok != token.CONST {
				continue
			}
			for _, constant := range group.Specs {
				if name := constant.(*ast.ValueSpec).Names[0].Name; candidateName.MatchString(name) {
					return name
				}
			}
		}
	}
	return "nil"
}
