// The state report. A wrong report would accuse a correct Raft, so it relies on none of the
// learner's indexes or offsets. It counts only the clients' commands: `commit` counts those that
// were applied, `compacted` those in the saved snapshot, and `log` has the terms of the others.
// Raft's rules on logs still hold when placeholders and no-ops are left out in this way.

package node

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

const maxFieldDepth = 3

// The usual names of fields, as plainName returns them.
var (
	logNames  = []string{"log", "logs", "raftlog", "entries", "entrys", "logentries", "logentry", "loglist"}
	roleNames = []string{"state", "role", "status", "currentstate", "currentrole", "serverstate", "raftstate"}
)

// A logField locates the log in the Raft's struct, and the fields of an entry.
type logField struct {
	path          []int
	term, command int
}

var (
	knownLog    *logField // It is nil unless exactly one field looks like the log.
	isCandidate = func() bool { return false }
	isAsking    bool // Whether a call of GetState has yet to return.
	checksLog   bool // Whether raftcheck judges the Raft by the logs in its reports.
)

func locateState(candidate any, milestone string) {
	fields := indirect(reflect.ValueOf(raft))
	if logs := findLogs(fields.Type(), nil, false); len(logs) == 1 {
		knownLog = &logs[0]
	} else if milestone == "replication" {
		unsupported("does not keep its log in one slice with a name such as log or entries", "use --until commit")
	}
	if candidate != nil {
		locateRole(fields, reflect.ValueOf(candidate))
	}
}

// verifyLogField ends the test if the Raft has applied its first command, although knownLog lacks
// that command. The Raft then keeps entries elsewhere, or wraps their commands.
func verifyLogField(request command) {
	if knownLog == nil || !checksLog || saved.store.hasApplied(request) {
		return
	}
	entries, err := indirect(reflect.ValueOf(raft)).FieldByIndexErr(knownLog.path)
	for i := 0; err == nil && i < entries.Len(); i++ {
		if entry := indirect(entries.Index(i)); entry.IsValid() {
			if held, _ := parseCommand(entry.Field(knownLog.command)); held == request {
				return
			}
		}
	}
	unsupported("wraps its commands, or keeps some outside the slice that looks like its log",
		"use --ignore-state with --until commit or a later milestone")
}

// GetState does not tell a candidate from a follower.
func locateRole(fields, candidate reflect.Value) {
	var roles []reflect.Value
	for _, field := range reflect.VisibleFields(fields.Type()) {
		role, err := fields.FieldByIndexErr(field.Index)
		if err == nil && slices.Contains(roleNames, plainName(field.Name)) && candidate.CanConvert(field.Type) {
			roles = append(roles, role)
		}
	}
	if len(roles) == 1 {
		candidate = candidate.Convert(roles[0].Type())
		isCandidate = func() bool { return roles[0].Equal(candidate) }
	}
}

func plainName(name string) string {
	return strings.ToLower(strings.ReplaceAll(name, "_", ""))
}

func structOf(kind reflect.Type) (reflect.Type, bool) {
	if kind.Kind() == reflect.Pointer {
		kind = kind.Elem()
	}
	return kind, kind.Kind() == reflect.Struct
}

// findLogs returns the slices of entries that have a log's name, or are in a struct that has one.
func findLogs(outer reflect.Type, path []int, isInLog bool) (logs []logField) {
	root, _ := structOf(reflect.TypeOf(raft))
	for i := range outer.NumField() {
		field, fieldPath := outer.Field(i), append(slices.Clip(path), i)
		isLog := isInLog || slices.Contains(logNames, plainName(field.Name))
		if inner, ok := structOf(field.Type); ok && inner != root && len(fieldPath) < maxFieldDepth {
			logs = append(logs, findLogs(inner, fieldPath, isLog)...)
		} else if isLog && field.Type.Kind() == reflect.Slice {
			if terms, commands := entryFields(field.Type.Elem()); len(terms) == 1 && len(commands) == 1 {
				logs = append(logs, logField{fieldPath, terms[0], commands[0]})
			}
		}
	}
	return logs
}

func entryFields(element reflect.Type) (terms, commands []int) {
	entry, isStruct := structOf(element)
	for i := 0; isStruct && i < entry.NumField(); i++ {
		name, zero := plainName(entry.Field(i).Name), reflect.Zero(entry.Field(i).Type)
		if zero.Kind() == reflect.Interface {
			commands = append(commands, i)
		} else if (zero.CanInt() || zero.CanUint()) && strings.Contains(name, "term") && name != "snapshotterm" {
			terms = append(terms, i)
		}
	}
	return terms, commands
}

// reportState returns the report as JSON. It is null while a blocked goroutine holds the Raft's
// mutex, because the state may then be half changed.
func reportState() (state string) {
	if raft == nil || isAsking {
		return "null"
	}
	var term int
	var isLeader bool
	isAsking = true
	go func() {
		defer watch("GetState")()
		term, isLeader = raft.GetState()
		isAsking = false
	}()
	if settle(); isAsking {
		return "null"
	}
	role := "follower"
	if isLeader {
		role = "leader"
	} else if isCandidate() {
		role = "candidate"
	}
	if knownLog == nil {
		return fmt.Sprintf(`{"role":"%s","term":%d}`, role, term)
	}
	entries, err := indirect(reflect.ValueOf(raft)).FieldByIndexErr(knownLog.path)
	// Until the Raft has saved the latest snapshot, the start of its log is unknown.
	if err != nil || saved.store.Index < snapshotIndex {
		return "null"
	}
	return fmt.Sprintf(`{"role":"%s","term":%d,"compacted":%d,"log":%s,"commit":%d}`,
		role, term, saved.store.Commands, termsOf(entries), applied.Commands)
}

func termsOf(entries reflect.Value) []byte {
	terms := []byte{'['}
	for i := range entries.Len() {
		entry := indirect(entries.Index(i))
		if !entry.IsValid() {
			continue
		}
		// A placeholder may still hold a command that is in the snapshot.
		request, ok := parseCommand(entry.Field(knownLog.command))
		if ok && !saved.store.hasApplied(request) {
			terms = strconv.AppendInt(appendComma(terms), int64(integer(entry.Field(knownLog.term))), 10)
		}
	}
	return append(terms, ']')
}
