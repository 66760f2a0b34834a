// Ensures that no node outlives raftcheck, however raftcheck ends.
//
// A process that receives SIGKILL cannot clean up, so a second process does: the guardian
// learns each node's process group through a socket, and kills the remaining groups when
// that socket closes. Tested by tools/book/tests/raftcheck/test_processes.py.
#pragma once

#include <sys/types.h>

namespace raftcheck::guardian {

/// Starts the guardian, and returns false if the system refuses. Call it once, before the
/// first thread starts. From then on, a normal exit, SIGINT, SIGTERM, SIGHUP and SIGQUIT
/// wait until the guardian has killed the nodes.
bool start();

/// Registers a process group. Returns false if raftcheck is already ending. The function
/// may be called between vfork and exec.
bool watch(pid_t group);

/// Unregisters a group. Call it before reaping the group's leader, because the system may
/// then reuse the number.
void forget(pid_t group);

}  // namespace raftcheck::guardian
