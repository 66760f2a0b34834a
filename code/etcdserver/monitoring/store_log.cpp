// Turns the changes between the backend's summaries into log lines. Tested by
// etcdserver/monitoring/store_log_test.cpp.
#include "etcdserver/monitoring/store_log.hpp"

#include <chrono>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "etcdserverpb/names.hpp"

namespace etcdserver {
namespace {

using base::text;
using raft::Level;

constexpr std::chrono::milliseconds kStoreLogInterval{100};

std::string describe(const etcdserverpb::AlarmMember& alarm) {
  return text("alarm ", nameOf(alarm.alarm), " of member ", raft::hex(alarm.memberId));
}

const char* remedyFor(etcdserverpb::AlarmType type) {
  if (type != etcdserverpb::AlarmType::NoSpace) {
    return "check that member's data, then run `etcdctl alarm disarm`";
  }
  return "writes that add data are rejected; run `etcdctl compaction` or raise "
         "--quota-backend-bytes, then run `etcdctl alarm disarm`";
}

}  // namespace

StoreLog::StoreLog(backend::Backend& backend, raft::Logger logger)
    : backend_(backend), logger_(std::move(logger)) {
  compactRev_ = backend_.takeSummaries().back().compactRev;
  const std::int64_t revision =
      backend_.readKeys([](const mvcc::Store& kv) { return kv.currentRev(); });
  logger_(Level::Info, text("loaded the store at revision ", revision,
                            "; newer log entries may still be applied"));
}

void StoreLog::poll() {
  for (auto& summary : backend_.takeSummaries()) logChanges(std::move(summary));
}

void StoreLog::logChanges(backend::Backend::Summary summary) {
  auto& [alarms, leaseCount, compactRev] = summary;
  if (std::exchange(compactRev_, compactRev) != compactRev) {
    logger_(Level::Info, text("compacted the history before revision ", compactRev));
  }
  for (const auto& alarm : alarms_) {
    if (!alarms.contains(alarm)) logger_(Level::Info, describe(alarm) + " is cleared");
  }
  for (const auto& alarm : alarms) {
    if (alarms_.contains(alarm)) continue;
    logger_(Level::Warning,
            text(describe(alarm), " is raised: ", remedyFor(alarm.alarm)));
  }
  alarms_ = std::move(alarms);
}

void StoreLog::run(const csp::RecvChannel<csp::Unit>& done) {
  while (csp::select(csp::recv(csp::after(kStoreLogInterval), [] { return true; }),
                     csp::recv(done, [] { return false; }))) {
    poll();
  }
  poll();
}

}  // namespace etcdserver
