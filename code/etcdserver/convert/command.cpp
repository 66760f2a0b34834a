// Runs `raftetcd convert`, and reports its result to the operator. Tested by
// etcdserver/convert/command_test.cpp and `./book test --only api`.
#include "etcdserver/convert/command.hpp"

#include <algorithm>
#include <cstdio>
#include <string_view>
#include <system_error>
#include <vector>

#include "base/text.hpp"
#include "etcdserver/convert/new_directory.hpp"
#include "etcdserver/convert/replay.hpp"
#include "etcdserver/convert/source.hpp"
#include "etcdserver/convert/target.hpp"
#include "fs/posix.hpp"
#include "raft/status.hpp"
#include "raftdaemon/data_dir.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/log_output.hpp"
#include "raftdaemon/owner.hpp"
#include "raftdaemon/restore_steps.hpp"
#include "server/recovery/shell_quote.hpp"
#include "server/version/versions.hpp"

namespace etcdserver::convert {
namespace {

using base::Error;
using base::text;
using raftdaemon::Owner;
using server::shellQuote;

MaybeProblem checkOwner(const Options& options, fs::Directory& directory) {
  const std::string& path = options.source;
  const bool isFromEtcd = options.direction == Direction::FromEtcd;
  const auto found = raftdaemon::findOwner(directory);
  if (!found) return unreadable(path, found.error());
  const auto belongsTo = [&](const char* program, const char* remedy) {
    return Problem{text(path, " belongs to ", program), remedy};
  };
  switch (found->owner) {
    case Owner::None:
      return Problem{text(path, " contains no member's data"),
                     "give the --data-dir of a member that has run"};
    case Owner::Raftkv:
    case Owner::RaftkvOrWitness:
      return belongsTo("raftkv", "only etcd's and raftetcd's data can be converted");
    case Owner::Raftwitness:
      return belongsTo("raftwitness",
                       "a witness has no store; remove it, and add a new member instead");
    case Owner::Etcd:
      if (!isFromEtcd) return belongsTo("etcd", "start etcd on it, or use from-etcd");
      if (found->etcdDatabase == "member/snap/db") return std::nullopt;
      return Problem{text(path, " is only a part of etcd's data directory"),
                     "give etcd's --data-dir, which contains the directory `member`"};
    default:
      if (!isFromEtcd) return std::nullopt;
      return belongsTo("raftetcd", "start raftetcd on it, or use to-etcd");
  }
}

MaybeProblem readSource(const Options& options, const raftdaemon::Flags& defaults,
                        Source& source) {
  const std::string& path = source.path = options.source;
  const auto directory = fs::openDirectory(path);
  if (!directory) return unreadable(path, directory.error());
  if (auto problem = checkOwner(options, **directory)) return problem;
  if (options.direction == Direction::ToEtcd) {
    raftdaemon::rejectIncompleteRestore(**directory, path);
    raftdaemon::rejectForeignDirectory(defaults, **directory, path, "status");
    return readRaftetcd({**directory, path}, source);
  }
  const std::string snapPath = path + "/member/snap";
  const std::string walPath =
      options.walDir.empty() ? path + "/member/wal" : options.walDir;
  const auto snap = fs::openDirectory(snapPath);
  if (!snap) return unreadable(snapPath, snap.error());
  const auto log = fs::openDirectory(walPath);
  if (log.error() == std::errc::no_such_file_or_directory) {
    return Problem{text(walPath, " does not exist"),
                   "pass the --wal-dir that etcd was started with"};
  }
  if (!log) return unreadable(walPath, log.error());
  return readEtcd({**snap, snapPath}, {**log, walPath}, source);
}

Error createForRaftetcd(const Replayed& member, const raftdaemon::Flags& defaults,
                        NewDirectory& data) {
  const auto directory = data.open();
  if (!directory) return directory.error();
  Error error = raftdaemon::claimDirectory(defaults, **directory);
  if (!error) error = writeRaftetcd(member, **directory);
  return error ? error : data.publish();
}

// Two directories cannot appear at once. The log appears first, because etcd rejects a
// log without its database, but treats a database without a log as that of a new member.
Error createForEtcd(const Replayed& member, NewDirectory& data,
                    NewDirectory* separateLog) {
  const auto snap = data.open("member/snap");
  if (!snap) return snap.error();
  const auto log = separateLog != nullptr ? separateLog->open() : data.open("member/wal");
  if (!log) return log.error();
  Error error = writeEtcd(member, **snap, **log);
  if (!error && separateLog != nullptr) error = separateLog->publish();
  return error ? error : data.publish();
}

// etcd rejects a cluster version above its own, and is updated one minor version at a
// time.
std::string etcdVersionsFor(rafthttp::Version cluster) {
  const std::string same = text(cluster.major, ".", cluster.minor);
  if (cluster >= server::kNewestEtcd) return same;
  return text(same, " or ", cluster.major, ".", cluster.minor + 1);
}

std::string nextStep(const Options& options, const Replayed& member) {
  const bool isToEtcd = options.direction == Direction::ToEtcd;
  std::string step =
      text("Next, start ",
           isToEtcd ? "etcd " + etcdVersionsFor(member.clusterVersion) : "raftetcd",
           " with this member's name and URLs, and with --data-dir ",
           shellQuote(options.dataDir));
  const bool hasWalDir = isToEtcd && !options.walDir.empty();
  step += hasWalDir ? " --wal-dir " + shellQuote(options.walDir) : " and no --wal-dir";
  const auto learners =
      std::ranges::count(member.members, true, &server::MemberInfo::isLearner);
  if (learners > 1) step += text(". It needs --max-learners ", learners, " or more");
  return step + ".\n";
}

std::string reportOf(const Options& options, const Source& source,
                     const Replayed& member) {
  const auto self =
      std::ranges::find(member.members, member.identity.id, &server::MemberInfo::id);
  const raft::Index last = source.snapshot.metadata.index + member.entries.size();
  const raft::Index counted = member.snapshot.metadata.index;
  const std::string rest =
      counted == last ? ""
                      : text("The data line counts the entries up to ", counted,
                             ". The later entries are kept, and the member applies those "
                             "that are committed after its start.\n");
  return text(
      "Converted ", self->isLearner ? "learner " : "member ", raft::hex(self->id),
      self->name.empty() ? "" : text(" (", self->name, ")"), " of cluster ",
      raft::hex(member.identity.clusterId), " into ", options.dataDir, ".\n",
      "Data: ", member.contents, ".\n", "Log: term ", member.hardState.term,
      ", commit index ", member.hardState.commit, ", last entry ", last, ".\n", rest,
      source.hasTornTail ? "An incomplete write at the end of the log was left out.\n"
                         : "",
      nextStep(options, member), "Warning: after that, never start this member from ",
      options.source,
      " again, because that directory lacks the member's later votes and entries.\n");
}

}  // namespace

MaybeProblem convertDirectory(const Options& options, const raftdaemon::Flags& defaults,
                              std::string& report) {
  const bool isToEtcd = options.direction == Direction::ToEtcd;
  const bool createsWalDir = isToEtcd && !options.walDir.empty();
  NewDirectory data("--data-dir", options.dataDir);
  NewDirectory log("--wal-dir", options.walDir);
  std::vector<std::string> others = {options.source};
  if (auto problem = createsWalDir ? log.check(others) : std::nullopt) return problem;
  if (!options.walDir.empty()) others.push_back(options.walDir);
  if (auto problem = data.check(others)) return problem;

  Source source;
  if (auto problem = readSource(options, defaults, source)) return problem;
  Replayed member;
  if (auto problem = replay(source, options.direction, member)) return problem;
  const Error error = isToEtcd
                          ? createForEtcd(member, data, createsWalDir ? &log : nullptr)
                          : createForRaftetcd(member, defaults, data);
  if (error) {
    return Problem{
        text("cannot write ", options.dataDir,
             createsWalDir ? " and " + options.walDir : "", ": ", error.message()),
        "correct the cause, and run the command again; the source is unchanged"};
  }
  report = reportOf(options, source, member);
  return std::nullopt;
}

bool isCommand(int argc, char** argv) {
  return argc > 1 && std::string_view(argv[1]) == "convert";
}

int runCommand(int argc, char** argv, const raftdaemon::Flags& defaults) {
  raftdaemon::keepLogOnStandardError();
  raftdaemon::installExhaustionHandlers();
  const std::vector<std::string> words(argv + 2, argv + argc);
  std::string output = helpFor(words);
  if (output.empty()) {
    Options options;
    MaybeProblem problem = parseOptions(words, options);
    if (!problem) problem = convertDirectory(options, defaults, output);
    if (problem) raftdaemon::fail(problem->cause, problem->remedy);
  }
  std::fputs(output.c_str(), stdout);
  return 0;
}

}  // namespace etcdserver::convert
