// Responses that grow with the store: building them within the member's ResponseMemory,
// and the errors for responses that do not fit.
//
// Tested by etcdserver/rpc/responses_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// Builds a response within the budget. It changes nothing, so it may be called again.
using BuildResponse = std::function<void(apply::ResponseBudget& budget)>;

/// Returns a reservation for a worker that also serves small calls. The reservation fails
/// for a large response, and for one that the call's connection cannot accept yet. The
/// caller then passes the call to a slow worker, which uses buildOrReject().
std::shared_ptr<backend::Reservation> reserveWithoutWaiting(const Service& service,
                                                            const grpc::Call& call);

/// Returns whether the response has so far requested no more than a medium one may.
inline bool isMedium(const apply::ResponseBudget& budget) {
  return budget.requestedBytes() <= backend::kMaxMediumResponseBytes;
}

/// Waits until `isReady` returns true. The server's timeout does not limit this wait.
/// Returns false, and ends the call, if the client leaves or the member stops first.
bool waitUntil(const Service& service, grpc::Call& call,
               const std::function<bool()>& isReady);

/// Restarts the server's timeout for a call that backpressure may have delayed. Without a
/// leader it does nothing, so that a queue of calls that cannot succeed empties in time.
void restartTimeoutIfLed(const Service& service, grpc::Call& call);

/// Calls `build` until the response fits, and returns the response's reservation. It
/// waits while other responses occupy the memory. If the response can never fit, or if
/// waitUntil() fails, it ends the call with an error and returns null.
std::shared_ptr<apply::ResponseBudget> buildOrReject(const Service& service,
                                                     grpc::Call& call,
                                                     const BuildResponse& build);

/// Returns the error for a read whose response can never fit.
grpc::Status statusOfTooLarge();

/// Returns the error for a write that was applied, but whose response is incomplete.
grpc::Status statusOfOmitted(const pb::Response& response);

/// Sends the response, and keeps its memory reserved until the last byte has been sent.
template <class Response>
void answerWithin(const Service& service, grpc::Call& call, Response response,
                  const std::shared_ptr<apply::ResponseBudget>& budget) {
  if (budget && budget->requestedBytes() > backend::kSmallResponseBytes) {
    call.holdUntilSent(budget);
  }
  service.answer(call, std::move(response));
  if (budget) budget->markEncoded();
}

}  // namespace etcdserver
