// A member's process from its flags to its exit, and the messages that systemd receives.
#include "raftdaemon/process.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdlib>
#include <memory>
#include <string>
#include <tuple>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raftdaemon/child_process_test.hpp"
#include "raftdaemon/member_process_test.hpp"
#include "raftdaemon/scripted_peer_test.hpp"
#include "raftdaemon/systemd.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/urls.hpp"

namespace raftdaemon::test {
namespace {

// Takes the place of systemd: binds a socket, and names it in NOTIFY_SOCKET.
class ServiceManager {
 public:
  explicit ServiceManager(const std::string& name = "notify") {
    sockaddr_un address = rafthttp::unixAddressOf(name);
    if (name.starts_with('@')) address.sun_path[0] = '\0';
    const auto size =
        static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    RAFT_CHECK(::bind(socket_, reinterpret_cast<sockaddr*>(&address), size) == 0,
               "the name is unused");
    ::setenv("NOTIFY_SOCKET", name.c_str(), 1);
  }
  ~ServiceManager() { ::close(socket_); }
  ServiceManager(const ServiceManager&) = delete;

  // Returns the next message. With MSG_DONTWAIT, returns "nothing" if there is none.
  std::string receive(int flags = MSG_DONTWAIT) const {
    std::string message(100, '\0');
    const ssize_t size = ::recv(socket_, message.data(), message.size(), flags);
    return size < 0 ? "nothing" : message.substr(0, static_cast<std::size_t>(size));
  }

 private:
  const int socket_ = ::socket(AF_UNIX, SOCK_DGRAM, 0);
};

void printResponse(const char* url, const char* path) {
  const auto response = rafthttp::newClient(url, {})->Get(path);
  print(response ? base::text(url, " ", response->status, " ", response->body)
                 : base::text(url, " is closed"));
}

void serveUntilSigterm() {
  const ServiceManager systemd;
  MemberProcess member("--data-dir var/d --snapshot-count 1");
  server::Server& running = member.start();
  printResponse("unix:one", "/members");
  member.process.drain = [&] {
    print("draining after " + systemd.receive());
    printResponse("unix:api", "/");
  };
  csp::Thread operatorThread([&] {
    print(systemd.receive(0));
    waitUntilPublished(running);
    while (filesIn("var/d").find(".snap ") == std::string::npos) pauseBriefly();
    printResponse("unix:one", "/members");
    ::kill(::getpid(), SIGTERM);
  });
  member.run();
  operatorThread.join();
  std::ignore = running.done().recv();
  print("stopped");
}

TEST(MemberProcess, ServesPeersAndClientsUntilSigtermAndThenRemovesItsSockets) {
  std::string files;
  const std::string outcome = outcomeWithThreads(serveUntilSigterm, &files);
  expectLike(outcome,
             "returned: *INFO  started * (compatible with etcd 3.6.0) with data "
             "directory var/d\n*unix:one 503 \n*: one serves clients at unix:api\n"
             "*READY=1\n*unix:one 200 *\"unix:api\"*"
             "INFO  received SIGTERM or SIGINT; shutting down\n"
             "*draining after STOPPING=1\n*unix:api 200 api\n*stopped\n*");
  expectLike(outcome, "* (one) became leader *");
  expectLike(outcome, "*INFO  saved snapshot *");
  expectLike(files,
             "notify var var/d *.wal *var/d/identity var/d/lock var/d/proxy "
             "var/d/raftkv.owner ");
}

TEST(MemberProcess, AProgramMayOpenTheClientPortsItself) {
  const auto run = [] {
    MemberProcess member("--log-level warn");
    member.start();
    member.process.listen = [](const raftnet::HttpServer::Handle&) {
      ::kill(::getpid(), SIGINT);
      return std::shared_ptr<void>(nullptr, [](void*) { print("released"); });
    };
    member.process.drain = [] { printResponse("unix:api", "/"); };
    member.run();
  };
  expectLike(outcomeWithThreads(run), "returned: *unix:api is closed\n*released\n*");
}

TEST(MemberProcess, ASecondSignalExitsAtOnce) {
  const auto run = [] {
    MemberProcess member;
    member.start();
    member.process.drain = [] {
      ::kill(::getpid(), SIGINT);
      std::ignore = csp::after(std::chrono::seconds(60)).recv();
    };
    ::kill(::getpid(), SIGTERM);
    member.run();
  };
  expectLike(outcomeWithThreads(run), "exit 130: *");
}

// The peer holds the request that the first start is waiting for.
TEST(MemberProcess, ASignalBeforeTheServerStartsExitsAtOnceAndWritesNoLog) {
  const auto join = [] {
    MemberProcess member(
        "--initial-cluster-state existing --initial-cluster one=unix:one,two=unix:two");
    const auto signalAndHang = [] {
      static const int once = ::kill(::getpid(), SIGTERM);
      std::ignore = csp::after(std::chrono::seconds(2)).recv();
      return once == 0;
    };
    const auto peer = startPeer({.url = "unix:two",
                                 .clusterId = 0x77,
                                 .members = {memberAt(0x44, "one"), memberAt(2, "two")},
                                 .isReady = signalAndHang});
    member.start();
    std::_Exit(1);
  };
  std::string files;
  expectLike(outcomeWithThreads(join, &files), "exit 0: *");
  EXPECT_EQ(files.find(".wal"), std::string::npos) << files;
}

TEST(MemberProcess, ARemovedMemberExitsPermanentlyWithoutDraining) {
  const auto run = [] {
    MemberProcess member;
    member.start().reportRemoved();
    member.process.drain = [] { std::abort(); };
    member.run();
  };
  expectLike(outcomeWithThreads(run),
             "exit 65: *ERROR *: one has stopped: * — never start *; move * aside *");
}

TEST(MemberProcess, AMemberWhoseLogCannotGrowExitsWithARemedyForARestart) {
  const auto run = [] {
    constexpr rlim_t kMaxFileBytes = 30'000;
    MemberProcess member;
    server::Server& running = member.start();
    const rlimit limit{kMaxFileBytes, kMaxFileBytes};
    ::setrlimit(RLIMIT_FSIZE, &limit);
    while (running.propose({}, std::string(kMaxFileBytes, 'x'))) pauseBriefly();
    member.run();
  };
  expectLike(outcomeWithThreads(run),
             "exit 1: *one has stopped: File too large* — raise the file size limit *");
}

TEST(MemberProcess, AMemberThatHasLostEntriesExitsPermanently) {
  const auto run = [] {
    MemberProcess member;
    server::Server& running = member.start();
    std::ignore = running.process({}, {.type = raftpb::MessageType::MsgHeartbeat,
                                       .to = running.peer().id,
                                       .from = 2,
                                       .term = 99,
                                       .commit = 99});
    member.run();
  };
  expectLike(
      outcomeWithThreads(run),
      "exit 65: *one has stopped: * (this member acknowledged entry 99 *) — * aside, *");
  const auto restart = [] {
    writeFile("d/lost-entries", "evidence\n");
    MemberProcess().start();
  };
  expectLike(outcomeWithThreads(restart),
             "exit 65: d/lost-entries: * (evidence) — * aside, *");
}

TEST(MemberProcess, AJoiningMemberTakesItsIdentityAndTheOldestVersionFromItsPeers) {
  const auto join = [] {
    MemberProcess member(
        "--initial-cluster-state existing --initial-cluster one=unix:one,two=unix:two");
    const auto peer = startPeer(
        {"unix:two", 0x77, {memberAt(0x44, "one"), memberAt(2, "two")}, "3.5.0+raftkv"});
    const server::Server& running = member.start();
    const rafthttp::Config& config = running.peer();
    print(base::text("= ", raft::hex(config.id), " ", raft::hex(config.clusterId), " ",
                     config.urls.at(0), " ", config.version, " ", readFile("d/identity"),
                     ", last term ", running.status().hardState.term));
    const auto listed = *server::initialCluster("two=unix:two", "etcd-cluster");
    config.logger(raft::Level::Info, raft::hex(listed[0].id) + " is listed");
    std::_Exit(0);
  };
  expectLike(outcomeWithThreads(join),
             "exit 0: *= 44 77 unix:one 3.5.0+raftkv 44 77, last term 0\n"
             "* (two) is listed\n*");
}

TEST(MemberProcess, ARestartIgnoresTheInitialFlagsAndPublishesTheNewName) {
  const auto restart = [] {
    storeMember(**makeDirectory("d"), {0x44, 0x77}, {memberAt(0x44, "old")});
    writeFile("d/restored");
    MemberProcess member;
    const server::Server& running = member.start();
    waitUntilPublished(running);
    running.peer().logger(raft::Level::Info, "44 runs " + running.peer().version);
    std::_Exit(0);
  };
  expectLike(outcomeWithThreads(restart),
             "exit 0: *ignoring the --initial-*INFO  44 (one) runs 3.6.0+raftkv\n*");
}

// The directory has been moved to a machine with another name and another address.
TEST(MemberProcess, ForceNewClusterKeepsTheIdsAndLogsTheRemovedMembers) {
  const auto force = [] {
    storeMember(**makeDirectory("d"), {0x44, 0x77},
                {published(memberAt(0x44, "old")), memberAt(2, "two")});
    MemberProcess member(
        "--force-new-cluster --initial-cluster one=unix:one,two=unix:two");
    server::Server& running = member.start();
    while (running.lead() != 0x44) pauseBriefly();
    print(base::text("= ", readFile("d/identity"), ", ", running.members().size(), " ",
                     running.members().at(0).name));
    std::_Exit(0);
  };
  expectLike(outcomeWithThreads(force),
             "exit 0: *WARN  removing member 2 (two) at unix:two\n"
             "WARN  remove --force-new-cluster *still has the peer URL unix:old*"
             "= 44 77, 1 one\n*");
}

TEST(MemberProcess, ForceNewClusterNeedsTheIntactLogOfAMember) {
  const struct {
    void (*prepare)();
    const char* outcome;
  } cases[] = {
      {[] {}, "exit 0: WARN  ignoring --force-new-cluster: d has no data\n*"},
      {[] {
         storeMember(**makeDirectory("d"), {0x44, 0x77}, {memberAt(2, "two")});
       },
       "exit 1: *cannot force a new cluster: the log in d has removed this member, *"},
      {[] { writeFile("d/0000000000000000-0000000000000000.wal", std::string(99, 'x')); },
       "exit 65: d/0*0.wal*: * — nothing was changed; *"},
      {[] {
         storeMember(**makeDirectory("d"), {0x44, 0x77}, {memberAt(0x44, "one")});
         writeFile("d/identity", "damaged");
       },
       "exit 65: d/identity is damaged — *"}};
  for (const auto& each : cases) {
    const auto start = [&each] {
      each.prepare();
      MemberProcess member("--force-new-cluster");
      member.start();
      std::_Exit(0);
    };
    expectLike(outcomeWithThreads(start), each.outcome);
  }
}

std::size_t bytesReadSoFar() {
  return std::stoul(readFile("/proc/self/io").substr(std::string("rchar:").size()));
}

class FileReader final : public server::Application {
 public:
  void apply(const raftpb::Entry& /*entry*/) override {}
  std::string save() const override { return {}; }
  void restore(std::string_view /*state*/) override {}
  base::Error restoreFile(const fs::File& file) override {
    return file.read(0, *file.size()).error();
  }
};

// Stores `bytes` of data in the log, or in a snapshot's state file. The member has been
// restored and its flags have changed, so that its start makes every check.
void storeData(std::size_t bytes, bool isInSnapshot) {
  const auto directory = *makeDirectory("d");
  storeMember(*directory, {0x44, 0x77}, {memberAt(0x44, "one")});
  writeFile("d/restored");
  writeFile("d/raftkv.owner");
  snap::Found found;
  auto disk = *snap::DiskStorage::open(*directory, found, 65'536);
  const std::string value(16'384, 'v');
  raftpb::SnapshotMetadata& last = found.snapshot.metadata;
  for (std::size_t i = 0; i < (isInSnapshot ? 1 : bytes / value.size()); ++i) {
    const raftpb::Entry entry{.term = 2, .index = ++last.index, .data = value};
    EXPECT_FALSE(disk.save({.term = 2, .commit = last.index}, {entry}));
  }
  if (!isInSnapshot) return;
  EXPECT_FALSE(disk.saveState(
      last, [&](fs::File& file) { return file.write(0, std::string(bytes, 'v')); }));
  EXPECT_FALSE(disk.save({}, {}, found.snapshot));
}

TEST(MemberProcess, ARestartReadsTheDataTwice) {
  for (const bool isInSnapshot : {false, true}) {
    const auto restart = [isInSnapshot] {
      constexpr std::size_t kBytes = 2U << 20U;
      storeData(kBytes, isInSnapshot);
      const std::size_t before = bytesReadSoFar();
      MemberProcess member;
      FileReader application;
      member.process.start(application);
      print(base::text("read ", (bytesReadSoFar() - before) / kBytes, " times"));
      std::_Exit(0);
    };
    expectLike(outcomeWithThreads(restart), "exit 0: *read 2 times\n*");
  }
}

// A socket without an accept() call behaves like the port of a stopped process.
void listenSilently(const std::string& name) {
  const sockaddr_un address = rafthttp::unixAddressOf(name);
  const int socket = ::socket(AF_UNIX, SOCK_STREAM, 0);
  const auto* const bound = reinterpret_cast<const sockaddr*>(&address);
  RAFT_CHECK(::bind(socket, bound, sizeof(address)) == 0 && ::listen(socket, 100) == 0,
             "the name is unused");
}

TEST(MemberProcess, HungPeersAreLoggedAndDelayARestartLessThanOneRequestTimeout) {
  const auto restart = [] {
    const MemberList members = {published(memberAt(0x44, "one")), memberAt(0x45, "two"),
                                memberAt(0x46, "hung"), memberAt(0x47, "stuck")};
    storeMember(**makeDirectory("d"), {0x44, 0x77}, members);
    writeFile("d/restored");
    const auto peer = startPeer({"unix:two", 0x77, members});
    listenSilently("hung");
    listenSilently("stuck");
    MemberProcess member;
    const auto begin = csp::Clock::now();
    member.start();
    print(csp::Clock::now() - begin < rafthttp::kConnTimeout ? "quick" : "slow");
    std::_Exit(0);
  };
  expectLike(
      outcomeWithThreads(restart),
      "exit 0: *unix:hung has not responded*unix:stuck has not responded*quick\n*");
}

// The member "one" starts beside "slow", which responds only after a brief wait has
// ended, and beside "quick", which is down unless the test gives it a script.
class SlowPeerAtStart : public testing::Test {
 protected:
  static constexpr const char* kCluster = "one=unix:one,quick=unix:quick,slow=unix:slow";

  std::string start(const std::string& state) {
    return outcomeWithThreads([&] {
      if (!stored_.empty()) storeMember(**makeDirectory("d"), {1, 7}, stored_);
      if (isRestored_) writeFile("d/restored");
      const auto slow = startPeer(slow_);
      const auto quick = quick_.url.empty() ? nullptr : startPeer(quick_);
      MemberProcess member(base::text("--initial-cluster-token t --initial-cluster ",
                                      kCluster, " --initial-cluster-state ", state));
      print("started as " + raft::hex(member.start().peer().id));
      std::_Exit(0);
    });
  }

  const MemberList unused_ = {memberAt(1, "one"), memberAt(2, "quick"),
                              memberAt(3, "slow")};
  const MemberList used_ = {published(unused_[0]), unused_[1], unused_[2]};
  PeerScript slow_{.url = "unix:slow",
                   .clusterId = 7,
                   .members = used_,
                   .delay = rafthttp::kSlowPeerWait * 7 / 5};
  PeerScript quick_;
  MemberList stored_;
  bool isRestored_ = false;
};

TEST_F(SlowPeerAtStart, StopsAFounderThatHasLostItsLog) {
  slow_.members = *server::initialCluster(kCluster, "t");
  slow_.clusterId = server::identityOf("one", slow_.members)->clusterId;
  for (server::MemberInfo& member : slow_.members) member = published(member);
  quick_ = {.url = "unix:quick", .term = "0"};  // it has lost its log too
  expectLike(start("new"), "exit 65: *one has been a member before*");
}

TEST_F(SlowPeerAtStart, StopsAFounderThatWasAdded) {
  quick_ = {.url = "unix:quick", .term = "0"};
  expectLike(start("new"), "exit 1: *was added to a cluster that is already running*");
}

TEST_F(SlowPeerAtStart, IdentifiesAndStopsAJoinerThatHasLostItsLog) {
  expectLike(start("existing"), "exit 65: *one has been a member before*");
}

TEST_F(SlowPeerAtStart, StopsAJoinerThatCannotReadItsFormat) {
  slow_.version = "3.6.0-reads.9+raftkv.9";
  expectLike(start("existing"), "exit 1: *the other members have newer data*");
}

TEST_F(SlowPeerAtStart, StopsASecondRestore) {
  stored_ = unused_;
  isRestored_ = true;
  expectLike(start("existing"), "exit 1: *d was restored again*");
}

TEST_F(SlowPeerAtStart, StopsARestoredMemberBesideTheOldCluster) {
  stored_ = unused_;
  isRestored_ = true;
  slow_.clusterId = 8;
  expectLike(start("existing"), "exit 1: *stop the members of the old cluster*");
}

TEST_F(SlowPeerAtStart, StopsTheRestartOfAnEarlierRestore) {
  stored_ = used_;
  isRestored_ = true;
  slow_.members = unused_;
  quick_ = {"unix:quick", 7, unused_};
  expectLike(start("existing"), "exit 1: *d is from an earlier restore*");
}

TEST_F(SlowPeerAtStart, ConfirmsTheClusterIdThatAnotherPeerDenies) {
  stored_ = used_;
  quick_ = {"unix:quick", 8, used_};
  expectLike(start("existing"), "exit 0: *started as 1\n*");
}

TEST_F(SlowPeerAtStart, ConfirmsAPeerUrlThatWasUpdatedWhileTheMemberWasDown) {
  stored_ = used_;
  stored_[0].peerUrls = {"unix:old"};
  expectLike(start("existing"), "exit 0: *started as 1\n*");
}

TEST(MemberProcess, AnUnusableDirectoryPreventsTheStart) {
  const struct {
    void (*prepare)();
    const char* outcome;
    const char* files;
  } cases[] = {
      {[] { writeFile("d"); }, "exit 1: --data-dir d: Not a directory — give a dir*",
       "d "},
      {[] { static const auto lock = (*makeDirectory("d"))->create("lock"); },
       "exit 1: --data-dir d: * — another process is using this directory*", "d d/lock "},
      {[] { writeFile("d/lock/file"); },
       "exit 1: --data-dir d: * — use a directory that this user can write to\n", "*"},
      {[] { writeFile("d/restoring"); }, "exit 1: d is incomplete*", "d d/restoring "},
      {[] { writeFile("d/member"); }, "exit 1: d belongs to etcd*", "d d/member "},
      {[] { std::filesystem::create_directories("d/member/snap"); },
       "exit 1: d/member is a directory without data — * move it out of d\n",
       "d d/member d/member/snap "},
      {[] {
         writeFile("d/lock");
         writeFile("d/raftetcd.owner");
       },
       "exit 1: d belongs to raftetcd*", "*"},
      {[] { writeFile("d/0000000000000000-0000000000000000.wal", std::string(99, 'x')); },
       "exit 65: d/0*0.wal*: * — nothing was changed; keep this directory *", "*"}};
  for (const auto& each : cases) {
    const auto start = [&each] {
      each.prepare();
      MemberProcess().start();
    };
    std::string files;
    expectLike(outcomeWithThreads(start, &files), each.outcome);
    expectLike(files, each.files);
  }
}

TEST(MemberProcess, TheLogOfAnotherMemberIsNotTreatedAsDamage) {
  const auto start = [] {
    storeMember(**makeDirectory("d"), {0x44, 0x77}, {memberAt(0x44, "old")});
    std::filesystem::remove("d/identity");
    MemberProcess().start();
  };
  expectLike(outcomeWithThreads(start),
             "exit 1: d: * — if the directory belongs to another member, *");
}

TEST(MemberProcess, UnusableCertificatesAndAddressesAreFoundBeforeTheLogIsCreated) {
  const struct {
    const char* flags;
    const char* outcome;
  } cases[] = {
      {"--listen-peer-urls unixs:one --peer-cert-file a --peer-key-file b",
       "exit 1: *--peer-cert-file a cannot be loaded with its key and CA — *"},
      {"--listen-client-urls unixs:api --cert-file a --key-file b",
       "exit 1: --cert-file a cannot be loaded with --key-file *"},
      {"--listen-client-urls unixs:api --cert-file a --key-file b --trusted-ca-file c "
       "--client-crl-file e",
       "exit 1: --client-crl-file e cannot be loaded — *"},
      {"--listen-client-urls unix:./one",
       "exit 1: --listen-client-urls unix:./one: Address already in use — *"}};
  for (const auto& each : cases) {
    std::string files;
    expectLike(outcomeWithThreads([&] { MemberProcess(each.flags).start(); }, &files),
               each.outcome);
    EXPECT_EQ(files.find(".wal"), std::string::npos) << files;
  }
}

TEST(MemberProcess, PreparesItsLimitsAndCertificatesAndWarnsAboutPlainUrls) {
  const auto start = [] {
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max - 1;
    ::setrlimit(RLIMIT_NOFILE, &files);
    MemberProcess member("--auto-tls --listen-client-urls unixs:tls,unix:api");
    member.start();
    ::getrlimit(RLIMIT_NOFILE, &files);
    std::raise(SIGPIPE);
    std::raise(SIGXFSZ);
    std::_Exit(files.rlim_cur == files.rlim_max ? 0 : 2);
  };
  std::string files;
  expectLike(outcomeWithThreads(start, &files),
             "exit 0: WARN  --listen-client-urls unix:api accepts connections without *");
  expectLike(files, "* d/client.crt d/client.key *");
}

TEST(MemberProcess, CreatesAPrivateDirectoryAndKeepsTheModeOfAnExistingOne) {
  const auto startIn = [](const char* existing) {
    return outcomeWithThreads([existing] {
      ::umask(022);
      std::filesystem::create_directories(existing);
      MemberProcess member("--log-level warn --data-dir var/d/");
      member.start();
      std::_Exit(static_cast<int>(std::filesystem::status("var/d").permissions()) & 077);
    });
  };
  const std::string created = startIn("other");
  EXPECT_TRUE(created.starts_with("exit 0: ") &&
              created.find("mode") == std::string::npos)
      << created;
  expectLike(startIn("var/d"), "exit 45: *WARN  --data-dir var/d/ has mode 755, *");
}

void printLogLine(raft::Level, const std::string& line) {
  print(line);
}

TEST(NotifySystemd, SendsEachStateOnceAndNeverGoesBack) {
  const auto notify = [] {
    notifySystemd(ServiceState::Ready, printLogLine);  // there is no socket yet
    const ServiceManager systemd(base::text("@raft-test-", ::getpid()));
    for (const ServiceState state :
         {ServiceState::Starting, ServiceState::Ready, ServiceState::Ready,
          ServiceState::Stopping, ServiceState::Stopping, ServiceState::Ready}) {
      notifySystemd(state, printLogLine);
      print(systemd.receive());
    }
  };
  expectLike(outcomeOf(notify),
             "returned: nothing\nREADY=1\nnothing\nSTOPPING=1\nnothing\nnothing\n");
}

TEST(NotifySystemd, OnlyLogsAFailure) {
  const auto notify = [] {
    constexpr std::size_t kMaxNameBytes = sizeof(sockaddr_un::sun_path);
    ::setenv("NOTIFY_SOCKET", std::string(kMaxNameBytes, 'x').c_str(), 1);
    notifySystemd(ServiceState::Ready, printLogLine);
    ::setenv("NOTIFY_SOCKET", std::string(kMaxNameBytes + 1, 'x').c_str(), 1);
    notifySystemd(ServiceState::Stopping, printLogLine);
  };
  expectLike(outcomeOf(notify),
             "returned: cannot send READY=1 to NOTIFY_SOCKET x*x: No such file *\n"
             "cannot send STOPPING=1 to NOTIFY_SOCKET x*x: File name too long\n");
}

TEST(NotifySystemd, AMemberWithoutALeaderIsReadyAfterTheWaitUnlessItStops) {
  const auto notify = [] {
    const ServiceManager systemd;
    fs::MemoryDisk disk;
    EmptyApplication application;
    const auto member =
        *server::Server::start(disk,
                               {.peer = {.id = 1, .urls = {"unix:one"}},
                                .members = {memberAt(1, "one"), memberAt(2, "two")},
                                .limits = {.segmentSize = 4096}},
                               application);
    member->stop();
    notifySystemdWhenReady(*member, std::chrono::hours(1), printLogLine);
    print(systemd.receive());
    notifySystemdWhenReady(*member, std::chrono::milliseconds(0), printLogLine);
    print(systemd.receive());
  };
  expectLike(outcomeWithThreads(notify), "returned: nothing\nREADY=1\n");
}

}  // namespace
}  // namespace raftdaemon::test
