// The steps of Replica::open. Each returns an error message, or "" on success. Tested by
// raftembed/startup_test.cpp.
#include "raftembed/startup.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "csp/timer.hpp"
#include "fs/replace.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/ids.hpp"
#include "server/membership/identity.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/data_directory.hpp"

namespace raftembed {
namespace {

using base::Error;
using base::text;
using server::Identity;
using server::MemberInfo;

constexpr const char* kLockFile = "lock";
constexpr const char* kOwnerFile = "raftembed.owner";
constexpr const char* kClusterIdFile = "raftembed.cluster-id";
constexpr std::string_view kOwnerMark = "raftembed 1 ";
constexpr std::size_t kMaxOwnerBytes = 4096;
// A segment is preallocated and is read at each start, so it is smaller than etcd's.
constexpr std::uint64_t kSegmentBytes = 4U << 20U;
constexpr std::chrono::milliseconds kPeerRetryInterval{50};
constexpr const char* kReplace =
    "move the old directory aside until the cluster is known to have every write, "
    "remove this replica from the cluster, and add it again with an empty directory";
constexpr std::size_t kMaxLoggedForeignPeers = 64;

// The transport rejects the replicas of other clusters. They retry ten times a second, so
// each of them is logged only once.
void logForeignPeers(httplib::Server& http, const rafthttp::Config& own) {
  struct Logged {
    csp::AnnotatedMutex lock;
    std::set<raft::NodeId> ids RAFT_GUARDED_BY(lock);
  };
  http.set_post_routing_handler([own, logged = std::make_shared<Logged>()](
                                    const httplib::Request& request, httplib::Response&) {
    const auto id = rafthttp::idFromString(request.get_header_value("X-Server-From"));
    const Error error = rafthttp::checkClusterCompatibility(own, request.headers);
    if (!id || error != rafthttp::Errc::ClusterIdMismatch) return;
    const csp::MutexLock lock(logged->lock);
    if (logged->ids.size() >= kMaxLoggedForeignPeers) return;
    if (!logged->ids.insert(*id).second) return;
    own.logger(raft::Level::Warning,
               text("rejected replica ", raft::hex(*id), " at ", request.remote_addr,
                    ", which belongs to another cluster; if a founder has lost its "
                    "directory, move its new one aside, and add it again with "
                    "Options::joins"));
  });
}

class Startup {
 public:
  Startup(const Options& options, Adapter& adapter, const raft::Logger& logger,
          Running& running);

  std::string lockDirectory();
  std::string checkOwner();
  std::string chooseClusterId();
  std::string reservePort();
  std::string findIdentity();
  std::string startServer();

 private:
  std::string askPeers();
  std::optional<std::string> askPeersOnce();
  std::string listen(std::unique_ptr<httplib::Server> http);
  Error claimDirectory();
  bool isLoneFounder() const { return founder_ && listed_.size() == 1; }
  std::string ownerLine() const {
    return text(kOwnerMark, "cluster=", options_.cluster, " url=", options_.url, "\n");
  }

  const Options& options_;
  Adapter& adapter_;
  Running& running_;
  rafthttp::Config peer_;
  std::vector<MemberInfo> listed_;   // Options::peers, with the IDs of founders
  std::optional<Identity> founder_;  // this replica's identity if it is a founder
  Identity identity_;
  std::optional<std::uint64_t> logClusterId_;  // from kClusterIdFile
  bool hasLog_ = false;
  const std::shared_ptr<csp::Atomic<bool>> isWaitingAsNew_ =
      std::make_shared<csp::Atomic<bool>>(false);
};

Startup::Startup(const Options& options, Adapter& adapter, const raft::Logger& logger,
                 Running& running)
    : options_(options), adapter_(adapter), running_(running) {
  const auto onTlsFailure = [logger](const std::string& from, const std::string& why) {
    logger(raft::Level::Warning, text("TLS handshake with ", from, " failed: ", why));
  };
  peer_ = {.urls = {options.url},
           .tls = {.certFile = options.tls.certFile,
                   .keyFile = options.tls.keyFile,
                   .trustedCaFile = options.tls.trustedCaFile,
                   .allowedCn = options.tls.allowedNames,
                   .onFailure = onTlsFailure},
           .logger = logger};
  for (const std::string& url : options.peers) {
    const raft::NodeId id = rafthttp::memberId({url}, "raftembed " + options.cluster);
    listed_.push_back({.id = id, .name = url, .peerUrls = {url}});
  }
  std::ranges::sort(listed_, {}, &MemberInfo::id);  // founders write the same entries
  if (!options.joins) founder_ = *server::identityOf(options.url, listed_);
}

// No file is created in a directory that belongs to another program.
std::string Startup::lockDirectory() {
  if (!running_.directory) {
    auto directory = server::makeDirectory(options_.directory);
    if (!directory) return describeFailure(options_, running_, directory.error());
    running_.directory =
        running_.errorFiles.watch(*std::move(directory), options_.directory);
  }
  const auto names = running_.directory->names();
  if (!names) return describeFailure(options_, running_, names.error());
  const auto isHarmless = [](const std::string& name) {
    return name == kLockFile || name == "lost+found" || name.starts_with(kOwnerFile);
  };
  const auto other = std::ranges::find_if_not(*names, isHarmless);
  if (other != names->end() && !std::ranges::binary_search(*names, kOwnerFile)) {
    return text(options_.directory, " has another program's files, such as ", *other,
                "; use an empty directory");
  }
  auto lock = running_.directory->create(kLockFile);
  if (lock.error() == std::errc::file_exists) lock = running_.directory->open(kLockFile);
  if (!lock) return describeFailure(options_, running_, lock.error());
  running_.lock = *std::move(lock);
  hasLog_ = server::hasRaftState(*running_.directory);
  return {};
}

// A directory without a log has no owner yet, even if a failed start has left the file.
std::string Startup::checkOwner() {
  if (!hasLog_) return {};
  const auto file = running_.directory->open(kOwnerFile);
  const auto line = file ? (*file)->read(0, kMaxOwnerBytes) : file.error();
  if (!line) return describeFailure(options_, running_, line.error());
  if (*line == ownerLine()) return {};
  if (!line->starts_with(kOwnerMark)) {
    return text(options_.directory, "/", kOwnerFile,
                " is damaged or has a newer format; use the release that wrote it");
  }
  return text(options_.directory, " belongs to another replica (",
              line->substr(kOwnerMark.size(), line->find('\n') - kOwnerMark.size()),
              "); use this replica's own directory, or its original cluster and url");
}

// With a computed ID, a founder that has lost its directory would accept the entries of
// its former cluster on top of its new log.
std::string Startup::chooseClusterId() {
  if (!hasLog_) {
    if (isLoneFounder()) founder_->clusterId = randomId();
    return {};
  }
  const auto file = running_.directory->open(kClusterIdFile);
  if (file.error() == std::errc::no_such_file_or_directory) return {};
  const auto digits = file ? (*file)->read(0, kMaxOwnerBytes) : file.error();
  if (!digits) return describeFailure(options_, running_, digits.error());
  logClusterId_ = rafthttp::idFromString(*digits);
  if (logClusterId_ && isLoneFounder()) founder_->clusterId = *logClusterId_;
  if (logClusterId_ || server::loadIdentity(*running_.directory)) return {};
  return text(options_.directory, "/", kClusterIdFile,
              " is damaged; put the file back, or ", kReplace);
}

// Until the server runs, peers get status 503. While this replica waits with an empty
// directory they also get the term 0, from which founders learn that a majority is new.
std::string Startup::reservePort() {
  auto http = rafthttp::newServer(peer_.tls);
  http->set_pre_routing_handler(
      [isNew = isWaitingAsNew_](const httplib::Request&, httplib::Response& response) {
        response.status = 503;
        if (*isNew) response.set_header(server::kTermHeader, "0");
        return httplib::Server::HandlerResponse::Handled;
      });
  return listen(std::move(http));
}

std::string Startup::listen(std::unique_ptr<httplib::Server> http) {
  if (!http->is_valid()) {
    return text("cannot load ", options_.tls.certFile,
                " with its key and CA; check that the three files of Options::tls exist, "
                "are in PEM format, and match each other");
  }
  const std::string& url = options_.listenUrl.empty() ? options_.url : options_.listenUrl;
  rafthttp::ignoreTheRest(*http);
  // A listener's destructor waits for its connections. The port must not stay closed for
  // that long, because founders would conclude that this replica is down.
  csp::Thread closing;
  if (running_.listener) {
    const auto isClosed = running_.listener->ended();
    closing = csp::Thread([this] { running_.listener.reset(); });
    std::ignore = isClosed.recv();
  }
  auto listener = rafthttp::Listener::open(url, std::move(http));
  if (closing.joinable()) closing.join();
  if (!listener) {
    return text("cannot listen on ", url, ": ", listener.error().message(),
                listener.error() == std::errc::address_in_use
                    ? "; stop the process that uses the port, or choose another port"
                    : "; set Options::listenUrl to an address and port of this machine");
  }
  running_.listener = *std::move(listener);
  return {};
}

std::string Startup::findIdentity() {
  const auto stored = server::loadIdentity(*running_.directory);
  if (stored.error() == std::errc::no_such_file_or_directory) return askPeers();
  if (!stored) return describeFailure(options_, running_, stored.error());
  if (!hasLog_) {
    return text(options_.directory, " has lost its log; put the files back, or ",
                kReplace);
  }
  identity_ = *stored;
  return {};
}

std::string Startup::askPeers() {
  const csp::TimePoint deadline = csp::fromNow(options_.openTimeout);
  std::optional<std::string> result;
  while (!(result = askPeersOnce()) && csp::Clock::now() < deadline) {
    *isWaitingAsNew_ = !hasLog_;
    std::ignore = csp::after(kPeerRetryInterval).recv();
  }
  *isWaitingAsNew_ = false;
  if (result) return *result;
  return text("too few peers have confirmed that ", options_.url,
              " is a new replica within Options::openTimeout; ",
              options_.joins ? "call addLearner first, and check Options::peers"
                             : "start a majority of Options::peers");
}

// Returns nothing while too few peers respond. A replica that has lost its directory has
// also lost its votes, and only its peers can tell it from a new replica.
std::optional<std::string> Startup::askPeersOnce() {
  const auto told = server::askWhoWeAre(listed_, peer_);
  if (founder_ && told && *told != *founder_) {
    return text("the peers run a cluster that ", options_.url,
                " has not founded with these options; use the founders' cluster and "
                "peers, or set Options::joins");
  }
  if (!founder_ && !told) return std::nullopt;
  identity_ = founder_ ? *founder_ : *told;
  if (logClusterId_ && *logClusterId_ != identity_.clusterId) {
    return text(options_.directory,
                " has the log of another cluster; use its original options, or ",
                kReplace);
  }
  if (hasLog_) return "";  // the first start ended before it had saved the identity
  const auto hasRun = server::isMemberBootstrapped(listed_, identity_, peer_);
  if (!hasRun) return std::nullopt;
  if (!*hasRun) return "";
  return text(options_.url, " has been a replica before, but ", options_.directory,
              " has no log; use its old directory, or ", kReplace);
}

Error Startup::claimDirectory() {
  fs::Directory& directory = *running_.directory;
  const Error error = fs::replaceFile(directory, kOwnerFile, ownerLine());
  if (error) return error;
  return fs::replaceFile(directory, kClusterIdFile, raft::hex(identity_.clusterId));
}

std::string Startup::startServer() {
  fs::Directory& directory = *running_.directory;
  Error error = hasLog_ ? Error() : claimDirectory();
  if (error) return describeFailure(options_, running_, error);
  peer_.id = identity_.id;
  peer_.clusterId = identity_.clusterId;
  // A replica has no client port, but its peers know that it has run only if it has
  // published a client URL.
  server::Options settings{.peer = peer_,
                           .clientUrls = {options_.url},
                           .heartbeatInterval = options_.heartbeatInterval,
                           .electionTimeout = options_.electionTimeout,
                           .readIndexRetry = options_.electionTimeout / 2,
                           .limits = {.snapshotCount = options_.snapshotCount,
                                      .catchUpEntries = options_.snapshotCount / 2,
                                      .segmentSize = kSegmentBytes,
                                      .savesAside = true,
                                      .streamsFiles = true}};
  if (founder_ == identity_) {
    settings.members = listed_;
  } else {
    const auto wait = hasLog_ ? rafthttp::PeerWait::Brief : rafthttp::PeerWait::Full;
    settings.others = server::askForOthers(listed_, withPeerWait(peer_, wait));
  }
  auto started = server::Server::start(directory, std::move(settings), adapter_);
  if (!started) {
    if (!adapter_.failure().empty()) return adapter_.failure();
    const auto found = server::diagnose(directory, identity_.id, kSegmentBytes);
    if (!found || !found->damage)
      return describeFailure(options_, running_, started.error());
    return text(describe(*found->damage, options_.directory), "; ", kReplace);
  }
  running_.server = *std::move(started);
  if (!server::loadIdentity(directory)) error = saveIdentity(directory, identity_);
  if (error) return describeFailure(options_, running_, error);
  auto http = rafthttp::newServer(peer_.tls);
  running_.server->handle(*http);
  logForeignPeers(*http, peer_);
  return listen(std::move(http));
}

}  // namespace

std::string start(const Options& options, Adapter& adapter, const raft::Logger& logger,
                  Running& running) {
  Startup startup(options, adapter, logger, running);
  for (const auto step :
       {&Startup::lockDirectory, &Startup::checkOwner, &Startup::chooseClusterId,
        &Startup::reservePort, &Startup::findIdentity, &Startup::startServer}) {
    if (std::string error = (startup.*step)(); !error.empty()) return error;
  }
  return {};
}

std::string describeFailure(const Options& options, const Running& running, Error error) {
  if (error == rafthttp::Errc::MemberRemoved) {
    return text(
        options.url, " was removed from the cluster; never open ", options.directory,
        " again, and move it aside until the cluster is known to have every write");
  }
  if (error == std::errc::device_or_resource_busy) {
    return text(options.directory,
                " is in use; close the replica that uses it, or use another directory");
  }
  const bool isDamage = error.category() != std::generic_category() ||
                        error == std::errc::illegal_byte_sequence;
  return text(options.directory, ": ", running.errorFiles.describe(error), "; ",
              isDamage ? kReplace
                       : "check the path, the permissions of the directory and of its "
                         "files, and the free disk space, and "
                         "open the replica again");
}

}  // namespace raftembed
