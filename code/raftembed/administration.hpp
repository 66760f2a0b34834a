// The requests that a replica serves on the caller's thread: read barriers, membership
// changes and leadership transfers.
//
// A request is Rejected only before anything has been proposed. From then on, every
// failure is Unknown.
//
// Tested by raftembed/administration_test.cpp.
#pragma once

#include <string>

#include "csp/context.hpp"
#include "raftembed/replica.hpp"
#include "server/server.hpp"

namespace raftembed {

/// Implements Replica::readBarrier. The other requests must follow a successful call, so
/// that they see the current membership.
Reply readBarrier(server::Server& server, const csp::Context& ctx);

/// Implements Replica::addLearner for a valid `url`.
Reply addLearner(server::Server& server, const csp::Context& ctx, const std::string& url);

/// Implements Replica::promote.
Reply promote(server::Server& server, const csp::Context& ctx, const std::string& url);

/// Implements Replica::remove.
Reply remove(server::Server& server, const csp::Context& ctx, const std::string& url);

/// Implements Replica::transferLeadership.
Reply transferLeadership(server::Server& server, const csp::Context& ctx,
                         const std::string& url);

/// Implements Replica::status, except for Status::stopReason.
Status statusOf(const server::Server& server);

}  // namespace raftembed
