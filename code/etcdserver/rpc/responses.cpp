// Reserves memory for a response, waits for that memory, and reports a response that does
// not fit. Tested by etcdserver/rpc/responses_test.cpp.
#include "etcdserver/rpc/responses.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <variant>

#include "base/text.hpp"
#include "csp/select.hpp"

namespace etcdserver {
namespace {

constexpr std::chrono::milliseconds kPollInterval{10};

}  // namespace

std::shared_ptr<backend::Reservation> reserveWithoutWaiting(const Service& service,
                                                            const grpc::Call& call) {
  constexpr std::size_t kMaxCost = backend::kMaxMediumResponseBytes;
  const std::size_t payloadBytes = std::min(call.maxResponseBytes(), kMaxCost);
  auto reservation = service.backend.newReservation();
  reservation->limitTo(std::min(apply::responseCost(payloadBytes), kMaxCost));
  return reservation;
}

bool waitUntil(const Service& service, grpc::Call& call,
               const std::function<bool()>& isReady) {
  while (!isReady()) {
    const bool hasStopped =
        csp::select(csp::recv(csp::after(kPollInterval), [] { return false; }),
                    csp::recv(service.server.done(), [] { return true; }));
    if (hasStopped || call.isOver()) {
      call.end(statusOf(base::Errc::Stopped));
      return false;
    }
  }
  return true;
}

// A new time of arrival would hide from hasLeft() that the call has seen an outage.
void restartTimeoutIfLed(const Service& service, grpc::Call& call) {
  const server::Server& server = service.server;
  const bool hasSeenOutage = server.hasLackedLeaderSince(call.request().came);
  if (server.lead() == raft::kNone || (hasSeenOutage && call.hasHungUp())) return;
  call.restartTimeout();
}

std::shared_ptr<apply::ResponseBudget> buildOrReject(const Service& service,
                                                     grpc::Call& call,
                                                     const BuildResponse& build) {
  for (;;) {
    auto reservation = service.backend.newReservation();
    build(*reservation);
    if (!reservation->isExhausted()) {
      const bool isSmall = reservation->requestedBytes() <= backend::kSmallResponseBytes;
      if (!isSmall) call.holdUntilSent(reservation);
      return reservation;
    }
    if (reservation->isTooLarge()) {
      call.end(statusOfTooLarge());
      return nullptr;
    }
    const auto hasMemory = [&] { return reservation->releaseAndPoll(); };
    if (!waitUntil(service, call, hasMemory)) return nullptr;
    call.restartTimeout();
  }
}

grpc::Status statusOfTooLarge() {
  return {grpc::Code::ResourceExhausted,
          "the response is too large for the member's memory limit; set a limit on the "
          "ranges, or send them as separate requests"};
}

// The code is not ResourceExhausted, because that code (HTTP 429) invites a retry.
grpc::Status statusOfOmitted(const pb::Response& response) {
  std::string message = "the request was applied";
  const auto addRevision = [&](const auto& r) {
    if constexpr (requires { r.header; }) {
      message += base::text(" at revision ", r.header.revision);
    }
  };
  std::visit(addRevision, response);
  if (const auto* txn = std::get_if<pb::TxnResponse>(&response)) {
    message += txn->succeeded ? " (success branch)" : " (failure branch)";
  }
  return {grpc::Code::OutOfRange,
          message +
              ", but its response is too large for the member's memory limit; "
              "do not repeat it, and read the keys in separate requests"};
}

}  // namespace etcdserver
