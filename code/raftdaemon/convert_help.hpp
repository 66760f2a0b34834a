// The part of raftetcd's --help that lists the `convert` commands.
//
// Tested by `./book test --only api`.
#pragma once

namespace raftdaemon {

/// Returns the last section of raftetcd's help. etcdserver/convert/options.cpp has the
/// details.
inline const char* convertHelp() {
  return R"(
Converting the data directory of a stopped member:
  convert from-etcd SOURCE --data-dir DIRECTORY
      Create a directory for raftetcd from the directory of an etcd member.
  convert to-etcd SOURCE --data-dir DIRECTORY
      Create a directory for etcd from the directory of a raftetcd member.
      For the details of both commands, run `convert --help`.
)";
}

}  // namespace raftdaemon
