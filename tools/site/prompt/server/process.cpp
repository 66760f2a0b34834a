// Runs raftetcd's own main(), and gives it flags, a standard error, SIGTERM and an exit.
#include "raftdaemon/process.hpp"

#include "base/text.hpp"
#include "machine.hpp"
#include "raftdaemon/admin_api.hpp"
#include "raftdaemon/data_dir.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/force.hpp"
#include "raftdaemon/log_file.hpp"
#include "raftdaemon/overlooked_data.hpp"
#include "raftdaemon/permissions.hpp"
#include "raftdaemon/restore_steps.hpp"
#include "raftdaemon/self_signed.hpp"
#include "raftdaemon/systemd.hpp"
#include "raftdaemon/tls_flags.hpp"

extern "C" int __main_argc_argv(int argc, char** argv);  // main(), as clang names it

char* program_invocation_short_name = const_cast<char*>("raftetcd");

void page::startProcess(Machine& machine, std::vector<std::string> arguments) {
  machine.process = new Process{{}, machine};
  fiber::start(*machine.process, [arguments = std::move(arguments)]() mutable {
    std::vector<char*> argv = {program_invocation_short_name};
    for (std::string& argument : arguments) argv.push_back(argument.data());
    std::_Exit(__main_argc_argv(static_cast<int>(argv.size()), argv.data()));
  });
}

void page::endProcess(Process& process, int status) {
  process.machine.process = nullptr;
  process.openFiles.clear();
  networkChanged();
  tell({{"is", "exit"}, {"member", process.machine.name}, {"status", status}});
  fiber::kill(process);
}

extern "C" void _Exit(int status) {
  page::endProcess(page::self(), status);
  std::abort();
}

extern "C" int pthread_getattr_default_np(pthread_attr_t*) {
  return ENOSYS;  // fibers.cpp decides the size of a stack
}

extern "C" int pthread_setattr_default_np(const pthread_attr_t*) {
  return ENOSYS;
}

int sigwait(const sigset_t*, int* signal) {
  bool& hasSigterm = page::self().hasSigterm;
  while (!std::exchange(hasSigterm, false)) fiber::sleep(&hasSigterm);
  *signal = SIGTERM;
  return 0;
}

namespace raftdaemon {
namespace {

bool setFlag(Flags& flags, std::string_view name, const std::string& value) {
  const auto set = [&]<class Field>(std::string_view flag, Field& field) {
    if (name != flag) return false;
    if constexpr (std::is_integral_v<Field>) {
      const auto number = integerIn(value);
      if (!number || *number <= 0 || !std::in_range<Field>(*number)) return false;
      field = static_cast<Field>(*number);
    } else {
      field = value;
    }
    return true;
  };
  return set("--initial-cluster", flags.initialCluster) ||
         set("--initial-cluster-state", flags.initialClusterState) ||
         set("--listen-peer-urls", flags.listenPeerUrl) ||
         set("--listen-client-urls", flags.listenClientUrl) ||
         set("--quota-backend-bytes", flags.quotaBytes) ||
         set("--snapshot-count", flags.limits.snapshotCount) ||
         set("--snapshot-catchup-entries", flags.limits.catchUpEntries) ||
         set("--max-learners", flags.maxLearners) ||
         set("--max-txn-ops", flags.maxTxnOps) ||
         set("--max-request-bytes", flags.maxRequestBytes) ||
         set("--auth-token-ttl", flags.auth.simpleTokenTtlSeconds);
}

}  // namespace

// The real parser reports errors with exceptions, which the toolchain lacks. Each
// argument has the form --flag=value.
Flags parseFlags(int argc, char** argv, Flags flags) {
  for (const std::string argument : std::span(argv, argc).subspan(1)) {
    const std::size_t equals = argument.find('=');
    if (!setFlag(flags, argument.substr(0, equals), argument.substr(equals + 1))) {
      fail("this page lacks " + argument, "use the terminal for this flag or value");
    }
  }
  flags.name = page::self().machine.name;
  flags.dataDir = flags.name + ".raftetcd";
  flags.advertisePeerUrl = flags.listenPeerUrl;
  flags.advertiseClientUrl = flags.listenClientUrl;
  flags.limits.segmentSize = page::kSegmentBytes;
  flags.auth.bcryptCost = 4;  // the lowest, because hashing blocks the page
  return flags;
}

bool writeLogBytes(int /*descriptor*/, std::string_view line) {
  page::tell({{"is", "line"}, {"member", page::self().machine.name}, {"text", line}});
  return true;
}

// The rest concerns what a page does not have: other programs and their files, log files,
// certificates, systemd, and the HTTP routes outside the gateway.
// clang-format off
using fs::Directory;
Program programOf(const Flags&) { return Program::Etcd; }
void rejectOverlookedData(const Flags&) {}
std::vector<std::string> findUnusedData(const Flags&) { return {}; }
void rejectForeignDirectory(const Flags&, Directory&, const std::string&, std::string_view) {}
void rejectIncompleteRestore(const Directory&, const std::string&) {}
void checkDataDirOwner(const Flags&, Directory&) {}
base::Error claimDirectory(const Flags&, Directory&) { return {}; }
base::Error applyForceFlag(Flags&, Directory&, const server::Application&, const raft::Logger&) { return {}; }
std::string remedyForFilesIn(const std::string&, base::Error why, const std::string& otherwise) { return remedyFor(why, otherwise); }
bool LogFile::append(std::string_view) { return false; }
LogFile::~LogFile() = default;
void makeCertificates(const Flags&, Directory&) {}
void checkTlsFiles(const Flags&) {}
void notifySystemd(ServiceState, const raft::Logger&) {}
void notifySystemdWhenReady(const server::Server&, std::chrono::milliseconds, const raft::Logger&) {}
raftnet::HttpServer::Handle newMemberApi(const Flags&, server::Server&, const ApplicationInfo&) { return {}; }

}  // namespace raftdaemon

using raftnet::HttpServer;
struct HttpServer::Daemon {};
base::Result<std::unique_ptr<HttpServer>> HttpServer::open(const std::string&, Handle, const rafthttp::TlsInfo&) { std::abort(); }
HttpServer::~HttpServer() { std::abort(); }
// clang-format on
