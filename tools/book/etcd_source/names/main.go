// Resolves the names in Go packages with the type checker, and writes the declarations and their
// uses as JSON. It checks all packages from their source, so it compiles nothing.
//
// usage: names OUTPUT TAGS PATTERN...
//
// Tested by tools/book/tests/etcd_source/test_names.py.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"

	"golang.org/x/tools/go/packages"
)

// A place is the start of an identifier. Its column counts bytes, from 1.
type place struct {
	File   string `json:"file"`
	Line   int    `json:"line"`
	Column int    `json:"column"`
}

type use struct {
	At         place `json:"at"`
	Of         place `json:"of"`
	IsAssigned bool  `json:"assigned"`
}

type file struct {
	Path         string        `json:"path"`
	Package      string        `json:"package"`
	IsGenerated  bool          `json:"generated"`
	Declarations []declaration `json:"declarations"`
	Uses         []use         `json:"uses"`
}

var positions = token.NewFileSet()

func placeOf(at token.Pos) place {
	position := positions.PositionFor(at, false)
	return place{position.Filename, position.Line, position.Column}
}

// assigned returns the names that a file assigns to, increments, or sets in a struct literal.
// An assignment to an element, such as m[k] = v, counts for the map or slice.
func assigned(syntax *ast.File, info *types.Info) map[*ast.Ident]bool {
	names := map[*ast.Ident]bool{}
	var mark func(ast.Expr)
	mark = func(target ast.Expr) {
		switch e := ast.Unparen(target).(type) {
		case *ast.IndexExpr:
			mark(e.X)
		case *ast.StarExpr:
			mark(e.X)
		default:
			names[lastName(e)] = true
		}
	}
	for node := range ast.Preorder(syntax) {
		switch n := node.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				mark(target)
			}
		case *ast.IncDecStmt:
			mark(n.X)
		case *ast.KeyValueExpr:
			if key, ok := n.Key.(*ast.Ident); ok && isField(info.Uses[key]) {
				mark(key)
			}
		}
	}
	return names
}

func isField(object types.Object) bool {
	variable, ok := object.(*types.Var)
	return ok && variable.IsField()
}

// uses returns the uses of names that are declared in one of the files `own`.
func uses(syntax *ast.File, info *types.Info, own map[string]bool) (found []use) {
	targets := assigned(syntax, info)
	for node := range ast.Preorder(syntax) {
		name, _ := node.(*ast.Ident)
		if object := info.Uses[name]; object != nil && own[placeOf(object.Pos()).File] {
			found = append(found, use{placeOf(name.Pos()), placeOf(object.Pos()), targets[name]})
		}
	}
	return found
}

func load(config packages.Config, patterns []string) []*packages.Package {
	loaded, err := packages.Load(&config, patterns...)
	if err != nil {
		log.Fatal(err)
	}
	return loaded
}

// parserFor omits the bodies of functions outside the files `own`, which no name depends on.
func parserFor(own map[string]bool) func(*token.FileSet, string, []byte) (*ast.File, error) {
	return func(files *token.FileSet, path string, text []byte) (*ast.File, error) {
		syntax, err := parser.ParseFile(files, path, text, parser.ParseComments|parser.SkipObjectResolution)
		if err == nil && !own[path] {
			for _, each := range syntax.Decls {
				if function, ok := each.(*ast.FuncDecl); ok {
					function.Body = nil
				}
			}
		}
		return syntax, err
	}
}

// failOnErrors ignores the type errors of dependencies, which the omitted bodies cause.
func failOnErrors(loaded []*packages.Package, own map[string]bool) {
	for p := range packages.Postorder(loaded) {
		for _, err := range p.Errors {
			if err.Kind != packages.TypeError || len(p.GoFiles) > 0 && own[p.GoFiles[0]] {
				log.Fatal(err)
			}
		}
	}
}

func main() {
	log.SetFlags(0)
	output, tags, patterns := os.Args[1], os.Args[2], os.Args[3:]
	config := packages.Config{Mode: packages.NeedFiles, BuildFlags: []string{"-tags=" + tags}}
	own := map[string]bool{}
	for _, p := range load(config, patterns) {
		for _, path := range p.GoFiles {
			own[path] = true
		}
	}
	config.Mode, config.Fset, config.ParseFile = packages.LoadAllSyntax, positions, parserFor(own)
	loaded := load(config, patterns)
	failOnErrors(loaded, own)

	files, implemented := []file{}, implementations(loaded)
	for _, p := range loaded {
		for _, syntax := range p.Syntax {
			files = append(files, file{
				Path:         placeOf(syntax.Pos()).File,
				Package:      p.Name,
				IsGenerated:  ast.IsGenerated(syntax),
				Declarations: declarations(syntax, p.TypesInfo, implemented),
				Uses:         uses(syntax, p.TypesInfo, own),
			})
		}
	}
	text, err := json.Marshal(files)
	if err == nil {
		err = os.WriteFile(output, text, 0o666)
	}
	if err != nil {
		log.Fatal(err)
	}
}
