// Copies the lab's Persister to raftcheck's disk. Each save is one sync, so a crash can fall
// between any two saves.

package node

import (
	"bytes"
	"encoding/base64"
	"reflect"
)

type labPersister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

var persister labPersister // It is nil while it is being loaded.

var saved struct {
	state, snapshot []byte
	store           store // The service's snapshot, wherever the Raft has saved it.
}

func loadPersister(pointer reflect.Type) reflect.Value {
	saved.state, saved.snapshot = setup.State, setup.Snapshot
	saved.store = findStore(saved.snapshot, saved.state)
	defer func() {
		if recover() != nil {
			unsupported("has a Persister whose zero value cannot save", "restore the lab's persister.go")
		}
	}()
	loaded := reflect.New(pointer.Elem())
	switch target := loaded.Interface().(type) {
	case interface{ Save(_, _ []byte) }:
		target.Save(bytes.Clone(saved.state), bytes.Clone(saved.snapshot))
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		target.SaveStateAndSnapshot(bytes.Clone(saved.state), bytes.Clone(saved.snapshot))
	default:
		unsupported("has a Persister without Save(state, snapshot)", "restore the lab's persister.go")
	}
	persister = loaded.Interface().(labPersister)
	return loaded
}

// Saved runs after each method of the Persister that saves something.
func Saved() {
	if persister == nil {
		return
	}
	hasNewState := storeRecord("state", &saved.state, persister.ReadRaftState())
	hasNewSnapshot := storeRecord("snapshot", &saved.snapshot, persister.ReadSnapshot())
	if !hasNewState && !hasNewSnapshot {
		return
	}
	send("tester", `"type":"sync"`)
	if hasNewSnapshot || !bytes.Contains(saved.snapshot, []byte(snapshotStart)) {
		locateSnapshot(hasNewSnapshot)
	}
}

// locateSnapshot updates saved.store after a save.
func locateSnapshot(hasNewSnapshot bool) {
	found := findStore(saved.snapshot, saved.state)
	// Before the first snapshot, a Raft may save a header with nothing behind it.
	if found.Index == 0 && hasNewSnapshot && len(saved.snapshot) > 0 && snapshotIndex > 0 {
		unsupported("compresses or otherwise changes the snapshot that it saves",
			"save the bytes that Snapshot received, or use --until persistence")
	}
	if found.Index == 0 && saved.store.Index > 0 {
		fail("erased its saved snapshot, so a crash would lose the entries up to %d; "+
			"pass the current snapshot to every Save, also after a restart", saved.store.Index)
	}
	saved.store = found
}

func storeRecord(key string, known *[]byte, data []byte) (isChanged bool) {
	if bytes.Equal(*known, data) {
		return false
	}
	*known = append((*known)[:0], data...)
	send("tester", `"type":"store","key":"%s","value":{"bytes":%d,"_data":"%s"}`,
		key, len(data), base64.StdEncoding.EncodeToString(data))
	return true
}
