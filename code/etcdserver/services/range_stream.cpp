// RangeStream: a range whose response is never encoded as a whole. The values share the
// store's memory until their chunk is sent.
//
// etcd: RangeStream in server/etcdserver/v3_server.go. Tested by
// etcdserver/services/watches_test.cpp.
#include "apply/range.hpp"
#if STAGE >= AUTH
#include "etcdserver/access/access.hpp"
#endif
#include "etcdserver/rpc/checks.hpp"
#include "etcdserver/rpc/responses.hpp"
#include "etcdserver/services/watches.hpp"

namespace etcdserver {
namespace {

constexpr std::size_t kBytesOfAPiece = 1U << 20U;  // exceeded by at most one record

// One chunk of the response. Only the last chunk has a header, a count and `more`.
struct RangePiece {
  std::optional<pb::ResponseHeader> header = {};
  std::vector<pb::KeyValue> kvs = {};
  bool more = false;
  std::int64_t count = 0;

  static void fields(auto& m, auto field) { pb::RangeResponse::fields(m, field); }
};

struct RangeStreamResponse {
  RangePiece piece = {};

  static void fields(auto& m, auto field) { field(1, "range_response", m.piece); }
};

// raftetcd could support these options, but rejects them as etcd does, so that a client
// that works with raftetcd also works with etcd.
const char* unsupportedIn(const pb::RangeRequest& r) {
  const bool isAscending =
      r.sortTarget == pb::SortTarget::Key && r.sortOrder == pb::SortOrder::Ascend;
  if (r.sortOrder != pb::SortOrder::None && !isAscending) return "custom sort orders";
  const bool filters = r.minModRevision != 0 || r.maxModRevision != 0 ||
                       r.minCreateRevision != 0 || r.maxCreateRevision != 0;
  return filters ? "revision filters" : nullptr;
}

#if STAGE >= AUTH
// Like buildOrReject, but it checks the user's permission before and after the read.
std::shared_ptr<apply::ResponseBudget> buildIfPermitted(const Service& service,
                                                        grpc::Call& call,
                                                        const pb::RangeRequest& r,
                                                        const BuildResponse& build) {
  const auto authRevision = checkRead(service, call.request().credentials, r);
  Error error = authRevision.error();
  if (!error) {
    auto reservation = buildOrReject(service, call, build);
    if (!reservation) return nullptr;
    error = recheckRead(service, *authRevision);
    if (!error) return reservation;
  }
  call.end(statusOf(error));
  return nullptr;
}

#endif
}  // namespace

void answerRangeStream(const Service& service, grpc::Call& call) {
  const auto r = pb::unmarshal<pb::RangeRequest>(call.request().message);
  Error error = r ? check(*r, 0) : r.error();
  if (const char* what = error ? nullptr : unsupportedIn(*r)) {
    return call.end(
        {grpc::Code::Unimplemented, std::string("RangeStream does not support ") + what});
  }
  if (!error && !r->serializable) {
    error = service.server.linearizableReadNotify(Deadline(call).ctx);
  }
  if (error) return call.end(statusOf(error));
  Result<pb::RangeResponse> all = pb::RangeResponse();
  const auto build = [&](apply::ResponseBudget& budget) {
    all = apply::range(service.backend.view(), *r, &budget);
  };
#if STAGE >= AUTH
  const auto reservation = buildIfPermitted(service, call, *r, build);
#else
  const auto reservation = buildOrReject(service, call, build);
#endif
  if (!reservation) return;
  if (!all) return call.end(statusOf(all.error()));
  service.backend.statistics.countRead(pb::RangeResponse());
  reservation->markEncoded();  // only one piece at a time is encoded

  RangeStreamResponse next;
  std::size_t bytes = 0;
  for (pb::KeyValue& kv : all->kvs) {
    if (bytes >= kBytesOfAPiece) {
      if (!call.send(pb::marshal(std::exchange(next, {})))) return;
      bytes = 0;
    }
    bytes += kv.key.size() + kv.value.size();
    next.piece.kvs.push_back(std::move(kv));
  }
  next.piece.header = service.header(all->header.revision);
  next.piece.more = all->more;
  next.piece.count = all->count;
  call.answer(pb::marshal(next));
}

}  // namespace etcdserver
