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
	store           store // The contents of the snapshot.
}

func loadPersister(pointer reflect.Type) reflect.Value {
	saved.state, saved.snapshot = setup.State, setup.Snapshot
	saved.store, _ = decodeStore(saved.snapshot)
	loaded := reflect.New(pointer.Elem())
	switch target := loaded.Interface().(type) {
	case interface{ Save(_, _ []byte) }:
		target.Save(bytes.Clone(saved.state), bytes.Clone(saved.snapshot))
	case interface{ SaveStateAndSnapshot(_, _ []byte) }:
		target.SaveStateAndSnapshot(bytes.Clone(saved.state), bytes.Clone(saved.snapshot))
	default:
		abandon("has a Persister without Save(state, snapshot); restore the lab's persister.go")
	}
	persister = loaded.Interface().(labPersister)
	return loaded
}

// Saved runs after each method of the Persister that saves something.
func Saved() {
	if persister == nil {
		return
	}
	state, snapshot := persister.ReadRaftState(), persister.ReadSnapshot()
	if len(snapshot) == 0 && saved.store.Index > 0 && !bytes.Contains(state, saved.snapshot) {
		fail("erased its saved snapshot, so a crash would lose the entries up to %d; "+
			"pass the current snapshot to every Save, also after a restart", saved.store.Index)
	}
	hasNewState := storeRecord("state", &saved.state, state)
	hasNewSnapshot := storeRecord("snapshot", &saved.snapshot, snapshot)
	if hasNewSnapshot {
		saved.store, _ = decodeStore(saved.snapshot)
	}
	if hasNewState || hasNewSnapshot {
		send("tester", `"type":"sync"`)
	}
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
