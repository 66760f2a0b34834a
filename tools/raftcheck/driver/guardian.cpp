#include "raftcheck/driver/guardian.hpp"

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <set>

namespace raftcheck::guardian {
namespace {

constexpr int kEndingSignals[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};

int guardianSocket = -1;
pid_t guardianPid = -1;

// A positive number registers a group, and its negative unregisters the group.
bool tell(pid_t number) {
  return send(guardianSocket, &number, sizeof number, MSG_NOSIGNAL) == sizeof number;
}

[[noreturn]] void guard(int socket) {
  setsid();  // signals for raftcheck's process group must not end the guardian
  prctl(PR_SET_NAME, "node-guardian");  // nor must `killall raftcheck`
  for (int signal : kEndingSignals) std::signal(signal, SIG_IGN);
  std::set<pid_t> groups;
  for (pid_t number;
       recv(socket, &number, sizeof number, MSG_WAITALL) == sizeof number;) {
    if (number > 0) groups.insert(number);
    if (number < 0) groups.erase(-number);
  }
  for (pid_t group : groups) kill(-group, SIGKILL);
  _exit(0);
}

void killNodes() {
  shutdown(guardianSocket, SHUT_WR);
  waitpid(guardianPid, nullptr, 0);
}

void killNodesAndEnd(int signal) {
  killNodes();
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

}  // namespace

bool start() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return false;
  guardianPid = fork();
  if (guardianPid < 0) return false;
  if (guardianPid == 0) {
    close(ends[0]);
    guard(ends[1]);
  }
  close(ends[1]);
  guardianSocket = ends[0];
  // The children of a killed wrapper script become our children, so we can reap them.
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  std::signal(SIGCHLD, SIG_DFL);
  std::signal(SIGPIPE, SIG_IGN);  // a node may exit before it has read its input
  for (int signal : kEndingSignals) {
    if (std::signal(signal, killNodesAndEnd) == SIG_IGN) std::signal(signal, SIG_IGN);
  }
  std::atexit(killNodes);
  return true;
}

bool watch(pid_t group) {
  return tell(group);
}

void forget(pid_t group) {
  tell(-group);
}

}  // namespace raftcheck::guardian
