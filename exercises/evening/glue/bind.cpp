// Compiles a reader's raft.cpp, and calls the functions that it has in step STEP (1 to
// 6). This is the only file that is compiled after an edit, so it includes nothing large.
#include "raft.cpp"

// The reader's file comes first, so that the compiler reports its errors first.
#include "glue/bound_raft.hpp"

namespace evening {
namespace {

// A template, so that `if constexpr` discards the uses of members of later steps.
template <typename Node>
class Bound final : public BoundRaft {
 public:
  explicit Bound(Host& host) : raft_{host} {}

  void start() override {
    if constexpr (STEP >= 2) raft_.onStart();
  }

  void timeout() override {
    if constexpr (STEP >= 2) raft_.onTimeout();
  }

  void request(const Request& request) override { raft_.onRequest(request); }

  void receive(NodeId from, const Message& message) override {
    if constexpr (STEP >= 2) {
      if (auto* m = std::get_if<RequestVote>(&message)) raft_.onRequestVote(from, *m);
      if (auto* m = std::get_if<RequestVoteReply>(&message)) {
        raft_.onRequestVoteReply(from, *m);
      }
      if (auto* m = std::get_if<AppendEntries>(&message)) raft_.onAppendEntries(from, *m);
    }
    if constexpr (STEP >= 3) {
      if (auto* m = std::get_if<AppendEntriesReply>(&message)) {
        raft_.onAppendEntriesReply(from, *m);
      }
    }
  }

  std::optional<Report> report() const override {
    if constexpr (STEP >= 2) {
      Report report{raft_.role, raft_.currentTerm, {}, 0};
      if constexpr (STEP >= 3) {
        report.hasPlaceholder = !raft_.log.empty();
        if (report.hasPlaceholder)
          report.log.assign(raft_.log.begin() + 1, raft_.log.end());
        if constexpr (requires { report.matchIndex = &raft_.matchIndex; }) {
          report.matchIndex = &raft_.matchIndex;
        }
      }
      if constexpr (STEP >= 4) report.commit = raft_.commitIndex;
      return report;
    }
    return std::nullopt;
  }

 private:
  Node raft_;
};

}  // namespace

std::unique_ptr<BoundRaft> newRaft(Host& host) {
  return std::make_unique<Bound<Raft>>(host);
}

}  // namespace evening
