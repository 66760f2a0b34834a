// Prints the same in every run.
#include <cstdio>

#include "etcdserver/rpc/rpctypes.hpp"
#include "etcdserverpb/error.hpp"

namespace {

void print(const char* what, base::Error error) {
  const bool isUnknown = etcdserver::statusOf(error).code == grpc::Code::Unavailable;
  std::printf("%s: %s\n", what, isUnknown ? "nobody knows" : "not done");
}

}  // namespace

int main() {
  print("no key", etcdserverpb::Errc::EmptyKey);
  print("no room", etcdserverpb::Errc::NoSpace);
  print("too slow", base::Errc::DeadlineExceeded);
  print("a new leader", base::Errc::TimeoutDueToLeaderFail);
  print("no such lease", etcdserverpb::Errc::LeaseNotFound);
  print("shut down", base::Errc::Stopped);
}
