// A replica's three threads, besides those of its server:
//
//   proposer   passes queued commands to Raft, in order, while a leader is known
//   monitor    ends commands at their deadline, watches the leadership, stops the server
//   callback   runs the user's callbacks
//
// Tested by raftembed/replica_test.cpp.
#include "raftembed/replica.hpp"

#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "raftembed/adapter.hpp"
#include "raftembed/administration.hpp"
#include "raftembed/callback_thread.hpp"
#include "raftembed/options.hpp"
#include "raftembed/requests.hpp"
#include "raftembed/startup.hpp"

namespace raftembed {
namespace {

constexpr std::size_t kMaxQueuedLogLines = 1024;
constexpr int kChecksPerHeartbeat = 4;
constexpr const char* kWouldWaitForItself =
    "the state machine must not wait for its replica; make the call on another thread";

}  // namespace

class Replica::Impl {
 public:
  // Makes shutDown() wait until a public function has returned.
  class Call {
   public:
    explicit Call(Impl& impl) : impl_(impl) {
      const csp::MutexLock lock(impl_.lock_);
      ++impl_.calls_;
    }
    ~Call() {
      const csp::MutexLock lock(impl_.lock_);
      if (--impl_.calls_ == 0) impl_.isIdle_.notify_all();
    }
    Call(const Call&) = delete;
    Impl* operator->() const { return &impl_; }

   private:
    Impl& impl_;
  };
  using Request = Reply(server::Server&, const csp::Context&, const std::string& url);

  Impl(Options options, StateMachine& stateMachine)
      : options_(std::move(options)),
        stateMachine_(stateMachine),
        requests_(options_.maxPendingCommands, options_.requestTimeout),
        adapter_(stateMachine, [this](const Entry& entry, std::string result) {
          if (entry.session != session_) return;
          requests_.onApplied(entry.sequence, std::move(result));
        }) {}

  std::string open();
  void stop(const std::string& reason = "the replica has stopped");
  void shutDown();
  Reply submit(std::string command);
  std::optional<Reply> submit(std::string command, std::function<void(Reply)> callback);
  Reply readBarrier();
  Reply administer(Request* request, const std::string& url);
  Status status() const;

 private:
  server::Server& server() const { return *running_.server; }
  csp::Duration checkInterval() const {
    return csp::Duration(options_.heartbeatInterval) / kChecksPerHeartbeat;
  }
  std::optional<Reply> enqueue(std::string command, Requests::Deliver deliver);
  Reply catchUp(const csp::Context& ctx);
  void runProposer();
  void runMonitor();
  std::string waitForFailure();
  void setLeaderTerm(raft::Term term);
  void log(raft::Level level, const std::string& line);

  const Options options_;
  StateMachine& stateMachine_;
  const std::uint64_t session_ = randomId();
  const csp::Cancellable until_ = csp::withCancel({});
  const csp::Channel<csp::Unit> hasWork_ = csp::Channel<csp::Unit>::make(1, "commands");
  Requests requests_;
  Adapter adapter_;

  csp::Atomic<raft::Term> leaderTerm_ = 0;  // 0 while this replica does not lead
  csp::Atomic<bool> isLeadershipQueued_ = false;
  raft::Term reportedTerm_ = 0;  // only the callback thread uses it

  csp::AnnotatedMutex lock_;
  csp::Condition isIdle_;
  std::size_t calls_ RAFT_GUARDED_BY(lock_) = 0;

  CallbackThread callbacks_;
  Running running_;
  csp::Thread proposer_;
  csp::Thread monitor_;
};

std::string Replica::Impl::open() {
  raft::Logger logger;
  if (options_.log) logger = [this](auto level, const auto& line) { log(level, line); };
  const std::string error = start(options_, adapter_, logger, running_);
  if (!error.empty()) return error;
  proposer_ = csp::Thread([this] { runProposer(); });
  monitor_ = csp::Thread([this] { runMonitor(); });
  return {};
}

void Replica::Impl::stop(const std::string& reason) {
  requests_.close(reason);
  until_.cancel();
}

// The callbacks finish before any field is destroyed, because they may call the replica.
void Replica::Impl::shutDown() {
  stop();
  proposer_.join();
  monitor_.join();
  callbacks_.finish();
  csp::MutexLock lock(lock_);
  while (calls_ > 0) lock.wait(isIdle_);
}

// The reply bypasses the callback thread, so that a callback may wait here.
Reply Replica::Impl::submit(std::string command) {
  if (adapter_.isInStateMachine()) return rejected(kWouldWaitForItself);
  const std::size_t bytes = command.size();
  const auto replies = csp::Channel<Reply>::make(1, "reply");
  const auto deliver = [replies](Reply reply) { replies.send(std::move(reply)); };
  if (auto rejection = enqueue(std::move(command), deliver)) return *std::move(rejection);
  Reply reply = *replies.recv();
  requests_.release(bytes);
  return reply;
}

// A command holds its capacity until its callback starts, which limits the callbacks'
// queue. The callback is moved there, so that the callback thread also destroys it.
std::optional<Reply> Replica::Impl::submit(std::string command,
                                           std::function<void(Reply)> callback) {
  if (!callback) return rejected("the callback is empty; pass a function");
  const std::size_t bytes = command.size();
  auto deliver = [this, bytes, callback = std::move(callback)](Reply reply) mutable {
    callbacks_.post([this, bytes, run = std::exchange(callback, nullptr),
                     result = std::move(reply)]() mutable {
      requests_.release(bytes);
      run(std::move(result));
    });
  };
  return enqueue(std::move(command), std::move(deliver));
}

std::optional<Reply> Replica::Impl::enqueue(std::string command,
                                            Requests::Deliver deliver) {
  auto rejection =
      requests_.add(std::move(command), csp::Clock::now(), std::move(deliver));
  csp::select(csp::send(hasWork_, csp::Unit(), [] {}), csp::otherwise([] {}));
  return rejection;
}

Reply Replica::Impl::readBarrier() {
  const auto [ctx, cancel] = csp::withTimeout(until_.context, options_.requestTimeout);
  Reply reply = catchUp(ctx);
  cancel();
  return reply;
}

Reply Replica::Impl::administer(Request* request, const std::string& url) {
  if (auto why = checkUrl(url, options_); !why.empty()) return rejected(std::move(why));
  const auto [ctx, cancel] = csp::withTimeout(until_.context, options_.requestTimeout);
  Reply reply = catchUp(ctx);
  if (reply.isApplied()) reply = request(server(), ctx, url);
  cancel();
  return reply;
}

// The server counts the entries that a failed adapter has skipped as applied.
Reply Replica::Impl::catchUp(const csp::Context& ctx) {
  if (adapter_.isInStateMachine()) return rejected(kWouldWaitForItself);
  Reply reply = raftembed::readBarrier(server(), ctx);
  for (std::string why : {requests_.closeReason(), adapter_.failure()}) {
    if (!why.empty()) return rejected(std::move(why));
  }
  return reply;
}

Status Replica::Impl::status() const {
  Status status = statusOf(server());
  status.stopReason = requests_.closeReason();
  return status;
}

// Without a leader, commands stay queued, where a timeout is certain to be a rejection.
void Replica::Impl::runProposer() {
  while (!until_.context.err()) {
    const bool hasLeader = server().lead() != raft::kNone;
    const auto next = hasLeader ? requests_.take() : std::nullopt;
    if (!next) {
      const auto retry =
          hasLeader ? csp::RecvChannel<csp::TimePoint>() : csp::after(checkInterval());
      csp::select(csp::recv(hasWork_, [] {}), csp::recv(retry, [] {}),
                  csp::recv(until_.context.done(), [] {}));
      continue;
    }
    const auto [ctx, cancel] = csp::withDeadline(until_.context, next->deadline);
    const base::Error error =
        server().propose(ctx, encode({session_, next->sequence, next->command}));
    cancel();
    requests_.onProposed(next->sequence, error, server().termIsOver());
  }
}

// The requests end before the server stops, because stopping waits for the state machine.
void Replica::Impl::runMonitor() {
  const std::string failure = waitForFailure();
  if (failure.empty()) {
    server().tryTransferLeadershipOnShutdown();
    server().flushForwardedProposals();
  } else {
    stop(failure);
  }
  server().stop();
  running_.listener.reset();
  setLeaderTerm(0);
  if (failure.empty()) return;
  callbacks_.post([this, failure] { stateMachine_.onFatalError(failure); });
}

// Returns "" after stop().
std::string Replica::Impl::waitForFailure() {
  std::string failure;
  const auto onServerEnd = [&](base::Error error) {
    failure = describeFailure(options_, running_, error);
  };
  const auto onListenerEnd = [&](base::Error error) {
    failure = base::text("cannot accept connections: ", error.message(),
                         "; open the replica again");
  };
  while (failure.empty() && !until_.context.err()) {
    csp::select(csp::recv(csp::after(checkInterval()), [] {}),
                csp::recv(until_.context.done(), [] {}),
                csp::recv(server().ended(), onServerEnd),
                csp::recv(running_.listener->ended(), onListenerEnd));
    if (std::string cause = adapter_.failure(); !cause.empty()) return cause;
    requests_.expire(csp::Clock::now());
    // After a transfer, the former leader forwards the commands that it has held back.
    if (server().transferTimeLeft() == csp::Duration::zero()) {
      requests_.abandonEndedTerms();
    }
    const raft::Term term = server().term();  // the server updates it before the leader
    setLeaderTerm(server().lead() == server().peer().id ? term : 0);
  }
  return failure;
}

// At most one notification is queued, and it reports the state at the time when it runs.
void Replica::Impl::setLeaderTerm(raft::Term term) {
  if (leaderTerm_.exchange(term) == term || isLeadershipQueued_.exchange(true)) return;
  callbacks_.post([this] {
    isLeadershipQueued_ = false;
    const raft::Term now = leaderTerm_;
    const raft::Term before = std::exchange(reportedTerm_, now);
    if (before == now) return;
    if (before != 0) stateMachine_.onLeadership(false);
    if (now != 0) stateMachine_.onLeadership(true);
  });
}

void Replica::Impl::log(raft::Level level, const std::string& line) {
  if (level == raft::Level::Debug || callbacks_.backlog() >= kMaxQueuedLogLines) return;
  const char* prefix = level == raft::Level::Info ? "info: " : "warning: ";
  callbacks_.post([this, text = prefix + line] { options_.log(text); });
}

Replica::Opened Replica::open(Options options, StateMachine& stateMachine) {
  if (std::string why = checkOptions(options); !why.empty()) return {.error = why};
  auto impl = std::make_unique<Impl>(std::move(options), stateMachine);
  if (std::string why = impl->open(); !why.empty()) return {.error = why};
  return {.replica = std::unique_ptr<Replica>(new Replica(std::move(impl)))};
}

Replica::Replica(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Replica::~Replica() {
  impl_->shutDown();
}

Reply Replica::submit(std::string command) {
  return Impl::Call(*impl_)->submit(std::move(command));
}

std::optional<Reply> Replica::submit(std::string command,
                                     std::function<void(Reply)> callback) {
  return Impl::Call(*impl_)->submit(std::move(command), std::move(callback));
}

Reply Replica::readBarrier() {
  return Impl::Call(*impl_)->readBarrier();
}

Reply Replica::addLearner(const std::string& url) {
  return Impl::Call(*impl_)->administer(raftembed::addLearner, url);
}

Reply Replica::promote(const std::string& url) {
  return Impl::Call(*impl_)->administer(raftembed::promote, url);
}

Reply Replica::remove(const std::string& url) {
  return Impl::Call(*impl_)->administer(raftembed::remove, url);
}

Reply Replica::transferLeadership(const std::string& url) {
  return Impl::Call(*impl_)->administer(raftembed::transferLeadership, url);
}

Status Replica::status() const {
  return Impl::Call(*impl_)->status();
}

void Replica::stop() {
  Impl::Call(*impl_)->stop();
}

}  // namespace raftembed
