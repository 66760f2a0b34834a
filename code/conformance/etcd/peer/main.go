// A peer that uses etcd's own transport and echoes every message. Another transport can thus test
// both directions: that etcd decodes its messages, and that it decodes etcd's.
//
//	peer URL THEIR-URL      runs as member 2 of cluster 7; THEIR-URL is member 1
package main

import (
	"context"
	"log"
	"net/http"
	"net/url"
	"os"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	stats "go.etcd.io/etcd/server/v3/etcdserver/api/v2stats"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

type echo struct {
	transport   *rafthttp.Transport
	snapshotter *snap.Snapshotter
}

func (e *echo) Process(_ context.Context, m raftpb.Message) error {
	m.From, m.To = m.To, m.From
	if m.Type != raftpb.MsgSnap {
		e.transport.Send([]raftpb.Message{m})
		return nil
	}
	// The transport has saved the state that followed the message in a file.
	path, err := e.snapshotter.DBFilePath(m.Snapshot.Metadata.Index)
	if err != nil {
		return err
	}
	state, err := os.Open(path)
	if err != nil {
		return err
	}
	about, err := state.Stat()
	if err != nil {
		return err
	}
	e.transport.SendSnapshot(*snap.NewMessage(m, state, about.Size()))
	return nil
}

func (*echo) IsIDRemoved(uint64) bool                    { return false }
func (*echo) ReportUnreachable(uint64)                   {}
func (*echo) ReportSnapshot(uint64, raft.SnapshotStatus) {}

func main() {
	log.SetFlags(0)
	folder, err := os.MkdirTemp("", "peer")
	if err != nil {
		log.Fatal(err)
	}
	own, err := url.Parse(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	e := &echo{snapshotter: snap.New(zap.NewNop(), folder)}
	e.transport = &rafthttp.Transport{
		Logger: zap.NewNop(), ID: 2, ClusterID: 7, URLs: types.MustNewURLs(os.Args[1:2]), Raft: e,
		Snapshotter: e.snapshotter, ServerStats: stats.NewServerStats("", ""),
		LeaderStats: stats.NewLeaderStats(zap.NewNop(), "2"), ErrorC: make(chan error, 1),
	}
	if err := e.transport.Start(); err != nil {
		log.Fatal(err)
	}
	e.transport.AddPeer(1, os.Args[2:3])
	log.Fatal(http.ListenAndServe(own.Host, e.transport.Handler()))
}
