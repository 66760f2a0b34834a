// Package labrpc has the one method that `raftcheck --go-lab` replaces.
package labrpc

type ClientEnd struct{ _ int }

func (end *ClientEnd) Call(method string, request, response any) bool {
	panic("this fixture has no network of its own")
}
