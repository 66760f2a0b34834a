// Writes and reads WAL and snapshot files with etcd's own packages. The program takes the same
// commands as code/snap/files_main.cpp, and prints the same output.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

var nowhere = zap.NewNop()

func save(w *wal.WAL, words string) error {
	var state raftpb.HardState
	var next uint64
	in := strings.NewReader(words)
	if _, err := fmt.Fscan(in, &state.Term, &state.Vote, &state.Commit, &next); err != nil {
		return err
	}
	var entries []raftpb.Entry
	for ; ; next++ {
		var term uint64
		var size int
		if _, err := fmt.Fscanf(in, " %d:%d", &term, &size); err != nil {
			break
		}
		entry := raftpb.Entry{Term: term, Index: next}
		if size > 0 { // a new leader's first entry has nil data, which is encoded unlike empty data
			entry.Data = []byte(strings.Repeat("x", size))
		}
		entries = append(entries, entry)
	}
	return w.Save(state, entries)
}

func saveSnapshot(w *wal.WAL, s *snap.Snapshotter, words string) error {
	snapshot := raftpb.Snapshot{Data: []byte("state")}
	at := &snapshot.Metadata
	in := strings.NewReader(words)
	if _, err := fmt.Fscan(in, &at.Index, &at.Term); err != nil {
		return err
	}
	for id := uint64(0); ; {
		if _, err := fmt.Fscan(in, &id); err != nil {
			break
		}
		at.ConfState.Voters = append(at.ConfState.Voters, id)
	}
	if err := s.SaveSnap(snapshot); err != nil {
		return err
	}
	return w.SaveSnapshot(walpb.Snapshot{Index: at.Index, Term: at.Term, ConfState: &at.ConfState})
}

func write(logs, snaps, story string) error {
	told, err := os.Open(story)
	if err != nil {
		return err
	}
	w, err := wal.Create(nowhere, logs, []byte("node 1"))
	if err != nil {
		return err
	}
	s := snap.New(nowhere, snaps)
	for lines := bufio.NewScanner(told); lines.Scan(); {
		what, words, _ := strings.Cut(lines.Text(), " ")
		if what == "save" {
			err = save(w, words)
		} else {
			err = saveSnapshot(w, s, words)
		}
		if err != nil {
			return err
		}
	}
	return w.Close()
}

func read(logs, snaps string) error {
	known, err := wal.ValidSnapshotEntries(nowhere, logs)
	if err != nil {
		return err
	}
	var from walpb.Snapshot
	snapshot, err := snap.New(nowhere, snaps).LoadNewestAvailable(known)
	if err == nil {
		from.Index, from.Term = snapshot.Metadata.Index, snapshot.Metadata.Term
	} else if !errors.Is(err, snap.ErrNoSnapshot) {
		return err
	}
	w, err := wal.Open(nowhere, logs, from)
	if err != nil {
		return err
	}
	metadata, state, entries, err := w.ReadAll()
	if err != nil {
		return err
	}
	fmt.Printf("%s, snapshot %d/%d, term %d vote %d commit %d\n", metadata, from.Index, from.Term,
		state.Term, state.Vote, state.Commit)
	for _, entry := range entries {
		fmt.Printf("%d/%d %d bytes\n", entry.Index, entry.Term, len(entry.Data))
	}
	return w.Close()
}

func main() {
	wal.SegmentSizeBytes = 4096
	var err error
	if os.Args[1] == "write" {
		err = write(os.Args[2], os.Args[3], os.Args[4])
	} else {
		err = read(os.Args[2], os.Args[3])
	}
	if err != nil {
		log.Fatal(err)
	}
}
