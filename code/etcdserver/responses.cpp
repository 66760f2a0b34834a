// Tested by etcdserver/responses_test.cpp.
#include "etcdserver/responses.hpp"

#include <chrono>
#include <string>
#include <variant>

#include "base/text.hpp"
#include "csp/select.hpp"

namespace etcdserver {
namespace {

constexpr std::chrono::milliseconds kPollInterval{10};

// Returns false if the client leaves, the deadline passes or the member stops first.
bool waitForMemory(const Service& service, const grpc::Call& call,
                   backend::Reservation& failed) {
  const Deadline deadline(call);
  const auto stop = [] { return false; };
  while (!call.isOver() && !deadline.ctx.err()) {
    if (failed.releaseAndPoll()) return true;
    if (!csp::select(csp::recv(csp::after(kPollInterval), [] { return true; }),
                     csp::recv(service.server.done(), stop))) {
      break;
    }
  }
  return false;
}

}  // namespace

std::shared_ptr<apply::ResponseBudget> buildOrReject(const Service& service,
                                                     grpc::Call& call,
                                                     const BuildResponse& build) {
  for (;;) {
    auto reservation = service.backend.newReservation();
    build(*reservation);
    if (!reservation->isExhausted()) return reservation;
    const bool isTooLarge = reservation->isTooLarge();
    if (!isTooLarge && waitForMemory(service, call, *reservation)) continue;
    const grpc::Status busy{grpc::Code::ResourceExhausted,
                            "etcdserver: too many requests"};
    call.end(isTooLarge ? statusOfTooLarge() : busy);
    return nullptr;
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
