// Primary: what only the leader knows, and how every member gets to know it.
//
//   ask ──we lead──────────────────> rounds ──> lease::Lessor
//       └─another does──> its peers' port ─┘
//
// One thread makes the lessor's rounds, by the three rules of lease/lessor.hpp: ten a
// second, and one whenever somebody asks.
//
// etcd: LeaseRenew in server/etcdserver/v3_server.go, server/lease/leasehttp. Tested by
// etcdserver/leases_test.cpp.
#pragma once

#include <optional>
#include <vector>

#include "etcdserver/service.hpp"
#include "etcdserverpb/lease_calls.hpp"
#include "server/request_ids.hpp"

namespace etcdserver {

/// All that one member wants to know at a time.
struct Questions {
  std::vector<pb::LeaseKeepAliveRequest> keepAlives = {};
  std::optional<pb::LeaseTimeToLiveRequest> timeToLive = {};
  raft::NodeId learner = raft::kNone;  ///< has it caught up?

  static void fields(auto& m, auto field) {
    field(1, "keepAlives", m.keepAlives);
    field(2, "timeToLive", m.timeToLive);
    field(3, "learner", m.learner);
  }
};

/// In the same order. Their headers are empty.
struct Answers {
  std::vector<pb::LeaseKeepAliveResponse> keepAlives = {};
  pb::LeaseTimeToLiveResponse timeToLive = {};
  bool isLearnerReady = false;

  static void fields(auto& m, auto field) {
    field(1, "keepAlives", m.keepAlives);
    field(2, "timeToLive", m.timeToLive);
    field(3, "isLearnerReady", m.isLearnerReady);
  }
};

/// Any thread may call it.
class Primary {
 public:
  /// Answers at `peers`, which must not listen yet, and stops to before this goes.
  Primary(Service service, httplib::Server& peers);
  ~Primary();  ///< the member has to have stopped

  /// Asks whoever leads, and the next one if need be: to ask twice does no harm.
  Result<Answers> ask(const csp::Context& ctx, const Questions& questions);

 private:
  struct Asked {
    Questions questions;
    csp::Channel<Answers> reply;  // closed: ask again
  };

  bool leads() const { return service_.server.lead() == service_.server.peer().id; }
  void handle(httplib::Server& peers);
  std::optional<Answers> askHere(const csp::Context& ctx, const Questions& questions);
  std::optional<Answers> askThere(raft::NodeId lead, const Questions& questions) const;
  void run();
  bool round(const std::vector<Asked>& all, lease::Millis began);
  bool hasToConfirm(const std::vector<Asked>& all) const;
  bool confirm();
  bool commit(const std::vector<pb::Request>& requests);
  Answers answersTo(const Questions& questions) const;

  const Service service_;
  const csp::Channel<Asked> asked_ = csp::Channel<Asked>::make(256, "primary");
  // Those of clients' requests begin with the member's own number.
  server::RequestIds ids_{service_.server.peer().id ^ 0x8000U};
  raft::Term term_ = 0;          // the lessor's; of the thread alone, like the next
  lease::Millis confirmed_ = 0;  // nobody else had begun to lead by then
  csp::Thread thread_;
};

}  // namespace etcdserver
