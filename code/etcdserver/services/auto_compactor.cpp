// Samples the store's revision, and proposes each compaction when it is due. Tested by
// etcdserver/services/auto_compactor_test.cpp.
#include "etcdserver/services/auto_compactor.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "etcdserver/rpc/methods.hpp"

namespace etcdserver {
namespace {

// A Compact call that sends its status to a channel, exactly once.
class CompactionCall final : public grpc::Call {
 public:
  CompactionCall(std::int64_t revision, csp::Channel<grpc::Status> result)
      : request_{.method = kCompact,
                 .message = pb::marshal(pb::CompactionRequest{.revision = revision}),
                 .came = csp::Clock::now()},
        result_(std::move(result)) {
#if STAGE >= AUTH
    request_.credentials.isMember = true;
#endif
  }
  ~CompactionCall() override { end(statusOf(base::Errc::Stopped)); }

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view) override { end({}); }
  void end(grpc::Status status) override {
    if (result_) std::exchange(result_, {}).send(std::move(status));
  }
  bool send(std::string_view) override { return false; }
  bool isOver() const override { return !result_; }
  bool postpone() override { return false; }

 private:
  grpc::Request request_;
  csp::Channel<grpc::Status> result_;
};

std::chrono::milliseconds steadyNow() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
      csp::Clock::now().time_since_epoch());
}

}  // namespace

AutoCompactor::AutoCompactor(Service service, grpc::Handle handle)
    : service_(std::move(service)), handle_(std::move(handle)) {
  const backend::Retention retention{
      .period = std::chrono::milliseconds(service_.flags.autoCompactionMillis),
      .revisions = service_.flags.autoCompactionRevisions};
  if (retention.period.count() == 0 && retention.revisions == 0) return;
  const std::string kept = retention.revisions > 0
                               ? base::text(retention.revisions, " revisions")
                               : base::text(retention.period.count(), " ms of history");
  service_.server.peer().logger(raft::Level::Info, "auto compaction keeps " + kept);
  thread_ = csp::Thread([this, retention] { run(retention); });
}

AutoCompactor::~AutoCompactor() {
  if (thread_.joinable()) thread_.join();
}

void AutoCompactor::run(backend::Retention retention) const {
  const server::Server& server = service_.server;
  backend::AutoCompaction schedule(retention, steadyNow(), service_.revision());
  while (csp::select(csp::recv(csp::after(schedule.tickInterval()), [] { return true; }),
                     csp::recv(server.done(), [] { return false; }))) {
    const bool isLeader = server.lead() == server.peer().id;
    const auto revision = schedule.tick(steadyNow(), service_.revision(), isLeader);
    if (revision && compact(*revision)) schedule.onCompacted(steadyNow(), *revision);
  }
}

// A client or an earlier leader may have compacted further, which counts as a success.
bool AutoCompactor::compact(std::int64_t revision) const {
  const auto isCompacted = [&] {
    return service_.backend.readKeys(
        [revision](const mvcc::Store& kv) { return kv.compactRev() >= revision; });
  };
  if (isCompacted()) return true;
  const raft::Logger& log = service_.server.peer().logger;
  log(raft::Level::Info, base::text("starting auto compaction at revision ", revision));
  const auto result = csp::Channel<grpc::Status>::make(1, "compacted");
  handle_(std::make_unique<CompactionCall>(revision, result));
  const grpc::Status status = *result.recv();
  if (isCompacted()) return true;
  log(raft::Level::Warning, base::text("auto compaction at revision ", revision,
                                       " failed and will be retried: ", status.message));
  return false;
}

}  // namespace etcdserver
