// Prints, as JSON, the functions that each Go file on the command line declares: their names
// and their lines. It needs no other file, so it also reads tests and older releases.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
)

type function struct {
	Name  string `json:"name"` // "Receiver.method" or "function"
	First int    `json:"first"`
	Last  int    `json:"last"`
}

// lastName returns the identifier that an expression ends in: "f" for a.b.f, *f or f[T].
func lastName(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastName(e.X)
	case *ast.IndexExpr:
		return lastName(e.X)
	case *ast.IndexListExpr:
		return lastName(e.X)
	}
	return ""
}

func describe(files *token.FileSet, declaration *ast.FuncDecl) function {
	f := function{
		Name:  declaration.Name.Name,
		First: files.Position(declaration.Pos()).Line,
		Last:  files.Position(declaration.End()).Line,
	}
	if declaration.Recv != nil {
		f.Name = lastName(declaration.Recv.List[0].Type) + "." + f.Name
	}
	return f
}

func main() {
	found := map[string][]function{}
	for _, path := range os.Args[1:] {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, nil, 0)
		if err != nil {
			log.Fatal(err)
		}
		found[path] = []function{}
		for _, declaration := range file.Decls {
			if d, ok := declaration.(*ast.FuncDecl); ok {
				found[path] = append(found[path], describe(files, d))
			}
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(found); err != nil {
		log.Fatal(err)
	}
}
