// Logs users in, and proposes the requests that manage users and roles. Tested by
// etcdserver/services/auth_service_test.cpp.
#include "etcdserver/services/auth_service.hpp"

#include <utility>
#include <variant>
#include <vector>

#include "auth/error.hpp"
#include "auth/password.hpp"
#include "base/check.hpp"
#include "base/text.hpp"
#include "etcdserver/access/access.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/etcd_differences.hpp"
#endif
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserver/tokens/passwords.hpp"
#if STAGE >= JOIN_ETCD
#include "etcdserver/peers/proposals.hpp"
#endif
#include "etcdserver/rpc/responses.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "server/offer.hpp"

namespace etcdserver {
namespace {

// This member may not yet have applied the entry that gave the user the role root, so it
// catches up before it rejects the call.
Error checkRootEarly(const Service& service, grpc::Call& call) {
  const grpc::Credentials& credentials = call.request().credentials;
  if (!checkAccess(service, AccessRule::Root, credentials)) return {};
  restartTimeoutIfLed(service, call);
  const Error error = service.server.linearizableReadNotify(Deadline(call).ctx);
  return error ? error : checkAccess(service, AccessRule::Root, credentials);
}

#if STAGE >= JOIN_ETCD
// Older programs have accepted names and passwords that are not UTF-8. Such a name can
// still be deleted. Such a password still logs in, because it never enters the log.
template <class Request>
Result<Request> decodeWithOldStrings(const Service& service, std::string_view bytes) {
  Result<Request> valid = pb::unmarshal<Request>(bytes);
  if (valid.error() != pb::Errc::InvalidUtf8) return valid;
  Result<Request> any = pb::unmarshal<Request>(bytes, {.allowsInvalidUtf8 = true});
  if (!any) return any;
  const auto store = service.backend.authStore();
  if constexpr (std::same_as<Request, pb::AuthenticateRequest>) {
    return raftpb::isUtf8(any->name) && store->passwordHash(any->name) ? any : valid;
  } else {
    return deletesStoredName(*store, *any) ? any : valid;
  }
}

#endif
Result<pb::AuthenticateRequest> decodeLogin([[maybe_unused]] const Service& service,
                                            std::string_view bytes) {
#if STAGE >= JOIN_ETCD
  return decodeWithOldStrings<pb::AuthenticateRequest>(service, bytes);
#else
  return pb::unmarshal<pb::AuthenticateRequest>(bytes);
#endif
}

}  // namespace

// A plain password is in an entry only if etcd 3.4 proposed it. Applying that entry must
// not fail, so a password that bcrypt cannot take gets a hash that matches nothing.
auth::Hooks passwordHooks(unsigned cost) {
  return {.hashPassword = [cost](std::string_view password) {
    return hashPassword(password, cost).value_or("*");
  }};
}

// The logins that are already in the log are skipped. Applying them again after a restart
// would revive tokens that expired long ago. A later leader may overwrite the end of the
// log with new logins, which have a higher term.
AuthService::AuthService(const Service& service)
    : service_(service), sweep_(server::kMaxOfferTime, [this] { freeDepartedCalls(); }) {
  const raft::Storage& log = service.server.log();
  const raft::Index last = log.lastIndex();
  const Result<raft::Term> lastTerm = log.term(last);
  const auto isOld = [&log, last, lastTerm](raft::Index index) {
    if (index > last) return false;
    const Result<raft::Term> term = log.term(index);
    return !term || !lastTerm || *term <= *lastTerm;
  };
  auth::Hooks hooks = passwordHooks(service.flags.auth.bcryptCost);
  hooks.onEvent = [tokens = service.tokens, isOld](const auth::Event& event) {
    if (event.kind == auth::Event::Kind::Authenticated && isOld(event.index)) return;
    tokens->onEvent(event);
  };
  service.backend.setAuthHooks(std::move(hooks));
}

AuthService::Queue::Queue(AuthService& owner, const raftnet::BatchOptions& options)
    : calls(owner.service_.workers, options, [this, &owner](std::vector<Waiting> batch) {
        RAFT_CHECK(batch.size() == 1, "these calls are served one at a time");
        --length;
        const auto& [call, answer] = batch.front();
        if (!call->isOver()) (owner.*answer)(*call);
      }) {}

void AuthService::freeDepartedCalls() {
  for (Queue* queue : {&entries_, &statuses_, &logins_, &newPasswords_}) {
    const auto isDeparted = [&](const Waiting& each) {
      const bool isRead = queue == &statuses_;
      return isRead ? each.call->isOver() : hasLeft(*each.call, service_.server);
    };
    const std::vector<Waiting> departed = queue->calls.extract(isDeparted);
    queue->length -= departed.size();
  }
}

grpc::Handle AuthService::handlerFor(Queue& queue, Answer answer) {
  return [&queue, answer](grpc::CallPtr call) {
    if (++queue.length <= kMaxWaitingAuthCalls) {
      return queue.calls.add({std::move(call), answer});
    }
    --queue.length;
    call->end(statusOf(std::make_error_code(std::errc::no_buffer_space)));
  };
}

template <class Request>
void AuthService::forward(grpc::Call& call) {
#if STAGE >= JOIN_ETCD
  auto request = decodeWithOldStrings<Request>(service_, call.request().message);
#else
  auto request = pb::unmarshal<Request>(call.request().message);
#endif
  if (!request) return call.end(statusOf(request.error()));
  submit(call, *std::move(request));
}

std::map<std::string, grpc::Handle> AuthService::methods() {
  using Self = AuthService;
  const auto logged = [this](Answer answer) { return handlerFor(entries_, answer); };
  return {
      {kAuthStatus, handlerFor(statuses_, &Self::status)},
      {kAuthenticate, handlerFor(logins_, &Self::authenticate)},
      {kUserAdd, handlerFor(newPasswords_, &Self::addUser)},
      {kUserChangePassword, handlerFor(newPasswords_, &Self::changePassword)},
      {kAuthEnable, logged(&Self::forward<pb::AuthEnableRequest>)},
      {kAuthDisable, logged(&Self::forward<pb::AuthDisableRequest>)},
      {kUserGet, logged(&Self::forward<pb::AuthUserGetRequest>)},
      {kUserList, logged(&Self::forward<pb::AuthUserListRequest>)},
      {kUserDelete, logged(&Self::forward<pb::AuthUserDeleteRequest>)},
      {kUserGrantRole, logged(&Self::forward<pb::AuthUserGrantRoleRequest>)},
      {kUserRevokeRole, logged(&Self::forward<pb::AuthUserRevokeRoleRequest>)},
      {kRoleAdd, logged(&Self::forward<pb::AuthRoleAddRequest>)},
      {kRoleGet, logged(&Self::forward<pb::AuthRoleGetRequest>)},
      {kRoleList, logged(&Self::forward<pb::AuthRoleListRequest>)},
      {kRoleDelete, logged(&Self::forward<pb::AuthRoleDeleteRequest>)},
      {kRoleGrantPermission, logged(&Self::forward<pb::AuthRoleGrantPermissionRequest>)},
      {kRoleRevokePermission,
       logged(&Self::forward<pb::AuthRoleRevokePermissionRequest>)}};
}

// etcd proposes an entry for this call. A read gives the same answer, and also works
// while some members cannot apply such entries.
void AuthService::status(grpc::Call& call) {
  Error error = service_.server.linearizableReadNotify(Deadline(call).ctx);
  const auto store = service_.backend.authStore();
  if (!error) error = userOf(service_, *store, call.request().credentials).error();
  if (error) return call.end(statusOf(error));
  service_.answer(call,
                  pb::AuthStatusResponse{.header = {.revision = service_.revision()},
                                         .enabled = store->isEnabled(),
                                         .authRevision = store->revision()});
}

void AuthService::authenticate(grpc::Call& call) {
  const auto request = decodeLogin(service_, call.request().message);
  if (!request) return call.end(statusOf(request.error()));
  const Result<apply::Outcome> outcome = logIn(call, *request);
  if (!outcome) return call.end(statusOf(outcome.error()));
  auto response = std::get<pb::AuthenticateResponse>(outcome->authResponse);
  auth::Event login = *outcome->authEvent;
#if STAGE >= JOIN_ETCD
  // etcd 3.4 accepts a simple token only with an index that is one higher.
  if (hasEtcd34(service_.server.versions())) ++login.index;
#endif
  const std::optional<std::string> token = service_.tokens->issue(login);
  if (!token) {
    return call.end({grpc::Code::Unknown,
                     "auth: cannot issue a token; --auth-token must be simple, or jwt "
                     "with a priv-key, and the user name must be UTF-8"});
  }
  response.token = *token;
  service_.answer(call, std::move(response));
}

// The read ensures that a replaced password is no longer accepted. The password may also
// change while bcrypt runs, so the login counts only if its entry finds the same hash.
Result<apply::Outcome> AuthService::logIn(grpc::Call& call,
                                          const pb::AuthenticateRequest& request) {
  restartTimeoutIfLed(service_, call);
  const Error error = service_.server.linearizableReadNotify(Deadline(call).ctx);
  if (error) return error;
  while (!call.isOver()) {
    const auto hash = service_.backend.authStore()->passwordHash(request.name);
    if (!hash) return hash.error();
    if (!matchesPassword(*hash, request.password)) {
      // An unknown name is not logged, because it may be a password in the wrong field.
      service_.server.peer().logger(
          raft::Level::Warning,
          "wrong password for the user " + raftdaemon::printable(request.name));
      break;
    }
    const pb::InternalAuthenticateRequest login{
        .name = request.name, .simpleToken = service_.tokens->newLetters()};
    Result<apply::Outcome> outcome = propose(call, {}, login);
    if (!outcome) return outcome;
    RAFT_CHECK(outcome->authEvent, "an applied login has an event");
    const auto current = outcome->authEvent->store->passwordHash(request.name);
    if (current && *current == *hash) return outcome;
  }
  return Error(auth::Errc::AuthFailed);
}

// The state machine makes the decisive check. The early check only keeps a client without
// rights from occupying the workers with bcrypt.
template <class Request>
void AuthService::hashAndSubmit(grpc::Call& call, Request request) {
  if (const Error error = checkRootEarly(service_, call))
    return call.end(statusOf(error));
  const auto hash = hashPassword(request.password, service_.flags.auth.bcryptCost);
  if (!hash) {
    return call.end({grpc::Code::InvalidArgument,
                     base::text("a password must have at most ", auth::kMaxPasswordBytes,
                                " bytes and no NUL byte; choose another password")});
  }
  request.hashedPassword = toBase64(*hash);
#if STAGE >= JOIN_ETCD
  if (!needsPlainPassword(service_.server.versions())) request.password.clear();
#else
  request.password.clear();
#endif
  submit(call, std::move(request));
}

void AuthService::addUser(grpc::Call& call) {
  auto request = pb::unmarshal<pb::AuthUserAddRequest>(call.request().message);
  if (!request) return call.end(statusOf(request.error()));
  const bool hasPassword = !request->options || !request->options->noPassword;
  if (hasPassword) return hashAndSubmit(call, *std::move(request));
  request->password.clear();  // it would be ignored, but stay in the log
  submit(call, *std::move(request));
}

// As in etcd, a client may send a hash of its own instead of a password.
void AuthService::changePassword(grpc::Call& call) {
  auto request = pb::unmarshal<pb::AuthUserChangePasswordRequest>(call.request().message);
  if (!request) return call.end(statusOf(request.error()));
  if (request->password.empty()) return submit(call, *std::move(request));
  hashAndSubmit(call, *std::move(request));
}

// An older release stops at an entry of the Auth service, even at one that only reads.
void AuthService::submit(grpc::Call& call, pb::AuthRequest request) {
#if STAGE >= JOIN_ETCD
  if (const auto rejection = rejectionForEtcd(service_, request))
    return call.end(*rejection);
#endif
  if (!service_.server.confirmAllMembersAreUpdated()) {
    return call.end({grpc::Code::FailedPrecondition,
                     "a member may be too old to manage users and roles; update every "
                     "member to this release of raftetcd, start all of them, and retry"});
  }
  auto header = headerFor(service_, call.request().credentials);
  if (!header) return call.end(statusOf(header.error()));
  Result<apply::Outcome> outcome = propose(call, *std::move(header), std::move(request));
  if (!outcome) return call.end(statusOf(outcome.error()));
  const auto answer = [&](auto& response) {
    if constexpr (requires { response.header; })
      service_.answer(call, std::move(response));
  };
  std::visit(answer, outcome->authResponse);
}

// The timeout starts again, because bcrypt may have delayed the call.
Result<apply::Outcome> AuthService::propose(grpc::Call& call, pb::RequestHeader header,
                                            pb::AuthRequest request) {
  if (call.request().message.size() > service_.flags.maxRequestBytes) {
    return Error(pb::Errc::RequestTooLarge);
  }
  restartTimeoutIfLed(service_, call);
  header.id = ids_.next();
  const Deadline deadline(call);
  pb::InternalRaftRequest entry{.header = header, .auth = std::move(request)};
#if STAGE >= JOIN_ETCD
  if (const Error error = admitAmongEtcds(service_, deadline.ctx, entry)) return error;
#endif
  const auto isWanted = [&] { return !hasLeft(call, service_.server); };
  Result<apply::Outcome> outcome = server::offerAndWait(
      deadline.ctx, service_.server, service_.backend.applied, header.id,
      [&] { return pb::marshal(entry); }, isWanted, isWanted);
  if (outcome && outcome->refusal) return outcome->refusal;
  return outcome;
}

}  // namespace etcdserver
