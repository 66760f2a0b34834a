// Lists what a file declares, and which methods implement those of an interface.
package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/packages"
)

type declaration struct {
	At              place   `json:"at"`
	Name            string  `json:"name"` // with the names of the declarations around it
	Kind            string  `json:"kind"`
	Last            int     `json:"last"`
	SignatureLast   int     `json:"signatureLast"`
	StandsFor       *place  `json:"standsFor"`
	Implementations []place `json:"implementations"`
}

// lastName returns the identifier that an expression ends in: f for a.b.f, *f or f[T].
func lastName(expression ast.Expr) *ast.Ident {
	switch e := expression.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.StarExpr:
		return lastName(e.X)
	case *ast.IndexExpr:
		return lastName(e.X)
	case *ast.IndexListExpr:
		return lastName(e.X)
	}
	return nil
}

// kindOf returns "" for local variables, parameters and type parameters.
func kindOf(object types.Object) string {
	switch o := object.(type) {
	case *types.Func:
		if o.Signature().Recv() == nil {
			return "function"
		}
		if types.IsInterface(o.Signature().Recv().Type()) {
			return "interface-method"
		}
		return "method"
	case *types.TypeName:
		if _, isParameter := o.Type().(*types.TypeParam); !isParameter {
			return "type"
		}
	case *types.Const:
		return "constant"
	case *types.Var:
		return map[types.VarKind]string{types.FieldVar: "field", types.PackageVar: "variable"}[o.Kind()]
	}
	return ""
}

// declared returns the identifiers that a node declares. An embedded field has its type's name.
func declared(node ast.Node) []*ast.Ident {
	switch n := node.(type) {
	case *ast.FuncDecl:
		return []*ast.Ident{n.Name}
	case *ast.TypeSpec:
		return []*ast.Ident{n.Name}
	case *ast.ValueSpec:
		return n.Names
	case *ast.Field:
		if len(n.Names) == 0 {
			return []*ast.Ident{lastName(n.Type)}
		}
		return n.Names
	}
	return nil
}

// standsFor returns the type that an alias names, the constant whose name is a constant's whole
// value, or the field that a generated getter returns.
func standsFor(node ast.Node, info *types.Info, isGenerated bool) types.Object {
	switch n := node.(type) {
	case *ast.TypeSpec:
		if _, isPointer := n.Type.(*ast.StarExpr); n.Assign.IsValid() && !isPointer {
			return info.Uses[lastName(n.Type)]
		}
	case *ast.ValueSpec:
		if len(n.Values) == 1 {
			constant, _ := info.Uses[lastName(n.Values[0])].(*types.Const)
			// Two constants with unrelated names may merely have the same value.
			if constant != nil && kindOf(info.Defs[n.Names[0]]) == "constant" &&
				strings.HasSuffix("_"+constant.Name(), "_"+n.Names[0].Name) {
				return constant
			}
		}
	case *ast.FuncDecl:
		if field, isGetter := strings.CutPrefix(n.Name.Name, "Get"); isGetter && isGenerated {
			for inner := range ast.Preorder(n) {
				if name, ok := inner.(*ast.Ident); ok && name.Name == field && isField(info.Uses[name]) {
					return info.Uses[name]
				}
			}
		}
	}
	return nil
}

func declarations(syntax *ast.File, info *types.Info, implemented map[token.Pos][]place) (found []declaration) {
	prefixes := map[ast.Node]string{}
	ast.PreorderStack(syntax, nil, func(node ast.Node, stack []ast.Node) bool {
		if len(stack) > 0 {
			prefixes[node] = prefixes[stack[len(stack)-1]]
		}
		prefix, signatureEnd := prefixes[node], node.End()
		if function, ok := node.(*ast.FuncDecl); ok {
			signatureEnd = function.Type.End()
			if function.Recv != nil {
				prefix = lastName(function.Recv.List[0].Type).Name + "."
			}
		}
		for _, name := range declared(node) {
			kind := kindOf(info.Defs[name])
			if kind == "" || name.Name == "_" {
				continue
			}
			prefixes[node] = prefix + name.Name + "."
			one := declaration{
				At: placeOf(name.Pos()), Name: prefix + name.Name, Kind: kind,
				Last: placeOf(node.End()).Line, SignatureLast: placeOf(signatureEnd).Line,
				Implementations: implemented[name.Pos()],
			}
			if target := standsFor(node, info, ast.IsGenerated(syntax)); target != nil {
				one.StandsFor = new(placeOf(target.Pos()))
			}
			found = append(found, one)
		}
		return true
	})
	return found
}

// implementations returns, by the position of each method of an interface, the methods that the
// packages' types implement it with.
func implementations(loaded []*packages.Package) map[token.Pos][]place {
	var interfaces []*types.Interface
	var candidates []types.Type
	for _, p := range loaded {
		for _, object := range p.TypesInfo.Defs {
			if name, ok := object.(*types.TypeName); ok && !name.IsAlias() && kindOf(name) == "type" {
				if contract, ok := name.Type().Underlying().(*types.Interface); ok {
					interfaces = append(interfaces, contract)
				} else {
					candidates = append(candidates, types.NewPointer(name.Type()))
				}
			}
		}
	}
	receivers := map[types.Object][]types.Object{}
	for _, contract := range interfaces {
		for _, candidate := range candidates {
			if !types.Implements(candidate, contract) {
				continue
			}
			for method := range contract.ExplicitMethods() {
				object, _, _ := types.LookupFieldOrMethod(candidate, true, method.Pkg(), method.Name())
				receivers[method] = append(receivers[method], object)
			}
		}
	}
	found := map[token.Pos][]place{}
	for method := range receivers {
		// A struct that embeds another interface passes the call on to that one's implementations.
		seen := map[types.Object]bool{}
		for queue := []types.Object{method}; len(queue) > 0; queue = queue[1:] {
			if next := queue[0]; !seen[next] {
				seen[next], queue = true, append(queue, receivers[next]...)
				if kindOf(next) == "method" {
					found[method.Pos()] = append(found[method.Pos()], placeOf(next.Pos()))
				}
			}
		}
	}
	return found
}
