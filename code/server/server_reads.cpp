// Whoever reads waits for the loop. Tested by server/server_test.cpp.
#include "csp/select.hpp"
#include "server/server.hpp"

namespace server {

using csp::recv;
using csp::select;
using csp::send;

Error Server::linearizableReadNotify(const csp::Context& ctx) {
#if STAGE >= API
  if (isConfirmed()) return {};
#endif
  return readThen(ctx, {});
}

// The loop calls `use` between two Readies, when everything is applied that the caller
// may know of.
Error Server::readThen(const csp::Context& ctx, const Reads::Reader& use) {
  const auto cancelled = [&] { return ctx.err(); };
  const auto stopped = [] { return Error(base::Errc::Stopped); };
  const auto done = [] { return Error(); };
  const auto reader = csp::Channel<csp::Unit>::make(1, "reader");
  const auto notify = [reader, use] {
    if (use) use();
    reader.send({});
  };
  const Error error =
      select(send(readers_, Reads::Reader(notify), done), recv(ctx.done(), cancelled),
             recv(until_.context.done(), stopped));
  if (error) return error;
  return select(recv(reader, done), recv(ctx.done(), cancelled),
                recv(until_.context.done(), stopped));
}

Result<raftpb::Snapshot> Server::backup(const csp::Context& ctx) {
  const auto copy = csp::Channel<raftpb::Snapshot>::make(1, "backup");
  const Error error = readThen(ctx, [this, copy] {
    if (state_.saveFile()) return copy.close();
    const raft::Index applied = member_->applied();
    const auto term = member_->config().storage->term(applied);
    copy.send({.data = state_.save(), .metadata = {.index = applied, .term = *term}});
  });
  if (error) return error;
  const auto state = copy.recv();
  if (state) return *state;
  return make_error_code(std::errc::not_supported);  // its state lies in a file
}

}  // namespace server
