// raftkv: one member of a small key-value store.
//
//   raftkv                                  a cluster of one
//   raftkv --name one --initial-cluster one=http://host:2380,two=...
//
//   raftkv snapshot restore BACKUP ...      a new cluster from the state of an old one
//
// --help lists the flags, and kv/api.hpp lists the HTTP routes.
#include "kv/api.hpp"
#include "kv/snapshot_command.hpp"
#include "raftdaemon/process.hpp"
#include "raftdaemon/snapshot_usage.hpp"

int main(int argc, char** argv) {
  if (raftdaemon::isSnapshotCommand(argc, argv))
    return kv::runSnapshotCommand(argc, argv);
  kv::Store store;
  raftdaemon::Process process(argc, argv);
  server::Server& server = process.start(store);
  process.run(kv::newApi(process.flags, server, store, process.deletionCheck()));
}
