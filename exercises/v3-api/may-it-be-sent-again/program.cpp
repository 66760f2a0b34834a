// Prints the same in every run.
#include <cstdio>

#include "etcdserver/rpc/rpctypes.hpp"
#include "etcdserverpb/error.hpp"

namespace {

void tell(const char* what, base::Error why) {
  const bool isOpen = etcdserver::statusOf(why).code == grpc::Code::Unavailable;
  std::printf("%s: %s\n", what, isOpen ? "nobody knows" : "not done");
}

}  // namespace

int main() {
  tell("no key", etcdserverpb::Errc::EmptyKey);
  tell("no room", etcdserverpb::Errc::NoSpace);
  tell("too slow", base::Errc::DeadlineExceeded);
  tell("a new leader", base::Errc::ProposalDropped);
  tell("no such lease", etcdserverpb::Errc::LeaseNotFound);
  tell("shut down", base::Errc::Stopped);
}
