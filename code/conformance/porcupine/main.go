// Checks history files with Porcupine, for comparison with the book's checker.
//
//	porcupine FILE...    prints Ok, Illegal or Unknown for each file, on one line each
//
// The files have the format that rafttest/linearizable_main.cpp describes. The model has none of
// the shortcuts of the book's checker, so that the comparison tests them: it keeps all keys in one
// state, and it receives every operation whose outcome is unknown.
package main

import (
	"fmt"
	"maps"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const (
	none    = "-" // a missing response time, or the value of a missing key
	timeout = time.Minute
)

type operation struct {
	isWrite, isAnswered bool
	key, value          string
	from                string // what a compare-and-swap expects, or ""
}

type store = map[string]string

var model = porcupine.Model{
	Init:  func() any { return store{} },
	Equal: func(a, b any) bool { return maps.Equal(a.(store), b.(store)) },
	Step: func(state, input, _ any) (bool, any) {
		before, op := state.(store), input.(operation)
		value, exists := before[op.key]
		if !exists {
			value = none
		}
		switch {
		case op.isWrite && (op.from == "" || op.from == value):
			after := maps.Clone(before)
			after[op.key] = op.value
			return true, after
		case op.isWrite:
			return !op.isAnswered, before
		case op.from != "":
			return !op.isAnswered || (value != none && op.from != value), before
		}
		return !op.isAnswered || op.value == value, before
	},
}

// An operation without a response returns at the end of time. Porcupine can then order it after
// all others, where it has the same visible effect as an operation that was lost.
func parse(line string) (porcupine.Operation, error) {
	var op operation
	var end, kind string
	parsed := porcupine.Operation{Return: math.MaxInt64}
	_, err := fmt.Sscan(line, &parsed.Call, &end, &kind, &op.key, &op.value)
	op.isWrite, op.isAnswered = kind == "put" || kind == "cas", end != none
	if words := strings.Fields(line); strings.HasSuffix(kind, "cas") {
		op.from, op.value = op.value, words[len(words)-1]
	}
	if err == nil && op.isAnswered {
		parsed.Return, err = strconv.ParseInt(end, 10, 64)
	}
	if err != nil || (!op.isWrite && kind != "get" && kind != "failed-cas") {
		return parsed, fmt.Errorf("%q is not an operation", line)
	}
	parsed.Input = op
	return parsed, nil
}

func check(path string) (porcupine.CheckResult, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return porcupine.Unknown, err
	}
	var history []porcupine.Operation
	for _, line := range strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' }) {
		op, err := parse(line)
		if err != nil {
			return porcupine.Unknown, err
		}
		history = append(history, op)
	}
	return porcupine.CheckOperationsTimeout(model, history, timeout), nil
}

func main() {
	for _, path := range os.Args[1:] {
		result, err := check(path)
		if err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", path, err)
			os.Exit(2)
		}
		fmt.Println(result)
	}
}
