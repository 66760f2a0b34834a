// The remedy for a data directory with files that belong to another user.
#include "raftdaemon/permissions.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "base/check.hpp"
#include "raftdaemon/child_process_test.hpp"

namespace raftdaemon {
namespace {

TEST(Refusal, NamesAFileThatThisUserCannotOpen) {
  const auto printRemedies = [] {
    test::writeFile("d/open");
    test::writeFile("d/lost+found/file");
    for (const char* each : {".", "d", "d/open"}) ::chmod(each, ACCESSPERMS);
    const auto printAsUser = [] {
      const bool isRoot = ::geteuid() == 0;  // root can open every file
      RAFT_CHECK(!isRoot || ::seteuid(65534) == 0, "root can become another user");
      test::print(remedyForFilesIn("d", {EACCES, std::generic_category()}, ""));
      RAFT_CHECK(!isRoot || ::seteuid(0) == 0, "the real user is still root");
    };
    printAsUser();
    test::writeFile("d/1.snap");
    ::chmod("d/1.snap", S_IRUSR);
    printAsUser();
  };
  test::expectLike(test::outcomeOf(printRemedies),
                   "returned: give this user write access *\n"
                   "this user cannot open files such as d/1.snap; *`chown -R * d/ *");
}

}  // namespace
}  // namespace raftdaemon
