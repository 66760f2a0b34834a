// Responses that grow with the store: building them within the member's ResponseMemory,
// and the errors for responses that do not fit.
//
// Tested by etcdserver/responses_test.cpp.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "etcdserver/service.hpp"

namespace etcdserver {

/// Builds a response within the budget. It changes nothing, so it may be called again.
using BuildResponse = std::function<void(apply::ResponseBudget& budget)>;

/// Calls `build` until the response fits, and returns the response's reservation. While
/// other responses occupy the memory, it waits until the call's deadline. If the response
/// does not fit, it ends the call with an error and returns null.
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
  call.holdUntilSent(budget);
  service.answer(call, std::move(response));
  if (budget) budget->markEncoded();
}

}  // namespace etcdserver
