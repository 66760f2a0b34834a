// Edited copies of Go files. No edit adds a line, so errors and stacks keep their line numbers.

package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// An overlay maps a path to the text that the compiler reads in its place.
type overlay map[string]string

func (files overlay) read(path string) string {
	if text, isEdited := files[path]; isEdited {
		return text
	}
	return string(must(os.ReadFile(path)))
}

func (files overlay) parse(path string) *ast.File {
	return must(parser.ParseFile(token.NewFileSet(), path, files.read(path), parser.SkipObjectResolution))
}

// prepend starts each function of a file with the statement that `choose` returns for it, if any.
// $1, $2 and so on stand for the receiver and the parameters. It returns whether the file changed.
func (files overlay) prepend(path string, choose func(*ast.FuncDecl) string) (isChanged bool) {
	file := files.parse(path)
	for _, function := range slices.Backward(functionsOf(file)) {
		statement := choose(function)
		if statement == "" {
			continue
		}
		for i, name := range parametersOf(function) {
			statement = strings.ReplaceAll(statement, fmt.Sprint("$", i+1), name)
		}
		text, at := files.read(path), function.Body.Lbrace-file.FileStart+1
		files[path] = text[:at] + statement + ";" + text[at:]
		isChanged = true
	}
	return isChanged
}

func (files overlay) addImport(path, name, imported string) {
	file := files.parse(path)
	text, at := files.read(path), file.Name.End()-file.FileStart
	files[path] = fmt.Sprintf("%s; import %s %q%s", text[:at], name, imported, text[at:])
}

// write saves the copies in the current directory, and returns the argument of -overlay.
func (files overlay) write() string {
	here := must(os.Getwd())
	copies := map[string]string{}
	for path, text := range files {
		copies[path] = filepath.Join(here, fmt.Sprint(len(copies), "-", filepath.Base(path)))
		check(os.WriteFile(copies[path], []byte(text), 0o600))
	}
	list := filepath.Join(here, "overlay.json")
	check(os.WriteFile(list, must(json.Marshal(map[string]any{"Replace": copies})), 0o600))
	return list
}

func functionsOf(file *ast.File) (functions []*ast.FuncDecl) {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
			functions = append(functions, function)
		}
	}
	return functions
}

// nameOf returns a name such as "Make" or "ClientEnd.Call". It omits a receiver's type, but not
// the dot, unless the receiver is a plain pointer.
func nameOf(function *ast.FuncDecl) string {
	if function.Recv.NumFields() == 0 {
		return function.Name.Name
	}
	if pointer, ok := function.Recv.List[0].Type.(*ast.StarExpr); ok {
		if receiver, ok := pointer.X.(*ast.Ident); ok {
			return receiver.Name + "." + function.Name.Name
		}
	}
	return "." + function.Name.Name
}

func parametersOf(function *ast.FuncDecl) (names []string) {
	fields := function.Type.Params.List
	if function.Recv != nil {
		fields = slices.Concat(function.Recv.List, fields)
	}
	for _, field := range fields {
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}
