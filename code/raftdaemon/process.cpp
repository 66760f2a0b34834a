// Tested by `./book test --only cluster`.
#include "raftdaemon/process.hpp"

#include <sys/stat.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <optional>
#include <string>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "raftdaemon/deleted_data.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/help.hpp"
#if STAGE >= API
#include "raftdaemon/data_dir.hpp"
#endif
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/force.hpp"
#if STAGE >= JOIN_ETCD
#include "raftdaemon/overlooked_data.hpp"
#endif
#include "raftdaemon/permissions.hpp"
#include "raftdaemon/restart.hpp"
#include "raftdaemon/restore_steps.hpp"
#if STAGE >= API
#include "raftdaemon/self_signed.hpp"
#endif
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/snapshot_log.hpp"
#include "raftdaemon/systemd.hpp"
#include "raftdaemon/tls_flags.hpp"
#include "rafthttp/client_pool.hpp"
#include "raftnet/sockets.hpp"
#if STAGE >= SEAT
#include "server/version/cluster_version.hpp"
#endif
#if STAGE >= JOIN_ETCD
#include "server/version/etcd_snapshot.hpp"
#endif
#include "server/recovery/recovery.hpp"
#include "server/recovery/restored.hpp"
#include "server/recovery/shell_quote.hpp"

namespace raftdaemon {
namespace {

using base::text;
using server::Error;

constexpr std::chrono::seconds kShutdownTimeout{5};  // for responses in flight
constexpr std::chrono::seconds kDeletionCheckInterval{5};

// Until the server starts, there is nothing to shut down, and the checks of a first start
// can wait a minute for a peer that hangs.
csp::Atomic<bool> hasServer = false;

// Blocks the signals in all threads but one, which waits for them. Once `hasServer` is
// set, the first signal requests a graceful shutdown. Any other signal exits at once.
csp::RecvChannel<csp::Unit> onSignal() {
  installExhaustionHandlers();  // this is the first of many threads
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  const auto came = csp::Channel<csp::Unit>::make(1, "signal");
  csp::Thread([signals, came] {
    int signal = 0;
    sigwait(&signals, &signal);
    if (!hasServer) std::_Exit(0);
    came.send({});
    sigwait(&signals, &signal);
    std::_Exit(128 + signal);  // the status that a shell reports for a signal
  }).detach();
  return came;
}

// Returns the remedy for an error that makes the data directory unusable.
std::string remedyForDirectory(const Flags& flags, Error why,
                               const std::string& otherwise) {
  if (why == std::errc::device_or_resource_busy) {
    return "another process is using this directory: stop it, or use another --data-dir";
  }
  if (why == std::errc::not_a_directory) {
    return "give a directory; to use a backup file, run `snapshot restore` on it first";
  }
  if (why == wal::Errc::MetadataConflict) {
    return "if the directory belongs to another member, use this member's own "
           "--data-dir; "
           "if this member's peer URL has changed, update the URL in the cluster first";
  }
  return remedyForFilesIn(flags.dataDir, why, otherwise);
}

// A restart can help only if the cause lies outside the data, as with a full disk or a
// temporary file that another program has deleted.
[[noreturn]] void failOnDirectory(const Flags& flags, const server::ErrorFiles& files,
                                  const std::string& what, Error why,
                                  const std::string& remedyForDamage) {
  const std::string line = text(what, ": ", files.describe(why));
  const std::string remedy = remedyForDirectory(flags, why, "");
  if (!remedy.empty()) fail(line, remedy);
  if (!files.pathOf(why) || isDiskFailure(why)) failPermanently(line, remedyForDamage);
  fail(line, why == std::errc::no_such_file_or_directory
                 ? "keep other programs from deleting files in the data directory, and "
                   "start again; no data is lost"
                 : "check that file and its file system, and start again");
}

[[noreturn]] void failOnLostEntries(const std::string& what, fs::Directory& directory) {
  const auto evidence = server::recordedLoss(directory);
  failPermanently(
      text(what, ": ", server::lostEntriesError().message(),
           evidence ? text(" (", *evidence, ")") : ""),
      text("if the other members have a quorum, ", rejoinAdvice(false),
           "; otherwise keep all directories and run `snapshot restore` on the directory "
           "of an intact member"));
}

[[noreturn]] void failAfterStop(const Flags& flags, WatchedDirectory& directory,
                                const server::ErrorFiles& files, Error why,
                                bool isAlone) {
  const std::string what = text(flags.name, " has stopped");
  if (why == server::lostEntriesError()) failOnLostEntries(what, directory);
#if STAGE >= JOIN_ETCD
  if (const std::string remedy = server::remedyForUnsupported(why); !remedy.empty()) {
    failPermanently(text(what, ": ", why.message()), remedy);
  }
#endif
  if (why == rafthttp::Errc::MemberRemoved) {
    failPermanently(
        text(what, ": ", why.message()),
        "never start its directory or a copy again; move the directory aside until the "
        "cluster is known to have every write, because a cluster that was forced with "
        "--force-new-cluster may lack some");
  }
  if (const auto absent = directory.findAbsentFiles(); !absent.empty()) {
    failPermanently(
        text(what, ": ", files.describe(why), ", and ", flags.dataDir, "/",
             absent.front(), " is missing"),
        text("put the missing files back and start again, or ", rejoinAdvice(isAlone)));
  }
  failOnDirectory(flags, files, what, why, rejoinAdvice(isAlone) + "; use a new disk");
}

// The checks of the identity and the start itself all need the stored data, which is read
// only once. Returns nothing at the first start, and after an error that the start will
// report.
std::optional<server::Diagnosis> diagnoseOwnData(const Flags& flags,
                                                 fs::Directory& directory) {
  const auto known = server::loadIdentity(directory);
  if (!known || !hasRaftState(directory)) return std::nullopt;
  auto found = server::diagnose(directory, known->id, flags.limits.segmentSize);
  if (!found) return std::nullopt;
  return *std::move(found);
}

// A member that has run in this directory still has its votes and entries, so a hung peer
// need not delay it. At any other start, a slow peer may have the only evidence that the
// member must not run.
rafthttp::PeerWait peerWaitAtStart(fs::Directory& directory,
                                   const server::Diagnosis* stored) {
  const auto known = server::loadIdentity(directory);
  const bool isRestart = known && hasRaftState(directory) &&
                         !server::isUnusedRestore(directory, known->id, stored);
  return isRestart ? rafthttp::PeerWait::Brief : rafthttp::PeerWait::Full;
}

std::unique_ptr<server::Server> startServer(Flags flags, fs::Directory& directory,
                                            const server::ErrorFiles& files,
                                            server::Application& application,
                                            const csp::RecvChannel<csp::Unit>& signal,
                                            const std::shared_ptr<LogLines>& log,
                                            StartupListener& listener) {
  rafthttp::Config peer{.tls = flags.tls, .logger = [log](auto level, const auto& line) {
                          (*log)(level, line);
                        }};
  // This step changes the log, so it comes before any other step reads the log.
  if (const Error error = applyForceFlag(flags, directory, application, peer.logger)) {
    failOnDirectory(flags, files, flags.dataDir, error, rejoinAdvice(true));
  }
  warnAboutPlainUrls(flags, peer.logger);
  std::optional<server::Diagnosis> diagnosis = diagnoseOwnData(flags, directory);
  const server::Diagnosis* const stored = diagnosis ? &*diagnosis : nullptr;
  const ClusterSettings cluster = clusterSettings(flags, directory, peer, stored);
  const std::vector<server::MemberInfo>& members = cluster.members;
  flags.initialClusterState = cluster.state;
  peer.urls = cluster.peerUrls;
  log->knows([members] { return members; });
  server::Options options{
      .peer = std::move(peer),
      .clientUrls = urlsIn(flags.advertiseClientUrl),
      .name = flags.name,
      .heartbeatInterval = std::chrono::milliseconds(flags.heartbeatInterval),
      .electionTimeout = std::chrono::milliseconds(flags.electionTimeout),
      .limits = flags.limits,
      .maxLearners = flags.maxLearners,
      .strictReconfigCheck = flags.strictReconfigCheck};
  options.limits.savesAside = true;  // heartbeats can't wait for a big snapshot
  const rafthttp::PeerWait wait = peerWaitAtStart(directory, stored);
  const auto asking = [&] { return withPeerWait(options.peer, wait); };
#if STAGE >= SEAT
  options.peer.version += flags.data;
  options.peer.version =
      server::decideClusterVersion(members, asking()).value_or(options.peer.version);
  options.peer.versionNow = flags.version;
  // A witness publishes its name itself, in etcd's format.
  if (programOf(flags) == Program::Witness) options.name = {};
#endif
  const auto identity =
      resolveIdentity(flags, directory, members, asking(), signal, listener, stored);
  options.peer.id = identity.id;
  options.peer.clusterId = identity.clusterId;
  if (flags.initialClusterState == "new") options.members = members;
  if (options.members.empty()) options.others = askForOthers(members, asking());
  hasServer = true;
  auto started = server::Server::start(directory, std::move(options), application,
                                       std::move(diagnosis));
  if (!started) {
    const auto found = server::diagnose(directory, identity.id, flags.limits.segmentSize);
    if (found && found->damage) {
      failPermanently(describe(*found->damage, flags.dataDir),
                      server::remedyFor(directory, flags.dataDir));
    }
    failOnDirectory(flags, files, flags.dataDir, started.error(),
                    rejoinAdvice(members.size() == 1));
  }
  persistIdentity(identity, flags, directory);
  return *std::move(started);
}

base::Result<std::unique_ptr<fs::Directory>> openDataDirectory(const Flags& flags) {
#if STAGE >= JOIN_ETCD
  rejectOverlookedData(flags);
#endif
  return makeDirectory(flags.dataDir);
}

// The mode is not changed, because a backup job or a monitor may depend on it.
void warnAboutMode(const std::string& path, const LogLines& log) {
  struct stat status = {};
  if (::stat(path.c_str(), &status) != 0) return;
  if ((status.st_mode & (S_IRWXG | S_IRWXO)) == 0) return;
  std::string mode;
  base::appendNumber(mode, status.st_mode & ACCESSPERMS, 8);
  log(raft::Level::Warning,
      text("--data-dir ", path, " has mode ", mode, ", which gives other users access; ",
           "run `chmod 700 ", server::shellQuote(path), "`"));
}

void warnAboutDataDirectory(const Flags& flags, const LogLines& log) {
  warnAboutMode(flags.dataDir, log);
#if STAGE >= JOIN_ETCD
  for (const std::string& line : findUnusedData(flags)) log(raft::Level::Warning, line);
#endif
}

// The log has a lock of its own, but does not exist yet when two new members start at
// once. No lock file is created in a directory that is rejected.
base::Result<fs::FilePtr> lockDirectory(const Flags& flags, fs::Directory& directory) {
  auto lock = directory.open("lock");
  rejectIncompleteRestore(directory, flags.dataDir);
  if (lock.error() != std::errc::no_such_file_or_directory) return lock;
#if STAGE >= API
  rejectForeignDirectory(flags, directory, flags.dataDir, "");
#endif
  lock = directory.create("lock");
  if (lock.error() == std::errc::file_exists) return directory.open("lock");
  return lock;
}

// Repeats its error, because an operator may read only the end of the log. The health
// check stays unchanged, because a supervisor would restart an unhealthy member.
void reportDeletedData(WatchedDirectory& directory,
                       const csp::RecvChannel<csp::Unit>& stop) {
  while (csp::select(csp::recv(csp::after(kDeletionCheckInterval), [] { return true; }),
                     csp::recv(stop, [] { return false; }))) {
    directory.check();
  }
}

}  // namespace

Process::Process(int argc, char** argv, Flags defaults)
    : flags(parseFlags(argc, argv, std::move(defaults))),
      signal_(onSignal()),
      log_(std::make_shared<LogLines>(flags.logLevel)) {
  raftnet::raiseOpenFileLimit();
  const auto orFail = [this](auto found) {
    if (found.error() == std::errc::io_error) {
      failOnDirectory(flags, errorFiles_, "--data-dir " + flags.dataDir, found.error(),
                      "check the disk");
    }
    if (!found) {
      fail(text("--data-dir ", flags.dataDir, ": ", errorFiles_.describe(found.error())),
           remedyForDirectory(flags, found.error(),
                              "use a directory that this user can write to"));
    }
    return *std::move(found);
  };
  directory_ = errorFiles_.watch(orFail(openDataDirectory(flags)), flags.dataDir);
  lock_ = orFail(lockDirectory(flags, *directory_));
#if STAGE >= API
  checkDataDirOwner(flags, *directory_);
  csp::SemaphoreSleep::useAlways();
#endif
}

server::Server& Process::start(server::Application& application) {
  if (server::recordedLoss(*directory_)) {
    failOnLostEntries(text(flags.dataDir, "/", server::kLostEntriesFile), *directory_);
  }
#if STAGE >= API
  makeCertificates(flags, *directory_);
#endif
  checkTlsFiles(flags);
  peers_ = newPeerServers(flags);
  if (!rafthttp::newServer(flags.tls)->is_valid()) {
    fail(text("--peer-cert-file ", flags.tls.certFile,
              " cannot be loaded with its key and CA"),
         "check that all three files exist, are in PEM format, and match each other");
  }

  // Check the addresses before anything is written. The peer port stays open during the
  // check, which detects a client URL with the same port.
  startupListener_.emplace(flags);
  checkClientPorts(flags);

  directory_ = std::make_unique<WatchedDirectory>(
      withSnapshotLog(std::move(directory_), log_), flags,
      [log = log_](auto level, auto& line) { (*log)(level, line); }, errorFiles_);
  server_ = startServer(flags, *directory_, errorFiles_, application, signal_, log_,
                        *startupListener_);
  log_->knows([&server = *server_, first = log_->members()] {
    auto members = server.members();  // empty until the first entries are applied
    return members.empty() ? first : members;
  });
  (*log_)(raft::Level::Info, startLine(flags.dataDir));
  warnAboutDataDirectory(flags, *log_);
  for (const auto& each : peers_) server_->handle(*each);
  return *server_;
}

std::function<bool()> Process::deletionCheck() const {
  const auto& watched = dynamic_cast<WatchedDirectory&>(*directory_);  // see start()
  return [&watched] { return watched.isDataDeleted(); };
}

void Process::run(raftnet::HttpServer::Handle api) {
  startupListener_.reset();
  auto peerPort = std::make_unique<PeerPorts>(flags, std::move(peers_));
#if STAGE >= API
  std::vector<std::shared_ptr<void>> clientPorts;
  if (listen) {
    clientPorts.push_back(listen(api));
  } else {
    for (auto& port : listenToClients(flags, api)) clientPorts.push_back(std::move(port));
  }
#else
  auto clientPorts = listenToClients(flags, api);
#endif
  api = nullptr;
  (*log_)(raft::Level::Info, text(program_invocation_short_name, ": ", flags.name,
                                  " serves clients at ", flags.listenClientUrl));
  enableFailureTimestamps();
  const raft::Logger logger = [this](auto level, auto& line) { (*log_)(level, line); };
  const std::chrono::milliseconds maxWait(3 * flags.electionTimeout);
  csp::Thread notifier([&] { notifySystemdWhenReady(*server_, maxWait, logger); });
  auto& watched = dynamic_cast<WatchedDirectory&>(*directory_);  // see start()
  const auto stopWatching = csp::Channel<csp::Unit>::make(1, "stop watching");
  csp::Thread watcher([&] { reportDeletedData(watched, stopWatching); });

  const auto failToAccept = [this](Error why) -> Error {
    fail(text(flags.name, " cannot accept connections: ", why.message()),
         remedyFor(why, "start it again"));
  };
  const Error why =
      csp::select(csp::recv(signal_, [] { return Error(); }),
                  csp::recv(server_->ended(), [](Error ended) { return ended; }),
                  csp::recv(peerPort->ended(), failToAccept));
  const bool isAlone = server_->members().size() == 1;
  notifySystemd(ServiceState::Stopping, logger);
  stopWatching.send({});
  if (!why) {
    (*log_)(raft::Level::Info, "received SIGTERM or SIGINT; shutting down");
    drain();
    server_->tryTransferLeadershipOnShutdown();
    server_->flushForwardedProposals();
  }
  watcher.join();  // while the log is still open
  server_->stop();
  notifier.join();
  const auto leave = [&] {
    if (!why) std::_Exit(0);
    failAfterStop(flags, watched, errorFiles_, why, isAlone);
  };
  // A slow client could delay the shutdown indefinitely.
  const csp::Timer late(csp::fromNow(kShutdownTimeout), leave);
  clientPorts.clear();
  peerPort.reset();
  removeSocketFiles(flags);
  if (!late.stop() || why) leave();
}

}  // namespace raftdaemon
