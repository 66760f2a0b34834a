// Responds to the calls of gRPC's Health service. Tested by
// etcdserver/services/grpc_health_test.cpp.
#include "etcdserver/services/grpc_health.hpp"

#include <cstdint>
#include <utility>

namespace etcdserver {
namespace {

constexpr std::int32_t kServing = 1;
constexpr std::int32_t kServiceUnknown = 3;

struct HealthCheckRequest {
  pb::Text service = {};

  static void fields(auto& m, auto field) { field(1, "service", m.service); }
};

struct HealthCheckResponse {
  std::int32_t status = 0;

  static void fields(auto& m, auto field) { field(1, "status", m.status); }
};

// Protobuf encodes a map as a list of entries. Ours has one, whose key is empty.
struct HealthListResponse {
  struct Entry {
    HealthCheckResponse value = {kServing};

    static void fields(auto& m, auto field) { field(2, "value", m.value); }
  };
  Entry statuses = {};

  static void fields(auto& m, auto field) { field(1, "statuses", m.statuses); }
};

}  // namespace

void answerHealthCheck(const Service& /*service*/, grpc::Call& call) {
  const auto request = pb::unmarshal<HealthCheckRequest>(call.request().message);
  if (!request) return call.end(statusOf(request.error()));
  if (!request->service.empty()) {
    return call.end({grpc::Code::NotFound, "unknown service"});
  }
  call.answer(pb::marshal(HealthCheckResponse{kServing}));
}

void answerHealthList(const Service& /*service*/, grpc::Call& call) {
  call.answer(pb::marshal(HealthListResponse()));
}

HealthWatches::~HealthWatches() {
  if (thread_.joinable()) thread_.join();
}

void HealthWatches::add(grpc::CallPtr call) {
  const auto request = pb::unmarshal<HealthCheckRequest>(call->request().message);
  if (!request) return call->end(statusOf(request.error()));
  const bool isKnown = request->service.empty();
  call->push(pb::marshal(HealthCheckResponse{isKnown ? kServing : kServiceUnknown}));
  streams_.add(std::move(call));
  std::call_once(isStarted_, [this] {
    thread_ = csp::Thread([this] {
      while (streams_.wait()) continue;  // drops the streams of clients that have gone
    });
  });
}

}  // namespace etcdserver
